/**
 * Runs a temporary PostgreSQL server for a restore: an empty cluster on a private socket, removed afterwards. The run
 * engine uses it for `scratch: {pg: {kind: postgres}}`, and backup checks use it at level `restored` and above.
 */
import { availableParallelism } from 'node:os';
import { dirname, join } from 'node:path';
import { readFileSync, rmSync, statSync } from 'node:fs';
import { sqlName } from '../../../../contract/quoting.ts';
import { EngineError } from '../../../../contract/errors.ts';
import type { PostgresImage } from '../../../backups/servers/added-images.ts';
import { readAddedServer } from '../../../backups/servers/added-servers.ts';
import { postgresAdvice } from '../../../backups/servers/install-advice.ts';
import { mirrorServer } from '../../../backups/servers/relocate.ts';
import { type TempServer, readServerLog, type TempServerHost } from '../../../backups/contents/temp-server.ts';
import type { Sandbox } from '../../../backups/contents/isolation.ts';
import {
  isIsolatedIn,
  ON_LAPTOP,
  type RuntimeCommand,
  startContainer,
} from '../../../backups/contents/server-runtime.ts';
import { type SystemAccount, serverAccount, makeFolderFor } from '../../../backups/contents/account.ts';
import { type PostgresPrograms, findPostgres, findPostgresForDump } from './find-postgres.ts';
import {
  makeTempServerFolder,
  removeLeftoverServerFolders,
  type TempServerFolder,
} from '../../../backups/contents/temp-folder.ts';
import { startPostgresServer, type PostgresCluster, SOCKET_PORT, withPinnedSocket, clientEnv } from './server.ts';
import { ConnectionLost, isDatabaseError, SqlSession, type SqlSessionOptions } from './sql-session.ts';
import { tempServerLimit } from '../../../backups/core/system-limits.ts';
import { QueryFailed } from '../../../backups/core/restored.ts';
import { preloadSettings } from './preloaded-extensions.ts';
import { namesInFolder } from '../../../base/files/file-access.ts';
import { removeTree } from '../../../base/files/remove-tree.ts';
import { postgresLaptopFault } from '../../../backups/core/laptop-faults.ts';
import { lastErrorLine, runProgram } from '../../../backups/core/run-program.ts';

const USER = 'postgres';
const START_MS = 60_000;
const BULK_LOAD_SETTINGS = {
  wal_skip_threshold: '0', // Without fsync, skipping WAL is faster even for small indexes.
  wal_init_zero: 'off',
  min_parallel_table_scan_size: '64MB', // Indexes already build in parallel sessions; workers cost a fork.
};

export interface TempPostgres {
  /** Socket folder, which is passed to libpq as the host. */
  host: string;
  port: number;
  user: string;
  database: string;
  programs: PostgresPrograms;
  /** True if the `alone` option is effective in this runtime. */
  isIsolated: boolean;
  /**
   * Returns LF-separated rows with TAB-separated columns and `\N` for NULL. Throws EngineError `bad` with the server's
   * message if the query fails.
   */
  query(sql: string, database?: string, user?: string): Promise<string>;
  /** The empty database created for the caller, or null for a restored server, which has its own databases. */
  ownDatabase: string | null;
  /** Returns the server log so far. */
  log(): string;
  /** Creates a server-writable folder next to the data. It is removed with the server. */
  makeFolder(name: string): string;
  /** Returns the command that runs one of this server's own client programs. */
  clientCommand(argv: readonly string[], env: Record<string, string>): RuntimeCommand;
  /** A folder that the client programs can read, and the server cannot change. It is removed with the server. */
  clientFolder: string;
  /** Stops the server and removes its folders. Idempotent. */
  stop(): Promise<void>;
}

export interface TempOptions {
  database?: string;
  /** Superuser name. Override it if the dump creates the role postgres itself. */
  user?: string;
  /** Parent folder for the data, on a disk with enough free space. Defaults to a temporary folder. */
  dataParent?: string;
  /** Major version of the dump. Another version is used if this one is not installed. */
  major?: number | undefined;
  /** Blocks network access, if the system supports it. */
  alone?: boolean;
  sandbox?: Sandbox | undefined;
  /** Container image to use instead of a local server. */
  image?: PostgresImage | undefined;
  /** Server settings that override the defaults. */
  settings?: Readonly<Record<string, string>>;
}

/** Throws EngineError `not-found` if PostgreSQL is not installed, or `bad` if the server fails to start. */
export async function startTempPostgres(host: TempServerHost, options: TempOptions = {}): Promise<TempPostgres> {
  const limit = tempServerLimit('PostgreSQL');
  if (limit !== null) throw limit;
  const { image, alone, sandbox } = options;
  const programs = image ?? findPostgresForDump(host.env, options.major);
  if (programs === null) throw notInstalled(options.major, 'or-newer');
  const account = serverAccount();
  removeLeftoverServerFolders(options.dataParent);
  const folder = makeTempServerFolder(account, options.dataParent);
  let runtime = ON_LAPTOP;
  try {
    if (image !== undefined) runtime = await startContainer(host, image, { folder, account });
    const user = options.user ?? USER;
    const cluster = { programs: image ?? makeProgramsAccessible(programs, account, folder), account, folder, runtime };
    await initCluster(host, cluster, user);
    const settings = {
      wal_level: 'minimal',
      max_wal_senders: '0',
      autovacuum: 'off',
      max_wal_size: '4GB',
      maintenance_work_mem: '256MB',
      log_min_error_statement: 'panic', // A logged statement can contain a gigabyte of rows.
      ...(programs.major >= 13 ? BULK_LOAD_SETTINGS : {}),
      ...preloadSettings(image),
      ...options.settings,
    };
    const server = await startPostgresServer(host, cluster, { withinMs: START_MS, alone, sandbox, settings });
    const database = options.database ?? 'scratch';
    const isConfined = sandbox !== undefined || image !== undefined;
    const parts = {
      ...cluster,
      folder: isConfined ? withPinnedSocket(folder) : folder,
      server,
      user,
      database,
      own: true,
    };
    return await openDatabase(connectTempPostgres(host, parts));
  } catch (thrown) {
    await runtime.stop();
    folder.remove();
    throw thrown;
  }
}

