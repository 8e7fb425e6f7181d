/** Decides which restore steps run in parallel. */

export interface GroupedStep {
  id: string;
  /** The steps of a group depend on each other, so they keep their order. A step without one follows all others. */
  group: string | null;
}

export interface Lanes {
  needs: Map<string, string[]>;
  /** What the step after these must wait for. */
  ends: string[];
}

/** @param start What the first step of each lane waits for. */
export function arrangeInLanes(steps: readonly GroupedStep[], start: string[], count: number): Lanes {
  const groups = [...new Set(steps.map(({ group }) => group))];
  const needs = new Map<string, string[]>();
  const lastOfLane = new Map<number, string>();
  let common = start;
  const listEnds = (): string[] => (lastOfLane.size === 0 ? common : [...lastOfLane.values()]);
  for (const { id, group } of steps) {
    if (group === null) {
      needs.set(id, listEnds());
      lastOfLane.clear();
      common = [id];
    } else {
      const lane = groups.indexOf(group) % count;
      const last = lastOfLane.get(lane);
      needs.set(id, last === undefined ? common : [last]);
      lastOfLane.set(lane, id);
    }
  }
  return { needs, ends: steps.length === 0 ? [] : listEnds() };
}

/** A step without `needs` follows the step before it. */
export function unlessImplied(needs: string[] | undefined, previous: string | undefined): string[] | undefined {
  return needs?.join(' ') === (previous ?? '') ? undefined : needs;
}
