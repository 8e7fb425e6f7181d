/** What has been filled in before an outage is closed. Pure. */
import type { ClosingAnswers } from '../../../../electron/contract/closing.ts';
import type { RunView } from '../../../../electron/contract/run.ts';
import { parseUtc } from '../start/OutageField.tsx';

export interface ClosingDraft extends Pick<ClosingAnswers, 'works' | 'note' | 'what' | 'open'> {
  since: string;
  /** The ids of the offers that the runbook keeps. */
  keep: string[];
  /** Why it is closed while a run has not ended. */
  reason: string;
  by: string;
}

export function emptyClosingDraft(runs: readonly RunView[]): ClosingDraft {
  const what = runs.find((run) => (run.what ?? '') !== '')?.what ?? '';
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
