/** The journal's SQLite database. It must contain exactly one table with exactly this schema. */
import { EngineError } from '../../../contract/errors.ts';
import Database from 'better-sqlite3';
import { z } from 'zod';

const CREATE_ENTRY_TABLE = 'CREATE TABLE entry(seq INTEGER PRIMARY KEY, bytes BLOB NOT NULL) STRICT';
/** `BSJ1` in ASCII, which identifies the database in `file` output or a hex editor. */
const APPLICATION_ID = 0x42534a31;

const SchemaRow = z.object({ type: z.string(), name: z.string(), sql: z.string().nullable() });
const EntryRow = z.object({ seq: z.number(), bytes: z.instanceof(Buffer) });
const CheckpointRow = z.object({ busy: z.number(), log: z.number(), checkpointed: z.number() });

export type EntryRow = z.infer<typeof EntryRow>;

/** Rows per page. Paging keeps memory use constant and avoids holding a cursor open during a scan. */
const PAGE_ROWS = 512;

export class EntryTable {
  readonly #db: Database.Database;
  readonly #insert: Database.Statement<[number, Uint8Array]> | null;
  readonly #page: Database.Statement<[number, number, number]>;
  /** Prepared statements, cached by the number of needles. */
  readonly #pagesContaining = new Map<number, Database.Statement<(number | Uint8Array)[]>>();

  private constructor(db: Database.Database, writable: boolean) {
    this.#db = db;
    this.#insert = writable ? db.prepare<[number, Uint8Array]>('INSERT INTO entry(seq, bytes) VALUES (?, ?)') : null;
    this.#page = db.prepare<[number, number, number]>(
      'SELECT seq, bytes FROM entry WHERE seq > ? AND seq <= ? ORDER BY seq LIMIT ?',
    );
  }

  /**
   * Creates the file if it is missing.
   * @throws EngineError `refused` if the database contains anything other than the entry table
   */
  static open(path: string): EntryTable {
    const db = new Database(path);
    try {
      db.pragma('trusted_schema = OFF');
      if (readSchema(db, path).length === 0) createTable(db);
      requireOurTable(db, path);
      db.pragma('journal_mode = WAL');
      db.pragma('synchronous = FULL');
      db.pragma('fullfsync = ON'); // On macOS, a plain fsync does not flush the drive's cache.
      return new EntryTable(db, true);
    } catch (thrown) {
      db.close();
      throw thrown;
    }
  }

  /** Never blocks a writer and never checkpoints the WAL. */
  static openForReading(path: string): EntryTable {
    const db = new Database(path, { readonly: true, fileMustExist: true });
    try {
      db.pragma('trusted_schema = OFF');
      requireOurTable(db, path);
      return new EntryTable(db, false);
    } catch (thrown) {
      db.close();
      throw thrown;
    }
  }

  /** Inserts all rows in one transaction, which is durable on return. */
  insertAll(entries: readonly { event: { seq: number }; bytes: Uint8Array }[]): void {
    const insert = this.#insert;
    if (insert === null) throw new Error('The journal is open read-only.');
    this.#db.transaction(() => {
      for (const { event, bytes } of entries) insert.run(event.seq, bytes);
    })();
  }

  /**
   * Yields the rows following `after` in order. They are fetched in pages, so other statements can run during
   * iteration.
   */
  *rows(after = 0, until = Number.MAX_SAFE_INTEGER): IterableIterator<EntryRow> {
    yield* inPages(after, (from) => this.#page.all(from, until, PAGE_ROWS));
  }

  /** Yields rows that contain any of the needles. This is a prefilter: the caller must check the parsed event. */
  *rowsContaining(needles: readonly string[], after = 0, until = Number.MAX_SAFE_INTEGER): IterableIterator<EntryRow> {
    const bytes = needles.map((needle) => Buffer.from(needle));
    const containing =
      this.#pagesContaining.get(bytes.length) ??
      this.#db.prepare<(number | Uint8Array)[]>(
        `SELECT seq, bytes FROM entry WHERE seq > ? AND seq <= ? AND (${bytes.map(() => 'instr(bytes, ?) > 0').join(' OR ')}) ORDER BY seq LIMIT ?`,
      );
    this.#pagesContaining.set(bytes.length, containing);
    yield* inPages(after, (from) => containing.all(from, until, ...bytes, PAGE_ROWS));
  }

  row(seq: number): EntryRow | null {
    const row = this.#page.all(seq - 1, seq, 1).map((found) => EntryRow.parse(found))[0];
    return row?.seq === seq ? row : null;
  }

  /**
   * Checkpoints the WAL into the database file and fsyncs it. After a failed fsync, the kernel may mark lost pages as
   * clean, so only rewriting the data makes it durable. Returns false if a reader prevents a full checkpoint.
   */
  rewriteDurably(): boolean {
    const [row] = z.array(CheckpointRow).parse(this.#db.pragma('wal_checkpoint(PASSIVE)'));
    return row !== undefined && row.busy === 0 && row.log === row.checkpointed;
  }

  close(): void {
    this.#db.close();
  }
}

function* inPages(after: number, readPage: (after: number) => unknown[]): IterableIterator<EntryRow> {
  for (let from = after; ;) {
    const page = readPage(from).map((row) => EntryRow.parse(row));
    yield* page;
    const last = page.at(-1);
    if (last === undefined || page.length < PAGE_ROWS) return;
    from = last.seq;
  }
}

function createTable(db: Database.Database): void {
  db.pragma(`application_id = ${APPLICATION_ID}`);
  db.exec(CREATE_ENTRY_TABLE);
}

function readSchema(db: Database.Database, path: string): z.infer<typeof SchemaRow>[] {
  try {
    return z.array(SchemaRow).parse(db.prepare('SELECT type, name, sql FROM sqlite_schema').all());
  } catch (cause) {
    if (cause instanceof Database.SqliteError && /^SQLITE_(?:NOTADB|CORRUPT|ERROR)/u.test(cause.code)) {
      throw new EngineError('refused', `${path} is not a valid audit log: it cannot be read as a database.`, {
        hint: 'Run "blackstart audit-log verify". Do not modify the data folder, because it is evidence.',
        cause,
      });
    }
    throw cause;
  }
}

function requireOurTable(db: Database.Database, path: string): void {
  const schema = readSchema(db, path);
  const foreign = schema.filter(
    (row) => row.sql !== CREATE_ENTRY_TABLE || row.type !== 'table' || row.name !== 'entry',
  );
  if (foreign.length === 0 && schema.length === 1) return;
  const names = foreign.map((row) => `${row.type} ${row.name}`).join(', ');
  throw new EngineError(
    'refused',
    `${path} was modified by another program: ${names === '' ? 'the audit log table is missing' : `it contains ${names}`}. Blackstart will not use this file.`,
    {
      hint: 'Run "blackstart audit-log verify". Do not modify the data folder, because it is evidence.',
    },
  );
}
