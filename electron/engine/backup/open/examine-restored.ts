/** What came back: counts the restored copy, and puts every question to it. Only counts and dates leave this file. */
import type { QueryAssertion } from '../../../contract/assertion.ts';
import type { BackupProof, CountedTable } from '../../../contract/prove.ts';
import { pluralize } from '../../../contract/wording.ts';
import { judgeQueryAssertion } from '../../base/assertion/judge.ts';
import { describeAnswer, faultOfAnswer } from './describe-answer.ts';
import { levelFailed, levelProven, type LevelResult } from '../core/ladder.ts';
import type { BackupContext } from '../core/context.ts';
import { queryFaultWithoutValues } from '../core/without-values.ts';
import { summarizeTables } from '../contents/content.ts';
import { forPeople, type RestoredQuery } from '../contents/count-tables.ts';
import type { ProgressTracker } from '../core/track-progress.ts';
import type { BackupFault } from '../../../contract/readiness.ts';
import { faultEmpty } from '../core/fault.ts';
import type { Format } from '../formats/format.ts';
import type { RestoredFiles } from '../core/restored-files.ts';
import { holdsOnlyServersOwn } from '../contents/servers-own.ts';
import { findRoots } from '../contents/find-roots.ts';
import { InconclusiveError } from '../core/outcome.ts';
import { QueryFailed, type RestoredDatabase } from '../core/restored.ts';

export type ProofCheck = BackupProof['checks'][number];

export interface RestoredQuestions {
  assert?: readonly QueryAssertion[] | undefined;
  /** Runs while the copy takes queries. Checks that it returns are recorded, and count as the others do. */
  whileRestored?:
    | ((
        query: RestoredQuery,
        tables: readonly CountedTable[],
        files?: RestoredFiles,
      ) => Promise<readonly ProofCheck[] | void>)
    | undefined;
}

/** In the summary. The tables of all are listed. */
const DATABASES_SHOWN = 5;

export class RestoredContent {
  /** The largest first; then those of further databases, each with its database as `part`. */
  readonly tables: CountedTable[] = [];
  readonly checks: ProofCheck[] = [];
  /** "3 tables with 1,204 rows" */
  amount = '';
  /** Of a server: the one that takes the queries, then the others. */
  databases: string[] = [];
  /** Of files: the paths that have a place of their own. */
  roots: string[] = [];
  /** A sentence, where there are several. */
  amountsByDatabase = '';
  isEmpty = false;
  /** It has only what every server has, and is made to lie beside the dumps of the databases. */
  isOnlyRoles = false;
  /** Of the first check that failed. */
  #fault: BackupFault | undefined;
  #others: readonly RestoredDatabase[] = [];
  #isNamed = false;
  readonly #context: BackupContext;
  readonly #progress: ProgressTracker | undefined;

  constructor(context: BackupContext, progress: ProgressTracker | undefined) {
    this.#context = context;
    this.#progress = progress;
  }

  /**
   * @param all the largest first @param wanted as a person named it
   * @param hasChecks checks that name no database are for the application's, as in a runbook
   */
  chooseDatabase(all: readonly RestoredDatabase[], wanted: string | undefined, hasChecks: boolean): string | undefined {
    const chosen = wanted ?? (all.find(({ isMaintenance }) => !hasChecks || !isMaintenance) ?? all[0])?.name;
    this.#isNamed = wanted !== undefined;
    this.#others = all.filter(({ name }) => name !== chosen);
    this.databases = chosen === undefined ? [] : [chosen, ...this.#others.map(({ name }) => name)];
    return chosen;
  }

  /** @returns the proof level `asserted`; null when there is data and nothing was asked */
  async examine(
    format: Format,
    copy: {
      name: string;
      madeMs: number;
      query: RestoredQuery;
      files: RestoredFiles | undefined;
    },
    { assert = [], whileRestored }: RestoredQuestions,
  ): Promise<LevelResult | null> {
    const { madeMs, query, files } = copy;
    this.#progress?.report('counting what came back');
    try {
      const counted = await format.content.count({ query, files, madeMs, now: this.#context.clock.now() }, (table) => {
        this.tables.push(table);
        if (files === undefined) this.#progress?.table(table.name, true, table.rows);
      });
      [this.amount, this.isEmpty] = [counted.amount, counted.isEmpty];
      this.tables.sort((a, b) => b.rows - a.rows);
      if (files !== undefined) this.roots = findRoots(files.list).filter((path) => forPeople(path) === path);
      await this.#countOthers(format, madeMs);
    } catch (thrown) {
      if (!(thrown instanceof QueryFailed)) throw thrown;
      throw new InconclusiveError(
        'not-counted',
        `The backup restores, but its rows cannot be counted: ${queryFaultWithoutValues(thrown)}.`,
      );
    }
    this.isOnlyRoles = format.mayHoldDatabases === true && holdsOnlyServersOwn(this.tables, copy.name);
    if (assert.length > 0) this.#progress?.report('checking the restored data');
    for (const assertion of assert) this.checks.push(await this.#check(assertion, query, madeMs));
    this.checks.push(...((await whileRestored?.(query, this.tables, files)) ?? []));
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

  /** The backup is empty only if all its databases are, or the one that a person named. */
  async #countOthers({ content }: Format, madeMs: number): Promise<void> {
    if (this.#others.length === 0) return;
    const amounts = [`${forPeople(this.databases[0] ?? '')} has ${this.amount}`];
    for (const { name, query } of this.#others) {
      const [part, tables]: [string, CountedTable[]] = [forPeople(name), []];
      const { amount } = await content.count(
        { query, files: undefined, madeMs, now: this.#context.clock.now() },
        (table) => {
          tables.push({ ...table, part, units: content.units });
        },
      );
      this.tables.push(...tables.toSorted((a, b) => b.rows - a.rows));
      amounts.push(`${part} has ${amount}`);
    }
    if (this.#isNamed && this.isEmpty) return;
    ({ amount: this.amount, isEmpty: this.isEmpty } = summarizeTables(this.tables, content.units));
    const more = amounts.length > DATABASES_SHOWN ? `; and ${amounts.length - DATABASES_SHOWN} more` : '';
    this.amountsByDatabase = `Of its ${amounts.length} databases, ${amounts.slice(0, DATABASES_SHOWN).join('; ')}${more}.`;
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
