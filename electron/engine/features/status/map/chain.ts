/** Lists what each system's recovery needs: secrets, backup stores, other systems and outside services. No side effects. */
import { isIP } from 'node:net';
import { DNS_PORT } from '../../../../contract/links.ts';
import type { MapItem, MapLink } from '../../../../contract/recovery-map.ts';
import { capitalize, systemName } from '../../../../contract/wording.ts';
import { hostOfSite, listSitesOfSystem, type Site } from '../../../runbooks/system-file/site-of.ts';
import type { SystemLinks } from '../../../snapshots/links/link-systems.ts';
import { isPrivate } from '../../../base/platform/socket-address.ts';
import { type StoredLocation, placeBackups } from '../backup-locations.ts';
import type { FilledRunbook } from '../filled-runbook.ts';
import { type KnownWays, listRecoveryNeeds, type NeedSource, RECOVERY_KIT } from '../recovery-needs.ts';

export interface ChainLink extends Pick<MapLink, 'from' | 'to' | 'has_alternative'> {
  kind: 'secret' | 'backup' | 'dependency' | 'outside' | 'host' | 'name' | 'route';
  /** What passes over it, as a noun phrase. For a name with an alternative, the remembered address. */
  what: string;
}

/** The map without its evidence. It has no items for the systems, the kit and the key shares. */
export interface Chain {
  items: Pick<MapItem, 'id' | 'kind' | 'name'>[];
  links: ChainLink[];
}

export interface ChainSources {
  /** Keyed by system. */
  runbooks: ReadonlyMap<string, readonly FilledRunbook[]>;
  links: ReadonlyMap<string, SystemLinks>;
  known: KnownWays;
  storeAddresses: ReadonlyMap<string, string>;
  /** Keyed by the host of a store. */
  jumpHosts: ReadonlyMap<string, readonly string[]>;
  addressesOf(system: string): readonly string[];
  searchDomainsOf(system: string): readonly string[];
}

export const KIT_ID = 'kit:';
export const LAPTOP_ID = 'secret:this laptop';
export const idOfSystem = (system: string): string => `system:${system}`;

function itemOfWay(way: NeedSource, { runbooks }: ChainSources): Chain['items'][number] {
  const { kind, name } = way;
  if (way === RECOVERY_KIT) return { id: KIT_ID, kind: 'kit', name: 'Recovery kit' };
  // The laptop can also be on the map as a store of backups.
  if (kind === 'laptop') return { id: LAPTOP_ID, kind: 'secret', name: 'Keys on this laptop' };
  if (kind === 'paper') return { id: `shares:${name}`, kind: 'shares', name: `Shares of ${name}` };
  if (kind === 'system' && runbooks.has(name)) return { id: idOfSystem(name), kind: 'system', name: systemName(name) };
  return { id: `secret:${name}`, kind: 'secret', name: capitalize(name) };
}

/** The laptop only counts if nothing else has the secret. */
function chainSecrets(system: string, own: readonly FilledRunbook[], sources: ChainSources): Chain {
  const needs = listRecoveryNeeds(own, sources.known).flatMap((one) => one.needs);
  const found = needs.flatMap(({ secret, what, ways }) => {
    const all = secret === undefined ? [] : ways.map((way) => itemOfWay(way, sources));
    const others = all.filter(({ id }) => id !== LAPTOP_ID);
    // The shares open the kit, so they are no second way.
    const inKit = others.filter(({ kind }) => kind !== 'shares');
    const items = others.length === 0 ? all : others.some(({ id }) => id === KIT_ID) ? inKit : others;
    return items.map((item) => ({ item, what, has_alternative: items.length > 1 }));
  });
  return {
    items: found.map(({ item }) => item).filter(({ kind }) => kind === 'secret' || kind === 'shares'),
    links: found.map(({ item, ...link }) => ({ ...link, kind: 'secret', from: item.id, to: idOfSystem(system) })),
  };
}

/** Only a private address, or a name in one of the server's search domains, is taken for the site's own. */
function linkStoreName(
  system: string,
  { host, hasFallback }: StoredLocation,
  to: string,
  sources: ChainSources,
): ChainLink[] {
  if (host === undefined || isIP(host) !== 0) return [];
  const address = sources.storeAddresses.get(host);
  const isInDomain = sources.searchDomainsOf(system).some((domain) => host.endsWith(`.${domain}`));
  if (!(address === undefined ? isInDomain : isPrivate(address))) return [];
  const resolvers =
    sources.links.get(system)?.covered.filter(({ need: { at } }) => 'host' in at && at.port === DNS_PORT) ?? [];
  const isRemembered = address !== undefined && hasFallback === true;
  return resolvers.map((resolver) => ({
    kind: 'name',
    from: idOfSystem(resolver.system),
    to,
    what: isRemembered ? address : host,
    has_alternative: isRemembered,
  }));
}

