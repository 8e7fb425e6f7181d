/** Restores MySQL or MariaDB SQL from any dump tool into a temporary server. */
import { createReadStream, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Transform } from 'node:stream';
import { availableParallelism } from 'node:os';
import { pluralize } from '../../../../contract/wording.ts';
import { createTemporaryFolder } from '../../../base/tool/temporary-folder.ts';
import { mariaDbLaptopFault, serverEnded } from '../../../backups/core/laptop-faults.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import { mysqlMessageWithoutValues } from '../../../backups/core/without-values.ts';
import { listSome } from '../../../backups/contents/list-some.ts';
import { adaptDump } from '../server/adapt-dump.ts';
import { findMariaDbGaps } from '../server/find-gaps.ts';
import { canRestoreDumpOf, type MysqlServer, serverSeries, MYSQL_8_OR_NEWER } from '../server/mysql-server.ts';
import { mariaDbErrorLine, type TempMariaDb, startTempMariaDb } from '../server/temp-mariadb.ts';
import { withLoadProgress } from '../server/with-load-progress.ts';
import type { RestoreOptions } from '../../../backups/formats/format.ts';
import {
  findTableRanges,
  MIN_TABLE_BYTES,
  type DumpRanges,
  listSessionPieces,
  type SessionPiece,
} from './table-ranges.ts';
import type { MysqlText } from './read-mysqldump.ts';
import { exportMariaDb } from '../server/export-mariadb.ts';
import { findMySqlFor } from '../server/find-mariadb.ts';
import { mySqlAdvice } from '../../../backups/servers/install-advice.ts';
import { asWarning, joinCaveats } from '../../../backups/core/caveats.ts';
import { InconclusiveError } from '../../../backups/core/outcome.ts';
import { type RestoredBackup, RestoreFailed, type RestoredDatabase } from '../../../backups/core/restored.ts';
import { restoreOnMatchingServer } from '../../../backups/contents/matching-server.ts';
import { requireMatch, type ServerChoice } from '../../../backups/contents/server-choice.ts';

/** Default database for statements that do not specify one. */
const OWN_DATABASE = 'blackstart_scratch';
/** MariaDB ignores a value for a generated column and emits this warning. */
const GENERATED_VALUE = /^Warning \(Code 1906\): .* in table '(.*)' /gmu;

/** Writes the SQL to a file, piped through `change`. */
type TextWriter = (file: string, change: Transform) => Promise<MysqlText>;

/** Only a load in the dump's own order shows whether the dump is at fault, and in which line. */
class NeedsOwnOrder extends Error {}

/** Throws RestoreFailed if the backup is at fault, or InconclusiveError for a local problem. */
export function restoreMysqlText(
  write: TextWriter,
  context: BackupContext,
  options: RestoreOptions,
): Promise<RestoredBackup> {
  return restoreOnMatchingServer(context, { family: 'mysql', series: options.dumpedFrom?.series }, (choice) =>
    restoreOn(choice, write, context, options, 'by-table').catch((thrown: unknown) => {
      if (!(thrown instanceof NeedsOwnOrder)) throw thrown;
      return restoreOn(choice, write, context, options, 'in-order');
    }),
  );
}

async function restoreOn(
  choice: ServerChoice,
  write: TextWriter,
  context: BackupContext,
  { database, dumpedFrom }: RestoreOptions,
  order: 'by-table' | 'in-order',
): Promise<RestoredBackup> {
  const folder = createTemporaryFolder(context.scratchDir);
  let stop = async (): Promise<void> => rmSync(folder, { recursive: true, force: true });
  try {
    context.progress('starting a temporary server');
    const scratch = await startTempMariaDb(context, context.scratchDir, {
      image: choice.image,
      mysql: dumpedFrom?.name === 'MySQL' ? findMySqlFor(dumpedFrom.series, context) : null,
    });
    const removeFolder = stop;
    stop = async () => {
      await scratch.stop();
      await removeFolder();
    };
    const server = serverSeries(scratch.server);
    requireMatch(choice, dumpedFrom?.series == null || server === `${dumpedFrom.name} ${dumpedFrom.series}`);
    const file = join(folder, 'dump.sql');
    const text = await write(file, adaptDump(scratch.server));
    await prepareServer(scratch, text);
    context.progress('restoring into a temporary server');
    const byTable = order === 'by-table' ? await feedByTable(file, scratch, context) : null;
    const printed = byTable ?? (await feed(file, text, scratch, context));
    rmSync(file);
    const { database: inside, databases } = await listDatabases(scratch, database);
    const mysql = text.servers.find((one) => one.kind === 'MySQL' && isStandIn(scratch.server, one));
    const warnings = [...(mysql === undefined ? [] : findRefusedByMysql(printed)), ...text.encoding.warnings()];
    const gaps = await findMariaDbGaps(scratch, text.charset);
    return {
      query: (sql) => scratch.query(sql, inside),
      databases,
      stop,
      isIsolated: scratch.isIsolated,
      exported: exportMariaDb(scratch, context, { database: inside, isNamed: (await scratch.databases()).length > 1 }),
      detail: `into a temporary ${server} server`,
      ...joinCaveats([...warnings.map(asWarning), ...gaps]),
      ...(mysql === undefined ? {} : { note: describeSubstituteServer(scratch.server, mysql, text) }),
    };
  } catch (thrown) {
    await stop();
    throw thrown;
  }
}

