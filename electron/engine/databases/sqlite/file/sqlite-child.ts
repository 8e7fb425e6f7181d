/**
 * Child process that opens an untrusted SQLite file for each request on stdin. It always works on a copy, because
 * opening a WAL-mode database creates files next to it. No other backup or readiness module imports better-sqlite3.
 */
import { createReadStream, renameSync, statSync, writeFileSync } from 'node:fs';
import Database from 'better-sqlite3';
import { z } from 'zod';
import { sqlName } from '../../../../contract/quoting.ts';
import { errorMessage } from '../../../../contract/error-message.ts';
import { SQLITE_HASH } from './sqlite-rows.ts';
import { FaultError } from '../../../backups/core/fault.ts';
import { readSqliteText } from './read-sqlite-text.ts';
import type { TextStatement } from './split-sqlite-text.ts';
import { type SqliteResponse, SqliteRequest } from './sqlite-protocol.ts';

/** The SQLite storage classes. */
const Row = z.array(z.union([z.null(), z.bigint(), z.number(), z.string(), z.instanceof(Buffer)]));
const Lines = z.array(z.string());
const ANSWER_CHARACTERS = 16 * 1024 * 1024;

function answer(question: SqliteRequest): SqliteResponse {
  if (question.ask === 'text') return answerOfText(question.path, question.into);
  if (question.ask === 'replay') return { said: 'replayed', whole: replayLogs(question.path, question.logs) };
  if (question.ask === 'table') return { said: 'rows', text: String(copyTable(question)) };
  const database = new Database(question.path, { fileMustExist: true });
  try {
    database.pragma('trusted_schema = OFF');
    database.pragma('cell_size_check = ON');
    switch (question.ask) {
      case 'list':
        return list(database);
      case 'integrity':
        return { said: 'integrity', ...examine(database) };
      case 'query':
        return { said: 'rows', text: query(database, question.sql) };
    }
  } finally {
    database.close();
  }
}

function copyTable({ path, table, into }: Extract<SqliteRequest, { ask: 'table' }>): number {
  const database = new Database(into);
  try {
    database.exec('PRAGMA trusted_schema = OFF; PRAGMA foreign_keys = OFF; PRAGMA ignore_check_constraints = ON');
    database.prepare('ATTACH ? AS backup').run(path);
    const lines = (sql: string): string[] => Lines.parse(database.prepare(sql).pluck().all(table));
    const create = (type: string): void => {
      const sql = `SELECT sql FROM backup.sqlite_schema WHERE tbl_name = ? AND type = '${type}' AND sql IS NOT NULL`;
      for (const statement of lines(sql)) database.prepare(statement).run();
    };
    const columns = lines("SELECT name FROM pragma_table_xinfo(?, 'backup') WHERE hidden = 0").map(sqlName).join(', ');
    create('table');
    const insert = `INSERT INTO main.${sqlName(table)} (${columns}) SELECT ${columns} FROM backup.${sqlName(table)}`;
    const { changes } = database.prepare(insert).run();
    create('index');
    return changes;
  } finally {
    database.close();
  }
}

function answerOfText(path: string, into: string | null): SqliteResponse {
  try {
    return { said: 'text', ...(into === null ? { tables: readSqliteText(path), notes: [] } : loadText(path, into)) };
  } catch (thrown) {
    if (!(thrown instanceof FaultError)) throw thrown;
    return { said: 'bad-text', fault: thrown.fault === 'cut-off' ? 'cut-off' : 'damaged', detail: thrown.detail };
  }
}

function loadText(path: string, into: string): { tables: number; notes: string[] } {
  // Unsafe mode is required to write the shadow tables of a virtual table.
  const database = new Database(into).unsafeMode(true);
  try {
    const settings = ['trusted_schema', 'foreign_keys', 'synchronous'].map((name) => `PRAGMA ${name} = OFF;`);
    database.exec(`${settings.join('')} PRAGMA ignore_check_constraints = ON; BEGIN`);
    const notes: string[] = [];
    const tables = readSqliteText(path, (statement) => notes.push(...runStatement(database, statement)));
    database.exec('COMMIT');
    return { tables, notes };
  } finally {
    database.close();
  }
}

