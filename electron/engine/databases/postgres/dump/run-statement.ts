/**
 * Executes one dump statement on the temporary server. Missing prerequisites are created and the statement is retried.
 * Errors that the PostgreSQL documentation describes as harmless are ignored, and all others are classified.
 */
import type { DatabaseError } from 'pg';
import { sqlText } from '../../../../contract/quoting.ts';
import { explainRefusal } from './judge-refusal.ts';
import { MissingExtensions } from './missing-extensions.ts';
import { extensionCreatedBy, isOwnerChange, rolesNamedBy, tablespacesNamedBy } from './named-objects.ts';
import { OutsideObjects } from './outside-objects.ts';
import { ProgramWatch } from './program-watch.ts';
import type { TempCluster } from './temp-cluster.ts';
import type { SqlToken } from './sql-words.ts';
import {
  isLanguageExtension,
  isWrapperExtension,
  languageOf,
  isNetworkExtension,
  STUB_CALLED,
  STUB_CRON,
  stubFunction,
  stubWrapper,
} from './stand-ins.ts';
import { formatDumpPosition, readStatement, type Statement } from './statement.ts';
import { isDuplicate, isIgnorable, isLeftOut, isMissing, mayHaveAllRights, nameOfLeftOut } from './statement-rules.ts';
import { TimescaleRestore } from './timescale-restore.ts';
import { InconclusiveError } from '../../../backups/core/outcome.ts';
import type { RestoreFailed } from '../../../backups/core/restored.ts';

export class StatementRunner {
  writtenBy: number | null = null;
  hasGrants = false;
  readonly leftOut: string[] = [];
  readonly missingExtensions = new MissingExtensions();
  readonly timescale: TimescaleRestore;
  readonly outside: OutsideObjects;
  readonly programs: ProgramWatch;
  /** Databases in which objects were created. */
  readonly filled = new Set<string>();
  readonly #cluster: TempCluster;
  #languages: ReadonlySet<string> = new Set();

  constructor(cluster: TempCluster) {
    this.#cluster = cluster;
    this.timescale = new TimescaleRestore(cluster);
    this.outside = new OutsideObjects(cluster, this.missingExtensions);
    this.programs = new ProgramWatch(cluster);
  }

  async run(sql: Buffer, at: string | number): Promise<void> {
    const statement = readStatement(sql, at);
    const { head, words } = statement;
    for (const role of rolesNamedBy(head, words)) await this.#cluster.ensureRole(role);
    this.hasGrants ||= head.startsWith('grant ');
    if (isLeftOut(statement) || isOwnerChange(words)) {
      const name = nameOfLeftOut(statement);
      if (name !== null) this.leftOut.push(name);
      return;
    }
    if (/^(?:create|alter|set|drop) /u.test(head))
      for (const name of tablespacesNamedBy(words)) await this.#cluster.ensureTablespace(name);
    await this.programs.beforeStatement(statement);
    await this.#execute(statement);
  }

  /** Returns true if the server is ready to receive rows. */
  async startCopy(sql: Buffer, at: string | number): Promise<boolean> {
    const fault = await this.#cluster.session.startCopy(sql);
    if (fault === null) this.filled.add(this.#cluster.session.database);
    else if (!this.leaveOutCopy(fault, sql, at)) throw this.judge(fault, sql, at);
    return fault === null;
  }

  /** Returns true if the table was skipped because of a missing extension. */
  leaveOutCopy(fault: DatabaseError, sql: Buffer, at: string | number): boolean {
    return this.#leaveOut(fault, readStatement(sql, at));
  }

  #leaveOut(fault: DatabaseError, statement: Statement): boolean {
    return this.missingExtensions.leaveOut(fault, statement, this.#cluster.session.database);
  }

  judge(fault: DatabaseError, sql: Buffer, at: string | number): InconclusiveError | RestoreFailed {
    const { head } = readStatement(sql.subarray(0, 10_000), at);
    const onlyRows =
      this.filled.size === 0 &&
      isMissing(fault) &&
      /^(?:copy|insert|alter table|create (?:unique )?index|select pg_catalog \. setval)/u.test(head);
    return this.#judge(fault, head, at, onlyRows ? 'tables' : null);
  }

  #judge(
    fault: DatabaseError,
    head: string,
    at: string | number,
    leftOut: string | null,
  ): InconclusiveError | RestoreFailed {
    const { missingLocale, major: server, session } = this.#cluster;
    const missingExtension = this.missingExtensions.causeOf(fault, session.database);
    const refusal = explainRefusal({
      fault,
      at,
      head,
      writtenBy: this.writtenBy,
      server,
      missingLocale,
      missingExtension,
      leftOut,
    });
    const blamesDump = !(refusal instanceof InconclusiveError) || refusal.reason === 'incomplete';
    return (blamesDump ? this.timescale.explain(fault, head, formatDumpPosition(at)) : null) ?? refusal;
  }

