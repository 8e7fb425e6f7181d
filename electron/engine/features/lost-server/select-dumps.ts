/** Selects one dump for each database of a lost server. No side effects. */

export interface DumpedDatabase {
  name: string;
  /** The dump's path in the backup. */
  part: string;
  tables: number;
  /** False for a dump of only the schema. */
  hasData: boolean;
}

/** Parses the output of `prepare_for_dump`. */
export const parseDumpedDatabases = (output: string, part: string): DumpedDatabase[] =>
  Array.from(output.matchAll(/^(\d+) ([01]) (.+)$/gmu), ([, tables, data, name = '']) => ({
    name,
    part,
    tables: Number(tables),
    hasData: data === '1',
  }));

/**
 * `fuller` is another dump with more tables. Only a person knows whether they were dropped or left out.
 * @param all Oldest first.
 */
export function selectDumps(all: readonly DumpedDatabase[]): (DumpedDatabase & { fuller: string | undefined })[] {
  return [...Map.groupBy(all, ({ name }) => name).values()].flatMap((dumps) => {
    const latest = dumps.findLast(({ hasData }) => hasData) ?? dumps.at(-1);
    if (latest === undefined) return [];
    return { ...latest, fuller: dumps.findLast(({ tables }) => tables > latest.tables)?.part };
  });
}
