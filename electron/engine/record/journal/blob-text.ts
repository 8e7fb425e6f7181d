/** The text of a blob, or null when it is missing: the verification reports that, and views and reports are made anyway. */
import type { JournalReader } from './journal.ts';

export function readBlobText(blobs: Pick<JournalReader['blobs'], 'read'>, sha256: string): string | null {
  try {
    return Buffer.from(blobs.read(sha256)).toString('utf8');
  } catch {
    return null;
  }
}
