/** What guards the device key, in words for people. */
import type { DeviceKeyGuard, DeviceKeyView } from '../../../contract/credentials.ts';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { formatUtcDateTime } from '../../../contract/wording.ts';
import { readDeviceKey, deviceKeyPath } from './device-key.ts';
import type { JournalEvent, JournalReader } from './journal.ts';
import type { DeviceIdentity } from './device-identity.ts';

export function toDeviceKeyView({ name, vkey, guards, locked }: Omit<DeviceIdentity, 'protection'>): DeviceKeyView {
  const state = locked === null ? '' : ` It is locked now, so nothing is signed until it is unlocked: ${locked}.`;
  return { name, vkey, guards: [...guards], locked, words: `${guardedBy(guards)}${state}` };
}

function guardedBy(guards: readonly DeviceKeyGuard[]): string {
  const [keyring, passphrase] = [guards.includes('keyring'), guards.includes('passphrase')];
  if (keyring && passphrase)
    return 'Protected by the keyring of this system and by a passphrase: either one unlocks it.';
  if (keyring) return 'Protected by the keyring of this system. If the keyring is lost, the key is lost too.';
  if (passphrase) return 'Protected by a passphrase.';
  return 'Not protected: anybody who can read the files of this account can copy it.';
}

/**
 * For a report: what guards the key, and whether it was locked while these entries came about; what was recorded then is
 * chained, but was signed only after.
 */
export function describeDeviceKeyForReport(
  dataDir: string,
  reader: Pick<JournalReader, 'events'>,
  entries: readonly Pick<JournalEvent, 'seq'>[],
): string {
  const [first, last] = [entries[0]?.seq ?? 0, entries.at(-1)?.seq ?? 0];
  const changes = [...reader.events({ types: ['device.locked', 'device.unlocked'] })];
  const locks = changes.flatMap((event, index) =>
    event.type === 'device.locked' ? [{ from: event, to: changes[index + 1] ?? null }] : [],
  );
  const within = locks.filter(({ from, to }) => from.seq <= last && (to === null || to.seq >= first));
  return [guardsIn(join(dataDir, 'keys')), ...within.map(({ from, to }) => lockWords(from, to))].join(' ');
}

function lockWords(from: JournalEvent, to: JournalEvent | null): string {
  const why = typeof from.data['why'] === 'string' && from.data['why'] !== '' ? ` (${from.data['why']})` : '';
  if (to === null)
    return `It has been locked since ${formatUtcDateTime(from.wall)}${why}. Later entries are recorded, but not signed yet.`;
  return `It was locked from ${formatUtcDateTime(from.wall)} to ${formatUtcDateTime(to.wall)}${why}. The entries of that time were signed only afterwards.`;
}

function guardsIn(folder: string): string {
  try {
    return existsSync(deviceKeyPath(folder)) ? guardedBy(readDeviceKey(folder).identity.guards) : 'Not in this folder.';
  } catch (thrown) {
    if (thrown instanceof EngineError) return thrown.message;
    throw thrown;
  }
}
