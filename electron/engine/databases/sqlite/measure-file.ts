/** Measures a live SQLite database from a sample of its pages. They stay in memory. */
import { crc32 } from 'node:zlib';
import { extrapolate, keyRange, marksOf, unlessTooMany } from '../core/evidence.ts';
import {
  type DatabaseContent,
  exactly,
  type MeasuredObject,
  type MeasuredTable,
  type RowCount,
} from '../../backups/core/measured-content.ts';
import type { DatabaseFile, FileMeasuring, KeyedDigest } from '../measuring.ts';
import { readCell, readRecords, type Tree, walkTree, parseRecord } from './b-tree.ts';
import { openPages, type Pages } from './pages.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { datesOfValues, isTimeName, selectDateColumn } from '../../backups/contents/row-dates.ts';

const SAMPLED_PAGES = 32;
const HASHED_ROWS = 2_000;
const ATTEMPTS = 3;

interface SchemaEntry {
  type: string;
  name: string;
  table: string;
  root: number;
  sql: string;
}

/** A write to the file while it is read can mix two states. A later attempt is then more likely to be exact. */
export const measureFile: FileMeasuring['measure'] = async (file, digest) => {
  let result: DatabaseContent | { reason: string } = {
    reason: 'Its file is encrypted or corrupt, or kept changing while it was read.',
  };
  for (let attempt = 0; attempt < ATTEMPTS; attempt += 1) {
    const before = await file.stat('');
    if (before === null) break;
    if (before.size === 0) return { tables: [], objects: [] };
    try {
      const pages = await openPages(file, before.size);
      if (pages === null) return { reason: 'Its write-ahead log is too large to read. Run a checkpoint.' };
      const content = await measurePages(pages, (await lastWrite(file)) ?? 0, digest);
      if (pages.withoutLog !== undefined) await addUnloggedState(content.tables, pages.withoutLog);
      const writtenMs = await lastWrite(file);
      result = withTimes(content, writtenMs);
      // A log keeps its frames after a checkpoint has copied them.
      const isAhead =
        (writtenMs ?? 0) > before.changedBy || content.tables.some((one) => one.without_log !== undefined);
      const completeAt = pages.withoutLog !== undefined && isAhead ? undefined : before.changedBy;
      if ((await file.stat('-wal')) !== null)
        result.open_log = {
          file: pages.fileVersion,
          created_at: await file.createdAt?.('-wal'),
          complete_at: completeAt,
        };
    } catch (thrown) {
      if (!(thrown instanceof RangeError)) throw thrown;
    }
    if ((await file.stat(''))?.changedBy === before.changedBy) break;
  }
  return result;
};

/** Nothing is newer than the last write. A reader may create an empty log, which does not count. */
async function lastWrite(file: DatabaseFile): Promise<number | null> {
  const [log, main] = await Promise.all([file.stat('-wal'), file.stat('')]);
  return main && Math.max(main.changedBy, log !== null && log.size > 0 ? log.changedBy : 0);
}

function withTimes({ tables, objects }: DatabaseContent, at: number | null): DatabaseContent {
  if (at === null) return { tables, objects };
  return {
    tables: tables.map((table) => ({ ...table, created_by: at, existed: [{ at, share: 1 }] })),
    objects: objects?.map((object) => ({ ...object, created_by: at })),
  };
}

async function readSchema(pages: Pages): Promise<SchemaEntry[]> {
  const records = await readRecords(pages, 1, 5);
  return records.map(([type, name, table, root, sql]) => ({
    type: String(type),
    name: String(name),
    table: String(table),
    root: Number(root),
    sql: String(sql),
  }));
}

const sampleTree = (pages: Pages, root: number): Promise<Tree> =>
  walkTree(pages, root, pages.isComplete ? Infinity : SAMPLED_PAGES);

/** Returns 0 for an empty table. */
function rowidAt(pages: Pages, { leaves }: Tree, end: 0 | -1): number | undefined {
  const leaf = leaves.at(end);
  const offset = leaf?.cells.at(end);
  return leaf === undefined || offset === undefined ? 0 : readCell(leaf, offset, pages.usableBytes).rowid;
}

/** Records what a copy of the file without its log would have of each table that has grown since the last checkpoint. */
async function addUnloggedState(tables: readonly MeasuredTable[], pages: Pages): Promise<void> {
  try {
    const roots = new Map((await readSchema(pages)).map(({ type, name, root }) => [`${type} ${name}`, root]));
    for (const table of tables) {
      const root = roots.get(`table ${table.name}`);
      if (root === undefined || table.rows === null) continue;
      const tree = await sampleTree(pages, root);
      const state = { rows: countRows(tree), last_rowid: rowidAt(pages, tree, -1) };
      const hasMoreRows = table.rows.min > (state.rows.max ?? Infinity);
      if (hasMoreRows || (table.last_rowid ?? 0) > (state.last_rowid ?? 0)) table.without_log = state;
    }
  } catch (thrown) {
    // After a partial checkpoint, the file is only consistent together with its log.
    if (!(thrown instanceof RangeError)) throw thrown;
  }
}

