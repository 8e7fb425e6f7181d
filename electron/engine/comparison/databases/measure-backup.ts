/** Measures one database of a backup while a restore test has it open. */
import { statSync } from 'node:fs';
import { z } from 'zod';
import type { CountedTable } from '../../../contract/restore-test.ts';
import type { DataItem } from '../../../contract/snapshot.ts';
import { nonEmptyLines } from '../../base/files/characters.ts';
import { type RestoredQuery, toDisplayName } from '../../backups/contents/count-tables.ts';
import type { SqlDialect } from '../../backups/contents/sql-dialects.ts';
import type { OpenedContent } from '../../backups/core/context.ts';
import { QueryFailed, type RestoredContent, type RestoredDatabase } from '../../backups/core/restored.ts';
import { FORMATS } from '../../detection/formats/registry.ts';
import { parseTextSample } from '../../databases/core/evidence.ts';
import { exactly, type MeasuredTable } from '../../backups/core/measured-content.ts';
import type { DatabaseEngine } from '../../databases/engine.ts';
import { engineOfFormat } from '../../databases/registry.ts';
import type { BackupPeriod } from '../occasion.ts';
import { shortDigest } from '../short-digest.ts';
import { type MeasuredDatabases, unmeasuredDatabase, withinLimits } from './measured.ts';
import { type DumpSummary, filledDatabases, UNNAMED } from '../../backups/core/dump-summary.ts';

type Item = Pick<DataItem, 'id' | 'name' | 'is_whole_server'>;

interface Source {
  opened: OpenedContent;
  restored: RestoredContent;
  engine: DatabaseEngine;
  database: string;
  key: Buffer | undefined;
}

interface BackupOptions {
  /** The name in the backup. A backup of a single database is used whatever its name. */
  database?: string;
  /** The baseline's key. Without it, no texts are sampled. */
  key?: Buffer | undefined;
}

type TableQueries = [MeasuredTable, string][];

const TABLES_PER_QUERY = 50;

/** Returns no entry if the content has no such database. */
export async function measureBackupDatabase(
  opened: OpenedContent,
  item: Item,
  stated: BackupPeriod,
  { database = item.name, key }: BackupOptions = {},
): Promise<MeasuredDatabases> {
  const { restored, dump } = opened;
  const engine = engineOfFormat(opened.engine);
  if (engine === undefined) return [];
  if (restored?.unproven?.isPartial === true) return [unmeasuredDatabase(item, restored.unproven.message)];
  const { dialect } = FORMATS[opened.engine].content;
  const measure = async (): Promise<MeasuredTable[] | null | 'unknown'> => {
    if (engine.measuring.isOpaque) return [];
    if (restored === null) return dump === undefined ? 'unknown' : measureDump(dump, engine, item, database);
    const source = { opened, restored, engine, database, key };
    return dialect === undefined ? measureWithoutSql(source, item) : measureWithSql(source, dialect);
  };
  try {
    const tables = await measure();
    if (tables === null) return [];
    if (tables === 'unknown') return [unmeasuredDatabase(item, 'The backup was not restored on this laptop.')];
    if ((restored ?? dump)?.hasGrants === false) for (const table of tables) table.has_grants = false;
    const { id, name } = item;
    const period = withExactEnd(stated, opened);
    const content = { tables, file_without_log: restored?.versionWithoutLog };
    return [
      withinLimits({ kind: 'database', item: id, name, engine: engine.id, at: period.endedMs, period, ...content }),
    ];
  } catch (thrown) {
    if (!(thrown instanceof QueryFailed)) throw thrown;
    return [unmeasuredDatabase(item, 'The tables of the restored backup could not be counted.')];
  }
}

/** A dump states its time in whole seconds. The time of its file is more exact, unless that is a later copy. */
function withExactEnd(period: BackupPeriod, { input }: OpenedContent): BackupPeriod {
  if (input === null || period.endedMs % 1000 !== 0) return period;
  const file = typeof input === 'string' ? statSync(input, { throwIfNoEntry: false }) : input;
  const delay = (file?.mtimeMs ?? 0) - period.endedMs;
  return delay > 0 && delay < 2000 ? { ...period, endedMs: period.endedMs + Math.min(delay, 999) } : period;
}

function selectDatabase({ restored, database }: Source): Pick<RestoredDatabase, 'name' | 'query'> | undefined {
  const { databases = [], query } = restored;
  if (databases.length === 0) return { name: database, query };
  const named = databases.find(({ name }) => name === database);
  return named ?? databases.find(({ role }) => role === 'default' || databases.length === 1);
}

/** Returns the counts that the restore test has for one database, by display name. */
function knownCounts({ counts }: OpenedContent, database: string): Map<string, CountedTable[]> {
  const isFirst = (counts?.databases[0]?.name ?? database) === database;
  const part = isFirst ? undefined : toDisplayName(database);
  const own = (counts?.tables ?? []).filter((table) => table.part === part);
  return Map.groupBy(own, ({ name }) => name);
}

