/**
 * Finds the rows of the large tables in a dump, as byte ranges that other sessions can load once the rest has been
 * loaded. No side effects.
 */
import { findHeldRows } from '../../../backups/core/held-rows.ts';
import { classifyStatement, type StatementKind } from './classify-statement.ts';
import { MysqlSplitter, type MysqlStatement } from './split-mysql.ts';

/** `end` is exclusive. */
export interface DumpRange {
  start: number;
  end: number;
}

/** Bytes of the dump, or a text of its own. */
export type SessionPiece = DumpRange | Buffer;

export interface TableRange {
  name: string;
  /** The SET and USE statements before the rows, without their delimiters. */
  session: readonly DumpRange[];
  rows: DumpRange;
  /** The size of the rows, of which an outline only has placeholders. */
  bytes: number;
  /** Statements for before and after the rows. They are empty unless the secondary indexes can be built last. */
  dropIndexes: Buffer;
  addIndexes: Buffer;
}

export interface DumpRanges {
  /** All other bytes, in their order. One session loads them first. */
  rest: DumpRange[];
  /** Largest first. */
  tables: TableRange[];
}

export const MIN_TABLE_BYTES = 4 * 1024 ** 2;
const HEAD_BYTES = 16_384;
/** These would act on a table that is still empty. */
const NEEDS_ROWS = /^(?:ALTER\s+TABLE\s[^]*\b(?:ADD|MODIFY)\b|CREATE\s+(?:\w+\s+)?INDEX\b|ANALYZE\b)/iu;
const TRIGGER_TABLE = /\bTRIGGER\s[^]*?\b(?:INSERT|UPDATE|DELETE)\s+ON\s+`?([^\s`.]+)`?\s+FOR\b/iu;
const INDEX = /^ {2}(KEY (`(?:[^`]|``)+`) \(.*?),?$/gmu;
const COUNTER = /^ {2}(`(?:[^`]|``)+`) .*\bAUTO_INCREMENT\b/mu;
/** A foreign key needs its index, and the other kinds would change their place in the table's definition. */
const KEEPS_INDEXES = /^ {2}(?:CONSTRAINT .* FOREIGN|FOREIGN|SPATIAL|FULLTEXT|VECTOR) KEY/mu;

interface FoundTable {
  name: string;
  definition: string;
  sessionLength: number;
  rows?: DumpRange;
  bytes: number;
  /** False if it has a trigger, or if its rows are not in one piece. */
  isMovable: boolean;
}

class TableFinder {
  readonly #tables = new Map<string, FoundTable>();
  readonly #session: DumpRange[] = [];
  readonly #triggered = new Set<FoundTable>();
  #database = '';
  #previous: StatementKind['kind'] = 'unknown';
  #filling: FoundTable | undefined;

  /** Returns false if the order of the dump's statements may matter. */
  see(statement: MysqlStatement): boolean {
    const found = classifyStatement(statement);
    const follows = this.#previous;
    this.#previous = found.kind;
    if (found.kind === 'rows') return this.#seeRows(found.name, statement, follows === 'rows');
    const { sql, at } = statement;
    const head = sql.toString('utf8', 0, HEAD_BYTES);
    const text = head.replace(/\/\*M?!\d*|\*\//gu, ' ').trim();
    if (found.kind === 'use') this.#database = found.name;
    if (found.kind === 'use' || (found.kind === 'of-session' && /^SET\b/iu.test(text)))
      this.#session.push({ start: at, end: at + sql.length });
    if (found.kind === 'table') {
      if (this.#find(found.name) !== undefined) return false;
      const table = { name: found.name, definition: sql.toString('latin1'), sessionLength: 0, bytes: 0 };
      this.#tables.set(this.#keyOf(found.name), { ...table, isMovable: found.keepsRows });
    }
    if (found.kind === 'object' && /^CREATE\b[^(]*?\sTRIGGER\s/iu.test(text)) {
      const table = this.#find(TRIGGER_TABLE.exec(text)?.[1] ?? '');

      if (table === undefined) return false;
      table.isMovable = false;
      this.#triggered.add(table);
    }
    return found.kind !== 'unknown' && !NEEDS_ROWS.test(text);
  }

  #seeRows(name: string, { sql, at, delimiter }: MysqlStatement, followsRows: boolean): boolean {
    const table = this.#find(name);
    // A trigger that fires during the load can write to any table.
    if (table === undefined || this.#triggered.has(table)) return false;
    const isContinued = followsRows && this.#filling === table;
    if (delimiter !== ';' || (table.rows !== undefined && !isContinued)) table.isMovable = false;
    if (table.rows === undefined) table.sessionLength = this.#session.length;
    table.rows = { start: table.rows?.start ?? at, end: at + sql.length + delimiter.length };
    table.bytes += findHeldRows(sql.toString('latin1', 0, HEAD_BYTES))?.bytes ?? sql.length;
    this.#filling = table;
    return true;
  }

  #keyOf(name: string): string {
    return JSON.stringify([this.#database, name]);
  }

  #find(name: string): FoundTable | undefined {
    return this.#tables.get(this.#keyOf(name));
  }

  listLarge(): TableRange[] {
    return [...this.#tables.values()].flatMap(({ name, definition, sessionLength, rows, bytes, isMovable }) =>
      rows === undefined || !isMovable || bytes < MIN_TABLE_BYTES
        ? []
        : { name, rows, bytes, session: this.#session.slice(0, sessionLength), ...deferIndexes(definition) },
    );
  }
}

/** Unique indexes stay, because they decide which rows are accepted. InnoDB needs a key that starts with the counter. */
function deferIndexes(definition: string): Pick<TableRange, 'dropIndexes' | 'addIndexes'> {
  const [, table] = /^CREATE TABLE (?:IF NOT EXISTS )?(`(?:[^`]|``)+`) \($/mu.exec(definition) ?? [];
  const isPlain = /^ {2}PRIMARY KEY /mu.test(definition) && /^\) ENGINE=InnoDB\b/mu.test(definition);
  const counter = COUNTER.exec(definition)?.[1];
  const all = table !== undefined && isPlain && !KEEPS_INDEXES.test(definition) ? [...definition.matchAll(INDEX)] : [];
  const indexes = all.filter(([, index = '', name]) => !index.startsWith(`KEY ${name} (${counter}`));
  const alter = (changes: string[]): Buffer =>
    Buffer.from(changes.length === 0 ? '' : `ALTER TABLE ${table} ${changes.join(', ')};\n`, 'latin1');
  return {
    dropIndexes: alter(indexes.map(([, , name]) => `DROP KEY ${name}`)),
    addIndexes: alter(indexes.map(([, index]) => `ADD ${index}`)),
  };
}

