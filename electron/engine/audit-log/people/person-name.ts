/** Validates person names in any script, and derives the IDs used in the journal and in key names. */
import { EngineError } from '../../../contract/errors.ts';
import { describeCharacter, findBadCharacter } from '../../base/files/characters.ts';

const MAX_ID_LENGTH = 64;

/** Returns a comparison key that ignores case, spaces, punctuation and Latin accents. */
export function nameKey(name: string): string {
  return name
    .normalize('NFKD')
    .replace(/\p{Default_Ignorable_Code_Point}|(?<=\p{Script=Latin})\p{M}+/gu, '')
    .toLowerCase()
    .normalize('NFC')
    .replace(/[^\p{L}\p{M}\p{N}]+/gu, '-')
    .replace(/^-|-$/gu, '');
}

const fullId = (name: string): string => Array.from(nameKey(name)).slice(0, MAX_ID_LENGTH).join('');

/**
 * Converts `Priya Raman` to `priya-raman`, and `Маге Ловазу` to `маге-ловазу`. If a name contains ASCII letters, only
 * those are used. Existing enrollments depend on this behaviour.
 * @throws EngineError `refused` if the name contains no letter
 */
export function personId(name: string): string {
  const ascii = name
    .normalize('NFKD')
    .replace(/\p{M}/gu, '')
    .toLowerCase()
    .replace(/[^a-z0-9]+/gu, '-')
    .replace(/^-+|-+$/gu, '')
    .slice(0, MAX_ID_LENGTH);
  const id = /^[a-z]/u.test(ascii) ? ascii : fullId(name);
  if (/\p{L}/u.test(id)) return id;
  throw new EngineError('refused', `The name "${name}" must contain a letter.`, { hint: 'Enter the person’s name.' });
}

const nonLatinLetters = (name: string): string => nameKey(name).replace(/[\P{L}\p{Script=Latin}]/gu, '');

/** Returns an ID that does not collide with a known person. `李 Wei` and `张 Wei` would otherwise both be `wei`. */
export function personIdAmong(name: string, known: ReadonlyMap<string, { name: string }>): string {
  if (known.has(name)) return name;
  const id = personId(name);
  const full = fullId(name);
  const holder = known.get(id);
  const isTaken = holder !== undefined && nonLatinLetters(holder.name) !== nonLatinLetters(name);
  return isTaken || known.has(full) ? full : id;
}

/**
 * Normalises a name for storage, collapsing whitespace to single spaces.
 * @throws EngineError `refused` if it contains a line break, a control character or a bidirectional override
 */
export function parsePersonName(typed: string): string {
  const name = typed.trim();
  const bad = findBadCharacter(name, ['control', 'bidi']);
  if (bad === null && !name.includes('\n')) return name.normalize('NFC').replace(/\s+/gu, ' ');
  const what = bad === null ? 'a line break' : describeCharacter(bad);
  throw new EngineError('refused', `The name "${name}" contains ${what}.`, {
    hint: 'Remove that character from the name.',
  });
}
