/** Lists the steps of a recovery with stock programs, for a computer that cannot run Blackstart. */
import type { Snapshot } from '../../../../contract/snapshot.ts';
import type { DataFolder } from '../../../data-folder/open/open-data-folder.ts';
import type { KitContents } from '../../../runbooks/kit/kit-contents.ts';
import { SnapshotStore } from '../../../snapshots/store/store.ts';
import type { KitBackups } from '../backups/select-backups.ts';
import { hasContainerImages } from '../pack-snapshots.ts';
import { decryptRunbookFiles, loadImages, openSnapshot, reconstructKey, removeKeys } from './open-kit.ts';
import { findKnownPoint, type PackedFacts, restoreFromDrive, restoreFromStore } from './restore-backup.ts';
import type { StockStep } from './work-folders.ts';

interface KitFacts extends PackedFacts {
  contents: PackedFacts['contents'] & Pick<KitContents, 'recipient' | 'opened_by'>;
  snapshots: readonly Snapshot[];
  backups: KitBackups;
  hasRunbookData: boolean;
}

/** Returns the latest snapshot of each system that is not suspect. */
function selectSnapshots(folder: DataFolder, store: SnapshotStore, packed: readonly Snapshot[]): Snapshot[] {
  const suspicions = folder.suspicions();
  return [...Map.groupBy(packed, ({ system }) => system)].flatMap(([system, own]) => {
    const [clean] = store.forBackup(system, Infinity, suspicions.get(system) ?? []);
    return own.find(({ id }) => id === clean?.id) ?? own.slice(-1);
  });
}

export async function listStockSteps(folder: DataFolder, facts: KitFacts, signal: AbortSignal): Promise<StockStep[]> {
  const { contents, backups, hasRunbookData } = facts;
  const store = new SnapshotStore(folder.dataDir);
  const snapshots = selectSnapshots(folder, store, facts.snapshots);
  const steps = [
    ...(contents.recipient === null ? [] : reconstructKey(contents)),
    ...(hasRunbookData ? [decryptRunbookFiles()] : []),
    ...snapshots.map((snapshot) => openSnapshot(store, snapshot)),
    ...(hasContainerImages(snapshots) ? [loadImages()] : []),
  ];
  const tests = folder.proofs.list();
  for (const named of backups.all) {
    steps.push(restoreFromStore(named, await findKnownPoint(folder, tests, named, signal), facts));
    const copy = backups.copies.entries.find(
      ({ system, backup }) => system === named.system && backup === named.backup,
    );
    if (copy !== undefined) steps.push(restoreFromDrive(named, copy.path, backups.copies.plannedOf(copy), facts));
  }
  return [...steps, removeKeys()];
}
