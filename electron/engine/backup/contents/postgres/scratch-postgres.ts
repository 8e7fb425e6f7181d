/**
 * A PostgreSQL server of our own for a restore: an empty cluster on a private socket, torn down without a trace.
 * The run engine uses it for `scratch: {pg: {kind: postgres}}`, backup checks for `restored` and above.
 */
import { linkSync, mkdirSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { dirname, join } from 'node:path';
import { sqlName } from '../../../../contract/quoting.ts';
import { EngineError } from '../../../../contract/errors.ts';
import type { PostgresImage } from '../../servers/added-images.ts';
import { readAddedServer } from '../../servers/added-servers.ts';
import { postgresAdvice } from '../../servers/install-advice.ts';
import { mirrorServer } from '../../servers/relocate.ts';
import { postgresLaptopFault } from '../../core/laptop-faults.ts';
import { type ScratchServer, readServerLog, type ScratchHost } from '../scratch-server.ts';
import { lastErrorLine, runProgram } from '../../core/run-program.ts';
import type { Sandbox } from '../isolation.ts';
import { isIsolatedIn, ON_LAPTOP, type RuntimeCommand, startContainer } from '../server-runtime.ts';
import { type SystemAccount, serverAccount, makeFolderFor } from './account.ts';
import { type PostgresPrograms, findPostgres, findPostgresForDump } from './find-postgres.ts';
import { makeScratchFolder, removeLeftoverScratchFolders, type ScratchFolder } from './scratch-folder.ts';
import { startPostgresServer, type PostgresCluster, SOCKET_PORT, clientEnv } from './server.ts';
import { ConnectionLost, isDatabaseError, SqlSession, type SqlSessionOptions } from './sql-session.ts';
import { scratchServerLimit } from '../../core/system-limits.ts';
import { QueryFailed } from '../../core/restored.ts';

const USER = 'postgres';
const START_MS = 60_000;
const BULK_LOAD_SETTINGS = {
  wal_skip_threshold: '0', // without fsync, even a small index is cheaper outside the WAL
  wal_init_zero: 'off',
  min_parallel_table_scan_size: '64MB', // indexes are already built in several sessions, and a worker costs a fork
};
const TIMESCALE_SETTINGS = {
  shared_preload_libraries: 'timescaledb',
  'timescaledb.max_background_workers': '0', // a retention policy would delete the rows of an old dump
  max_locks_per_transaction: '1024', // a query locks every chunk
};

export interface ScratchPostgres {
  /** The socket's folder: what libpq takes as host. */
  host: string;
  port: number;
  user: string;
  database: string;
  programs: PostgresPrograms;
  /** Whether `alone` has an effect where it runs. */
  isIsolated: boolean;
  /** Rows LF, columns TAB, NULL `\N`; EngineError `bad` with the server's message when the query fails. */
  query(sql: string, database?: string, user?: string): Promise<string>;
  /** The database that was made empty for the caller; null on a restored server, which brings its own. */
  ownDatabase: string | null;
  /** What the server has logged so far. */
  log(): string;
  /** A folder beside the data that the server may write to, and that goes with it. */
  makeFolder(name: string): string;
  /** What to start, so that one of the server's own client programs runs. */
  clientCommand(argv: readonly string[], env: Record<string, string>): RuntimeCommand;
  /** A folder that those programs see, and that goes with the server. */
  clientFolder: string;
  /** Ends the server and removes its folders; a second call does nothing. */
  stop(): Promise<void>;
}

export interface ScratchOptions {
  database?: string;
  /** Name of the superuser; another one where a dump makes the role postgres itself. */
  user?: string;
  /** Where the data lies, on a disk with room; default a temporary folder. */
  dataParent?: string;
  /** Of the dump that is to be restored; another version stands in where this one is missing. */
  major?: number | undefined;
  /** Whether it may reach no other machine, where the system allows that. */
  alone?: boolean;
  sandbox?: Sandbox | undefined;
  /** In place of a server of this laptop. */
  image?: PostgresImage | undefined;
}

/** EngineError `not-found` without PostgreSQL on this laptop, `bad` when the server does not come up. */
export async function startScratchPostgres(host: ScratchHost, options: ScratchOptions = {}): Promise<ScratchPostgres> {
  const limit = scratchServerLimit('PostgreSQL');
  if (limit !== null) throw limit;
  const { image, alone, sandbox } = options;
  const programs = image ?? findPostgresForDump(host.env, options.major);
  if (programs === null) throw notInstalled(options.major, 'or-newer');
  const account = serverAccount();
  removeLeftoverScratchFolders(options.dataParent);
  const folder = makeScratchFolder(account, options.dataParent);
  let runtime = ON_LAPTOP;
  try {
    if (image !== undefined) runtime = await startContainer(host, image, { folder, account });
    const user = options.user ?? USER;
    const cluster = { programs: image ?? withinReach(programs, account, folder), account, folder, runtime };
    await initCluster(host, cluster, user);
    const settings = {
      wal_level: 'minimal',
      max_wal_senders: '0',
      autovacuum: 'off',
      max_wal_size: '4GB',
      maintenance_work_mem: '256MB',
      log_min_error_statement: 'panic', // a logged statement can hold a gigabyte of rows
      ...(programs.major >= 13 ? BULK_LOAD_SETTINGS : {}),
      ...(image?.extensions.includes('timescaledb') === true ? TIMESCALE_SETTINGS : {}),
    };
    const server = await startPostgresServer(host, cluster, { withinMs: START_MS, alone, sandbox, settings });
    const database = options.database ?? 'scratch';
    const socketDir = sandbox === undefined ? folder.socketDir : linkSocketOutsideSandbox(folder);
    const parts = { ...cluster, folder: { ...folder, socketDir }, server, user, database, own: true };
    return await openDatabase(connectScratchPostgres(host, parts));
  } catch (thrown) {
    await runtime.stop();
    folder.remove();
    throw thrown;
  }
}

/** A dump could replace the socket by a link to a real server, so clients use a hard link that it cannot reach. */
function linkSocketOutsideSandbox({ base, socketDir }: ScratchFolder): string {
  const [outside, name] = [join(base, 'c'), `.s.PGSQL.${SOCKET_PORT}`];
  mkdirSync(outside, { mode: 0o700 });
  linkSync(join(socketDir, name), join(outside, name));
  return outside;
}

/** The newest PostgreSQL here, or EngineError `not-found` in words that name the wanted version. */
export function requirePostgres(env: Readonly<Record<string, string>>, major?: number): PostgresPrograms {
  const programs = findPostgres(env, major);
  if (programs !== null) return programs;
  throw notInstalled(major, 'exact');
}

function notInstalled(major: number | undefined, fit: 'exact' | 'or-newer'): EngineError {
  const anyVersion = major === undefined ? ' Any version will do that is not older than your backup.' : '';
  return new EngineError(
    'not-found',
    `PostgreSQL${major === undefined ? '' : ` ${major}`} is not installed on this laptop, so nothing can be restored.`,
    { hint: postgresAdvice(major, fit) + anyVersion },
  );
}

/** An added server lies in the data folder, which no other account may enter, and which may have been moved since. */
export function withinReach(
  programs: PostgresPrograms,
  account: SystemAccount | null,
  { base }: ScratchFolder,
): PostgresPrograms {
  const added = readAddedServer(dirname(programs.folder));
  if (added === null || (account === null && added.prefix === added.folder)) return programs;
  mirrorServer(added, join(base, 'programs'), ['postgres', 'initdb']);
  return { ...programs, folder: join(base, 'programs', 'bin') };
}

/** A running server as a check uses it. Shared by an empty cluster and a restored one. */
export function connectScratchPostgres(
  host: ScratchHost,
  parts: PostgresCluster & { server: ScratchServer; database: string; user?: string; own?: boolean },
): ScratchPostgres {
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
    clientFolder: dirname(folder.dataDir),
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

async function initCluster(
  host: ScratchHost,
  { programs, account, folder, runtime = ON_LAPTOP }: PostgresCluster,
  user: string,
): Promise<void> {
  const options = ['-A', 'trust', '-E', 'UTF8', '--locale=C', '--no-sync'];
  if (programs.major >= 18) options.push('--no-data-checksums');
  const argv = [join(programs.folder, 'initdb'), '-D', folder.dataDir, '-U', user, ...options];
  const outcome = await runProgram(host, {
    ...runtime.command(account, argv, { env: clientEnv(folder) }),
    cwd: folder.base,
    timeoutMs: START_MS,
  });
  if (outcome.ok) return;
  const fault = postgresLaptopFault(outcome.stderr.text, outcome.stdout.text);
  throw fault === null
    ? new EngineError('bad', `The scratch PostgreSQL server could not be prepared: ${lastErrorLine(outcome)}.`)
    : new EngineError('disk', fault.message);
}

async function openDatabase(scratch: ScratchPostgres): Promise<ScratchPostgres> {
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

/** Parallel jobs of a restore: no more than four, since the laptop has other work. */
export function restoreJobs(): number {
  return Math.min(4, availableParallelism());
}