  async #execute(statement: Statement): Promise<void> {
    const { head, sql, words } = statement;
    if (head.startsWith('create extension')) return this.#createExtension(statement);
    if (head.startsWith('create foreign data wrapper')) return this.#createWrapper(words[4]?.raw ?? '', statement);
    if (head.startsWith('create database')) return this.#createDatabase(statement);
    if (head.startsWith('create tablespace')) return; // Already created as a referenced tablespace.
    if (/^create (?:role|user|group) /u.test(head)) return;
    if (head.startsWith('drop database')) return this.#dropDatabase(statement);
    if (/^create (?:or replace )?(?:function|procedure) /u.test(head)) return this.#createFunction(statement);
    if (/^create schema /u.test(head)) return this.#createSchema(statement);
    if (head.startsWith('set client_encoding ')) await this.#fitEncoding(words.at(-1)?.value.toUpperCase() ?? '');
    const fault = await this.#attempt(sql);
    if (fault !== null && !(await this.#handleRefusal(fault, statement))) return;
    if (/^create (?:(?:unlogged|foreign|materialized) )*(?:table|view|type|domain|sequence) /u.test(head))
      this.filled.add(this.#cluster.session.database);
  }

  /** SQL_ASCII data has no known encoding, so it only loads into an SQL_ASCII database. */
  async #fitEncoding(encoding: string): Promise<void> {
    const { session, server } = this.#cluster;
    const isOwnAndEmpty = this.filled.size === 0 && session.database === server.database;
    if (encoding === 'SQL_ASCII' && isOwnAndEmpty) await this.#cluster.recreateOwnDatabase('SQL_ASCII');
  }

  /** Uses a savepoint inside a transaction, because a failed statement would otherwise abort it. */
  async #attempt(sql: Buffer): Promise<DatabaseError | null> {
    const { session } = this.#cluster;
    if (!session.isInTransaction) return (await session.run(sql)).fault;
    await session.run('SAVEPOINT blackstart');
    const { fault } = await session.run(sql);
    if (fault !== null) await session.run('ROLLBACK TO SAVEPOINT blackstart');
    else if (session.isInTransaction) await session.run('RELEASE SAVEPOINT blackstart');
    return fault;
  }

  /**
   * Ignores harmless errors, creates missing prerequisites and classifies all other errors. Returns true if a retry
   * succeeded.
   */
  async #handleRefusal(fault: DatabaseError, statement: Statement): Promise<boolean> {
    const { head, at, words } = statement;
    this.programs.noteFault(fault);
    if (isIgnorable(fault, statement)) return false;
    if (head.startsWith('refresh materialized view') && needsOtherServers(fault)) {
      const view = words.slice(3).map(({ value }) => value);
      this.leftOut.push(`the externally sourced rows of materialized view ${view.join('')}`);
      return false;
    }
    if (head.startsWith('create collation')) {
      await this.#replaceCollation(words, fault, at);
      return false;
    }
    const remaining = await this.#retry(fault, statement);
    if (remaining === null || this.#leaveOut(remaining, statement)) return remaining === null;
    throw this.#judge(remaining, head, at, await this.#findLeftOut(remaining, statement));
  }

