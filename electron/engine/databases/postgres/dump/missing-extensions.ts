/**
 * Tracks extensions that a dump requires but that could not be created. Dependent objects are skipped, and everything
 * else is restored.
 */
import type { DatabaseError } from 'pg';
import { pluralize } from '../../../../contract/wording.ts';
import { postgresImageAdvice } from '../../../backups/servers/install-advice.ts';
import { listSome } from '../../../backups/contents/list-some.ts';
import type { Statement } from './statement.ts';
import { isMissing } from './statement-rules.ts';
import type { RestoredBackup } from '../../../backups/core/restored.ts';
import type { SqlSession } from '../server/sql-session.ts';
import { postgresMessageWithoutValues } from '../../../backups/core/without-values.ts';

/** Follow-on errors: a foreign key whose unique index was skipped, and a storage option provided by an extension. */
const FOLLOWING_FAULTS = new Set(['42830', '22023']);

export interface MissingExtension {
  name: string;
  /** Why it could not be created although it is installed. Null if it is not installed. */
  refusal: string | null;
}

export class MissingExtensions {
  readonly #extensions = new Map<string, MissingExtension>();
  readonly #databases = new Set<string>();
  readonly #tables: string[] = [];
  #statements = 0;
  #areAllInDump = true;

  get isEmpty(): boolean {
    return this.#extensions.size === 0;
  }

  /** The error does not tell whether it is installed, because that code differs between versions and has other causes. */
  async add(name: string, fault: DatabaseError, session: SqlSession, { isInDump = true } = {}): Promise<void> {
    const { text } = await session.run('SELECT name FROM pg_catalog.pg_available_extensions');
    const refusal = text.split('\n').includes(name)
      ? `The PostgreSQL extension ${name} is installed, but could not be created (${postgresMessageWithoutValues(fault)})`
      : null;
    this.#areAllInDump &&= isInDump;
    this.#extensions.set(name, { name, refusal });
    this.#databases.add(session.database);
  }

  /** Returns the first missing extension if it could have caused the error. */
  causeOf(fault: DatabaseError, database: string): MissingExtension | null {
    const mayBeCause = this.#databases.has(database) && (isMissing(fault) || FOLLOWING_FAULTS.has(fault.code ?? ''));
    return mayBeCause ? ([...this.#extensions.values()][0] ?? null) : null;
  }

  /** Returns true if the statement is skipped and the restore continues. */
  leaveOut(fault: DatabaseError, { head, words }: Statement, database: string): boolean {
    if (this.causeOf(fault, database) === null) return false;
    this.#statements += 1;
    if (/^create (?:unlogged )?table /u.test(head)) {
      const name = words[words.findIndex(({ value }) => value === '(' || value === 'partition' || value === 'of') - 1];
      this.#tables.push(Buffer.from(name?.value ?? '', 'latin1').toString('utf8'));
    }
    return true;
  }

  /**
   * A skipped table means that the backup is not verified. Any other skipped object only causes a warning.
   * @param major PostgreSQL major version of the dump.
   * @param image Container image used for the restore.
   */
  judge(major: number, image?: string): Pick<RestoredBackup, 'unproven'> & { warnings: string[] } {
    const [extension] = this.#extensions.keys();
    if (extension === undefined) return { warnings: [] };
    const all = [...this.#extensions.values()];
    const absent = all.flatMap(({ name, refusal }) => (refusal === null ? name : []));
    const lacking = `${image === undefined ? 'This laptop' : `The image ${image}`} does not have the PostgreSQL ${absent.length === 1 ? 'extension' : 'extensions'} ${listSome(absent)}`;
    const missing = [absent.length === 0 ? [] : lacking, all.flatMap(({ refusal }) => refusal ?? [])].flat().join('. ');
    if (this.#tables.length > 0) {
      const tables = `${pluralize(this.#tables.length, 'table', 'tables')} (${listSome(this.#tables)})`;
      const message = `${missing}, so ${tables} could not be restored. All other tables were restored.${this.#areAllInDump ? '' : ' The dump also does not create the extension, as happens with pg_dump --schema: run CREATE EXTENSION before a restore.'}${image === undefined && absent.length > 0 ? ' Install the missing extensions and try again.' : ''}${postgresImageAdvice(major)}`;
      return {
        warnings: [],
        unproven: { reason: 'extension-missing', message, isPartial: true, facts: { extension } },
      };
    }
    const leftOut =
      this.#statements === 0
        ? 'No tables are affected'
        : `The tables that the dump creates were restored, but the restore skipped ${pluralize(this.#statements, 'statement', 'statements')} for views, indexes, functions or the extension's own tables.${postgresImageAdvice(major)}`.slice(
            0,
            -1,
          );
    return { warnings: [`${missing}. ${leftOut}`] };
  }
}
