/** What came back: counts the restored copy, and puts every question to it. Only counts and dates leave this file. */
import type { QueryAssertion } from '../../../../contract/assertion.ts';
import type { BackupEngine } from '../../../../contract/check.ts';
import { unitsOf, type BackupProof, type CountedTable } from '../../../../contract/prove.ts';
import { formatBytes, pluralize } from '../../../../contract/wording.ts';
import { judgeQueryAssertion } from '../../../base/assertion/judge.ts';
import { describeAnswer, faultOfAnswer } from '../levels/describe-answer.ts';
import { levelFailed, levelProven, type LevelResult } from '../levels/ladder.ts';
import { InconclusiveError, type ProbeContext, QueryFailed } from '../../examine/probe.ts';
import { queryFaultWithoutValues } from '../../examine/without-values.ts';
import { countCollections } from './count-collections.ts';
import { countFiles } from './count-files.ts';
import { countTables, type RestoredQuery } from './count-tables.ts';
import { countOf } from '../../prove/describe-backup.ts';
import { SQL_DIALECTS } from './sql-dialects.ts';
import type { ProgressTracker } from '../track-progress.ts';
import type { BackupFault } from '../../../../contract/readiness.ts';
import { faultEmpty } from '../fault.ts';

export type ProofCheck = BackupProof['checks'][number];

/** A framework fills these in a database that nobody has used. */
const BOOKKEEPING =
  /(?:^|[._])(?:migrations?(?:_lock|_versions)?|schema_(?:version|history)|alembic_version|ar_internal_metadata|databasechangelog(?:lock)?|goose_db_version|sequelizemeta|efmigrationshistory|django_content_type|auth_permission)$/iu;

export interface RestoredQuestions {
  assert?: readonly QueryAssertion[] | undefined;
  /** Runs while the copy takes queries. Checks that it returns are recorded, and count as the others do. */
  whileRestored?:
    | ((
        query: RestoredQuery,
        tables: readonly CountedTable[],
        folder?: string,
      ) => Promise<readonly ProofCheck[] | void>)
    | undefined;
}

export class RestoredContent {
  /** The largest first. */
  readonly tables: CountedTable[] = [];
  readonly checks: ProofCheck[] = [];
  /** "3 tables with 1,204 rows" */
  amount = '';
  isEmpty = false;
  /** Made to lie beside the dumps of the databases, as its name says. */
  isOnlyRoles = false;
  /** Dumps and database files among restored files. */
  unopened: string[] = [];
  /** Of the first check that failed. */
  #fault: BackupFault | undefined;
  readonly #context: ProbeContext;
  readonly #progress: ProgressTracker;

  constructor(context: ProbeContext, progress: ProgressTracker) {
    this.#context = context;
    this.#progress = progress;
  }

  /** @returns the proof level `asserted`; null when there is data and nothing was asked */
  async examine(
    copy: { engine: BackupEngine; name: string; madeMs: number; query: RestoredQuery; folder: string | undefined },
    { assert = [], whileRestored }: RestoredQuestions,
  ): Promise<LevelResult | null> {
    const { engine, madeMs, query, folder } = copy;
    this.#progress.report('counting what came back');
    try {
      if (folder === undefined) await this.#countTables(engine, query, madeMs);
      else this.#countFiles(folder);
    } catch (thrown) {
      if (!(thrown instanceof QueryFailed)) throw thrown;
      throw new InconclusiveError(
        'not-counted',
        `The backup restores, but its rows cannot be counted: ${queryFaultWithoutValues(thrown)}.`,
      );
    }
    this.isOnlyRoles = engine === 'postgres-dumpall' && this.tables.length === 0 && /globals|roles/iu.test(copy.name);
    this.tables.sort((a, b) => b.rows - a.rows);
    if (assert.length > 0) this.#progress.report('checking the restored data');
    for (const assertion of assert) this.checks.push(await this.#check(assertion, query, madeMs));
    this.checks.push(...((await whileRestored?.(query, this.tables, folder)) ?? []));
    if (this.isEmpty && !this.isOnlyRoles)
      return levelFailed(
        'counting',
        faultEmpty(`it restores, but it is empty: ${this.amount}. Check what the backup job reads, and its options`),
      );
    const failed = this.checks.find(({ ok }) => !ok);
    if (failed !== undefined)
      return levelFailed(failed.title, {
        fault: this.#fault ?? 'wrong-content',
        detail: `it restores, but fails the check "${failed.title}": found ${failed.found}`,
      });
    const asked = this.checks.filter(({ is_sample }) => is_sample !== true).length;
    return asked === 0 ? null : levelProven(pluralize(asked, 'query', 'queries'), 'every check passes');
  }

  async #countTables(engine: BackupEngine, query: RestoredQuery, madeMs: number): Promise<void> {
    const dialect = SQL_DIALECTS[engine];
    const onCounted = (table: CountedTable): void => {
      this.tables.push(table);
      this.#progress.table(table.name, true, table.rows);
    };
    if (engine === 'mongodump') await countCollections(query, onCounted);
    else if (dialect === undefined) throw new QueryFailed(`Blackstart has no queries for ${engine}`);
    else await countTables(dialect, query, madeMs, onCounted);
    const { group: table, item: row } = unitsOf(engine);
    const total = this.tables.reduce((sum, { rows }) => sum + rows, 0);
    this.isEmpty = this.tables.every(({ name, rows }) => rows === 0 || BOOKKEEPING.test(name));
    this.amount = `${countOf(this.tables.length, table, `${table}s`)} with ${this.isEmpty && total > 0 ? 'no rows except those of migrations' : countOf(total, row, `${row}s`)}`;
  }

  #countFiles(folder: string): void {
    const { folders, count, bytes, databases } = countFiles(folder, this.#context.clock.now());
    this.tables.push(...folders);
    this.isEmpty = bytes === 0;
    this.amount = `${countOf(count, 'file', 'files')} with ${formatBytes(bytes)}`;
    this.unopened = databases;
  }

  async #check(assertion: QueryAssertion, query: RestoredQuery, madeMs: number): Promise<ProofCheck> {
    const title = assertion.title ?? assertion.query;
    try {
      const answer = await query(assertion.query);
      const { ok } = await judgeQueryAssertion(assertion, answer, this.#context.redactor, madeMs);
      if (!ok) this.#fault ??= faultOfAnswer(answer);
      return { title, ok, found: this.#context.redactor.text(describeAnswer(assertion, answer, ok)) };
    } catch (thrown) {
      if (!(thrown instanceof QueryFailed)) throw thrown;
      this.#fault ??= faultOfAnswer(thrown);
      return { title, ok: false, found: `an error: ${queryFaultWithoutValues(thrown)}` };
    }
  }
}
