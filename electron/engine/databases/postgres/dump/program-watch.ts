/**
 * Detects attempts to run `COPY … PROGRAM`. The server rejects the statement, but logs nothing if an exception handler
 * catches the error. With `log_parser_stats`, it logs every nested statement before execution, including dynamic SQL
 * from EXECUTE. That log is large, so it is only enabled while code from the dump could run such a statement.
 */
import type { DatabaseError } from 'pg';
import { countOf } from '../../../../contract/wording.ts';
import type { TempCluster } from './temp-cluster.ts';
import { tokenizeSql, type SqlToken } from './sql-words.ts';
import type { Statement } from './statement.ts';

/** The only SELECT statements that pg_dump writes are calls to pg_catalog functions. */
export const RUNS_CODE =
  /^(?:do|call|with|values|update|delete|merge|execute|explain|select(?! (?:\* from )?pg_catalog \. (?:setval|set_config|lo_?\w+|pg_restore_\w+|count) ))\b/u;
export const ROUTINE = /^create (?:or replace )?(?:function|procedure) /u;
/** Each statement adds about 1 kB to the log. */
const MAX_TRACED_STATEMENTS = 50_000;
/** Continuation lines of a log entry start with a tab. */
const NESTED_STATEMENT = /CONTEXT: {2}SQL statement "(.*(?:\n\t.*)*)/gu;
const CALLED_SQL_FUNCTION = /CONTEXT: {2}SQL function "(.*)" (?:during startup|statement \d)/gu;

export class ProgramWatch {
  readonly #cluster: TempCluster;
  /** The log includes the name of a running SQL function, but not its statements. */
  readonly #functionsWithProgram = new Set<string>();
  /** A constraint, index or trigger can call a routine that might run `COPY … PROGRAM` at any time. */
  #hasSuspectRoutine = false;
  #isTracing = false;
  #traced = 0;
  #wasRefused = false;

  constructor(cluster: TempCluster) {
    this.#cluster = cluster;
  }

  async beforeStatement({ head, text, words }: Statement): Promise<void> {
    if (ROUTINE.test(head) && /\bcopy\b/iu.test(text) && /\bprogram\b/iu.test(text)) {
      this.#hasSuspectRoutine = true;
      const name = words[words.findIndex(({ value }) => value === '(') - 1];
      if (words.some(({ kind, value }) => kind === 'text' && runsProgram(value)))
        this.#functionsWithProgram.add(Buffer.from(name?.value ?? '', 'latin1').toString('utf8'));
    }
    if (this.#hasSuspectRoutine || RUNS_CODE.test(head)) await this.#trace(true, 1);
  }

  /** @param statements The number of COPY or INSERT statements that follow. */
  async beforeRows(statements: number): Promise<void> {
    await this.#trace(this.#hasSuspectRoutine, statements);
  }

  /**
   * Needed because the restore ignores some errors, such as those from a materialized view that reads external data.
   */
  noteFault({ code, routine, where = '' }: DatabaseError): void {
    const nested = /^SQL statement "(.*)/su.exec(where)?.[1] ?? '';
    this.#wasRefused ||= code === '42501' && routine === 'DoCopy' && runsProgram(nested);
  }

  /** Returns at most one warning, without a trailing full stop. */
  async end(): Promise<string[]> {
    await this.#trace(false, 0);
    const log = this.#traced === 0 ? '' : this.#cluster.server.log();
    const hasTried =
      this.#wasRefused ||
      [...log.matchAll(NESTED_STATEMENT)].some(([, sql = '']) => runsProgram(sql)) ||
      [...log.matchAll(CALLED_SQL_FUNCTION)].some(([, name = '']) => this.#functionsWithProgram.has(name));
    if (!hasTried && this.#traced <= MAX_TRACED_STATEMENTS) return [];
    if (!hasTried)
      return [
        `Only the first ${countOf(MAX_TRACED_STATEMENTS, 'statement', 'statements')} that can run code were watched for COPY … PROGRAM. Inspect the routines in the dump before you restore it as a superuser`,
      ];
    return [
      'The dump tried to run a program with COPY … PROGRAM. The restore test blocked it, but a restore as a superuser would run it. Inspect the dump and the source database for tampering before you restore it',
    ];
  }

  async #trace(isWanted: boolean, statements: number): Promise<void> {
    if (isWanted) this.#traced += statements;
    const isOn = isWanted && this.#traced <= MAX_TRACED_STATEMENTS;
    if (isOn === this.#isTracing) return;
    this.#isTracing = isOn;
    await this.#cluster.switchOnServer('log_parser_stats', isOn ? 'on' : 'off');
  }
}

/** @param sql One or more statements. */
function runsProgram(sql: string): boolean {
  if (!/program/iu.test(sql)) return false;
  const words = tokenizeSql(sql, Infinity);
  const is = (word: SqlToken | undefined, ...values: string[]): boolean =>
    word !== undefined && word.kind !== 'text' && word.kind !== 'name' && values.includes(word.value);
  let isCopy = false;
  return words.some((word, place) => {
    if (place === 0 || is(words[place - 1], ';')) isCopy = is(word, 'copy');
    return isCopy && is(word, 'program') && is(words[place - 1], 'to', 'from') && words[place + 1]?.kind === 'text';
  });
}
