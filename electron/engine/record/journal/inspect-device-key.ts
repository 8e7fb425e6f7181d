/** How the device key of a data folder is guarded, and whether it opens here and now; takes no lock and changes nothing. */
import { existsSync } from 'node:fs';
import type { DeviceKeyView } from '../../../contract/credentials.ts';
import type { Keychain } from '../../base/secrets/keychain.ts';
import { toDeviceKeyView } from './describe-device-key.ts';
import { readDeviceKey, deviceKeyPath } from './device-key.ts';
import { type KeyOpenResult, openWrappedKey } from './wrap-device-key.ts';

type AskPassphrase = () => Promise<Uint8Array | null>;

/**
 * Needs no journal, so it also serves a damaged record.
 * @param passphrase asked when the keyring does not open it; null leaves it locked
 * @returns undefined where there is no key yet, or nothing guards it
 */
export async function openDeviceKey(
  folder: string,
  keyring: Keychain,
  passphrase: AskPassphrase,
): Promise<KeyOpenResult | undefined> {
  if (!existsSync(deviceKeyPath(folder))) return undefined;
  const { identity, wrapped } = readDeviceKey(folder);
  if (wrapped === null) return undefined;
  const opened = await openWrappedKey(wrapped, { keyring });
  const given = opened.kind === 'locked' && identity.guards.includes('passphrase') ? await passphrase() : null;
  return given === null ? opened : openWrappedKey(wrapped, { keyring, passphrase: given }).finally(() => given.fill(0));
}

/** @returns null before the first start */
export async function inspectDeviceKey(
  folder: string,
  keyring: Keychain,
  passphrase: AskPassphrase,
): Promise<DeviceKeyView | null> {
  if (!existsSync(deviceKeyPath(folder))) return null;
  const opened = await openDeviceKey(folder, keyring, passphrase);
  return toDeviceKeyView({ ...readDeviceKey(folder).identity, locked: opened?.kind === 'locked' ? opened.why : null });
}
