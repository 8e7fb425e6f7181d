/** Copies a recovered data folder out of the temporary server. */
import { mkdirSync, realpathSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { namesInFolder } from '../../../base/files/file-access.ts';
import { copyTree } from '../copy-tree.ts';

/** The restored postgresql.conf still archives to the old repository, where a new timeline would corrupt later restores. */
export const NO_ARCHIVING = "archive_mode = 'off'";

/**
 * Tablespaces are moved into the folder, and Blackstart's recovery settings are omitted. `to` is only created once the
 * copy is complete.
 */
export async function copyDataFolder(dataDir: string, to: string, signal: AbortSignal): Promise<void> {
  const folder = `${to}.partial`;
  mkdirSync(folder, { mode: 0o700 });
  await copyTree(dataDir, folder, signal);
  rmSync(join(folder, 'postgresql.auto.conf'), { force: true });
  writeFileSync(join(folder, 'postgresql.auto.conf'), `${NO_ARCHIVING}\n`, { mode: 0o600 });
  for (const oid of namesInFolder(join(dataDir, 'pg_tblspc'))) {
    const link = join(folder, 'pg_tblspc', oid);
    const own = join(folder, 'tablespaces', oid);
    mkdirSync(own, { recursive: true, mode: 0o700 });
    await copyTree(realpathSync(join(dataDir, 'pg_tblspc', oid)), own, signal);
    rmSync(link, { recursive: true });
    symlinkSync(join('..', 'tablespaces', oid), link);
  }
  renameSync(folder, to);
}