  /** Returns the remaining error, or null if the retry succeeded. */
  async #retry(fault: DatabaseError, statement: Statement): Promise<DatabaseError | null> {
    if (await this.outside.provide(fault, statement)) {
      const next = await this.#attempt(statement.sql);
      return next === null ? null : this.#retry(next, statement);
    }
    if (await this.#provideMissing(fault, statement)) return this.#attempt(statement.sql);
    const isForbidden = fault.code === '42501';
    return isForbidden && mayHaveAllRights(statement)
      ? (await this.#cluster.runWithAllRights(statement.sql)).fault
      : fault;
  }

  /** Returns true if it created an object that the statement may depend on. */
  async #provideMissing({ code }: DatabaseError, { head, words }: Statement): Promise<boolean> {
    if (code === '3F000' && head.startsWith('create ')) {
      // A dump of individual tables does not create their schema.
      const dot = words.findIndex(({ value, kind }) => kind === 'sign' && value === '.');
      const schema = words[dot - 1];
      return (
        schema !== undefined && (await this.#attempt(Buffer.from(`CREATE SCHEMA ${schema.raw}`, 'latin1'))) === null
      );
    }
    if (code !== '42704') return false;
    let made = false;
    for (const [place, { kind, value }] of words.entries()) {
      if (kind !== 'word' || value !== 'collate') continue;
      const name = words[place + 2]?.value === '.' ? words[place + 3] : words[place + 1];
      if (name !== undefined) made = (await this.#copyCollation(`pg_catalog.${name.raw}`, name.value)) || made;
    }
    return made;
  }

  async #replaceCollation(words: readonly SqlToken[], fault: DatabaseError, at: string | number): Promise<void> {
    const open = words.findIndex(({ value }) => value === '(' || value === 'from');
    const name = words.slice(2, open).filter(({ value }) => !['if', 'not', 'exists'].includes(value));
    if (!(await this.#copyCollation(name.map(({ raw }) => raw).join(''), name.at(-1)?.value ?? '')))
      throw this.#judge(fault, 'create collation', at, null);
  }

  /** Substitutes the C collation. This changes the sort order, but not the rows or constraints. */
  async #copyCollation(name: string, locale: string): Promise<boolean> {
    const { fault } = await this.#cluster.runWithAllRights(
      Buffer.from(`CREATE COLLATION ${name} FROM pg_catalog."C"`, 'latin1'),
    );
    if (fault === null) this.#cluster.missingLocale ??= locale;
    return fault === null;
  }

  async #createExtension(statement: Statement): Promise<void> {
    const { sql, words } = statement;
    const name = extensionCreatedBy(words);
    if (name === undefined) return;
    if (isWrapperExtension(name.value)) return this.#createWrapper(name.raw, statement);
    if (name.value === 'pg_cron') {
      await this.#attempt(Buffer.from(STUB_CRON));
      return;
    }
    if (isLanguageExtension(name.value)) {
      await this.#attempt(sql); // Trusted languages need no privileges. Functions in other languages are stubbed.
      return;
    }
    let { fault } = await this.#cluster.runWithAllRights(sql);
    if (fault !== null && (await this.outside.provideExtensionSchema(fault, statement)))
      fault = (await this.#cluster.runWithAllRights(sql)).fault;
    if (fault !== null && !isDuplicate(fault))
      await this.missingExtensions.add(name.value, fault, this.#cluster.session);
    else if (isNetworkExtension(name.value)) await this.#cluster.forbidExtension(name.value);
    else if (name.value === 'timescaledb') await this.timescale.begin();
  }

  async #createWrapper(name: string, { head, at }: Statement): Promise<void> {
    const { fault } = await this.#cluster.runWithAllRights(Buffer.from(stubWrapper(name), 'latin1'));
    if (fault !== null && !isDuplicate(fault)) throw this.#judge(fault, head, at, null);
  }

  async #createDatabase({ sql, words, head, at }: Statement): Promise<void> {
    const valueOf = (...names: string[]): string | null => {
      const place = words.findIndex(({ kind, value }) => kind === 'word' && names.includes(value));
      const value = place < 0 ? undefined : words[words[place + 1]?.value === '=' ? place + 2 : place + 1];
      return value?.value ?? null;
    };
    const fault = await this.#cluster.createDatabase(
      sql,
      words[2]?.raw ?? '',
      valueOf('encoding'),
      valueOf('locale', 'lc_collate', 'icu_locale', 'builtin_locale'),
    );
    if (fault !== null) throw this.#judge(fault, head, at, null);
  }

  /** A dump created with --clean drops its databases first. The databases of a new server are kept. */
  async #dropDatabase({ sql, words }: Statement): Promise<void> {
    const name = words.at(-1)?.value ?? '';
    if (!['postgres', 'template0', 'template1', this.#cluster.session.database].includes(name))
      await this.#cluster.runWithAllRights(sql);
  }

  async #createSchema(statement: Statement): Promise<void> {
    const { words, text, head, at } = statement;
    const place = words.findIndex(({ kind, value }) => kind === 'word' && value === 'authorization');
    const owner = words[place + 1];
    // The dump role cannot act as the schema owner on this server.
    const sql =
      place < 0 || owner === undefined
        ? statement.sql
        : Buffer.from(
            text.slice(0, words[place]?.start) + (place === 2 ? owner.raw : '') + text.slice(owner.end),
            'latin1',
          );
    const fault = await this.#attempt(sql);
    if (fault !== null && !isDuplicate(fault)) throw this.#judge(fault, head, at, null);
  }

  async #createFunction(statement: Statement): Promise<void> {
    const { sql, text, words, at } = statement;
    const language = languageOf(words)?.value ?? 'sql';
    const stands = !(await this.#isTrusted(language));
    const fault = await this.#attempt(stands ? Buffer.from(stubFunction(text, words), 'latin1') : sql);
    if (fault === null || (stands && this.#leaveOut(fault, statement))) return;
    if (stands)
      throw new InconclusiveError(
        'extension-missing',
        `The dump creates functions in the language ${language}, which is not installed on this laptop (${formatDumpPosition(at)}: ${fault.message}). To test the dump, restore it on a separate server.`,
      );
    await this.#handleRefusal(fault, statement);
  }

  /** A trusted language cannot access anything outside the database. */
  async #isTrusted(language: string): Promise<boolean> {
    if (!this.#languages.has(language)) {
      const trusted = "SELECT lanname FROM pg_catalog.pg_language WHERE lanpltrusted OR lanname = 'internal'";
      const { text } = await this.#cluster.session.run(trusted);
      this.#languages = new Set([...text.split('\n'), 'sql']);
    }
    return this.#languages.has(language);
  }

  /**
   * Returns a schema-qualified object that the statement references but the dump never created, as happens with partial
   * dumps.
   */
  async #findLeftOut(fault: DatabaseError, { head, words }: Statement): Promise<string | null> {
    if (!isMissing(fault) || !/^(?:create|alter table) /u.test(head)) return null;
    const names = namesWithSchema(words);
    // The first name is the object that the statement creates or alters.
    for (const name of this.filled.size === 0 && head.startsWith('alter') ? names : names.slice(1)) {
      if (!(await this.#exists(name))) return name;
    }
    return null;
  }

  /** Looks up a table, index, view, type or function. */
  async #exists(name: string): Promise<boolean> {
    const literal = sqlText(name);
    const lookups = ['to_regclass', 'to_regtype', 'to_regproc'].map((find) => `pg_catalog.${find}(${literal}) IS NULL`);
    const { text } = await this.#cluster.session.run(Buffer.from(`SELECT ${lookups.join(' AND ')}`, 'latin1'));
    return text !== 't';
  }
}

/** Returns true if the rows come from a foreign table or from a function that a restore test does not run. */
function needsOtherServers({ code = '' }: DatabaseError): boolean {
  return ['55000', '42501', STUB_CALLED].includes(code) || code.startsWith('HV');
}

/** Returns each `schema.name` as written. pg_catalog objects are excluded, because they exist on every server. */
function namesWithSchema(words: readonly SqlToken[]): string[] {
  return words.flatMap(({ kind, value, raw }, place) => {
    const [dot, name] = words.slice(place + 1, place + 3);
    return dot?.value !== '.' || name === undefined || kind === 'sign' || value === 'pg_catalog'
      ? []
      : [`${raw}.${name.raw}`];
  });
}
