/** Evaluates a Velero backup whose claims a system restores. Only a rehearsal in a sandbox can verify their data. */
import { NEEDS_VELERO, type VeleroListing } from '../../../contract/velero.ts';
import { backupFailed } from '../../backups/core/fault.ts';
import { levelVerified } from '../../backups/core/levels.ts';
import { describeMissingClaim, findVeleroClaim } from '../../backups/formats/velero/list-claims.ts';
import type { BackupNode } from '../read/node.ts';
import { type Demands, judge } from './judge.ts';
import type { NodeVerdict } from './node-verdict.ts';

/** @param paths The values of `only` that name a claim. */
export function judgeVeleroClaims(
  tree: BackupNode,
  demands: Demands,
  listing: VeleroListing | undefined,
  paths: readonly string[],
): NodeVerdict {
  const verdict = judge(tree, demands);
  const { evidence } = verdict;
  if (tree.state !== 'opened' || tree.content === null || verdict.outcome === 'fail') return verdict;
  const missing = paths.find((only) => findVeleroClaim(listing?.claims ?? [], only) === undefined);
  if (missing !== undefined) {
    const summary = describeMissingClaim(listing?.backup ?? tree.label, missing);
    return { ...verdict, ...backupFailed('wrong-content', summary, evidence) };
  }
  if (evidence.reason !== NEEDS_VELERO) return verdict;
  // The age and the schedule are only judged for a backup that has been restored.
  const levels = { ...tree.levels, restored: { ...levelVerified('Velero', 'restored in a sandbox'), ms: 0 } };
  const { outcome, ...restored } = judge(
    { ...tree, levels, content: { ...tree.content, unproven: undefined } },
    demands,
  );
  if (outcome === 'pass' || outcome === 'warn')
    return { ...verdict, evidence: { ...evidence, if_loaded: outcome, velero_claims: [...paths] } };
  const reached = { level: evidence.level ?? null, rungs: evidence.rungs ?? [] };
  return { ...restored, outcome, evidence: { ...restored.evidence, ...reached } };
}
