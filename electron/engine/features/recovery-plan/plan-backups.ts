/** Finds where a system's backups are stored, in terms that still help without the laptop. */
import { dirname } from 'node:path';
import { findStorage, type Mount } from '../../base/files/mount-table.ts';
import { nameOfBackup } from '../../runbooks/system-file/backups.ts';
import { type FilledRunbook, isUrl } from '../status/filled-runbook.ts';
import { isInFolders, withoutCredentials } from './safe-text.ts';

export interface BackupAddress {
  /** A URL or an absolute path, without credentials. Null if it is only entered during a recovery. */
  at: string | null;
  endpoint: string;
  region: string;
}

export interface PlannedBackup {
  name: string;
  /** The location, followed by the second one, if any. */
  addresses: BackupAddress[];
  /** The name of the secret that decrypts it. */
  secret: string | null;
}

function addressOf({ fill, pathOf }: FilledRunbook, written: string, endpoint = '', region = ''): BackupAddress {
  const known = (text: string): string => (fill(text).includes('{{') ? '' : withoutCredentials(fill(text)));
  const at = known(written);
  return { at: at === '' ? null : isUrl(at) ? at : pathOf(at), endpoint: known(endpoint), region: known(region) };
}

/** A backup that several runbooks check is listed once. */
export function listPlannedBackups(runbooks: readonly FilledRunbook[]): PlannedBackup[] {
  const all = runbooks.flatMap((filled) =>
    filled.runbook.checks.flatMap(({ id, block }): PlannedBackup[] => {
      if (block.kind !== 'backup') return [];
      const name = nameOfBackup(filled.runbook, id);
      const sources = [block, ...(block.or_at === undefined ? [] : [block.or_at])];
      const addresses = sources.map(({ at, endpoint = block.endpoint, region = block.region }) =>
        addressOf(filled, at, endpoint, region),
      );
      const logs = sources.flatMap(({ wal, endpoint = block.endpoint, region = block.region }) =>
        wal === undefined ? [] : addressOf(filled, wal, endpoint, region),
      );
      return [
        { name, addresses, secret: block.cipher?.secret ?? null },
        ...(logs.length === 0 ? [] : [{ name: `${name} (WAL archive)`, addresses: logs, secret: null }]),
      ];
    }),
  );
  return [...new Map(all.map((backup) => [JSON.stringify([backup.name, backup.addresses]), backup])).values()];
}

export interface LaptopStorage {
  mounts: readonly Mount[];
  folders: readonly string[];
}

/** A path that is missing now may be an unmounted share, unless it is in one of the laptop's own folders. */
export function isOnLaptop({ at }: Pick<BackupAddress, 'at'>, { mounts, folders }: LaptopStorage): boolean {
  if (at === null || isUrl(at)) return false;
  const storage = findStorage(at, mounts);
  return storage === null ? isInFolders(at, folders) : storage.kind === 'laptop';
}

export function describeAddress(address: BackupAddress, laptop: LaptopStorage): string {
  const { at, endpoint, region } = address;
  if (at === null) return 'Not recorded';
  if (isOnLaptop(address, laptop)) return 'On this laptop, and lost with it';
  const storage = isUrl(at) ? null : findStorage(at, laptop.mounts);
  return [
    at,
    ...(endpoint === '' ? [] : [`endpoint ${endpoint}`]),
    ...(region === '' ? [] : [`region ${region}`]),
    ...(storage?.kind === 'server' ? [`on a network share of ${storage.host}`] : []),
    ...(storage?.kind === 'other' ? [`on the drive that is mounted at ${storage.point}`] : []),
  ].join(', ');
}

/** Shortens an address to its bucket, host or folder, which several backups usually share. */
export function describeStore(address: BackupAddress, laptop: LaptopStorage): string {
  const at = address.at ?? '';
  if (isUrl(at)) return describeAddress({ ...address, at: at.split('/', 3).join('/'), region: '' }, laptop);
  return describeAddress(address, laptop).replace(at, () => (/[*?[]/u.test(at) ? dirname(at) : at));
}
