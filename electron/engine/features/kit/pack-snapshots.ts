/** Adds the snapshots of the packed systems to a kit. Refreshing has already removed those that no backup needs. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { hash } from 'node:crypto';
import type { ProductionHealth } from '../../../contract/health-results.ts';
import type { KitGap } from '../../../contract/kit.ts';
import { hasLayers, type Snapshot } from '../../../contract/snapshot.ts';
import { tryReadText } from '../../base/files/file-access.ts';
import { KIT_PATHS, kitSnapshotPath, kitSystemPath, plainLayerPath } from '../../runbooks/kit/kit-layout.ts';
import { NOTE_FILES } from '../../snapshots/store/catalog.ts';
import { allBlobsOf, kitPathOfBlob } from '../../snapshots/store/images.ts';
import { listSnapshotFiles } from '../../snapshots/store/git-bundles.ts';
import { snapshotRecipient } from '../../snapshots/store/key.ts';
import { hexOf, systemFolder } from '../../snapshots/store/paths.ts';
import { formatImageIndex } from '../../snapshots/store/retention.ts';
import type { SnapshotStore } from '../../snapshots/store/store.ts';
import type { KitDraft } from './kit-draft.ts';
import {
  describeUnencryptedData,
  findUnencryptedData,
  type UnencryptedData,
} from '../../snapshots/store/unencrypted-data.ts';

export async function addSnapshots(
  draft: KitDraft,
  store: SnapshotStore,
  systems: readonly { system: string; needsSnapshot: boolean }[],
  signal: AbortSignal,
): Promise<{ snapshots: Snapshot[]; gaps: KitGap[] }> {
  const snapshots: Snapshot[] = [];
  const gaps: KitGap[] = [];
  for (const { system, needsSnapshot } of systems) {
    const ids = store.ids(system);
    // A fault in an older snapshot does not stop a rebuild from the latest backup.
    const report = (text: string, id?: string): number =>
      gaps.push({
        kind: 'snapshot',
        system,
        text,
        command: ['system', 'refresh', system],
        ...(id === store.latestId(system) ? { missing: `a complete snapshot of ${system}` } : {}),
      });
    if (needsSnapshot && ids.length === 0) report(`${system} has no snapshot yet, so the kit cannot rebuild it.`);
    const unencrypted = findUnencryptedData(store, system);
    if (unencrypted !== null) gaps.push(reportUnencrypted(system, unencrypted));
    const withheld = unencrypted?.isInLatest === false ? unencrypted.ids : [];
    for (const id of ids.filter((one) => !withheld.includes(one))) {
      const snapshot = store.find(system, id);
      if (snapshot === null || !store.hasIntactFiles(snapshot)) {
        report(`Snapshot ${id} of ${system} is corrupt, and is not in the kit.`, id);
        continue;
      }
      // Its configuration and secrets are still worth having.
      const [problem] = await store.images.verify(snapshot, { depth: 'changed', signal });
      if (problem !== undefined) report(`The kit cannot rebuild ${system} from snapshot ${id}. ${problem.text}`, id);
      addSnapshot(draft, store, snapshot);
      snapshots.push(snapshot);
    }
    for (const name of ids.length === 0 ? [] : NOTE_FILES) {
      const text = tryReadText(join(systemFolder(store.dataDir, system), name));
      if (text !== null) draft.written.set(`${kitSystemPath(system)}/${name}`, text);
    }
    const health = ids.length === 0 ? null : store.productionHealth(system);
    if (health !== null) draft.written.set(`${kitSystemPath(system)}/health.json`, formatHealth(health));
  }
  return { snapshots, gaps };
}

/** The notes are not encrypted, and the detail of a result can quote the output of a script. */
function formatHealth({ results, ...rest }: ProductionHealth): string {
  const bare = Object.entries(results).map(
    ([digest, rows]) => [digest, rows.map((row) => ({ ...row, detail: '' }))] as const,
  );
  return JSON.stringify({ ...rest, results: Object.fromEntries(bare) });
}

function reportUnencrypted(system: string, found: UnencryptedData): KitGap {
  const effect = found.isInLatest ? 'This kit has the same unencrypted files.' : 'This kit leaves those snapshots out.';
  const command = found.isInLatest ? ['system', 'refresh', system] : null;
  return { kind: 'snapshot', system, text: `${describeUnencryptedData(system, found)} ${effect}`, command };
}

/** Returns true unless the key of the kit, and no other, opens the snapshot. The other key may have been stolen. */
export const needsWrapping = ({ dataDir }: SnapshotStore, { sealed }: Snapshot): boolean =>
  sealed.recipient !== (snapshotRecipient(dataDir) ?? sealed.recipient);

function addSnapshot(draft: KitDraft, store: SnapshotStore, snapshot: Snapshot): void {
  const isWrapped = needsWrapping(store, snapshot);
  for (const name of listSnapshotFiles(store, snapshot)) {
    const from = join(store.folderOf(snapshot), name);
    const bytes = readFileSync(from);
    const isEncrypted = isWrapped && name.endsWith('.age');
    const path = `${kitSnapshotPath(snapshot.system, snapshot.id)}/${name}${isEncrypted ? '.age' : ''}`;
    draft.copied.set(path, { from, size: bytes.length, sha256: hash('sha256', bytes), isEncrypted });
  }
  for (const stored of snapshot.stored_images) {
    const image = store.images.isComplete(stored) ? store.images.read(stored) : null;
    if (image === null) continue;
    const sealed = image.content.layers.filter(({ mediaType }) => isWrapped && mediaType.endsWith('+age'));
    for (const { digest, size } of [image.manifest, ...allBlobsOf(stored, image.content)]) {
      const path = `${kitPathOfBlob(snapshot, digest)}${sealed.some((one) => one.digest === digest) ? '.age' : ''}`;
      draft.copied.set(path, {
        from: store.images.blobPath(digest),
        size,
        sha256: hexOf(digest),
        isEncrypted: plainLayerPath(path) !== null,
      });
    }
  }
}

/** With these files, a container engine loads the decrypted images. */
export function addImageIndex(draft: KitDraft, store: SnapshotStore, snapshots: readonly Snapshot[]): void {
  if (!hasContainerImages(snapshots)) return;
  for (const [name, text] of Object.entries(formatImageIndex(store, snapshots)))
    draft.written.set(`${KIT_PATHS.images}/${name}`, text);
}

export const hasContainerImages = (snapshots: readonly Snapshot[]): boolean =>
  snapshots.some(({ images }) => images.length > 0 && !images.some(hasLayers));
