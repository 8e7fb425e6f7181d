/**
 * The database child: opens one SQLite file that nobody vouches for, answers one question, ends. It always gets a copy,
 * since opening a database in WAL mode writes beside it. The one file of readiness that imports better-sqlite3.
 */
import { readFileSync, renameSync, statSync, writeSync } from 'node:fs';
import Database from 'better-sqlite3';
import { z } from 'zod';
import { sqlName } from '../../../../contract/quoting.ts';
import { errorMessage } from '../../../base/platform/attempt.ts';
import { FaultError } from '../../core/fault.ts';
import { readSqliteText } from './read-sqlite-text.ts';
import type { TextStatement } from './split-sqlite-text.ts';
import { type SqliteAnswer, SqliteQuestion } from './sqlite-protocol.ts';

/** The types that a value of SQLite can have. */
const Row = z.array(z.union([z.null(), z.bigint(), z.number(), z.string(), z.instanceof(Buffer)]));
const Lines = z.array(z.string());
const ANSWER_CHARACTERS = 16 * 1024 * 1024;

function answer(question: SqliteQuestion): SqliteAnswer {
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

function copyTable({ path, table, into }: Extract<SqliteQuestion, { ask: 'table' }>): number {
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

function answerOfText(path: string, into: string | null): SqliteAnswer {
  try {
    return { said: 'text', ...(into === null ? { tables: readSqliteText(path), notes: [] } : loadText(path, into)) };
  } catch (thrown) {
    if (!(thrown instanceof FaultError)) throw thrown;
    return { said: 'bad-text', fault: thrown.fault === 'cut-off' ? 'cut-off' : 'damaged', detail: thrown.detail };
  }
}

function loadText(path: string, into: string): { tables: number; notes: string[] } {
  // Without this, the tables behind a virtual table cannot be written.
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

/** SQLite makes these tables itself, and only where it needs them. */
const OF_OWN_TABLES =
  /^(?:DELETE FROM|INSERT INTO|CREATE TABLE(?: IF NOT EXISTS)?) ["']?sqlite_(?:sequence|stat\d)\b/iu;

/** `prepare` refuses a text with a second statement, so only what was checked can run. @returns notes */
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
    // The rest of a message can quote a value.
    const cause = /^SQLITE_CONSTRAINT_(?:UNIQUE|PRIMARYKEY|NOTNULL)$/u.test(code)
      ? text
      : text.replace(/^near .*: (?=syntax error$)/su, '').replace(/\s*["':].*$/su, '');
    // The sqlite3 shell takes a text in double quotes, and bytes that are no UTF-8. This library does not.
    if (!isMissing(thrown) && statement.isUtf8 && !text.endsWith('string literal in single-quotes?'))
      throw new FaultError(`SQLite refuses the statement in line ${line}: ${cause}`);
    if (!/^CREATE\s+(?:UNIQUE\s+)?INDEX\b/iu.test(sql)) throw new Error(`line ${line}: ${cause}`, { cause: thrown });
    return [`the index in line ${line} could not be made: ${cause}; only its application can make it`];
  }
}

const WAL_HEADER_BYTES = 32;
const FRAME_HEADER_BYTES = 24;
const Checkpoint = z.tuple([z.object({ checkpointed: z.int() })]);

/** SQLite ends a log at the first frame with a wrong checksum, and says nothing. So its frames are counted. */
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

function list(database: Database.Database): SqliteAnswer {
  const tables = countOf(database, "sqlite_schema WHERE type = 'table' AND name NOT LIKE 'sqlite_%'");
  const pragma = (name: string): number => z.int().parse(database.pragma(name, { simple: true }));
  return { said: 'list', tables, pages: pragma('page_count'), page_size: pragma('page_size') };
}

/**
 * What is wrong with the file, and what a person should know of its data. Rules of the data are the application's: SQLite does not enforce
 * foreign keys unless it is asked to, and lets data stand that a later rule forbids. The original has them just the same.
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

/** Table by table where the whole cannot be checked: an index may be sorted or computed by a function that the application brings along. */
function integrity(database: Database.Database): { lines: string[]; notes: string[] } {
  // one answer may hold many lines below a heading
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
            `the indexes of ${table} could not be checked: ${errorMessage(thrown)}; only its application can check them`,
          );
      }
    }
    return [];
  });
  return { lines, notes };
}

/** Keys that refer to a column which is not unique cannot be followed; SQLite never does. */
function orphans(database: Database.Database): string[] {
  return tablesOf(database).flatMap((table) => {
    try {
      const count = countOf(database, 'pragma_foreign_key_check(?)', table);
      if (count === 0) return [];
      return [
        `${count} ${count === 1 ? 'row' : 'rows'} of ${table} refer to rows that do not exist. This is normal if the application does not use foreign keys`,
      ];
    } catch (thrown) {
      if (thrown instanceof Database.SqliteError && /^SQLITE_(?:CORRUPT|NOTADB|IOERR)/u.test(thrown.code)) throw thrown;
      return [];
    }
  });
}

/** A collation, a function, a module or a tokenizer. SQLite has a code of its own for the first alone. */
function isMissing(thrown: unknown): boolean {
  if (!(thrown instanceof Database.SqliteError)) return false;
  return (
    thrown.code === 'SQLITE_ERROR_MISSING_COLLSEQ' ||
    (thrown.code === 'SQLITE_ERROR' && /^(?:no such|unknown) (?:function|module|tokenizer)/u.test(thrown.message))
  );
}

/** Rows LF, columns TAB, NULL `\N`, blobs `\x…` as PostgreSQL prints them. */
function query(database: Database.Database, sql: string): string {
  const statement = database.prepare(sql);
  if (!statement.reader) throw new Error('the query returns no rows');
  let text = '';
  for (const row of statement.raw(true).safeIntegers(true).iterate()) {
    const line = Row.parse(row).map(printed).join('\t');
    text += text === '' ? line : `\n${line}`;
    if (text.length > ANSWER_CHARACTERS) throw new Error('the answer to the query is too large (over 16 MiB)');
  }
  return text;
}

function printed(value: z.infer<typeof Row>[number]): string {
  if (value === null) return '\\N';
  return typeof value === 'object' ? `\\x${value.toString('hex')}` : String(value);
}

let said: SqliteAnswer;
try {
  said = answer(SqliteQuestion.parse(JSON.parse(readFileSync(0, 'utf8'))));
} catch (thrown) {
  said = { said: 'fault', message: errorMessage(thrown), missing: isMissing(thrown) };
}
writeSync(1, JSON.stringify(said));
