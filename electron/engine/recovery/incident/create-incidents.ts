/** Reads and updates the incidents in a data folder, and combines them with their runs. */
import type { RunView } from '../../../contract/run.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import type { IncidentView } from '../../../contract/incident-view.ts';
import type { Mode } from '../../../contract/vocabulary.ts';
import type { Clock } from '../../base/platform/clock.ts';
import type { Journal, JournalEvent, JournalReader } from '../../audit-log/journal/journal.ts';
import {
  addToIncident,
  closeIncident,
  listIncidents,
  markSystemUp,
  openIncident,
  removeFromIncident,
  findIncident,
  viewIncidentByName,
  type ClosingRequest,
  type NewIncident,
} from './incidents.ts';
import { selectCurrent } from './left-down.ts';
import { type IncidentRecord, readIncidents } from './read-incidents.ts';

export interface IncidentReader {
  /** Returns open incidents first. Each group is sorted latest first. */
  list(): IncidentView[];
  /** Like `list`, but only the incidents that can decide whether a system is down. The others' runs are not read. */
  listCurrent(): IncidentView[];
  show(name: string): IncidentView;
  /** Returns the runs of the named incident, or of all incidents, oldest first. */
  runs(name?: string): RunView[];
}

export interface Incidents extends IncidentReader {
  /** @param runbooks Runbook IDs, in recovery order. */
  open(opening: NewIncident & { runbooks: readonly string[] }): IncidentView;
  /** `after` lists the runbooks or systems that must be recovered first. `place` is a 1-based position. */
  add(
    name: string,
    what: { runbooks: readonly string[]; after: readonly string[]; place?: number | undefined; by: string },
  ): IncidentView;
  remove(name: string, what: { runbook: string; by: string; reason: string }): IncidentView;
  close(name: string, what: ClosingRequest): IncidentView;
  markUp(system: string, by: string): IncidentView;
}

export interface IncidentDeps {
  journal: Journal;
  clock: Clock;
  find(runbook: string): Runbook;
  expected(runbook: string, mode: Mode): number | null;
  /** Returns the runs of the given incidents, or of all. */
  runs(incidents?: readonly string[]): RunView[];
  /** Notifies runs of entries that were appended on their behalf. */
  recorded(events: readonly JournalEvent[]): void;
}

export function createIncidentReader({
  journal,
  clock,
  runs,
}: {
  journal: Pick<JournalReader, 'events'>;
  clock: Clock;
  runs: IncidentDeps['runs'];
}): IncidentReader {
  const show = (name: string): IncidentView => viewIncidentByName(journal, name, runs(), clock.now());
  const list = (records: readonly IncidentRecord[]): IncidentView[] =>
    listIncidents(records, runs(records.map(({ id }) => id)), clock.now());
  return {
    show,
    runs(name) {
      const all = runs();
      if (all.length === 0 || name === undefined) return all.toReversed();
      const { id } = findIncident(journal, name);
      return all.filter(({ incident }) => incident?.id === id).reverse();
    },
    list: () => list(readIncidents(journal)),
    listCurrent: () => list(selectCurrent(readIncidents(journal))),
  };
}

export function createIncidents(sources: IncidentDeps): Incidents {
  const { journal, clock, find, expected, runs } = sources;
  const reading = createIncidentReader(sources);
  const add = (id: string, { runbooks, after, place, by }: Parameters<Incidents['add']>[1]): void => {
    const { mode } = findIncident(journal, id);
    addToIncident(
      journal,
      id,
      runbooks.map((runbook, index) => ({
        runbook: find(runbook),
        expected_ms: expected(runbook, mode),
        after,
        place: place === undefined ? undefined : place - 1 + index,
      })),
      by,
    );
  };
  return {
    ...reading,
    open({ runbooks, ...opening }) {
      for (const runbook of runbooks) find(runbook); // Fail before the incident is opened.
      const id = openIncident(journal, clock, opening);
      if (runbooks.length > 0) add(id, { runbooks, after: [], by: opening.by });
      return reading.show(id);
    },
    add(name, what) {
      const { id } = findIncident(journal, name);
      add(id, what);
      return reading.show(id);
    },
    remove(name, what) {
      const { id } = findIncident(journal, name);
      removeFromIncident(journal, id, what, runs());
      return reading.show(id);
    },
    markUp: (system, by) => reading.show(markSystemUp(journal, reading.list(), system, by)),
    close(name, what) {
      const { id } = findIncident(journal, name);
      sources.recorded(closeIncident(journal, id, what, runs()));
      return reading.show(id);
    },
  };
}
