/** Form state for closing an incident. */
import type { ClosingAnswers } from '../../../../electron/contract/closing.ts';
import type { RunView } from '../../../../electron/contract/run.ts';
import { parseUtc } from '../start/OutageField.tsx';

export interface ClosingDraft extends Pick<ClosingAnswers, 'works' | 'note' | 'what' | 'open'> {
  since: string;
  /** IDs of the suggested changes to save to the runbook. */
  keep: string[];
  /** Reason for closing the incident while a run is unfinished. */
  reason: string;
  by: string;
}

export function emptyClosingDraft(runs: readonly RunView[], what: string): ClosingDraft {
  return {
    works: {},
    note: '',
    since: '',
    what,
    open: [],
    keep: [],
    reason: '',
    by: runs.at(-1)?.operator?.name ?? '',
  };
}

export function toClosingAnswers(
  { works, note, since, what, open }: ClosingDraft,
  now: number,
): Omit<ClosingAnswers, 'kept'> {
  const at = parseUtc(since, now);
  return {
    works,
    works_at: at === null ? null : new Date(at).toISOString(),
    note: note.trim(),
    what: what.trim(),
    open: open.filter(({ title }) => title.trim() !== ''),
  };
}
