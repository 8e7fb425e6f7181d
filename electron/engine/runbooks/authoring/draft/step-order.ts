/** Makes a new or moved step run at its position, also among steps that name their `needs` to run in parallel. */
import { asText, type Fields } from './surroundings.ts';

const idOf = (step: Fields): string => asText(step['id']);

function statedNeedsOf({ needs }: Fields): string[] | undefined {
  return Array.isArray(needs) ? needs.map(asText) : undefined;
}

/** A step that names none waits for the one before it. */
function mapNeeds(steps: readonly Fields[]): Map<string, string[]> {
  const previous = (index: number): string[] => steps.slice(Math.max(0, index - 1), index).map(idOf);
  return new Map(steps.map((step, index) => [idOf(step), statedNeedsOf(step) ?? previous(index)]));
}

/** Returns the largest set of steps that are still in their saved order. All others count as moved. */
function findUnmoved(saved: readonly string[], now: readonly string[]): Set<string> {
  const chains: { position: number; ids: string[] }[] = [];
  const longestOf = (some: typeof chains): string[] =>
    some.reduce<string[]>((longest, { ids }) => (ids.length > longest.length ? ids : longest), []);
  for (const id of now) {
    const position = saved.indexOf(id);
    if (position >= 0)
      chains.push({ position, ids: [...longestOf(chains.filter((one) => one.position < position)), id] });
  }
  return new Set(longestOf(chains));
}

/** Changes `needs` in the given steps. Those of a teardown have an order of their own. */
export function keepStepOrder(allSaved: readonly Fields[], all: readonly Fields[]): void {
  const saved = allSaved.filter(({ teardown }) => teardown !== true);
  const steps = all.filter(({ teardown }) => teardown !== true);
  if (!saved.some((step) => statedNeedsOf(step) !== undefined)) return;
  const savedNeeds = mapNeeds(saved);
  const unmoved = findUnmoved(saved.map(idOf), steps.map(idOf));
  const isGone = (id: string): boolean => savedNeeds.has(id) && !unmoved.has(id);
  const resolve = (ids: readonly string[], seen: readonly string[]): string[] =>
    ids.flatMap((id) => {
      if (!isGone(id)) return id;
      return seen.includes(id) ? [] : resolve(savedNeeds.get(id) ?? [], [...seen, id]);
    });

  for (const step of steps) {
    const stated = statedNeedsOf(step);
    if (!unmoved.has(idOf(step))) step['needs'] = undefined;
    else if (stated?.some(isGone) === true) step['needs'] = [...new Set(resolve(stated, []))];
  }
  for (const [index, step] of [...steps.entries()].toReversed()) {
    if (unmoved.has(idOf(step))) continue;
    const next = steps[index + 1];
    if (next === undefined) step['needs'] = findParallelEnds(steps.slice(0, index));
    else if (statedNeedsOf(next) !== undefined) {
      // A new step only delays the next one. A moved one must also wait for the step that it was moved behind.
      const passed = savedNeeds.has(idOf(step)) ? steps.slice(0, index).slice(-1).map(idOf) : [];
      step['needs'] = [...new Set([...(statedNeedsOf(next) ?? []), ...passed])];
      next['needs'] = [idOf(step)];
    }
  }
}

/** Returns the steps that no other step waits for, or undefined if that is only the last one. */
function findParallelEnds(steps: readonly Fields[]): string[] | undefined {
  const needed = new Set([...mapNeeds(steps).values()].flat());
  const ends = steps.map(idOf).filter((id) => !needed.has(id));
  return ends.length > 1 ? ends : undefined;
}
