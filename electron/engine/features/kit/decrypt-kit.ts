/** A kit is imported without its key. A laptop that has opened an earlier one already has that key. */
import { readImportedKit } from '../../data-folder/open/kit-status.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import {
  awaitsDecryption,
  isKitDecrypted,
  listEncryptedData,
  listEncryptedLayers,
} from '../../runbooks/kit/encrypted-files.ts';
import { kitRoot } from '../../base/files/kit-folder.ts';
import { decryptImportedKit } from '../../snapshots/store/kit-cipher.ts';
import { SnapshotStore } from '../../snapshots/store/store.ts';
import { withDiskErrors } from '../../base/files/durable-file.ts';
import { copySnapshots } from '../../data-folder/open/adopt-kit.ts';
import { WRAPPED_ENDING } from '../../runbooks/kit/kit-layout.ts';
import { adoptKnowledge } from '../../data-folder/open/kit-knowledge.ts';
import { readSnapshotKey } from '../refresh/snapshot-key.ts';
import { lockedStoreError } from '../../audit-log/credentials/locked-store.ts';

/** Does nothing if the credential store is locked or lacks the key. */
export async function decryptWithStoredKey(folder: DataFolder): Promise<void> {
  const { dataDir } = folder;
  if (
    isKitDecrypted(dataDir) ||
    listEncryptedLayers(kitRoot(dataDir), dataDir).length + listEncryptedData(dataDir).length === 0
  )
    return;
  const key = await readSnapshotKey(folder);
  if (key !== null) await decryptKit(folder, key).finally(() => key.fill(0));
}

/** Also adds the snapshots and test results that could not be read before. */
export async function decryptKit(folder: DataFolder, key: Uint8Array | string): Promise<void> {
  const { dataDir } = folder;
  await decryptImportedKit(dataDir, key);
  adoptKnowledge(folder.journal, dataDir);
  if (!listEncryptedData(dataDir).some(({ from }) => from.endsWith(WRAPPED_ENDING))) return;
  withDiskErrors('copying the snapshots of the kit', () => {
    copySnapshots(new SnapshotStore(kitRoot(dataDir)), new SnapshotStore(dataDir));
  });
}

/**
 * A locked kit is refused later, with other advice.
 * @throws EngineError `waiting` if a new kit would lack what is still encrypted in the imported one
 */
export async function requireDecryptedKit(folder: DataFolder): Promise<void> {
  await decryptWithStoredKey(folder);
  if (awaitsDecryption(folder.dataDir) && readImportedKit(folder, 0)?.is_locked !== true)
    throw lockedStoreError('The images and backups of the imported kit are not decrypted yet.');
}
