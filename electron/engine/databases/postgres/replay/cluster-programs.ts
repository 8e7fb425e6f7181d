/** Runs PostgreSQL tools on a temporary copy of the data files, under the server's account. */
import { lchownSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { findProgramPath } from '../../../base/tool/find-program.ts';
import type { ToolOutcome } from '../../../base/tool/tool.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import { runProgram } from '../../../backups/core/run-program.ts';
import { tempServerLimit } from '../../../backups/core/system-limits.ts';
import { serverAccount } from '../../../backups/contents/account.ts';
import { makeTempServerFolder, removeLeftoverServerFolders } from '../../../backups/contents/temp-folder.ts';
import { requirePostgres, makeProgramsAccessible } from '../server/temp-postgres.ts';
import { clientEnv, type PostgresCluster } from '../server/server.ts';
import { InconclusiveError } from '../../../backups/core/outcome.ts';
import { requireInImage, type ServerImage } from '../../../backups/servers/describe-image.ts';
import { ON_LAPTOP } from '../../../backups/contents/server-runtime.ts';

export type TempWorkspace = Pick<PostgresCluster, 'account' | 'folder'>;

/** The caller must remove the folder. */
export function makeTempWorkspace({ scratchDir }: BackupContext): TempWorkspace {
  removeLeftoverServerFolders(scratchDir);
  const account = serverAccount();
  return { account, folder: makeTempServerFolder(account, scratchDir) };
}

/**
 * Data files can only be opened by the same major version.
 * @throws EngineError `not-found`
 */
export function withPrograms(
  { account, folder }: TempWorkspace,
  major: number,
  { env }: BackupContext,
  image: ServerImage | undefined,
): PostgresCluster {
  if (image?.major === major) return { account, folder, image, programs: image };
  if (image !== undefined)
    throw new InconclusiveError(
      'version',
      `The image has PostgreSQL ${image.major}, but the data files need ${major}.`,
    );
  const limit = tempServerLimit('PostgreSQL');
  if (limit !== null) throw limit;
  return { account, folder, programs: makeProgramsAccessible(requirePostgres(env, major), account, folder) };
}

/** @throws InconclusiveError `tool-missing` */
export function serverProgram({ programs, image }: PostgresCluster, name: string): string {
  if (image !== undefined) return requireInImage(image, name);
  const path = findProgramPath(name, { PATH: programs.folder });
  if (path !== null) return path;
  throw new InconclusiveError(
    'tool-missing',
    `${name} was not found next to the server in ${programs.folder}. Install the complete set of tools for this PostgreSQL version.`,
  );
}

export function runServerProgram(
  context: BackupContext,
  { account, folder, runtime = ON_LAPTOP }: PostgresCluster,
  argv: readonly string[],
): Promise<ToolOutcome> {
  const env = { ...clientEnv(folder), TZ: 'UTC' };
  return runProgram(context, { ...runtime.command(account, argv, { env }), cwd: folder.base });
}

/** Writes a file that only the server's account can read, and returns its path. */
export function writePrivateFile(place: TempWorkspace, name: string, text: string, into = place.folder.base): string {
  const path = join(into, name);
  // An untrusted server may have put a link there.
  rmSync(path, { force: true });
  writeFileSync(path, text, { mode: 0o600, flag: 'wx' });
  chownToServer(place, path);
  return path;
}

export function chownToServer({ account }: TempWorkspace, path: string): void {
  if (account !== null) lchownSync(path, account.uid, account.gid);
}
