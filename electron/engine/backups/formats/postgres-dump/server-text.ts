/** Rewrites all databases of a dump for an empty server. */
import { UNNAMED } from '../../core/dump-summary.ts';
import type { DumpFindings } from '../dump-pass.ts';
import { createdExtension, DumpRoles } from './dump-roles.ts';
import type { DumpSurvey } from './dump-survey.ts';
import { END_OF_STATEMENT, type Statement } from './statement.ts';

const OF_EVERY_SERVER = ['postgres', 'template1'];
/**
 * A new server has nothing to drop, and another host lacks the tablespaces. Roles are created before the dump is
 * loaded.
 */
const NOT_FOR_NEW_SERVER =
  /^(?:drop (?:database|role)|create role|(?:create|alter|drop|comment on) tablespace|(?:grant|revoke) .*on tablespace|set (?:transaction_timeout|default_tablespace)) /u;

export class ServerText {
  readonly #survey: DumpSurvey;
  readonly #roles = new DumpRoles();
  readonly #created = new Set<string>();

  constructor(survey: DumpSurvey) {
    this.#survey = survey;
  }

  readonly isSelected = (): boolean => true;
  readonly beforeRows = (): Buffer[] => [];
  readonly end = (): Buffer[] => [];

  describe(): Pick<DumpFindings, 'owned'> {
    const connected = [...this.#survey.summarize().databases.keys()].filter((name) => name !== UNNAMED);
    const databases = connected.filter((name) => !OF_EVERY_SERVER.includes(name));
    const logins = new Map([...[...this.#created].map((role) => [role, 'NOLOGIN'] as const), ...this.#roles.logins]);
    const roles = this.#roles.describe(logins);
    return { owned: { form: 'sql', database: null, ...roles, ...(connected.length === 0 ? {} : { databases }) } };
  }

  /** An existing role keeps its password, because the next `\connect` could otherwise fail. */
  rewrite(statement: Statement): Buffer[] {
    const { sql, head, words } = statement;
    const name = words[2]?.value ?? '';
    this.#roles.take(statement);
    if (head.startsWith('create role ')) this.#created.add(name);
    // The mode ends with the session, at the next database.
    if (createdExtension(statement) === 'timescaledb')
      return [sql, END_OF_STATEMENT, Buffer.from('SET timescaledb.restoring = on;\n')];
    const createsDatabase = head.startsWith('create database ');
    if (NOT_FOR_NEW_SERVER.test(head) || (createsDatabase && OF_EVERY_SERVER.includes(name))) return [];
    const clause = createsDatabase ? 'tablespace' : head.startsWith('alter role ') ? 'password' : null;
    const first = words.findIndex(({ kind, value }, index) => index > 2 && kind === 'word' && value === clause);
    if (first < 0) return [sql, END_OF_STATEMENT];
    const from = words[first - 1]?.value === 'encrypted' ? words[first - 1] : words[first];
    const to = words[first + (words[first + 1]?.value === '=' ? 2 : 1)];
    return [sql.subarray(0, from?.start), sql.subarray(to?.end ?? sql.length), END_OF_STATEMENT];
  }
}
