/** Resolves the systems of a request to their runbooks, sites, targets and dependencies. */
import { EngineError } from '../../../contract/errors.ts';
import type { IncidentRequest, SystemChoice } from '../../../contract/incident-start.ts';
import { dependenciesOf } from '../../../contract/recovery-order.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { isRebuild } from '../../../contract/step.ts';
import { systemName } from '../../../contract/wording.ts';
import { closestWord } from '../../base/files/lint-finding.ts';
import { LAPTOP_SITE, siteOfSystem } from '../../runbooks/system-file/site-of.ts';
import { SnapshotCatalog } from '../../snapshots/store/catalog.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { findSystem, listSystems, validRunbooksOf } from '../../data-folder/open/find-system.ts';
import { recoveryOrder, withoutCycles } from '../../recovery/incident/recovery-order.ts';

export interface SelectedSystem {
  system: string;
  runbook: Runbook;
  /** Finds the runbook again: its id, or the path by which it was named. */
  locator: string;
  site: string | null;
  target: string | null;
  depends_on: string[];
  /** Set if the system has several runbooks that fit. */
  problem: EngineError | null;
}

/** A system with an unknown site has a target of its own. */
export const siteKeyOf = ({ site, system }: Pick<SelectedSystem, 'site' | 'system'>): string => site ?? system;

const dependenciesIn = (runbooks: readonly Runbook[]): string[] => [
  ...new Set(runbooks.flatMap(({ system }) => system?.definition.depends_on ?? [])),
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

export function listChoices({ library }: DataFolder): SystemChoice[] {
  const choices = listSystems(library.inUse.list()).map((named): SystemChoice => {
    const runbooks = validRunbooksOf(named);
    const site = siteOfSystem(runbooks);
    const isServer = site !== null && !site.startsWith('kubernetes:');
    return {
      system: named.id,
      site,
      can_move: site !== LAPTOP_SITE && (isServer || runbooks.some((one) => isRebuild(one))),
      depends_on: dependenciesIn(runbooks),
      is_example: named.isExample,
      runbooks: runbooks.map((one) => ({ id: one.front.id, title: one.front.title, is_rebuild: isRebuild(one) })),
    };
  });
  return inRecoveryOrder(choices.filter(({ runbooks }) => runbooks.length > 0));
}

/**
 * Returns the systems in recovery order.
 * @throws EngineError `not-found`, `refused` for an invalid runbook, or `usage` for two runbooks of one system.
 */
export function selectSystems(folder: DataFolder, request: IncidentRequest): SelectedSystem[] {
  const selected = [...new Set(request.systems)].map((name) => selectSystem(folder, request, name));
  for (const [system, same] of Map.groupBy(selected, (one) => one.system))
    if (same.length > 1)
      throw new EngineError('usage', `${systemName(system)} is selected more than once.`, {
        hint: 'Name each system, or one of its runbooks, only once.',
      });
  return inRecoveryOrder(selected);
}

function selectSystem(folder: DataFolder, request: IncidentRequest, name: string): SelectedSystem {
  const { runbooks, path } = findRunbooks(folder, name);
  const [first] = runbooks;
  const { system } = first.front;
  const site = siteOfSystem(runbooks);
  const target = request.targets?.[siteKeyOf({ site, system })]?.trim() || null;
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
  return { system, runbook, locator, site, target, depends_on: dependenciesIn([runbook]), problem };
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
