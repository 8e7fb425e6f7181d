/**
 * Manages the lab's PostgreSQL servers. Each runs under the lab account in its own folder, and listens on loopback and
 * a private socket.
 */
import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { giveToLab, runInLab } from './lab-account.ts';

export const PG_BIN = '/usr/lib/postgresql/15/bin';
/** A socket path is limited to 107 bytes, which must include `/.s.PGSQL.65535`. */
const LONGEST_FOLDER = 90;

export interface PostgresServer {
  data: string;
  /** Socket folder. Socket connections are trusted, while TCP connections require the password. */
  sockets: string;
  /** A loopback address. */
  host: string;
  port: number;
  log: string;
  /** File with the password of the postgres superuser. Mode 0600, owned by the lab account. */
  passwordFile: string;
}

const PATHS = '/usr/local/bin:/usr/bin:/bin';

/** Describes the server under this folder, whether or not it exists yet. */
export function serverIn(folder: string, name: string, port: number, host = '127.0.0.1'): PostgresServer {
  return {
    data: join(folder, name),
    sockets: join(folder, `s-${name}`),
    host,
    port,
    log: join(folder, 'log', `${name}.log`),
    passwordFile: join(folder, 'password'),
  };
}

/** Runs with a clean environment so that the caller's PGHOST cannot redirect the connection. */
export function labRun(argv: readonly string[], cwd: string, input?: string): string {
  return runInLab(argv, {
    env: { PATH: PATHS, HOME: cwd, LANG: 'C.UTF-8', TMPDIR: tmpdir() },
    cwd,
    ...(input === undefined ? {} : { input }),
  });
}

/**
 * Initialises an empty cluster and must only be called once. Local connections are trusted, and TCP requires the
 * password.
 */
export function createServer(server: PostgresServer, settings: readonly string[]): void {
  const folder = dirname(server.data);
  makeFolders(server);
  labRun(
    [
      `${PG_BIN}/initdb`,
      '-D',
      server.data,
      '-U',
      'postgres',
      '--auth-local=trust',
      '--auth-host=scram-sha-256',
      '--pwfile',
      server.passwordFile,
      '--data-checksums',
      '--encoding=UTF8',
      '--locale=C.UTF-8',
    ],
    folder,
  );
  const all = [
    `listen_addresses = '${server.host}'`,
    `port = ${server.port}`,
    `unix_socket_directories = '${server.sockets}'`,
    'shared_buffers = 32MB',
    ...settings,
  ];
  labRun(['tee', '-a', join(server.data, 'postgresql.conf')], folder, `${all.join('\n')}\n`);
}

/** Creates the folders and password for a server whose data comes from elsewhere. */
export function makeFolders(server: PostgresServer): void {
  if (Buffer.byteLength(server.sockets) > LONGEST_FOLDER)
    throw new Error(`${server.sockets} is too long for a socket; give the lab a shorter folder (BLACKSTART_LAB)`);
  const folder = dirname(server.data);
  for (const part of [server.sockets, dirname(server.log)]) mkdirSync(part, { recursive: true, mode: 0o700 });
  if (!existsSync(server.passwordFile))
    writeFileSync(server.passwordFile, `${randomBytes(12).toString('base64url')}\n`, { mode: 0o600 });
  giveToLab(folder);
}

/** Returns once the server accepts connections. Throws with the tail of its log if it fails to start. */
export function startServer(server: PostgresServer): void {
  if (serverRuns(server)) return;
  try {
    labRun([`${PG_BIN}/pg_ctl`, '-D', server.data, '-w', '-t', '60', '-l', server.log, 'start'], dirname(server.data));
  } catch (error) {
    const words = existsSync(server.log)
      ? readFileSync(server.log, 'utf8').trimEnd().split('\n').slice(-5).join('\n')
      : 'it wrote no log';
    throw new Error(`PostgreSQL did not start: ${words}`, { cause: error });
  }
}

/** @param mode `fast` for a clean shutdown, or `immediate` to simulate a power loss */
export function stopServer(server: PostgresServer, mode: 'fast' | 'immediate' = 'immediate'): void {
  if (serverRuns(server))
    labRun([`${PG_BIN}/pg_ctl`, '-D', server.data, '-m', mode, '-w', 'stop'], dirname(server.data));
}

export function serverRuns(server: PostgresServer): boolean {
  if (!existsSync(join(server.data, 'postmaster.pid'))) return false;
  try {
    labRun([`${PG_BIN}/pg_isready`, '-q', '-h', server.sockets, '-p', String(server.port)], dirname(server.data));
    return true;
  } catch {
    return processRuns(server);
  }
}

/** Uses pg_ctl, which also detects a server that is still starting or not accepting connections. */
function processRuns(server: PostgresServer): boolean {
  try {
    labRun([`${PG_BIN}/pg_ctl`, '-D', server.data, 'status'], dirname(server.data));
    return true;
  } catch {
    return false;
  }
}

/** Stops the server and deletes its data, but keeps the other folders. */
export function dropServer(server: PostgresServer): void {
  stopServer(server);
  rmSync(server.data, { recursive: true, force: true });
}

/** Returns psql's unaligned output without the trailing newline. Throws with psql's error message. */
export function sqlOn(server: PostgresServer, text: string, database = 'postgres'): string {
  return labRun(
    [
      'psql',
      '--no-psqlrc',
      '-h',
      server.sockets,
      '-p',
      String(server.port),
      '-U',
      'postgres',
      '-d',
      database,
      '-v',
      'ON_ERROR_STOP=1',
      '-qAt',
      '-f',
      '-',
    ],
    dirname(server.data),
    text,
  ).trim();
}

export function passwordOf(server: PostgresServer): string {
  return readFileSync(server.passwordFile, 'utf8').trim();
}
