/**
 * Normalises a share or key that was typed, pasted or scanned, and may be grouped, wrapped, numbered or titled. Only
 * characters that no scheme uses are removed, so an altered share is still detected. Error messages never include the
 * input. Runs only in the quorum child, because strings cannot be zeroed and are only freed when it exits.
 */
import type { ShareFault } from '../../../contract/recovery-keys.ts';
import { decodeText } from '../../base/files/decode-text.ts';
import { normalizeCharacters } from '../../base/files/plain-characters.ts';
import { describeLockedFile } from '../key/locked-file.ts';
import { BINARY_DATA, isBinary } from './binary-share.ts';
import { encryptedFileFault } from './sealed-share.ts';
import { shareFault } from './share.ts';

/** Characters that word processors substitute for "-" and "--". */
const DASHES = /[\u2010-\u2015\u2043\u2212\ufe58\ufe63\uff0d]/gu;
/** Ligatures such as "fi" copied from a PDF, and full-width forms from East Asian keyboards. */
const SHAPED = /[\ufb00-\ufb06\uff01-\uff5e]/gu;
/** Quotes, JSON brackets and list bullets. */
const MARKS = /["'`[\]{}\u00ab\u00bb\u2018-\u201f\u2022\u00b7]/gu;
/**
 * Matches labels such as "Unseal Key 1:", "Share 2 of 5:", "VAULT_KEY=" and "Share 1 -", but not hex groups such as
 * 1e:62:ea.
 */
const LABEL =
  /^(?:(?!\d+ ?- ?\d+:)[^:\n]*[^0-9a-f:\s][^:\n]*:|[a-z][\w .-]*=(?=\s*[^\s=])|(?:[a-z]+ )*(?:share|key|part|shard) ?#?\d* - )/iu;
/**
 * Matches list numbering such as "1.", "1)", "(1)" and "#1". A bare number only counts if it precedes something longer
 * than a group.
 */
const NUMBERING = /(^|\s)(?:\(?\d{1,3}\s?[.)]|#\d{1,3}[.):]?)(?=\s*\S)/gu;
const BARE_NUMBER = /^\d{1,3}[ \t]+(?=\S{12})/gmu;
const TITLE =
  /(?:^|[^a-z])(?:shares?|keys?|parts?|pieces?|shards?|custodians?|vault|openbao|unseal|recovery|of|for|from)(?:[^a-z]|$)/iu;
const DATE = /^\d{1,4}([-./])\d{1,2}\1\d{1,4}$/u;

/**
 * Returns the text with normalised spaces and hyphens. It may still contain characters that are invalid in a share, for
 * example in a title.
 */
export function readTypedText(bytes: Buffer, maxBytes: number): string | ShareFault {
  const sealed = encryptedFileFault(bytes);
  const locked = sealed === null ? describeLockedFile(bytes) : null;
  if (locked !== null) return shareFault('encoding', locked);
  if (bytes.length > maxBytes)
    return shareFault(
      'too-large',
      `the input is ${bytes.length} bytes long, but the limit for this type of share or key is ${maxBytes}`,
    );
  if (sealed !== null) return sealed;
  if (isBinary(bytes)) return shareFault('encoding', BINARY_DATA);
  const decoded = decodeText(bytes);
  if (!decoded.ok)
    return shareFault(
      'encoding',
      `the input is not valid text. ${decoded.fault.message} ${decoded.fault.fix}`.replace(/\.$/u, ''),
    );
  const text = normalizeCharacters(decoded.text)
    .replace(DASHES, '-')
    .replace(SHAPED, (letter) => letter.normalize('NFKC'))
    .replace(MARKS, ' ')
    .trim();
  if (text === '') return shareFault('empty', 'the input is empty');
  return /[^\P{Cc}\t\n]/u.test(text) ? shareFault('encoding', 'the input contains control characters') : text;
}

/**
 * Strips Markdown heading, quote and list markers. This is a separate step because comments in key files start with the
 * same characters and must keep them.
 */
export function withoutLineMarks(text: string): string {
  return text.replace(/^\s*[#>*]+\s/gmu, '').trim();
}

/**
 * Returns the candidate texts for a share: the text after each label, first without titles and then with them. The
 * scheme, the other shares and the commitments determine which candidate is correct.
 */
export function shareCandidates(text: string): string[] {
  const sections: string[][] = [];
  for (const line of withoutLineMarks(text)
    .split('\n')
    .map((one) => one.trim())
    .filter((one) => one !== '')) {
    const label = LABEL.exec(line)?.[0] ?? '';
    if (label !== '' || sections.length === 0) sections.push([]);
    sections.at(-1)?.push(line.slice(label.length).trim());
  }
  const variants = sections
    .map((lines) => lines.filter((line) => line !== ''))
    .flatMap((lines) => [lines.filter((line) => !isTitle(line)), besideName(lines), lines, cellOfTable(lines)]);
  return [...new Set(variants.map((lines) => lines.join('\n')))].filter((one) => one !== '');
}

const isTitle = (line: string): boolean => DATE.test(line) || (/\s/u.test(line) && TITLE.test(line));

/** If only one of two lines contains spaces, it is a name or location, and the other line is the share. */
function besideName(lines: readonly string[]): readonly string[] {
  const solid = lines.filter((line) => !/\s/u.test(line) && !DATE.test(line));
  return lines.length === 2 && solid.length === 1 ? solid : [];
}

/**
 * Extracts the single long cell from a table row that also has a number or name: `| 3 | AdIL… |`, `3,AdIL…`, `AdIL…
 * (Ann)`.
 */
function cellOfTable(lines: readonly string[]): readonly string[] {
  if (!lines.some((line) => /[|\t,;<>()]/u.test(line))) return [];
  const long = lines
    .flatMap((line) => line.split(/[|\t,;<>()]/u))
    .map((cell) => cell.trim())
    .filter((cell) => /^\S{24,}$/u.test(cell));
  return long.length === 1 ? long : [];
}

export function removeNumbering(text: string): string {
  const lines = text.split('\n');
  const isNumbered =
    lines.length > 1 && lines.every((line, at) => new RegExp(`^0?${at + 1}[ \\t]+\\S`, 'u').test(line));
  if (isNumbered) return lines.map((line) => line.replace(/^\d+[ \t]+/u, '')).join('\n');
  return text.replace(NUMBERING, '$1').replace(BARE_NUMBER, '').trim();
}

/** Strips group separators (whitespace, commas, hyphens and colons) and a trailing full stop. */
export function removeGrouping(text: string): string {
  return text.replace(/[\s,;:|-]/gu, '').replace(/\.$/u, '');
}

/** In hex, the letters O, l and I can only be mistyped 0 and 1. */
export function correctHexDigits(text: string): string {
  return text.replace(/o/giu, '0').replace(/[li]/giu, '1');
}
