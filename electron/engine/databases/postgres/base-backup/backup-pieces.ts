/** Finds the parts of a pg_basebackup backup or a copied data directory. */
import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { isFile, isFolder, namesInFolder } from '../../../base/files/file-access.ts';
import { pathBelow } from '../../../base/platform/paths.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import { FaultError } from '../../../backups/core/fault.ts';
import { InconclusiveError } from '../../../backups/core/outcome.ts';
import { isBaseTar, readLabelText } from './backup-label.ts';
import { type BaseChain, type BaseFiles, inEarlierBackup } from './base-chain.ts';
import type { EarlierBase } from './find-increments.ts';
import { type DataPiece, findLinkedPieces, findTarPieces } from './data-files.ts';

const OTHER_PIECE = /^(?:pg_wal|\d+)\.tar/u;

/** Throws FaultError if the main archive of a backup is missing. */
export async function findChainFiles(
  path: string,
  bases: readonly EarlierBase[],
  context: BackupContext,
): Promise<BaseChain> {
  const filesOf = async (at: string): Promise<BaseFiles> => ({
    pieces: await findPieces(at, context),
    manifest: manifestIn(at),
  });
  const earlier: BaseChain['earlier'][number][] = [];
  for (const {
    link: { name },
    path: at,
  } of bases)
    earlier.push({ name, ...(await inEarlierBackup(name, () => filesOf(at))) });
  return { ...(await filesOf(path)), earlier };
}

function manifestIn(folder: string): string | null {
  return isFolder(folder) && isFile(join(folder, 'backup_manifest')) ? join(folder, 'backup_manifest') : null;
}

async function findPieces(path: string, context: BackupContext): Promise<DataPiece[]> {
  if (!isFile(path)) return findPiecesInFolder(path, context);
  const isOneOfSeveral =
    basename(path).startsWith('base.tar') && namesInFolder(dirname(path)).some((name) => OTHER_PIECE.test(name));
  if (!isOneOfSeveral && isBaseTar(await readLabelText(path, context))) return [{ path, into: '', isTar: true }];
  throw new InconclusiveError(
    'refused',
    'PostgreSQL data files must be tested as a folder. Specify the folder that contains this file.',
  );
}

function findPiecesInFolder(folder: string, { scratchDir }: BackupContext): DataPiece[] {
  if (['global', 'PG_VERSION'].some((name) => existsSync(join(folder, name)))) {
    // Links extracted from an archive must not be followed to local files.
    const mayFollow = manifestIn(folder) !== null && pathBelow(scratchDir, folder) === null;
    return [{ path: folder, into: '', isTar: false }, ...findLinkedPieces(folder, mayFollow)];
  }
  const pieces = findTarPieces(folder);
  if (pieces.some(({ into }) => into === '')) return pieces;
  const renamed = namesInFolder(folder).find((name) => /\.t(?:ar|gz)\b/u.test(name) && !OTHER_PIECE.test(name));
  if (renamed === undefined) throw new FaultError('the backup data is missing: base.tar was not found');
  throw new InconclusiveError(
    'unsupported',
    `No base.tar was found next to ${renamed}. Keep the original pg_basebackup file names, and use one folder per backup.`,
  );
}
