/** Finds how the selected rows depend on each other, on existing systems, and on what is not being added. */
import type { NextServer, ServerProposal } from '../../../contract/add-server.ts';
import { parseHostAddress } from '../../../contract/host-address.ts';
import type { Need } from '../../../contract/links.ts';
import { joinWithAnd } from '../../../contract/wording.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { listOwnSystemFiles } from '../../data-folder/open/own-system-files.ts';
import { jobsNaming } from '../../platforms/jobs/named-systems.ts';
import { ITEM_ID, WHOLE_SERVER } from '../../platforms/server/server-item.ts';
import { runtimeFacts } from '../../runbooks/system-file/platforms/models.ts';
import {
  type LinkedSystem,
  linkSettingsOf,
  linkSystems,
  listUnprotectedDatabases,
  type SystemLinks,
  exclusionsOf,
  isExcludedNeed,
} from '../../snapshots/links/link-systems.ts';
import { SnapshotCatalog } from '../../snapshots/store/catalog.ts';
import { isSelected, listItemsOfRow, nameOfRow, type Row, type SelectedRow } from './server-rows.ts';
import { clusterNeedsOf, clusterObjectsOf, withVeleroNeed } from '../../snapshots/links/cluster-links.ts';
import type { Finding } from '../../../contract/findings.ts';
import { providersAmong } from '../../snapshots/links/cluster-providers.ts';
import { listClusterRequirements } from '../status/requirements.ts';
import { describeStore, listNames } from '../../snapshots/links/describe-need.ts';
import type { Target } from '../../../contract/system.ts';
import { proposeOwners } from './database-owners.ts';

/** Keyed by system. */
export type ServerLinks = ReadonlyMap<string, SystemLinks>;

export interface OpenNeed extends Partial<Pick<Finding, 'code' | 'level'>> {
  title: string;
  text: string;
  /** The row that would meet it. */
  provider: Row | undefined;
  exclusion?: string | undefined;
}

export function listStoredSystems(folder: DataFolder): LinkedSystem[] {
  return listOwnSystemFiles(folder.library).flatMap(({ definition: { system, snapshot, depends_on } }) => {
    const deployment = new SnapshotCatalog(folder.dataDir).latest(system);
    return deployment === null ? [] : { system, deployment, depends_on, ...linkSettingsOf(snapshot) };
  });
}

export function toLinked({ addition }: SelectedRow): LinkedSystem {
  const { reading } = addition;
  const { exclude, check, url, provider_snapshots: managed = {} } = addition.settings;
  return {
    system: addition.system,
    deployment: { ...withVeleroNeed(reading.deployment, addition.usesVelero), files: reading.files },
    depends_on: addition.statedDependencies(),
    excluded: Object.keys(exclude),
    owners: addition.owners,
    managed: Object.keys(managed),
    copied: Object.keys(addition.copies),
    healthUrl: check === 'page' ? url : undefined,
  };
}

function findProvider({ at }: Need, rows: readonly Row[]): Row | undefined {
  const ids = [
    ...('namespace' in at ? [ITEM_ID.namespace(at.namespace)] : []),
    ...('unit' in at ? [ITEM_ID.unit(at.unit), WHOLE_SERVER] : []),
    ...('container' in at ? [ITEM_ID.container(at.container), ITEM_ID.project(at.project)] : []),
  ];
  return rows.find((row) => isLeftOut(row) && listItemsOfRow(row).some((id) => ids.includes(id)));
}

const isLeftOut = (row: Row): boolean => !row.isSelected && row.added === undefined && row.failure === undefined;

function listOpenJobs({ reading: { deployment } }: SelectedRow, rows: readonly Row[]): OpenNeed[] {
  return rows.filter(isLeftOut).flatMap((provider) => {
    const { reading } = provider;
    if (reading === undefined || runtimeFacts(reading.deployment).jobs === undefined) return [];
    const jobs = jobsNaming(reading, deployment).map(({ name, file }) => `${name} (${file})`);
    const text = `These jobs on the host work with this system, and a rebuild would lack them: ${joinWithAnd(jobs)}. Add ${nameOfRow(provider)} as a system.`;
    return jobs.length === 0 ? [] : { title: 'jobs on the host', text, provider };
  });
}

/** Returns the ids of the classes, CRDs and issuers that the row needs, and that no system provides. */
export function listUnprovided({ addition, reading }: SelectedRow, links: ServerLinks): string[] {
  const covered = links.get(addition.system)?.covered.map(({ need }) => need.name) ?? [];
  const excluded = Object.keys(addition.settings.exclude);
  return clusterNeedsOf(reading.deployment)
    .filter((need) => !covered.includes(need.name) && !isExcludedNeed(need, excluded))
    .map(({ name }) => name);
}

