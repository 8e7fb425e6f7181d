/** The stored form of a table's sampled rows. It contains keyed digests, never values. */
import { z } from 'zod';

/** Length of one digest in base64 characters. */
export const DIGEST_LENGTH = 4;
/** Replaces the digest of NULL, an empty text, zero and false. */
export const BLANK = '.'.repeat(DIGEST_LENGTH);

const DigestedColumn = z.object({
  name: z.string(),
  type: z.string(),
  isKey: z.boolean(),
  /** `uniform`: all sampled values are equal. `opaque`: most look like ciphertext or hashes. */
  look: z.enum(['varied', 'uniform', 'opaque']),
  /** Absent in the samples of earlier releases. */
  isOrdinaryText: z.boolean().optional(),
});
export type DigestedColumn = z.infer<typeof DigestedColumn>;

/**
 * All rows whose anchor hashes to at least `level` leading zero bits. Each level halves the sample, so a sample contains
 * every sample of a higher level. Tables of different sizes can therefore be compared.
 */
const Sample = z.object({
  /** The columns that identify a row. */
  anchor: z.array(z.string()),
  level: z.int(),
  /** Oldest first. Each is the row's own level in base 36, the digest of its anchor, and one digest per column. */
  rows: z.array(z.string()),
});
export type Sample = z.infer<typeof Sample>;

export const TableDigests = z.object({
  database: z.string(),
  name: z.string(),
  columns: z.array(DigestedColumn),
  /** The sample by the best anchor comes first. */
  samples: z.array(Sample),
});
export type TableDigests = z.infer<typeof TableDigests>;

export const encodeRow = (level: number, anchor: string, cells: readonly string[]): string =>
  `${level.toString(36)}${anchor}${cells.join('')}`;
export const levelOfRow = (row: string): number => Number.parseInt(row.charAt(0), 36);
export const anchorOfRow = (row: string): string => row.slice(1, 1 + DIGEST_LENGTH);
export const cellOfRow = (row: string, column: number): string =>
  row.slice(1 + DIGEST_LENGTH * (column + 1), 1 + DIGEST_LENGTH * (column + 2));
