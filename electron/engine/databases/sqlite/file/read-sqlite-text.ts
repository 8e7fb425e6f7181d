/**
 * Reads an SQLite dump to the end and passes on only the statements that build a database. ATTACH, VACUUM INTO, some
 * pragmas and sqlite3 shell commands are never passed on, because they can write files or run programs.
 */
import { FaultError } from '../../../backups/core/fault.ts';
import { splitSqliteText, type TextStatement } from './split-sqlite-text.ts';

/** `.dump` needs `writable_schema` to insert virtual tables directly into the schema. */
const MAKES_DATABASE =
  /^(?:(?:CREATE|INSERT|REPLACE|UPDATE|DELETE|DROP|ALTER)\s|PRAGMA\s+(?:writable_schema|user_version|application_id)\s*=\s*-?\w+\s*;$)/iu;
const SKIPPED = /^(?:;|(?:PRAGMA|ANALYZE|REINDEX|SELECT)\b|VACUUM\s*;$)/iu;
/** `.dump` writes these comments when it cannot read part of the database. */
const DUMP_ERROR = /\/\*{4,} (?:CORRUPTION )?ERROR/u;
const SOURCE_CORRUPT =
  'sqlite3 could not read the entire database when it created this dump, so rows are missing. Check the source database with: sqlite3 FILE "PRAGMA integrity_check"';

/** Returns the number of tables that the dump creates. Throws FaultError if the dump is invalid or truncated. */
export function readSqliteText(path: string, take: (statement: TextStatement) => void = () => {}): number {
  let tables = 0;
  let isInTransaction = false;
  for (const statement of splitSqliteText(path)) {
    const { before, sql, line } = statement;
    if (DUMP_ERROR.test(before) || /^ROLLBACK\b/iu.test(sql)) throw new FaultError(SOURCE_CORRUPT);
    if (sql === '') continue;
    if (!statement.isWhole && !sql.startsWith('.'))
      throw new FaultError(`the dump is truncated: it ends in the middle of the statement on line ${line}`, 'cut-off');
    if (MAKES_DATABASE.test(sql)) {
      if (/^CREATE\s+(?:VIRTUAL\s+)?TABLE\b/iu.test(sql)) tables += 1;
      take(statement);
    } else if (/^(?:COMMIT|END)\b/iu.test(sql)) isInTransaction = false;
    else if (/^BEGIN\b/iu.test(sql)) {
      if (isInTransaction)
        throw new FaultError(`the dump is truncated: another dump starts on line ${line}`, 'cut-off');
      isInTransaction = true;
    } else if (!SKIPPED.test(sql))
      throw new FaultError(
        `line ${line} is not allowed in a dump because it does not create tables or rows. It was not executed`,
      );
  }
  if (isInTransaction) throw new FaultError('the dump is truncated: the final COMMIT is missing', 'cut-off');
  return tables;
}
