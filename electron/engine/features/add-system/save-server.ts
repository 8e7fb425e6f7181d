/** Saves the selected rows, links earlier systems to them, and rehearses them together. */
import { isDeepStrictEqual } from 'node:util';
import type { AddedServer } from '../../../contract/add-server.ts';
import { type AddedSystem, settingsProblem, WITHOUT_SANDBOX } from '../../../contract/add-system.ts';
import { nameOpenDifferences } from '../../../contract/comparison-view.ts';
import { describeError, EngineError } from '../../../contract/errors.ts';
import { isOpenDifference } from '../../../contract/production-comparison.ts';
import { dependenciesOf, dependsOnAll } from '../../../contract/recovery-order.ts';
import type { SystemRehearsal } from '../../../contract/system-rehearsal.ts';
import { joinWithAnd, systemName } from '../../../contract/wording.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { type CheckRequest, runReadinessChecks } from '../../data-folder/open/run-readiness-checks.ts';
import { findCycle, refuseCycle } from '../../recovery/incident/recovery-order.ts';
import { linkSystems } from '../../snapshots/links/link-systems.ts';
import { rehearseSystems } from '../rehearsal/rehearse-systems.ts';
import { applyEdit, openEditor } from '../editing/edit-system.ts';
import type { BackupSearch } from './found-backups.ts';
import { listStoredSystems } from './row-links.ts';
import { report } from './report-progress.ts';
import { findExisting } from './scan-production.ts';
import type { SavedSystem, SystemAddition } from './system-addition.ts';
import { proposeOwners, setOwners } from './database-owners.ts';

/** @throws EngineError `usage` or `not-found` */
export function requireValidSettings(additions: readonly SystemAddition[]): void {
  for (const addition of additions) {
    const { settings, system } = addition;
    const isTwice = additions.some((other) => other !== addition && other.system === system);
    const problem = isTwice ? 'Give each system its own name.' : settingsProblem(addition.proposal(), settings);
    const whose = additions.length > 1 ? ` of ${settings.name}` : '';
    if (problem !== null)
      throw new EngineError('usage', `A setting${whose} is invalid, so nothing was added.`, { hint: problem });
    addition.findSandbox();
  }
  const stated = additions.map((addition) => ({ system: addition.system, depends_on: addition.findDependencies() }));
  refuseCycle(findCycle(dependenciesOf(stated)), 'systems');
}

/**
 * A system that cannot be saved does not stop the others.
 * @param additions In recovery order.
 * @throws The first failure, if none was saved.
 */
export async function saveSystems(additions: readonly SystemAddition[], search: BackupSearch) {
  const saved: SavedSystem[] = [];
  const failures = new Map<SystemAddition, unknown>();
  for (const addition of additions) {
    const missing = [...failures.keys()].map(({ system }) => system);
    const onProgress: BackupSearch['onProgress'] = (progress) =>
      search.onProgress({ ...progress, doing: `${addition.settings.name}: ${progress.doing}` });
    try {
      search.signal.throwIfAborted();
      saved.push(await addition.save(missing, { ...search, onProgress }));
    } catch (thrown) {
      // A locked credential store would ask again for each system.
      if (saved.length === 0 && thrown instanceof EngineError && thrown.code === 'waiting') throw thrown;
      const cancelled = new EngineError('waiting', 'Adding was cancelled.', { hint: 'Scan again to add the rest.' });
      failures.set(addition, search.signal.aborted ? cancelled : thrown);
    }
  }
  if (saved.length === 0 && failures.size > 0) throw failures.values().next().value;
  const failed = [...failures].map(([{ settings }, thrown]) => ({
    name: settings.name,
    problem: describeError(thrown),
  }));
  return { saved, failed };
}

/** Records the new systems as dependencies of the earlier ones that use them, and as the owners of their databases. */
export async function linkEarlierSystems(
  folder: DataFolder,
  added: readonly string[],
  by: string,
): Promise<AddedServer['linked']> {
  const stored = listStoredSystems(folder);
  const links = linkSystems(stored);
  const linked: AddedServer['linked'] = [];
  for (const earlier of stored.filter((one) => !added.includes(one.system))) {
    const { system, depends_on: declared = [] } = earlier;
    const found =
      links.get(system)?.depends_on.filter((name) => added.includes(name) && !declared.includes(name)) ?? [];
    const proposed = Object.entries(proposeOwners(earlier, links.get(system), [...links.keys()]));
    const owners = { ...earlier.owners, ...Object.fromEntries(proposed.filter(([, owner]) => added.includes(owner))) };
    const hasNewOwner = !isDeepStrictEqual(owners, { ...earlier.owners });
    if (found.length === 0 && !hasNewOwner) continue;
    linked.push({ system, depends_on: found.length > 0 ? found : [...new Set(Object.values(owners))] });
    try {
      await folder.exclusively(() => {
        const files = openEditor(folder, system, {});
        applyEdit(folder, files, { depends_on: [...declared, ...found] });
        if (hasNewOwner) setOwners(files, owners);
        return files.save(by);
      });
    } catch (thrown) {
      // The files may be read-only. A recovery also follows the dependencies that only the snapshots show.
      if (!(thrown instanceof EngineError)) throw thrown;
    }
  }
  return linked;
}

