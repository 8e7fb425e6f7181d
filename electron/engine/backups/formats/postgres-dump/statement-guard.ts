/**
 * Refuses statements that run a program or access files on the target while the dump loads. This is not a sandbox: SQL
 * that a function assembles at run time cannot be recognised.
 */
import { InconclusiveError } from '../../core/outcome.ts';
import { ROUTINE, RUNS_CODE, runsProgram } from './program-watch.ts';
import { tokenizeSql } from './sql-words.ts';
import { formatDumpPosition, type Statement } from './statement.ts';

const FILE_FUNCTION =
  /\b(?:lo_(?:im|ex)port|pg_read_(?:binary_)?file|pg_ls_dir|pg_file_(?:write|rename|unlink))"?\s*\(/iu;
const MAX_INSERT_BYTES = 256 * 1024 * 1024;
const TRUSTED_LANGUAGES = ['sql', 'plpgsql'];

export class StatementGuard {
  /** A routine is harmless until it is called, and pg_dump writes no call. */
  #hasSuspectRoutine = false;

  /** @throws InconclusiveError */
  inspect(statement: Statement): void {
    const { head, at } = statement;
    if (ROUTINE.test(head)) this.#hasSuspectRoutine ||= reachesHost(statement);
    const isCall = RUNS_CODE.test(head) && (this.#hasSuspectRoutine || reachesHost(statement));
    const readsFile = /^(?:select|create table) /u.test(head) && callsFileFunction(statement.text);
    if (isCall || readsFile || copiesOnHost(statement) || head.startsWith('load ')) throw refusal(at);
  }

  /** An INSERT is not parsed, because a dump can have millions. */
  inspectInsert({ sql, at }: Pick<Statement, 'sql' | 'at'>): void {
    if (sql.length < MAX_INSERT_BYTES && callsFileFunction(sql.toString('latin1'))) throw refusal(at);
  }
}

const refusal = (at: Statement['at']): InconclusiveError =>
  new InconclusiveError(
    'refused',
    `The dump could run a program or access files on the server (${formatDumpPosition(at)}). pg_dump does not write such a statement. Inspect it, and select another restore point or restore the dump manually.`,
  );

function callsFileFunction(sql: string): boolean {
  if (!FILE_FUNCTION.test(sql)) return false;
  const code = tokenizeSql(sql, Infinity).filter(({ kind }) => kind !== 'text');
  return FILE_FUNCTION.test(code.map(({ value }) => value).join(' '));
}

function reachesHost({ head, text, words }: Statement): boolean {
  const clause = words.findLastIndex(({ kind, value }) => kind === 'word' && value === 'language');
  const hasBody = head.startsWith('do ') || ROUTINE.test(head);
  if (hasBody && clause >= 0 && !TRUSTED_LANGUAGES.includes(words[clause + 1]?.value ?? '')) return true;
  return FILE_FUNCTION.test(text) || (/\bcopy\b/iu.test(text) && /\b(?:to|from)\s+(?:program\b|')/iu.test(text));
}

function copiesOnHost({ head, text }: Statement): boolean {
  if (!head.startsWith('copy ')) return false;
  const words = tokenizeSql(text, Infinity);
  const namesFile = words.some(({ raw }, place) => /^(?:to|from)$/iu.test(raw) && words[place + 1]?.kind === 'text');
  return namesFile || runsProgram(text);
}
