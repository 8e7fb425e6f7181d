/** What is known about a dump from reading it, without a server. */
import type { DumpedTables } from './dumped-tables.ts';

/** The name for the part of a dump that selects no database. */
export const UNNAMED = '';

export interface DumpNeeds {
  /** `database` is null unless the dump connects to its own databases. */
  extensions: { name: string; database: string | null }[];
  /** Password hashes by role. Only a cluster dump has them. */
  hashes: Map<string, string>;
}

export interface DumpSummary {
  databases: ReadonlyMap<string, DumpedTables>;
  needs?: DumpNeeds;
  hasGrants?: boolean;
}

export const filledDatabases = ({ databases }: DumpSummary): string[] =>
  [...databases].flatMap(([name, { hasTables }]) => (hasTables ? [name] : []));

export const isCountedExactly = ({ databases }: DumpSummary): boolean =>
  [...databases.values()].every(({ hasTables, isExact }) => isExact || !hasTables);

/** Otherwise, a name that is already in use belongs to an object of the target. */
export const createsTableTwice = ({ databases }: DumpSummary): boolean =>
  [...databases.values()].some(({ hasRepeatedTable }) => hasRepeatedTable);