async function prepareServer(scratch: TempMariaDb, text: MysqlText): Promise<void> {
  // The server rejects a view on another view if the underlying view's definer does not exist.
  await scratch.provideDefiners(text.definers);
  const databases = [OWN_DATABASE, ...text.expectedDatabases];
  await scratch.query(
    databases.map((name) => `CREATE DATABASE IF NOT EXISTS ${name} DEFAULT CHARACTER SET utf8mb4;`).join('\n'),
    'mysql',
  );
}

/** Like `feed`. Returns null, without loading anything, if the dump has no large table that can be loaded apart. */
async function feedByTable(file: string, scratch: TempMariaDb, context: BackupContext): Promise<string | null> {
  if (statSync(file).size < MIN_TABLE_BYTES) return null;
  const ranges = await findTableRanges(createReadStream(file, { highWaterMark: 1024 ** 2, signal: context.signal }));
  if (ranges === null) return null;
  const printed = await withLoadProgress(scratch, file, context, loadByTable(scratch, OWN_DATABASE, file, ranges));
  context.signal.throwIfAborted();
  if (printed === null) throw new NeedsOwnOrder();
  return printed;
}

/** Returns the client output, which consists of server warnings and can contain row data. */
async function feed(file: string, text: MysqlText, scratch: TempMariaDb, context: BackupContext): Promise<string> {
  const outcome = await withLoadProgress(scratch, file, context, scratch.feed({ file }, OWN_DATABASE));
  if (!outcome.ok)
    throw (
      mariaDbLaptopFault(outcome.stderr.text, scratch.log()) ??
      (await findServerEnded(scratch, context)) ??
      (await classifyRestoreError(mysqlMessageWithoutValues(mariaDbErrorLine(outcome)), file, text, scratch.server))
    );
  return outcome.stdout.text;
}

/** The client also fails if the server or its container was killed, which does not indicate a bad dump. */
async function findServerEnded(scratch: TempMariaDb, { signal }: BackupContext): Promise<InconclusiveError | null> {
  const answer = await scratch.query('SELECT 1', 'information_schema').catch(() => null);
  signal.throwIfAborted();
  return answer === null ? serverEnded('it no longer responds') : null;
}

const isStandIn = (laptop: MysqlServer, server: MysqlServer): boolean =>
  laptop.kind !== server.kind || (server !== MYSQL_8_OR_NEWER && laptop.version !== server.version);

export function describeSubstituteServer(
  laptop: MysqlServer,
  mysql: MysqlServer,
  { indexesOnExpressions: left }: MysqlText,
): string {
  const without =
    left === 0 || laptop.kind === 'MySQL'
      ? ''
      : ` It skipped ${pluralize(left, 'functional index', 'functional indexes')}.`;
  return `${serverSeries(laptop)} was used instead of ${serverSeries(mysql)}.${without}`;
}

function findRefusedByMysql(printed: string): string[] {
  const tables = new Set([...printed.matchAll(GENERATED_VALUE)].map(([, table = '']) => table));
  if (tables.size === 0) return [];
  return [
    `MySQL rejects this dump (error 3105) because it contains values for generated columns in ${listSome([...tables])}. Create the dump with MySQL's own mysqldump`,
  ];
}

/**
 * An error caused by a newer or different source server does not indicate a bad dump. Row syntax is the same on all
 * servers.
 */
