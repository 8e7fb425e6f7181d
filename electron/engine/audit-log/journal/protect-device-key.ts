/**
 * Changes the protection of the device key on request. The file is always usable with either the old or the new guards:
 * the new ones are set up and tested before it is replaced, and the old ones are removed afterwards.
 */
import { EngineError, describeError } from '../../../contract/errors.ts';
import type { DeviceKeyGuard } from '../../../contract/credentials.ts';
import { closeSync, existsSync, fstatSync, fsyncSync, openSync, readdirSync, rmSync, writeSync } from 'node:fs';
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { z } from 'zod';
import { withFile } from '../../base/files/file-access.ts';
import { normalizePassphrase } from '../../base/files/typed-secret.ts';
import { parseVerifier } from '../../base/signed-note/note.ts';
import type { WritableKeychain } from '../../base/secrets/keychain.ts';
import { sealWithPassphrase } from '../../base/secrets/seal.ts';
import {
  formatUnwrappedKey,
  formatWrappedKey,
  readDeviceKey,
  readUnwrappedSeed,
  deviceKeyPath,
  type KeyWrap,
  type WrappedDeviceKey,
} from './device-key.ts';
import { withDiskErrors, writeFileDurably } from '../../base/files/durable-file.ts';
import type { Journal, JournalReader, NewEvent } from './journal.ts';
import { KEYRING_SERVICE, openWrappedSeed, openWrappedKey, wrapWithKeyring, keyToText } from './wrap-device-key.ts';

const PROTECTING = 'device.protecting';
const PROTECTED = 'device.protected';
const PROTECT_FAILED = 'device.protect-failed';

/** `account` is the keyring entry that is created for the wrapping `id`. */
const Intent = z.object({
  id: z.string(),
  guards: z.array(z.enum(['keyring', 'passphrase'])),
  account: z.string().nullable(),
});
type Intent = z.infer<typeof Intent>;

export interface ProtectKeyRequest {
  /** The journal's owner must hold the lock on this folder. */
  dataDir: string;
  journal: Journal;
  keyring: WritableKeychain;
  /** `person/ID` or `engine`. */
  actor: string;
  /** The new guards. If neither is set, the key is stored unencrypted in an owner-only file. */
  byKeyring: boolean;
  byPassphrase?: Uint8Array | undefined;
  /** The current passphrase, if any. The caller keeps ownership of both passphrases. */
  current?: Uint8Array | undefined;
}

const SHORTEST_PASSPHRASE = 8; // In bytes.

/**
 * @throws EngineError `refused` if the passphrase is too short, `waiting` if the key or keyring is locked, `not-found`
 * if there is no keyring, or `disk`. The key is unchanged unless the message says otherwise.
 */
export async function protectDeviceKey(given: ProtectKeyRequest): Promise<void> {
  const byPassphrase =
    given.byPassphrase === undefined ? undefined : normalizePassphrase(given.byPassphrase, 'The new passphrase');
  try {
    await protect({ ...given, byPassphrase });
  } finally {
    byPassphrase?.fill(0);
  }
}

async function protect(request: ProtectKeyRequest): Promise<void> {
  const { dataDir, journal, byPassphrase, byKeyring } = request;
  if (byPassphrase !== undefined && byPassphrase.length < SHORTEST_PASSPHRASE) {
    throw new EngineError(
      'refused',
      `The device key passphrase must have at least ${SHORTEST_PASSPHRASE} characters.`,
      { hint: 'Use four unrelated words, which are easy to type and hard to guess.' },
    );
  }
  const seed = await openForChange(request);
  const { vkey } = journal.device;
  const id = randomBytes(8).toString('hex');
  const guards: DeviceKeyGuard[] = [
    ...(byKeyring ? ['keyring' as const] : []),
    ...(byPassphrase === undefined ? [] : ['passphrase' as const]),
  ];
  const intent: Intent = { id, guards, account: byKeyring ? `device-key/${parseVerifier(vkey).keyId}/${id}` : null };
  try {
    journal.append({ type: PROTECTING, run: null, actor: request.actor, data: { ...intent } });
    const text = await makeText(request, seed, vkey, intent);
    withDiskErrors('writing the device key', () => replaceSealed(keysOf(dataDir), text));
  } catch (thrown) {
    await giveUp(request, intent, thrown);
    throw thrown;
  } finally {
    seed.fill(0);
  }
  journal.reloadDeviceKey();
  journal.append({ type: PROTECTED, run: null, actor: request.actor, data: { id, guards } });
  await removeOldEntries(request);
}

