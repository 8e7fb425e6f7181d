/** Resolves the systems of a request to their runbooks, sites, targets and dependencies. */
import { EngineError } from '../../../contract/errors.ts';
import type { IncidentRequest, SystemChoice } from '../../../contract/incident-start.ts';
import { needsOf, servicesUsedBy } from '../../../contract/links.ts';
import { dependenciesOf, type Dependencies } from '../../../contract/recovery-order.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { isRebuild } from '../../../contract/step.ts';
import { systemName } from '../../../contract/wording.ts';
import { closestWord } from '../../base/files/lint-finding.ts';
import { LAPTOP_SITE, siteOfSystem } from '../../runbooks/system-file/site-of.ts';
import { isProvidedBy } from '../../snapshots/links/provides.ts';
import { SnapshotCatalog } from '../../snapshots/store/catalog.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { findSystem, listSystems, validRunbooksOf } from '../../data-folder/open/find-system.ts';
import { recoveryOrder, withoutCycles } from '../../recovery/incident/recovery-order.ts';
import { dependenciesInUse } from '../../data-folder/open/system-dependencies.ts';
import { isOnCluster } from '../../../contract/system.ts';
import { modelOf, bootsOwnSoftware } from '../../runbooks/system-file/platforms/models.ts';
import { resolveServerPart } from '../../data-folder/open/server-parts.ts';
import { listClientChecks } from '../../../contract/health-checks.ts';
import type { SandboxSpec } from '../../../contract/front-matter.ts';
import { addressOfStandby } from '../../runbooks/system-file/standby-of.ts';
import { STANDBY } from '../../../contract/standby.ts';

export interface SelectedSystem {
  system: string;
  runbook: Runbook;
  /** Finds the runbook again: its id, or the path by which it was named. */
  locator: string;
  site: string | null;
  target: string | null;
  depends_on: string[];
  /** The selected server system of its host. It is rebuilt first, whether or not it is a dependency. */
  server?: string | undefined;
  /** Set if the system has several runbooks that fit, or if a rehearsal needs a dependency whose runbook is invalid. */
  problem: EngineError | null;
  /** It was not asked for, but a rehearsal starts it for another system. */
  isDependency?: true;
}

/** A system with an unknown site has a target of its own. */
export const siteKeyOf = ({ site, system }: Pick<SelectedSystem, 'site' | 'system'>): string => site ?? system;

const listSandboxes = (runbook: Runbook): SandboxSpec[] =>
  isRebuild(runbook) ? Object.values(runbook.system?.rehearsal.scratch ?? {}) : [];

/** Returns the throwaway host on which a rehearsal rebuilds the system, if there is one. */
export const hostSpecOf = (runbook: Runbook) => listSandboxes(runbook).find((spec) => spec.kind === 'host');

/** The same for a namespace on a sandbox cluster. */
export const namespaceSpecOf = (runbook: Runbook) => listSandboxes(runbook).find((spec) => spec.kind === 'namespace');

const rebuildsHost = (runbook: Runbook): boolean => hostSpecOf(runbook) !== undefined;

export const rebuildsNamespace = (runbook: Runbook): boolean =>
  isRebuild(runbook) && isOnCluster(runbook.system?.definition.snapshot);

export const hasSandboxSite = (runbook: Runbook): boolean =>
  rebuildsHost(runbook) || namespaceSpecOf(runbook) !== undefined;

export const readGraph = ({ dataDir, library }: DataFolder): Dependencies =>
  dependenciesInUse(dataDir, library.inUse.runbooks());

/** A runbook that was named by its path may not be in the library. */
const dependenciesIn = (runbooks: readonly Runbook[], graph: Dependencies): string[] => [
  ...new Set(
    runbooks.flatMap(({ system, front }) => [
      ...(system?.definition.depends_on ?? []),
      ...(graph.get(front.system) ?? []),
    ]),
  ),
];

/** A cycle in edited files must not block a recovery, so its dependencies are dropped. */
function inRecoveryOrder<T extends { system: string; depends_on: string[] }>(systems: readonly T[]): T[] {
  const graph = withoutCycles(dependenciesOf(systems));
  return recoveryOrder(graph).flatMap((name) =>
    systems
      .filter(({ system }) => system === name)
      .map((one) => ({ ...one, depends_on: [...(graph.get(name) ?? [])] })),
  );
}

export const rebuildsServer = ({ runbook }: SelectedSystem): boolean =>
  isRebuild(runbook) && modelOf(runbook.system?.definition.snapshot)?.isWholeServer === true;

