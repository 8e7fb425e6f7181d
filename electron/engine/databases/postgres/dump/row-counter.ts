/** Counts the rows that the statements of one database load. Anything that pg_dump does not write makes it inexact. */
import { sqlName } from '../../../../contract/quoting.ts';
import { type DumpedTable, DumpedTables } from '../../../backups/core/dumped-tables.ts';
import { findHeldRows } from '../../../backups/core/held-rows.ts';
import { createdExtension } from './dump-roles.ts';
import { RUNS_CODE } from './program-watch.ts';
import { MAX_TOKENS, type SqlToken, tokenizeSql } from './sql-words.ts';
import { isCreateTable, type Statement } from './statement.ts';

const NEWLINE = 0x0a;
const BACKSLASH = 0x5c;
const TAIL_BYTES = 8;
/** Enough for the placeholder of rows that are held on the target. */
const START_BYTES = 128;
/** In an archive, the rows include their end marker. */
const END_MARKER = /\n\\\.(\n*)$/u;
const NAME = String.raw`(?:"[^"]*"|[^\s"()])+`;
const INSERT = new RegExp(
  String.raw`^INSERT INTO (${NAME}) (?:\((?:"[^"]*"|[^")])*\) )?(?:OVERRIDING SYSTEM VALUE )?VALUES\s`,
  'u',
);
const INSERT_HEAD_BYTES = 8192;
const CHANGES_TABLES = /^(?:truncate|drop|rollback|alter (?:table|schema) .*(?:rename|set schema|inherit|detach))\b/u;
const INTERCEPTS_ROWS = /^create (?:or replace |constraint )*(?:trigger|rule) /u;

export class RowCounter {
  readonly tables = new DumpedTables();
  #hasTrigger = false;
  #isUtf8 = false;
  /** Undefined for a table that the dump does not create, such as that of an extension. */
  #filled: DumpedTable | undefined;
  #inserted = '';
  #start = '';
  #tail = '';

  statement(statement: Statement): void {
    const { head, words } = statement;
    if (isCreateTable(statement)) return this.#create(words);
    if (head.startsWith('set client_encoding ')) this.#isUtf8 = words.at(-1)?.value === 'UTF8';
    this.#hasTrigger ||= INTERCEPTS_ROWS.test(head);
    if (/^alter table .* attach partition /u.test(head)) {
      const partition = this.#find(after(words, 'attach').slice(1));
      if (partition !== undefined) partition.parent = this.#find(after(words, 'table'));
    }
    const isChange = this.tables.hasTables && (RUNS_CODE.test(head) || CHANGES_TABLES.test(head));
    // TimescaleDB stores many compressed rows in one.
    if (isChange || createdExtension(statement) === 'timescaledb') this.tables.isExact = false;
  }

  insert(sql: Buffer): void {
    const [start, name = ''] = INSERT.exec(sql.toString('latin1', 0, INSERT_HEAD_BYTES)) ?? [];
    const rows = start === undefined || this.#hasTrigger ? null : countTuples(sql, start.length);
    if (name !== this.#inserted) this.#filled = this.#find(tokenizeSql(name));
    this.#inserted = name;
    if (rows === null) this.tables.isExact = false;
    else this.#add(rows);
  }

  beginCopy({ text, words }: Statement): void {
    if (this.#hasTrigger || !/ FROM stdin;?\s*$/u.test(text)) this.tables.isExact = false;
    this.#filled = this.#find(words.slice(1));
    this.#inserted = '';
    this.#start = '';
    this.#tail = '\n';
  }

  rows(bytes: Buffer): void {
    if (this.#tail === '') return;
    this.#start += bytes.toString('latin1', 0, START_BYTES - this.#start.length);
    let lines = 0;
    for (let at = bytes.indexOf(NEWLINE); at >= 0; at = bytes.indexOf(NEWLINE, at + 1)) {
      lines += 1;
      let start = at;
      while (start > 0 && bytes[start - 1] === BACKSLASH) start -= 1;
      // An escaped line break is part of a value.
      if ((at - start) % 2 === 1 || (start === 0 && this.#tail.endsWith('\\'))) this.tables.isExact = false;
    }
    this.#add(lines);
    this.#tail = (this.#tail + bytes.subarray(-TAIL_BYTES).toString('latin1')).slice(-TAIL_BYTES);
  }

  endRows(): void {
    this.#add(-(END_MARKER.exec(this.#tail)?.[1]?.length ?? 0));
    // A placeholder has been counted as one row.
    this.#add((findHeldRows(this.#start)?.rows ?? 1) - 1);
    this.#start = '';
    this.#tail = '';
  }

  #add(rows: number): void {
    if (this.#filled !== undefined) this.#filled.rows += rows;
  }

  #create(words: readonly SqlToken[]): void {
    const outer = outsideParentheses(words);
    const { name, reference } = this.#readName(after(words, 'table'));
    const parents = outer.includes(' inherits ( ') ? after(words, 'inherits').slice(1) : null;
    const isUnusual = / as | partition of /u.test(outer) || words.length === MAX_TOKENS;
    if (isUnusual || (parents !== null && parents[3]?.value !== ')')) this.tables.isExact = false;
    const parent = parents === null ? undefined : this.#find(parents);
    this.tables.hasRepeatedTable ||= this.tables.isExact && this.tables.byReference.has(reference);
    this.tables.byReference.set(reference, { name, rows: 0, parent, isPartitioned: outer.includes(' partition by ') });
  }

  #find(words: readonly SqlToken[]): DumpedTable | undefined {
    return this.tables.byReference.get(this.#readName(words).reference);
  }

  /** A name without a schema depends on the search path, and one that is not ASCII on the encoding. */
  #readName(words: readonly SqlToken[]): { name: string; reference: string } {
    const start = words[0]?.raw === 'ONLY' ? 1 : 0;
    const [schema = '', dot, table = ''] = words
      .slice(start, start + 3)
      .map(({ value }) => Buffer.from(value, 'latin1').toString());
    if (dot !== '.' || (this.#isUtf8 ? /[\p{Cc}\ufffd]/u : /[^ -~]/u).test(schema + table)) this.tables.isExact = false;
    return {
      name: schema === 'public' ? table : `${schema}.${table}`,
      reference: `${sqlName(schema)}.${sqlName(table)}`,
    };
  }
}

const after = (words: readonly SqlToken[], keyword: string): SqlToken[] =>
  words.slice(words.findIndex(({ kind, value }) => kind === 'word' && value === keyword) + 1);

function outsideParentheses(words: readonly SqlToken[]): string {
  let depth = 0;
  let text = ' ';
  for (const { raw } of words) {
    if (depth === 0) text += `${raw.startsWith('"') ? '"' : raw.toLowerCase()} `;
    depth += Number(raw === '(') - Number(raw === ')');
  }
  return text;
}

/** Returns null unless the rest of the statement is a list of tuples with ordinary literals. */
function countTuples(sql: Buffer, start: number): number | null {
  let tuples = 0;
  let depth = 0;
  for (let at = start; at < sql.length; at += 1) {
    const character = String.fromCharCode(sql[at] ?? 0);
    if (character === '(') depth += 1;
    else if (character === ')') {
      depth -= 1;
      if (depth === 0) tuples += 1;
    } else if (character === "'") {
      at = sql.indexOf(0x27, at + 1);
      if (at < 0 || sql[at - 1] === BACKSLASH) return null;
    } else if (depth === 0 ? !', \t\r\n'.includes(character) : '$"/\n'.includes(character)) return null;
  }
  return tuples;
}
