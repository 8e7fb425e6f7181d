/** A full rehearsal in a sandbox completes the test of a Velero backup, or of a dump that this laptop cannot load. */
import { z } from 'zod';
import { factsOf, NOT_LOADED_SUBJECT } from '../../../contract/backup-facts.ts';
import { RestoredPoint } from '../../../contract/restore-points.ts';
import { SNAPSHOT_CHECK_PREFIX } from '../../../contract/prerequisites.ts';
import { NEEDS_VELERO } from '../../../contract/velero.ts';
import type { CheckResult, Evidence } from '../../../contract/readiness.ts';
import { backupComparisonOf } from '../../../contract/backup-comparison.ts';
import { isOpenDifference } from '../../../contract/production-comparison.ts';

export const SANDBOX_RESTORED = 'sandbox.restored';

export const SandboxRestore = z.object({
  system: z.string(),
  snapshot: z.string().nullable(),
  copies: z.array(RestoredPoint.pick({ copy: true, source: true, sha256: true, made_at: true })),
  /** One Velero backup has many claims, and a rehearsal only reads those that it restores. */
  velero_claims: z.array(z.string()).default([]),
  /** The secrets were tested against the restored data, without any doubt. */
  has_verified_keys: z.boolean(),
});
export type SandboxRestore = z.infer<typeof SandboxRestore>;

type Result = Pick<CheckResult, 'outcome' | 'summary' | 'evidence'>;

export const needsVelero = ({ outcome, evidence }: Omit<Result, 'summary'>): boolean =>
  outcome === 'unknown' && 'if_loaded' in evidence && evidence['reason'] === NEEDS_VELERO;

/** A later comparison with the previous backup can have found something worse. */
export const awaitsSandbox = ({ outcome, evidence }: Result): boolean =>
  'if_loaded' in evidence && !('changes' in evidence) && (outcome === 'warn' || needsVelero({ outcome, evidence }));

function hasRestored({ system, copies, velero_claims: restored }: SandboxRestore, evidence: Evidence): boolean {
  const { judged_for: owner = system, sha256, snapshot, path, made_at: madeAt, velero_claims = [] } = factsOf(evidence);
  return (
    owner === system &&
    velero_claims.every((claim) => restored.includes(claim)) &&
    copies.some((one) => {
      if (sha256 != null && one.sha256 !== null) return one.sha256 === sha256;
      return snapshot === undefined ? one.source === path && one.made_at === madeAt : snapshot.startsWith(one.copy);
    })
  );
}

/** Returns the result of a backup check as it is after these rehearsals. */
export function afterSandboxRestores<T extends Result>(result: T, restores: readonly SandboxRestore[]): T {
  if (!awaitsSandbox(result) || !restores.some((restore) => hasRestored(restore, result.evidence))) return result;
  const { if_loaded: outcome, reason: _reason, ...facts } = result.evidence;
  const summary = needsVelero(result)
    ? 'Velero restored the backup in a rehearsal in the sandbox.'
    : 'The backup was read in full, and restored in a rehearsal in the sandbox.';
  const observations = factsOf(facts).observations?.filter(({ subject }) => subject !== NOT_LOADED_SUBJECT);
  const evidence = { ...facts, ...(observations && { observations }), level: 'restored', is_restored_in_sandbox: true };
  return outcome === 'pass'
    ? { ...result, outcome, summary, evidence }
    : {
        ...result,
        outcome: 'warn',
        summary: `${summary} Its test on this laptop has a warning: ${result.summary}`,
        evidence,
      };
}

const Resolved = z.array(z.literal('not-restored')).min(1);
const ResolvedForKeys = z.array(z.enum(['not-restored', 'no-proof'])).min(1);

/** Completes a snapshot check that only lacked the loaded database. */
export function withSandboxData(
  check: CheckResult,
  beside: readonly CheckResult[],
  restores: readonly SandboxRestore[],
): CheckResult {
  const { kind, id, outcome, evidence } = check;
  if (kind !== 'snapshot' || outcome !== 'unknown') return check;
  if (backupComparisonOf([check])?.rows.some(isOpenDifference) === true) return check;
  const isOfKeys = id === `${SNAPSHOT_CHECK_PREFIX}keys`;
  const resolved = isOfKeys ? ResolvedForKeys : Resolved;
  if (!resolved.safeParse(evidence['open_reasons']).success) return check;
  const backups = beside.filter((one) => one.kind === 'backup');
  const loaded = backups.filter((one) => one.evidence['is_restored_in_sandbox'] === true);
  if (loaded.length === 0 || backups.some((one) => one.outcome === 'unknown' || one.outcome === 'fail')) return check;
  const isShown = restores
    .filter((restore) => restore.snapshot === evidence['snapshot'] && (restore.has_verified_keys || !isOfKeys))
    .some((restore) => loaded.every((one) => hasRestored(restore, one.evidence)));
  return isShown
    ? { ...check, outcome: 'pass', summary: 'Verified with the latest backups in a rehearsal in the sandbox.' }
    : check;
}
