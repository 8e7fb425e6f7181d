/** A dump statement, parsed only as far as the restore requires. */
import { InconclusiveError } from '../../../backups/core/outcome.ts';
import { CorruptDump } from './dump-item.ts';
import { tokenizeSql, type SqlToken } from './sql-words.ts';

export interface Statement {
  sql: Buffer;
  /** Decoded as Latin-1, so offsets match `sql`. Contains only the start of an INSERT. */
  text: string;
  words: readonly SqlToken[];
  /** The first tokens in lower case, for pattern matching. Quoted identifiers become `"` and strings become `'`. */
  head: string;
  /** A line number in an SQL dump, or an object description in an archive. */
  at: string | number;
}

const HEAD_WORDS = 12;
/** Enough to include the table name. The values can exceed the maximum string length. */
const HEAD_OF_ROWS_BYTES = 1000;

export const END_OF_STATEMENT = Buffer.from('\n;\n');

export const isCreateTable = ({ head }: Statement): boolean => /^create (?:unlogged )?table /u.test(head);

export const isInsert = (sql: Buffer): boolean => /^insert\s/iu.test(sql.toString('latin1', 0, 8));

export const formatDumpPosition = (at: string | number): string => (typeof at === 'number' ? `line ${at}` : at);

/** Statements other than INSERT are parsed as strings, which takes several times their size in memory. */
const MAX_PARSED_MIB = 64;

/** @param sql A statement or comment, which may be incomplete. */
export function refuseLongStatement(sql: Buffer, at: string | number): void {
  if (sql.length <= MAX_PARSED_MIB * 1024 * 1024 || isInsert(sql)) return;
  const place = formatDumpPosition(at);
  if (sql.includes(0)) throw new CorruptDump(`the dump is corrupt: the statement in ${place} contains NUL bytes`);
  throw new InconclusiveError(
    'too-large',
    `The statement in ${place} exceeds ${MAX_PARSED_MIB} MiB, the limit for statements other than INSERT. pg_dump does not normally write statements of this size. Inspect the dump, and restore it with psql on a separate server.`,
  );
}

export function readStatement(sql: Buffer, at: string | number): Statement {
  const text = sql.toString('latin1', 0, isInsert(sql) ? HEAD_OF_ROWS_BYTES : sql.length);
  const words = tokenizeSql(text);
  return { sql, text, words, head: headOf(words), at };
}

function headOf(words: readonly SqlToken[]): string {
  const shown = { name: () => '"', text: () => "'", word: (value: string) => value, sign: (value: string) => value };
  return words
    .slice(0, HEAD_WORDS)
    .map(({ kind, value }) => shown[kind](value))
    .join(' ');
}
