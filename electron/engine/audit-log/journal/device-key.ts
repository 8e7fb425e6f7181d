/**
 * The device key is generated at first startup and stored in `keys/`. The first line of `device.sealed` (0600) gives
 * its protection:
 *
 *     blackstart/device-key/v1 unwrapped      followed by the signing key on one line
 *     blackstart/device-key/v1 wrapped        followed by JSON: the public key, and the seed encrypted once per guard
 *
 * A wrapped key is locked until one of its guards (keyring or passphrase) unlocks it. The journal still accepts entries
 * while the key is locked, and only signing is deferred.
 */
import { existsSync, fstatSync, openSync, readFileSync } from 'node:fs';
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { z } from 'zod';
import type { DeviceKeyGuard } from '../../../contract/credentials.ts';
import { EngineError } from '../../../contract/errors.ts';
import { withFile } from '../../base/files/file-access.ts';
import {
  formatSigningKey,
  generateSeed,
  parseSigningKey,
  parseVerifier,
  signNote,
  signerFromSeed,
  type Signer,
} from '../../base/signed-note/note.ts';
import { createPrivateFolder, writeFileDurably } from '../../base/files/durable-file.ts';
import type { DeviceIdentity } from './device-identity.ts';

const HEADER = 'blackstart/device-key/v1';
const LARGEST = 64 * 1024; // In bytes.

const Sealed = z.strictObject({ nonce: z.base64url(), sealed: z.base64url() });
/** The seed, encrypted with a random 32-byte key that is stored in the keyring as `service`/`account`. */
export const KeyringWrap = Sealed.extend({ by: z.literal('keyring'), service: z.string(), account: z.string() });
export type KeyringWrap = z.infer<typeof KeyringWrap>;
/** The seed, encrypted with a key derived from a passphrase by scrypt. */
export const PassphraseWrap = Sealed.extend({
  by: z.literal('passphrase'),
  kdf: z.literal('scrypt-17-8-1'),
  salt: z.base64url(),
});
export type PassphraseWrap = z.infer<typeof PassphraseWrap>;
export const KeyWrap = z.discriminatedUnion('by', [KeyringWrap, PassphraseWrap]);
export type KeyWrap = z.infer<typeof KeyWrap>;
/** `id` identifies one wrapping, so crash recovery can match the file against the journaled intent. */
const WrappedDeviceKey = z.strictObject({ id: z.string(), vkey: z.string(), wraps: z.array(KeyWrap).min(1).max(2) });
export type WrappedDeviceKey = z.infer<typeof WrappedDeviceKey>;

export interface DeviceKey {
  identity: Omit<DeviceIdentity, 'locked'>;
  /** Null while the key is locked. */
  signer: Signer | null;
  /** The encrypted key, or null if the key is unwrapped. */
  wrapped: WrappedDeviceKey | null;
}

/**
 * Reads `keys/device.sealed`, or generates a key if `keys/` is new. Only the owner can read the file.
 *
 * @throws EngineError `refused` if the private and public key files do not match or one is missing
 */
export function loadDeviceKey(folder: string): DeviceKey {
  const sealed = deviceKeyPath(folder);
  const vkey = join(folder, 'device.vkey');
  if (!existsSync(sealed) && existsSync(vkey)) {
    throw new EngineError('refused', `The device key ${sealed} is missing, but its public key ${vkey} exists.`, {
      hint: 'Restore the key file from a backup, or use a new data folder.',
    });
  }
  if (!existsSync(sealed)) makeDeviceKey(folder, sealed);
  const key = readDeviceKey(folder);
  if (!existsSync(vkey)) writeFileDurably(vkey, `${key.identity.vkey}\n`, 0o644);
  if (readFileSync(vkey, 'utf8').trim() !== key.identity.vkey) {
    throw new EngineError('refused', `The public key ${vkey} does not match ${sealed}.`, {
      hint: 'One of the two files was replaced. Do not modify the data folder, because it is evidence.',
    });
  }
  return key;
}

