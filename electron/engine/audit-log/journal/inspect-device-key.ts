/**
 * Reports how the device key is protected and whether it can be unlocked now. It takes no lock and modifies nothing.
 */
import { join } from 'node:path';
import { existsSync } from 'node:fs';
import type { DeviceKeyView, DeviceKeyGuard } from '../../../contract/credentials.ts';
import type { Keychain } from '../../base/secrets/keychain.ts';
import { readDeviceKey, deviceKeyPath } from './device-key.ts';
import { type KeyOpenResult, openWrappedKey } from './wrap-device-key.ts';
import { EngineError } from '../../../contract/errors.ts';
import { formatUtcDateTime } from '../../../contract/wording.ts';
import { keyFingerprint } from './hash-to-words.ts';
import type { JournalEvent, JournalReader } from './journal.ts';
import type { DeviceIdentity } from './device-identity.ts';

type AskPassphrase = () => Promise<Uint8Array | null>;

/**
 * Does not open the journal, so it also works with a corrupt audit log.
 * @param passphrase called if the keyring does not unlock the key; a null result leaves it locked
 * @returns undefined if the key does not exist yet or is unprotected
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

/** Returns null if no device key has been generated yet. */
export async function inspectDeviceKey(
  folder: string,
  keyring: Keychain,
  passphrase: AskPassphrase,
): Promise<DeviceKeyView | null> {
  if (!existsSync(deviceKeyPath(folder))) return null;
  const opened = await openDeviceKey(folder, keyring, passphrase);
  return toDeviceKeyView({ ...readDeviceKey(folder).identity, locked: opened?.kind === 'locked' ? opened.why : null });
}

/** Describes the device key's protection for display. */
export function toDeviceKeyView({ name, vkey, guards, locked }: Omit<DeviceIdentity, 'protection'>): DeviceKeyView {
  const state = locked === null ? '' : ` The key is locked: ${locked}. Nothing is signed until it is unlocked.`;
  return {
    name,
    vkey,
    fingerprint: keyFingerprint(vkey),
    guards: [...guards],
    locked,
    words: `${guardedBy(guards)}${state}`,
  };
}

function guardedBy(guards: readonly DeviceKeyGuard[]): string {
  const keyring = guards.includes('keyring');
  const passphrase = guards.includes('passphrase');
  if (keyring && passphrase) return 'Protected by the system keyring and a passphrase. Either one unlocks the key.';
  if (keyring) return 'Protected by the system keyring. If the keyring is lost, the key is lost too.';
  if (passphrase) return 'Protected by a passphrase.';
  return "Not protected. Anyone who can read this account's files can copy the key.";
}

/**
 * Describes the key's protection for a report, and whether it was locked while these entries were written. Such entries
 * were hash-chained immediately but signed later.
 */
export function describeDeviceKeyForReport(
  dataDir: string,
  reader: Pick<JournalReader, 'events'>,
  entries: readonly Pick<JournalEvent, 'seq'>[],
): string {
  const first = entries[0]?.seq ?? 0;
  const last = entries.at(-1)?.seq ?? 0;
  const changes = [...reader.events({ types: ['device.locked', 'device.unlocked'] })];
  const locks = changes.flatMap((event, index) =>
    event.type === 'device.locked' ? [{ from: event, to: changes[index + 1] ?? null }] : [],
  );
  const within = locks.filter(({ from, to }) => from.seq <= last && (to === null || to.seq >= first));
  return [guardsIn(join(dataDir, 'keys')), ...within.map(({ from, to }) => describeLockPeriod(from, to))].join(' ');
}

function describeLockPeriod(from: JournalEvent, to: JournalEvent | null): string {
  const why = typeof from.data['why'] === 'string' && from.data['why'] !== '' ? ` (${from.data['why']})` : '';
  if (to === null)
    return `The key has been locked since ${formatUtcDateTime(from.wall)}${why}. Later entries are recorded but not yet signed.`;
  return `The key was locked from ${formatUtcDateTime(from.wall)} to ${formatUtcDateTime(to.wall)}${why}. Entries from that period were signed afterwards.`;
}

function guardsIn(folder: string): string {
  try {
    return existsSync(deviceKeyPath(folder))
      ? guardedBy(readDeviceKey(folder).identity.guards)
      : 'Not found in this data folder.';
  } catch (thrown) {
    if (thrown instanceof EngineError) return thrown.message;
    throw thrown;
  }
}
