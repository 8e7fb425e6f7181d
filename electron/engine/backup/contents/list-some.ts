import { forPeople } from './count-tables.ts';

const SHOWN = 3;

/** "a, b, c and 4 more", for names that a backup brings. */
export function listSome(names: readonly string[]): string {
  const more = names.length > SHOWN ? ` and ${names.length - SHOWN} more` : '';
  return `${names.slice(0, SHOWN).map(forPeople).join(', ')}${more}`;
}
