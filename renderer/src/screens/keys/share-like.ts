/** Pure heuristics that detect text resembling a share or key, so it can be rejected outside the share field. */
import { SLIP39_WORDS } from '../../../../electron/contract/slip39-words.ts';
import { REFUSED_SHARE } from './texts.ts';

/** Minimum length of an ungrouped share. Bag and seal numbers are shorter. */
const PIECE = 32;
/** Minimum number of four-character groups, as printed on custodian cards. */
const GROUPS = 8;
/** Minimum run of words from the SLIP-39 list. A share has at least 20. */
const WORDS = 10;

const SSSS = /(?:^|[\s:=])(?:[A-Za-z0-9]{1,128}-)?\d{1,3}-[0-9a-f]{16,}/iu;
const WHOLE_KEY = /AGE-SECRET-KEY-1|-----BEGIN [A-Z ]*PRIVATE KEY|"(?:d|k)"\s*:\s*"[A-Za-z0-9_-]{20,}/u;
const HORCRUX = /THIS FILE IS A HORCRUX|"keyFragment"/iu;
/** Only the first four letters of a word count. */
const MNEMONIC_WORDS = new Set(SLIP39_WORDS.map((word) => word.slice(0, 4)));
const GROUPED = new RegExp(
  `(?:(?:^|\\s)[A-Za-z0-9+/_-]{4}(?=\\s)){${GROUPS - 1},}\\s+[A-Za-z0-9+/=_-]{1,4}(?=\\s|$)`,
  'u',
);

/** Describes what the text resembles without quoting it, or returns null for ordinary text. */
export function describeShareLike(text: string): string | null {
  if (HORCRUX.test(text)) return REFUSED_SHARE.horcruxShare;
  if (WHOLE_KEY.test(text)) return REFUSED_SHARE.privateKey;
  if (SSSS.test(text)) return REFUSED_SHARE.ssssShare;
  if (pieces(text).some(isHex)) return REFUSED_SHARE.shareInHex;
  if (pieces(text).some(isMixed)) return REFUSED_SHARE.shareInBase64;
  if (isMnemonic(text)) return REFUSED_SHARE.shareInWords;
  const grouped = GROUPED.exec(text)?.[0].replace(/\s/gu, '') ?? '';
  return isHex(grouped) || isMixed(grouped) ? REFUSED_SHARE.shareInGroups : null;
}

/** Canary fields that are public even though they resemble shares: digests, salts and public keys. */
const PUBLIC_VALUE = /["']?\b(?:plain_sha256|salt|aad|info|public|magic)\b["']?\s*:\s*(?:"[^"]*"?|'[^']*'?|[^\s,}]*)/gu;
const PUBLIC_PEM = /-----BEGIN (?:PUBLIC KEY|CERTIFICATE)-----[^]*?(?:-----END (?:PUBLIC KEY|CERTIFICATE)-----|$)/gu;

/**
 * Like `describeShareLike`, but ignores public values in a canary definition and checks each segment of a path
 * separately.
 */
export function describeShareLikeIn(holds: 'answer' | 'path' | null, text: string): string | null {
  switch (holds) {
    case 'answer':
      return describeShareLike(text.replace(PUBLIC_PEM, '').replace(PUBLIC_VALUE, ''));
    case 'path':
      return describeShareLike(/^(?:\/|[A-Za-z]:\\)/u.test(text) ? text.replace(/[\\/]/gu, ' ') : text);
    case null:
      return describeShareLike(text);
  }
}

function isMnemonic(text: string): boolean {
  const words = text.toLowerCase().match(/[a-z]+/gu) ?? [];
  const isListed = (word: string): boolean => MNEMONIC_WORDS.has(word.slice(0, 4));
  return words.slice(WORDS - 1).some((_, start) => words.slice(start, start + WORDS).every(isListed));
}

function pieces(text: string): string[] {
  return text.match(/[A-Za-z0-9+/_-]{32,}={0,2}/gu) ?? [];
}

function isHex(text: string): boolean {
  return text.length >= PIECE && /^[0-9a-f]+$/iu.test(text);
}

/**
 * Detects a long mixed-case token, which must also contain digits if it is short. Prose only has capitals at the start
 * of words.
 */
function isMixed(text: string): boolean {
  return text.length >= PIECE && /[a-z].*(?<![-_+/])[A-Z]/u.test(text) && (/\d/u.test(text) || text.length > PIECE + 8);
}
