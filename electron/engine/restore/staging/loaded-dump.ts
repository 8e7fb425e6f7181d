/** Gives read-only access to a dump that the target has loaded, as a temporary server does in a restore test. */
import type { CountedTable } from '../../../contract/restore-test.ts';
import type { Content } from '../../backups/contents/content.ts';
import type { RestoredQuery } from '../../backups/contents/count-tables.ts';
import type { DataReceiver } from '../../backups/core/data-receiver.ts';
import { UNNAMED } from '../../backups/core/dump-summary.ts';
import type { DumpedTables } from '../../backups/core/dumped-tables.ts';
import { QueryFailed, type RestoredContent } from '../../backups/core/restored.ts';
import type { DumpFindings } from '../../backups/formats/dump-pass.ts';
import { countAll } from './stage-database.ts';

export class LoadedDump {
  readonly #content: Content;
  readonly #found: DumpFindings;
  readonly #receiver: DataReceiver;

  constructor(content: Content, found: DumpFindings, receiver: DataReceiver) {
    this.#content = content;
    this.#found = found;
    this.#receiver = receiver;
  }

  /** @param database Only for a dump that creates its own databases. */
  queryIn(database = UNNAMED): RestoredQuery {
    const client = this.#content.dialect?.client;
    return async (sql) => {
      if (client === undefined || this.#receiver.query === undefined)
        throw new QueryFailed('the target cannot be queried');
      const script = [
        database === UNNAMED ? '' : client.useDatabase(database),
        client.beforeQuerying,
        // Compressed rows are invisible in restoring mode.
        this.#found.owned.extensions?.has('timescaledb') === true ? 'SET timescaledb.restoring = off;' : '',
        `${sql}\n;\n`,
      ];
      const { ok, printed } = await this.#receiver.query(script.join('\n'));
      if (!ok) throw new QueryFailed(client.complaint(printed));
      return client.readAnswer(printed.replace(/\r?\n$/u, ''));
    };
  }

  /** Returns null for an engine without SQL. */
  restored(wanted: string | undefined): RestoredContent | null {
    if (this.#content.dialect === undefined) return null;
    const { owned, hasGrants } = this.#found;
    const rowsOf = (tables: DumpedTables): number => tables.totals().reduce((sum, { rows }) => sum + rows, 0);
    const filled = this.#sections().toSorted(([, a], [, b]) => rowsOf(b) - rowsOf(a));
    const names = [...new Set([...filled.map(([name]) => name), ...(owned.databases ?? [])])];
    return {
      query: this.queryIn(names.find((name) => name === wanted) ?? names[0]),
      databases: names
        .filter((name) => name !== UNNAMED)
        .map((name) => ({
          name,
          role: name === 'postgres' ? 'maintenance' : 'application',
          query: this.queryIn(name),
        })),
      ...(hasGrants === undefined ? {} : { hasGrants }),
    };
  }

  /** Returns the rows that were counted on the way, or null if only the target can count them. */
  counted(): CountedTable[] | null {
    const sections = this.#sections();
    if (sections.some(([, { isExact }]) => !isExact)) return null;
    return sections.flatMap(([name, tables]) => inPart(name, tables.totals()));
  }

  /** Returns no table if the count fails. The plan then checks the minimum counts, and reports the error. */
  async countOnTarget(): Promise<CountedTable[]> {
    const all: CountedTable[][] = [];
    try {
      for (const [name, tables] of this.#sections())
        all.push(inPart(name, tables.isExact ? tables.totals() : await countAll(this.#content, this.queryIn(name))));
      return all.flat();
    } catch (thrown) {
      if (thrown instanceof QueryFailed) return [];
      throw thrown;
    }
  }

  /** The databases that were sent, by their names on the target. */
  #sections(): [string, DumpedTables][] {
    const { owned, databases } = this.#found;
    if (owned.databases !== undefined) return [...databases].filter(([, { hasTables }]) => hasTables);
    const tables = databases.get(owned.database ?? UNNAMED);
    return tables === undefined ? [] : [[UNNAMED, tables]];
  }
}

const inPart = (part: string, tables: CountedTable[]): CountedTable[] =>
  part === UNNAMED ? tables : tables.map((table) => ({ ...table, part }));
