/**
 * The `mariabackup` format: a full backup as a directory or a stream. The test prepares a copy with mariabackup, starts
 * a server on it and checks the tables.
 */
import { writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { mysqlName } from '../../../../contract/quoting.ts';
import { EngineError } from '../../../../contract/errors.ts';
import { countOf, formatBytes } from '../../../../contract/wording.ts';
import { isFolder, listFiles, tryReadText } from '../../../base/files/file-access.ts';
import { toSlashes } from '../../../base/platform/paths.ts';
import { findProgramPath } from '../../../base/tool/find-program.ts';
import { mariaDbLaptopFault } from '../../../backups/core/laptop-faults.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import { lastErrorLine, runProgram } from '../../../backups/core/run-program.ts';
import { MYSQL_TABLES } from '../server/dialect.ts';
import { toDisplayName } from '../../../backups/contents/count-tables.ts';
import { parseServerVersion, serverSeries } from '../server/mysql-server.ts';
import { type FillDataFolder, type TempMariaDb, startTempMariaDb } from '../server/temp-mariadb.ts';
import { findStoredTables } from '../server/table-files.ts';
import { listSome } from '../../../backups/contents/list-some.ts';
import { FaultError } from '../../../backups/core/fault.ts';
import { type FileFormat, notListed, type RestoreOptions } from '../../../backups/formats/format.ts';
import { levelVerified, levelUnverified } from '../../../backups/core/levels.ts';
import { listDatabases } from '../dump/restore-text.ts';
import { readFacts, writeFiles } from './backup-files.ts';
import { XBSTREAM_MARK } from './read-xbstream.ts';
import { copyFolder, feed } from '../../../backups/commands/stock-command.ts';
import { exportMariaDb } from '../server/export-mariadb.ts';
import { InconclusiveError } from '../../../backups/core/outcome.ts';
import { type RestoredBackup, QueryFailed, RestoreFailed } from '../../../backups/core/restored.ts';
import { restoreOnMatchingServer } from '../../../backups/contents/matching-server.ts';
import { requireInImage, type ServerImage } from '../../../backups/servers/describe-image.ts';

/** Only InnoDB layout settings are taken from the backup's config. Paths are never used. */
const LAYOUT = /^innodb_(?:page_size=\d+|undo_tablespaces=\d+|data_file_path=[\w:;]+)$/u;

/** xtrabackup_checkpoints is not a reliable marker, because `--extra-lsndir` also writes it next to a stream. */
const MARK = /\/backup-my\.cnf(?:\.(?:qp|xbcrypt|zst|lz4))*$/u;
const TABLES_PER_QUERY = 50;

export const mariabackup: FileFormat = {
  title: ({ series }) => `MariaDB ${series} backup (mariabackup)`,
  marks: {
    bytes: new RegExp(`^${XBSTREAM_MARK}`, 'u'),
    folder: MARK,
  },
  content: MYSQL_TABLES,
  stockCommands: ({ input, isFolder, folder }) => [
    isFolder ? copyFolder(input.file, folder) : feed(input, ['mbstream', '--extract', `--directory=${folder}`]),
    { run: ['mariabackup', '--prepare', `--target-dir=${folder}`] },
    { comment: 'Make the MariaDB account the owner of the folder, then start the server with it as the datadir.' },
  ],
  async writeOut(path, { folder }, context) {
    await writeFiles(path, { dataDir: folder, account: null }, context);
    return null;
  },
  noteOnFolder: 'The files are not prepared yet. Run mariabackup --prepare on them before you start a server.',
  mayHoldDatabases: true,

  async inspect(path, context) {
    try {
      const { server, files, size, endedMs } = await readFacts(path, context);
      return {
        listed: levelVerified(
          'its own records',
          `completed backup: ${countOf(files, 'file', 'files')}, ${formatBytes(size)}`,
        ),
        intact: isFolder(path)
          ? levelUnverified('the format', 'mariabackup stores no file checksums for a folder backup; set `sums`')
          : levelVerified('CRC-32', 'all chunk checksums match'),
        restoredSize: size,
        dumpedFrom: { name: 'MariaDB', series: serverSeries(server).slice('MariaDB '.length) },
        ...(Number.isNaN(endedMs) ? {} : { madeAt: { at: endedMs, by: 'the backup metadata', local: true } }),
      };
    } catch (thrown) {
      if (thrown instanceof FaultError) return notListed(thrown);
      throw thrown;
    }
  },

  restore: (path, context, options) =>
    restoreOnMatchingServer(context, { family: 'mysql', series: options.dumpedFrom?.series }, ({ image }) =>
      restoreIn(image, path, context, options),
    ),
};

async function restoreIn(
  image: ServerImage | undefined,
  path: string,
  context: BackupContext,
  { database, dumpedFrom }: RestoreOptions,
): Promise<RestoredBackup> {
  const series = `MariaDB ${dumpedFrom?.series ?? ''}`;
  const program =
    image === undefined ? await requireMariabackup(series, context) : await requireWorkingImage(image, series, context);
  let scratch: TempMariaDb | undefined;
  try {
    // Ignore any added container image, because the server must match the installed mariabackup.
    const { dataDir: _, ...host } = context;
    let lost: Pick<RestoredBackup, 'loss'> = {};
    const fill: FillDataFolder = {
      write: (account, { dataDir }) => writeCopy(path, { account, dataDir }, context),
      async prepare(server) {
        await prepareCopy(program, server, context);
        lost = describeLostTables(server.folder.dataDir);
      },
    };
    const server = await startTempMariaDb(host, context.scratchDir, { fill, image });
    scratch = server;
    const checked = await checkTables(server, context);
    const { database: inside, databases } = await listDatabases(server, database);
    return {
      ...lost,
      query: (sql) => server.query(sql, inside),
      databases,
      stop: () => server.stop(),
      isIsolated: server.isIsolated,
      exported: exportMariaDb(server, context, { database: inside, isNamed: true }),
      detail: `prepared and started on a temporary ${serverSeries(server.server)} server; CHECK TABLE read ${countOf(checked, 'table', 'tables')}`,
    };
  } catch (thrown) {
    const log = scratch?.log() ?? '';
    try {
      await scratch?.requireRunning();
    } finally {
      await scratch?.stop();
    }
    const isRefused =
      thrown instanceof FaultError ||
      thrown instanceof QueryFailed ||
      (thrown instanceof EngineError && thrown.code === 'bad');
    if (!isRefused) throw thrown;
    throw (
      laptopFault(`${thrown.message}\n${log}`) ??
      (thrown instanceof RestoreFailed ? thrown : new RestoreFailed(thrown.message.replace(/\.$/u, '')))
    );
  }
}

/** Starts an empty server first, so that an image that cannot run here is not taken for a corrupt backup. */
async function requireWorkingImage(image: ServerImage, series: string, context: BackupContext): Promise<string> {
  const program = requireInImage(image, 'mariadb-backup', 'mariabackup');
  const empty = await startTempMariaDb(context, context.scratchDir, { image });
  await empty.stop();
  const own = serverSeries(empty.server);
  if (own !== series) throw new InconclusiveError('version', `The backup is from ${series}, but the image has ${own}.`);
  return program;
}

/** mariabackup must be from the backup's release series, because the redo log format differs between series. */
async function requireMariabackup(series: string, context: BackupContext): Promise<string> {
  const program = findProgramPath('mariadb-backup', context.env) ?? findProgramPath('mariabackup', context.env);
  const advice = `Install the server and mariabackup for ${series} (packages mariadb-server and mariadb-backup).`;
  if (program === null)
    throw new InconclusiveError('tool-missing', `mariabackup is not installed on this laptop. ${advice}`);
  const { stdout, stderr } = await runProgram(context, {
    argv: [program, '--no-defaults', '--version'],
    cwd: context.dataDir,
  });
  const own = serverSeries(
    parseServerVersion(/\d+\.\d+\S*/u.exec(`${stdout.text}${stderr.text}`.replace(program, ''))?.[0] ?? ''),
  );
  if (own !== series)
    throw new InconclusiveError('version', `The backup is from ${series}, but this laptop has ${own}. ${advice}`);
  return program;
}

const settingsIn = (dataDir: string): string => join(dataDir, 'backup-my.cnf');

/** Returns the server options that the files require. */
async function writeCopy(
  path: string,
  target: Parameters<typeof writeFiles>[1],
  context: BackupContext,
): Promise<string[]> {
  await writeFiles(path, target, context);
  const settings = settingsIn(target.dataDir);
  const lines = (tryReadText(settings) ?? '').split(/\r?\n/u);
  if (lines.some((line) => /^plugin_load=.*key_management/u.test(line))) throw needsPlugin();
  const layout = lines.filter((line) => LAYOUT.test(line));
  writeFileSync(settings, ['[mysqld]', ...layout, ''].join('\n'));
  return layout.map((line) => `--${line}`);
}

async function prepareCopy(
  program: string,
  { account, folder, runtime }: Parameters<FillDataFolder['prepare']>[0],
  context: BackupContext,
): Promise<void> {
  const { dataDir, base } = folder;
  context.progress('preparing the backup');
  const argv = [program, `--defaults-file=${settingsIn(dataDir)}`, '--prepare', `--target-dir=${dataDir}`];
  const outcome = await runProgram(context, {
    ...runtime.command(account, argv, { env: { LC_ALL: 'C', HOME: base, TMPDIR: dataDir } }),
    cwd: base,
  });
  if (!outcome.ok)
    throw (
      laptopFault(outcome.stderr.text) ?? new RestoreFailed(`mariabackup --prepare failed: ${lastErrorLine(outcome)}`)
    );
}

/** The server discovers tables by their .frm files and silently ignores data files that have none. */
function describeLostTables(dataDir: string): Pick<RestoredBackup, 'loss'> {
  const { undescribed } = findStoredTables(listFiles(dataDir).map(({ path }) => toSlashes(relative(dataDir, path))));
  if (undescribed.length === 0) return {};
  const names = listSome(undescribed.map((table) => table.replace('/', '.')));
  return {
    loss: `${countOf(undescribed.length, 'table has', 'tables have')} a data file but no .frm file and could not be restored: ${names}. Check that all backup files were copied`,
  };
}

/** Returns the number of tables checked. Throws RestoreFailed if a table is corrupt or missing. */
async function checkTables(scratch: TempMariaDb, context: BackupContext): Promise<number> {
  const listed = await scratch.query(
    `SELECT json_quote(table_schema), json_quote(table_name) FROM information_schema.tables
      WHERE table_type IN ('BASE TABLE', 'SYSTEM VERSIONED') AND table_schema NOT IN ('mysql', 'information_schema', 'performance_schema', 'sys')`,
    'mysql',
  );
  const quote = (json: string): string => mysqlName(String(JSON.parse(json)));
  const tables = listed
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => line.split('\t').map(quote).join('.'));
  for (let first = 0; first < tables.length; first += TABLES_PER_QUERY) {
    context.progress('checking tables and indexes', first, tables.length, 'items');
    const answer = await scratch.query(
      `CHECK TABLE ${tables.slice(first, first + TABLES_PER_QUERY).join(', ')}`,
      'mysql',
    );
    // Report only the table name, because the server's messages can contain row data.
    const [, table] =
      /^([^\t\n]+)\tcheck\t(?:error\t|status\t(?!OK$|Table is already up to date))/imu.exec(answer) ?? [];
    if (table !== undefined)
      throw laptopFault(answer) ?? new RestoreFailed(`table ${toDisplayName(table)} is corrupt or missing`);
  }
  return tables.length;
}

function laptopFault(text: string): InconclusiveError | null {
  return /encryption key|provider (?:plugin )?is not loaded/iu.test(text) ? needsPlugin() : mariaDbLaptopFault(text);
}

function needsPlugin(): InconclusiveError {
  return new InconclusiveError(
    'unsupported',
    'The tables in this backup are encrypted or compressed by a plugin that Blackstart does not load. Test the backup with: mariabackup --prepare',
  );
}
