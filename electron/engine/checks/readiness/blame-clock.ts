/**
 * Keeps a wrong clock from being reported as a fault of what was checked. The evidence against the clock may itself be
 * wrong, so a result that depends on it becomes unknown, and never a pass.
 */
import { factsOf, findOldestPart } from '../../../contract/backup-facts.ts';
import type { Probe, ProbeOf } from '../../../contract/check.ts';
import { isVerified } from '../../../contract/nightly.ts';
import type { ProbeResult } from '../../../contract/readiness.ts';
import { describeWrongClock, type WrongClock } from '../../../contract/wrong-clock.ts';
import { judgeAge } from '../../backups/core/age.ts';
import type { ProbeContext } from './probe.ts';
import { runProbe } from './run-probe.ts';

/** The probes that compare a date with the clock, and that are cheap to repeat. */
const DATED_KINDS: ReadonlySet<Probe['kind']> = new Set(['tls', 'file', 'dir', 'credential', 'contacts', 'escrow']);

const comparesDates = (probe: Probe): boolean =>
  probe.kind === 'snapshot' ? probe.prerequisite === 'tls' : DATED_KINDS.has(probe.kind);

/** @param consequence A full sentence. */
function asUnknown(result: ProbeResult, wrong: WrongClock, consequence: string): ProbeResult {
  const { fault: _fault, ...evidence } = result.evidence;
  return {
    outcome: 'unknown',
    summary: `${describeWrongClock(wrong)} ${consequence}`,
    // Only the first fields of large evidence stay in the entry.
    evidence: { clock_offset_ms: Math.round(wrong.offsetMs), ...evidence, reason: 'clock' },
  };
}

/** A backup that is too old at both times remains a failure. */
function judgeBackupAge(result: ProbeResult, probe: ProbeOf<'backup'>, wrong: WrongClock, now: number): ProbeResult {
  const { fault, reason, age_s: ownAge, newest_s: walAge } = factsOf(result.evidence);
  const age = findOldestPart(result.evidence)?.age_s ?? ownAge;
  if (age === undefined) return result;
  const isWithin = (seconds: number, limit: string | undefined): boolean => {
    const judged = judgeAge('The backup', now - seconds * 1000, now - wrong.offsetMs, limit);
    return judged.ok || judged.reason !== 'too-old';
  };
  const { rpo, wal_rpo: walRpo, max_age: maxAge } = probe;
  const isRecent =
    isWithin(walAge ?? age, rpo ?? (walAge === undefined ? undefined : walRpo)) &&
    isWithin(rpo === undefined ? age : (walAge ?? age), maxAge);
  const differs = isRecent ? fault === 'too-old' || reason === 'clock' : result.outcome === 'pass';
  return differs ? asUnknown(result, wrong, 'The backup passed its test, but its age is unknown.') : result;
}

/** Returns the result unchanged unless it would differ at the other time. */
export async function blameClock(
  result: ProbeResult,
  probe: Probe,
  context: ProbeContext,
  wrong: WrongClock | null,
): Promise<ProbeResult> {
  if (wrong === null) return result;
  if (probe.kind === 'backup') return judgeBackupAge(result, probe, wrong, context.clock.now());
  if (isVerified(result.outcome) || !comparesDates(probe)) return result;
  const clock = { ...context.clock, now: () => context.clock.now() - wrong.offsetMs };
  const other = await runProbe(probe, { ...context, clock });
  return isVerified(other.outcome) ? asUnknown(result, wrong, `If the clock is right: ${result.summary}`) : result;
}
