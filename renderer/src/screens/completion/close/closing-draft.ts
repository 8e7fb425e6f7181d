/** Form state for closing an incident. */
import type { ClosingAnswers } from '../../../../../electron/contract/closing.ts';
import { proposeStatuses } from '../../../../../electron/contract/incident-outcome.ts';
import type { IncidentSummary } from '../../../../../electron/contract/incident-summary.ts';
import { parseUtc } from '../../start/OutageField.tsx';

export interface ClosingDraft extends Pick<ClosingAnswers, 'works' | 'note' | 'what' | 'open'> {
  since: string;
  /** IDs of the suggested changes to save to the runbook. */
  keep: string[];
  /** Reason for closing the incident while a run is unfinished. */
  reason: string;
  by: string;
}

export function emptyClosingDraft(summary: IncidentSummary, by: string): ClosingDraft {
  return {
    works: proposeStatuses(summary),
    note: '',
    since: '',
    what: summary.what,
    open: [],
    keep: [],
    reason: '',
    by,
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
