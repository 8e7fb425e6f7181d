/** Finds the parts of a pg_basebackup backup or a copied data directory. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { isFile, namesInFolder } from '../../../base/files/file-access.ts';
import { pathBelow } from '../../../base/platform/paths.ts';
import type { BackupContext } from '../../core/context.ts';
import { FaultError } from '../../core/fault.ts';
import { InconclusiveError } from '../../core/outcome.ts';
import { type DataPiece, findLinkedPieces, findTarPieces } from './data-files.ts';

export function manifestIn(folder: string): string | null {
  return isFile(join(folder, 'backup_manifest')) ? join(folder, 'backup_manifest') : null;
}

/** Throws FaultError if the main archive is missing. */
export function findPieces(folder: string, { scratchDir }: BackupContext): DataPiece[] {
  if (isFile(folder))
    throw new InconclusiveError(
      'refused',
      'PostgreSQL data files must be tested as a folder. Specify the folder that contains this file.',
    );
  if (['global', 'PG_VERSION'].some((name) => existsSync(join(folder, name)))) {
    // Links extracted from an archive must not be followed to local files.
    const mayFollow = manifestIn(folder) !== null && pathBelow(scratchDir, folder) === null;
    return [{ path: folder, into: '', isTar: false }, ...findLinkedPieces(folder, mayFollow)];
  }
  const pieces = findTarPieces(folder);
  if (pieces.some(({ into }) => into === '')) return pieces;
  const renamed = namesInFolder(folder).find(
    (name) => /\.t(?:ar|gz)\b/u.test(name) && !/^(?:pg_wal|\d+)\.tar/u.test(name),
  );
  if (renamed === undefined) throw new FaultError('the backup data is missing: base.tar was not found');
  throw new InconclusiveError(
    'unsupported',
    `No base.tar was found next to ${renamed}. Keep the original pg_basebackup file names, and use one folder per backup.`,
  );
}
