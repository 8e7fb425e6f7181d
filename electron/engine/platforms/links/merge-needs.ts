/** Joins everything that was found about the same container, unit or host. No side effects. */

import { compareCodeUnits } from '../../../contract/compare-code-units.ts';
import { LINK_LIMITS, Need, NO_LINKS, type Links } from '../../../contract/links.ts';

export const withinLimits = (texts: readonly string[]): string[] =>
  [...new Set(texts)].filter(({ length }) => length <= LINK_LIMITS.text).slice(0, LINK_LIMITS.entries);

const weaknessOf = ({ found_by: foundBy }: Need): number => Need.shape.found_by.options.indexOf(foundBy);

export function mergeNeeds(needs: readonly Need[]): Need[] {
  const strongestFirst = needs.toSorted((a, b) => weaknessOf(a) - weaknessOf(b));
  const groups = Map.groupBy(strongestFirst, ({ kind, name, at }) =>
    JSON.stringify([at, kind === 'proxy', kind === 'bucket' && name]),
  );
  const merged = [...groups.values()].flatMap((same) =>
    same.slice(0, 1).map((first): Need => ({
      ...first,
      kind: same.some(({ kind }) => kind === 'database') ? 'database' : first.kind,
      routes: first.routes.slice(0, LINK_LIMITS.entries),
      ports: [...new Set(first.ports)].toSorted((a, b) => a - b).slice(0, LINK_LIMITS.entries),
      files: withinLimits(first.files),
      settings: withinLimits(same.flatMap(({ settings }) => settings).toSorted()),
      databases: withinLimits(same.flatMap(({ databases }) => databases).toSorted()),
    })),
  );
  // An application that requests its own public address also connects to its proxy.
  const proxies = merged.flatMap(({ kind, name }) => (kind === 'proxy' ? name : []));
  return merged
    .filter(({ kind, name }) => kind !== 'service' || !proxies.includes(name))
    .toSorted((a, b) => compareCodeUnits(`${a.kind} ${a.name}`, `${b.kind} ${b.name}`))
    .slice(0, LINK_LIMITS.entries);
}

export const linksWith = (needs: readonly Need[]): Links => ({ ...NO_LINKS, needs: mergeNeeds(needs) });
