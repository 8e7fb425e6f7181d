/** Runbooks and system files reject invisible characters, but names in a backup may contain them. */
import { EngineError } from '../../../contract/errors.ts';
import { describeCharacter, findBadCharacter } from './characters.ts';
import { findWordProcessorCharacter } from './word-characters.ts';

function findRejected(text: string): { offset: number; what: string } | null {
  const bad = findBadCharacter(text, ['control', 'bidi', 'invisible']);
  if (bad !== null) return { offset: bad.offset, what: describeCharacter(bad) };
  const dash = findWordProcessorCharacter(text, false);
  return dash?.certain === true ? dash : null;
}

export const isWritable = (text: string): boolean => findRejected(text) === null;

/**
 * Replaces each rejected character with a wildcard. `?` matches one UTF-16 code unit, so a surrogate pair needs two.
 */
export function toWritablePattern(pattern: string): string {
  const rejected = findRejected(pattern);
  if (rejected === null) return pattern;
  return toWritablePattern(`${pattern.slice(0, rejected.offset)}?${pattern.slice(rejected.offset + 1)}`);
}

/**
 * @param label Identifies the value in the error message. Nested field names are appended to it.
 * @throws EngineError `refused` for the first string in `value` that contains an invisible character.
 */
export function requireWritable(label: string, value: unknown): void {
  if (typeof value === 'object' && value !== null)
    for (const [field, inner] of Object.entries(value)) {
      requireWritable(label, field);
      requireWritable(`${label}.${field}`, inner);
    }
  if (typeof value !== 'string') return;
  const bad = findBadCharacter(value, ['control', 'bidi', 'invisible']);
  if (bad !== null)
    throw new EngineError('refused', `Nothing was saved: ${label}, "${value}", contains ${describeCharacter(bad)}.`, {
      hint: 'Remove the character and save again.',
    });
}