async function classifyRestoreError(
  complaint: string,
  text: string,
  { servers, tables }: MysqlText,
  laptop: MysqlServer,
): Promise<Error> {
  if (tables === 0 && /^ERROR 1146 /u.test(complaint)) {
    return new InconclusiveError(
      'incomplete',
      `The dump contains rows but no table definitions (${complaint}). It can only be restored together with a schema dump. Test a dump created without --no-create-info.`,
    );
  }
  const foreign = servers.find((server) => !canRestoreDumpOf(laptop, server));
  if (foreign === undefined) return new RestoreFailed(complaint);
  const line = /^ERROR 1064 .*? at line (\d+)/u.exec(complaint)?.[1];
  if (line !== undefined && /^(?:INSERT|REPLACE)\b/u.test(await lineOf(text, Number(line))))
    return new RestoreFailed(complaint);
  const added = foreign.kind === 'MySQL' ? mySqlAdvice(serverSeries(foreign).slice('MySQL '.length)) : null;
  const advice = `Restore it on a machine with ${serverSeries(foreign)}${foreign.kind === laptop.kind ? ', or install that version here' : ''}.`;
  return new InconclusiveError(
    'server-missing',
    `The dump is from ${serverSeries(foreign)}, but this laptop only has ${serverSeries(laptop)}, which rejected part of it: ${complaint}. ${added ?? advice}`,
  );
}

async function lineOf(path: string, wanted: number): Promise<string> {
  let number = 0;
  for await (const line of createInterface({ input: createReadStream(path, 'latin1') })) {
    number += 1;
    if (number === wanted) return line.slice(0, 100);
  }
  return '';
}

/** Returns `databases` sorted largest first. `database` is the requested one, or the first by default. */
export async function listDatabases(
  scratch: TempMariaDb,
  wanted: string | undefined,
): Promise<{ database: string; databases: RestoredDatabase[] }> {
  const countTables = `SELECT count(*) FROM information_schema.tables WHERE table_schema = '${OWN_DATABASE}'`;
  const own = Number(await scratch.query(countTables, 'mysql')) > 0;
  const names = (await scratch.databases()).filter((name) => name !== OWN_DATABASE);
  if (wanted !== undefined && names.length > 0 && !names.includes(wanted))
    throw new RestoreFailed(`database ${wanted} was not found in the dump (available: ${names.join(', ')})`);
  if (own && names.length === 0) return { database: OWN_DATABASE, databases: [] };
  // A check without `database` uses the rows that are not assigned to a database.
  const databases = [...(own ? [OWN_DATABASE] : []), ...(await largestFirst(scratch, names))].map(
    (name): RestoredDatabase => ({
      name,
      role: name === OWN_DATABASE ? 'default' : 'application',
      query: (sql) => scratch.query(sql, name),
    }),
  );
  if (databases[0] === undefined) throw new RestoreFailed('the dump created no tables or databases', 'empty');
  return { database: wanted ?? databases[0].name, databases };
}

async function largestFirst(scratch: TempMariaDb, names: readonly string[]): Promise<string[]> {
  const sql =
    'SELECT table_schema FROM information_schema.tables GROUP BY 1 ORDER BY sum(table_rows) DESC, sum(data_length) DESC, 1';
  const filled = (await scratch.query(sql, 'mysql')).split('\n').filter((name) => names.includes(name));
  return [...new Set([...filled, ...names])];
}

const MAX_SESSIONS = 4;

async function* readPieces(file: string, pieces: readonly SessionPiece[]): AsyncGenerator<Buffer> {
  for (const piece of pieces) {
    if (Buffer.isBuffer(piece)) yield piece;
    else if (piece.end > piece.start) yield* createReadStream(file, { start: piece.start, end: piece.end - 1 });
  }
}

/**
 * Loads the large tables of a dump into a temporary server side by side, and builds their secondary indexes last.
 * Returns what the clients have printed, or null if one has failed. The server then has only a part of the dump.
 */
async function loadByTable(
  scratch: TempMariaDb,
  database: string,
  file: string,
  { rest, tables }: DumpRanges,
): Promise<string | null> {
  const printed: string[] = [];
  let hasFailed = false;
  const feed = async (stream: AsyncIterable<Buffer>): Promise<void> => {
    const { ok, stdout } = await scratch.feed({ stream }, database);
    printed.push(stdout.text);
    hasFailed ||= !ok;
  };
  await feed(readPieces(file, rest));
  const queue = tables.values();
  const work = async (): Promise<void> => {
    for (const table of queue) if (!hasFailed) await feed(readPieces(file, listSessionPieces(table)));
  };
  await Promise.all(Array.from({ length: Math.min(MAX_SESSIONS, availableParallelism() + 1) }, work));
  return hasFailed ? null : printed.join('');
}
