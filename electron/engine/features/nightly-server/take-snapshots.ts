/** Adds the snapshots and baselines of a fetched kit to the laptop's, marked as unreviewed. It replaces none. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import { readBlobText } from '../../audit-log/journal/blob-text.ts';
import { parseJson } from '../../base/platform/attempt.ts';
import { listBaselines } from '../../comparison/catalog.ts';
import { BaselineStore } from '../../comparison/store.ts';
import { copySnapshots } from '../../data-folder/open/adopt-kit.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { compareFetched } from '../../rebuild/compare-fetched.ts';
import { BlobReference, KIT_FETCHING } from '../../runbooks/kit/nightly-server-events.ts';
import { readKitBaselines } from '../../snapshots/store/kit-baselines.ts';
import { systemFolder } from '../../snapshots/store/paths.ts';
import { removeSnapshots } from '../../snapshots/store/retention.ts';
import { SnapshotStore } from '../../snapshots/store/store.ts';
import { readSnapshotKey } from '../refresh/snapshot-key.ts';
import { refuseUpload } from './download-kit.ts';

/** They record what a person has done on a laptop, which the server must not claim. */
const OWN_NOTES = ['accepted.json', 'fetched.json', 'rebuilt.json'];

const AddedSnapshots = z.array(z.object({ system: z.string(), id: z.string() }));
type AddedSnapshots = z.infer<typeof AddedSnapshots>;

/** @throws EngineError `refused` if one would take the place of another. An id has only 32 bits of the digest. */
export function listNewSnapshots(theirs: SnapshotStore, own: SnapshotStore): AddedSnapshots {
  return theirs.listAll().flatMap((snapshot) => {
    const { system, id } = snapshot;
    const present = own.find(system, id);
    if (present === null) return { system, id };
    return isDeepStrictEqual(present, snapshot) ? [] : refuseUpload(`It has another snapshot under the id ${id}.`);
  });
}

/** The snapshots that came with the kits after this number. */
function listFetchedSnapshots({ journal }: DataFolder, after: number): AddedSnapshots {
  const later = [...journal.events({ types: [KIT_FETCHING] })].filter(({ data }) => Number(data['number']) > after);
  return later.flatMap(({ data }) => {
    const text = readBlobText(journal.blobs, BlobReference.parse(data['snapshots']).sha256);
    return AddedSnapshots.safeParse(parseJson(text ?? '')).data ?? [];
  });
}

function markUnreviewed(own: SnapshotStore, added: AddedSnapshots): void {
  for (const [system, same] of Map.groupBy(added, (one) => one.system))
    own.updateFetched(system, (note) => ({
      ...note,
      snapshots: [...new Set([...note.snapshots, ...same.map(({ id }) => id)])],
    }));
}

/** Version 0.4.0 recorded what it had fetched only in the journal. */
export function markEarlierFetches(folder: DataFolder): void {
  const own = new SnapshotStore(folder.dataDir);
  const unmarked = listFetchedSnapshots(folder, 0).filter(
    ({ system, id }) => own.ids(system).includes(id) && own.fetched(system) === null,
  );
  markUnreviewed(
    own,
    unmarked.filter(({ system, id }) => own.history(system).accepted !== id),
  );
}

export function takeSnapshots(theirs: SnapshotStore, own: SnapshotStore, added: AddedSnapshots): void {
  for (const system of theirs.systems())
    for (const note of OWN_NOTES) rmSync(join(systemFolder(theirs.dataDir, system), note), { force: true });
  markUnreviewed(own, added);
  copySnapshots(theirs, own);
}

export async function takeBaselines(
  own: SnapshotStore,
  kit: string,
  wanted: Parameters<typeof readKitBaselines>[1],
): Promise<void> {
  const { system } = wanted;
  const present = listBaselines(own.dataDir, system).map(({ measuredMs }) => measuredMs);
  for await (const baseline of readKitBaselines(kit, wanted)) {
    const time = Date.parse(baseline.measured_at);
    if (present.includes(time)) continue;
    own.updateFetched(system, ({ snapshots, baselines, changes: { [baseline.snapshot]: _outdated, ...changes } }) => ({
      snapshots,
      baselines: [...baselines, time],
      changes,
    }));
    new BaselineStore(own.dataDir).save(baseline);
  }
}

export function removeLaterSnapshots(folder: DataFolder, kit: SnapshotStore, number: number): void {
  const added = listFetchedSnapshots(folder, number);
  const own = new SnapshotStore(folder.dataDir);
  for (const system of own.systems()) {
    const isLater = (id: string): boolean => added.some((one) => one.system === system && one.id === id);
    const ids = own.ids(system).filter((id) => isLater(id) && !kit.ids(system).includes(id));
    if (ids.length > 0) removeSnapshots(own, system, ids);
  }
}

/** The review before a rebuild has no key, so the changes are found now. */
export async function findSnapshotChanges(folder: DataFolder): Promise<void> {
  const key = await readSnapshotKey(folder);
  if (key === null) return;
  const store = new SnapshotStore(folder.dataDir);
  try {
    for (const system of store.systems())
      await compareFetched(store, system, store.list(system), (snapshot) => store.open(snapshot, key));
  } finally {
    key.fill(0);
  }
}
