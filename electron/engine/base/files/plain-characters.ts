/** Spaces and marks that word processors and web pages put in: where a text is made of numbers and words alone, they mean nothing. */

/** No-break, narrow, thin, figure and ideographic spaces: all that looks like a space and is none to a program. */
const OTHER_SPACES = /[\u00a0\u1680\u2000-\u200a\u202f\u205f\u3000]/gu;
/** Soft hyphens, spaces and joiners of no width, byte-order marks, marks of direction. */
const UNSEEN = /[\u00ad\u200b-\u200f\u2060\ufeff\u202a-\u202e\u2066-\u2069]/gu;

/** The same text with plain spaces in place of others; columns stay as they are. */
export function normalizeSpaces(text: string): string {
  return text.replace(OTHER_SPACES, ' ');
}

/** For shares, checksums, keys and phone numbers: plain spaces, and nothing that cannot be seen. Never for passphrases or prose. */
export function normalizeCharacters(text: string): string {
  return normalizeSpaces(text).replace(UNSEEN, '');
}
