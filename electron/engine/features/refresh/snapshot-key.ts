/** Creates the key that encrypts snapshots, and keeps its private half in the credential store. */
import { EngineError } from '../../../contract/errors.ts';
import { SNAPSHOT_CREDENTIAL } from '../../../contract/snapshot.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import {
  findIdentity,
  generateSnapshotKey,
  readSnapshotCredential,
  recipientOfKey,
  saveSnapshotRecipient,
  snapshotRecipient,
} from '../../snapshots/store/key.ts';
import { lockedStoreError } from '../../audit-log/credentials/locked-store.ts';

type Folder = Pick<DataFolder, 'dataDir' | 'credentials'>;

/** Returns null if the credential store does not have the key, or is locked. */
export async function readSnapshotKey({ credentials }: Folder): Promise<Uint8Array | null> {
  const answer = await readSnapshotCredential(credentials);
  return answer.kind === 'found' ? answer.bytes : null;
}

/**
 * Returns the key that this folder's snapshots and kits are encrypted to, and creates it if there is none yet.
 * @throws EngineError `waiting` unless the credential store has it
 */
export async function requireSnapshotKey(folder: Folder, by: string): Promise<Uint8Array> {
  const recipient = await ensureSnapshotKey(folder, by);
  const stored = await readSnapshotKey(folder);
  const identity = stored && (await findIdentity(stored, recipient));
  stored?.fill(0);
  if (identity !== null) return Buffer.from(identity);
  throw lockedStoreError(`Credential ${SNAPSHOT_CREDENTIAL} is locked, missing or not the snapshot key.`);
}

/**
 * Returns the public key. The keyring is shared by all data folders of a user, so a key that it already has is reused
 * and never replaced.
 * @throws EngineError `waiting` if the credential store is locked
 */
export async function ensureSnapshotKey(folder: Folder, by: string): Promise<string> {
  const known = snapshotRecipient(folder.dataDir);
  if (known !== null) return known;
  const stored = await readSnapshotKey(folder);
  const key = stored ?? Buffer.from(await generateSnapshotKey());
  const recipient = await recipientOfKey(key);
  if (recipient === null)
    throw new EngineError('refused', `Credential ${SNAPSHOT_CREDENTIAL} is not an age key.`, {
      hint: `Remove it with: blackstart credentials remove ${SNAPSHOT_CREDENTIAL}`,
    });
  if (stored === null) await folder.credentials.set(SNAPSHOT_CREDENTIAL, key, `person/${by}`);
  key.fill(0);
  saveSnapshotRecipient(folder.dataDir, recipient);
  return recipient;
}
