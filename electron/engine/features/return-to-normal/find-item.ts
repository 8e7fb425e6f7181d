/** Finds the list of an incident, and an item in it. */
import { EngineError } from '../../../contract/errors.ts';
import type { NormalItem, ReturnToNormal } from '../../../contract/return-to-normal.ts';
import { findIncident } from '../../recovery/incident/incidents.ts';
import { type NewSite, readNewSites, type SiteJournal } from '../../recovery/incident/new-sites.ts';
import { isUnfinished, readNormalList, readNormalLists } from '../../recovery/incident/normal-list.ts';
import { type ListSource, withPreparation } from './list-preparation.ts';

/** @param incident Defaults to the latest one with open items, or else the latest one with a list. */
export function findNormalList(journal: SiteJournal, incident: string | undefined): ReturnToNormal | null {
  if (incident !== undefined) return readNormalList(journal, findIncident(journal, incident).id);
  const lists = readNormalLists(journal);
  return lists.find(isUnfinished) ?? lists[0] ?? null;
}

export function viewNormalList(source: ListSource, incident: string | undefined): ReturnToNormal | null {
  const list = findNormalList(source.journal, incident);
  return list && withPreparation(source, list);
}

export const listItems = (list: ReturnToNormal | null): NormalItem[] => [
  ...(list?.items ?? []),
  ...(list?.preparation ?? []),
];

/**
 * `sites` are those on which the item is not done.
 * @throws EngineError `not-found`
 */
export function findItem(source: ListSource, incident: string, id: string): { item: NormalItem; sites: NewSite[] } {
  const all = readNewSites(source.journal);
  const list = readNormalList(source.journal, incident, all);
  const item = listItems(list && withPreparation(source, list)).find((one) => one.id === id);
  if (item === undefined)
    throw new EngineError('not-found', `Incident ${incident} has no item "${id}".`, {
      hint: 'To list the items, run: blackstart normal',
    });
  return { item, sites: item.state === 'done' ? [] : all.filter(({ system }) => item.systems.includes(system)) };
}

/**
 * `rebuild` is the run that paused the job, or undefined if it has been released.
 * @throws EngineError `not-found`, or `usage` if the item is not a job
 */
export function findJob(source: ListSource, incident: string, id: string) {
  const { item, sites } = findItem(source, incident, id);
  if (item.job !== undefined) return { id, job: item.job, rebuild: sites[0]?.rebuild };
  throw new EngineError('usage', `The item "${id}" is not a paused job.`, {
    hint: 'To see its command, run: blackstart normal',
  });
}
