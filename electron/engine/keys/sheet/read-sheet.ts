/** Parses a share sheet from its typed lines or decoded QR codes. Error messages never include the digits. */
import type { ShareFault } from '../../../contract/recovery-keys.ts';
import {
  CHECK_DIGITS,
  fitsCheckGroup,
  KEY_LINE_DIGITS,
  type LinePrefix,
  typedDigits,
} from '../../../contract/sheet-lines.ts';
import { hashToWords } from '../../audit-log/journal/hash-to-words.ts';
import { isShareFault, shareFault } from '../share/share.ts';
import { readTypedText } from '../share/typed-text.ts';

/** Large enough for the typed lines of the longest key. */
export const MAX_SHEET_BYTES = 64 * 1024;
export const SIGNER_LABEL = 'KIT-SIGNER:';

const SIGNER_CODE = new RegExp(`^${SIGNER_LABEL}([0-9a-f]{33})$`, 'iu');
const KEY_CODE = /^(?:QR-Code:)?(?:WRAPPED-FROM-(W)|KEY-FROM-(K))(\d{1,3}):([0-9a-f]+)$/iu;
const SHARE_CODE = /^(?:QR-Code:)?(\d{1,3}-[0-9a-f]{16,})$/iu;
const NUMBER = /(?:^|\s)(?:share|sheet)\s*(?:number|no\.?|#)?:?\s*(\d{1,3})(?!\w)|^(\d{1,3})\s*-$/iu;
/** Groups have four digits, so a shorter number at the start is the line number. */
const ROW = /^\|?\s*(?:(?:line\s*)?([wk]?)(\d{1,3})(?:[.):|]\s*|\s+))?(.{6,})$/iu;

interface Row {
  prefix: LinePrefix;
  number: number;
  digits: string;
  isRight: boolean;
}

export interface ReadSheet {
  /** The share in `ssss-combine` format. */
  share: string | null;
  /** The age-wrapped key, which is incomplete if some lines were not provided. */
  wrapped: Buffer | null;
  /** The key, if the sheet is a sealed copy. */
  key: Buffer | null;
}

/**
 * Returns null if the input is not a sheet. This includes a plain ssss share.
 * @param asNumber replaces the number that was typed with the lines, if any
 */
export function readSheet(bytes: Uint8Array, asNumber?: number): ReadSheet | ShareFault | null {
  const lines = linesOf(bytes);
  const rows = rowsOf(lines);
  const numbers = new Set(lines.flatMap((line) => NUMBER.exec(line)?.slice(1).find(Boolean) ?? []).map(Number));
  if (!isSheet(rows, numbers.size > 0) && !lines.some((line) => SIGNER_CODE.test(line))) return null;
  const typos = rows.filter(({ isRight }) => !isRight).map(({ prefix, number }) => `${prefix}${number}`);
  if (typos.length > 0) return typoFault(typos);
  const codes = new Set(lines.flatMap((line) => SHARE_CODE.exec(line)?.[1] ?? []));
  if (codes.size > 1 || numbers.size > 1) return severalSheets();
  const digits = joinRows(rows, '');
  const wrapped = joinRows(rows, 'W');
  const key = joinRows(rows, 'K');
  if (typeof digits !== 'string') return digits;
  if (typeof wrapped !== 'string') return wrapped;
  if (typeof key !== 'string') return key;
  const number = asNumber ?? [...numbers][0];
  const [code = null] = codes;
  if (digits !== '' && number === undefined)
    return shareFault('structure', 'the sheet number is missing: add it above the lines, for example "Share number 4"');
  return { share: digits === '' ? code : `${number ?? 0}-${digits}`, wrapped: toBytes(wrapped), key: toBytes(key) };
}

function linesOf(bytes: Uint8Array): string[] {
  const text = readTypedText(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length), MAX_SHEET_BYTES);
  return typeof text === 'string' ? text.split('\n').map((line) => line.trim()) : [];
}

/**
 * Returns the twelve words of the key that signs the kit, from a sheet's QR code. Returns null if the input has no
 * fingerprint, or different ones.
 */
export function readKitFingerprint(bytes: Uint8Array): string | null {
  const hashes = linesOf(bytes).flatMap((line) => SIGNER_CODE.exec(line)?.[1] ?? []);
  const [words = null, ...others] = new Set(hashes.map(hashToWords));
  return others.length === 0 ? words : null;
}

