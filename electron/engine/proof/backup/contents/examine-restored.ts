/** What came back: counts the restored copy, and puts every question to it. Only counts and dates leave this file. */
import type { QueryAssertion } from '../../../../contract/assertion.ts';
import type { BackupProof, CountedTable } from '../../../../contract/prove.ts';
import { pluralize } from '../../../../contract/wording.ts';
import { judgeQueryAssertion } from '../../../base/assertion/judge.ts';
import { describeAnswer, faultOfAnswer } from '../levels/describe-answer.ts';
import { levelFailed, levelProven, type LevelResult } from '../levels/ladder.ts';
import { InconclusiveError, type ProbeContext, QueryFailed } from '../../examine/probe.ts';
import { queryFaultWithoutValues } from '../../examine/without-values.ts';
import type { RestoredQuery } from './count-tables.ts';
import type { ProgressTracker } from '../track-progress.ts';
import type { BackupFault } from '../../../../contract/readiness.ts';
import { faultEmpty } from '../fault.ts';
import type { Format } from '../format.ts';

export type ProofCheck = BackupProof['checks'][number];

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
  /** Of the first check that failed. */
  #fault: BackupFault | undefined;
  readonly #context: ProbeContext;
  readonly #progress: ProgressTracker | undefined;

  constructor(context: ProbeContext, progress: ProgressTracker | undefined) {
    this.#context = context;
    this.#progress = progress;
  }

  /** @returns the proof level `asserted`; null when there is data and nothing was asked */
  async examine(
    format: Format,
    copy: { name: string; madeMs: number; query: RestoredQuery; folder: string | undefined },
    { assert = [], whileRestored }: RestoredQuestions,
  ): Promise<LevelResult | null> {
    const { madeMs, query, folder } = copy;
    this.#progress?.report('counting what came back');
    try {
      const counted = await format.content.count({ query, folder, madeMs, now: this.#context.clock.now() }, (table) => {
        this.tables.push(table);
        if (folder === undefined) this.#progress?.table(table.name, true, table.rows);
      });
      [this.amount, this.isEmpty] = [counted.amount, counted.isEmpty];
    } catch (thrown) {
      if (!(thrown instanceof QueryFailed)) throw thrown;
      throw new InconclusiveError(
        'not-counted',
        `The backup restores, but its rows cannot be counted: ${queryFaultWithoutValues(thrown)}.`,
      );
    }
    this.isOnlyRoles =
      format.mayHoldDatabases === true && this.tables.length === 0 && /globals|roles/iu.test(copy.name);
    this.tables.sort((a, b) => b.rows - a.rows);
    if (assert.length > 0) this.#progress?.report('checking the restored data');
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
