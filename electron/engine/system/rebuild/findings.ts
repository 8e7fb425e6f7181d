/** Builds the findings of a rebuild's check. */
import type { RebuildFinding } from '../../../contract/rebuild.ts';

type About = RebuildFinding['about'];

export const passed = (about: About, text: string): RebuildFinding => ({ about, outcome: 'pass', text, fix: null });

export const failed = (about: About, text: string, fix: string): RebuildFinding => ({
  ...{ about, outcome: 'fail' },
  ...{ text, fix },
});

export const warning = (about: About, text: string, fix: string): RebuildFinding => ({
  ...failed(about, text, fix),
  outcome: 'warn',
});

export const orPassed = (found: RebuildFinding[], about: About, text: string): RebuildFinding[] =>
  found.length === 0 ? [passed(about, text)] : found;
