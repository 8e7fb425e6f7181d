/**
 * Normalises special spaces and invisible characters from word processors and web pages, for input in which they have
 * no meaning.
 */

/**
 * No-break, narrow, thin, figure and ideographic spaces. They look like a space, but programs do not treat them as one.
 */
const OTHER_SPACES = /[\u00a0\u1680\u2000-\u200a\u202f\u205f\u3000]/gu;
/** Soft hyphens, zero-width spaces and joiners, byte order marks and directional marks. */
const UNSEEN = /[\u00ad\u200b-\u200f\u2060\ufeff\u202a-\u202e\u2066-\u2069]/gu;

/** Replaces Unicode spaces with ASCII spaces. Column positions are preserved. */
export function normalizeSpaces(text: string): string {
  return text.replace(OTHER_SPACES, ' ');
}

/**
 * Normalises spaces and strips invisible characters in key shares, checksums, keys and phone numbers. Never use it on
 * passphrases or prose.
 */
export function normalizeCharacters(text: string): string {
  return normalizeSpaces(text).replace(UNSEEN, '');
}
