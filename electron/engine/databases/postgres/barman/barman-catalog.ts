/** Reads a server directory in the layout of Barman and barman-cloud: backups in base/, WAL in wals/. */
import { join } from 'node:path';
import { isFile, isFolder, listFiles, namesInFolder, tryReadText } from '../../../base/files/file-access.ts';
import { listWalFolder, type WalPaths } from '../replay/wal-folder.ts';
import { segmentOf } from '../replay/wal-names.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import type { BaseChain, BaseFiles } from '../base-backup/base-chain.ts';
import { type DataPiece, findTarPieces } from '../base-backup/data-files.ts';

export interface BarmanBackup {
  id: string;
  folder: string;
  /** Barman status, such as DONE, FAILED or STARTED. Empty if backup.info is missing or corrupt. */
  status: string;
  endedMs: number;
  size: number;
  /** PostgreSQL major version, or null if backup.info does not include it. */
  major: number | null;
  wal: { first: string; last: string };
  /** The backup that a PostgreSQL incremental backup builds on. */
  parent: string | null;
}

const ID = /^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)$/u;

/** Newer Barman versions store backup.info in meta/. */
export function infoFilesOf(server: string, id: string): string[] {
  return [`${server}/meta/${id}-backup.info`, `${server}/base/${id}/backup.info`];
}

export const listBackupIds = (server: string): string[] =>
  namesInFolder(join(server, 'base'))
    .filter((name) => ID.test(name))
    .toSorted();

type Sizes = BackupContext['placeholderSizes'];

/** barman-cloud records no size in backup.info. */
const storedSize = (folder: string, sizes: Sizes): number =>
  (isFolder(folder) ? listFiles(folder) : [])
    .filter(({ path }) => !path.endsWith('backup.info'))
    .reduce((sum, { path, size }) => sum + (sizes?.get(path) ?? size), 0);

/** Returns the backups, latest first. */
export function listBackups(server: string, sizes?: Sizes): BarmanBackup[] {
  return listBackupIds(server)
    .toReversed()
    .map((id) => {
      const text = infoFilesOf(server, id)
        .map((path) => tryReadText(path) ?? '')
        .join('\n');
      const value = (name: string): string => new RegExp(`^${name}=(.*)$`, 'mu').exec(text)?.[1]?.trim() ?? '';
      const count = (name: string): number => (/^\d{1,15}$/u.test(value(name)) ? Number(value(name)) : 0);
      const folder = join(server, 'base', id);
      return {
        id,
        folder,
        status: value('status'),
        endedMs: Date.parse(value('end_time')) || Date.parse(id.replace(ID, '$1-$2-$3T$4:$5:$6')),
        size: count('size') || storedSize(folder, sizes),
        major: Math.floor(count('version') / 10_000) || null,
        wal: { first: value('begin_wal'), last: value('end_wal') },
        parent: ID.test(value('parent_backup_id')) ? value('parent_backup_id') : null,
      };
    });
}

/**
 * barman-cloud stores tar archives directly in the backup directory. Barman uses data/ (plain files or archives) and
 * one directory per tablespace.
 */
export const isCloudLayout = ({ folder }: BarmanBackup): boolean => !isFolder(join(folder, 'data'));

/** Returns the backups that an incremental one builds on, oldest first, as far as they exist. */
export function listAncestors(backup: BarmanBackup, all: readonly BarmanBackup[]): BarmanBackup[] {
  const others = all.filter((one) => one !== backup);
  const parent = others.find(({ id }) => id === backup.parent);
  return parent === undefined ? [] : [...listAncestors(parent, others), parent];
}

export const findChain = (backup: BarmanBackup, all: readonly BarmanBackup[]): BaseChain => ({
  ...filesOf(backup),
  earlier: listAncestors(backup, all).map((one) => ({ name: one.id, ...filesOf(one) })),
});

function filesOf(backup: BarmanBackup): BaseFiles {
  const manifest = join(backup.folder, 'data', 'backup_manifest');
  return { pieces: findPieces(backup), manifest: isFile(manifest) ? manifest : null };
}

function findPieces(backup: BarmanBackup): DataPiece[] {
  const { folder } = backup;
  if (isCloudLayout(backup)) return findTarPieces(folder);
  const data = join(folder, 'data');
  const archives = findTarPieces(data);
  if (archives.length > 0) return archives;
  const tablespaces = namesInFolder(folder).filter((name) => /^\d+$/u.test(name));
  return [
    { path: data, into: '', isTar: false },
    ...tablespaces.map((oid) => ({ path: join(folder, oid), into: `pg_tblspc/${oid}/`, isTar: false })),
  ];
}

export interface BarmanWal {
  files: WalPaths;
  /** The latest segment that exists on disk or is listed in xlog.db. */
  newest: string | null;
}

export function listWal(server: string): BarmanWal {
  const folder = join(server, 'wals');
  const files = listWalFolder(folder);
  const segments = [...files.keys()].filter((name) => segmentOf(name) !== null).toSorted();
  const listed = tryReadText(join(folder, 'xlog.db'))?.match(/^[0-9A-F]{24}(?=\s)/gmu) ?? [];
  return { files, newest: [...segments, ...listed].toSorted().at(-1) ?? null };
}
