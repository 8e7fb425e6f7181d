import { toDisplayName } from './count-tables.ts';

const SHOWN = 3;

/** Formats names from a backup as "a, b, c and 4 more". */
export function listSome(names: readonly string[]): string {
  const more = names.length > SHOWN ? ` and ${names.length - SHOWN} more` : '';
  return `${names.slice(0, SHOWN).map(toDisplayName).join(', ')}${more}`;
}
