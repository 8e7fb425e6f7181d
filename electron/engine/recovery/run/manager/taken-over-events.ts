/** The entries of another laptop's run, as the run that goes on with it keeps them: a line each, byte for byte. */
import type { BlobReference } from '../../../../contract/run/events.ts';
import { canonicalJson } from '../../../record/journal/canonical.ts';
import { parseEntry } from '../../../record/journal/event.ts';
import type { JournalEvent, JournalReader } from '../../../record/journal/journal.ts';

export function serializeEvents(events: Iterable<JournalEvent>): Buffer {
  return Buffer.from([...events].map((event) => `${canonicalJson({ ...event })}\n`).join(''));
}

/** @throws EngineError `not-found` when the blob is missing; a line that is no entry is a broken invariant */
export function readTakenOverEvents(reader: Pick<JournalReader, 'blobs'>, { sha256 }: BlobReference): JournalEvent[] {
  return Buffer.from(reader.blobs.read(sha256))
    .toString('utf8')
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => {
      const entry = parseEntry(Buffer.from(line));
      if (entry === null) throw new Error(`the entries ${sha256} that were taken over do not read`);
      return entry;
    });
}
