/** Finds the recoveries that have not returned to normal. Most data folders have none, and load no code for it. */
import type { HomeView } from '../../../contract/home.ts';
import type { SiteJournal } from '../../recovery/incident/new-sites.ts';

export async function loadOpenNormalLists(journal: SiteJournal): Promise<Pick<HomeView, 'normal'>> {
  const [first] = journal.events({ types: ['normal.opened', 'normal.failover', 'finding.secrets-listed'] });
  if (first === undefined) return {};
  const { isUnfinished, readNormalLists } = await import('../../recovery/incident/normal-list.ts');
  const lists = readNormalLists(journal).filter(isUnfinished);
  return lists.length === 0 ? {} : { normal: lists.map(({ incident, done, total }) => ({ incident, done, total })) };
}
