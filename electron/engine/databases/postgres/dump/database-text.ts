/** Rewrites one database of a dump, with its owners and privileges, so that it loads under any name. */
import { UNNAMED } from '../../../backups/core/dump-summary.ts';
import { RestoreFailed } from '../../../backups/core/restored.ts';
import type { DumpFindings } from '../../../backups/formats/dump-pass.ts';
import type { DumpSurvey } from './dump-survey.ts';
import { createRole } from './role-script.ts';
import { END_OF_STATEMENT, isCreateTable, type Statement } from './statement.ts';

/**
 * These statements affect the server or refer to a database by name. Older servers lack transaction_timeout, and
 * another host lacks the tablespaces.
 */
const NOT_OF_THIS_DATABASE = new RegExp(
  `^(?:${[
    '(?:create|alter|drop|comment on) (?:database|role|user(?! mapping)|group|tablespace)',
    '(?:grant|revoke|security label) .*on (?:database|tablespace|parameter)',
    'alter system',
    'set (?:transaction_timeout|default_tablespace)',
  ].join('|')}) `,
  'u',
);

/**
 * psql commits when its input ends, even if the sender was killed. A commit evaluates this cursor and fails, unless the
 * end of the dump has closed it.
 */
const FORBID_COMMIT = Buffer.from(
  "DECLARE incomplete_dump CURSOR WITH HOLD FOR SELECT pg_catalog.set_config('the dump is incomplete', '', true);\n",
);
const ALLOW_COMMIT = Buffer.from('CLOSE incomplete_dump;\n');

export class DatabaseText {
  readonly #wanted: string;
  readonly #isAtomic: boolean;
  readonly #survey: DumpSurvey;
  #selected: string | null = null;
  /** The statements before the first table. Until then, they may belong to the server instead of a database. */
  #pending = { database: UNNAMED, text: Array.of<Buffer>(), hasCreated: false };
  #isInTransaction = false;
  #authorization = '';
  #knownRoles: Set<string> | null = null;
  readonly #lateRoles: string[] = [];

  constructor({ database, isAtomic = false }: { database: string; isAtomic?: boolean }, survey: DumpSurvey) {
    this.#wanted = database;
    this.#isAtomic = isAtomic;
    this.#survey = survey;
  }

  isSelected(): boolean {
    const { database } = this.#survey;
    return this.#selected === null ? [UNNAMED, this.#wanted].includes(database) : database === this.#selected;
  }

  /** The roles named so far have been created. From here on, the text creates any other before its first use. */
  createRolesExcept(existing: ReadonlySet<string>): void {
    this.#knownRoles = new Set([...existing, ...this.describe().owned.roles.keys()]);
  }

  rewrite(statement: Statement): Buffer[] {
    const { database } = this.#survey;
    if (this.#pending.database !== database) this.#pending = { database, text: [], hasCreated: false };
    this.#pending.text.push(...this.#createRoles());
    if (this.#keeps(statement)) this.#pending.text.push(statement.sql, END_OF_STATEMENT);
    return this.#selected !== null || isCreateTable(statement) ? this.beforeRows() : [];
  }

  beforeRows(): Buffer[] {
    const start = this.#selected === null && this.#isAtomic ? [FORBID_COMMIT] : [];
    this.#selected = this.#survey.database;
    const pending = this.#pending.text.splice(0);
    return this.#pending.database === this.#selected ? [...start, ...pending] : start;
  }

  end(): Buffer[] {
    if (this.#isInTransaction)
      throw new RestoreFailed('the dump is truncated: a transaction is never committed', 'cut-off');
    return this.#isAtomic ? [ALLOW_COMMIT] : [];
  }

  describe(): Pick<DumpFindings, 'owned' | 'lateRoles'> {
    const name = this.#selected ?? UNNAMED;
    const { logins } = this.#survey.section(UNNAMED).roles;
    const roles = { ...this.#survey.section(name).roles.describe(logins), ...(logins.size > 0 && { logins }) };
    return { owned: { form: 'sql', database: name === UNNAMED ? null : name, ...roles }, lateRoles: this.#lateRoles };
  }

  /** A new database has nothing to drop, but it already has the public schema. The client decides when to commit. */
  #keeps({ head, words, text }: Statement): boolean {
    if (/^(?:begin|start transaction|commit|end)\b/u.test(head)) {
      this.#isInTransaction = /^(?:begin|start)/u.test(head);
      return false;
    }
    if (/^(?:re)?set session authorization/u.test(head)) this.#authorization = text;
    const isPublic = head.startsWith('create schema ') && words.length === 3 && words[2]?.value === 'public';
    if (isPublic || NOT_OF_THIS_DATABASE.test(head)) return false;
    this.#pending.hasCreated ||= head.startsWith('create ');
    const removes = words.some(({ kind, value }) => kind === 'word' && (value === 'drop' || value === 'lo_unlink'));
    return !removes || this.#pending.hasCreated;
  }

  #createRoles(): Buffer[] {
    const known = this.#knownRoles;
    if (known === null) return [];
    const missing = [...this.describe().owned.roles].filter(([role]) => !known.has(role));
    return missing.map(([role, login]) => {
      known.add(role);
      this.#lateRoles.push(role);
      const create = createRole(role, login || 'NOLOGIN');
      const asUser = `RESET SESSION AUTHORIZATION; ${create} ${this.#authorization}\n;`;
      return Buffer.from(`${this.#authorization === '' ? create : asUser}\n`, 'latin1');
    });
  }
}