async function measurePages(pages: Pages, writtenMs: number, digest: KeyedDigest): Promise<DatabaseContent> {
  const schema = await readSchema(pages);
  const sequences = schema.find(({ name }) => name === 'sqlite_sequence');
  const issued = sequences === undefined ? [] : await readRecords(pages, sequences.root, 2);
  const positions = new Map(issued.map(([name, position]) => [name, Number(position) || 0]));
  const virtual = new Set(schema.filter(({ type, root }) => type === 'table' && root === 0).map(({ name }) => name));
  const tables: MeasuredTable[] = [];
  const objects: MeasuredObject[] = [];
  for (const { type, name, table, root, sql } of schema.filter((entry) => !entry.name.startsWith('sqlite_'))) {
    if (type === 'index' || type === 'trigger') objects.push({ kind: type, name, table });
    else if (root === 0) objects.push({ kind: 'view', name });
    else if (isSearchIndex(name, virtual)) continue;
    else if (pages.isExhausted()) tables.push({ name, rows: null });
    else {
      const tree = await sampleTree(pages, root);
      const dates = readDates(pages, tree, sql, writtenMs);
      tables.push({ name, dates, ...measureTable(pages, tree, positions.get(name), digest) });
    }
  }
  return { tables, objects: unlessTooMany(objects) };
}

/** The rows of a full-text index are segments, whose number falls whenever they are merged. `measuring.ts` has the same rule. */
function isSearchIndex(name: string, virtual: ReadonlySet<string>): boolean {
  const owner = /^(.+)_(?:data|idx|segments|segdir)$/su.exec(name)?.[1];
  return owner !== undefined && virtual.has(owner);
}

function countRows({ leaves, leafCount, interiorRows }: Tree): RowCount {
  const counts = leaves.map(({ cells }) => cells.length);
  if (leafCount === leaves.length) return exactly(counts.reduce((sum, count) => sum + count, interiorRows));
  return extrapolate(
    counts.map((count) => count + Math.sign(interiorRows)),
    leafCount,
  );
}

function measureTable(
  pages: Pages,
  tree: Tree,
  position: number | undefined,
  digest: KeyedDigest,
): Omit<MeasuredTable, 'name'> {
  const { leaves } = tree;
  const hashes: number[] = [];
  // Of a sample, only the first leaf is the same in the next measurement.
  for (const leaf of tree.leafCount === leaves.length ? leaves : leaves.slice(0, 1)) {
    for (const offset of leaf.cells.slice(0, HASHED_ROWS - hashes.length))
      hashes.push(crc32(readCell(leaf, offset, pages.usableBytes).local));
  }
  const last = rowidAt(pages, tree, -1);
  // Without AUTOINCREMENT, an emptied table uses its rowids again.
  const keys = position === undefined || last === 0 ? undefined : keyRange(rowidAt(pages, tree, 0), last);
  return { rows: countRows(tree), position, keys, last_rowid: last, marks: marksOf(hashes, digest) };
}

const DATED_PAGES = 256;
const MAX_DEFINITION = 16_384;
const TOKEN = /--.*|\/\*[^]*?\*\/|(?:"[^"]*")+|(?:'[^']*')+|(?:`[^`]*`)+|\[[^\]]*\]|[\p{L}\w$]+|\S/gu;
const TIMESTAMP = /^(\d{4}-\d\d-\d\d)(?:[ T](\d\d:\d\d(?::\d\d)?)(?:\.\d+)? ?(Z|[+-]\d\d:\d\d)?)?$/u;

/** Returns the columns in the order of a record, which lacks the virtual ones. */
function listColumns(sql: string): { name: string; type: string }[] {
  const definitions: string[][] = [[]];
  let depth = 0;
  for (const token of sql.slice(0, MAX_DEFINITION).match(TOKEN) ?? []) {
    if (token === '(') depth += 1;
    else if (token === ')') depth -= 1;
    else if (depth !== 1 || /^(?:--|\/\*)/u.test(token)) continue;
    else if (token === ',') definitions.push([]);
    else definitions.at(-1)?.push(token);
  }
  return definitions
    .filter((words) => !/^(?:constraint|primary|unique|check|foreign)\b| as\b(?! stored)/iu.test(words.join(' ')))
    .map(([name = '', type = '']) => ({ name: name.replace(/^["'`[]|["'`\]]$/gu, ''), type }));
}

function toSeconds(value: string | number = 0): number {
  if (typeof value === 'number') return [value, value / 1e3, value / 1e6].find((one) => one >= 1e9 && one < 1e10) ?? 0;
  const [, day, time = '00:00', zone = 'Z'] = TIMESTAMP.exec(value) ?? [];
  return day === undefined ? 0 : Date.parse(`${day}T${time}${zone}`) / 1000;
}

/**
 * Reads the dates of a table's latest rows from its pages. It accepts the same values as a restore test.
 * @param sql The statement that creates the table.
 */
function readDates(pages: Pages, { leaves }: Tree, sql: string, nowMs: number): MeasuredTable['dates'] {
  const columns = listColumns(sql);
  const dated = columns.filter(({ name, type }) => /date|time/iu.test(type) || isTimeName(name));
  const column = selectDateColumn(dated.map(({ name }) => name));
  if (column === undefined) return undefined;
  const index = columns.findIndex(({ name }) => name === column);
  const decoder = new TextDecoder(pages.encoding);
  const values = leaves.slice(-DATED_PAGES).flatMap((leaf) =>
    leaf.cells.map((offset) => {
      const { rowid, local } = readCell(leaf, offset, pages.usableBytes);
      // A table without rowids stores its columns in another order.
      if (rowid === undefined) return 0;
      // The value may be on an overflow page, or the row may be older than the column.
      const record = attempt(() => parseRecord(local, index + 1, (text) => decoder.decode(text)));
      return toSeconds(record?.[index]);
    }),
  );
  return datesOfValues(column, values, nowMs / 1000);
}
