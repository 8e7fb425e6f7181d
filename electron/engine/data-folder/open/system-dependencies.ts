/** The dependencies between the user's own systems. */
import { EngineError } from '../../../contract/errors.ts';
import { type Dependencies, findCycleThrough } from '../../../contract/recovery-order.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { closestWord } from '../../base/files/lint-finding.ts';
import { ownRunbooksIn } from '../../runbooks/format/examples.ts';
import { dependenciesOfRunbooks } from '../../runbooks/format/lint/dependency-rules.ts';
import { linkStoredSystems } from '../../snapshots/links/stored-links.ts';
import { SnapshotCatalog } from '../../snapshots/store/catalog.ts';
import type { RunbookLibrary } from './runbook-library.ts';
import { refuseCycle } from '../../recovery/incident/recovery-order.ts';

type Library = Pick<RunbookLibrary, 'list'>;

export const readDependencies = (library: Library): Dependencies =>
  dependenciesOfRunbooks(ownRunbooksIn(library.list()));

/** Adds the dependencies that the latest snapshots show to those in the system files. */
export function dependenciesInUse(dataDir: string, runbooks: readonly Runbook[]): Dependencies {
  const linked = linkStoredSystems(new SnapshotCatalog(dataDir), runbooks);
  const declared = [...dependenciesOfRunbooks(runbooks)];
  return new Map(declared.map(([system, names]) => [system, linked.get(system)?.depends_on ?? names]));
}

/** Returns the systems that `system` could depend on. */
export const listOtherSystems = (library: Library, system: string): string[] =>
  [...readDependencies(library).keys()].filter((name) => name !== system).sort();

/**
 * Validates the new dependencies of a system, which need not exist yet. A name that it already lists is accepted.
 * @returns The ids, without duplicates.
 * @throws EngineError `not-found` for an unknown system, or `usage` for a cycle.
 */
export function requireDependencies(library: Library, system: string, typed: readonly string[]): string[] {
  if (typed.length === 0) return [];
  const graph = readDependencies(library);
  const ids = [...new Set(typed.map((name) => name.trim().toLowerCase()))];
  const unknown = ids.find((id) => id !== system && !graph.has(id) && graph.get(system)?.includes(id) !== true);
  if (unknown !== undefined) {
    const meant = closestWord(unknown, listOtherSystems(library, system));
    throw new EngineError('not-found', `System ${unknown} was not found, so it cannot be a dependency.`, {
      hint: meant === null ? 'Add that system first.' : `Did you mean ${meant}?`,
    });
  }
  refuseCycle(findCycleThrough(new Map([...graph, [system, ids]]), system), 'systems');
  return ids;
}
