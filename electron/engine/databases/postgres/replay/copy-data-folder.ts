/** Copies a recovered data folder out of the temporary server. */
import { lstatSync, mkdirSync, realpathSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { namesInFolder } from '../../../base/files/file-access.ts';
import { copyTree } from '../../../backups/contents/copy-tree.ts';
import { pathBelow } from '../../../base/platform/paths.ts';
import { InconclusiveError } from '../../../backups/core/outcome.ts';

/** The restored postgresql.conf still archives to the old repository, where a new timeline would corrupt later restores. */
export const NO_ARCHIVING = "archive_mode = 'off'";

/**
 * Tablespaces are moved into the folder. `to` is only created once the copy is complete.
 */
export async function copyDataFolder(dataDir: string, to: string, signal: AbortSignal): Promise<void> {
  const folder = `${to}.partial`;
  requireOwnTablespaces(dataDir);
  mkdirSync(folder, { mode: 0o700 });
  await copyTree(dataDir, folder, signal);
  rmSync(join(folder, 'postgresql.auto.conf'), { force: true });
  writeFileSync(join(folder, 'postgresql.auto.conf'), `${NO_ARCHIVING}\n`, { mode: 0o600 });
  for (const oid of namesInFolder(join(dataDir, 'pg_tblspc'))) {
    const link = join(folder, 'pg_tblspc', oid);
    const own = join(folder, 'tablespaces', oid);
    rmSync(own, { recursive: true, force: true });
    mkdirSync(own, { recursive: true, mode: 0o700 });
    await copyTree(realpathSync(join(dataDir, 'pg_tblspc', oid)), own, signal);
    rmSync(link, { recursive: true });
    symlinkSync(join('..', 'tablespaces', oid), link);
  }
  // An attempt with another server may have got this far.
  rmSync(to, { recursive: true, force: true });
  renameSync(folder, to);
}

/** With a link, an untrusted server could have this laptop's own files copied or overwritten. */
function requireOwnTablespaces(dataDir: string): void {
  const scratch = realpathSync(dirname(dataDir));
  const isLink = (name: string): boolean =>
    lstatSync(join(dataDir, name), { throwIfNoEntry: false })?.isSymbolicLink() === true;
  const leadsOutside = (oid: string): boolean =>
    isLink('tablespaces') || pathBelow(scratch, realpathSync(join(dataDir, 'pg_tblspc', oid))) === null;
  if (isLink('pg_tblspc') || namesInFolder(join(dataDir, 'pg_tblspc')).some(leadsOutside))
    throw new InconclusiveError(
      'refused',
      'A tablespace links to files outside the temporary folder. Check the backup and the database image for tampering.',
    );
}