/** For callers that do not use the share's number, which need not have been typed. */
export const readUnnumberedSheet = (bytes: Uint8Array): ReturnType<typeof readSheet> => readSheet(bytes, 0);

/** Returns the key or wrapped key on a sheet, or null instead of an error. */
export function trySheet(bytes: Uint8Array): Omit<ReadSheet, 'share'> | null {
  const sheet = readUnnumberedSheet(bytes);
  return sheet === null || isShareFault(sheet) ? null : sheet;
}

/**
 * A checksum matches by chance 1 in 65,536 times, so a single match is not enough to treat arbitrary numbered lines as
 * a sheet.
 */
function isSheet(rows: readonly Row[], isNumbered: boolean): boolean {
  const right = rows.filter(({ isRight }) => isRight);
  return right.length > 1 || right.some(({ prefix }) => isNumbered || prefix !== '');
}

function rowsOf(lines: readonly string[]): Row[] {
  const rows: Row[] = [];
  for (const line of lines) {
    const code = KEY_CODE.exec(line);
    if (code !== null) rows.push(...rowsOfCode(code));
    else if (![SHARE_CODE, SIGNER_CODE, NUMBER].some((other) => other.test(line)))
      rows.push(...typedRow(line, rows.at(-1)));
  }
  return rows;
}

function rowsOfCode([, wrapped, , first = '', digits = '']: RegExpExecArray): Row[] {
  return inPieces(digits.toLowerCase(), KEY_LINE_DIGITS).map((piece, at) => ({
    prefix: wrapped === undefined ? 'K' : 'W',
    number: Number(first) + at,
    digits: piece,
    isRight: true,
  }));
}

/**
 * A line without a number continues from the previous one. Prose is skipped because most of its letters are not hex
 * digits.
 */
function typedRow(line: string, before: Row | undefined): Row[] {
  const [, letter, number, rest = ''] = ROW.exec(line) ?? [];
  const digits = typedDigits(rest);
  const others = digits.replace(/[0-9a-f]/gu, '').length;
  if (digits.length <= CHECK_DIGITS || others > digits.length / 5) return [];
  const isRight = fitsCheckGroup(digits);
  if (number === undefined && !isRight && digits.length < 4 * CHECK_DIGITS) return []; // This is a date or a short name.
  const named = letter?.toUpperCase();
  return [
    {
      prefix: named === undefined ? (before?.prefix ?? '') : named === 'W' || named === 'K' ? named : '',
      number: number === undefined ? (before?.number ?? 0) + 1 : Number(number),
      digits: digits.slice(0, -CHECK_DIGITS),
      isRight,
    },
  ];
}

/** Identical duplicate lines are allowed, for example from two photos of the same page. */
function joinRows(all: readonly Row[], prefix: LinePrefix): string | ShareFault {
  const byNumber = new Map<number, string>();
  for (const { number, digits } of all.filter((row) => row.prefix === prefix)) {
    if ((byNumber.get(number) ?? digits) !== digits)
      return shareFault('structure', `two different lines are numbered ${prefix}${number}`);
    byNumber.set(number, digits);
  }
  const lines = Array.from({ length: byNumber.size }, (_, at) => byNumber.get(at + 1));
  const gap = lines.indexOf(undefined);
  return gap < 0 ? lines.join('') : shareFault('structure', `line ${prefix}${gap + 1} is missing`);
}

function typoFault(labels: readonly string[]): ShareFault {
  return shareFault(
    'checksum',
    labels.length === 1
      ? `line ${labels.join('')} has a typo: it does not match its checksum`
      : `lines ${labels.join(', ')} have typos: they do not match their checksums`,
  );
}

const severalSheets = (): ShareFault =>
  shareFault('encoding', 'the input contains multiple share sheets: use a separate file or image for each');

const toBytes = (digits: string): Buffer | null => (digits === '' ? null : Buffer.from(digits, 'hex'));

export function inPieces(text: string, length: number): string[] {
  return Array.from({ length: Math.ceil(text.length / length) }, (_, at) => text.slice(at * length, (at + 1) * length));
}
