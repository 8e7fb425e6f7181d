/** What a recovery needs if everything is lost, and the evidence for each link. */
import { z } from 'zod';
import { joinWithAnd, pluralize } from './wording.ts';
import { RESULT_WORDS } from './results.ts';

/** Worst first. Without evidence, the state is `unknown`. */
export const MapState = z.enum(['failed', 'at-risk', 'unknown', 'ok']);
export type MapState = z.infer<typeof MapState>;

export const MAP_STATE_LABELS: Readonly<Record<MapState, string>> = {
  failed: RESULT_WORDS.failed,
  'at-risk': 'At risk',
  unknown: 'No evidence',
  ok: RESULT_WORDS.verified,
};

export const MapItem = z.object({
  /** KIND:NAME */
  id: z.string(),
  /** A `server` stands for the systems on it, and only occurs in a drawing. */
  kind: z.enum(['shares', 'kit', 'secret', 'store', 'outside', 'system', 'server']),
  name: z.string(),
  state: MapState,
  /** A few words. */
  summary: z.string(),
  /** The ids of the systems that it is. */
  systems: z.array(z.string()),
  /** The server or cluster of a system. */
  site: z.string().optional(),
  /** The server to order for a system. */
  replacement: z.string().optional(),
});
export type MapItem = z.infer<typeof MapItem>;

/** `to` needs `from`. */
export const MapLink = z.object({
  from: z.string(),
  to: z.string(),
  state: MapState,
  /** Full sentences. */
  evidence: z.string(),
  /** When the evidence was obtained. */
  at: z.string().nullable(),
  /** There is another way, so losing `from` alone does not stop `to`. */
  has_alternative: z.boolean(),
});
export type MapLink = z.infer<typeof MapLink>;

export const RecoveryMap = z.object({ items: z.array(MapItem), links: z.array(MapLink) });
export type RecoveryMap = z.infer<typeof RecoveryMap>;

/** With more systems, a drawing has one item for each server. */
const MAX_SINGLE_SYSTEMS = 6;

export const worstState = (states: readonly MapState[]): MapState =>
  MapState.options.find((state) => states.includes(state)) ?? 'unknown';

/** Returns the ids of all that cannot do without the item. It includes the item itself only if that is in a loop. */
export function listDependents(
  links: readonly Pick<MapLink, 'from' | 'to' | 'has_alternative'>[],
  id: string,
): Set<string> {
  const required = Map.groupBy(
    links.filter((link) => !link.has_alternative),
    ({ from }) => from,
  );
  const found = new Set(required.get(id)?.map(({ to }) => to));
  for (const dependent of found) for (const { to } of required.get(dependent) ?? []) found.add(to);
  return found;
}

/** Returns the systems, apart from its own, that could not be recovered or run without the item. */
export function listAffected({ items, links }: RecoveryMap, id: string): MapItem[] {
  const dependents = listDependents(links, id);
  return items.filter((item) => item.id !== id && item.systems.length > 0 && dependents.has(item.id));
}

export function describeCost(map: RecoveryMap, { id, kind }: MapItem): string {
  const names = joinWithAnd(listAffected(map, id).map(({ name }) => name));
  if (names === '') return 'No other system depends on it alone.';
  if (kind === 'shares' || kind === 'kit') return `Without it and this laptop, ${names} cannot be recovered.`;
  return `Without it, ${names} cannot be recovered.`;
}

function toServer(site: string, hosted: readonly MapItem[]): MapItem {
  const open = hosted.filter(({ state }) => state !== 'ok').length;
  return {
    id: `server:${site}`,
    kind: 'server',
    name: site,
    state: worstState(hosted.map(({ state }) => state)),
    summary: `${hosted.length - open} of ${pluralize(hosted.length, 'system', 'systems')} ready`,
    systems: hosted.flatMap(({ systems }) => systems),
    replacement: hosted[0]?.replacement,
  };
}

/** Of several links between two items, the worst stands for all. */
function mergeLinks(links: readonly MapLink[]): MapLink[] {
  const pairs = Map.groupBy(
    links.filter(({ from, to }) => from !== to),
    ({ from, to }) => `${from}\n${to}`,
  );
  return [...pairs.values()].flatMap((same) => {
    const worst = same.find(({ state }) => state === worstState(same.map((link) => link.state)));
    return worst === undefined ? [] : { ...worst, has_alternative: same.every((link) => link.has_alternative) };
  });
}

/** Blackstart reaches such a store without that system's DNS server, so the store is not drawn after it. */
const isBrokenLoop = ({ from, to, has_alternative }: MapLink): boolean =>
  has_alternative && from.startsWith('system:') && to.startsWith('store:');

/** Returns the map as it is drawn. */
export function groupByServer({ items, links: all }: RecoveryMap): RecoveryMap {
  const links = all.filter((link) => !isBrokenLoop(link));
  const systems = items.filter(({ kind }) => kind === 'system');
  if (systems.length <= MAX_SINGLE_SYSTEMS) return { items, links: mergeLinks(links) };
  const servers = new Map<string, MapItem>();
  for (const [site, hosted] of Map.groupBy(systems, (item) => item.site)) {
    if (site === undefined || hosted.length === 1) continue;
    const server = toServer(site, hosted);
    for (const { id } of hosted) servers.set(id, server);
  }
  const idOf = (id: string): string => servers.get(id)?.id ?? id;
  return {
    items: [...new Set(items.map((item) => servers.get(item.id) ?? item))],
    links: mergeLinks(links.map((link) => ({ ...link, from: idOf(link.from), to: idOf(link.to) }))),
  };
}

/** Returns one sentence for each server to order. */
export function listReplacements(items: readonly MapItem[], only?: readonly string[]): string[] {
  const wanted = items.filter(({ systems }) => systems.some((system) => only?.includes(system) ?? true));
  return [...new Set(wanted.flatMap(({ replacement }) => replacement ?? []))];
}

/** The built-in tabletop scenario about the loss of one item. */
export const LOST_ITEM_SCENARIO = 'link-lost';
