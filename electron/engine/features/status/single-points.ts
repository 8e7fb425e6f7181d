/** Finds the single points of failure of one system. What cannot be told is not reported. */
import type { SinglePointCode } from '../../../contract/single-points.ts';
import { joinWithAnd, systemName } from '../../../contract/wording.ts';
import { isLoopback, LAPTOP_SITE, listSitesOfSystem, type Site } from '../../runbooks/system-file/site-of.ts';
import { type StoredLocation, placeBackups, type PlacedBackup } from './backup-locations.ts';
import type { FilledRunbook } from './filled-runbook.ts';
import { type KnownWays, listRecoveryNeeds, THIS_LAPTOP } from './recovery-needs.ts';
import { type Finding, worstFirst } from '../../../contract/findings.ts';
import { createFinding } from '../../findings/create-finding.ts';

const SECOND_LOCATION = 'and add that as a second location in the system’s settings';

/** A copy that the system file does not name may exist, so no text claims that there is none. */
const WORDING: Readonly<Record<SinglePointCode, { where(place: string): string; fix: string }>> = {
  'backups-on-production-host': {
    where: (host) => `the production host ${host}. Losing that host loses both the data and the backups`,
    fix: `Copy the backups to another machine, ${SECOND_LOCATION}`,
  },
  'key-on-laptop': {
    where: () => 'this laptop. If it is lost, recovery is not possible',
    fix: 'Keep key shares and a recovery kit away from this laptop, or record where else the key is stored',
  },
  'backups-on-laptop': {
    where: () => 'this laptop’s own storage',
    fix: `Copy the backups to another machine or a USB drive, ${SECOND_LOCATION}`,
  },
  'backups-in-one-place': {
    where: (place) => place,
    fix: `Keep an offline or immutable copy elsewhere, ${SECOND_LOCATION}`,
  },
};

const OUTDATED_SHARES =
  'Its key shares may hold an old key. Verify them against the backups, and rotate the recovery key if that fails';

type Backup = PlacedBackup & { isInKit: boolean };

/** @param what A noun phrase, such as "all backups" or "secret backup_key". */
function createSinglePoint(
  code: SinglePointCode,
  system: string,
  place: string,
  what: string,
  title = WORDING[code].fix,
): Finding {
  return createFinding(system, {
    code,
    // Such a recovery needs the server that it replaces. The others take a second event.
    level: code === 'backups-on-production-host' ? 'at-risk' : 'note',
    subject: place,
    text: `The only known location of ${code === 'key-on-laptop' ? 'keys' : 'backups'} is ${WORDING[code].where(place)}.`,
    evidence: `It has ${what} of ${systemName(system)}.`,
    action: { title, action: 'open' },
    is_shared: true,
    can_accept: true,
  });
}

/** What is known about the names of hosts, without using the network. */
export interface HostNames {
  /** The production host's own name and addresses. */
  ofProduction: readonly string[];
  /** The last address of each backup store's name. */
  storeAddresses: ReadonlyMap<string, string>;
}

/** @param runbooks The runbooks of one system. */
export function findSinglePoints(runbooks: readonly FilledRunbook[], known: KnownWays, names: HostNames): Finding[] {
  const [own] = listRecoveryNeeds(runbooks, known);
  if (own === undefined) return [];
  const { system } = own;
  const keys = own.needs.filter(({ ways }) => ways.length > 0 && ways.every((way) => way === THIS_LAPTOP));
  const what = joinWithAnd(keys.map((need) => need.what));
  const sites = listSitesOfSystem(runbooks.map(({ runbook }) => runbook));
  const advice = keys.some(({ hasOutdatedShares }) => hasOutdatedShares) ? OUTDATED_SHARES : undefined;
  const backups = placeBackups(runbooks, known.mounts).map((backup) => ({
    ...backup,
    places: backup.places.map((place) => place && withOtherNames(place, sites[0], names)),
    isInKit: known.isBackupInKit?.(system, backup.name) === true,
  }));
  return worstFirst([
    ...(keys.length === 0 ? [] : [createSinglePoint('key-on-laptop', system, LAPTOP_SITE, what, advice)]),
    ...judgeBackups(system, sites, backups),
  ]);
}

/** A store can be the production host under another name, or be named once by its name and once by its address. */
function withOtherNames(place: StoredLocation, site: Site | undefined, names: HostNames): StoredLocation {
  const { host } = place;
  if (host === undefined || isLoopback(host)) return place;
  const address = names.storeAddresses.get(host) ?? host;
  const hasOwnPort = place.name.startsWith(`${host}:`);
  const isProduction = !hasOwnPort && [host, address].some((name) => names.ofProduction.includes(name));
  return {
    ...place,
    identity: place.name.replace(host, address),
    isOn: (other) => place.isOn(other) || (isProduction && other === site),
  };
}

function judgeBackups(system: string, sites: readonly Site[], backups: readonly Backup[]): Finding[] {
  const onlyAt = (isThere: (place: StoredLocation) => boolean): Backup[] =>
    backups.filter(({ places }) => places.every((place) => place !== null && isThere(place)));
  const report = (code: SinglePointCode, place: string, found: readonly Backup[]): Finding[] => {
    if (found.length === 0) return [];
    const single = found.filter(({ isInKit }) => !isInKit);
    // The kit's copy gets older every day, so it does not remove the risk.
    if (single.length === 0)
      return [createSinglePoint(code, system, place, 'backups that are newer than the recovery kit')];
    const names = [...new Set(single.map(({ name }) => name))];
    const some = `${names.length === 1 ? 'backup' : 'backups'} ${joinWithAnd(names)}`;
    return [createSinglePoint(code, system, place, single.length === backups.length ? 'all backups' : some)];
  };
  const onLaptop = onlyAt(({ name }) => name === LAPTOP_SITE);
  const exposed = [
    ...sites.flatMap((site) =>
      report(
        'backups-on-production-host',
        site,
        onlyAt((place) => place.isOn(site)),
      ),
    ),
    ...report('backups-on-laptop', LAPTOP_SITE, onLaptop),
  ];
  // Those two already name the place, and are worse.
  if (exposed.length > 0) return exposed;
  const first = backups[0]?.places[0];
  if (first == null) return [];
  const together = onlyAt((place) => (place.identity ?? place.name) === (first.identity ?? first.name));
  return together.length === backups.length ? report('backups-in-one-place', first.name, together) : [];
}
