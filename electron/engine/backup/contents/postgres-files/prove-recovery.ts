/** What the backups with a WAL archive share: the recovery as a proof level, and the data loss by the last commit. */
import { describeError, EngineError } from '../../../../contract/errors.ts';
import type { ProbeResult } from '../../../../contract/readiness.ts';
import { ageSeconds } from '../../core/age.ts';
import { faultDamaged, prefixFault } from '../../core/fault.ts';
import { applyMaxAge, judgeRestored, type ProofInProgress, recordRestoreRate } from '../../core/judge-restored.ts';
import { levelProven } from '../../core/ladder.ts';
import type { StartedDataFiles } from './start-data-files.ts';
import { InconclusiveError, unknown } from '../../core/outcome.ts';
import { RestoreFailed } from '../../core/restored.ts';

interface Recovery {
  by: string;
  size: number;
  /** Programs remove the WAL between older backups on purpose, so only the newest has to reach the end of the archive. */
  isNewest: boolean;
  start(): Promise<StartedDataFiles>;
}

/** @returns the time of the last commit that was replayed; -Infinity for none */
export async function proveRecovery(proof: ProofInProgress, recovery: Recovery): Promise<number> {
  const { context, ladder, evidence } = proof;
  const began = context.clock.uptime();
  context.observer?.began?.('restored');
  let restored: StartedDataFiles;
  try {
    restored = await recovery.start();
  } catch (thrown) {
    const soFar = { ...evidence, level: ladder.level };
    if (thrown instanceof EngineError && thrown.code === 'not-found')
      throw new InconclusiveError(thrown.code, describeError(thrown), soFar);
    if (thrown instanceof InconclusiveError)
      throw new InconclusiveError(thrown.reason, thrown.message, { ...soFar, ...thrown.evidence });
    if (!(thrown instanceof RestoreFailed)) throw thrown;
    ladder.fail('restored', recovery.by, prefixFault('it cannot be restored', thrown));
    return -Infinity;
  }
  try {
    const { detail, warning, earlyEnd, lastCommitMs } = restored;
    if (earlyEnd !== null && recovery.isNewest)
      ladder.fail('restored', recovery.by, faultDamaged(`${earlyEnd}. Take a new backup now`));
    else {
      recordRestoreRate(proof, began, recovery.size);
      ladder.set('restored', { ...levelProven(recovery.by, detail), warning });
      if (earlyEnd !== null) ladder.warn('restored', earlyEnd);
      await judgeRestored(proof, restored.query);
      if (restored.exported !== undefined) await context.observer?.restored?.(restored.exported, restored.query);
    }
    return lastCommitMs ?? -Infinity;
  } finally {
    await restored.stop();
  }
}

interface ArchivedBackup {
  name: string;
  endedMs: number;
  /** When each backup ended, this one among them. */
  copies: readonly number[];
  /** Null when the archive was not replayed to its end. */
  replayedMs: number | null;
  /** As `findLastCommit`. */
  findLastCommit(): Promise<number | null>;
}

/**
 * With `rpo`, the age counts from the last commit in the archive. The time of a file is never used: a copy sets it anew.
 * In the evidence, `newest_s` is the age of the newest moment that is known to be recoverable.
 */
export async function judgeDataLoss(
  { spec, context, ladder, evidence }: ProofInProgress,
  backup: ArchivedBackup,
): Promise<ProbeResult> {
  const { name, endedMs, copies, replayedMs } = backup;
  const judge = (commitMs: number): ProbeResult => {
    const [now, newestMs] = [context.clock.now(), Math.max(endedMs, commitMs)];
    const finding = ladder.finding(name, { ...evidence, newest_s: ageSeconds(newestMs, now) });
    const mtimeMs = spec.rpo === undefined ? endedMs : newestMs;
    return applyMaxAge(finding, { spec, outageMs: context.outageMs, name, mtimeMs, copies, now });
  };
  const known = judge(replayedMs ?? -Infinity);
  if (spec.rpo === undefined || replayedMs !== null || known.evidence['fault'] !== 'too-old') return known;
  const commitMs = await backup.findLastCommit();
  if (commitMs !== null) return judge(commitMs);
  return unknown(
    'last-commit',
    `${name} is older than \`rpo\` allows, and the newest segments of its WAL archive show no commit. Ask for the proof level "restored", which replays all of them.`,
    ladder.finding(name, evidence).evidence,
  );
}
