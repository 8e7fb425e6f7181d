/** A person can accept a difference with a reason. That holds until the difference changes, and with it its id. */
import { z } from 'zod';
import { EngineError } from '../../contract/errors.ts';
import type { Acceptance } from '../../contract/findings.ts';
import {
  COMPARISON_LIMITS,
  type ComparisonRow,
  describeDifference,
  type DifferentRow,
  type ProductionComparison,
} from '../../contract/production-comparison.ts';
import type { EventType } from '../audit-log/journal/event-types.ts';
import type { Journal, JournalReader } from '../audit-log/journal/journal.ts';

export const DIFFERENCE_ACCEPTED = 'difference.accepted';
export const ACCEPTANCE_WITHDRAWN = 'difference.reopened';

const Recorded = z.object({ system: z.string(), id: z.string(), by: z.string(), reason: z.string().default('') });

/** Keyed by the id of the difference. */
export type Acceptances = ReadonlyMap<string, Acceptance>;

interface Decision {
  system: string;
  row: DifferentRow;
  by: string;
}

/** @throws EngineError `usage` if the reason is empty or too long */
export function acceptDifference(journal: Journal, decision: Decision & { reason: string }): void {
  const reason = decision.reason.trim();
  if (reason === '' || reason.length > COMPARISON_LIMITS.text)
    throw new EngineError('usage', `The reason must have 1 to ${COMPARISON_LIMITS.text} characters.`, {
      hint: 'Say why the system can be recovered despite this difference.',
    });
  record(journal, DIFFERENCE_ACCEPTED, decision, { reason });
}

export function withdrawAcceptance(journal: Journal, decision: Decision): void {
  record(journal, ACCEPTANCE_WITHDRAWN, decision, {});
}

function record(journal: Journal, type: EventType, { system, row, by }: Decision, more: Record<string, string>): void {
  const data = { system, id: row.difference.id, difference: describeDifference(row), by, ...more };
  journal.append({ type, run: null, actor: `person/${by}`, data });
}

export function readAcceptances(journal: Pick<JournalReader, 'events'>, system: string): Acceptances {
  const acceptances = new Map<string, Acceptance>();
  for (const { type, data, wall } of journal.events({ types: [DIFFERENCE_ACCEPTED, ACCEPTANCE_WITHDRAWN] })) {
    if (data['system'] !== system) continue;
    const { id, by, reason } = Recorded.parse(data);
    if (type === DIFFERENCE_ACCEPTED) acceptances.set(id, { by, at: wall, reason });
    else acceptances.delete(id);
  }
  return acceptances;
}

/** Replaces the acceptances that the comparison was recorded with. */
export function withAcceptances(comparison: ProductionComparison, acceptances: Acceptances): ProductionComparison {
  return { ...comparison, rows: comparison.rows.map((row) => withAcceptance(row, acceptances)) };
}

function withAcceptance(row: ComparisonRow, acceptances: Acceptances): ComparisonRow {
  if (row.difference === undefined) return row;
  const { accepted: _earlier, ...open } = row.difference;
  const accepted = acceptances.get(open.id);
  return { ...row, difference: accepted === undefined ? open : { ...open, accepted } };
}
