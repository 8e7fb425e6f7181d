/** Converts a pg_dump archive (`-Fc`, `-Fd`, `-Ft`) into a sequence of statements and rows, in pg_restore's order. */
import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { sqlName } from '../../../../contract/quoting.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import { HELD_MARK } from '../../../backups/core/held-rows.ts';
import { ArchiveBytes } from './archive-bytes.ts';
import { customBlocks, folderBlocks, tarBlocks, type ArchiveBlock } from './archive-blocks.ts';
import { readArchiveContents, type ArchiveEntry } from './archive-contents.ts';
import { LATEST_ARCHIVE_MINOR, OLDEST_ARCHIVE_MINOR, readArchiveHead, type ArchiveHead } from './archive-head.ts';
import { readArchiveTail } from './archive-tail.ts';
import { CorruptDump, majorVersion, UnknownLayout, type DumpItem, type DumpItems } from './dump-item.ts';
import { SharedTables } from './shared-tables.ts';
import { SqlSplitter } from './split-sql.ts';

export interface Archive {
  format: 'custom' | 'directory' | 'tar';
  head: ArchiveHead;
  entries: readonly ArchiveEntry[];
  /** Reads every block in full. Throws CorruptDump if data is missing or corrupt. */
  items: DumpItems;
  /** Number of unexpected bytes after the last block. Set once `items` is exhausted. */
  extraBytes?: number;
  /** True if the blocks stay on the target. See `outlineArchive`. */
  isOutline?: boolean;
}

interface Contents {
  head: ArchiveHead;
  entries: ArchiveEntry[];
  /** Length of the table of contents in bytes. */
  length: number;
}

/** The session settings that pg_restore applies before a restore. */
const SETTINGS = [
  'check_function_bodies = false',
  'xmloption = content',
  'client_min_messages = warning',
  'row_security = off',
];
/** Database-level entries are skipped, because the database already exists on the temporary server. */
const DATABASE_ENTRY = /^DATABASE\b/u;
/** These depend on all other privileges and data, so pg_restore runs them last. */
const LAST = new Set(['MATERIALIZED VIEW DATA', 'EVENT TRIGGER']);

/**
 * Returns null if the input is not a pg_dump archive.
 * @param content The decompressed file content, or null for a directory.
 * @param jobs Number of parallel readers. Must be 1 unless `content` is the raw file.
 */
export async function openArchive(
  path: string,
  content: AsyncIterable<Buffer> | null,
  context: BackupContext,
  jobs = 1,
): Promise<Archive | null> {
  if (content === null) return openFolder(path, context, jobs);
  const bytes = new ArchiveBytes(content);
  const found = await readContents(bytes);
  if (found === null) return (await bytes.peek(262)).toString('latin1', 257) === 'ustar' ? openTar(bytes) : null;
  const { head, entries, length } = found;
  if ((await bytes.peek(HELD_MARK.length)).toString('latin1') === HELD_MARK) {
    const definitions = entries.map((entry) => ({ ...entry, hasData: false }));
    return { format: 'custom', head, entries, items: readItems(head, definitions, Readable.from([])), isOutline: true };
  }
  const blocks = async function* (): AsyncGenerator<ArchiveBlock> {
    yield* customBlocks(bytes, head, entries, context);
    archive.extraBytes = await readArchiveTail(bytes, entries, length);
  };
  const furtherPasses = Array.from({ length: jobs - 1 }, () => readBlocksAgain(path, context));
  const archive: Archive = {
    format: 'custom',
    head,
    entries,
    items: readItems(head, entries, blocks(), furtherPasses),
  };
  return archive;
}

/** Returns the table of contents of a custom archive, with a mark in place of the blocks. Returns null if `start` lacks it. */
export async function outlineArchive(start: Buffer): Promise<Buffer | null> {
  const bytes = new ArchiveBytes(Readable.from([start]));
  const found = await readContents(bytes).catch(() => null);
  return found === null ? null : Buffer.concat([start.subarray(0, bytes.position), Buffer.from(HELD_MARK)]);
}

async function* readBlocksAgain(path: string, context: BackupContext): AsyncGenerator<ArchiveBlock> {
  const file = createReadStream(path, { highWaterMark: 1024 * 1024, signal: context.signal });
  try {
    const bytes = new ArchiveBytes(file);
    const found = await readContents(bytes);
    if (found !== null) yield* customBlocks(bytes, found.head, found.entries, context);
  } finally {
    file.destroy();
  }
}

async function openFolder(path: string, context: BackupContext, jobs: number): Promise<Archive | null> {
  const toc = join(path, 'toc.dat');
  if ((await stat(toc).catch(() => null))?.isFile() !== true) return null;
  const found = await readContentsFile(createReadStream(toc));
  if (found === null) return null;
  const { head, entries } = found;
  const blocks = (): AsyncIterable<ArchiveBlock> => folderBlocks(path, head, entries, context);
  return {
    format: 'directory',
    head,
    entries,
    items: readItems(head, entries, blocks(), Array.from({ length: jobs - 1 }, blocks)),
  };
}

