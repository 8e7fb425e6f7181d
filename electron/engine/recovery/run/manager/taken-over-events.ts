/** Serialises the entries of a run taken over from another laptop, one per line, preserving their exact bytes. */
import type { BlobReference } from '../../../../contract/run/events.ts';
import { canonicalJson } from '../../../audit-log/journal/canonical.ts';
import { parseEntry } from '../../../audit-log/journal/event.ts';
import type { JournalEvent, JournalReader } from '../../../audit-log/journal/journal.ts';

export function serializeEvents(events: Iterable<JournalEvent>): Buffer {
  return Buffer.from([...events].map((event) => `${canonicalJson({ ...event })}\n`).join(''));
}

/** @throws EngineError `not-found` if the blob is missing. An invalid line is an internal error. */
export function readTakenOverEvents(reader: Pick<JournalReader, 'blobs'>, { sha256 }: BlobReference): JournalEvent[] {
  return Buffer.from(reader.blobs.read(sha256))
    .toString('utf8')
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => {
      const entry = parseEntry(Buffer.from(line));
      if (entry === null) throw new Error(`the taken-over entries in blob ${sha256} cannot be parsed`);
      return entry;
    });
}
