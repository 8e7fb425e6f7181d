/**
 * Rewrites an untrusted SQL dump so psql can only send it to the server, and cannot run programs, access files or open
 * other connections.
 */
import { randomBytes } from 'node:crypto';
import { POSTGRES_CLIENT } from '../server/postgres-client.ts';
import { CorruptDump } from './dump-item.ts';
import { isOwnerChange } from './named-objects.ts';
import { connectedTo } from './read-sql.ts';
import { type SqlPiece, SqlSplitter } from './split-sql.ts';
import { END_OF_STATEMENT, isInsert, readStatement } from './statement.ts';
import { isLeftOut } from './statement-rules.ts';

export interface PsqlFilterOptions {
  /** True if this psql supports `\restrict`, which also covers input that psql parses differently from this filter. */
  canRestrict: boolean;
  /** Without a superuser, ownership, privileges and server-wide objects are skipped, as in a restore test. */
  isSuperuser: boolean;
}

/** A backslash would start a second command, and backticks run a shell. */
const HARMLESS = /^\\(?:encoding|echo|qecho|warn|set|unset|timing|pset|x|a|t)(?: [^\\`\p{Cc}]*)?$/u;
/** The dump controls these variables, and psql reads the value of `:NAME` as input, commands included. `\set` could copy one. */
const UNSAFE_VARIABLE = /(?<!:):(?:LAST_ERROR_MESSAGE|DBNAME|USER)\b|^\\set .*:/u;
const NEEDS_SUPERUSER =
  /^(?:(?:create|drop) database (?:if exists )?(?:postgres|template1)|(?:alter|comment on) (?:database|publication)|create (?:publication|tablespace)|set default_tablespace)(?: |$)/u;
const BYTE_ORDER_MARK = Buffer.from([0xef, 0xbb, 0xbf]);

/** Throws CorruptDump if the dump contains a disallowed psql command. */
export async function* filterPsqlInput(
  input: AsyncIterable<Buffer>,
  { canRestrict, isSuperuser }: PsqlFilterOptions,
): AsyncGenerator<Buffer> {
  const key = randomBytes(16).toString('hex');
  const [restrict, unrestrict] = canRestrict ? [`\\restrict ${key}\n`, `\\unrestrict ${key}\n`] : ['', ''];
  // The end marker must have the line ending of the rows, and a chunk can end between CR and LF.
  let lastOfRows = '';
  const rewrite = (piece: SqlPiece): Buffer[] => {
    if (!canRestrict) refuseVariables(piece);
    switch (piece.type) {
      case 'comment':
        return [];
      case 'statement':
        return isSuperuser || isInsert(piece.sql) || !needsSuperuser(piece) ? [piece.sql, END_OF_STATEMENT] : [];
      case 'copy':
        return [piece.sql, END_OF_STATEMENT];
      case 'rows':
        lastOfRows = `${lastOfRows}${piece.bytes.subarray(-2).toString('latin1')}`.slice(-2);
        return [piece.bytes];
      case 'rows-end':
        return [Buffer.from(lastOfRows === '\r\n' ? '\\.\r\n' : '\\.\n')];
      case 'command':
        return /^\\(?:un)?restrict\b/u.test(piece.text)
          ? []
          : [Buffer.from(`${unrestrict}${allowedCommand(piece)}\n${restrict}`)];
    }
  };
  yield Buffer.from(restrict);
  const splitter = new SqlSplitter();
  let isFirst = true;
  for await (const chunk of input) {
    const hasMark = isFirst && chunk.subarray(0, 3).equals(BYTE_ORDER_MARK);
    isFirst = false;
    yield Buffer.concat(splitter.push(hasMark ? chunk.subarray(3) : chunk).flatMap(rewrite));
  }
  yield Buffer.concat(splitter.end().flatMap(rewrite));
}

function refuseVariables(piece: SqlPiece): void {
  if (piece.type !== 'command' && piece.type !== 'statement' && piece.type !== 'copy') return;
  if (UNSAFE_VARIABLE.test(piece.type === 'command' ? piece.text : piece.sql.toString('latin1')))
    throw new CorruptDump(`line ${piece.line} uses a psql variable, which is not expanded in a rehearsal. Update psql`);
}

function needsSuperuser({ sql, line }: Extract<SqlPiece, { type: 'statement' }>): boolean {
  const statement = readStatement(sql, line);
  return isLeftOut(statement) || isOwnerChange(statement.words) || NEEDS_SUPERUSER.test(statement.head);
}

/** Keeps only the database argument of `\connect`, so the dump cannot switch to another host or user. */
function allowedCommand({ text, line }: Extract<SqlPiece, { type: 'command' }>): string {
  if (HARMLESS.test(text)) return text;
  const database = connectedTo(text);
  if (database !== null && !/\p{Cc}/u.test(database)) return POSTGRES_CLIENT.useDatabase(database);
  const name = /^\\(?:\w{1,20}|[!-~])?/u.exec(text)?.[0] ?? '';
  throw new CorruptDump(`line ${line} contains the psql command ${name}, which is not allowed in a rehearsal`);
}
