/**
 * A MariaDB or MySQL server of our own for a restore: an empty data folder, a private socket, no TCP, gone afterwards.
 *
 * No account may change the server itself, whose log could otherwise be any file of this laptop, and none can be given that right:
 * the accounts that a dump of all databases brings lie in their table, and are never read. Definers are made before the dump comes.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { EngineError } from '../../../../contract/errors.ts';
import { readAddedImage } from '../../servers/added-images.ts';
import type { AddedServer } from '../../servers/added-servers.ts';
import { inSandbox, type Sandbox, withoutNetwork } from '../isolation.ts';
import { isIsolatedIn, ON_LAPTOP, type RuntimeCommand, type ServerRuntime, startContainer } from '../server-runtime.ts';
import { mariaDbLaptopFault } from '../../core/laptop-faults.ts';
import type { ToolInput, ToolOutcome } from '../../../base/tool/tool.ts';
import { type ScratchServer, readServerLog, startScratchServer, type ScratchHost } from '../scratch-server.ts';
import { type SystemAccount, serverAccount, makeFolderFor } from '../postgres/account.ts';
import { type ScratchFolder, makeScratchFolder, removeLeftoverScratchFolders } from '../postgres/scratch-folder.ts';
import { lastErrorLine, runProgram } from '../../core/run-program.ts';
import { type MariaDbPrograms, requireMariaDb } from './find-mariadb.ts';
import { type MysqlServer, parseServerVersion } from './mysql-server.ts';
import { parseXmlRows } from './read-rows.ts';
import { scratchServerLimit } from '../../core/system-limits.ts';
import { limitMySqlRoot, mySqlFlavour, type ServerFlavour } from './scratch-mysql.ts';
import { QueryFailed } from '../../core/restored.ts';

const IN_IMAGE = { server: 'mariadbd', installer: 'mariadb-install-db', client: 'mariadb' };
const START_MS = 60_000;
const INSTALL_MS = 120_000;
const QUERY_MS = 30 * 60_000;

export interface ScratchMariaDb {
  server: MysqlServer;
  isIsolated: boolean;
  /** A file for `--defaults-file`, with which a client reaches this server and reads no other settings. */
  options: string;
  /** What to start, so that this server's own program dumps a database. */
  dumpCommand(args: readonly string[]): RuntimeCommand;
  /** Runs SQL text, stopping at the first error and printing every warning. The client's own commands (`\!`, `source`, `tee`) are not obeyed. */
  feed(text: ToolInput, database: string): Promise<ToolOutcome>;
  /** Makes the accounts that views and routines run as. @param accounts each quoted, as the dump writes it */
  provideDefiners(accounts: readonly string[]): Promise<void>;
  /** Rows LF, columns TAB, NULL `\N`, blobs `0x…`; EngineError `bad` with the server's message when the query fails. */
  query(sql: string, database: string): Promise<string>;
  /** Databases that are not the server's own. */
  databases(): Promise<string[]>;
  log(): string;
  stop(): Promise<void>;
}

/** Brings the data files of a backup, in place of an empty server. @returns the options that a server needs for them */
export type FillDataFolder = (account: SystemAccount | null, folder: ScratchFolder) => Promise<string[]>;

interface Parts {
  host: ScratchHost;
  flavour: ServerFlavour;
  account: SystemAccount | null;
  folder: ScratchFolder;
  runtime: ServerRuntime;
  sandbox: Sandbox | undefined;
}

