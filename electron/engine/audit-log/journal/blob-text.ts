/** Finds the blobs that an event references and reads their text. */
import type { JournalReader, EventValue } from './journal.ts';
import { attempt } from '../../base/platform/attempt.ts';

/** Fields of a blob reference (an output or attachment). */
const BLOB_FIELDS: ReadonlySet<string> = new Set(['name', 'sha256', 'size']);

/** A blob reference is any nested object with exactly `sha256`, `size` and an optional `name`. */
export function blobReferencesIn(value: EventValue): { sha256: string; size: number }[] {
  if (typeof value !== 'object' || value === null) return [];
  if (!Array.isArray(value)) {
    const { sha256, size } = value;
    if (
      typeof sha256 === 'string' &&
      typeof size === 'number' &&
      Object.keys(value).every((key) => BLOB_FIELDS.has(key))
    )
      return [{ sha256, size }];
  }
  return Object.values(value).flatMap(blobReferencesIn);
}

/**
 * Returns the text of a blob, or null if it is missing. Verification reports missing blobs, and views and reports must
 * still render.
 */
export function readBlobText(blobs: Pick<JournalReader['blobs'], 'read'>, sha256: string): string | null {
  return attempt(() => Buffer.from(blobs.read(sha256)).toString('utf8'));
}
