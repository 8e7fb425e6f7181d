/** Starts a PostgreSQL server process that listens on a private socket and never on TCP. */
import { constants, openSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { readAt, withFile } from '../../../base/files/file-access.ts';
import { inSandbox, type Sandbox, withoutNetwork } from '../../../backups/contents/isolation.ts';
import {
  type TempServer,
  readServerLog,
  startTempServer,
  type TempServerHost,
} from '../../../backups/contents/temp-server.ts';
import { ON_LAPTOP, type ServerRuntime } from '../../../backups/contents/server-runtime.ts';
import type { SystemAccount } from '../../../backups/contents/account.ts';
import type { PostgresPrograms } from './find-postgres.ts';
import { pinSocket, type TempServerFolder } from '../../../backups/contents/temp-folder.ts';
import type { ServerImage } from '../../../backups/servers/describe-image.ts';
import { runProgram } from '../../../backups/core/run-program.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import { ENGINE_MS } from '../../../backups/servers/container-engine.ts';

/** Only used in the socket file name. */
export const SOCKET_PORT = 5432;

/** Using huge pages for sort memory avoids most page faults during index builds. */
const MALLOC_TUNABLES = 'glibc.malloc.hugetlb=1';

/** A data folder, with the binaries and account that run on it. */
export interface PostgresCluster {
  programs: PostgresPrograms;
  account: SystemAccount | null;
  folder: TempServerFolder;
  /** Defaults to this laptop. */
  runtime?: ServerRuntime;
  /** Production's image, if the binaries are in it. */
  image?: ServerImage;
}

const REPLAY_PROGRESS = /restored log file \S+|current LSN: \S+/gu;

interface PostgresServerOptions {
  settings: Readonly<Record<string, string>>;
  withinMs: number;
  /** Blocks network access, if the system supports it. */
  alone?: boolean | undefined;
  sandbox?: Sandbox | undefined;
  /** A command that becomes the server. */
  wrapper?: readonly string[];
}

/**
 * Resolves once the server accepts connections. Throws EngineError `bad` with the last logged error if it fails to
 * start.
 */
export function startPostgresServer(
  host: TempServerHost,
  cluster: PostgresCluster,
  start: PostgresServerOptions,
): Promise<TempServer> {
  const { clock, env, signal } = host;
  const { account, folder, runtime = ON_LAPTOP } = cluster;
  const command = runtime.command(account, serverArgv(cluster, start), {
    env: { PATH: env['PATH'] ?? '', TZ: 'UTC', GLIBC_TUNABLES: MALLOC_TUNABLES, ...clientEnv(folder) },
    dieWithParent: true,
    isolation: isolationOf(cluster, start),
  });
  const terminate = runtime.command(account, ['sh', '-c', 'read -r pid <"$0" && kill "$pid"', pidFile(folder)], {
    env: {},
  });
  return startTempServer({
    clock,
    env: command.env,
    withinMs: start.withinMs,
    name: 'PostgreSQL',
    cwd: folder.base,
    log: folder.log,
    argv: command.argv,
    isReady: () => isReady(folder),
    // A server that waits for a segment restores the same ones again.
    progress: () => new Set(readServerLog(folder.log).match(REPLAY_PROGRESS)).size,
    requestClose:
      runtime === ON_LAPTOP
        ? undefined
        : () => runProgram(host, { ...terminate, cwd: folder.base, timeoutMs: ENGINE_MS }),
    // SIGQUIT is PostgreSQL's immediate shutdown. Killing a sandbox kills all its processes.
    stopWith: start.sandbox === undefined ? 'SIGQUIT' : 'SIGKILL',
    ...(signal === undefined ? {} : { signal }),
  });
}

function isolationOf(
  { programs, folder }: PostgresCluster,
  { alone, sandbox }: PostgresServerOptions,
): readonly string[] {
  if (sandbox === undefined) return alone === true ? withoutNetwork() : [];
  return inSandbox(sandbox, { program: join(programs.folder, 'postgres'), folder, hasNetwork: alone !== true });
}

function serverArgv({ programs, folder }: PostgresCluster, start: PostgresServerOptions): string[] {
  const settings = {
    listen_addresses: '',
    unix_socket_directories: folder.socketDir,
    port: String(SOCKET_PORT),
    fsync: 'off', // The data is thrown away within minutes.
    synchronous_commit: 'off',
    full_page_writes: 'off',
    // mmap segments live in the data folder, so no shared memory leaks after a kill.
    dynamic_shared_memory_type: 'mmap',
    logging_collector: 'off',
    log_destination: 'stderr',
    ssl: 'off',
    max_logical_replication_workers: '0', // A restored subscriber must not connect to its publisher.
    shared_preload_libraries: '', // A restored config may list libraries that are not installed.
    ...start.settings,
  };
  const options = Object.entries(settings).flatMap(([name, value]) => ['-c', `${name}=${value}`]);
  return [...(start.wrapper ?? []), join(programs.folder, 'postgres'), '-D', folder.dataDir, ...options];
}

/** Returns the folder with the socket that clients must use for a running server in a sandbox or container. */
export function withPinnedSocket(folder: TempServerFolder): TempServerFolder {
  const socket = pinSocket(folder, join(folder.socketDir, `.s.PGSQL.${SOCKET_PORT}`));
  return { ...folder, socketDir: dirname(socket) };
}

const pidFile = ({ dataDir }: TempServerFolder): string => join(dataDir, 'postmaster.pid');

/** Line 8 of postmaster.pid is "ready" once the server accepts connections, and "standby" during recovery. */
function isReady(folder: TempServerFolder): boolean {
  // An untrusted server could make the file a pipe, or a link to a device.
  const flags = constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK;
  const head = attempt(() => withFile(openSync(pidFile(folder), flags), (file) => readAt(file, 0, 8192)));
  return head?.toString().split('\n')[7]?.trim() === 'ready';
}

/**
 * Forces English messages, because they are displayed and matched. The user's service and password files are not read.
 */
export function clientEnv(folder: TempServerFolder): Record<string, string> {
  return {
    HOME: folder.base,
    LC_ALL: 'C',
    PGTZ: 'UTC',
    PGPASSFILE: join(folder.base, 'none'),
    PGSYSCONFDIR: folder.base,
    PGCONNECT_TIMEOUT: '10',
  };
}
