/** Orders systems or runbooks by their dependencies, and finds circular dependencies. */
import { z } from 'zod';
import { EngineError } from './errors.ts';
import { Id } from './scalars.ts';

/** The systems that must be running before a system can be recovered. */
export const DependsOn = z.array(Id).max(100);

export const DEPENDS_ON = {
  label: 'Depends on',
  hint: 'Systems that must be running first, such as a login service. An incident recovers them before this one.',
};

/** Maps each name to the names that it depends on. A dependency that is not a key is ignored. */
export type Dependencies = ReadonlyMap<string, readonly string[]>;

export const dependenciesOf = (
  systems: readonly { system: string; depends_on?: readonly string[] | undefined }[],
): Dependencies => new Map(systems.map(({ system, depends_on = [] }) => [system, depends_on]));

/** Returns the shortest path from `start` back to itself, such as [a, b, a], or null if there is none. */
export function findCycleThrough(graph: Dependencies, start: string): string[] | null {
  const paths = new Map([[start, [start]]]);
  // The loop also visits the entries that it adds.
  for (const [name, path] of paths)
    for (const next of graph.get(name) ?? []) {
      if (next === start) return [...path, start];
      if (!paths.has(next)) paths.set(next, [...path, next]);
    }
  return null;
}

/** Returns the cycle through the first name that is part of one. */
export function findCycle(graph: Dependencies): string[] | null {
  for (const name of graph.keys()) {
    const cycle = findCycleThrough(graph, name);
    if (cycle !== null) return cycle;
  }
  return null;
}

export const describeCycle = (cycle: readonly string[]): string => cycle.join(' → ');

/**
 * @param what A plural noun, such as "systems".
 * @throws EngineError `usage` with the path, unless `cycle` is null.
 */
export function refuseCycle(cycle: readonly string[] | null, what: string): void {
  if (cycle !== null)
    throw new EngineError('usage', `These ${what} have a circular dependency: ${describeCycle(cycle)}.`, {
      hint: 'Remove one of the dependencies.',
    });
}

/** Drops the dependencies that are part of a cycle, so that a cycle in edited files cannot block a recovery. */
export function withoutCycles(graph: Dependencies): Dependencies {
  return new Map(
    [...graph].map(([name, needs]) => [name, needs.filter((need) => !dependsOnAll(graph, need).has(name))]),
  );
}

/** Returns everything that `name` depends on, directly or indirectly. */
export function dependsOnAll(graph: Dependencies, name: string): Set<string> {
  const found = new Set(graph.get(name));
  for (const one of found) for (const next of graph.get(one) ?? []) found.add(next);
  return found;
}

/** Lists each name after its dependencies, and otherwise in the given order. It never throws: see `withoutCycles`. */
export function recoveryOrder(graph: Dependencies): string[] {
  const acyclic = withoutCycles(graph);
  const ordered = new Set<string>();
  const visit = (name: string): void => {
    if (ordered.has(name) || !acyclic.has(name)) return;
    for (const need of acyclic.get(name) ?? []) visit(need);
    ordered.add(name);
  };
  for (const name of graph.keys()) visit(name);
  return [...ordered];
}
