/**
 * The credential file stores credentials without a keyring, and the `age` CLI can decrypt it (`age -d vault.age`). It
 * is replaced atomically, so a power loss leaves either the old or the new version.
 */
import type { Stanza } from 'age-encryption';
import { fstatSync, openSync, readFileSync, rmSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { z } from 'zod';
import { EngineError } from '../../../contract/errors.ts';
import { listTemporaryFiles, withDiskErrors, writeFileDurably } from '../../base/files/durable-file.ts';
import { tryReadText, withFile } from '../../base/files/file-access.ts';
import { attempt, parseJson } from '../../base/platform/attempt.ts';

/** Keyed by `SERVICE/ACCOUNT`. */
export type CredentialEntries = Map<string, Uint8Array>;

const LARGEST_FILE = 4 * 1024 * 1024;
const MAX_ENTRIES = 1_000;
/** Keys and passwords are always well below this limit. */
export const MAX_CREDENTIAL_BYTES = 64 * 1024;
const MAGIC = 'age-encryption.org/v1\n';

/** The plaintext format, which is readable after manual decryption. Binary values are base64-encoded. */
const VaultText = z.strictObject({
  format: z.literal('blackstart/vault/v1'),
  entries: z.record(
    z.string(),
    z.union([z.strictObject({ text: z.string() }), z.strictObject({ base64: z.base64() })]),
  ),
});

export function credentialFilePath(dataDir: string): string {
  return join(dataDir, 'vault.age');
}

/** Imported lazily to keep it off the startup path. */
async function loadAge() {
  const [age, passphrase] = await Promise.all([import('age-encryption'), import('./age-passphrase.ts')]);
  return { ...age, ...passphrase };
}

/** Returns a token that changes with each version of the file, or null if the file does not exist. */
export function credentialFileVersion(path: string): string | null {
  const state = statSync(path, { throwIfNoEntry: false, bigint: true });
  return state === undefined ? null : `${state.ino} ${state.mtimeNs} ${state.size}`;
}

/**
 * Returns null if the passphrase is wrong.
 * @throws EngineError `refused` if the file is corrupt, modified or not a credential file, or `disk` if it cannot be
 * read. The message never includes file content.
 */
export async function readCredentialFile(path: string, passphrase: Uint8Array): Promise<CredentialEntries | null> {
  const sealed = readSealed(path);
  const { Decrypter, passphraseIdentity } = await loadAge();
  const identity = passphraseIdentity(passphrase);
  let isOpen = false;
  const decrypter = new Decrypter();
  decrypter.addIdentity({
    unwrapFileKey: async (stanzas: Stanza[]) => {
      const key = await identity.unwrapFileKey(stanzas);
      isOpen = key !== null;
      // The header is authenticated with the key that it wraps, so nothing more can be checked with a wrong passphrase.
      if (!isOpen) throw new OtherPassphrase();
      return key;
    },
  });
  let text: Uint8Array;
  try {
    text = await decrypter.decrypt(sealed);
  } catch (thrown) {
    if (thrown instanceof OtherPassphrase) return null;
    throw damaged(
      path,
      isOpen ? 'its content was modified or truncated' : thrown instanceof Error ? thrown.message : 'it cannot be read',
    );
  }
  try {
    return parseEntries(text, path);
  } finally {
    text.fill(0);
  }
}

class OtherPassphrase extends Error {
  override readonly name = 'OtherPassphrase';
}

/** @throws EngineError `disk` if the write fails, in which case the credential file is unchanged */
export async function writeCredentialFile(
  path: string,
  entries: CredentialEntries,
  passphrase: Uint8Array,
  workFactor?: number,
): Promise<void> {
  if (entries.size > MAX_ENTRIES)
    throw new EngineError('refused', `The credential file can store at most ${MAX_ENTRIES} credentials.`, {
      hint: 'Remove credentials that you no longer need.',
    });
  const { Encrypter, passphraseRecipient } = await loadAge();
  const encrypter = new Encrypter();
  encrypter.addRecipient(passphraseRecipient(passphrase, workFactor));
  const text = formatEntries(entries);
  try {
    const sealed = await encrypter.encrypt(text);
    if (sealed.length > LARGEST_FILE)
      throw new EngineError(
        'refused',
        `The credential file would be too large: ${sealed.length} bytes (limit ${LARGEST_FILE}).`,
        {
          hint: 'Remove credentials that you no longer need.',
        },
      );
    withDiskErrors('writing the credential file', () => {
      removeUnfinishedCopies(dirname(path));
      writeFileDurably(path, sealed, 0o600);
    });
  } finally {
    text.fill(0);
  }
}

/** A temporary file left by a crash would still contain removed credentials and open with the old passphrase. */
function removeUnfinishedCopies(folder: string): void {
  for (const path of listTemporaryFiles(folder))
    if (tryReadText(path)?.startsWith(MAGIC) === true) rmSync(path, { force: true });
}

function readSealed(path: string): Uint8Array {
  const bytes = withDiskErrors(`reading the credential file ${path}`, () =>
    withFile(openSync(path, 'r'), (file) => {
      const state = fstatSync(file);
      if (!state.isFile()) throw damaged(path, 'it is not a regular file');
      if (state.size > LARGEST_FILE) throw damaged(path, `it is too large for a credential file (${state.size} bytes)`);
      return readFileSync(file);
    }),
  );
  if (Buffer.from(bytes).toString('latin1', 0, MAGIC.length) !== MAGIC) throw damaged(path, 'it is not an age file');
  return bytes;
}

function damaged(path: string, why: string): EngineError {
  return new EngineError('refused', `The credential file ${path} is invalid: ${why}.`, {
    hint: 'Restore the file from a backup. Use the passphrase that was set when the backup was made.',
  });
}

function parseEntries(text: Uint8Array, path: string): CredentialEntries {
  const parsed = attempt(() => parseJson(new TextDecoder('utf-8', { fatal: true }).decode(text)));
  const vault = VaultText.safeParse(parsed);
  if (!vault.success) throw damaged(path, 'its content is not in the expected format');
  return new Map(
    Object.entries(vault.data.entries).map(([name, entry]) => [
      name,
      Uint8Array.from('text' in entry ? Buffer.from(entry.text) : Buffer.from(entry.base64, 'base64')),
    ]),
  );
}

function formatEntries(entries: CredentialEntries): Uint8Array {
  const sorted = [...entries].sort(([one], [other]) => (one < other ? -1 : 1));
  const document: z.infer<typeof VaultText> = {
    format: 'blackstart/vault/v1',
    entries: Object.fromEntries(sorted.map(([name, bytes]) => [name, entryOf(bytes)])),
  };
  return Uint8Array.from(Buffer.from(`${JSON.stringify(document, null, 2)}\n`));
}

function entryOf(bytes: Uint8Array): { text: string } | { base64: string } {
  const text = Buffer.from(bytes).toString('utf8');
  return Buffer.from(text).equals(bytes) ? { text } : { base64: Buffer.from(bytes).toString('base64') };
}

/** Only a nightly server has this file. It has no keyring, and nobody to ask. */
export function storedPassphrasePath(dataDir: string): string {
  return join(dataDir, 'nightly-server', 'passphrase');
}
