/** Follows the items of a dump, and collects the roles, extensions and rows of each database. */
import { type DumpSummary, UNNAMED } from '../../../backups/core/dump-summary.ts';
import type { DumpItem } from './dump-item.ts';
import { NeedsCollector } from './dump-needs.ts';
import { DumpRoles } from './dump-roles.ts';
import { RowCounter } from './row-counter.ts';
import { isInsert, readStatement, type Statement } from './statement.ts';

interface Section {
  roles: DumpRoles;
  counter: RowCounter;
}

export class DumpSurvey {
  /** The database that the dump is connected to. */
  database = UNNAMED;
  readonly #sections = new Map<string, Section>();
  readonly #needs = new NeedsCollector();
  #hasGrants = false;

  /** Returns the parsed statement, unless the item is an INSERT or no statement. */
  take(item: DumpItem): Statement | null {
    this.#needs.take(item);
    if (item.type === 'connect') this.database = item.database;
    const { roles, counter } = this.section(this.database);
    if (item.type === 'rows') counter.rows(item.bytes);
    if (item.type === 'rows-end') counter.endRows();
    if (item.type !== 'copy' && item.type !== 'statement') return null;
    if (isInsert(item.sql)) {
      counter.insert(item.sql);
      return null;
    }
    const statement = readStatement(item.sql, item.at);
    this.#hasGrants ||= statement.head.startsWith('grant ');
    roles.take(statement);
    if (item.type === 'copy') counter.beginCopy(statement);
    else counter.statement(statement);
    return statement;
  }

  section(database: string): Section {
    const section = this.#sections.get(database) ?? { roles: new DumpRoles(), counter: new RowCounter() };
    this.#sections.set(database, section);
    return section;
  }

  summarize(): DumpSummary {
    const databases = new Map([...this.#sections].map(([name, { counter }]) => [name, counter.tables]));
    return { databases, needs: this.#needs.needs, hasGrants: this.#hasGrants };
  }
}
