/** The dependencies between systems or runbooks, and the search for a circular one. */
import { z } from 'zod';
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

export const describeCycle = (cycle: readonly string[]): string => cycle.join(' → ');

/** Returns everything that `name` depends on, directly or indirectly. */
export function dependsOnAll(graph: Dependencies, name: string): Set<string> {
  const found = new Set(graph.get(name));
  for (const one of found) for (const next of graph.get(one) ?? []) found.add(next);
  return found;
}