/**
 * Reads `keys/device.sealed` without locking or creating anything.
 * @throws EngineError `refused` if the format is not recognised
 */
export function readDeviceKey(folder: string): DeviceKey {
  const path = deviceKeyPath(folder);
  const [header, body = ''] = readSmall(path).split('\n');
  if (header === `${HEADER} unwrapped`) {
    const signer = parseSigningKey(body);
    return { identity: identityOf(signer.vkey, []), signer, wrapped: null };
  }
  const wrapped = header === `${HEADER} wrapped` ? parseWrapped(body) : null;
  if (wrapped === null)
    throw new EngineError('refused', `${path} is not a device key in a format that this version supports.`, {
      hint: 'Restore the key file from a backup, or use a new data folder.',
    });
  return {
    identity: identityOf(
      wrapped.vkey,
      wrapped.wraps.map(({ by }) => by),
    ),
    signer: null,
    wrapped,
  };
}

export function deviceKeyPath(folder: string): string {
  return join(folder, 'device.sealed');
}

/** Returns the file content for a key that is protected only by file permissions. */
export function formatUnwrappedKey(name: string, seed: Uint8Array): string {
  return `${HEADER} unwrapped\n${formatSigningKey(name, seed)}\n`;
}

export function formatWrappedKey(wrapped: WrappedDeviceKey): string {
  return `${HEADER} wrapped\n${JSON.stringify(WrappedDeviceKey.parse(wrapped))}\n`;
}

/** Returns the 32-byte seed of an unwrapped key, or null if the key is wrapped. The caller must zero it. */
export function readUnwrappedSeed(folder: string): Uint8Array | null {
  const [header, body = ''] = readSmall(deviceKeyPath(folder)).split('\n');
  if (header !== `${HEADER} unwrapped`) return null;
  const { name, vkey } = parseSigningKey(body);
  // The format is PRIVATE+KEY+NAME+ID+BASE64, and the base64 part can itself contain a +.
  const seed = Uint8Array.from(Buffer.from(body.split('+').slice(4).join('+'), 'base64').subarray(1));
  if (signerFromSeed(name, seed).vkey !== vkey) throw new Error('the parsed seed does not match the device key');
  return seed;
}

function identityOf(vkey: string, guards: readonly DeviceKeyGuard[]): DeviceKey['identity'] {
  return { name: parseVerifier(vkey).name, vkey, protection: guards.length === 0 ? 'unwrapped' : 'wrapped', guards };
}

function parseWrapped(body: string): WrappedDeviceKey | null {
  try {
    const wrapped = WrappedDeviceKey.parse(JSON.parse(body));
    parseVerifier(wrapped.vkey);
    return wrapped;
  } catch {
    return null;
  }
}

function readSmall(path: string): string {
  return withFile(openSync(path, 'r'), (file) => {
    if (fstatSync(file).size > LARGEST)
      throw new EngineError('refused', `${path} is not a device key in a format that this version supports.`, {
        hint: 'Upgrade to the latest version of Blackstart, or restore the file from a backup of the data folder.',
      });
    return readFileSync(file, 'utf8');
  });
}

/** The private key is written first, because the public key can be regenerated from it after a crash. */
function makeDeviceKey(folder: string, sealed: string): void {
  createPrivateFolder(folder);
  writeFileDurably(sealed, formatUnwrappedKey(`device/${randomBytes(4).toString('hex')}`, generateSeed()), 0o600);
}

/** An ephemeral key for one run, certified by the device key. */
export interface RunKey {
  signer: Signer;
  /** Signed note with `blackstart/run-key/v1`, the run ID and the public key. */
  certificate: string;
}

export function makeRunKey(run: string, device: Signer): RunKey {
  const signer = signerFromSeed(`run/${run}`, generateSeed());
  return { signer, certificate: signNote(`blackstart/run-key/v1\nrun ${run}\nkey ${signer.vkey}\n`, [device]) };
}
