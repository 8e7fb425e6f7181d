/** Offers a Velero backup for the claims whose data it lists, and for the databases on those claims. */
import type { DataItem, Deployment } from '../../../contract/snapshot.ts';
import { VELERO_METHODS, veleroPathOf } from '../../../contract/velero.ts';
import { findVeleroClaim } from '../../backups/formats/velero/list-claims.ts';
import { runtimeFacts } from '../../runbooks/system-file/platforms/models.ts';
import { storageOf } from '../../runbooks/system-file/rebuild/data-of-target.ts';
import type { TestedBackup } from './backup-contents.ts';

/** Returns the claims that hold an item. A replicated server has one for each member. */
export function claimsOfItem(deployment: Deployment, item: DataItem): DataItem[] {
  return item.kind === 'volume' ? [item] : storageOf(deployment, item);
}

export const veleroPathOfClaim = (deployment: Deployment, { name }: DataItem): string =>
  veleroPathOf({ namespace: runtimeFacts(deployment).cluster?.namespace ?? '', name });

export function inVelero(item: DataItem, deployment: Deployment, { velero, proof }: TestedBackup) {
  if (velero === undefined) return [];
  const paths = claimsOfItem(deployment, item).map((claim) => veleroPathOfClaim(deployment, claim));
  const claims = paths.map((only) => findVeleroClaim(velero.claims, only));
  const [first] = claims;
  if (first?.method == null || claims.includes(undefined)) return [];
  return [
    {
      isMatch: true,
      evidence: `lists the claim ${first.name} as ${VELERO_METHODS[first.method]}, which is not verified until a sandbox has restored it`,
      only: veleroPathOf(first),
      made_at: proof.copy.made_at,
      part: '',
      folder: '',
      database: undefined,
      isAnonymous: false,
      isShared: true,
      // This laptop can verify any other backup. A schedule comes before a backup that was made once.
      rank: proof.backup.pattern.includes('*') ? -2 : -3,
      texts: [],
      pages: [],
    },
  ];
}
