/** Measures a live SQLite database from a sample of its pages. They stay in memory. */
import { crc32 } from 'node:zlib';
import { extrapolate, keyRange, marksOf, unlessTooMany } from '../core/evidence.ts';
import {
  type DatabaseContent,
  exactly,
  type MeasuredObject,
  type MeasuredTable,
  type RowCount,
} from '../core/measured-content.ts';
import type { DatabaseFile, FileMeasuring, KeyedDigest } from '../measuring.ts';
import { readCell, readRecords, type Tree, walkTree } from './b-tree.ts';
import { openPages, type Pages } from './pages.ts';

const SAMPLED_PAGES = 32;
const HASHED_ROWS = 2_000;
const ATTEMPTS = 3;

interface SchemaEntry {
  type: string;
  name: string;
  table: string;
  root: number;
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
      result = await withTimes(await measurePages(pages, digest), file);
    } catch (thrown) {
      if (!(thrown instanceof RangeError)) throw thrown;
    }
    if ((await file.stat(''))?.changedBy === before.changedBy) break;
  }
  return result;
};

/** Nothing is newer than the last write. A reader may create an empty log, which does not count. */
async function withTimes({ tables, objects }: DatabaseContent, file: DatabaseFile): Promise<DatabaseContent> {
  const [log, main] = await Promise.all([file.stat('-wal'), file.stat('')]);
  if (main === null) return { tables, objects };
  const at = Math.max(main.changedBy, log !== null && log.size > 0 ? log.changedBy : 0);
  return {
    tables: tables.map((table) => ({ ...table, created_by: at, existed: [{ at, share: 1 }] })),
    objects: objects?.map((object) => ({ ...object, created_by: at })),
  };
}

async function measurePages(pages: Pages, digest: KeyedDigest): Promise<DatabaseContent> {
  const records = await readRecords(pages, 1, 4);
  const schema = records.map(([type, name, table, root]): SchemaEntry => ({
    type: String(type),
    name: String(name),
    table: String(table),
    root: Number(root),
  }));
  const sequences = schema.find(({ name }) => name === 'sqlite_sequence');
  const issued = sequences === undefined ? [] : await readRecords(pages, sequences.root, 2);
  const positions = new Map(issued.map(([name, position]) => [name, Number(position) || 0]));
  const virtual = new Set(schema.filter(({ type, root }) => type === 'table' && root === 0).map(({ name }) => name));
  const tables: MeasuredTable[] = [];
  const objects: MeasuredObject[] = [];
  for (const { type, name, table, root } of schema.filter((entry) => !entry.name.startsWith('sqlite_'))) {
    if (type === 'index' || type === 'trigger') objects.push({ kind: type, name, table });
    else if (root === 0) objects.push({ kind: 'view', name });
    else if (!isSearchIndex(name, virtual))
      tables.push({ name, ...(await measureTable(pages, root, positions.get(name), digest)) });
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

async function measureTable(
  pages: Pages,
  root: number,
  position: number | undefined,
  digest: KeyedDigest,
): Promise<Omit<MeasuredTable, 'name'>> {
  if (pages.isExhausted()) return { rows: null };
  const tree = await walkTree(pages, root, pages.isComplete ? Infinity : SAMPLED_PAGES);
  const { leaves } = tree;
  const hashes: number[] = [];
  // Of a sample, only the first leaf is the same in the next measurement.
  for (const leaf of tree.leafCount === leaves.length ? leaves : leaves.slice(0, 1)) {
    for (const offset of leaf.cells.slice(0, HASHED_ROWS - hashes.length))
      hashes.push(crc32(readCell(leaf, offset, pages.usableBytes).local));
  }
  const rowidAt = (end: 0 | -1): number | undefined => {
    const leaf = leaves.at(end);
    const offset = leaf?.cells.at(end);
    return leaf === undefined || offset === undefined ? undefined : readCell(leaf, offset, pages.usableBytes).rowid;
  };
  // Without AUTOINCREMENT, an emptied table uses its rowids again.
  const keys = position === undefined ? undefined : keyRange(rowidAt(0), rowidAt(-1));
  return { rows: countRows(tree), position, keys, marks: marksOf(hashes, digest) };
}
