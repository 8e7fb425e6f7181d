/** PostgreSQL's data files as backups hold them, in folders or in tar archives, read as one data folder. */
import { lstatSync, readlinkSync } from 'node:fs';
import { basename, join, relative, resolve } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { isFolder, listFiles, namesInFolder, readChunks } from '../../../base/files/file-access.ts';
import { pathBelow, toSlashes } from '../../../base/platform/paths.ts';
import type { BackupContext } from '../../core/context.ts';
import { FaultError, prefixFault } from '../../core/fault.ts';
import { describeTarFault, readTarOrFault } from '../tar/read-tar.ts';
import { InconclusiveError } from '../../core/outcome.ts';

export interface DataPiece {
  path: string;
  /** Its place in the data folder: '', 'pg_wal/' or 'pg_tblspc/16384/'. */
  into: string;
  isTar: boolean;
}

/** Is given each file by its path in the data folder. @returns what takes its bytes, or null to pass it over */
export type DataFileReader = (name: string, size: number) => ((chunk: Buffer) => void) | null;

/** pg_basebackup calls the main archive base.tar. barman-cloud calls it data.tar, and numbers the ones that follow. */
const TAR_NAME = /^(?:base|data|(pg_wal)|(\d+))(?:_\d{4})?\.tar(?:\.(.+))?$/u;

/** @throws InconclusiveError for archives that are encrypted, or compressed in a way that is not read */
export function findTarPieces(folder: string): DataPiece[] {
  return namesInFolder(folder)
    .toSorted()
    .flatMap((name) => {
      const [isPiece, wal, tablespace, ending = 'gz'] = TAR_NAME.exec(name) ?? [];
      if (/(?:^|\.)(?:snappy|br|gpg|pgp|age|enc)$/u.test(ending))
        throw new InconclusiveError(
          'unsupported',
          `Blackstart cannot open ${name} as a part of a backup of PostgreSQL. Unpack or decrypt the archives into another folder, and prove that.`,
        );
      if (isPiece === undefined || !/^(?:gz|zstd?|lz4|bz2|xz)$/u.test(ending)) return [];
      const into = wal === undefined ? (tablespace === undefined ? '' : `pg_tblspc/${tablespace}/`) : 'pg_wal/';
      return [{ path: join(folder, name), into, isTar: true }];
    });
}

/**
 * The WAL and the tablespaces that a data folder links to. Such a link may lead to the files of a running server, which are no
 * backup.
 * @param mayFollow whether a manifest will show that they are the right files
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
      `${name} of this data folder is a link to ${path}, which is not a part of the backup. Copy what it leads to in place of the link, or use pg_basebackup -Ft.`,
    );
  });
}

/** Links are never read. @returns whether the checksum of a compression covers every byte @throws FaultError */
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
  // A tablespace may be without a table.
  if (fault !== null && !(fault.fault === 'empty' && into.startsWith('pg_tblspc/'))) {
    const { detail } = prefixFault(basename(path), fault);
    throw new FaultError(detail, fault.fault);
  }
  return !('fault' in reading) && reading.checksummed;
}

/** After so many bytes, signals and timers get their turn. */
const BYTES_AT_ONCE = 8 * 1024 * 1024;

async function readFolderPiece({ path, into }: DataPiece, context: BackupContext, read: DataFileReader): Promise<void> {
  const files = listFiles(path);
  const total = files.reduce((sum, { size }) => sum + size, 0);
  let [done, reported] = [0, 0];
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
