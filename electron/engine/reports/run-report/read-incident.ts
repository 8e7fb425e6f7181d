/** Reads what the report of an incident needs in addition to the run that carries it. */
import { listShareUses } from './share-uses.ts';
import { summariseIncident, toIncidentFacts } from '../../../contract/summarise-incident.ts';
import { orderAttempts, type IncidentFacts, type IncidentSummary } from '../../../contract/incident-summary.ts';
import type { RunView } from '../../../contract/run.ts';
import { readRunEvent } from '../../../contract/run/events.ts';
import { attempt } from '../../base/platform/attempt.ts';
import type { Clock } from '../../base/platform/clock.ts';
import { readActionItems } from '../../audit-log/action-items/action-items.ts';
import { listStolenSecrets, readSecretLists } from '../../audit-log/action-items/listed-secrets.ts';
import { actionItemKey, listActionItems } from '../../audit-log/action-items/reduce-action-items.ts';
import type { JournalReader } from '../../audit-log/journal/journal.ts';
import { findIncident, viewIncidentByName } from '../../recovery/incident/incidents.ts';
import { compareByDueDate } from '../../audit-log/action-items/compare-by-due-date.ts';
import { readNewSites } from '../../recovery/incident/new-sites.ts';
import { listReboots, readNormalList } from '../../recovery/incident/normal-list.ts';

interface Source {
  reader: JournalReader;
  clock: Clock;
}

/** Returns the ids of the incident's runs without replaying them. */
export function listRunsOfIncident(reader: Pick<JournalReader, 'events'>, incident: string): string[] {
  return [...reader.events({ types: ['run.created'] })].flatMap((stored) => {
    const event = attempt(() => readRunEvent(stored));
    return event?.type === 'run.created' && event.data.incident?.id === incident ? (stored.run ?? []) : [];
  });
}

/** @param runs All runs of the incident. */
export function readIncidentFacts({ reader, clock }: Source, id: string, runs: readonly RunView[]): IncidentFacts {
  const lists = readSecretLists(reader, id);
  const ofRotation = new Set(lists.flatMap(({ items }) => items));
  const systemOf = new Map<string | null, string>(runs.map((run) => [run.id, run.system]));
  const open = listActionItems(readActionItems(reader), [], clock.now()).filter(({ closed }) => !closed);
  const sites = readNewSites(reader).filter(({ incident }) => incident === id);
  const failedReboots = listReboots(sites).filter(({ state }) => state === 'failed');
  const items = readNormalList(reader, id, sites)?.items.concat(failedReboots);
  const normal = items?.map(({ kind, title, detail, state }) => ({ kind, title, detail, is_done: state === 'done' }));
  const facts = toIncidentFacts(viewIncidentByName(reader, id, runs, clock.now()), {
    ...(normal === undefined ? {} : { normal }),
    rotation: listStolenSecrets({ journal: reader }, id),
    action_items: open.toSorted(compareByDueDate).flatMap(({ run, runbook, id: item, title, owner, due }) => {
      const system = systemOf.get(run);
      const is_rotation = ofRotation.has(actionItemKey(runbook, item));
      return system === undefined ? [] : { system, title, owner, due, is_rotation };
    }),
  });
  const until = facts.closed?.at ?? new Date(clock.now()).toISOString();
  const uses = facts.is_rehearsal
    ? []
    : listShareUses(
        reader,
        runs.map((run) => run.id),
        facts.outage_at,
        until,
      );
  return uses.length === 0 ? facts : { ...facts, share_uses: uses };
}

/** @param view Returns the view of a run. */
export function readIncidentSummary(source: Source, name: string, view: (run: string) => RunView): IncidentSummary {
  const { id } = findIncident(source.reader, name);
  const runs = orderAttempts(listRunsOfIncident(source.reader, id).flatMap((run) => attempt(() => view(run)) ?? []));
  return summariseIncident(runs, runs.at(-1)?.closing ?? null, readIncidentFacts(source, id, runs));
}
