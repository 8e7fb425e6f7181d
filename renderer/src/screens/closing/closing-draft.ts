/** Form state for closing an incident. */
import type { ClosingAnswers } from '../../../../electron/contract/closing.ts';
import type { IncidentSummary } from '../../../../electron/contract/incident-summary.ts';
import type { RunView } from '../../../../electron/contract/run.ts';
import { listResults, type SystemResult } from '../incident/end/judge-incident.ts';
import { parseUtc } from '../start/OutageField.tsx';

export interface ClosingDraft extends Pick<ClosingAnswers, 'works' | 'note' | 'what' | 'open'> {
  since: string;
  /** IDs of the suggested changes to save to the runbook. */
  keep: string[];
  /** Reason for closing the incident while a run is unfinished. */
  reason: string;
  by: string;
}

/** A system whose run has neither verified it nor left it down gets no proposal, so the operator must answer. */
export function proposeStatuses(systems: readonly SystemResult[]): ClosingAnswers['works'] {
  const known = systems.filter(({ result }) => result !== 'unverified');
  return Object.fromEntries(known.map(({ system, result }) => [system, result === 'down' ? 'no' : 'yes']));
}

export function emptyClosingDraft(summary: IncidentSummary, runs: readonly RunView[], by: string): ClosingDraft {
  return {
    works: proposeStatuses(listResults(summary.systems, runs)),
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
