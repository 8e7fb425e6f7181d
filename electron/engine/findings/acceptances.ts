/** A person can accept a finding with a reason. That holds until the finding changes, and with it its id. */
import { z } from 'zod';
import { EngineError } from '../../contract/errors.ts';
import { type Acceptance, type Finding, type FindingDecision, MAX_REASON_LENGTH } from '../../contract/findings.ts';
import type { ComparisonRow, ProductionComparison } from '../../contract/production-comparison.ts';
import type { Journal, JournalReader } from '../audit-log/journal/journal.ts';

/** The names of these entries and their fields are part of the audit log's format. */
const OF_SYSTEM = { accepted: 'difference.accepted', withdrawn: 'difference.reopened' } as const;
const OF_SERVER = { accepted: 'inventory.ignored', withdrawn: 'inventory.reopened' } as const;
const TYPES = [...Object.values(OF_SYSTEM), ...Object.values(OF_SERVER)];
const MAX_RECORDED_TEXT = 1_500;

/** A decision that was copied from a kit has the time at which it was made. */
const Recorded = z.object({ id: z.string(), by: z.string(), reason: z.string().optional(), at: z.string() });

export const Decision = z.object({ type: z.enum(TYPES), data: z.record(z.string(), z.string()) });
type Decision = z.infer<typeof Decision>;

/** Keyed by the id of the finding. */
export type Acceptances = ReadonlyMap<string, Acceptance>;

/** @throws EngineError `usage` */
export function requireReason(typed: string): string {
  const reason = typed.trim();
  if (reason !== '' && reason.length <= MAX_REASON_LENGTH) return reason;
  throw new EngineError('usage', `The reason must have 1 to ${MAX_REASON_LENGTH} characters.`, {
    hint: 'Say why a recovery can do without this.',
  });
}

/** @throws EngineError `usage` if the reason is empty or too long */
export function recordDecision(
  journal: Journal,
  { id, systems = [], server, text = '' }: Pick<Finding, 'id'> & Partial<Finding>,
  { reason, by }: Pick<FindingDecision, 'reason' | 'by'>,
): void {
  const kind = reason === null ? 'withdrawn' : 'accepted';
  const decision = { by, ...(reason !== null && { reason: requireReason(reason) }) };
  const entry = { run: null, actor: `person/${by}` };
  const difference = text.slice(0, MAX_RECORDED_TEXT).toWellFormed();
  for (const system of systems)
    journal.append({ ...entry, type: OF_SYSTEM[kind], data: { system, id, difference, ...decision } });
  if (server !== undefined)
    journal.append({ ...entry, type: OF_SERVER[kind], data: { server, item: id, ...decision } });
}

/** @param owner A system or a server. */
export function readAcceptances(journal: Pick<JournalReader, 'events'>, owner: string): Acceptances {
  const acceptances = new Map<string, Acceptance>();
  for (const { data, wall } of journal.events({ types: TYPES })) {
    if ((data['system'] ?? data['server']) !== owner) continue;
    const { id, by, reason, at } = Recorded.parse({ id: data['item'], at: wall, ...data });
    if (reason === undefined) acceptances.delete(id);
    else acceptances.set(id, { by, at, reason });
  }
  return acceptances;
}

const subjectOf = ({ data: { system, server, id, item } }: Decision): string => `${system ?? server} ${id ?? item}`;

/** Returns the latest decision about each finding. */
export function listDecisions(journal: Pick<JournalReader, 'events'>): Decision[] {
  const events = [...journal.events({ types: TYPES })];
  const all = events.map(({ type, data, wall }) => Decision.parse({ type, data: { at: wall, ...data } }));
  return [...new Map(all.map((one) => [subjectOf(one), one])).values()];
}

/** Records the decisions of another laptop, unless this one has a later decision about the same finding. */
export function copyDecisions(journal: Journal, decisions: readonly Decision[]): void {
  const own = new Map(listDecisions(journal).map((one) => [subjectOf(one), one.data['at'] ?? '']));
  for (const decision of decisions)
    if ((own.get(subjectOf(decision)) ?? '') < (decision.data['at'] ?? ''))
      journal.append({ ...decision, run: null, actor: 'engine' });
}

/** Replaces the acceptances that the findings were recorded with. */
export function applyAcceptances(findings: readonly Finding[], acceptances: Acceptances): Finding[] {
  return findings.map(({ accepted: _earlier, ...open }) => {
    const accepted = open.can_accept && acceptances.get(open.id);
    return accepted === undefined ? open : { ...open, accepted };
  });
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
