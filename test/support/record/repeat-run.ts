/**
 * Builds a long history quickly, by appending the events of one real run again under new IDs through the real journal
 * writer.
 */
import { z } from 'zod';
import type { Journal, NewEvent } from '../../../electron/engine/audit-log/journal/journal.ts';
import { createRunId } from '../../../electron/engine/audit-log/journal/run-id.ts';

const RUNS_IN_COMMIT = 20;
const EventType = z.custom<NewEvent['type']>();

/** @returns the new IDs, oldest first; all are older than the ID of any run started now */
export function repeatRun(journal: Journal, run: string, times: number): string[] {
  const events = [...journal.events({ run })].filter(({ type }) => !type.startsWith('run.key'));
  const first = Date.parse('2020-01-01T00:00:00Z') + journal.head.size * 1000;
  const ids = Array.from({ length: times }, (_, made) => createRunId(first + made * 1000));
  for (let from = 0; from < times; from += RUNS_IN_COMMIT)
    journal.appendAll(
      ids
        .slice(from, from + RUNS_IN_COMMIT)
        .flatMap((id) =>
          events.map(({ type, actor, data }) => ({ type: EventType.parse(type), run: id, actor, data })),
        ),
    );
  return ids;
}
