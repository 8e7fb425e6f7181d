/** `mysqldump`: SQL text of mysqldump or mariadb-dump, as it is or compressed, restored into a scratch MariaDB. */
import { createReadStream, rmSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { mariaDbLaptopFault } from '../../../examine/laptop-faults.ts';
import { adaptDump } from '../../contents/mariadb/adapt-dump.ts';
import {
  serverSeries,
  parseServerVersion,
  canRestoreDumpOf,
  type MysqlServer,
} from '../../contents/mariadb/mysql-server.ts';
import { mariaDbComplaint, startScratchMariaDb, type ScratchMariaDb } from '../../contents/mariadb/scratch-mariadb.ts';
import { withLoadProgress } from '../../contents/mariadb/with-load-progress.ts';
import { type ProbeContext, InconclusiveError } from '../../../examine/probe.ts';
import { mysqlMessageWithoutValues } from '../../../examine/without-values.ts';
import { createTemporaryFolder } from '../../../../base/tool/temporary-folder.ts';
import { levelProven, levelUnprovable, type LevelResult } from '../../levels/ladder.ts';
import type { StatedBackupTime } from '../../copies/made-at.ts';
import { readMysqlDump, type DumpPart, type MysqlReading } from './read-mysqldump.ts';
import { intactByCompression, readOrDescribeFault } from '../../layers/read-compressed.ts';
import {
  type BackupInspection,
  type RestoredBackup,
  type ServerVersion,
  RestoreFailed,
  notListed,
  type FileFormat,
  originBy,
} from '../../format.ts';
import { faultCutOff, faultDamaged, faultEmpty, type FoundFault } from '../../fault.ts';
import { MYSQL_TABLES } from '../../contents/content.ts';

/** Takes what names no database itself. */
const OWN_DATABASE = 'blackstart_scratch';

export const mysqldump: FileFormat = {
  title: ({ text, series }) => `${text.includes('MariaDB') ? 'MariaDB' : 'MySQL'} ${series} dump`,
  marks: { bytes: /^(?:-- (?:MySQL|MariaDB|phpMyAdmin SQL) [dD]ump|\/\*M?!\d{5}|CREATE TABLE [^;]*?\) ENGINE=)/mu },
  mayHoldDatabases: true,
  origin: originBy(/^-- Server version:?\s+([\w.-]+)/mu),
  content: MYSQL_TABLES,
  /** Reads it all once: a cut or a damage shows before a server is started for it. */
  async inspect(path, context): Promise<BackupInspection> {
    const reading = await readOrDescribeFault(() => readMysqlDump(path, null, context), context.signal);
    if ('fault' in reading) return notListed(reading);
    const madeAt = timeOf(reading.parts);
    const fault = faultOf(reading);
    if (fault !== null) return { ...notListed(fault), ...madeAt };
    return {
      dumpedFrom: dumpedFrom(reading),
      listed: listedBy(reading),
      intact: intactByCompression(reading, 'plain SQL carries no checksum'),
      ...madeAt,
    };
  },

  async restore(path, context, { database }): Promise<RestoredBackup> {
    const folder = createTemporaryFolder(context.scratchDir);
    let stop = async (): Promise<void> => rmSync(folder, { recursive: true, force: true });
    try {
      context.progress('starting a scratch server');
      const scratch = await startScratchMariaDb(context, context.scratchDir);
      const removeFolder = stop;
      stop = async () => {
        await scratch.stop();
        await removeFolder();
      };
      await feed(path, join(folder, 'dump.sql'), scratch, context);
      const inside = await chooseDatabase(scratch, database, context);
      return {
        query: (sql) => scratch.query(sql, inside),
        stop,
        detail: `into a scratch ${serverSeries(scratch.server)}`,
      };
    } catch (thrown) {
      await stop();
      throw thrown;
    }
  },
};

function dumpedFrom({ parts }: MysqlReading): ServerVersion {
  const [server] = parts.flatMap((part) => (part.server === null ? [] : parseServerVersion(part.server)));
  if (server === undefined) return { name: 'MariaDB', series: null };
  return { name: server.kind, series: serverSeries(server).slice(server.kind.length + 1) };
}

function listedBy({ parts, tables, inserts }: MysqlReading): LevelResult {
  const content = `${tables} tables, ${inserts === 0 ? 'no row' : `${inserts} statements with rows`}`;
  if (parts.length > 0)
    return levelProven(
      'reading to the end',
      `${content}, and the line with which ${parts[0]?.hasComments === true ? 'mysqldump' : 'the program'} ends a dump`,
    );
  return {
    ...levelUnprovable('reading to the end', `${content}, but nothing in it marks the end of the dump`),
    warning:
      'Nothing in the file marks the end of the dump, so a missing part would not be noticed. Make dumps with mysqldump, without --compact',
  };
}

/** A file is as old as its oldest part. */
function timeOf(parts: readonly DumpPart[]): { madeAt?: StatedBackupTime } {
  const times = parts.flatMap(({ finishedAt }) => finishedAt ?? []);
  return times.length === 0 ? {} : { madeAt: { at: Math.min(...times), by: 'the last line of the dump', local: true } };
}