/** The table of contents is the first member, so a single pass is enough. */
async function openTar(bytes: ArchiveBytes): Promise<Archive | null> {
  const found: Contents[] = [];
  const blocks = tarBlocks(bytes.rest(), async (toc) => {
    const contents = await readContentsFile(toc);
    if (contents === null)
      throw new CorruptDump('the file is a tar archive but not a pg_dump archive: toc.dat does not start with PGDMP');
    found.push(contents);
    return contents.entries;
  });
  const first = await blocks.next();
  return found[0] === undefined ? null : tarArchive(found[0], first, blocks);
}

function tarArchive(
  { head, entries }: Contents,
  first: IteratorResult<ArchiveBlock, void>,
  rest: AsyncGenerator<ArchiveBlock>,
): Archive {
  const blocks = async function* (): AsyncGenerator<ArchiveBlock> {
    if (first.done !== true) yield first.value;
    yield* rest;
  };
  return { format: 'tar', head, entries, items: readItems(head, entries, blocks()) };
}

async function readContentsFile(chunks: AsyncIterable<Buffer>): Promise<Contents | null> {
  return readContents(new ArchiveBytes(chunks));
}

/**
 * Throws UnknownLayout if the archive is intact but its layout does not match its declared version. It is then unclear
 * which pg_restore can read it.
 */
async function readContents(bytes: ArchiveBytes): Promise<Contents | null> {
  try {
    const head = await readArchiveHead(bytes);
    const start = bytes.position;
    const found =
      head === null ? null : { head, entries: await readArchiveContents(bytes, head), length: bytes.position - start };
    bytes.forget();
    return found;
  } catch (thrown) {
    if (!(thrown instanceof CorruptDump)) throw thrown;
    for (
      let layout = LATEST_ARCHIVE_MINOR, next = bytes.again();
      layout >= OLDEST_ARCHIVE_MINOR;
      layout -= 1, next = next.again()
    ) {
      if (await isLaidOutAs(next, layout))
        throw new UnknownLayout(
          'The archive version in the dump header does not match its table of contents. Restore the dump with pg_restore from the PostgreSQL installation that created it.',
        );
    }
    throw thrown;
  }
}

async function isLaidOutAs(bytes: ArchiveBytes, layout: number): Promise<boolean> {
  try {
    const head = await readArchiveHead(bytes, layout);
    return head !== null && head.madeAt !== null && (await readArchiveContents(bytes, head)).length > 0;
  } catch (thrown) {
    if (thrown instanceof CorruptDump) return false;
    throw thrown;
  }
}

/**
 * Yields statements in table of contents order. Each data block is yielded when it is read, after all entries that
 * precede it.
 */
async function* readItems(
  head: ArchiveHead,
  entries: readonly ArchiveEntry[],
  blocks: AsyncIterable<ArchiveBlock>,
  furtherPasses: AsyncIterable<ArchiveBlock>[] = [],
): AsyncGenerator<readonly DumpItem[]> {
  const major = majorVersion(head.server ?? '');
  if (major !== null) yield [{ type: 'written-by', major }];
  yield SETTINGS.map((setting) => ({ type: 'statement', sql: Buffer.from(`SET ${setting}`), at: 'the header' }));
  const statements = new ArchiveStatements(head, entries);
  const places = new Map(entries.map((entry, place) => [entry, place]));
  const open = new Set(entries.filter(({ hasData }) => hasData));
  const openObjects = largeObjectsOf(entries);
  const shared = new SharedTables(furtherPasses.length === 0 ? [] : entries);
  let passed = 0;
  for await (const block of blocks) {
    yield* statements.upTo(places.get(block.entry) ?? 0);
    open.delete(block.entry);
    if (block.oid !== null) openObjects.delete(block.oid);
    passed += 1;
    const isOwn = !shared.has(block) || shared.take(passed);
    if (shared.has(block) && furtherPasses.length > 0)
      yield [{ type: 'readers', readers: furtherPasses.splice(0).map((pass) => readTables(shared.takeFrom(pass))) }];
    if (isOwn) yield* readBlock(block, statements);
    else await block.skip?.();
  }
  const [missing] = [...open].filter(({ type }) => type !== 'BLOBS');
  if (missing !== undefined)
    throw new CorruptDump(`the dump is truncated: the data of ${missing.name} is missing`, 'cut-off');
  const [oid] = openObjects;
  if (oid !== undefined) throw new CorruptDump(`the dump is truncated: large object ${oid} is missing`, 'cut-off');
  yield* statements.upTo(entries.length);
  yield* statements.last();
}

/**
 * Returns the large objects that must have data. Old archives do not list them, and `pg_upgrade` archives contain no
 * data.
 */
function largeObjectsOf(entries: readonly ArchiveEntry[]): Set<number> {
  if (!entries.some(({ type, hasData }) => type === 'BLOBS' && hasData)) return new Set();
  const lists = entries.map(({ type, name, sql }) =>
    type === 'BLOB' ? name : type === 'BLOB METADATA' ? sql.toString() : '',
  );
  return new Set(lists.flatMap((list) => list.match(/\d+/gu) ?? []).map(Number));
}

