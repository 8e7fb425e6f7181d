/** What a person marked as down for everything on this laptop, as the journal tells it. A run has a status of its own. */
import { z } from 'zod';
import type { JournalEvent } from '../journal/journal.ts';

/** The newest event holds the whole set; one that belongs to a run is that run's alone. */
export const OUTAGE_EVENT_TYPE = 'outage.marked';

const Marked = z.object({ dead: z.array(z.string()), by: z.string() });

export interface OutageStatus {
  dead: readonly string[];
  marked: { by: string; at: string } | null;
}

export const ALL_SERVICES_UP: OutageStatus = { dead: [], marked: null };

/** Events of other types and of runs are passed over. */
export function reduceOutage(events: Iterable<JournalEvent>, from: OutageStatus = ALL_SERVICES_UP): OutageStatus {
  let marks = from;
  for (const event of events) {
    if (event.type !== OUTAGE_EVENT_TYPE || event.run !== null) continue;
    const { dead, by } = Marked.parse(event.data);
    marks = { dead, marked: { by, at: event.wall } };
  }
  return marks;
}
