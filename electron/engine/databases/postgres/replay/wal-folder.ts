/** A WAL archive that is a folder of plain or compressed files, as Barman and `archive_command` write it. */
import { rmSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { isFolder, listFiles } from '../../../base/files/file-access.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import { InconclusiveError } from '../../../backups/core/outcome.ts';
import { RestoreFailed } from '../../../backups/core/restored.ts';
import { readCompressed, readOrDescribeFault } from '../../../backups/layers/read-compressed.ts';
import { makeFolderFor } from '../../../backups/contents/account.ts';
import { chownToServer, type TempWorkspace } from './cluster-programs.ts';
import { segmentOf, walFileOf } from './wal-names.ts';
import { WalReader } from './wal-reader.ts';
import { hasWalMagic } from './wal-records.ts';

/** Paths, keyed by the name that PostgreSQL requests. */
export type WalPaths = ReadonlyMap<string, string>;

export function listWalFolder(folder: string): Map<string, string> {
  return new Map(
    (isFolder(folder) ? listFiles(folder) : []).flatMap(({ path }) => {
      const name = walFileOf(basename(path));
      return name === null ? [] : [[name, path] as const];
    }),
  );
}

export function openWalFolder(paths: WalPaths, context: BackupContext): WalReader {
  const locate = async (name: string): Promise<string | null> => {
    const path = paths.get(name);
    if (path !== undefined) await context.fetchFiles?.([path]);
    return path ?? null;
  };
  return new WalReader({ names: [...paths.keys()], locate }, context);
}

/** Returns the files that a recovery from this segment may request. */
export const neededWal = (paths: WalPaths, first: string): WalPaths =>
  new Map([...paths].filter(([name]) => name.endsWith('.history') || (segmentOf(name) ?? '') >= first));

/** @throws RestoreFailed if a file is corrupt */
export async function verifyWal(paths: WalPaths, context: BackupContext): Promise<void> {
  await context.fetchFiles?.([...paths.values()]);
  for (const [index, [name, path]] of [...paths].entries()) {
    context.progress('reading the WAL', index, paths.size, 'items');
    await readWalFile(name, path, null, context);
  }
}

/**
 * Copies the files, because the server's account may not have read access to the archive.
 * @param skipsCorrupt For a recovery to a time, which may not need the corrupt file and fails if it does.
 * @returns the command that fetches one file
 */
export async function unpackWal(
  paths: WalPaths,
  place: TempWorkspace,
  context: BackupContext,
  skipsCorrupt: boolean,
): Promise<string[]> {
  const folder = makeFolderFor(place.account, join(dirname(place.folder.dataDir), 'archive'));
  await context.fetchFiles?.([...paths.values()]);
  for (const [index, [name, path]] of [...paths].entries()) {
    context.progress('reading the WAL', index, paths.size, 'items');
    try {
      await readWalFile(name, path, join(folder, name), context);
      chownToServer(place, join(folder, name));
    } catch (thrown) {
      if (!skipsCorrupt || !(thrown instanceof RestoreFailed)) throw thrown;
      rmSync(join(folder, name), { force: true });
    }
  }
  return fetchFromFolder(folder);
}

export const fetchFromFolder = (folder: string): string[] => ['/bin/sh', '-c', 'cp "$0/$1" "$2" 2>/dev/null', folder];

async function readWalFile(name: string, path: string, unpackTo: string | null, context: BackupContext): Promise<void> {
  const head: Buffer[] = [];
  const target = { take: (chunk: Buffer) => void (head.length === 0 && head.push(chunk)), unpackTo };
  const quiet = { ...context, progress: () => {} };
  const read = await readOrDescribeFault(() => readCompressed(path, target, quiet), context.signal, `WAL file ${name}`);
  if ('fault' in read) throw new RestoreFailed(read.detail, read.fault);
  if (head[0] === undefined) throw new RestoreFailed(`WAL file ${name} is empty`);
  // Zeros mean corruption, which recovery detects.
  if (!name.endsWith('.history') && !hasWalMagic(head[0]) && (head[0][1] ?? 0) !== 0)
    throw new InconclusiveError(
      'unreadable-wal',
      `WAL file ${name} is encrypted, corrupt or uses an unsupported compression. Test this backup with the tool that created it.`,
    );
}
