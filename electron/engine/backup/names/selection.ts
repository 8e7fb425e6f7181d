/** Interprets `--only`: a path or pattern at any depth, a table, or a table prefixed with the path of its dump. */

/** `*` and `?` match within a path segment, and `**` matches across segments. A folder matches everything below it. */
export function matchesPath(only: string, path: string): boolean {
  const signs: Record<string, string> = { '**/': '(?:.*/)?', '**': '.*', '*': '[^/]*', '?': '[^/]' };
  const body = only
    .replace(/^(?:\.?\/)+|\/+$/gu, '')
    .replace(/\/\.$/u, '/*')
    .replace(/\*\*\/?|[*?.+^$(){}[\]|\\]/gu, (sign) => signs[sign] ?? `\\${sign}`);
  return new RegExp(`(?:^|/)${body}(?:/|$)`, 'su').test(path);
}

/**
 * @param part path of a dump inside the backup
 * @returns the table selected from that dump, or null
 */
export function tableAskedOf(only: string, part: string): string | null {
  const slash = only.lastIndexOf('/');
  const table = only.slice(slash + 1);
  if (table === '' || /[*?]/u.test(table)) return null;
  return slash < 0 || matchesPath(only.slice(0, slash), part) ? table : null;
}

export function isTable(asked: string, table: string, database: string): boolean {
  // Earlier releases saved table names with any double quotes removed.
  return [table, table.replaceAll('"', '')].some((name) =>
    [name, `public.${name}`, `${database}.${name}`].includes(asked),
  );
}
