/**
 * Runs a temporary MariaDB or MySQL server for a restore, with an empty data folder, a private socket and no TCP.
 *
 * No account may reconfigure the server, because its log could then be pointed at any file on this laptop. The
 * privilege cannot be granted either: accounts in an all-databases dump are written to their table but never loaded.
 * Definer accounts are created before the dump is loaded.
 */
import { chownSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { EngineError } from '../../../../contract/errors.ts';
import { readAddedImage } from '../../../backups/servers/added-images.ts';
import type { AddedServer } from '../../../backups/servers/added-servers.ts';
import { inSandbox, type Sandbox, withoutNetwork } from '../../../backups/contents/isolation.ts';
import {
  isIsolatedIn,
  ON_LAPTOP,
  type RuntimeCommand,
  type ServerRuntime,
  startContainer,
} from '../../../backups/contents/server-runtime.ts';
import { mariaDbLaptopFault } from '../../../backups/core/laptop-faults.ts';
import type { ToolInput, ToolOutcome } from '../../../base/tool/tool.ts';
import { ALLOW_OLD_TABLES } from '../load.ts';
import {
  type TempServer,
  readServerLog,
  startTempServer,
  type TempServerHost,
} from '../../../backups/contents/temp-server.ts';
import { type SystemAccount, serverAccount, makeFolderFor } from '../../../backups/contents/account.ts';
import {
  type TempServerFolder,
  makeTempServerFolder,
  removeLeftoverServerFolders,
} from '../../../backups/contents/temp-folder.ts';
import { lastErrorLine, requireAnswer, runProgram } from '../../../backups/core/run-program.ts';
import { type MariaDbPrograms, requireMariaDb } from './find-mariadb.ts';
import { type MysqlServer, parseServerVersion } from './mysql-server.ts';
import { parseXmlRows } from './read-rows.ts';
import { tempServerLimit } from '../../../backups/core/system-limits.ts';
import { limitMySqlRoot, mySqlFlavour, mySqlFlavourIn, type ServerFlavour } from './temp-mysql.ts';
import { QueryFailed } from '../../../backups/core/restored.ts';
import { findInImage, type ServerImage } from '../../../backups/servers/describe-image.ts';

const IN_IMAGE = { server: 'mariadbd', installer: 'mariadb-install-db', client: 'mariadb' };
const START_MS = 60_000;
const INSTALL_MS = 120_000;
const QUERY_MS = 30 * 60_000;

export interface TempMariaDb {
  server: MysqlServer;
  isIsolated: boolean;
  /** Path for `--defaults-file`, which connects a client to this server and bypasses all other option files. */
  options: string;
  /** Returns the command that dumps a database with this server's own dump tool. */
  dumpCommand(args: readonly string[]): RuntimeCommand;
  /**
   * Runs SQL, printing all warnings and stopping at the first error. Client commands (`\!`, `source`, `tee`) are
   * disabled.
   */
  feed(text: ToolInput, database: string): Promise<ToolOutcome>;
  /**
   * Creates the definer accounts for views and routines.
   * @param accounts quoted as in the dump
   */
  provideDefiners(accounts: readonly string[]): Promise<void>;
  /**
   * Returns LF-separated rows with TAB-separated columns, `\N` for NULL and `0x…` for blobs. Throws EngineError `bad`
   * with the server's message if the query fails.
   */
  query(sql: string, database: string): Promise<string>;
  /** Lists all databases except the system databases. */
  databases(): Promise<string[]>;
  requireRunning: ServerRuntime['requireRunning'];
  log(): string;
  stop(): Promise<void>;
}

/** Populates the data folder from a backup instead of initialising an empty server. */
export interface FillDataFolder {
  /** Runs before a container can change the folder. Returns the server options that the files require. */
  write(account: SystemAccount | null, folder: TempServerFolder): Promise<string[]>;
  prepare(server: Pick<Parts, 'account' | 'folder' | 'runtime'>): Promise<void>;
}

interface TempOptions {
  fill?: FillDataFolder;
  mysql?: AddedServer | null;
  /** Production's image, which takes precedence over every other server. */
  image?: ServerImage | undefined;
  sandbox?: Sandbox | undefined;
}

interface Parts {
  host: TempServerHost;
  flavour: ServerFlavour;
  account: SystemAccount | null;
  folder: TempServerFolder;
  runtime: ServerRuntime;
  sandbox: Sandbox | undefined;
}

/**
 * Throws EngineError `not-found` if MariaDB is not installed, or `bad` if the server fails to start.
 * @param dataParent parent folder for the data, on a disk with enough free space
 */
export async function startTempMariaDb(
  host: TempServerHost & { dataDir?: string },
  dataParent: string,
  { fill, mysql = null, image, sandbox }: TempOptions = {},
): Promise<TempMariaDb> {
  const limit = tempServerLimit('MariaDB');
  if (limit !== null) throw limit;
  const added = host.dataDir === undefined || mysql !== null ? null : readAddedImage(host.dataDir, 'mariadb');
  const account = serverAccount('MariaDB', ['mysql', 'nobody']);
  removeLeftoverServerFolders(dataParent);
  const folder = makeTempServerFolder(account, dataParent, 'bs-my');
  let runtime = ON_LAPTOP;
  try {
    const ownFlavour = (): ServerFlavour => {
      if (mysql !== null) return mySqlFlavour(mysql, account, folder);
      return mariaDbFlavour(added === null ? requireMariaDb(host.env) : IN_IMAGE);
    };
    const flavour = image === undefined ? ownFlavour() : flavourIn(image);
    for (const path of [plugins(folder), files(folder)]) makeFolderFor(account, path);
    const container = image ?? added;
    // In a container, the clients run as the server's account.
    const options = writeClientOptions(container === null ? null : account, folder);
    const layout = await fill?.write(account, folder);
    if (container !== null) runtime = await startContainer(host, container, { folder, account });
    const parts = { host, flavour, account, folder, runtime, sandbox };
    await (fill === undefined ? install(parts) : fill.prepare(parts));
    // Skip the grant tables: the source server's passwords are unknown, and its plugins and functions must not be
    // loaded.
    const server = await startServer(parts, layout === undefined ? [] : [...layout, '--skip-grant-tables']);
    const version = parseServerVersion(await ask(parts, 'SELECT version()'));
    if (fill === undefined) await limitAccounts(parts, version);
    return {
      options,
      dumpCommand: (args) => runtime.command(null, [flavour.programs.dumper, ...args], { env: {} }),
      server: version,
      isIsolated: isIsolatedIn(runtime),
      feed: (text, database) =>
        client(parts, ['--binary-mode', '--batch', '--show-warnings', ALLOW_OLD_TABLES, `--database=${database}`], {
          stdin: text,
        }),
      provideDefiners: (accounts) => provideDefiners(parts, accounts),
      query: (sql, database) => ask(parts, sql, database),
      databases: () => databases(parts),
      requireRunning: () => runtime.requireRunning(),
      log: () => readServerLog(folder.log),
      async stop() {
        await runtime.stop();
        await server.stop();
        folder.remove();
      },
    };
  } catch (thrown) {
    await runtime.requireRunning().finally(async () => {
      await runtime.stop();
      folder.remove();
    });
    throw thrown;
  }
}

function writeClientOptions(account: SystemAccount | null, folder: TempServerFolder): string {
  const path = join(folder.socketDir, 'client.cnf');
  writeFileSync(path, `[client]\nprotocol=socket\nsocket="${socket(folder)}"\nuser=root\n`, {
    mode: 0o600,
    flag: 'wx',
  });
  if (account !== null) chownSync(path, account.uid, account.gid);
  return path;
}

function flavourIn(image: ServerImage): ServerFlavour {
  const server = findInImage(image, IN_IMAGE.server);
  return server === undefined ? mySqlFlavourIn(image) : mariaDbFlavour({ ...IN_IMAGE, server });
}

function mariaDbFlavour(programs: MariaDbPrograms): ServerFlavour {
  return {
    name: 'MariaDB',
    programs: { ...programs, dumper: `${programs.client}-dump` },
    installOptions: ['--auth-root-authentication-method=normal', '--skip-test-db', '--skip-name-resolve'],
    serverOptions: ['--skip-slave-start', '--skip-symbolic-links', '--innodb-log-file-size=256M'],
  };
}

async function install(parts: Parts): Promise<void> {
  const { host, flavour, account, folder } = parts;
  const dataDir = `--datadir=${folder.dataDir}`;
  const argv = [flavour.programs.installer, '--no-defaults', dataDir, ...flavour.installOptions];
  const outcome = await runProgram(host, {
    ...parts.runtime.command(account, argv, { env: environment(host, folder) }),
    cwd: folder.base,
    timeoutMs: INSTALL_MS,
  });
  if (outcome.ok) return;
  throw (
    mariaDbLaptopFault(outcome.stderr.text, outcome.stdout.text) ??
    new EngineError('bad', `Failed to initialise the temporary ${flavour.name} server: ${lastErrorLine(outcome)}.`)
  );
}

function startServer(parts: Parts, more: readonly string[]): Promise<TempServer> {
  const { host, flavour, account, folder, sandbox } = parts;
  const { log } = folder;
  const isolation =
    sandbox === undefined
      ? withoutNetwork()
      : inSandbox(sandbox, { program: flavour.programs.server, folder, hasNetwork: false });
  const argv = [
    flavour.programs.server,
    '--no-defaults',
    `--datadir=${folder.dataDir}`,
    `--socket=${socket(folder)}`,
    `--pid-file=${join(folder.dataDir, 'pid')}`,
    '--skip-networking',
    '--skip-log-bin',
    '--event-scheduler=OFF',
    '--skip-name-resolve',
    '--default-time-zone=+00:00',
    '--lc-messages=en_US',
    // An untrusted dump must not be able to read or write files, or load a library.
    '--local-infile=OFF',
    `--secure-file-priv=${files(folder)}`,
    `--plugin-dir=${plugins(folder)}`,
    // The data is thrown away within minutes, so durability is not needed.
    '--innodb-flush-log-at-trx-commit=0',
    '--innodb-doublewrite=OFF',
    '--loose-debug-no-sync',
    '--loose-innodb-flush-method=nosync',
    '--innodb-buffer-pool-size=256M',
    '--max-allowed-packet=1G',
    ...flavour.serverOptions,
    ...(parts.runtime.isMappedToRoot ? ['--user=root'] : []),
    ...more,
  ];
  return startTempServer({
    clock: host.clock,
    name: flavour.name,
    ...parts.runtime.command(account, argv, { env: environment(host, folder), dieWithParent: true, isolation }),
    cwd: folder.base,
    log,
    isReady: () => /ready for connections/u.test(readServerLog(log)),
    withinMs: START_MS,
    stopWith: 'SIGKILL',
    ...(host.signal === undefined ? {} : { signal: host.signal }),
  });
}

/** `--no-defaults` must be the first argument, or the client reads the user's password file. */
function client(
  parts: Parts,
  args: readonly string[],
  run: { stdin?: ToolInput; timeoutMs?: number } = {},
): Promise<ToolOutcome> {
  const { host, flavour, account, folder } = parts;
  const argv = [
    flavour.programs.client,
    '--no-defaults',
    `--socket=${socket(folder)}`,
    '--user=root',
    '--default-character-set=utf8mb4',
    '--max-allowed-packet=1G',
    ...args,
  ];
  return runProgram(host, {
    ...parts.runtime.command(account, argv, { env: environment(host, folder) }),
    cwd: folder.base,
    ...run,
  });
}

/**
 * Uses XML output, the only format that distinguishes NULL from the string "NULL". The query is sent on stdin because
 * it may exceed the argument length limit.
 */
async function ask(parts: Parts, sql: string, database = 'mysql'): Promise<string> {
  const outcome = await client(parts, ['--binary-mode', '--xml', '--binary-as-hex', `--database=${database}`], {
    stdin: { bytes: Buffer.from(sql, 'utf8') },
    timeoutMs: QUERY_MS,
  });
  if (outcome.stdout.truncated) throw new QueryFailed('the query result is too large (over 16 MiB)');
  if (!requireAnswer(outcome).ok) throw new QueryFailed(mariaDbErrorLine(outcome));
  return parseXmlRows(outcome.stdout.text);
}

/**
 * Revokes server administration privileges. Older servers are skipped, because there the same privilege is needed to
 * create views for other definers, which dumps do.
 */
async function limitAccounts(parts: Parts, { kind, version }: MysqlServer): Promise<void> {
  if (kind === 'MySQL') return limitMySqlRoot((sql) => ask(parts, sql));
  if (version < 1005) return;
  const superusers = "SELECT grantee FROM information_schema.user_privileges WHERE privilege_type = 'SUPER'";
  const accounts = (await ask(parts, superusers)).split('\n');
  const rights = 'SUPER, RELOAD, SHUTDOWN, REPLICATION SLAVE ADMIN';
  await ask(parts, accounts.map((account) => `REVOKE ${rights} ON *.* FROM ${account};`).join('\n'));
}

async function provideDefiners(parts: Parts, accounts: readonly string[]): Promise<void> {
  if (accounts.length === 0) return;
  const rights = 'SELECT, INSERT, UPDATE, DELETE, EXECUTE, SHOW VIEW, CREATE TEMPORARY TABLES';
  await ask(
    parts,
    accounts.map((account) => `CREATE USER IF NOT EXISTS ${account}; GRANT ${rights} ON *.* TO ${account};`).join('\n'),
  );
}

async function databases(parts: Parts): Promise<string[]> {
  const rows = await ask(
    parts,
    "SELECT schema_name FROM information_schema.schemata WHERE schema_name NOT IN ('mysql', 'information_schema', 'performance_schema', 'sys') ORDER BY 1",
  );
  return rows.split('\n').filter((name) => name !== '');
}

/** Extracts the `ERROR 1064 (42000) at line 3: …` line from output that also echoes the failed statement. */
export function mariaDbErrorLine(outcome: ToolOutcome): string {
  const line = outcome.stderr.text.split('\n').find((one) => /^ERROR\b/u.test(one));
  return (line ?? lastErrorLine(outcome)).slice(0, 300);
}

const socket = (folder: TempServerFolder): string => join(folder.socketDir, 'sock');
const plugins = (folder: TempServerFolder): string => join(folder.socketDir, 'plugins');
const files = (folder: TempServerFolder): string => join(folder.socketDir, 'files');

/** Forces English messages, because they are displayed and matched against patterns. */
function environment(host: TempServerHost, folder: TempServerFolder): Record<string, string> {
  return { PATH: host.env['PATH'] ?? '', HOME: folder.base, LC_ALL: 'C', TZ: 'UTC', TMPDIR: files(folder) };
}
