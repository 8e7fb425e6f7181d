/** What `--only` means: a path or a pattern at any depth, a table, or a table behind the path of its dump. */

/** `*` and `?` stay inside one name, and `**` does not. A folder brings all that is below it. */
export function matchesPath(only: string, path: string): boolean {
  const signs: Record<string, string> = { '**/': '(?:.*/)?', '**': '.*', '*': '[^/]*', '?': '[^/]' };
  const body = only
    .replace(/^(?:\.?\/)+|\/+$/gu, '')
    .replace(/\*\*\/?|[*?.+^$(){}[\]|\\]/gu, (sign) => signs[sign] ?? `\\${sign}`);
  return new RegExp(`(?:^|/)${body}(?:/|$)`, 'su').test(path);
}

/** @param part the path of a dump inside the backup @returns the table that is asked of it, or null */
export function tableAskedOf(only: string, part: string): string | null {
  const slash = only.lastIndexOf('/');
  const table = only.slice(slash + 1);
  if (table === '' || /[*?]/u.test(table)) return null;
  return slash < 0 || matchesPath(only.slice(0, slash), part) ? table : null;
}

export function isTable(asked: string, table: string, database: string): boolean {
  // Earlier releases saved the name of a table without the double quotes that it contains.
  return [table, table.replaceAll('"', '')].some((name) =>
    [name, `public.${name}`, `${database}.${name}`].includes(asked),
  );
}
