/** Collects the counts of a backup, or of one of its parts, during a restore test. */
import type { CountedTable } from '../../../contract/restore-test.ts';
import type { RestoredFiles } from '../../backups/core/restored-files.ts';
import type { RestoredContent } from '../../backups/core/restored.ts';
import type { Content } from '../../backups/contents/content.ts';
import { toDisplayName } from '../../backups/contents/count-tables.ts';
import type { Counts } from './counts.ts';
import { measureFiles } from './measure-files.ts';
import { digestRows } from './rows/digest-rows.ts';
import type { TableDigests } from './rows/digests.ts';

export class Tally {
  readonly counts: Counts;
  readonly #key: Buffer;

  /** @param key HMAC key for fingerprints and row digests */
  constructor(key: Buffer, name = '') {
    this.#key = key;
    this.counts = { name, parts: [] };
  }

  /** @param name name of the part in the result tree */
  part(name: string): Tally {
    const tally = new Tally(this.#key, name);
    this.counts.parts.push(tally.counts);
    return tally;
  }

  /** @param database default for tables without a database name */
  noteTables({ units, isLoose = false }: Content, counted: readonly CountedTable[], database = ''): void {
    const tables = counted
      .map(({ part = toDisplayName(database), name, rows }) => ({ database: part, name, rows }))
      .toSorted((a, b) => (`${a.database}.${a.name}` < `${b.database}.${b.name}` ? -1 : 1));
    this.counts.database = { units, isLoose, tables };
  }

  /** Adds row digests to the tables from `noteTables`. `query` is for a server without named databases. */
  async noteRows(
    { dialect }: Content,
    { query, databases = [] }: Pick<RestoredContent, 'query' | 'databases'>,
    signal: AbortSignal,
  ): Promise<void> {
    const counted = this.counts.database;
    if (dialect === undefined || counted === undefined) return;
    const digests: TableDigests[] = [];
    for (const [name, tables] of Map.groupBy(counted.tables, ({ database }) => database)) {
      const own = databases.find((one) => toDisplayName(one.name) === name)?.query ?? query;
      const rows = new Map(tables.map((table) => [table.name, table.rows]));
      digests.push(...(await digestRows({ name, dialect, query: own, rows }, this.#key, signal)));
    }
    counted.digests = digests;
  }

  /** @param parts names of all parts, including unopened ones */
  async noteFiles(files: RestoredFiles, parts: readonly string[]): Promise<void> {
    const opened = new Map(this.counts.parts.map((part) => [part.name, part]));
    this.counts.parts = parts.map((name) => opened.get(name) ?? { name, parts: [] });
    this.counts.files = await measureFiles(files, parts, this.#key);
  }
}