/** @param dataParent where the data lies, on a disk with room. EngineError `not-found` without MariaDB, `bad` when the server does not come up. */
export async function startScratchMariaDb(
  host: ScratchHost & { dataDir?: string },
  dataParent: string,
  {
    fill,
    mysql = null,
    sandbox,
  }: { fill?: FillDataFolder; mysql?: AddedServer | null; sandbox?: Sandbox | undefined } = {},
): Promise<ScratchMariaDb> {
  const limit = scratchServerLimit('MariaDB');
  if (limit !== null) throw limit;
  const image = host.dataDir === undefined || mysql !== null ? null : readAddedImage(host.dataDir, 'mariadb');
  const account = serverAccount('MariaDB', ['mysql', 'nobody']);
  removeLeftoverScratchFolders(dataParent);
  const folder = makeScratchFolder(account, dataParent, 'bs-my');
  let runtime = ON_LAPTOP;
  try {
    const flavour =
      mysql === null
        ? mariaDbFlavour(image === null ? requireMariaDb(host.env) : IN_IMAGE)
        : mySqlFlavour(mysql, account, folder);
    if (image !== null) runtime = await startContainer(host, image, { folder, account });
    const parts = { host, flavour, account, folder, runtime, sandbox };
    for (const path of [plugins(folder), files(folder)]) makeFolderFor(account, path);
    if (fill === undefined) await install(parts);
    // Nobody here knows the passwords of a copied server, and the plugins and functions that it lists are not loaded.
    const server = await startServer(
      parts,
      fill === undefined ? [] : [...(await fill(account, folder)), '--skip-grant-tables'],
    );
    const version = parseServerVersion(await ask(parts, 'SELECT version()'));
    if (fill === undefined) await limitAccounts(parts, version);
    const options = join(folder.socketDir, 'client.cnf');
    writeFileSync(options, `[client]\nprotocol=socket\nsocket="${socket(folder)}"\nuser=root\n`, {
      mode: 0o600,
      flag: 'wx',
    });
    return {
      options,
      dumpCommand: (args) => runtime.command(null, [flavour.programs.dumper, ...args], { env: {} }),
      server: version,
      isIsolated: isIsolatedIn(runtime),
      feed: (text, database) =>
        client(parts, ['--binary-mode', '--batch', '--show-warnings', `--database=${database}`], { stdin: text }),
      provideDefiners: (accounts) => provideDefiners(parts, accounts),
      query: (sql, database) => ask(parts, sql, database),
      databases: () => databases(parts),
      log: () => readServerLog(folder.log),
      async stop() {
        await runtime.stop();
        await server.stop();
        folder.remove();
      },
    };
  } catch (thrown) {
    await runtime.stop();
    folder.remove();
    throw thrown;
  }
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
    new EngineError('bad', `The scratch ${flavour.name} server could not be prepared: ${lastErrorLine(outcome)}.`)
  );
}

function startServer(parts: Parts, more: readonly string[]): Promise<ScratchServer> {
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
    // a dump from elsewhere must not read or write files, or load a library
    '--local-infile=OFF',
    `--secure-file-priv=${files(folder)}`,
    `--plugin-dir=${plugins(folder)}`,
    // the data lives for minutes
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
  return startScratchServer({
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

/** Without `--no-defaults` as the first argument, a password file of the operator's would be read. */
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

/** As XML, since only there NULL and the text "NULL" are told apart. The query goes through standard input: it may be longer than an argument. */
async function ask(parts: Parts, sql: string, database = 'mysql'): Promise<string> {
  const outcome = await client(parts, ['--binary-mode', '--xml', '--binary-as-hex', `--database=${database}`], {
    stdin: { bytes: Buffer.from(sql, 'utf8') },
    timeoutMs: QUERY_MS,
  });
  if (!outcome.ok) throw new QueryFailed(mariaDbComplaint(outcome));
  if (outcome.stdout.truncated) throw new QueryFailed('the answer to the query is too large (over 16 MiB)');
  return parseXmlRows(outcome.stdout.text);
}

/** Older servers have one right for this and for making views of others, which dumps need. */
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

/** `ERROR 1064 (42000) at line 3: …`, among the echo of the statement that failed. */
export function mariaDbComplaint(outcome: ToolOutcome): string {
  const line = outcome.stderr.text.split('\n').find((one) => /^ERROR\b/u.test(one));
  return (line ?? lastErrorLine(outcome)).slice(0, 300);
}

const socket = (folder: ScratchFolder): string => join(folder.socketDir, 'sock');
const plugins = (folder: ScratchFolder): string => join(folder.socketDir, 'plugins');
const files = (folder: ScratchFolder): string => join(folder.socketDir, 'files');

/** Messages in English, since they are shown and matched. */
function environment(host: ScratchHost, folder: ScratchFolder): Record<string, string> {
  return { PATH: host.env['PATH'] ?? '', HOME: folder.base, LC_ALL: 'C', TZ: 'UTC', TMPDIR: files(folder) };
}