/**
 * Crash recovery: records whether an interrupted protection change took effect, and removes partial files. The caller
 * must hold the data folder lock. A leftover keyring entry is harmless, because it unlocks nothing.
 */
export function recoverKeyChange(journal: Journal, dataDir: string): void {
  const folder = keysOf(dataDir);
  withDiskErrors('cleaning up temporary device key files', () => {
    for (const name of readdirSync(folder)) if (/^\..*\.tmp$/u.test(name)) wipeFile(join(folder, name));
  });
  const open = openIntent(journal);
  if (open === null) return;
  const { id, guards } = open;
  const end: Pick<NewEvent, 'type' | 'data'> = holdsIntent(folder, open)
    ? { type: PROTECTED, data: { id, guards, after_crash: true } }
    : { type: PROTECT_FAILED, data: { id, why: 'The change was interrupted. The key protection is unchanged.' } };
  journal.append({ ...end, run: null, actor: 'engine' });
}

function keysOf(dataDir: string): string {
  return join(dataDir, 'keys');
}

/** Returns the seed, which the caller must zero. This also unlocks the key for the journal. */
async function openForChange({ dataDir, journal, keyring, current }: ProtectKeyRequest): Promise<Uint8Array> {
  const unwrapped = readUnwrappedSeed(keysOf(dataDir));
  if (unwrapped !== null) return unwrapped;
  const { wrapped } = readDeviceKey(keysOf(dataDir));
  if (wrapped === null) throw new Error('the device key changed while it was being read');
  const openers = { keyring, passphrase: current };
  const seed = await openWrappedSeed(wrapped, openers);
  if ('why' in seed)
    throw new EngineError('waiting', `Cannot change the protection, because the device key is locked: ${seed.why}.`, {
      hint: 'Provide the current passphrase, or unlock the keyring.',
    });
  if (journal.device.locked !== null) journal.unlockDeviceKey(await openWrappedKey(wrapped, openers));
  return seed.bytes;
}

/** Returns the new file content, after testing that each guard unlocks it. */
async function makeText(
  request: ProtectKeyRequest,
  seed: Uint8Array,
  vkey: string,
  { id, account }: Intent,
): Promise<string> {
  const { keyring, byPassphrase } = request;
  const wraps: KeyWrap[] = [];
  if (account !== null) {
    const key = await newKeyringKey(keyring, account);
    wraps.push(wrapWithKeyring(seed, vkey, account, key));
    key.fill(0);
  }
  if (byPassphrase !== undefined)
    wraps.push({ by: 'passphrase', ...(await sealWithPassphrase(seed, byPassphrase, vkey)) });
  if (wraps.length === 0) return formatUnwrappedKey(parseVerifier(vkey).name, seed);
  const wrapped: WrappedDeviceKey = { id, vkey, wraps };
  for (const wrap of wraps) {
    const opened = await openWrappedKey({ ...wrapped, wraps: [wrap] }, { keyring, passphrase: byPassphrase });
    if (opened.kind === 'locked')
      throw new EngineError(
        'refused',
        `The protection was not changed, because a test unlock with the new protection failed (${opened.why}).`,
        { hint: 'Try again, or choose a different type of protection.' },
      );
  }
  return formatWrappedKey(wrapped);
}

