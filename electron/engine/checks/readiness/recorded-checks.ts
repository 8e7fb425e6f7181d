/** Derives readiness from the journal: the latest result for each subject, and the overrides. */
import { z } from 'zod';
import type { CheckBlock } from '../../../contract/check.ts';
import { Evidence } from '../../../contract/readiness.ts';
import { durationSeconds } from '../../../contract/scalars.ts';
import type { EventData, JournalEvent } from '../../audit-log/journal/journal.ts';
import type { PlannedCheck } from './plan-checks.ts';
import { afterAccepting, CHANGES_ACCEPTED } from './accepted-changes.ts';
import { factsOf, findOldestPart } from '../../../contract/backup-facts.ts';
import { listSitesOfSystem } from '../../runbooks/system-file/site-of.ts';
import { afterSandboxRestores, SANDBOX_RESTORED, SandboxRestore } from './sandbox-restores.ts';

export const READINESS_EVENTS = ['check.result', 'readiness.override', CHANGES_ACCEPTED, SANDBOX_RESTORED] as const;

const OfCheck = z.object({
  runbook: z.string(),
  sha256: z.string(),
  check: z.string(),
  /** The first release recorded none, so its results and overrides no longer apply to any check. */
  subjects: z.array(z.string()).default([]),
});
export const CheckRecorded = OfCheck.extend({
  outcome: z.enum(['pass', 'warn', 'fail', 'unknown']),
  summary: z.string(),
  evidence: Evidence,
  duration_ms: z.int(),
  /** For a backup check, the hosts or cluster that the system ran on at the time. */
  sites: z.array(z.string()).optional(),
});
const OverrideRecorded = OfCheck.extend({ by: z.string(), reason: z.string() });

type Result = z.infer<typeof CheckRecorded> & { at: string; seq: number };
type Override = { by: string; reason: string; at: string };

export interface RecordedChecks {
  results: ReadonlyMap<string, Result>;
  overrides: ReadonlyMap<string, Override & { seq: number }>;
  sandboxRestores: readonly SandboxRestore[];
}

export const NOTHING_RECORDED: RecordedChecks = { results: new Map(), overrides: new Map(), sandboxRestores: [] };

const textKey = ({ runbook, sha256, check }: z.infer<typeof OfCheck>): string => `${runbook}\n${sha256}\n${check}`;

/** Returns the fields that identify a check in a journal entry. */
export function nameInRecord({
  scope: { runbook },
  block,
  subject,
  openSubject,
}: PlannedCheck): EventData & z.infer<typeof OfCheck> {
  const subjects = [subject, openSubject].flatMap(({ exact, ageless }) => [exact, ageless ?? []].flat());
  const sites = block.kind === 'backup' ? listSitesOfSystem([runbook]) : [];
  return {
    runbook: runbook.front.id,
    sha256: runbook.sha256,
    check: block.id,
    subjects: [...new Set(subjects)],
    ...(sites.length === 0 ? {} : { sites }),
  };
}

/** Ignores other event types, so the entire journal can be passed in. */
export function reduceReadinessEvents(events: Iterable<JournalEvent>, from = NOTHING_RECORDED): RecordedChecks {
  const results = new Map(from.results);
  const overrides = new Map(from.overrides);
  const sandboxRestores = [...from.sandboxRestores];
  for (const event of events) {
    const { type, data, wall: at, seq } = event;
    if (type === 'check.result') {
      const result = { ...CheckRecorded.parse(data), at, seq };
      for (const key of result.subjects) results.set(key, result);
    } else if (type === CHANGES_ACCEPTED) {
      for (const [key, result] of results) results.set(key, { ...result, ...afterAccepting(result, event) });
    } else if (type === SANDBOX_RESTORED) {
      sandboxRestores.push(SandboxRestore.parse(data));
    } else if (type === 'readiness.override') {
      const { by, reason, ...named } = OverrideRecorded.parse(data);
      for (const subject of named.subjects) overrides.set(`${textKey(named)}\n${subject}`, { by, reason, at, seq });
    }
  }
  return { results, overrides, sandboxRestores };
}

/**
 * An override applies to one runbook version with one set of parameters. A new result clears it, because its reason
 * referred to the old result.
 */
export function findRecorded(
  { results, overrides, sandboxRestores }: RecordedChecks,
  check: PlannedCheck,
): { result: Result | null; override: Override | null } {
  const { exact, ageless } = check.subject;
  const text = textKey(nameInRecord(check));
  const other = ageless === null ? undefined : results.get(ageless);
  const result = newest([results.get(exact), holdsAtAge(other, check.block) ? other : undefined]);
  const word = overrides.get(`${text}\n${exact}`);
  const isEnded = word === undefined || word.seq < (result?.seq ?? 0);
  return {
    result: result && afterSandboxRestores(result, sandboxRestores),
    override: isEnded ? null : { by: word.by, reason: word.reason, at: word.at },
  };
}

function newest<T extends { seq: number }>(entries: readonly (T | undefined)[]): T | null {
  return entries.flatMap((entry) => entry ?? []).sort((a, b) => b.seq - a.seq)[0] ?? null;
}

/**
 * Returns true if a result for the same backup with different age limits would be the same under this check's limits.
 */
function holdsAtAge(result: Result | undefined, block: CheckBlock): boolean {
  if (result === undefined || result.outcome === 'unknown' || block.kind !== 'backup') return false;
  const { fault, age_s, newest_s = age_s } = factsOf(result.evidence);
  // With a WAL archive, the RPO is measured from the latest recoverable point.
  const age = findOldestPart(result.evidence)?.age_s ?? (block.rpo === undefined ? age_s : newest_s);
  if (result.outcome === 'fail') return fault !== 'too-old';
  // A limit that is a parameter is only known through the exact subject.
  if (block.max_age?.startsWith('{{') === true) return false;
  const { newest_s: archived } = factsOf(result.evidence);
  if (block.wal_rpo !== undefined && archived !== undefined && archived > durationSeconds(block.wal_rpo)) return false;
  return [block.rpo, block.max_age].every(
    (limit) => limit === undefined || (typeof age === 'number' && age <= durationSeconds(limit)),
  );
}
