/** Detects characters that make text display differently from how a program interprets it. */
import { formatCodePoint } from '../../../contract/escape-invisible.ts';

/**
 * Matches control characters other than tab and newline, the Unicode line and paragraph separators, the byte order
 * mark, and unpaired surrogates. None of these can be passed to a program.
 */
const CONTROL = /[\0-\x08\x0b-\x1f\x7f-\x9f\u2028\u2029\ufeff]|[\ud800-\udfff]/u;
/** Bidirectional embeddings, overrides and isolates, which reorder the displayed text (CVE-2021-42574). */
const BIDI = /[\u202a-\u202e\u2066-\u2069]/u;
/**
 * Matches zero-width marks and spaces, soft hyphens, fillers and tags. Joiners are allowed in emoji and Asian scripts,
 * but not after Latin, Greek or Cyrillic characters.
 */
const INVISIBLE =
  /[\u00ad\u061c\u115f\u1160]|\u034f|\u17b4|\u17b5|[\u180b-\u180f]|[\u200b\u200e\u200f]|(?<=^|[\0-\u052f])[\u200c\u200d]|[\u2060-\u2065\u206a-\u206f]|[\u3164\uffa0\ufff9-\ufffb]|[\u{e0000}-\u{e0fff}]/u;

export type CharacterKind = 'control' | 'bidi' | 'invisible';
export interface BadCharacter {
  kind: CharacterKind;
  /** Offset in UTF-16 code units. */
  offset: number;
  /** The code point, such as `U+202E`. */
  code: string;
}

const EXPRESSIONS: Readonly<Record<CharacterKind, RegExp>> = { control: CONTROL, bidi: BIDI, invisible: INVISIBLE };

/** Returns the first character of one of the given `kinds`, or null if there is none. */
export function findBadCharacter(text: string, kinds: readonly CharacterKind[]): BadCharacter | null {
  for (const kind of kinds) {
    const match = EXPRESSIONS[kind].exec(text);
    if (match !== null) return { kind, offset: match.index, code: formatCodePoint(match[0]) };
  }
  return null;
}

/** Describes a bad character as a phrase that completes "… contains". */
export function describeCharacter(bad: BadCharacter): string {
  switch (bad.kind) {
    case 'control':
      return /^U\+D[89A-F]/u.test(bad.code)
        ? `the unpaired surrogate ${bad.code}`
        : `the control character ${bad.code}`;
    case 'bidi':
      return `the bidirectional control character ${bad.code}, which can make the displayed text differ from what runs`;
    case 'invisible':
      return `the invisible character ${bad.code}`;
  }
}

/** Describes the first non-ASCII character, or returns null. A homoglyph of `a` would produce a different ID. */
export function describeNonAscii(text: string): string | null {
  const match = /[^\0-\x7f]/u.exec(text);
  return match === null ? null : `contains the non-ASCII character "${match[0]}" (${formatCodePoint(match[0])})`;
}

/** Returns true if a word mixes Latin letters with Cyrillic or Greek homoglyphs. */
export function mixesScripts(text: string): boolean {
  return text
    .split(/[^\p{L}\p{M}]+/u)
    .some(
      (word) =>
        /\p{Script=Latin}/u.test(word) &&
        /[\p{Script=Cyrillic}\p{Script=Greek}\p{Script=Armenian}\p{Script=Cherokee}]/u.test(word),
    );
}

/** Returns the non-empty lines, trimmed. */
export function nonEmptyLines(text: string): string[] {
  return text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '');
}
