/** Builds the findings of a rebuild's check. */
import type { RebuildFinding } from '../../contract/rebuild.ts';

type About = RebuildFinding['about'];

export const passed = (about: About, text: string, brief?: string): RebuildFinding => ({
  about,
  outcome: 'pass',
  text,
  fix: null,
  ...(brief === undefined ? {} : { brief }),
});

export const failed = (about: About, text: string, fix: string): RebuildFinding => ({
  about,
  outcome: 'fail',
  text,
  fix,
});

/** A failure that installing the packages would fix. */
export const lacking = (packages: string[], text: string, fix: string): RebuildFinding => ({
  ...failed('software', text, fix),
  packages,
});

export const warning = (about: About, text: string, fix: string): RebuildFinding => ({
  ...failed(about, text, fix),
  outcome: 'warn',
});

export const orPassed = (found: RebuildFinding[], about: About, text: string, brief?: string): RebuildFinding[] =>
  found.length === 0 ? [passed(about, text, brief)] : found;