async function* readTables(blocks: AsyncIterable<ArchiveBlock>): DumpItems {
  for await (const { entry, data } of blocks) {
    yield [{ type: 'copy', sql: entry.copy, at: describeEntry(entry) }];
    for await (const bytes of data) yield [{ type: 'rows', bytes }];
    yield [{ type: 'rows-end' }];
  }
}

async function* readBlock(
  { entry, oid, data }: ArchiveBlock,
  statements: ArchiveStatements,
): AsyncGenerator<readonly DumpItem[]> {
  if (oid === null && entry.copy.length === 0) {
    // The dump was created with --inserts.
    const splitter = new SqlSplitter({ escapes: statements.escapes });
    for await (const chunk of data) yield asItems(splitter.push(chunk), entry);
    yield asItems(splitter.end(), entry);
    return;
  }
  const at = describeEntry(entry);
  yield statements.settingsOf(entry);
  yield [
    oid === null
      ? { type: 'copy', sql: entry.copy, at }
      : { type: 'large-object', oid, create: statements.makesObjectsWithData, at },
  ];
  for await (const bytes of data) yield [{ type: 'rows', bytes }];
  yield [{ type: 'rows-end' }];
}

function asItems(pieces: ReturnType<SqlSplitter['push']>, entry: ArchiveEntry): DumpItem[] {
  return pieces.flatMap((piece) =>
    piece.type === 'statement' ? [{ type: 'statement', sql: piece.sql, at: describeEntry(entry) }] : [],
  );
}

class ArchiveStatements {
  /** True if string literals use backslash escapes, as on old servers. */
  escapes = false;
  /** Archives before version 1.12 have no entries for individual large objects. */
  readonly makesObjectsWithData: boolean;
  readonly #entries: readonly ArchiveEntry[];
  readonly #last: DumpItem[] = [];
  /** Old archives use unqualified object names. */
  readonly #needsSchema: boolean;
  readonly #set = new Map<string, string>();
  #next = 0;

  constructor(head: ArchiveHead, entries: readonly ArchiveEntry[]) {
    this.#entries = entries;
    this.makesObjectsWithData = head.version < 12 && !entries.some(({ type }) => type === 'BLOB');
    this.#needsSchema = !entries.some(({ type }) => type === 'SEARCHPATH') && head.version < 14;
  }

  *upTo(place: number): Generator<readonly DumpItem[]> {
    for (; this.#next < place; this.#next += 1) {
      const entry = this.#entries[this.#next];
      if (
        entry === undefined ||
        DATABASE_ENTRY.test(entry.type) ||
        (DATABASE_ENTRY.test(entry.name) && ['COMMENT', 'ACL', 'SECURITY LABEL'].includes(entry.type))
      )
        continue;
      const items = [...this.settingsOf(entry), ...this.#statementsOf(entry)];
      if (LAST.has(entry.type)) this.#last.push(...items);
      else yield items;
    }
  }

  *last(): Generator<readonly DumpItem[]> {
    yield this.#last;
  }

  settingsOf(entry: ArchiveEntry): DumpItem[] {
    const at = describeEntry(entry);
    return [
      ...(this.#needsSchema && (entry.schema ?? '') !== ''
        ? this.#change('search_path', `${sqlName(entry.schema ?? '')}, pg_catalog`, at)
        : []),
      ...(entry.tablespace === null
        ? []
        : this.#change('default_tablespace', entry.tablespace === '' ? "''" : sqlName(entry.tablespace), at)),
      ...((entry.accessMethod ?? '') === ''
        ? []
        : this.#change('default_table_access_method', sqlName(entry.accessMethod ?? ''), at)),
    ];
  }

  #change(name: string, value: string, at: string): DumpItem[] {
    const before = this.#set.get(name) ?? (name === 'default_tablespace' ? "''" : '"heap"');
    this.#set.set(name, value);
    return before === value ? [] : [{ type: 'statement', sql: Buffer.from(`SET ${name} = ${value}`, 'latin1'), at }];
  }

  #statementsOf(entry: ArchiveEntry): DumpItem[] {
    if (entry.type === 'BLOB METADATA')
      return [{ type: 'statement', sql: Buffer.from(makeObjects(entry.sql.toString())), at: describeEntry(entry) }];
    if (entry.type === 'STDSTRINGS') this.escapes = entry.sql.includes("'off'");
    if (entry.sql.length === 0) return [];
    const splitter = new SqlSplitter({ escapes: this.escapes });
    return [...asItems(splitter.push(entry.sql), entry), ...asItems(splitter.end(), entry)];
  }
}

/** Returns a description such as "the table data pages". */
function describeEntry({ type, name }: ArchiveEntry): string {
  return `the ${type.toLowerCase()} ${name}`;
}

/** The entry lists one large object OID per line. */
function makeObjects(list: string): string {
  return `SELECT pg_catalog.count(pg_catalog.lo_create(oid)) FROM pg_catalog.unnest('{${list.trim().split(/\s+/u).join(',')}}'::pg_catalog.oid[]) AS listed(oid)`;
}
