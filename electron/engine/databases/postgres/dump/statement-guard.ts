/**
 * Refuses statements that run a program or access files on the target while the dump loads. This is not a sandbox: SQL
 * that a function assembles at run time cannot be recognised.
 */
import { constants } from 'node:buffer';
import { InconclusiveError } from '../../../backups/core/outcome.ts';
import { ROUTINE, RUNS_CODE } from './program-watch.ts';
import { tokenizeSql } from './sql-words.ts';
import { formatDumpPosition, type Statement } from './statement.ts';

const FILE_FUNCTION =
  /\b(?:lo_(?:im|ex)port|pg_read_(?:binary_)?file|pg_ls_dir|pg_file_(?:write|rename|unlink))"?\s*\(/iu;
/** The dump chooses its database's name, and psql reads the value as input, commands included. */
const PSQL_VARIABLE = /: ?DBNAME\b/u;
const TRUSTED_LANGUAGES = ['sql', 'plpgsql'];

export class StatementGuard {
  /** A routine is harmless until it is called, and pg_dump writes no call. */
  #hasSuspectRoutine = false;

  /** @throws InconclusiveError */
  inspect(statement: Statement): void {
    const { head, at } = statement;
    if (ROUTINE.test(head)) this.#hasSuspectRoutine ||= reachesHost(statement);
    const isCall = RUNS_CODE.test(head) && (this.#hasSuspectRoutine || reachesHost(statement));
    const readsFile = /^(?:select|create table) /u.test(head) && hasCode(statement.text, FILE_FUNCTION);
    if (isCall || readsFile || isOtherCopy(statement) || head.startsWith('load ')) throw refusal(at);
    if (hasCode(statement.text, PSQL_VARIABLE)) throw refusal(at);
  }

  /** An INSERT is not parsed, because a dump can have millions. */
  inspectInsert({ sql, at }: Pick<Statement, 'sql' | 'at'>): void {
    if (sql.length > constants.MAX_STRING_LENGTH)
      throw new InconclusiveError(
        'too-large',
        'The dump has an INSERT statement of more than 512 MiB, which cannot be inspected. Create the dump without --inserts.',
      );
    const text = sql.toString('latin1');
    if (hasCode(text, FILE_FUNCTION) || hasCode(text, PSQL_VARIABLE)) throw refusal(at);
  }
}

const refusal = (at: Statement['at']): InconclusiveError =>
  new InconclusiveError(
    'refused',
    `The dump could run a program or access files on the server (${formatDumpPosition(at)}). pg_dump does not write such a statement. Inspect it, and select another restore point or restore the dump manually.`,
  );

/** Ignores literals and comments. */
function hasCode(sql: string, pattern: RegExp): boolean {
  if (!pattern.test(sql)) return false;
  const code = tokenizeSql(sql, Infinity).filter(({ kind }) => kind !== 'text');
  return pattern.test(code.map(({ raw }) => raw).join(' '));
}

function reachesHost({ head, text, words }: Statement): boolean {
  const clause = words.findLastIndex(({ kind, value }) => kind === 'word' && value === 'language');
  const hasBody = head.startsWith('do ') || ROUTINE.test(head);
  if (hasBody && clause >= 0 && !TRUSTED_LANGUAGES.includes(words[clause + 1]?.value ?? '')) return true;
  return FILE_FUNCTION.test(text) || (/\bcopy\b/iu.test(text) && /\b(?:to|from)\s+(?:program\b|')/iu.test(text));
}

/** The lines after a COPY are sent uninspected, so psql must read them as rows. */
function isOtherCopy({ head, text }: Statement): boolean {
  if (!head.startsWith('copy ')) return false;
  const direction = tokenizeSql(text, Infinity).find(({ raw }) => /^(?:to|from)$/iu.test(raw));
  return head.startsWith('copy (') || !/^from\s+stdin\b/iu.test(text.slice(direction?.start));
}
