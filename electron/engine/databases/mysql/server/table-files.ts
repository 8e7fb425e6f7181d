/** MariaDB table files: NAME.frm holds the table definition, and a file with another extension holds the rows. */

export const TABLE_FILE = /\/[^/]+\.(?:frm|ibd|MY[DI]|MA[DI])$/u;
/** Partitions have `#P#` after the table name. Full-text indexes and unfinished table changes have no .frm file. */
const DATA_FILE = /^(.*\/(?!FTS_[\da-f]{16}_)[^/#]+)(?:#[^/]*)?\.(?:ibd|MYD|MAD)$/u;

/**
 * @param paths slash-separated
 * @returns the tables that have a data file, as paths without an extension
 */
export function findStoredTables(paths: readonly string[]): { described: string[]; undescribed: string[] } {
  const all = new Set(paths);
  const tables = [...new Set(paths.flatMap((path) => DATA_FILE.exec(path)?.[1] ?? []))];
  return {
    described: tables.filter((table) => all.has(`${table}.frm`)),
    undescribed: tables.filter((table) => !all.has(`${table}.frm`)),
  };
}