function listOpenControllers(row: SelectedRow, rows: readonly Row[], links: ServerLinks): OpenNeed[] {
  const wanted = listUnprovided(row, links);
  return rows.filter(isLeftOut).flatMap((provider) => {
    const ids = provider.reading === undefined ? [] : clusterObjectsOf(provider.reading.deployment);
    const used = wanted.filter((id) => ids.includes(id));
    const name = nameOfRow(provider);
    const text = `This system uses ${listNames(used)}. Add ${name} as a system, or install it on the new cluster before a rebuild.`;
    return used.length === 0 ? [] : { title: name, text, provider };
  });
}

export function listOpenNeeds(row: SelectedRow, rows: readonly Row[], links: ServerLinks): OpenNeed[] {
  const { unmet = [], stores = [] } = links.get(row.addition.system) ?? {};
  return [
    ...stores.map((need): OpenNeed => ({
      code: 'outside-store',
      title: `${need.kind} ${need.name}`,
      text: describeStore(need),
      provider: undefined,
      exclusion: exclusionsOf(need)[0],
    })),
    ...unmet.map(({ need, text, outcome }): OpenNeed => ({
      level: outcome === 'fail' ? 'not-ready' : 'not-checked',
      title: `${need.kind} ${need.name}`,
      text,
      provider: findProvider(need, rows),
      exclusion: exclusionsOf(need)[0],
    })),
    ...listOpenJobs(row, rows),
    ...listOpenControllers(row, rows, links),
  ];
}

/** Also tells each selected row what was found. */
export function linkRows(rows: readonly Row[], stored: readonly LinkedSystem[]): ServerLinks {
  const selected = rows.filter(isSelected);
  const names = selected.map(({ addition }) => addition.system);
  const others = stored.filter(({ system }) => !names.includes(system));
  const link = (): ServerLinks => linkSystems([...selected.map(toLinked), ...others]);
  const found = link();
  for (const { addition } of selected)
    addition.useOwners(proposeOwners(addition, found.get(addition.system), [...found.keys()]));
  const links = link();
  for (const row of selected) {
    const { system } = row.addition;
    const { depends_on = [] } = links.get(system) ?? {};
    row.addition.useSurroundings({
      depends_on: depends_on.filter((name) => isFound(name, row, links)),
      siblings: names.filter((name) => name !== system),
    });
  }
  return links;
}

/** A dependency that only a person has stated must not become a part of the proposal, which would then replace it. */
function isFound(name: string, { addition }: SelectedRow, links: ServerLinks): boolean {
  const isCovering = links.get(addition.system)?.covered.some(({ system }) => system === name) === true;
  return isCovering || !addition.statedDependencies().includes(name);
}

/** The next server probably has the same login. A cluster has none, and a whole server is read as root. */
function userOf(login: Target | undefined): string {
  if (typeof login !== 'object') return '';
  return 'ssh' in login ? login.ssh.slice(0, login.ssh.lastIndexOf('@') + 1) : 'root@';
}

export function listNextServers(rows: readonly Row[], links: ServerLinks): NextServer[] {
  const wanted = rows.flatMap((row) => {
    const system = isSelected(row) ? row.addition.system : row.added?.file.definition.system;
    const own: Partial<SystemLinks> = links.get(system ?? '') ?? {};
    const { unmet = [], unknown_servers: unknown = [] } = own;
    const ofDatabases = listUnprotectedDatabases(own).map(({ at }) => at.host);
    const hosts = [...unmet.flatMap(({ next_server: host }) => host ?? []), ...ofDatabases, ...unknown];
    return hosts.map((host) => ({ host, name: nameOfRow(row) }));
  });
  const user = userOf(rows[0]?.subject.host);
  return [...Map.groupBy(wanted, ({ host }) => host)]
    .map(([host, clients]) => ({
      host,
      from: `ssh://${user}${host.includes(':') ? `[${host}]` : host}`,
      needed_by: [...new Set(clients.map(({ name }) => name))],
    }))
    .filter(({ from }) => parseHostAddress(from) !== null);
}

/** Lists what an empty cluster must provide for the selected rows. */
export function listRowRequirements(
  rows: readonly Row[],
  stored: readonly LinkedSystem[],
): ServerProposal['requirements'] {
  const selected = rows.filter(isSelected).map(({ addition, reading }) => ({
    ...withVeleroNeed(reading.deployment, addition.usesVelero),
    system: addition.system,
  }));
  const added = stored
    .filter(({ system }) => rows.some((row) => row.added?.file.definition.system === system))
    .map(({ system, deployment }) => ({ ...deployment, system }));
  return listClusterRequirements(selected, providersAmong([...added, ...selected]));
}