/** Generates 32 random bytes and stores them in the keyring. They stay in memory only until the seed is encrypted. */
async function newKeyringKey(keyring: WritableKeychain, account: string): Promise<Uint8Array> {
  const key = randomBytes(32);
  const text = keyToText(key);
  const written = await keyring.write(KEYRING_SERVICE, account, text);
  text.fill(0);
  if (written.kind === 'done') return key;
  key.fill(0);
  const why = 'why' in written && written.why !== undefined ? `: ${written.why}` : '';
  if (written.kind === 'locked')
    throw new EngineError('waiting', `The keyring is locked${why}. The device key was not changed.`, {
      hint: 'Unlock the keyring, or protect the key with a passphrase.',
    });
  throw new EngineError('not-found', `No keyring is available on this laptop${why}. The device key was not changed.`, {
    hint: 'Protect the key with a passphrase instead.',
  });
}

/**
 * Also overwrites the old content, if the file system writes in place. An SSD, snapshot or copy may still retain it.
 */
function replaceSealed(folder: string, text: string): void {
  const path = deviceKeyPath(folder);
  if (process.platform === 'win32') return writeFileDurably(path, text, 0o600); // Windows cannot replace an open file.
  withFile(openSync(path, 'r+'), (old) => {
    writeFileDurably(path, text, 0o600);
    const { nlink, size } = fstatSync(old);
    if (nlink > 0) return; // A remaining hard link is the user's own copy, so leave it intact.
    writeSync(old, randomBytes(size), 0, size, 0);
    fsyncSync(old);
  });
}

function wipeFile(path: string): void {
  const file = openSync(path, 'r+');
  try {
    const { size, nlink } = fstatSync(file);
    if (size > 0 && nlink === 1) writeSync(file, randomBytes(size), 0, size, 0);
  } finally {
    closeSync(file);
  }
  rmSync(path);
}

/**
 * The file is authoritative. If it was replaced before the failure, the change took effect and is recorded as
 * successful.
 */
async function giveUp(
  { dataDir, journal, keyring }: ProtectKeyRequest,
  intent: Intent,
  thrown: unknown,
): Promise<void> {
  if (holdsIntent(keysOf(dataDir), intent)) {
    journal.reloadDeviceKey();
    return; // The next startup records it in the audit log.
  }
  if (intent.account !== null) await keyring.remove(KEYRING_SERVICE, intent.account);
  try {
    if (openIntent(journal)?.id === intent.id)
      journal.append({
        type: PROTECT_FAILED,
        run: null,
        actor: 'engine',
        data: { id: intent.id, why: describeError(thrown).slice(0, 2_000) },
      });
  } catch {
    // If the event cannot be written now, the next startup records it.
  }
}

function holdsIntent(folder: string, { id, guards }: Intent): boolean {
  if (!existsSync(deviceKeyPath(folder))) return false;
  const { wrapped } = readDeviceKey(folder);
  return guards.length === 0 ? wrapped === null : wrapped?.id === id;
}

function intents(journal: Pick<JournalReader, 'events'>): Intent[] {
  return [...journal.events({ types: [PROTECTING] })].map(({ data }) => Intent.parse(data));
}

/** Returns the last intent if it has no recorded result. */
function openIntent(journal: Pick<JournalReader, 'events'>): Intent | null {
  const last = [...journal.events({ types: [PROTECTING, PROTECTED, PROTECT_FAILED] })].at(-1);
  return last?.type === PROTECTING ? Intent.parse(last.data) : null;
}

/**
 * Removes the keyring entries of all earlier wrappings, including failed ones. If the keyring is unavailable they
 * remain, but they unlock nothing that is in use.
 */
async function removeOldEntries({ dataDir, journal, keyring }: ProtectKeyRequest): Promise<void> {
  const { wrapped } = readDeviceKey(keysOf(dataDir));
  const inUse = new Set(wrapped?.wraps.flatMap((wrap) => (wrap.by === 'keyring' ? wrap.account : [])));
  for (const { account } of intents(journal)) {
    if (account !== null && !inUse.has(account)) await keyring.remove(KEYRING_SERVICE, account);
  }
}
