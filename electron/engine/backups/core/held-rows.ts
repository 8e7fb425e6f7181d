/**
 * The rows of a dump that stays on the target. This laptop reads the dump's outline, which has every statement, and a
 * placeholder for the rows of each table.
 */
import { randomBytes } from 'node:crypto';

/** Starts a placeholder. It is random, so no dump can imitate one. */
export const HELD_MARK = `rows_${randomBytes(16).toString('hex')}`;
/** The numbers are the offset and the length of the rows in the dump, and their count. */
export const PLACEHOLDER = String.raw`${HELD_MARK}_\d+_(\d+)_(\d+)`;
const ANY_PLACEHOLDER = new RegExp(PLACEHOLDER, 'u');

export interface HeldRows {
  bytes: number;
  rows: number;
}

/** The sessions of a phase run side by side, after those of the previous phase. Each is the input of one client. */
export type LoadPhases = Buffer[][];

/** Returns what the first placeholder in the text stands for, or null if it has none. */
export function findHeldRows(text: string): HeldRows | null {
  const [, bytes, rows] = ANY_PLACEHOLDER.exec(text) ?? [];
  return bytes === undefined ? null : { bytes: Number(bytes), rows: Number(rows) };
}

export const countPlaceholders = (text: Buffer): number => text.toString('latin1').split(HELD_MARK).length - 1;

/** Returns the size of the text with its rows in place. */
export function measureWithRows(text: Buffer): number {
  const placeholders = [...text.toString('latin1').matchAll(new RegExp(PLACEHOLDER, 'gu'))];
  return placeholders.reduce((sum, [{ length }, bytes]) => sum - length + Number(bytes), text.length);
}