const sitesOf = (filled: readonly FilledRunbook[]): Site[] => listSitesOfSystem(filled.map(({ runbook }) => runbook));

/** A jump host that no system recovers is an outside service. */
function chainJumpHost(jumpHost: string, store: StoredLocation, to: string, sources: ChainSources): Chain {
  const address = sources.storeAddresses.get(jumpHost) ?? jumpHost;
  const systems = [...sources.runbooks].filter(
    ([system, filled]) =>
      sitesOf(filled).map(hostOfSite).includes(jumpHost) || sources.addressesOf(system).includes(address),
  );
  const outside = { id: `outside:${jumpHost}`, kind: 'outside', name: jumpHost } as const;
  const providers = systems.length === 0 ? [outside.id] : systems.map(([system]) => idOfSystem(system));
  return {
    items: systems.length === 0 ? [outside] : [],
    links: providers.map((from) => ({ kind: 'route', from, to, what: store.name, has_alternative: false })),
  };
}

function chainStores(system: string, own: readonly FilledRunbook[], sources: ChainSources): Chain {
  const chain: Chain = { items: [], links: [] };
  for (const { name, places } of placeBackups(own, sources.known.mounts)) {
    for (const place of places.filter((one) => one !== null)) {
      const id = `store:${place.name}`;
      const hosts = [...sources.runbooks].filter(([, filled]) => sitesOf(filled).some((site) => place.isOn(site)));
      const jumpHosts = sources.jumpHosts.get(place.host ?? '') ?? [];
      const routes = jumpHosts.map((jumpHost) => chainJumpHost(jumpHost, place, id, sources));
      chain.items.push(
        { id, kind: 'store', name: capitalizeUnlessHost(place) },
        ...routes.flatMap(({ items }) => items),
      );
      chain.links.push(
        {
          kind: 'backup',
          from: id,
          to: idOfSystem(system),
          what: `backup ${name}`,
          has_alternative: places.length > 1,
        },
        ...hosts.map(
          ([host]) =>
            ({ kind: 'host', from: idOfSystem(host), to: id, what: place.name, has_alternative: false }) as const,
        ),
        ...linkStoreName(system, place, id, sources),
        ...routes.flatMap(({ links }) => links),
      );
    }
  }
  return chain;
}

const capitalizeUnlessHost = ({ name }: StoredLocation): string =>
  /^th(?:e|is) /u.test(name) ? capitalize(name) : name;

function chainSystems(system: string, own: readonly FilledRunbook[], sources: ChainSources): Chain {
  const { depends_on: found = [], stores = [], unmet = [] } = sources.links.get(system) ?? {};
  const declared = own.flatMap(({ runbook }) => runbook.system?.definition.depends_on ?? []);
  const outside = [...stores, ...unmet.map(({ need }) => need).filter(({ at }) => 'host' in at)];
  const to = idOfSystem(system);
  const dependencies = [...new Set([...declared, ...found])].filter((name) => sources.runbooks.has(name));
  return {
    items: outside.map(({ name }) => ({ id: `outside:${name}`, kind: 'outside', name })),
    links: [
      ...dependencies.map((name) => ({ kind: 'dependency', from: idOfSystem(name), what: systemName(name) }) as const),
      ...outside.map((need) => ({ kind: 'outside', from: `outside:${need.name}`, what: need.name }) as const),
    ].map((link) => ({ ...link, to, has_alternative: false })),
  };
}

/** The shares of a Vault with automatic unsealing open nothing. */
function chainSeals(system: string, own: readonly FilledRunbook[]): Chain {
  const places = own.flatMap(({ runbook }) => Object.values(runbook.system?.definition.places ?? {}));
  const seals = places.flatMap((place) => (typeof place === 'object' && 'vault' in place ? (place.seal ?? []) : []));
  const items = seals.map(
    (seal) => ({ id: `outside:${seal} seal`, kind: 'outside', name: `Vault's ${seal} seal` }) as const,
  );
  const to = idOfSystem(system);
  return {
    items,
    links: items.map(({ id, name }) => ({ kind: 'outside', from: id, to, what: name, has_alternative: false })),
  };
}

export function buildChain(sources: ChainSources): Chain {
  const parts = [...sources.runbooks].flatMap(([system, own]) =>
    [chainSecrets, chainStores, chainSystems, chainSeals].map((chain) => chain(system, own, sources)),
  );
  const items = parts.flatMap((part) => part.items);
  const links = parts.flatMap((part) => part.links);
  return {
    items: [...new Map(items.map((item) => [item.id, item])).values()],
    links: [...new Map(links.map((link) => [JSON.stringify(link), link])).values()],
  };
}
