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
  if (key !== null) await decryptImportedKit(dataDir, key).finally(() => key.fill(0));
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