const latestOf = (newest: CountedTable['newest'] | undefined): Partial<MeasuredTable> =>
  newest == null ? {} : { latest_date: Date.parse(newest.at), latest_column: newest.column };

const parseName = (json = ''): string => z.string().parse(JSON.parse(json));

async function measureWithSql(source: Source, dialect: SqlDialect): Promise<MeasuredTable[] | null> {
  const selected = selectDatabase(source);
  if (selected === undefined) return null;
  const listing = (await source.engine.measuring.listRestored?.(selected.query)) ?? '';
  const known = knownCounts(source.opened, selected.name);
  const uncounted: TableQueries = [];
  const withRowid: TableQueries = [];
  const withText: TableQueries = [];
  const tables = nonEmptyLines(listing).map((line) => {
    const [name, reference, position = '', textQuery = '""', rowidQuery = '""'] = line.split('\t');
    const table: MeasuredTable = { name: parseName(name), rows: null };
    if (/^-?\d+$/u.test(position)) table.position = Number(position);
    const [counted, namesake] = known.get(toDisplayName(parseName(reference))) ?? [];
    if (counted === undefined || namesake !== undefined)
      uncounted.push([table, `SELECT count(*) FROM ${dialect.quote(parseName(reference))}`]);
    else table.rows = exactly(counted.rows);
    if (namesake === undefined) Object.assign(table, latestOf(counted?.newest));
    if (parseName(rowidQuery) !== '') withRowid.push([table, parseName(rowidQuery)]);
    if (parseName(textQuery) !== '') withText.push([table, parseName(textQuery)]);
    return table;
  });
  for await (const [table, count] of askEach(uncounted, selected.query)) table.rows = exactly(Number(count));
  for await (const [table, rowid] of askEach(withRowid, selected.query)) table.last_rowid = Number(rowid) || 0;
  if (source.key !== undefined) await sampleTexts(withText, selected.query, source.key);
  return tables;
}

async function sampleTexts(tables: TableQueries, query: RestoredQuery, key: Buffer): Promise<void> {
  try {
    for await (const [table, sample] of askEach(tables, query))
      table.texts = parseTextSample(sample, (value) => shortDigest(key, value));
  } catch (thrown) {
    // A server in FIPS mode has no MD5. The counts are still valid.
    if (!(thrown instanceof QueryFailed)) throw thrown;
  }
}

/** Yields the single value that each table's query returns. */
async function* askEach(
  tables: TableQueries,
  query: RestoredQuery,
): AsyncGenerator<[MeasuredTable, string | undefined]> {
  for (let first = 0; first < tables.length; first += TABLES_PER_QUERY) {
    const batch = tables.slice(first, first + TABLES_PER_QUERY);
    const answer = await query(`SELECT ${batch.map(([, sql]) => `(${sql})`).join(', ')}`);
    const values = answer.split('\t');
    for (const [index, [table]] of batch.entries()) yield [table, values[index]];
  }
}

async function measureWithoutSql(source: Source, item: Item): Promise<MeasuredTable[] | null> {
  const { opened, restored, engine, database } = source;
  const counted = [...(opened.counts?.tables ?? [])];
  if (opened.counts === undefined) {
    const copy = { query: restored.query, files: undefined, madeMs: opened.madeMs, now: opened.madeMs };
    await FORMATS[opened.engine].content.count(copy, (table) => counted.push(table));
  }
  const all: MeasuredTable[] = [];
  for (const { name, rows, newest } of counted) {
    const expiring = (await engine.measuring.countExpiring?.(restored.query, name)) ?? 0;
    all.push({ name, rows: exactly(rows - expiring), ...latestOf(newest) });
  }
  return selectByPrefix(all, engine, item, database);
}

/** Uses the rows that were counted while the dump was read. */
function measureDump(
  dump: DumpSummary,
  engine: DatabaseEngine,
  item: Item,
  database: string,
): MeasuredTable[] | null | 'unknown' {
  const filled = filledDatabases(dump);
  const fallback = filled.find((name) => name === UNNAMED || filled.length === 1);
  const counted = dump.databases.get(database) ?? dump.databases.get(fallback ?? database);
  if (counted === undefined) return null;
  if (!counted.isExact) return 'unknown';
  const all = counted.leaves().map(({ name, rows }) => ({ name, rows: rows === null ? null : exactly(rows) }));
  return selectByPrefix(all, engine, item, database);
}

/** Without SQL, the name of a table starts with that of its database. */
function selectByPrefix(
  all: readonly MeasuredTable[],
  engine: DatabaseEngine,
  item: Item,
  database: string,
): MeasuredTable[] | null {
  const byDatabase = new Map<string, MeasuredTable[]>();
  for (const { name, ...content } of all) {
    const split = item.is_whole_server === true ? undefined : engine.splitTableName?.(name);
    const tables = byDatabase.get(split?.database ?? database) ?? [];
    tables.push({ name: split?.table ?? name, ...content });
    byDatabase.set(split?.database ?? database, tables);
  }
  return byDatabase.size <= 1 ? [...byDatabase.values()].flat() : (byDatabase.get(database) ?? null);
}