/** A server system brings the container engine, so it cannot wait for anything that waits for it. */
function withServersFirst(selected: readonly SelectedSystem[]): SelectedSystem[] {
  const servers = selected.filter(rebuildsServer);
  const hosted = selected.map((one) => {
    const server = servers.find(({ site }) => site !== null && site === one.site);
    return server === undefined || servers.includes(one) ? one : { ...one, server: server.system };
  });
  const graphOf = (systems: readonly SelectedSystem[]): Dependencies =>
    new Map(systems.map((one) => [one.system, listPredecessors(one)]));
  const acyclic = withoutCycles(graphOf(hosted));
  const ordered = inRecoveryOrder(
    hosted.map((one) => (servers.includes(one) ? { ...one, depends_on: [...(acyclic.get(one.system) ?? [])] } : one)),
  );
  return recoveryOrder(graphOf(ordered)).flatMap((name) => ordered.filter(({ system }) => system === name));
}

export const listPredecessors = ({ server, depends_on }: SelectedSystem): string[] =>
  server === undefined ? depends_on : [...new Set([server, ...depends_on])];

export function listChoices(folder: DataFolder): SystemChoice[] {
  const graph = readGraph(folder);
  const choices = listSystems(folder.library.inUse.list()).map((named): SystemChoice => {
    const runbooks = validRunbooksOf(named);
    const site = siteOfSystem(runbooks);
    const standby = addressOfStandby(runbooks.find(isRebuild)?.system?.definition);
    const isServer = site !== null && !site.startsWith('kubernetes:');
    return {
      system: named.id,
      site,
      ...(standby !== null && { standby }),
      can_move: site !== LAPTOP_SITE && (isServer || runbooks.some((one) => isRebuild(one))),
      depends_on: dependenciesIn(runbooks, graph),
      is_example: named.isExample,
      runbooks: runbooks.map((one) => ({ id: one.front.id, title: one.front.title, is_rebuild: isRebuild(one) })),
    };
  });
  return inRecoveryOrder(choices.filter(({ runbooks }) => runbooks.length > 0));
}

/**
 * Returns the systems in recovery order. A rehearsal also gets the dependencies that it can rebuild.
 * @throws EngineError `not-found`, `refused` for an invalid runbook, or `usage` for two runbooks of one system.
 */
export function selectSystems(folder: DataFolder, request: IncidentRequest): SelectedSystem[] {
  return folder.library.withOneListingSync(() => selectWithDependencies(folder, request));
}

function selectWithDependencies(folder: DataFolder, request: IncidentRequest): SelectedSystem[] {
  const graph = readGraph(folder);
  const select = (name: string): SelectedSystem => selectSystem(folder, request, name, graph);
  const names = request.systems.map((name) => (graph.has(name) ? name : resolveServerPart(folder.library, name)));
  const selected = [...new Set(names)].map(select);
  for (const [system, same] of Map.groupBy(selected, (one) => one.system))
    if (same.length > 1)
      throw new EngineError('usage', `${systemName(system)} is selected more than once.`, {
        hint: 'Name each system, or one of its runbooks, only once.',
      });
  if (request.mode === 'live' || request.incident !== undefined) return withServersFirst(selected);
  // The loop also visits the systems that it adds.
  for (const one of selected) {
    if (!hasSandboxSite(one.runbook)) continue;
    const isAlike = rebuildsHost(one.runbook) ? rebuildsHost : rebuildsNamespace;
    const used = rebuildsServer(one) ? listUsedServers(folder, one.system) : [];
    const checked = listClientChecks(one.runbook.system?.definition).flatMap(({ systems = [] }) => systems);
    const needed = new Set([...one.depends_on, ...used, ...checked, ...listHostOfStandby(folder, one)]);
    for (const name of [...needed].filter((need) => !selected.some(({ system }) => system === need))) {
      const found = findRebuild(folder, name, isAlike);
      if (found instanceof EngineError) one.problem ??= found;
      else if (found !== undefined) selected.push({ ...select(found.front.id), isDependency: true });
    }
  }
  return withServersFirst(selected);
}

/** A standby has no container engine of its own, so its containers need their server's software. */
function listHostOfStandby({ library }: DataFolder, { runbook }: SelectedSystem): string[] {
  const address = addressOfStandby(runbook.system?.definition);
  const servers =
    address === null ? [] : library.inUse.runbooks().filter(({ system }) => bootsOwnSoftware(system?.definition));
  return servers
    .filter(({ system }) => addressOfStandby(system?.definition) === address)
    .map(({ front }) => front.system);
}

