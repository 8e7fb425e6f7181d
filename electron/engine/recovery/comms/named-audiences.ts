/**
 * Matches free text such as "Aylin, by phone" to audiences. Ambiguous text matches nothing, so a due notification stays
 * due.
 */

export interface NamedAudience {
  id: string;
  title: string;
  people: readonly string[];
}

const plain = (text: string): string => text.normalize('NFC').toLowerCase().trim().replace(/\s+/gu, ' ');
const firstName = (name: string): string => name.split(' ')[0] ?? '';

/**
 * Each list item must be the full name of a person or an audience. A first name matches only if it is unique. The
 * channel may follow the name, as in "Aylin by phone".
 */
export function findNamedAudiences(whom: string, audiences: readonly NamedAudience[]): string[] {
  const parts = plain(whom).split(/[,;]| and /u);
  const said = new Set([plain(whom), ...parts].map((part) => part.replace(/ (?:by|via) .*|\.$/u, '').trim()));
  said.delete('');
  const everybody = [...new Set(audiences.flatMap(({ people }) => people.map(plain)))];
  const isNamed = (name: string): boolean =>
    said.has(name) ||
    (said.has(firstName(name)) && everybody.filter((other) => firstName(other) === firstName(name)).length === 1);
  return audiences
    .filter(({ id, title, people }) => said.has(id) || said.has(plain(title)) || people.map(plain).some(isNamed))
    .map(({ id }) => id);
}
