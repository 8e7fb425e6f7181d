/** A PostgreSQL server process of our own on a private socket, never on TCP. */
import { join } from 'node:path';
import { tryReadText } from '../../../base/files/file-access.ts';
import { inSandbox, type Sandbox, withoutNetwork } from '../isolation.ts';
import { type ScratchServer, startScratchServer, type ScratchHost } from '../scratch-server.ts';
import { ON_LAPTOP, type ServerRuntime } from '../server-runtime.ts';
import type { SystemAccount } from './account.ts';
import type { PostgresPrograms } from './find-postgres.ts';
import type { ScratchFolder } from './scratch-folder.ts';

/** Only a part of the socket's name. */
export const SOCKET_PORT = 5432;

/** Huge pages for sort memory save most of the page faults of an index build. */
const MALLOC_TUNABLES = 'glibc.malloc.hugetlb=1';

/** Where a server's data lies, and what runs on it. */
export interface PostgresCluster {
  programs: PostgresPrograms;
  account: SystemAccount | null;
  folder: ScratchFolder;
  /** By default this laptop. */
  runtime?: ServerRuntime;
}

interface PostgresServerOptions {
  settings: Readonly<Record<string, string>>;
  withinMs: number;
  /** Whether it may reach no other machine, where the system allows that. */
  alone?: boolean | undefined;
  sandbox?: Sandbox | undefined;
}

/** Resolves when the server takes connections. EngineError `bad` with the server's last words when it does not come up. */
export function startPostgresServer(
  { clock, env, signal }: ScratchHost,
  cluster: PostgresCluster,
  start: PostgresServerOptions,
): Promise<ScratchServer> {
  const { account, folder, runtime = ON_LAPTOP } = cluster;
  const command = runtime.command(account, serverArgv(cluster, start), {
    env: { PATH: env['PATH'] ?? '', TZ: 'UTC', GLIBC_TUNABLES: MALLOC_TUNABLES, ...clientEnv(folder) },
    dieWithParent: true,
    isolation: isolationOf(cluster, start),
  });
  return startScratchServer({
    clock,
    env: command.env,
    withinMs: start.withinMs,
    name: 'PostgreSQL',
    cwd: folder.base,
    log: folder.log,
    argv: command.argv,
    isReady: () => isReady(folder.dataDir),
    // SIGQUIT is PostgreSQL's immediate shutdown. A sandbox ends with all its processes.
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
    fsync: 'off', // the data lives for minutes
    synchronous_commit: 'off',
    full_page_writes: 'off',
    // in the data folder, so that nothing stays in memory after a kill
    dynamic_shared_memory_type: 'mmap',
    logging_collector: 'off',
    log_destination: 'stderr',
    ssl: 'off',
    max_logical_replication_workers: '0', // a restored subscriber must not call on its lost publisher
    shared_preload_libraries: '', // a restored configuration may name libraries that are not on this laptop
    ...start.settings,
  };
  const options = Object.entries(settings).flatMap(([name, value]) => ['-c', `${name}=${value}`]);
  return [join(programs.folder, 'postgres'), '-D', folder.dataDir, ...options];
}

/** Line 8 of postmaster.pid says "ready" once connections are taken (and "standby" while it recovers). */
function isReady(dataDir: string): boolean {
  return tryReadText(join(dataDir, 'postmaster.pid'))?.split('\n')[7]?.trim() === 'ready';
}

/** Messages in English, since they are shown and matched; no service file or password of the operator's is read. */
export function clientEnv(folder: ScratchFolder): Record<string, string> {
  return {
    HOME: folder.base,
    LC_ALL: 'C',
    PGTZ: 'UTC',
    PGPASSFILE: join(folder.base, 'none'),
    PGSYSCONFDIR: folder.base,
    PGCONNECT_TIMEOUT: '10',
  };
}
