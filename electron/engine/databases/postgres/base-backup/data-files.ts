/** Reads PostgreSQL data files from directories or tar archives as if they were one data directory. */
import { lstatSync, readlinkSync } from 'node:fs';
import { basename, join, relative, resolve } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { isFolder, listFiles, namesInFolder, readChunks } from '../../../base/files/file-access.ts';
import { pathBelow, toSlashes } from '../../../base/platform/paths.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import { FaultError, prefixFault } from '../../../backups/core/fault.ts';
import { describeTarFault, readTarOrFault } from '../../../backups/formats/tar/read-tar.ts';
import { InconclusiveError } from '../../../backups/core/outcome.ts';

export interface DataPiece {
  path: string;
  /** Destination within the data directory: '', 'pg_wal/' or 'pg_tblspc/16384/'. */
  into: string;
  isTar: boolean;
}

/**
 * Called for each file with its path in the data directory. Returns a sink for the content, or null to skip the file.
 */
export type DataFileReader = (name: string, size: number) => ((chunk: Buffer) => void) | null;

/**
 * The main archive is base.tar with pg_basebackup. With barman-cloud it is data.tar, and further parts are numbered.
 */
const TAR_NAME = /^(?:base|data|(pg_wal)|(\d+))(?:_\d{4})?\.tar(?:\.(.+))?$/u;

/** Throws InconclusiveError if an archive is encrypted or uses an unsupported compression. */
export function findTarPieces(folder: string): DataPiece[] {
  return namesInFolder(folder)
    .toSorted()
    .flatMap((name) => {
      const [isPiece, wal, tablespace, ending = 'gz'] = TAR_NAME.exec(name) ?? [];
      if (/(?:^|\.)(?:br|gpg|pgp|age|enc)$/u.test(ending))
        throw new InconclusiveError(
          'unsupported',
          `Blackstart cannot open ${name} as part of a PostgreSQL backup. Extract or decrypt the archives into another folder, then test that folder.`,
        );
      if (isPiece === undefined || !/^(?:gz|zstd?|lz4|bz2|xz|snappy)$/u.test(ending)) return [];
      const into = wal === undefined ? (tablespace === undefined ? '' : `pg_tblspc/${tablespace}/`) : 'pg_wal/';
      return [{ path: join(folder, name), into, isTar: true }];
    });
}

/**
 * Returns the WAL and tablespace directories that a data directory symlinks to. Such a link may point to the live files
 * of a running server, which are not a backup.
 * @param mayFollow True if a manifest will verify that they are the right files.
 */
export function findLinkedPieces(folder: string, mayFollow: boolean): DataPiece[] {
  const names = ['pg_wal', ...namesInFolder(join(folder, 'pg_tblspc')).map((oid) => `pg_tblspc/${oid}`)];
  return names.flatMap((name) => {
    const link = join(folder, name);
    if (lstatSync(link, { throwIfNoEntry: false })?.isSymbolicLink() !== true) return [];
    const path = resolve(link, '..', readlinkSync(link));
    if ((mayFollow || pathBelow(folder, path) !== null) && isFolder(path))
      return [{ path, into: `${name}/`, isTar: false }];
    throw new InconclusiveError(
      'linked-folder',
      `${name} in this data directory is a symlink to ${path}, which is not part of the backup. Replace the link with a copy of its target, or use pg_basebackup -Ft.`,
    );
  });
}

/**
 * Never follows links. Returns true if every byte is covered by a compression checksum. Throws FaultError on
 * corruption.
 */
export async function readDataFiles(
  pieces: readonly DataPiece[],
  context: BackupContext,
  read: DataFileReader,
): Promise<boolean> {
  let isChecksummed = true;
  for (const piece of pieces) {
    if (piece.isTar) isChecksummed = (await readTarPiece(piece, context, read)) && isChecksummed;
    else {
      await readFolderPiece(piece, context, read);
      isChecksummed = false;
    }
  }
  return isChecksummed;
}

async function readTarPiece({ path, into }: DataPiece, context: BackupContext, read: DataFileReader): Promise<boolean> {
  const reading = await readTarOrFault(path, context, (name, size) =>
    name.split(/[/\\]/u).includes('..') ? null : read(`${into}${name}`, size),
  );
  const fault = 'fault' in reading ? reading : describeTarFault(reading);
  // A tablespace can be empty.
  if (fault !== null && !(fault.fault === 'empty' && into.startsWith('pg_tblspc/'))) {
    const { detail } = prefixFault(basename(path), fault);
    throw new FaultError(detail, fault.fault);
  }
  return !('fault' in reading) && reading.checksummed;
}

/** Yield to the event loop after this many bytes to handle signals and timers. */
const BYTES_AT_ONCE = 8 * 1024 * 1024;

async function readFolderPiece({ path, into }: DataPiece, context: BackupContext, read: DataFileReader): Promise<void> {
  const files = listFiles(path);
  const total = files.reduce((sum, { size }) => sum + size, 0);
  let done = 0;
  let reported = 0;
  for (const file of files) {
    const take = read(`${into}${toSlashes(relative(path, file.path))}`, file.size);
    for (const chunk of take === null ? [] : readChunks(file.path)) {
      take?.(chunk);
      done += chunk.length;
      if (done - reported < BYTES_AT_ONCE) continue;
      reported = done;
      context.progress('reading the data files', done, total, 'bytes');
      await setImmediate();
      context.signal.throwIfAborted();
    }
  }
}
