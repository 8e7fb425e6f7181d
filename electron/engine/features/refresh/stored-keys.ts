/** Reads, stores and rotates the key of snapshots and kits. The laptop keeps the old keys, which its snapshots need. */
import { EngineError } from '../../../contract/errors.ts';
import { SNAPSHOT_CREDENTIAL } from '../../../contract/snapshot.ts';
import { lockedStoreError } from '../../audit-log/credentials/locked-store.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { KIT_KEY_REPLACED } from '../../runbooks/kit/kit-events.ts';
import {
  identitiesIn,
  readSnapshotCredential,
  recipientOfKey,
  saveSnapshotRecipient,
  snapshotRecipient,
} from '../../snapshots/store/key.ts';

type Laptop = Pick<DataFolder, 'credentials' | 'dataDir' | 'journal'>;

interface StoredKeys {
  identities: string[];
  /** Set if the credential exists, so that it is updated where it is. */
  place: 'vault' | 'keyring' | undefined;
}

/** A locked store may hold this laptop's own key, which a write would destroy. */
export async function readStoredKeys({ credentials, dataDir }: Laptop): Promise<StoredKeys> {
  const answer = await readSnapshotCredential(credentials);
  if (answer.kind === 'locked' || (answer.kind === 'absent-or-locked' && snapshotRecipient(dataDir) !== null))
    throw lockedStoreError('The credential store is locked, so the key of the kit cannot be stored.');
  if (answer.kind !== 'found') return { identities: [], place: undefined };
  const identities = identitiesIn(answer.bytes);
  answer.bytes.fill(0);
  if (identities.length === 0)
    throw new EngineError('refused', `Credential ${SNAPSHOT_CREDENTIAL} is not an age key.`, {
      hint: `Remove it with: blackstart credentials remove ${SNAPSHOT_CREDENTIAL}`,
    });
  return { identities, place: answer.where === undefined ? 'keyring' : 'vault' };
}

/** The first key of the credential is the one that a new data folder takes as its own. No key is ever removed. */
export async function storeKeys(
  folder: Laptop,
  { first = [], last = [] }: { first?: readonly string[]; last?: readonly string[] },
  by: string,
): Promise<void> {
  const { identities, place } = await readStoredKeys(folder);
  const all = [...new Set([...first, ...identities, ...last])].join('\n');
  if (all !== identities.join('\n'))
    await folder.credentials.set(SNAPSHOT_CREDENTIAL, Buffer.from(all), `person/${by}`, place);
}

/**
 * The key is stored before anything is encrypted to it, so an interruption loses nothing.
 * @throws EngineError `waiting` if the credential store is locked
 */
export async function rotateKitKey(folder: Laptop, key: Uint8Array | string, by: string): Promise<void> {
  const from = snapshotRecipient(folder.dataDir);
  const to = await recipientOfKey(key);
  if (to === null || to === from) return;
  await storeKeys(folder, { first: identitiesIn(key) }, by);
  if (from !== null)
    folder.journal.append({ type: KIT_KEY_REPLACED, run: null, actor: 'engine', data: { from, to, by } });
  saveSnapshotRecipient(folder.dataDir, to);
}
