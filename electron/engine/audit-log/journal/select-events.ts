/** Queries events through either a writable or a read-only connection. */
import { EngineError } from '../../../contract/errors.ts';
import type { EntryRow, EntryTable } from './database.ts';
import type { EntryIndex } from './entry-index.ts';
import { parseEntry } from './event.ts';
import type { EventFilter, JournalEvent } from './journal.ts';

/**
 * Yields matching events in order.
 * @throws EngineError `bad` if an entry is not a valid event
 */
export function* selectEvents(
  table: EntryTable,
  index: EntryIndex,
  filter: EventFilter,
): IterableIterator<JournalEvent> {
  for (const row of index.rows(filter) ?? searchRows(table, filter)) {
    const event = requireEvent(row);
    if (filter.run !== undefined && event.run !== filter.run) continue;
    if (filter.types !== undefined && !filter.types.includes(event.type)) continue;
    yield event;
  }
}

/** @throws EngineError `bad` if the entry is not a valid event */
export function requireEvent({ seq, bytes }: EntryRow): JournalEvent {
  const event = parseEntry(bytes);
  if (event === null)
    throw new EngineError('bad', `Audit log entry ${seq} cannot be read.`, {
      hint: 'To check the audit log, run: blackstart audit-log verify',
    });
  return event;
}

/** Canonical JSON serialises each member in exactly one way, so SQLite can filter out most rows before parsing. */
function searchRows(table: EntryTable, filter: EventFilter): IterableIterator<EntryRow> {
  if (filter.run !== undefined)
    return table.rowsContaining([`"run":${JSON.stringify(filter.run)}`], filter.after, filter.until);
  if (filter.types !== undefined && filter.types.length > 0)
    return table.rowsContaining(
      filter.types.map((type) => `"type":${JSON.stringify(type)}`),
      filter.after,
      filter.until,
    );
  return table.rows(filter.after, filter.until);
}
