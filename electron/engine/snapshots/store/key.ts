/**
 * One age key encrypts all snapshots of a data folder. Only its public half is stored here, so a refresh needs no
 * passphrase.
 */
import { join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { SNAPSHOT_CREDENTIAL } from '../../../contract/snapshot.ts';
import { createPrivateFolder, syncFolder, withDiskErrors, writeFileDurably } from '../../base/files/durable-file.ts';
import { tryReadText } from '../../base/files/file-access.ts';
import { type Keychain, type KeychainResult, partsOfCredential } from '../../base/secrets/keychain.ts';
import { snapshotsFolder } from './paths.ts';

const recipientPath = (dataDir: string): string => join(snapshotsFolder(dataDir), 'recipient.txt');
/** The library is large, and a refresh that finds no change does not need it. */
const loadAge = () => import('age-encryption');

/** Returns null until the key is first needed. */
export function snapshotRecipient(dataDir: string): string | null {
  return /^age1[a-z0-9]+$/mu.exec(tryReadText(recipientPath(dataDir)) ?? '')?.[0] ?? null;
}

export function saveSnapshotRecipient(dataDir: string, recipient: string): void {
  withDiskErrors('saving the snapshot key', () => {
    createPrivateFolder(snapshotsFolder(dataDir));
    // Reading a cluster may have created the folder for its temporary files, without a sync.
    syncFolder(dataDir);
    writeFileDurably(recipientPath(dataDir), `${recipient}\n`);
  });
}

export const readSnapshotCredential = (store: Keychain): Promise<KeychainResult> =>
  store.read(...partsOfCredential(SNAPSHOT_CREDENTIAL));

export async function generateSnapshotKey(): Promise<string> {
  return (await loadAge()).generateX25519Identity();
}

/**
 * Accepts a key alone, in any letter case, or an identity file. The credential has the own snapshot key first, followed by
 * the keys of opened kits.
 */
export function identitiesIn(key: Uint8Array | string): string[] {
  const found =
    Buffer.from(key)
      .toString('utf8')
      .match(/AGE-SECRET-KEY-1\w+/giu) ?? [];
  return found.map((identity) => identity.toUpperCase());
}

/** Returns the public key of the first identity, or null if this is not an age key. */
export async function recipientOfKey(key: Uint8Array | string): Promise<string | null> {
  const { identityToRecipient } = await loadAge();
  return identityToRecipient(identitiesIn(key)[0] ?? '').catch(() => null);
}

export async function findIdentity(key: Uint8Array | string, recipient: string): Promise<string | null> {
  for (const identity of identitiesIn(key)) if ((await recipientOfKey(identity)) === recipient) return identity;
  return null;
}

export async function encryptTo(recipient: string, plaintext: Uint8Array): Promise<Uint8Array> {
  const encrypter = new (await loadAge()).Encrypter();
  encrypter.addRecipient(recipient);
  return encrypter.encrypt(plaintext);
}

/** @throws EngineError `bad` if the key does not belong to `recipient` */
export async function decryptWithKey(
  ciphertext: Uint8Array,
  key: Uint8Array | string,
  recipient: string,
): Promise<Buffer> {
  const identity = await findIdentity(key, recipient);
  if (identity === null)
    throw new EngineError('bad', 'The snapshot key does not decrypt this snapshot.', {
      hint: `Provide the age key whose public key is ${recipient}.`,
    });
  const decrypter = new (await loadAge()).Decrypter();
  decrypter.addIdentity(identity);
  return Buffer.from(await decrypter.decrypt(ciphertext));
}
