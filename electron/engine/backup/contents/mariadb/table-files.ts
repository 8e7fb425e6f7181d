/** The files of MariaDB's tables: NAME.frm describes a table, and a file with another ending holds its rows. */

export const TABLE_FILE = /\/[^/]+\.(?:frm|ibd|MY[DI]|MA[DI])$/u;
/** A partition has `#P#` behind the name of its table. Full-text indexes and unfinished changes have no description. */
const DATA_FILE = /^(.*\/(?!FTS_[\da-f]{16}_)[^/#]+)(?:#[^/]*)?\.(?:ibd|MYD|MAD)$/u;

/** @param paths with slashes @returns the tables that have a data file, as paths without an ending */
export function findStoredTables(paths: readonly string[]): { described: string[]; undescribed: string[] } {
  const all = new Set(paths);
  const tables = [...new Set(paths.flatMap((path) => DATA_FILE.exec(path)?.[1] ?? []))];
  return {
    described: tables.filter((table) => all.has(`${table}.frm`)),
    undescribed: tables.filter((table) => !all.has(`${table}.frm`)),
  };
}
