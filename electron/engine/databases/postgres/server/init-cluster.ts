/**
 * Creates an empty cluster. `initdb` takes about a second, and a nightly run needs a cluster for each dump. So the second
 * cluster of a process is kept in memory, as a tar of 40 MB, and later ones are unpacked from it.
 */
import { readFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { EngineError } from '../../../../contract/errors.ts';
import { namesInFolder } from '../../../base/files/file-access.ts';
import { removeTree } from '../../../base/files/remove-tree.ts';
import { postgresLaptopFault } from '../../../backups/core/laptop-faults.ts';
import { lastErrorLine, runProgram } from '../../../backups/core/run-program.ts';
import type { TempServerHost } from '../../../backups/contents/temp-server.ts';
import { ON_LAPTOP } from '../../../backups/contents/server-runtime.ts';
import { clientEnv, type PostgresCluster } from './server.ts';

const TIMEOUT_MS = 60_000;

let previousKind: string | null = null;
let template: { kind: string; archive: Buffer } | null = null;

/** @throws EngineError `bad` or `disk` */
export async function initCluster(host: TempServerHost, cluster: PostgresCluster, user: string): Promise<void> {
  const kind = kindOf(host, cluster, user);
  if (template?.kind === kind && (await unpack(host, cluster, template.archive))) return;
  await runInitdb(host, cluster, user);
  if (kind === null) return;
  const archive = kind === previousKind ? await pack(host, cluster) : null;
  previousKind = kind;
  if (archive !== null) template = { kind, archive };
}

/** Names everything on which the result of `initdb` depends. Returns null for a server in a container. */
function kindOf(
  { env }: TempServerHost,
  { programs, runtime = ON_LAPTOP }: PostgresCluster,
  user: string,
): string | null {
  if (runtime !== ON_LAPTOP) return null;
  const installedMs = statSync(join(programs.folder, 'initdb'), { throwIfNoEntry: false })?.ctimeMs;
  return JSON.stringify([programs.folder, installedMs, user, env['TZ']]);
}

async function pack(host: TempServerHost, { folder }: PostgresCluster): Promise<Buffer | null> {
  const file = join(folder.base, 'empty-cluster.tar');
  const argv = ['tar', '-cf', file, '-C', folder.dataDir, '.'];
  const { ok } = await runProgram(host, { argv, cwd: folder.base, timeoutMs: TIMEOUT_MS });
  const archive = ok ? readFileSync(file) : null;
  rmSync(file, { force: true });
  return archive;
}

/** After a failure the folder is empty again, so that `initdb` can report the cause. */
async function unpack(host: TempServerHost, { account, folder }: PostgresCluster, bytes: Buffer): Promise<boolean> {
  const command = ON_LAPTOP.command(account, ['tar', '-xf', '-', '-C', folder.dataDir], { env: {} });
  const { ok } = await runProgram(host, { ...command, cwd: folder.base, stdin: { bytes }, timeoutMs: TIMEOUT_MS });
  if (!ok) for (const name of namesInFolder(folder.dataDir)) removeTree(join(folder.dataDir, name));
  return ok;
}

async function runInitdb(
  host: TempServerHost,
  { programs, account, folder, runtime = ON_LAPTOP }: PostgresCluster,
  user: string,
): Promise<void> {
  const options = ['-A', 'trust', '-E', 'UTF8', '--locale=C', '--no-sync'];
  if (programs.major >= 18) options.push('--no-data-checksums');
  const argv = [join(programs.folder, 'initdb'), '-D', folder.dataDir, '-U', user, ...options];
  const outcome = await runProgram(host, {
    ...runtime.command(account, argv, { env: clientEnv(folder) }),
    cwd: folder.base,
    timeoutMs: TIMEOUT_MS,
  });
  if (outcome.ok) return;
  const fault = postgresLaptopFault(outcome.stderr.text, outcome.stdout.text);
  throw fault === null
    ? new EngineError('bad', `Failed to initialise the temporary PostgreSQL server: ${lastErrorLine(outcome)}.`)
    : new EngineError('disk', fault.message);
}
