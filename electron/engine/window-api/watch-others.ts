/** Detects changes that commands and scheduled runs make to the data folders while the window is open. */
import { statSync } from 'node:fs';
import { describeError } from '../../contract/errors.ts';
import type { RealAndDemoFolders } from './real-and-demo-folders.ts';
import type { EventPublisher } from './serve-page.ts';

const LOOK_MS = 1_000;

/** Returns a function that stops watching. */
export function watchOthers(folders: RealAndDemoFolders, publisher: EventPublisher): () => void {
  // The journal does not reflect changes to the schedule files or the examples setting, or a run whose process was
  // killed.
  const readState = (): string =>
    JSON.stringify([
      statSync(folders.real.dataDir).mtimeMs,
      folders.entriesOfOthers,
      folders.all().map(({ runs }) => runs.idsActiveElsewhere()),
    ]);
  let state = readState();
  let reported = '';
  const timer = setInterval(() => {
    try {
      folders.catchUp();
      const before = state;
      state = readState();
      if (state !== before) publisher.emit({ event: 'folder.changed' });
    } catch (thrown) {
      const text = describeError(thrown);
      if (text !== reported) publisher.emit({ event: 'notice', level: 'alarm', text });
      reported = text;
    }
  }, LOOK_MS).unref();
  return () => clearInterval(timer);
}
