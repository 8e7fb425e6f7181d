/** Records what a nightly run could not test, where no check result says so. The annual summary lists it. */
import { z } from 'zod';
import type { NightlyItem } from '../../../contract/nightly.ts';
import type { Journal, JournalReader } from '../../audit-log/journal/journal.ts';

const EVENT_TYPE = 'nightly.untested';
const MAX_REASON_LENGTH = 500;

/** `check` is null if the runbook is invalid, and `runbook` is null if the nightly run did not finish. */
const Untested = z.object({ runbook: z.string().nullable(), check: z.string().nullable(), reason: z.string() });
type Untested = z.infer<typeof Untested>;

function record(journal: Journal, { runbook, check, reason }: Untested): void {
  const data = { runbook, check, reason: reason.slice(0, MAX_REASON_LENGTH).toWellFormed() };
  journal.append({ type: EVENT_TYPE, run: null, actor: 'engine', data });
}

/** @param after The size of the audit log when the nightly run started. */
export function recordUntestedBackups(journal: Journal, after: number, items: readonly NightlyItem[]): void {
  const results = [...journal.events({ after, types: ['check.result'] })];
  for (const { runbook, check, copy, outcome, summary, is_application } of items) {
    if (outcome !== 'unknown' || copy !== 'newest' || is_application === true) continue;
    if (!results.some(({ data }) => data['runbook'] === runbook && data['check'] === check))
      record(journal, { runbook, check, reason: summary });
  }
}

export function recordUnfinishedNightlyRun(journal: Journal, reason: string): void {
  record(journal, { runbook: null, check: null, reason });
}

export function readUntestedNights(journal: Pick<JournalReader, 'events'>): (Untested & { at: string; seq: number })[] {
  return [...journal.events({ types: [EVENT_TYPE] })].map(({ data, wall, seq }) => ({
    ...Untested.parse(data),
    at: wall,
    seq,
  }));
}
