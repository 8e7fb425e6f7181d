/** Recognises the statements that dump tools write. Each of them only affects the session or the current database. */
import { unquote } from '../own-database.ts';
import { isLeftOut } from '../server/adapt-dump.ts';
import { findHeldRows } from '../../../backups/core/held-rows.ts';
import type { MysqlStatement } from './split-mysql.ts';

export type StatementKind =
  | { kind: 'use' | 'drop' | 'object'; name: string }
  /** Some engines store other rows than those that are inserted. */
  | { kind: 'table'; name: string; keepsRows: boolean }
  /** `rows` is null if only the server can tell how many are added. */
  | { kind: 'rows'; name: string; rows: number | null }
  | { kind: 'of-server' | 'of-session' | 'unknown' };

const HEAD_BYTES = 16_384;
const TAIL_BYTES = 1024;
const IDENTIFIER = '`(?:[^`]|``)+`|"[^"]+"|[\\w$]+';
/** A name with a database does not match. */
const NAME = String.raw`(?!IF\s)(${IDENTIFIER})(?=[\s(]|$)(?!\s*\.)`;
const ACCOUNT_PART = `(?:${IDENTIFIER}|'[^']*'|\`\`)`;
const DEFINER = String.raw`DEFINER\s*=\s*${ACCOUNT_PART}(?:@${ACCOUNT_PART})?`;
const IF_EXISTS = '(?:IF (?:NOT )?EXISTS )?';

/** A space stands for any white space. */
const startsWith = (pattern: string): RegExp => new RegExp(`^(?:${pattern.replaceAll(' ', String.raw`\s+`)})`, 'iu');

const ROWS = startsWith(
  String.raw`(INSERT|REPLACE) ((?:IGNORE |DELAYED )*)INTO ${NAME}\s*(\((?:${'`[^`]*`|[^`)]'})*\))?\s*VALUES\s*\(`,
);
const USE = startsWith(`USE ${NAME}$`);
const TABLE = startsWith(String.raw`CREATE (?:OR REPLACE )?TABLE ${IF_EXISTS}${NAME}\s*\(`);
const OBJECT = startsWith(
  String.raw`CREATE (?:(?:OR REPLACE|ALGORITHM\s*=\s*\w+|${DEFINER}|SQL SECURITY \w+|AGGREGATE) )*(?:VIEW|TRIGGER|FUNCTION|PROCEDURE|EVENT|SEQUENCE|PACKAGE(?: BODY)?) ${IF_EXISTS}${NAME}(?! RETURNS \w+ SONAME)`,
);
const DROP = startsWith(`DROP (TABLE|VIEW|TRIGGER|FUNCTION|PROCEDURE|EVENT|SEQUENCE) ${IF_EXISTS}${NAME}$`);
const OF_SERVER = startsWith(String.raw`(?:CREATE|ALTER|DROP) (?:DATABASE|SCHEMA)\b|SET (?:@@SESSION\.)?SQL_LOG_BIN\b`);
/** Percona's mysqldump wraps every dump in these, to speed up a load into MyRocks. */
const BULK_LOAD = /^(?:(?:SELECT|SET|PREPARE) .*@(?:rocksdb_|\w+_bulk_load)|(?:EXECUTE|DEALLOCATE PREPARE) s$)/u;
const OF_SESSION = startsWith(
  [
    String.raw`SET (?![^]*(?:\b(?:GLOBAL|PERSIST|PERSIST_ONLY|STATEMENT)\b|(?<!IFNULL)\())`,
    '(?:UNLOCK TABLES|START TRANSACTION|BEGIN|COMMIT)$',
    `ANALYZE (?:NO_WRITE_TO_BINLOG )?TABLE ${NAME} UPDATE HISTOGRAM `,
    `LOCK TABLES ${NAME} WRITE$`,
    String.raw`ALTER TABLE ${NAME} (?:DISABLE|ENABLE|ADD|MODIFY)\b(?![^]*\bRENAME\b)`,
    String.raw`CREATE (?:\w+ )?INDEX ${NAME} ON ${NAME}`,
    String.raw`(?:SELECT|DO) SETVAL\((?:${IDENTIFIER})[\d\s,-]+\)$`,
  ].join('|'),
);
const OTHER_ROWS = /\bENGINE=(?!InnoDB|MyISAM|Aria|MEMORY|CSV)|SYSTEM VERSIONING|\sSELECT\s/iu;
const OWN_DEFINER = new RegExp(String.raw`^([^(\x60'"]*?)${DEFINER}`, 'iu');

/** Outside a block, a semicolon starts another statement, which the server also runs. */
const endsWithBlock = (sql: Buffer): boolean =>
  /\bEND\b[^;]*[\s;*/]*$/iu.test(sql.subarray(-TAIL_BYTES).toString('latin1'));

export function classifyStatement({ sql, groups, isCompound, readsFile }: MysqlStatement): StatementKind {
  const start = sql.toString('utf8', 0, HEAD_BYTES);
  const [, verb, modifiers, table, columns] = ROWS.exec(start) ?? [];
  if (verb !== undefined && !isCompound && !readsFile) {
    const isPlain = verb === 'INSERT' && modifiers === '' && groups.before === Number(columns !== undefined);
    const rows = findHeldRows(start)?.rows ?? groups.after;
    return { kind: 'rows', name: unquote(table), rows: isPlain ? rows : null };
  }
  const text = start.replace(/\/\*M?!\d*|\*\//gu, ' ').trim();
  const object = OBJECT.exec(text)?.[1];
  if (object !== undefined && (!isCompound || endsWithBlock(sql))) return { kind: 'object', name: unquote(object) };
  if (isLeftOut(text) || OF_SERVER.test(text) || BULK_LOAD.test(text)) return { kind: 'of-server' };
  return isCompound || readsFile ? { kind: 'unknown' } : classifySimple(text, sql);
}

function classifySimple(text: string, sql: Buffer): StatementKind {
  const database = USE.exec(text)?.[1];
  if (database !== undefined) return { kind: 'use', name: unquote(database) };
  const table = TABLE.exec(text)?.[1];
  if (table !== undefined)
    return { kind: 'table', name: unquote(table), keepsRows: !OTHER_ROWS.test(sql.toString('latin1')) };
  const [, type, dropped] = DROP.exec(text) ?? [];
  if (type !== undefined) return { kind: type.toUpperCase() === 'TABLE' ? 'drop' : 'object', name: unquote(dropped) };
  return { kind: OF_SESSION.test(text) ? 'of-session' : 'unknown' };
}

/** The target may lack the account, so views and routines run as the restoring user. */
export const withoutDefiner = (sql: Buffer): Buffer =>
  Buffer.from(sql.toString('latin1').replace(OWN_DEFINER, '$1'), 'latin1');
