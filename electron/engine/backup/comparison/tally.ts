/** Collects the counts of a backup, or of one of its parts, during a restore test. */
import type { CountedTable } from '../../../contract/prove.ts';
import type { RestoredFiles } from '../core/restored-files.ts';
import type { Content } from '../contents/content.ts';
import { toDisplayName } from '../contents/count-tables.ts';
import type { Counts } from './counts.ts';
import { measureFiles } from './measure-files.ts';

export class Tally {
  readonly counts: Counts;
  readonly #key: Buffer;

  /** @param key HMAC key for fingerprints */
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

  /** @param parts names of all parts, including unopened ones */
  async noteFiles(files: RestoredFiles, parts: readonly string[]): Promise<void> {
    const opened = new Map(this.counts.parts.map((part) => [part.name, part]));
    this.counts.parts = parts.map((name) => opened.get(name) ?? { name, parts: [] });
    this.counts.files = await measureFiles(files, parts, this.#key);
  }
}
