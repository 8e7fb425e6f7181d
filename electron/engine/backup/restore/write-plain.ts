/** A backup of a database as files that stock programs take: decrypted, unpacked, and with a server's log replayed. */
import { mkdirSync, realpathSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { isFolder, namesInFolder } from '../../base/files/file-access.ts';
import type { BackupContext } from '../core/context.ts';
import { copyTree } from '../contents/copy-tree.ts';
import { readCompressed } from '../layers/read-compressed.ts';

/** @param path a file or a folder that is decrypted already */
export async function writePlainCopy(path: string, copy: string, context: BackupContext): Promise<void> {
  if (!isFolder(path)) return void (await readCompressed(path, { unpackTo: copy }, context));
  mkdirSync(copy, { mode: 0o700 });
  await copyTree(path, copy, context.signal);
}

/** Of PostgreSQL, after its recovery. Tablespaces come into the folder, and our settings for the recovery are left out. */
export async function writeDataFolder(dataDir: string, folder: string, signal: AbortSignal): Promise<void> {
  await copyTree(dataDir, folder, signal);
  rmSync(join(folder, 'postgresql.auto.conf'), { force: true });
  for (const oid of namesInFolder(join(dataDir, 'pg_tblspc'))) {
    const [link, own] = [join(folder, 'pg_tblspc', oid), join(folder, 'tablespaces', oid)];
    mkdirSync(own, { recursive: true, mode: 0o700 });
    await copyTree(realpathSync(join(dataDir, 'pg_tblspc', oid)), own, signal);
    rmSync(link, { recursive: true });
    symlinkSync(join('..', 'tablespaces', oid), link);
  }
}
