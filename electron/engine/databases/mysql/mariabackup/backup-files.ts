/** Reads the files and metadata of a mariabackup backup from a directory or a stream. */
import { chownSync, constants, openSync, writeSync } from 'node:fs';
import { copyFile, chmod } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import { isFolder, listFiles, namesInFolder, tryReadText, withFile } from '../../../base/files/file-access.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import { type MysqlServer, parseServerVersion } from '../server/mysql-server.ts';
import { type SystemAccount, ensureFolderFor } from '../../../backups/contents/account.ts';
import { FaultError } from '../../../backups/core/fault.ts';
import { readXbstream } from './read-xbstream.ts';
import { InconclusiveError } from '../../../backups/core/outcome.ts';

/** MariaDB 11 renamed these files. The `info` file is written last. */
const METADATA_FILE = /^(?:xtrabackup|mariadb_backup)_(checkpoints|info)$/u;

interface BackupFacts {
  server: MysqlServer;
  files: number;
  size: number;
  /** End time in the source host's local time, without a time zone. NaN if unknown. */
  endedMs: number;
}

/**
 * Throws FaultError for a broken backup. Throws InconclusiveError if the backup is not self-contained or MariaDB cannot
 * start it.
 */
export async function readFacts(path: string, context: BackupContext): Promise<BackupFacts> {
  const sizes = new Map<string, number>();
  let text = '';
  if (isFolder(path)) {
    for (const file of listFiles(path)) sizes.set(relative(path, file.path), file.size);
    for (const name of namesInFolder(path)) if (METADATA_FILE.test(name)) text += tryReadText(join(path, name)) ?? '';
  } else
    await readXbstream(path, context, (name, _, bytes) => {
      sizes.set(name, (sizes.get(name) ?? 0) + bytes.length);
      if (METADATA_FILE.test(name) && text.length < 1_000_000) text += bytes.toString();
    });
  const refuse = (message: string): never => {
    throw new InconclusiveError('unsupported', message);
  };
  const names = [...sizes.keys()];
  if (names.some((name) => /\.(?:qp|xbcrypt|zst|lz4)$/u.test(name)))
    refuse(
      'The files in this backup are individually compressed or encrypted. Run --decompress on a copy, then test the copy.',
    );
  const value = (name: string): string => new RegExp(`^${name} = (.*)$`, 'mu').exec(text)?.[1]?.trim() ?? '';
  if (value('server_version') === '' || value('backup_type') === '')
    throw new FaultError('the backup did not finish: the files that mariabackup writes last are missing', 'cut-off');
  const server = parseServerVersion(value('server_version'));
  if (server.kind !== 'MariaDB')
    refuse('XtraBackup backups of MySQL are not supported. Test this backup with: xtrabackup --prepare');
  if (value('backup_type') === 'incremental')
    refuse(
      'This backup is incremental. Apply it to a copy of its full backup (--prepare --incremental-dir), then test the result.',
    );
  if (value('partial') === 'Y')
    refuse(
      'This is a partial backup with only some tables, so a server cannot start from it. Test it with: mariabackup --prepare --export',
    );
  if (names.some((name) => name.endsWith('.isl')))
    refuse(
      'A table in this backup has its own DATA DIRECTORY, which the server would open on this laptop. Test the backup with: mariabackup --prepare',
    );
  const size = [...sizes.values()].reduce((sum, bytes) => sum + bytes, 0);
  return { server, files: sizes.size, size, endedMs: Date.parse(value('end_time').replace(' ', 'T')) };
}

/** Skips links. Throws FaultError if the backup is corrupt. */
export async function writeFiles(
  path: string,
  { dataDir, account }: { dataDir: string; account: SystemAccount | null },
  context: BackupContext,
): Promise<void> {
  if (isFolder(path))
    for (const file of listFiles(path)) {
      context.signal.throwIfAborted();
      const to = join(dataDir, relative(path, file.path));
      ensureFolderFor(account, dirname(to));
      await copyFile(file.path, to, constants.COPYFILE_FICLONE);
      await chmod(to, 0o600);
    }
  else
    await readXbstream(path, context, (name, offset, bytes) => {
      ensureFolderFor(account, dirname(join(dataDir, name)));
      withFile(openSync(join(dataDir, name), constants.O_WRONLY | constants.O_CREAT, 0o600), (file) => {
        for (let done = 0; done < bytes.length;)
          done += writeSync(file, bytes, done, bytes.length - done, offset + done);
      });
    });
  if (account !== null) for (const file of listFiles(dataDir)) chownSync(file.path, account.uid, account.gid);
}