/** SQLite creates these internal tables on demand. */
const OF_OWN_TABLES =
  /^(?:DELETE FROM|INSERT INTO|CREATE TABLE(?: IF NOT EXISTS)?) ["']?sqlite_(?:sequence|stat\d)\b/iu;

/**
 * `prepare` rejects input with more than one statement, so only the validated statement can run. Returns notes for the
 * user.
 */
function runStatement(database: Database.Database, statement: TextStatement): string[] {
  const { sql, line } = statement;
  try {
    database.prepare(sql).run();
    return [];
  } catch (thrown) {
    const code = thrown instanceof Database.SqliteError ? thrown.code : '';
    if (/^SQLITE_(?:FULL|IOERR|NOMEM|TOOBIG|CANTOPEN)/u.test(code)) throw thrown;
    if (OF_OWN_TABLES.test(sql)) return [];
    const text = errorMessage(thrown);
    // The rest of the message can contain row data.
    const cause = /^SQLITE_CONSTRAINT_(?:UNIQUE|PRIMARYKEY|NOTNULL)$/u.test(code)
      ? text
      : text.replace(/^near .*: (?=syntax error$)/su, '').replace(/\s*["':].*$/su, '');
    // The sqlite3 shell accepts double-quoted strings and invalid UTF-8, but this library does not.
    if (!isMissing(thrown) && statement.isUtf8 && !text.endsWith('string literal in single-quotes?'))
      throw new FaultError(`SQLite rejected the statement on line ${line}: ${cause}`);
    if (!/^CREATE\s+(?:UNIQUE\s+)?INDEX\b/iu.test(sql)) throw new Error(`line ${line}: ${cause}`, { cause: thrown });
    return [`the index on line ${line} could not be created: ${cause}; only the source application can create it`];
  }
}

const WAL_HEADER_BYTES = 32;
const FRAME_HEADER_BYTES = 24;
const Checkpoint = z.tuple([z.object({ checkpointed: z.int() })]);

/** SQLite silently stops at the first WAL frame with a bad checksum, so this compares frame counts. */
function replayLogs(path: string, logs: readonly string[]): number {
  for (const [index, log] of logs.entries()) {
    const { size } = statSync(log);
    renameSync(log, `${path}-wal`);
    const database = new Database(path, { fileMustExist: true });
    try {
      const [{ checkpointed }] = Checkpoint.parse(database.pragma('wal_checkpoint(FULL)'));
      const frameBytes = FRAME_HEADER_BYTES + z.int().parse(database.pragma('page_size', { simple: true }));
      if (WAL_HEADER_BYTES + checkpointed * frameBytes !== size) return index;
    } finally {
      database.close();
    }
  }
  return logs.length;
}

function countOf(database: Database.Database, rows: string, ...values: string[]): number {
  const statement = database.prepare(`SELECT count(*) FROM ${rows}`).pluck();
  return z.int().parse(statement.get(...values));
}

function tablesOf(database: Database.Database): string[] {
  const sql = "SELECT name FROM sqlite_schema WHERE type = 'table' AND sql NOT LIKE 'CREATE VIRTUAL %'";
  return Lines.parse(database.prepare(sql).pluck().all());
}

function list(database: Database.Database): SqliteResponse {
  const tables = countOf(database, "sqlite_schema WHERE type = 'table' AND name NOT LIKE 'sqlite_%'");
  const pragma = (name: string): number => z.int().parse(database.pragma(name, { simple: true }));
  return { said: 'list', tables, pages: pragma('page_count'), page_size: pragma('page_size') };
}

/**
 * Returns file corruption as `problems` and data inconsistencies as `notes`. Data rules are the application's concern:
 * SQLite does not enforce foreign keys by default, and it keeps rows that violate a constraint added later. The source
 * database has the same inconsistencies.
 */
function examine(database: Database.Database): { problems: string[]; notes: string[] } {
  database.pragma('ignore_check_constraints = ON');
  const { lines, notes } = integrity(database);
  const isOfData = (line: string): boolean => /^(?:NULL|TEXT|NUMERIC|non-[A-Z]+) value in /u.test(line);
  return {
    problems: lines.filter((line) => !isOfData(line)),
    notes: [...notes, ...lines.filter(isOfData).slice(0, 1), ...orphans(database)],
  };
}

/**
 * Falls back to per-table checks if the full check cannot run, because an index can use an application-defined
 * collation or function.
 */
function integrity(database: Database.Database): { lines: string[]; notes: string[] } {
  // One result row can contain a heading followed by many lines.
  const check = (pragma: string): string[] =>
    Lines.parse(database.prepare(`PRAGMA ${pragma}`).pluck().all())
      .flatMap((line) => line.split('\n'))
      .filter((line) => line !== 'ok' && !line.startsWith('***'));
  try {
    return { lines: check('integrity_check(20)'), notes: [] };
  } catch (thrown) {
    if (!isMissing(thrown)) throw thrown;
  }
  const notes: string[] = [];
  const lines = tablesOf(database).flatMap((table) => {
    const name = sqlName(table);
    const ways = [
      () => check(`integrity_check(${name})`),
      () => check(`quick_check(${name})`),
      () => (database.prepare(`SELECT count(*) FROM ${name} NOT INDEXED`).get(), []),
    ];
    for (const [index, way] of ways.entries()) {
      try {
        return way();
      } catch (thrown) {
        if (!isMissing(thrown)) throw thrown;
        if (index === 0)
          notes.push(
            `the indexes of ${table} could not be checked: ${errorMessage(thrown)}; only the source application can check them`,
          );
      }
    }
    return [];
  });
  return { lines, notes };
}

/** Foreign keys that reference a non-unique column cannot be checked. SQLite never enforces them. */
function orphans(database: Database.Database): string[] {
  return tablesOf(database).flatMap((table) => {
    try {
      const count = countOf(database, 'pragma_foreign_key_check(?)', table);
      if (count === 0) return [];
      return [
        `table ${table} has ${count} orphaned ${count === 1 ? 'row' : 'rows'} (the referenced rows do not exist). This is normal if the application does not enforce foreign keys`,
      ];
    } catch (thrown) {
      if (thrown instanceof Database.SqliteError && /^SQLITE_(?:CORRUPT|NOTADB|IOERR)/u.test(thrown.code)) throw thrown;
      return [];
    }
  });
}

/** Detects a missing collation, function, module or tokenizer. Only a missing collation has its own error code. */
function isMissing(thrown: unknown): boolean {
  if (!(thrown instanceof Database.SqliteError)) return false;
  return (
    thrown.code === 'SQLITE_ERROR_MISSING_COLLSEQ' ||
    (thrown.code === 'SQLITE_ERROR' && /^(?:no such|unknown) (?:function|module|tokenizer)/u.test(thrown.message))
  );
}

/** Uses PostgreSQL's text format: LF between rows, TAB between columns, `\N` for NULL and `\x…` for blobs. */
function query(database: Database.Database, sql: string): string {
  database.function(SQLITE_HASH.name, { deterministic: true, directOnly: true }, SQLITE_HASH.compute);
  const statement = database.prepare(sql);
  if (!statement.reader) throw new Error('the query returns no rows');
  let text = '';
  for (const row of statement.raw(true).safeIntegers(true).iterate()) {
    const line = Row.parse(row).map(printed).join('\t');
    text += text === '' ? line : `\n${line}`;
    if (text.length > ANSWER_CHARACTERS) throw new Error('the query result is too large (over 16 MiB)');
  }
  return text;
}

function printed(value: z.infer<typeof Row>[number]): string {
  if (value === null) return '\\N';
  return typeof value === 'object' ? `\\x${value.toString('hex')}` : String(value);
}

function respond(line: string): SqliteResponse {
  try {
    return answer(SqliteRequest.parse(JSON.parse(line)));
  } catch (thrown) {
    return { said: 'fault', message: errorMessage(thrown), missing: isMissing(thrown) };
  }
}

// Node's readline would also split at U+2028, which JSON does not escape.
let unread = '';
for await (const text of createReadStream('', { fd: 0, encoding: 'utf8' })) {
  const lines = (unread + String(text)).split('\n');
  unread = lines.pop() ?? '';
  for (const line of lines) writeFileSync(1, `${JSON.stringify(respond(line))}\n`);
}
