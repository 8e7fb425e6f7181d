/** The tables of one database, with the rows that were counted while its dump was read. */
import type { CountedTable } from '../../../contract/restore-test.ts';

export interface DumpedTable {
  name: string;
  rows: number;
  /** The table that it inherits from, or is a partition of. */
  parent?: DumpedTable | undefined;
  isPartitioned?: boolean;
  isLowerBound?: boolean;
}

export class DumpedTables {
  /** False if only a server can tell the result of a statement. The counts must not be used then. */
  isExact = true;
  hasRepeatedTable = false;
  /** The key is the quoted name. */
  readonly byReference = new Map<string, DumpedTable>();

  get hasTables(): boolean {
    return this.byReference.size > 0;
  }

  /** Returns the tables as a restore test counts them, largest first. A parent includes its children. */
  totals(): CountedTable[] {
    return this.#sum(({ parent }) => parent === undefined)
      .map(({ reference, table, rows }) => ({
        name: table.name.replace(/\p{Cc}/gu, ' '),
        rows,
        query: `SELECT count(*) FROM ${reference}`,
        newest: null,
      }))
      .toSorted((a, b) => b.rows - a.rows);
  }

  /** Returns the tables as a baseline lists them, where a partition is a table of its own. */
  leaves(): { name: string; rows: number | null }[] {
    const all = this.#sum(({ parent }) => parent === undefined || parent.isPartitioned === true);
    const isLoadedViaRoot = all.some(({ table }) => table.isPartitioned === true && table.rows > 0);
    return all
      .filter(({ table }) => table.isPartitioned !== true)
      .map(({ table: { name, parent, isLowerBound }, rows }) => {
        const isUnknown = isLowerBound === true || (isLoadedViaRoot && parent !== undefined);
        return { name, rows: isUnknown ? null : rows };
      });
  }

  #sum(isListed: (table: DumpedTable) => boolean): { reference: string; table: DumpedTable; rows: number }[] {
    const sums = new Map<DumpedTable, number>();
    for (const table of this.byReference.values()) {
      const seen = new Set<DumpedTable>();
      let top = table;
      for (; !isListed(top) && top.parent !== undefined && !seen.has(top); top = top.parent) seen.add(top);
      sums.set(top, (sums.get(top) ?? 0) + table.rows);
    }
    return [...this.byReference]
      .filter(([, table]) => isListed(table))
      .map(([reference, table]) => ({ reference, table, rows: sums.get(table) ?? 0 }));
  }
}