/**
 * Returns null if the dump has no large table, or must be loaded in its own order.
 * @throws RestoreFailed for a statement that no server accepts
 */
export async function findTableRanges(dump: AsyncIterable<Buffer>): Promise<DumpRanges | null> {
  const splitter = new MysqlSplitter();
  const finder = new TableFinder();
  let size = 0;
  for await (const chunk of dump) {
    size += chunk.length;
    if (!splitter.push(chunk).every((statement) => finder.see(statement))) return null;
  }
  if (!splitter.end().every((statement) => finder.see(statement))) return null;
  const tables = finder.listLarge().sort((a, b) => a.rows.start - b.rows.start);
  if (tables.length === 0 || tables.some(({ rows }) => rows.end > size)) return null;
  const starts = [0, ...tables.map(({ rows }) => rows.end)];
  const rest = starts.map((start, index) => ({ start, end: tables[index]?.rows.start ?? size }));
  return { rest, tables: tables.toSorted((a, b) => b.bytes - a.bytes) };
}

/** Returns the input of the session that loads a table. */
export function listSessionPieces({ session, dropIndexes, rows, addIndexes }: TableRange): SessionPiece[] {
  const settings = session.flatMap((setting) => [setting, Buffer.from('\n;\n')]);
  return [...settings, dropIndexes, rows, Buffer.from('\nCOMMIT;\n'), addIndexes];
}
