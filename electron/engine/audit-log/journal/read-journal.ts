/** Read-only journal access. It takes no lock and writes no checkpoints or entries. */
import { EngineError } from '../../../contract/errors.ts';
import { copyFileSync, existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { openBlobReader } from './blobs.ts';
import { EntryTable } from './database.ts';
import { EntryIndex } from './entry-index.ts';
import type { EventFilter, JournalEvent, JournalReader } from './journal.ts';
import { leafHash, MerkleFrontier } from './merkle.ts';
import { withDiskErrors } from '../../base/files/durable-file.ts';
import { selectEvents } from './select-events.ts';

/**
 * Safe to use while another process is writing. In a read-only folder (a mounted image, or another user's), SQLite
 * cannot create its shared WAL index, so a copy is read instead.
 *
 * @throws EngineError `not-found` if there is no journal, or `refused` if the database is not a Blackstart journal
 */
export function openJournalReader(dataDir: string): JournalReader {
  const path = join(dataDir, 'journal.sqlite');
  if (!existsSync(path))
    throw new EngineError('not-found', `No Blackstart data was found in ${dataDir}.`, {
      hint: 'Specify the correct data folder with --data-dir.',
    });
  const { table, release } = withDiskErrors(
    'opening the audit log for reading',
    () => openDirectly(path) ?? openCopy(path),
  );
  const index = new EntryIndex(dataDir, () => table);
  return {
    index,
    blobs: openBlobReader(join(dataDir, 'blobs')),
    *events(filter: EventFilter = {}): IterableIterator<JournalEvent> {
      yield* selectEvents(table, index, filter);
    },
    get head() {
      return readHead(table);
    },
    close: release,
  };
}

interface ReadableTable {
  table: EntryTable;
  release: () => void;
}

function openDirectly(path: string): ReadableTable | null {
  try {
    const table = EntryTable.openForReading(path);
    return { table, release: () => table.close() };
  } catch (thrown) {
    if (thrown instanceof EngineError) throw thrown;
    return null;
  }
}

function openCopy(path: string): ReadableTable {
  const folder = mkdtempSync(join(tmpdir(), 'blackstart-read-'));
  const release = (): void => rmSync(folder, { recursive: true, force: true });
  try {
    if (existsSync(`${path}-wal`)) copyFileSync(`${path}-wal`, join(folder, 'journal.sqlite-wal'));
    copyFileSync(path, join(folder, 'journal.sqlite'));
    const table = EntryTable.openForReading(join(folder, 'journal.sqlite'));
    return {
      table,
      release: () => {
        table.close();
        release();
      },
    };
  } catch (thrown) {
    release();
    throw thrown;
  }
}

/** Reads every entry, which is acceptable because readers rarely need the root. */
function readHead(table: EntryTable): { size: number; hash: string } {
  const frontier = new MerkleFrontier();
  for (const { bytes } of table.rows()) frontier.append(leafHash(bytes));
  return { size: frontier.size, hash: frontier.root() };
}
