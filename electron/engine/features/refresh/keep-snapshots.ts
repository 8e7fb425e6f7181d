/** Records which snapshot a person has reviewed, and removes those that no backup needs. */
import { withDiskErrors } from '../../base/files/durable-file.ts';
import { listBaselines } from '../../comparison/catalog.ts';
import { findUnneededSnapshots, removeSnapshots } from '../../snapshots/store/retention.ts';
import { SnapshotStore } from '../../snapshots/store/store.ts';
import { actorOf, type SnapshotFolder } from './take-snapshot.ts';
import { findServedSystem } from '../../snapshots/image-server/live-state.ts';
import { findUnencryptedData } from '../../snapshots/store/unencrypted-data.ts';
import { EngineError } from '../../../contract/errors.ts';

/** @throws EngineError `not-found` */
export function acceptSnapshot({ dataDir, journal }: SnapshotFolder, system: string, id: string, by: string): void {
  const store = new SnapshotStore(dataDir);
  store.get(system, id);
  journal.append({ type: 'snapshot.accepted', run: null, actor: actorOf(by), data: { system, id } });
  store.recordAccepted(system, id);
  if (store.fetched(system) === null) return;
  const measured = listBaselines(dataDir, system).flatMap(({ snapshot, measuredMs }) =>
    snapshot === id ? measuredMs : [],
  );
  store.updateFetched(system, ({ snapshots, baselines }) => ({
    snapshots: snapshots.filter((other) => other !== id),
    baselines: baselines.filter((time) => !measured.includes(time)),
    changes: { [id]: { since: id, found: [] } },
  }));
}

/**
 * @param oldestBackup The time of the oldest restore point of any of the system's backups. Infinity keeps only the
 * latest and the accepted snapshot.
 * @returns the ids of the removed snapshots
 */
export async function pruneSnapshots(folder: SnapshotFolder, system: string, oldestBackup: number): Promise<string[]> {
  const store = new SnapshotStore(folder.dataDir);
  // A cluster may still pull the images of the snapshot that it was rebuilt from.
  const findUnneeded = (): string[] =>
    findUnneededSnapshots(store, system, oldestBackup).filter(
      (id) => id !== findServedSystem(folder.dataDir, system)?.snapshot,
    );
  if (findUnneeded().length === 0) return [];
  return folder.exclusively(() => remove(folder, system, findUnneeded(), 'engine'));
}

/**
 * @returns the ids of the removed snapshots
 * @throws EngineError `refused` if that would remove the latest snapshot
 */
export async function removeUnencrypted(folder: SnapshotFolder, system: string, by: string): Promise<string[]> {
  return folder.exclusively(() => {
    const found = findUnencryptedData(new SnapshotStore(folder.dataDir), system);
    if (found === null) return [];
    if (!found.isInLatest) return remove(folder, system, found.ids, actorOf(by));
    throw new EngineError('refused', `A rebuild of ${system} needs its latest snapshot, so nothing was removed.`, {
      hint: `To replace it, run: blackstart system refresh ${system}`,
    });
  });
}

function remove({ dataDir, journal }: SnapshotFolder, system: string, ids: string[], actor: string): string[] {
  journal.append({ type: 'snapshot.removing', run: null, actor, data: { system, ids } });
  withDiskErrors('removing old snapshots', () => removeSnapshots(new SnapshotStore(dataDir), system, ids));
  return ids;
}
