/** Which blobs an event names, and their text. */
import type { JournalReader, EventValue } from './journal.ts';
import { attempt } from '../../base/platform/attempt.ts';

/** Outputs and attachments that an event names. */
const BLOB_FIELDS: ReadonlySet<string> = new Set(['name', 'sha256', 'size']);

/** Objects of exactly `sha256` and `size`, perhaps with a `name`, name blobs, wherever they stand. */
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

/** The text of a blob, or null when it is missing: the verification reports that, and views and reports are made anyway. */
export function readBlobText(blobs: Pick<JournalReader['blobs'], 'read'>, sha256: string): string | null {
  return attempt(() => Buffer.from(blobs.read(sha256)).toString('utf8'));
}