/** Returns the latest matching PostgreSQL installation, or throws EngineError `not-found` with the required version. */
export function requirePostgres(env: Readonly<Record<string, string>>, major?: number): PostgresPrograms {
  const programs = findPostgres(env, major);
  if (programs !== null) return programs;
  throw notInstalled(major, 'exact');
}

function notInstalled(major: number | undefined, fit: 'exact' | 'or-newer'): EngineError {
  const anyVersion = major === undefined ? ' Any version that is not older than your backup will work.' : '';
  return new EngineError(
    'not-found',
    `Cannot restore: PostgreSQL${major === undefined ? '' : ` ${major}`} is not installed on this laptop.`,
    { reason: 'server-missing', hint: postgresAdvice(major, fit) + anyVersion },
  );
}

/**
 * Servers from `kit add` are stored in the data folder, which other accounts cannot access and which may have been
 * moved.
 */
export function makeProgramsAccessible(
  programs: PostgresPrograms,
  account: SystemAccount | null,
  { base }: TempServerFolder,
): PostgresPrograms {
  const added = readAddedServer(dirname(programs.folder));
  if (added === null || (account === null && added.prefix === added.folder)) return programs;
  mirrorServer(added, join(base, 'programs'), ['postgres', 'initdb']);
  return { ...programs, folder: join(base, 'programs', 'bin') };
}

/** Wraps a running server for use by checks. Used for both empty and restored clusters. */
export function connectTempPostgres(
  host: TempServerHost,
  parts: PostgresCluster & { server: TempServer; database: string; user?: string; own?: boolean },
): TempPostgres {
  const { programs, account, folder, server, runtime = ON_LAPTOP } = parts;
  const place = { host: folder.socketDir, port: SOCKET_PORT, user: parts.user ?? USER, database: parts.database };
  const stop = async (): Promise<void> => {
    await runtime.stop();
    await server.stop();
    folder.remove();
  };
  let stopped: Promise<void> | undefined;
  return {
    ...place,
    programs,
    isIsolated: isIsolatedIn(runtime),
    stop: () => (stopped ??= stop()),
    clientCommand: ([program = '', ...args], env) =>
      runtime.command(null, [join(programs.folder, program), ...args], { env }),
    clientFolder: folder.base,
    ownDatabase: parts.own === true ? parts.database : null,
    query: (sql, database = place.database, user = place.user) => ask({ ...place, database, user }, sql, host.signal),
    log: () => readServerLog(folder.log),
    makeFolder: (name) => makeFolderFor(account, join(dirname(folder.dataDir), name)),
  };
}

async function ask(place: SqlSessionOptions, sql: string, signal?: AbortSignal): Promise<string> {
  signal?.throwIfAborted();
  try {
    const session = await SqlSession.open(place, signal);
    try {
      const { fault, text } = await session.run(sql);
      if (fault !== null) throw fault;
      return text;
    } finally {
      await session.close();
    }
  } catch (thrown) {
    signal?.throwIfAborted();
    if (thrown instanceof RangeError || thrown instanceof ConnectionLost || isDatabaseError(thrown))
      throw new QueryFailed(thrown.message, { cause: thrown });
    throw thrown;
  }
}

async function openDatabase(scratch: TempPostgres): Promise<TempPostgres> {
  if (scratch.database === 'postgres') return scratch;
  try {
    const strategy = scratch.programs.major >= 15 ? 'STRATEGY FILE_COPY' : '';
    await scratch.query(`CREATE DATABASE ${sqlName(scratch.database)} TEMPLATE template0 ${strategy}`, 'postgres');
    return scratch;
  } catch (thrown) {
    await scratch.stop();
    throw thrown;
  }
}

/** Returns the number of parallel restore jobs, capped at four to keep the laptop responsive. */
export function restoreJobs(): number {
  return Math.min(4, availableParallelism());
}

const TIMEOUT_MS = 60_000;

let previousKind: string | null = null;
let template: { kind: string; archive: Buffer } | null = null;

/**
 * Creates an empty cluster. `initdb` takes about a second, and a nightly run needs a cluster for each dump. So the
 * second cluster of a process is kept in memory, as a tar of 40 MB, and later ones are unpacked from it.
 * @throws EngineError `bad` or `disk`
 */
async function initCluster(host: TempServerHost, cluster: PostgresCluster, user: string): Promise<void> {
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
