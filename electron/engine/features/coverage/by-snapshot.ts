/** Determines whether a system's snapshot covers an item. It only counts while the matching check passes. */
import type { CoverItem } from '../../../contract/cover.ts';
import { type Prerequisite, PREREQUISITE_LABELS, SNAPSHOT_CHECK_PREFIX } from '../../../contract/prerequisites.ts';
import type { Snapshot } from '../../../contract/snapshot.ts';
import { fullImageName } from '../../snapshots/inventory/recognise.ts';
import type { ListedAsset } from '../../snapshots/inventory/inventory.ts';
import type { KnownCheck } from './known-backups.ts';
import { runtimeFacts } from '../../runbooks/system-file/platforms/models.ts';

function holds({ runtime, images }: Snapshot, { kind, name, object }: ListedAsset): boolean {
  if (kind === 'image') {
    const [, pinned] = name.split('@');
    return images.some(({ id, names }) =>
      pinned === undefined ? names.some((one) => fullImageName(one) === fullImageName(name)) : id === pinned,
    );
  }
  const { cluster, objects = [] } = runtimeFacts({ runtime });
  if (cluster === undefined || object === undefined) return false;
  const isHere = (object.namespace ?? cluster.namespace) === cluster.namespace;
  return isHere && objects.some(({ id }) => id === object.id);
}

function prerequisiteOf({ kind }: ListedAsset): Prerequisite {
  return kind === 'image' ? 'images' : kind === 'certificate' ? 'tls' : kind === 'secret' ? 'keys' : 'config';
}

export function bySnapshot(
  asset: ListedAsset,
  snapshots: readonly Snapshot[],
  checks: readonly Pick<KnownCheck, 'system' | 'id' | 'isGood'>[],
): Pick<CoverItem, 'state' | 'reason'> | null {
  const snapshot = snapshots.find((one) => holds(one, asset));
  if (snapshot === undefined) return null;
  const prerequisite = prerequisiteOf(asset);
  const wanted = `${SNAPSHOT_CHECK_PREFIX}${prerequisite}`;
  const found = `The snapshot of ${snapshot.system} (${snapshot.taken_at.slice(0, 10)}) contains it`;
  const check = `its ${PREREQUISITE_LABELS[prerequisite]} check`;
  return checks.some(({ system, id, isGood }) => isGood && system === snapshot.system && id === wanted)
    ? { state: 'covered', reason: `${found}, and ${check} has passed.` }
    : { state: 'unproven', reason: `${found}, but ${check} has not passed, or its result has expired.` };
}
