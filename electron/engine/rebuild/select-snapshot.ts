/** Selects the snapshot of a rebuild, and finds what no person has reviewed in it. */
import { EngineError } from '../../contract/errors.ts';
import { NO_HINT, type Snapshot, type SnapshotChange } from '../../contract/snapshot.ts';
import type { SnapshotCatalog } from '../snapshots/store/catalog.ts';
import { compareSnapshots, isRoutine } from '../snapshots/store/changes.ts';
import { otherChange } from '../snapshots/store/content-changes.ts';
import { findSuspicion, type Suspicion } from '../../contract/suspicion.ts';
import { formatUtcDateTime, iso, pluralize } from '../../contract/wording.ts';
import { SHORTEST_HINTED } from '../snapshots/store/digest-reading.ts';
import { modelOf } from '../runbooks/system-file/platforms/models.ts';

const NOT_COMPARED = otherChange('The content was not compared since the last kit fetch, so anything else may have');

interface Threat {
  suspicions?: readonly Suspicion[] | undefined;
  isAttack?: boolean | undefined;
}

/**
 * @param chosen `latest`, an id, or a part of one that is unique. Empty for the snapshot that belongs to the backup.
 * @param madeAt When the backup was made. Null if there is none.
 * @throws EngineError `not-found`, or `refused` if the snapshot is corrupt
 */
export function selectSnapshot(
  store: SnapshotCatalog,
  system: string,
  chosen: string,
  madeAt: number | null,
  threat: Threat = {},
): Snapshot {
  if (chosen !== '' && chosen !== 'latest') {
    const [only = chosen, ...others] = store.ids(system).filter((id) => id.includes(chosen));
    if (others.length === 0) return store.get(system, only);
    throw new EngineError('not-found', `Several snapshots of ${system} match ${chosen}.`, {
      hint: `Use the full id. To list the snapshots, run: blackstart system snapshots ${system}`,
    });
  }
  const snapshot = chosen === '' ? findDefault(store, system, madeAt, threat) : store.latest(system);
  if (snapshot !== undefined && snapshot !== null) return snapshot;
  throw new EngineError('not-found', `This laptop has no intact snapshot of ${system} for this restore point.`, {
    hint: `To list the snapshots, run: blackstart system snapshots ${system}`,
  });
}

/** A system without a backup gets its latest snapshot that is not suspect, if it has one. */
function findDefault(
  store: SnapshotCatalog,
  system: string,
  madeAt: number | null,
  { suspicions = [], isAttack }: Threat,
) {
  if (madeAt !== null) {
    const [paired] = store.forBackup(system, madeAt, suspicions, isAttack);
    const isThreatened = isAttack === true || suspicions.length > 0;
    return paired === undefined || isThreatened ? paired : withAddedImages(store, paired);
  }
  const isClean = ({ id, taken_at }: Snapshot): boolean =>
    !store.isStopped(system, id) && findSuspicion(suspicions, Date.parse(taken_at)) === undefined;
  const clean = suspicions.length === 0 ? undefined : store.list(system).findLast(isClean);
  return clean ?? store.latest(system);
}

/** A rebuild needs the images of `snapshot.images` also for a backup from before they were added. */
function withAddedImages(store: SnapshotCatalog, snapshot: Snapshot): Snapshot {
  if (!modelOf(snapshot).needsToolImage) return snapshot;
  const nextId = store.ids(snapshot.system).find((id) => id > snapshot.id);
  const next = store.find(snapshot.system, nextId ?? '');
  if (next === null || next.images.length <= snapshot.images.length) return snapshot;
  const hasSameContent = next.private_digest === snapshot.private_digest;
  const changes = compareSnapshots(snapshot, next);
  const onlyAdds = changes.every(({ what, name, before }) => what === 'image' && before === null && isIdle(next, name));
  return hasSameContent && onlyAdds ? withAddedImages(store, next) : snapshot;
}

const isIdle = ({ images }: Snapshot, name: string): boolean => images.some(({ names }) => names[0] === name);

/** Returns a note if production changed around the time of the backup, so that another snapshot may be the right one. */
export function describeUpgrade(store: SnapshotCatalog, { system, id }: Snapshot, madeAt: number): string | null {
  const all = store.dated(system);
  const index = all.findIndex((one) => one.id === id);
  const own = all[index];
  const next = all[index + 1];
  if (own?.changed !== undefined && madeAt < Date.parse(own.changed.last_at))
    return `This snapshot also has changes from after the backup, up to ${formatUtcDateTime(own.changed.last_at)}.`;
  if (own === undefined || next === undefined || (next.upgrade ?? next.changed) === undefined) return null;
  if (madeAt <= Date.parse(own.confirmed_at) || own.fits.includes(madeAt)) return null;
  const until = Math.min(Date.parse(next.taken_at), Date.parse(next.upgrade?.at ?? next.taken_at));
  if (madeAt >= until) return null;
  return `Production changed between ${formatUtcDateTime(own.confirmed_at)} and ${formatUtcDateTime(iso(until))}. If the backup is from after that change, select snapshot ${next.id} instead.`;
}

/** Returns null if no person has accepted a snapshot that is still here. */
export function changesSinceAccepted(store: SnapshotCatalog, snapshot: Snapshot): SnapshotChange[] | null {
  const accepted = store.find(snapshot.system, store.history(snapshot.system).accepted ?? '');
  if (accepted === null) return null;
  const fetched = store.fetched(snapshot.system);
  const compared = fetched?.changes[snapshot.id];
  if (compared?.since === accepted.id) return compared.found;
  const changes = compareSnapshots(accepted, snapshot).filter((change) => !isRoutine(change, accepted));
  if (fetched !== null) return [...changes, NOT_COMPARED];
  const mayHideOthers =
    accepted.settings_digest !== snapshot.settings_digest && changes.some(({ what }) => what !== 'settings');
  return mayHideOthers ? [...changes, ...describeUncompared(snapshot)] : changes;
}

/** An edit that keeps the size of a file without a hint only shows if nothing else has changed. */
function describeUncompared({ files }: Snapshot): SnapshotChange[] {
  const { length } = files.filter(({ hint, size }) => hint === NO_HINT && size >= SHORTEST_HINTED);
  const name = `Any of ${pluralize(length, 'file', 'files')} compared only by size may also have`;
  return length === 0 ? [] : [otherChange(name)];
}
