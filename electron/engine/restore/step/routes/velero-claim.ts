/** Verifies that a Velero backup is intact and has data for a claim, and stages what the restore must know about it. */
import type { OpenedPoint, Restored } from './route.ts';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  STAGED_VELERO_CLAIM,
  type StagedVeleroClaim,
  VELERO_METHODS,
  type VeleroListing,
} from '../../../../contract/velero.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import { backupFailed, isUnusable } from '../../../backups/core/fault.ts';
import { unknown } from '../../../backups/core/outcome.ts';
import { describeMissingClaim, findVeleroClaim } from '../../../backups/formats/velero/list-claims.ts';
import { judgeNode } from '../../judge/judge-node.ts';
import { openForRestore } from '../../open/open-for-restore.ts';

export async function asVeleroClaim(
  { order, restore, spec, copy }: OpenedPoint,
  context: BackupContext,
): Promise<Restored> {
  const { only = '' } = order.backup;
  if (spec.engine !== 'velero') return unknown('refused', `${copy.name} is not a Velero backup. Fix the step.`);
  const listings: (VeleroListing | undefined)[] = [];
  const node = await openForRestore(
    { spec: { ...spec, level: 'restored' }, context, isPart: false, enclosure: undefined, onOpened: restore.onOpened },
    async ({ restored }) => void listings.push(restored?.velero),
  );
  const verdict = judgeNode(node, { isCheck: true });
  const [listing] = listings;
  if (listing === undefined || isUnusable(verdict)) return verdict;
  const { claims, ...backup } = listing;
  const claim = findVeleroClaim(claims, only);
  if (claim?.method == null) return backupFailed('wrong-content', describeMissingClaim(listing.backup, only), {});
  const neighbours = claims.filter((other) => other !== claim && other.namespace === claim.namespace);
  const staged: StagedVeleroClaim = { ...backup, claim, neighbours };
  writeFileSync(join(context.scratchDir, STAGED_VELERO_CLAIM), JSON.stringify(staged));
  const { path = spec.at, made_at = copy.made_at, size = copy.size } = verdict.evidence;
  return {
    facts: {
      copy: copy.name,
      source: path,
      made_at,
      bytes: String(size),
      amount: `the claim ${claim.name} as ${VELERO_METHODS[claim.method]}`,
      newest_at: made_at,
      newest_of: 'copy',
    },
    notes: ["Only the backup's objects and lists were read. Velero reads the data of the claim."],
  };
}