/** Of two servers that need each other, only one has the other as its dependency. */
function listUsedServers({ dataDir }: DataFolder, system: string): string[] {
  const catalog = new SnapshotCatalog(dataDir);
  const own = catalog.latest(system);
  if (own === null) return [];
  const used = [...needsOf(own), ...servicesUsedBy(own)];
  const servers = catalog.systems().flatMap((name) => catalog.latest(name) ?? []);
  return servers
    .filter((other) => modelOf(other).isWholeServer && used.some((need) => isProvidedBy(need, own, other)))
    .map((other) => other.system);
}

/** An invalid runbook may be the rebuild. If it were left out, the systems that need it would take the blame. */
function findRebuild(
  { library, dataDir }: DataFolder,
  system: string,
  isAlike: (runbook: Runbook) => boolean,
): Runbook | EngineError | undefined {
  if (new SnapshotCatalog(dataDir).ids(system).length === 0) return undefined;
  const named = findSystem(listSystems(library.list()), system);
  if (named === undefined || named.isExample) return undefined;
  const rebuild = validRunbooksOf(named).find(isAlike);
  const invalid = named.entries.find(({ runbook }) => runbook === null);
  if (rebuild !== undefined || invalid === undefined) return rebuild;
  return new EngineError(
    'refused',
    `The dependency ${systemName(system)} cannot be started, because ${invalid.path} has errors.`,
    {
      hint: 'To list them, run: blackstart runbook lint',
    },
  );
}

/**
 * Returns whether the rehearsal of a runbook starts other systems too.
 * @throws EngineError `refused` if the runbook of one is invalid.
 */
export function startsDependencies(folder: DataFolder, id: string): boolean {
  const selected = selectSystems(folder, { systems: [id], mode: 'rehearsal' });
  for (const { problem } of selected) if (problem !== null) throw problem;
  return selected.length > 1;
}

function selectSystem(folder: DataFolder, request: IncidentRequest, name: string, graph: Dependencies): SelectedSystem {
  const { runbooks, path } = findRunbooks(folder, name);
  const [first] = runbooks;
  const { system } = first.front;
  const site = siteOfSystem(runbooks);
  const named = request.targets?.[siteKeyOf({ site, system })]?.trim() || null;
  const target = named === STANDBY ? requireStandby(first) : named;
  const wantsRebuild =
    (request.mode !== 'live' || target !== null || request.params?.[system]?.['snapshot'] !== undefined) &&
    new SnapshotCatalog(folder.dataDir).ids(system).length > 0;
  const fitting = runbooks.filter((one) => isRebuild(one) === wantsRebuild);
  const [runbook = first, ...others] = fitting.length > 0 ? fitting : runbooks;
  const ids = [runbook, ...others].map(({ front }) => front.id);
  const problem =
    others.length === 0
      ? null
      : new EngineError('usage', `${systemName(system)} has ${ids.length} runbooks.`, {
          hint: `Select one of: ${ids.join(', ')}`,
        });
  const locator = path ?? runbook.front.id;
  return { system, runbook, locator, site, target, depends_on: dependenciesIn([runbook], graph), problem };
}

function requireStandby({ system, front }: Runbook): string {
  const address = addressOfStandby(system?.definition);
  if (address !== null) return `ssh://${address}`;
  throw new EngineError('usage', `${systemName(front.system)} has no standby.`, {
    hint: `Give its new server with --to ${front.system}=ssh://USER@HOST.`,
  });
}

/** A runbook's id or path takes precedence over the name of a system. */
function findRunbooks({ library }: DataFolder, name: string): { runbooks: [Runbook, ...Runbook[]]; path?: string } {
  try {
    const { runbook, path } = library.find(name);
    return { runbooks: [runbook], ...(name === runbook.front.id ? {} : { path }) };
  } catch (thrown) {
    if (!(thrown instanceof EngineError) || thrown.code !== 'not-found') throw thrown;
  }
  const systems = listSystems(library.list());
  // An invalid runbook fails here with its own error, because it may be the one that fits.
  const [first, ...others] = (findSystem(systems, name)?.entries ?? []).map(
    ({ runbook, id, path }) => runbook ?? library.find(id ?? path).runbook,
  );
  if (first !== undefined) return { runbooks: [first, ...others] };
  const meant = closestWord(
    name.toLowerCase(),
    systems.map(({ id }) => id),
  );
  throw new EngineError('not-found', `System ${name} was not found.`, {
    hint: meant === null ? 'To list the systems, run: blackstart system list' : `Did you mean ${meant}?`,
  });
}