async function feed(path: string, text: string, scratch: ScratchMariaDb, context: ProbeContext): Promise<void> {
  const reading = await readMysqlDump(path, text, context, adaptDump(scratch.server));
  // a view of a view is refused while the account behind the first one is missing
  await scratch.provideDefiners(reading.definers);
  await scratch.query(`CREATE DATABASE ${OWN_DATABASE} DEFAULT CHARACTER SET utf8mb4`, 'mysql');
  context.progress('restoring into a scratch server');
  const outcome = await withLoadProgress(scratch, text, context, scratch.feed({ file: text }, OWN_DATABASE));
  if (!outcome.ok)
    throw (
      mariaDbLaptopFault(outcome.stderr.text, scratch.log()) ??
      (await refusal(mysqlMessageWithoutValues(mariaDbComplaint(outcome)), text, reading, scratch.server))
    );
  rmSync(text);
}

/** What a server cannot know, because the dump comes from a newer or another one, says nothing about the dump. Rows are written the same for all. */
async function refusal(
  complaint: string,
  text: string,
  { parts, tables }: MysqlReading,
  laptop: MysqlServer,
): Promise<Error> {
  if (tables === 0 && /^ERROR 1146 /u.test(complaint)) {
    return new InconclusiveError(
      'incomplete',
      `The dump contains only rows, without their tables (${complaint}). It can only be restored together with a dump of the tables. Check a dump that was made without --no-create-info.`,
    );
  }
  const foreign = parts
    .flatMap(({ server }) => (server === null ? [] : parseServerVersion(server)))
    .find((server) => !canRestoreDumpOf(laptop, server));
  if (foreign === undefined) return new RestoreFailed(complaint);
  const line = /^ERROR 1064 .*? at line (\d+)/u.exec(complaint)?.[1];
  if (line !== undefined && /^(?:INSERT|REPLACE)\b/u.test(await lineOf(text, Number(line))))
    return new RestoreFailed(complaint);
  return new InconclusiveError(
    'server-missing',
    `The dump comes from ${serverSeries(foreign)}, but this laptop only has ${serverSeries(laptop)}, which refused a part of it: ${complaint}. Restore it on a machine with ${serverSeries(foreign)}${foreign.kind === laptop.kind ? ', or install that version here' : ''}.`,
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

/** @param wanted the check's `database`; without it the one that the dump made or filled, if there is only one */
async function chooseDatabase(
  scratch: ScratchMariaDb,
  wanted: string | undefined,
  { observer }: ProbeContext,
): Promise<string> {
  const countTables = `SELECT count(*) FROM information_schema.tables WHERE table_schema = '${OWN_DATABASE}'`;
  const own = Number(await scratch.query(countTables, 'mysql')) > 0;
  const names = (await scratch.databases()).filter((name) => name !== OWN_DATABASE);
  if (wanted !== undefined && names.includes(wanted)) return wanted;
  if (wanted !== undefined && names.length > 0)
    throw new RestoreFailed(`the dump has no database ${wanted}, only ${names.join(', ')}`);
  if (own) return OWN_DATABASE;
  const chosen = observer?.chooseDatabase?.(await largestFirst(scratch, names));
  if (chosen !== undefined) return chosen;
  if (names.length > 1)
    throw new InconclusiveError(
      'refused',
      `The dump contains several databases (${names.join(', ')}). Name one of them in the check, with \`database\`.`,
    );
  const [only] = names;
  if (only === undefined) throw new RestoreFailed('it created no table and no database', 'empty');
  return only;
}

async function largestFirst(scratch: ScratchMariaDb, names: readonly string[]): Promise<string[]> {
  const sql =
    'SELECT table_schema FROM information_schema.tables GROUP BY 1 ORDER BY sum(table_rows) DESC, sum(data_length) DESC, 1';
  return (await scratch.query(sql, 'mysql')).split('\n').filter((name) => names.includes(name));
}

/** What a reader to the end can hold against the dump; null when nothing. */
function faultOf({ parts, tables, inserts, message, endsInside }: MysqlReading): FoundFault | null {
  const isWhole = parts.length > 0 && parts.every(({ complete }) => complete);
  if (message !== null && !isWhole)
    return faultCutOff(`the dump is cut off: mysqldump stopped, and says why in line ${message.line}: ${message.text}`);
  if (parts.length === 0 && tables === 0 && inserts === 0)
    return faultDamaged('the file is not a dump of mysqldump or mariadb-dump: its first lines are different');
  const cut = parts.findIndex(({ complete }) => !complete);
  const which = parts.length === 1 ? 'the dump' : `part ${cut + 1} of the ${parts.length} dumps in this file`;
  if (cut >= 0)
    return faultCutOff(
      `${which} is cut off: the ${parts[cut]?.hasComments === true ? 'line' : 'statements'} with which mysqldump ends a dump ${parts[cut]?.hasComments === true ? 'is' : 'are'} missing`,
    );
  if (endsInside) return faultCutOff('the dump is cut off: what follows its last line ends inside a statement');
  if (message !== null)
    return faultDamaged(
      `the dump is damaged: line ${message.line} is a message of mysqldump, not SQL (${message.text}). Delete that line, and make dumps without \`2>&1\``,
    );
  if (tables === 0 && inserts === 0) return faultEmpty('the dump is empty: it has no table and no row');
  return null;
}
