/**
 * Writes data files into a temporary data directory. Links in the backup are not recreated, so nothing can be written
 * outside it.
 */
import { closeSync, existsSync, openSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { namesInFolder } from '../../../base/files/file-access.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import { chownToServer, type TempWorkspace } from '../replay/cluster-programs.ts';
import { tablespacesBeside } from '../replay/combine-increments.ts';
import { makeFolderFor } from '../../../backups/contents/account.ts';
import { FaultError } from '../../../backups/core/fault.ts';
import { type DataPiece, readDataFiles } from './data-files.ts';
import { type DataFolderFacts, MetadataFiles } from './inspect-data-files.ts';
import { RestoreFailed } from '../../../backups/core/restored.ts';

/**
 * The server requires these directories even if they are empty, but object stores and zip files drop empty directories.
 */
export const FOLDERS = [
  'pg_commit_ts',
  'pg_dynshmem',
  'pg_logical/mappings',
  'pg_logical/snapshots',
  'pg_multixact/members',
  'pg_multixact/offsets',
  'pg_notify',
  'pg_replslot',
  'pg_serial',
  'pg_snapshots',
  'pg_stat',
  'pg_stat_tmp',
  'pg_subtrans',
  'pg_tblspc',
  'pg_twophase',
  'pg_wal/archive_status',
  'pg_xact',
];

/** Throws RestoreFailed if the backup is corrupt. */
export async function restoreDataFiles(
  pieces: readonly DataPiece[],
  place: TempWorkspace,
  context: BackupContext,
): Promise<DataFolderFacts> {
  const { dataDir } = place.folder;
  const tablespaces = tablespacesBeside(dataDir);
  const makeFolder = (path: string): void => {
    if (existsSync(path)) return;
    makeFolder(dirname(path));
    makeFolderFor(place.account, path);
  };
  const telling = new MetadataFiles();
  let open: number | null = null;
  const close = (): void => {
    if (open !== null) closeSync(open);
    open = null;
  };
  const write = telling.before((name) => {
    close();
    const path = name.startsWith('pg_tblspc/')
      ? join(tablespaces, name.slice('pg_tblspc/'.length))
      : join(dataDir, name);
    makeFolder(dirname(path));
    const file = openSync(path, 'w', 0o600);
    open = file;
    chownToServer(place, path);
    return (chunk) => writeFileSync(file, chunk);
  });
  try {
    await readDataFiles(pieces, context, write);
    const facts = telling.facts();
    for (const name of FOLDERS) makeFolder(join(dataDir, name));
    const named = pieces.flatMap(({ into }) => /^pg_tblspc\/(\d+)/u.exec(into)?.[1] ?? []);
    for (const oid of new Set([...named, ...namesInFolder(tablespaces).filter((name) => /^\d+$/u.test(name))])) {
      makeFolder(join(tablespaces, oid, facts.tablespaceFolder));
      symlinkSync(join(tablespaces, oid), join(dataDir, 'pg_tblspc', oid));
    }
    return facts;
  } catch (thrown) {
    throw thrown instanceof FaultError ? new RestoreFailed(thrown.detail, thrown.fault) : thrown;
  } finally {
    close();
  }
}
