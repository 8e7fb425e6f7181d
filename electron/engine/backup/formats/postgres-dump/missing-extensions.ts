/** Extensions that a dump needs and this laptop lacks. What needs them is left out, and everything else is restored. */
import type { DatabaseError } from 'pg';
import { pluralize } from '../../../../contract/wording.ts';
import { postgresImageAdvice } from '../../servers/install-advice.ts';
import { listSome } from '../../contents/list-some.ts';
import type { Statement } from './statement.ts';
import { isMissing } from './statement-rules.ts';
import type { RestoredBackup } from '../../core/restored.ts';

/** A foreign key whose unique index was left out, and a way to store rows that an extension brings. */
const FOLLOWING_FAULTS = new Set(['42830', '22023']);

export class MissingExtensions {
  readonly #names = new Set<string>();
  readonly #databases = new Set<string>();
  readonly #tables: string[] = [];
  #statements = 0;
  #areAllInDump = true;

  get isEmpty(): boolean {
    return this.#names.size === 0;
  }

  add(name: string, database: string, { isInDump = true } = {}): void {
    this.#areAllInDump &&= isInDump;
    this.#names.add(name);
    this.#databases.add(database);
  }

  /** @returns the first missing extension, if its absence can be the cause of the fault */
  causeOf(fault: DatabaseError, database: string): string | null {
    const mayBeCause = this.#databases.has(database) && (isMissing(fault) || FOLLOWING_FAULTS.has(fault.code ?? ''));
    return mayBeCause ? ([...this.#names][0] ?? null) : null;
  }

  /** @returns whether the restore goes on without the statement */
  leaveOut(fault: DatabaseError, { head, words }: Statement, database: string): boolean {
    if (this.causeOf(fault, database) === null) return false;
    this.#statements += 1;
    if (/^create (?:unlogged )?table /u.test(head)) {
      const name = words[words.findIndex(({ value }) => value === '(' || value === 'partition' || value === 'of') - 1];
      this.#tables.push(Buffer.from(name?.value ?? '', 'latin1').toString('utf8'));
    }
    return true;
  }

  /** A table that was left out leaves the backup unproven. Anything else is worth a warning. @param major of the dump @param image in which it was restored */
  judge(major: number, image?: string): Pick<RestoredBackup, 'unproven'> & { warnings: string[] } {
    const [extension] = this.#names;
    if (extension === undefined) return { warnings: [] };
    const missing = `${image === undefined ? 'This laptop' : `The image ${image}`} lacks the PostgreSQL ${this.#names.size === 1 ? 'extension' : 'extensions'} ${listSome([...this.#names])}`;
    if (this.#tables.length > 0) {
      const tables = `${pluralize(this.#tables.length, 'table', 'tables')} (${listSome(this.#tables)})`;
      const message = `${missing}, so ${tables} could not be restored. All other tables were restored.${this.#areAllInDump ? '' : ' The dump does not create the extension either, as with pg_dump --schema: run CREATE EXTENSION before a restore.'}${image === undefined ? ' Install what is missing and check again.' : ''}${postgresImageAdvice(major)}`;
      return {
        warnings: [],
        unproven: { reason: 'extension-missing', message, isPartial: true, facts: { extension } },
      };
    }
    const leftOut =
      this.#statements === 0
        ? 'No table needs what is missing'
        : `The tables that the dump creates were restored, without ${pluralize(this.#statements, 'statement', 'statements')} for views, indexes, functions or the extension's own tables.${postgresImageAdvice(major)}`.slice(
            0,
            -1,
          );
    return { warnings: [`${missing}. ${leftOut}`] };
  }
}
