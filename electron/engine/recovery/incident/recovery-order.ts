/** Orders systems or runbooks by their dependencies, and refuses or breaks circular ones. */
import { EngineError } from '../../../contract/errors.ts';
import { type Dependencies, findCycleThrough, describeCycle, dependsOnAll } from '../../../contract/recovery-order.ts';

/** Returns the cycle through the first name that is part of one. */
export function findCycle(graph: Dependencies): string[] | null {
  for (const name of graph.keys()) {
    const cycle = findCycleThrough(graph, name);
    if (cycle !== null) return cycle;
  }
  return null;
}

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
