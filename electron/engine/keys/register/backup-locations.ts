/** Resolves the locations of the backups in a set. */
import { posix } from 'node:path';
import type { BackupsInSet } from '../../../contract/key-register.ts';
import type { BackupAccess, StoredLocation, CopyPosition } from './backup-access.ts';
import type { RegisteredBackupSet } from './events.ts';

type SetLocation = Omit<RegisteredBackupSet, 'id' | 'title' | 'answer'>;

/** Returns the locations to search for the oldest and latest backups of a set. */
export function locationsOfSet(
  set: SetLocation,
  isOneBackup: boolean,
): { place: StoredLocation; positions: CopyPosition[] }[] {
  const { endpoint, region, credentials, ca, stanza, system } = set;
  const byPlace = Map.groupBy(['oldest', 'newest'] as const, (which) => set[which] ?? set.samples);
  return [...byPlace].flatMap(([at, positions]) =>
    at === null ? [] : [{ place: { at, endpoint, region, credentials, ca, stanza, system, isOneBackup }, positions }],
  );
}

export async function findBackupsOfSet(
  backups: BackupAccess,
  set: SetLocation,
  isOneBackup: boolean,
): Promise<BackupsInSet> {
  const found = await Promise.all(locationsOfSet(set, isOneBackup).map(({ place }) => backups.findBackups(place)));
  return { backups: found.flatMap((one) => one.backups), obstacles: found.flatMap((one) => one.obstacles) };
}

/** @param at path or URL of a backup or repository */
export function isInSet({ samples, newest }: Pick<RegisteredBackupSet, 'samples' | 'newest'>, at: string): boolean {
  const place = (newest ?? samples)?.replaceAll('\\', '/').replace(/\/+$/u, '');
  return place !== undefined && (`${at}/`.startsWith(`${place}/`) || posix.matchesGlob(at, place));
}
