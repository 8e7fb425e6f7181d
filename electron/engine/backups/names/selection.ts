/** Interprets `--only`: a path or pattern at any depth, a table, or a table prefixed with the path of its dump. */
import { posix } from 'node:path';
import { hasBackupName } from './extensions.ts';

/** `*` and `?` match within a path segment, and `**` matches across segments. A folder matches everything below it. */
export const matchesPath = (only: string, path: string): boolean => pathPattern(only).test(path);

/** Whether `only` asks for everything in the backup, or in an archive inside it. */
export const selectsRoot = (only = ''): boolean =>
  only === '.' || (only.endsWith('/.') && hasBackupName(only.slice(0, -2)));

/** Compiles `only` once, for a caller that matches many paths. */
export function pathPattern(only: string): RegExp {
  const signs: Record<string, string> = { '**/': '(?:.*/)?', '**': '.*', '*': '[^/]*', '?': '[^/]' };
  const body = only
    .replace(/^(?:\.?\/)+|\/+$/gu, '')
    .replace(/\/\.$/u, '/*')
    // A longer run means the same, but would take exponential time.
    .replace(/\*{3,}/gu, '**')
    .replace(/\*\*\/?|[*?.+^$(){}[\]|\\]/gu, (sign) => signs[sign] ?? `\\${sign}`);
  return new RegExp(`(?:^|/)${body}(?:/|$)`, 'su');
}

/** Returns true if `only` names this nested archive, and continues with a path inside it. */
export function leadsInto(only: string, archive: string): boolean {
  return [...only.matchAll(/\//gu)]
    .map(({ index }) => only.slice(0, index))
    .some(
      (start) => hasBackupName(start) && matchesPath(start, archive) && !matchesPath(start, posix.dirname(archive)),
    );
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
