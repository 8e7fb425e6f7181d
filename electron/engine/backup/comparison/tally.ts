/** Collects the counts of one copy, or of one of its parts, while it is proven. */
import type { CountedTable } from '../../../contract/prove.ts';
import type { RestoredFiles } from '../core/restored-files.ts';
import type { Content, RestoredCopy } from '../contents/content.ts';
import { forPeople } from '../contents/count-tables.ts';
import type { Counts } from './counts.ts';
import { measureFiles } from './measure-files.ts';
import { QueryFailed, type RestoredDatabase } from '../core/restored.ts';

export class Tally {
  readonly counts: Counts;
  readonly #key: Buffer;
  #databases: readonly RestoredDatabase[] = [];

  /** @param key of the fingerprints */
  constructor(key: Buffer, name = '') {
    this.#key = key;
    this.counts = { name, parts: [] };
  }

  /** @param name as in the proof's tree */
  part(name: string): Tally {
    const tally = new Tally(this.#key, name);
    this.counts.parts.push(tally.counts);
    return tally;
  }

  /** @param database of the tables that name none */
  noteTables({ units, isLoose = false }: Content, counted: readonly CountedTable[], database = ''): void {
    const tables = counted
      .map(({ part = forPeople(database), name, rows }) => ({ database: part, name, rows }))
      .toSorted((a, b) => (`${a.database}.${a.name}` < `${b.database}.${b.name}` ? -1 : 1));
    this.counts.database = { units, isLoose, tables };
  }

  /** All databases of a restored server, for `countTables`. */
  noteDatabases(databases: readonly RestoredDatabase[]): void {
    this.#databases = databases;
  }

  /** For a runbook's check, which counts nothing by itself. Its verdict comes from its own queries alone. */
  async countTables(content: Content, copy: RestoredCopy): Promise<void> {
    const tables: CountedTable[] = [];
    try {
      for (const { name, query } of this.#databases.length === 0 ? [{ ...copy, name: '' }] : this.#databases)
        await content.count({ ...copy, query }, (table) => void tables.push({ ...table, part: forPeople(name) }));
      this.noteTables(content, tables);
    } catch (thrown) {
      if (!(thrown instanceof QueryFailed)) throw thrown;
    }
  }

  /** @param parts the names of all its parts, also of those that were not opened */
  async noteFiles(files: RestoredFiles, parts: readonly string[]): Promise<void> {
    const opened = new Map(this.counts.parts.map((part) => [part.name, part]));
    this.counts.parts = parts.map((name) => opened.get(name) ?? { name, parts: [] });
    this.counts.files = await measureFiles(files, parts, this.#key);
  }
}
