/**
 * Indexes journal entries by run and type, so the cost of a query is proportional to its result. The index stores only
 * positions, and events are always read from the journal.
 */
import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import { hash } from 'node:crypto';
import { mkdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import type { EntryRow, EntryTable } from './database.ts';
import { FIRST_ENTRY_PREV, readEntryLabel, type ChainPosition } from './event.ts';
import { INDEX_EVERY_ENTRIES, type EventFilter, type IndexFileName, type JournalIndex } from './journal.ts';
import { leafHash } from './merkle.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { VERSION } from '../../base/platform/version.ts';

/** Flat, ordered list of [first, last] sequence number pairs, one for each contiguous range. */
type Ranges = number[];

const Ranges = z.custom<Ranges>(
  (value) => Array.isArray(value) && value.length % 2 === 0 && value.every(Number.isSafeInteger),
);
const StoredRanges = z.array(z.tuple([z.string(), Ranges]));

interface Positions {
  /** Keyed by `runKey` and `typeKey`. */
  ranges: Map<string, Ranges>;
  last: ChainPosition;
  /** False once the hash chain is broken. No single hash then covers the journal, so it is not indexed. */
  isChained: boolean;
}

const runKey = (run: string): string => `run ${run}`;
const typeKey = (type: string): string => `type ${type}`;

/** These make up nearly all entries, and are always queried by run. A query by one of these types scans the journal. */
const FREQUENT_TYPES: ReadonlySet<string> = new Set([
  'step.intent',
  'step.process',
  'step.result',
  'step.done',
  'step.row-intent',
  'step.row-done',
]);
const isIndexedType = (type: string): boolean => !FREQUENT_TYPES.has(type);

export class EntryIndex implements JournalIndex {
  readonly #table: () => EntryTable;
  readonly #folder: IndexFolder;
  /** Loaded lazily. */
  #positions: Positions | null = null;
  /** Number of entries that the index file covers. */
  #savedSize = 0;
  /** True if some positions were loaded from the file and have not been verified against the journal. */
  #isFromFile = false;
  #isForged = false;

  constructor(dataDir: string, table: () => EntryTable) {
    this.#table = table;
    this.#folder = new IndexFolder(dataDir, (seq) => {
      const row = table().row(seq);
      return row === null ? null : leafHash(row.bytes);
    });
  }

  /** Returns the rows for the filter's run, or else its types, in order. Returns null if a full scan is required. */
  rows({ run, types = [], after = 0, until = Infinity }: EventFilter): IterableIterator<EntryRow> | null {
    if (run === undefined && (types.length === 0 || !types.every(isIndexedType))) return null;
    const { ranges, last, isChained } = this.#catchUp();
    if (!isChained) return null;
    const keys = run === undefined ? [...new Set(types)].map(typeKey) : [runKey(run)];
    const lists = keys.map((key) => ranges.get(key) ?? []);
    return readRanges(this.#table(), lists, after, Math.min(until, last.seq));
  }

  lastSeq(type: string): number | null {
    const { ranges, isChained } = this.#catchUp();
    return isChained ? (ranges.get(typeKey(type))?.at(-1) ?? null) : null;
  }

  read<T>(name: IndexFileName, schema: z.ZodType<T>): { size: number; content: T } | null {
    const file = this.#catchUp().isChained ? this.#folder.read(name, schema) : null;
    return file === null ? null : { size: file.covers.seq, content: file.content };
  }

  write(name: IndexFileName, size: number, content: unknown): void {
    if (this.#catchUp().isChained && !this.#isForged) this.#folder.write(name, size, content);
  }

  save(): void {
    if (this.#positions === null || this.#positions.last.seq - this.#savedSize < INDEX_EVERY_ENTRIES) return;
    const { ranges, last, isChained } = this.#positions;
    if (isChained && !this.#isForged) this.#folder.write('entries', last.seq, [...ranges]);
    this.#savedSize = last.seq;
  }

  hasFalseFile(): boolean {
    const file = this.#folder.read('entries', StoredRanges);
    if (file === null) return false;
    const made = noPositions();
    addNewEntries(made, this.#table(), file.covers.seq);
    return !isDeepStrictEqual(made.ranges, new Map(file.content));
  }

  /** See `Journal.checkIndex`. */
  check(): void {
    const used = this.#catchUp();
    if (this.#isFromFile) {
      const made = noPositions();
      addNewEntries(made, this.#table());
      this.#isForged = made.isChained && !isDeepStrictEqual(made.ranges, used.ranges);
      if (this.#isForged || !made.isChained) this.#folder.remove();
      this.#positions = made;
      this.#isFromFile = false;
    }
    // The flag is never cleared, because this process may have cached data that it read through the forged index.
    if (this.#isForged)
      throw new EngineError('bad', 'The audit log index did not match the audit log and was removed.', {
        hint: 'The data folder was modified. Run "blackstart audit-log verify", then restart Blackstart.',
      });
  }

  /** Deletes the index of a journal that is known to have been modified. */
  discard(): void {
    this.#folder.remove();
    this.#positions = null;
    this.#savedSize = 0;
    this.#isFromFile = false;
  }

  #catchUp(): Positions {
    this.#positions ??= this.#load();
    addNewEntries(this.#positions, this.#table());
    return this.#positions;
  }

  #load(): Positions {
    const file = this.#folder.read('entries', StoredRanges);
    if (file === null) return noPositions();
    this.#savedSize = file.covers.seq;
    this.#isFromFile = true;
    return { ranges: new Map(file.content), last: file.covers, isChained: true };
  }
}

function noPositions(): Positions {
  return { ranges: new Map(), last: { seq: 0, leaf: FIRST_ENTRY_PREV }, isChained: true };
}

function addNewEntries(positions: Positions, table: EntryTable, until?: number): void {
  if (!positions.isChained) return;
  for (const { seq, bytes } of table.rows(positions.last.seq, until)) {
    const label = readEntryLabel(bytes);
    if (label?.prev !== positions.last.leaf || seq !== positions.last.seq + 1) {
      positions.isChained = false;
      return;
    }
    if (label.run !== null) addPosition(positions.ranges, runKey(label.run), seq);
    if (isIndexedType(label.type)) addPosition(positions.ranges, typeKey(label.type), seq);
    positions.last = { seq, leaf: leafHash(bytes) };
  }
}

function addPosition(all: Map<string, Ranges>, key: string, seq: number): void {
  const ranges = all.get(key);
  if (ranges === undefined) all.set(key, [seq, seq]);
  else if (ranges.at(-1) === seq - 1) ranges[ranges.length - 1] = seq;
  else ranges.push(seq, seq);
}

/** Merges the lists lazily, so reading only the first row is cheap. */
function* readRanges(
  table: EntryTable,
  lists: readonly Ranges[],
  after: number,
  until: number,
): IterableIterator<EntryRow> {
  for (let done = after; done < until;) {
    let first = Infinity;
    let last = Infinity;
    for (const ranges of lists) {
      const at = findRangeAfter(ranges, done);
      const from = ranges[at] ?? Infinity;
      const to = ranges[at + 1] ?? Infinity;
      if (from < first) {
        first = from;
        last = to;
      }
    }
    if (first > until) return;
    yield* table.rows(Math.max(done, first - 1), Math.min(last, until));
    done = last;
  }
}

/** Returns the index of the first range that ends after `seq`, or the list's length if there is none. */
function findRangeAfter(ranges: Ranges, seq: number): number {
  let low = 0;
  let high = ranges.length / 2;
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if ((ranges[2 * middle + 1] ?? Infinity) > seq) high = middle;
    else low = middle + 1;
  }
  return 2 * low;
}

/** Increment the number whenever the format or meaning of a file changes between releases. */
const FORMAT = `blackstart/index/10 ${VERSION}`;
/** The first line is the hex SHA-256 of the rest of the file. */
const CHECKSUM_LINE_BYTES = 65;
/** A larger file would exceed the maximum string length. */
const LARGEST_FILE = 500 * 1024 * 1024;

const IndexFile = z.object({
  format: z.literal(FORMAT),
  name: z.string(),
  covers: z.object({ seq: z.int().positive(), leaf: z.string() }),
  content: z.unknown(),
});

/**
 * `index/` in the data folder caches data that is expensive to derive from the journal. A file is used only if it is
 * intact, has the current format and matches the current journal. It therefore needs no fsync or locking, and errors
 * are never passed to the caller.
 */
class IndexFolder {
  readonly #folder: string;
  readonly #leafAt: (seq: number) => string | null;

  /** @param leafAt returns the leaf hash of a journal entry, or null if it does not exist */
  constructor(dataDir: string, leafAt: (seq: number) => string | null) {
    this.#folder = join(dataDir, 'index');
    this.#leafAt = leafAt;
  }

  read<T>(name: IndexFileName, schema: z.ZodType<T>): { covers: ChainPosition; content: T } | null {
    return attempt(() => {
      const path = join(this.#folder, name);
      const found = statSync(path);
      if (!found.isFile() || found.size > LARGEST_FILE) return null;
      const bytes = readFileSync(path);
      const body = bytes.subarray(CHECKSUM_LINE_BYTES);
      if (bytes.toString('latin1', 0, CHECKSUM_LINE_BYTES) !== checksumLine(body)) return null;
      const file = IndexFile.parse(JSON.parse(body.toString('utf8')));
      // Entries are hash-chained, so the last leaf hash covers all of them.
      if (file.name !== name || this.#leafAt(file.covers.seq) !== file.covers.leaf) return null;
      return { covers: file.covers, content: schema.parse(file.content) };
    });
  }

  /** @param seq the last entry that `content` covers */
  write(name: IndexFileName, seq: number, content: unknown): void {
    // All processes use the same name, so crashes leave at most one file. The checksum detects concurrent writes.
    const temporary = join(this.#folder, `${name}.tmp`);
    try {
      if (!this.#isOwnDataFolder()) return;
      const body = Buffer.from(
        JSON.stringify({ format: FORMAT, name, covers: { seq, leaf: this.#leafAt(seq) }, content }),
      );
      attempt(() => mkdirSync(this.#folder, { mode: 0o700 }));
      rmSync(temporary, { force: true });
      writeFileSync(temporary, Buffer.concat([Buffer.from(checksumLine(body)), body]), { flag: 'wx', mode: 0o600 });
      renameSync(temporary, join(this.#folder, name));
    } catch {
      attempt(() => rmSync(temporary, { force: true })); // On a full disk, the journal needs the space.
    }
  }

  remove(): void {
    attempt(() => rmSync(this.#folder, { recursive: true, force: true }));
  }

  /** If root wrote files into another account's data folder, that account could not read or replace them. */
  #isOwnDataFolder(): boolean {
    return process.getuid === undefined || statSync(dirname(this.#folder)).uid === process.getuid();
  }
}

function checksumLine(body: Uint8Array): string {
  return `${hash('sha256', body, 'hex')}\n`;
}
