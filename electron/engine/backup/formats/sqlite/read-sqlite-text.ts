/**
 * Reads SQL text for SQLite to its end, and hands on the statements that make a database. Nothing else is ever handed on:
 * ATTACH, VACUUM INTO, some pragmas and the commands of the sqlite3 shell can write files or start programs.
 */
import { FaultError } from '../../core/fault.ts';
import { splitSqliteText, type TextStatement } from './split-sqlite-text.ts';

/** `.dump` enters virtual tables into the schema by hand, and needs this pragma for it. */
const MAKES_DATABASE =
  /^(?:(?:CREATE|INSERT|REPLACE|UPDATE|DELETE|DROP|ALTER)\s|PRAGMA\s+(?:writable_schema|user_version|application_id)\s*=\s*-?\w+\s*;$)/iu;
const PASSED_OVER = /^(?:;|(?:PRAGMA|ANALYZE|REINDEX|SELECT)\b|VACUUM\s*;$)/iu;
/** The comments that `.dump` writes where it cannot read the database. */
const DUMP_ERROR = /\/\*{4,} (?:CORRUPTION )?ERROR/u;
const SOURCE_DAMAGED =
  'sqlite3 could not read all of the database when it wrote this dump, so rows are missing. Check the original with: sqlite3 FILE "PRAGMA integrity_check"';

/** @returns how many tables it creates @throws FaultError */
export function readSqliteText(path: string, take: (statement: TextStatement) => void = () => {}): number {
  let [tables, isInTransaction] = [0, false];
  for (const statement of splitSqliteText(path)) {
    const { before, sql, line } = statement;
    if (DUMP_ERROR.test(before) || /^ROLLBACK\b/iu.test(sql)) throw new FaultError(SOURCE_DAMAGED);
    if (sql === '') continue;
    if (!statement.isWhole && !sql.startsWith('.'))
      throw new FaultError(`the dump is cut off: it ends in the middle of the statement in line ${line}`, 'cut-off');
    if (MAKES_DATABASE.test(sql)) {
      if (/^CREATE\s+(?:VIRTUAL\s+)?TABLE\b/iu.test(sql)) tables += 1;
      take(statement);
    } else if (/^(?:COMMIT|END)\b/iu.test(sql)) isInTransaction = false;
    else if (/^BEGIN\b/iu.test(sql)) {
      if (isInTransaction) throw new FaultError(`the dump is cut off: another begins in line ${line}`, 'cut-off');
      isInTransaction = true;
    } else if (!PASSED_OVER.test(sql))
      throw new FaultError(
        `line ${line} does not belong into a dump: it makes neither tables nor rows. It was not run`,
      );
  }
  if (isInTransaction) throw new FaultError('the dump is cut off: its last line (COMMIT) is missing', 'cut-off');
  return tables;
}