/**
 * Repeats the open checks of the earlier systems that run a database of the new ones. Until now, no stored key could
 * decrypt the values in that database.
 */
export async function checkDatabaseOwners(
  folder: DataFolder,
  added: readonly string[],
  work: BackupSearch & Pick<CheckRequest, 'reads' | 'snapshots'>,
): Promise<void> {
  const { reads, snapshots, signal } = work;
  const links = linkSystems(listStoredSystems(folder));
  const covered = added.flatMap((system) => links.get(system)?.covered ?? []);
  const owners = covered.flatMap(({ need, system }) => (need.kind === 'database' ? system : []));
  for (const owner of new Set(owners.filter((system) => !added.includes(system)))) {
    for (const runbook of findExisting(folder, owner)?.runbooks ?? []) {
      const { checks } = folder.readiness.view(runbook);
      const only = checks.flatMap(({ id, kind, outcome }) => (kind === 'snapshot' && outcome === 'unknown' ? id : []));
      if (only.length === 0 || signal.aborted) continue;
      report(work, 'check', `Checking ${owner}`);
      await runReadinessChecks(folder, runbook, { only, snapshots, reads, signal });
    }
  }
}

/** A rehearsal would wait for minutes for an application that lacks its image or its database. */
function findObstacles(folder: DataFolder, saved: readonly SavedSystem[]): Map<string, string> {
  const links = linkSystems(listStoredSystems(folder));
  const graph = new Map([...links].map(([system, { depends_on: names }]) => [system, names]));
  const ownObstacle = (system: string): string | undefined =>
    saved.find(({ added }) => added.system === system)?.obstacle ??
    links.get(system)?.unmet.find(({ need }) => need.kind === 'database')?.text;
  const obstacles = new Map<string, string>();
  for (const system of links.keys()) {
    const blocked = [...dependsOnAll(graph, system)].filter((name) => ownObstacle(name) !== undefined).map(systemName);
    const inherited = blocked.length === 0 ? undefined : `It depends on ${joinWithAnd(blocked)}, which cannot start.`;
    const obstacle = ownObstacle(system) ?? inherited;
    if (obstacle !== undefined) obstacles.set(system, obstacle);
  }
  return obstacles;
}

/** A difference from production does not fail the run, but the rehearsal is then not `ok`. */
function judgeRehearsal({ runs }: DataFolder, { run, ok, problem }: SystemRehearsal): AddedSystem['rehearsal'] {
  const view = run === null ? undefined : runs.view(run);
  const comparison = view?.state === 'succeeded' ? view.rebuild?.comparison : undefined;
  const differences = comparison?.rows.filter(isOpenDifference).length ?? 0;
  return differences === 0
    ? { run, ok, problem }
    : { run, ok: false, problem: nameOpenDifferences(comparison), differences };
}

/** @param linked Earlier systems that could not be rehearsed without the new ones. */
export async function rehearseTogether(
  folder: DataFolder,
  saved: readonly SavedSystem[],
  linked: readonly string[],
  search: BackupSearch,
  time?: string,
): Promise<AddedSystem[]> {
  const { by, signal } = search;
  const obstacles = findObstacles(folder, saved);
  const systems = [...saved.map(({ added }) => added.system), ...linked].filter((system) => !obstacles.has(system));
  const secrets = Object.fromEntries(saved.map(({ added, typed }) => [added.system, typed]));
  const onStep = (system: string, title: string): void =>
    report(search, 'rehearse', `Rehearsal of ${systemName(system)}: ${title}`);
  report(search, 'rehearse', 'Rehearsing the rebuild');
  const results =
    systems.length === 0 ? [] : await rehearseSystems(folder, { systems, by, signal, secrets, time, onStep });
  return saved.map(({ added, lacksSandbox }) => {
    const result = results.find(({ system }) => system === added.system);
    if (result === undefined) {
      const problem = `The rebuild was not rehearsed. ${obstacles.get(added.system) ?? ''}`.trim();
      return { ...added, rehearsal: { run: null, ok: false, problem } };
    }
    const problem = result.ok && lacksSandbox ? WITHOUT_SANDBOX : result.problem;
    return { ...added, rehearsal: judgeRehearsal(folder, { ...result, problem }) };
  });
}
