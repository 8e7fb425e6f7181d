/** Lists the last items of "Return to normal". Most depend on this laptop's state, so a report only has failed reboots. */
import type { NormalItem, ReturnToNormal } from '../../../contract/return-to-normal.ts';
import { readPackedSources } from '../../data-folder/open/kit-status.ts';
import { readTimer } from '../../data-folder/open/read-timer.ts';
import { type ItemResult, type NewSite, readNewSites, type SiteJournal } from '../../recovery/incident/new-sites.ts';
import { combine, done, formatMinute, listReboots, open } from '../../recovery/incident/normal-list.ts';
import { isOnlyOnLaptop, readLastPacked, readVerification } from '../../runbooks/kit/kit-events.ts';
import { SnapshotCatalog } from '../../snapshots/store/catalog.ts';
import { hasLauncher } from '../nightly/timer.ts';
import { readStandbyEvents } from '../../rebuild/standby-events.ts';

export interface ListSource {
  journal: SiteJournal;
  dataDir: string;
}

export function withPreparation(source: ListSource, list: ReturnToNormal): ReturnToNormal {
  const sites = readNewSites(source.journal).filter(({ incident }) => incident === list.incident);
  if (sites.length === 0) return list;
  const preparation = [
    ...listReboots(sites),
    ...combine({ kind: 'nightly', title: 'Schedule nightly tests' }, sites, () => judgeSchedule(source)),
    ...listNewStandbys(source, sites),
    ...combine({ kind: 'kit', title: 'Pack a new recovery kit' }, sites, (site) => judgeKit(source, list, site)),
  ];
  return { ...list, preparation };
}

function judgeSchedule(source: ListSource): ItemResult {
  const timer = readTimer(source);
  if (timer === null || !hasLauncher(timer)) return open('This laptop has no nightly run.');
  return done(`Scheduled for ${timer.job.at}.`);
}

function listNewStandbys({ journal }: ListSource, sites: readonly NewSite[]): NormalItem[] {
  const events = readStandbyEvents(journal);
  const eventsOf = ({ system, opened_at }: NewSite) =>
    events.filter(({ data, at }) => data.system === system && Date.parse(at) >= Date.parse(opened_at));
  const promoted = sites.filter((site) => eventsOf(site).some(({ type }) => type === 'standby.promoted'));
  return combine({ kind: 'new-standby', title: 'Set a new standby' }, promoted, (site) => {
    const refresh = eventsOf(site).findLast(({ type }) => type === 'standby.refreshed');
    if (refresh === undefined) return open('The standby has become production. Set a new one, and rehearse on it.');
    return done(`${refresh.data.address} was refreshed on ${formatMinute(refresh.at)}.`);
  });
}

function judgeKit(source: ListSource, { items }: ReturnToNormal, { system, opened_at }: NewSite): ItemResult {
  const { journal, dataDir } = source;
  const kit = readLastPacked(journal);
  const isEarly = items.some(({ kind, state }) => (kind === 'refresh' || kind === 'rotation') && state !== 'done');
  if (isEarly || kit === null || Date.parse(kit.wall) < Date.parse(opened_at))
    return open('Earlier kits have the old site and secrets. Pack the new one last.');
  const name = `Kit ${kit.number}`;
  const { systems = [], missing = [] } = readPackedSources(source, kit) ?? {};
  const latest = new SnapshotCatalog(dataDir).latestId(system) ?? null;
  if (!systems.some((one) => one.system === system && one.snapshot === latest))
    return open(`${name} lacks the latest snapshot.`);
  if (missing.length > 0) return open(`${name} is incomplete.`);
  if (kit.lacks_key_shares)
    return open(`${name} cannot be opened without this laptop. Create key shares, and pack it again.`);
  if (readVerification(journal, kit)?.problem != null) return open(`${name} failed its verification.`);
  if (isOnlyOnLaptop(journal, kit)) return open(`${name} is only on this laptop. Pack it onto a drive.`);
  return done(`${name} was packed on ${formatMinute(kit.wall)}.`);
}
