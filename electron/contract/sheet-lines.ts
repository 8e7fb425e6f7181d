/** The numbered lines of a share sheet. Each line's checksum is a prefix of the SHA-256 of its digits. */
import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js';
import type { SheetLayout } from './share-sheets.ts';

export const CHECK_DIGITS = 4;
export const SHARE_LINE_DIGITS = 20;
export const KEY_LINE_DIGITS = 40;
export const CODE_LABELS = { W: 'WRAPPED-FROM-W', K: 'KEY-FROM-K' } as const;

/** Prefix of a line number: none for a share, W for a wrapped key, and K for the key of a sealed copy. */
export type LinePrefix = '' | 'W' | 'K';

/** @param digits lowercase, without whitespace */
export function checkGroupOf(digits: string): string {
  return bytesToHex(sha256(utf8ToBytes(digits))).slice(0, CHECK_DIGITS);
}

/** Removes whitespace and corrects look-alike letters. In hex, O can only mean 0, and l and I can only mean 1. */
export function typedDigits(text: string): string {
  return text.toLowerCase().replace(/[\s|]/gu, '').replaceAll('o', '0').replace(/[li]/gu, '1');
}

/** Removes the line number, if it was typed too. */
export const withoutLabel = (label: string, typed: string): string =>
  typed.replace(new RegExp(`^\\s*(?:line\\s*)?${label}[.):]?\\s+`, 'iu'), '');

/** @param line the digits followed by their checksum */
export function fitsCheckGroup(line: string): boolean {
  const digits = typedDigits(line);
  return digits.length > CHECK_DIGITS && checkGroupOf(digits.slice(0, -CHECK_DIGITS)) === digits.slice(-CHECK_DIGITS);
}

/** Returns the labels of all lines on a sheet, such as "1" to "4" and "W1". */
export function lineLabels({ share_lines: share, key_lines: key }: SheetLayout): string[] {
  const labels = (prefix: LinePrefix, length: number) => Array.from({ length }, (_, at) => `${prefix}${at + 1}`);
  return [...labels('', share), ...labels(share === 0 ? 'K' : 'W', key)];
}

/** Returns the same digest for a sheet's typed lines and for its QR code, or null if the input has no share. */
export function identifySheet(text: string): string | null {
  const ofCode = /^(?:QR-Code:)?\d{1,3}-([\da-f]+)\s*$/imu.exec(text)?.[1];
  const lines = text.split('\n').map((line) => withoutLabel('1', line));
  const digits = ofCode ?? lines.find(fitsCheckGroup);
  return digits === undefined ? null : bytesToHex(sha256(utf8ToBytes(typedDigits(digits).slice(0, SHARE_LINE_DIGITS))));
}

/** A typed sheet is not named after a number or a custodian, because only its hash shows whose it is. */
export const TYPED_SHEET = 'typed sheet';
export const nameTypedEntry = (position: number): string => `entry ${position}`;

/**
 * Converts typed lines to the text format that the engine parses.
 * @param number the expected sheet number, if any
 */
export function typedSheetText(
  number: number | null,
  lines: readonly (readonly [label: string, line: string])[],
): string {
  const head = number === null ? [] : [`Share number ${number}`];
  return [...head, ...lines.map(([label, line]) => `${label} ${typedDigits(line)}`)].join('\n');
}
