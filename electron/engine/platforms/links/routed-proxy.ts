/** Relates the routes of one proxy to the system that is being read. No side effects. */

import { isIP } from 'node:net';
import { createNeed, type Need, type ProxiedUrl, type SharedProxy } from '../../../contract/links.ts';
import type { Neighbour } from './neighbours.ts';
import type { Route, Routing, Upstream } from './routes/route.ts';
import { isLoopback } from '../../base/platform/socket-address.ts';
import type { ServerMap } from './server-map.ts';

const HOST_NAME = /^[a-z\d][\w.-]{0,200}$/iu;
const PATH = /^\/[\w./~-]{0,80}$/u;

/** Returns the address of a port in the form of `ProxiedUrl`. IPv4 is preferred. */
export function boundAddress({ ports }: Neighbour, wanted: number): string {
  const addresses = ports.flatMap(({ address, port }) => (port === wanted ? address : []));
  const address = addresses.find((bound) => !bound.includes(':')) ?? addresses[0] ?? '';
  return ['0.0.0.0', '::'].includes(address) ? '' : address;
}

/** Keeps one URL for each host name and workload: HTTPS before HTTP, then the shortest. */
export function selectUrls(all: readonly ProxiedUrl[]): ProxiedUrl[] {
  const isPlain = ({ url }: ProxiedUrl): number => Number(url.startsWith('http:'));
  const ranked = all.toSorted((a, b) => isPlain(a) - isPlain(b) || a.url.length - b.url.length);
  const groups = Map.groupBy(ranked, ({ url, workload }) => `${new URL(url).hostname} ${workload}`);
  return [...groups.values()].flatMap((group) => group.slice(0, 1));
}

export class RoutedProxy {
  readonly proxy: Neighbour;
  readonly routing: Routing;
  readonly #server: ServerMap;
  readonly #hints: readonly string[];

  /** @param hints The host names in the system's settings, the likeliest first. */
  constructor(server: ServerMap, proxy: Neighbour, routing: Routing, hints: readonly string[]) {
    this.proxy = proxy;
    this.routing = routing;
    this.#server = server;
    this.#hints = hints;
  }

  #resolve(upstream: Upstream): Neighbour | undefined {
    return 'container' in upstream ? upstream.container : this.#server.resolve(this.proxy, upstream);
  }

  /** Such as a user unit, which is part of the server without being one of its services. */
  #isOutsideContainers(upstream: Upstream): boolean {
    const { at = {} } = this.#resolve(upstream) ?? {};
    if ('container' in at || 'container' in upstream) return false;
    return isLoopback(upstream.host) || this.#server.isOnServer(upstream.host);
  }

  #workloadOf({ upstreams }: Route): string | undefined {
    return upstreams.flatMap((upstream) => this.#resolve(upstream)?.instance?.status.name ?? [])[0];
  }

  #namesOf({ names }: Route): string[] {
    if (names.length > 0 && names.every((name) => HOST_NAME.test(name))) return names;
    const free = this.#hints.filter((hint) => !this.routing.routes.some((other) => other.names.includes(hint)));
    if (names.length === 0) return [free[0] ?? 'localhost'];
    return names.flatMap((name) =>
      name.startsWith('*.') ? (free.find((hint) => hint.endsWith(name.slice(1))) ?? []) : name.replace(/^\./u, ''),
    );
  }

  #urlsOf(route: Route, workload: string): ProxiedUrl[] {
    const { path, listeners } = route;
    if (path === null || !PATH.test(path)) return [];
    const names = this.#namesOf(route).filter((name) => HOST_NAME.test(name));
    return listeners.flatMap(({ port: inner, isTls }) => {
      const port = this.proxy.ports.find((open) => open.inner_port === inner)?.port;
      if (port === undefined) return [];
      const urls = names.flatMap(
        (name) => URL.parse(`${isTls ? 'https' : 'http'}://${name}:${port}${path}`)?.href ?? [],
      );
      return urls.map((url) => ({ url, address: boundAddress(this.proxy, port), workload }));
    });
  }

  /** For another system's proxy. Returns it and its login services, if it forwards to this system. */
  listNeeds(): Need[] {
    const own = this.routing.routes.filter((route) => this.#workloadOf(route) !== undefined);
    if (own.length === 0) return [];
    const { name, at } = this.proxy;
    const routes = selectUrls(own.flatMap((route) => this.#urlsOf(route, this.#workloadOf(route) ?? '')));
    const files = 'container' in at ? [] : own.flatMap((route) => route.files);
    const guards = own
      .flatMap((route) => route.guards.flatMap((guard) => this.#resolve(guard) ?? []))
      .filter((guard) => this.#server.others.includes(guard))
      .map((guard) => createNeed({ kind: 'service', name: guard.name, at: guard.at, found_by: 'route' }));
    const ports = routes.length > 0 ? [] : this.proxy.ports.map(({ port }) => port);
    return [createNeed({ kind: 'proxy', name, at, found_by: 'route', routes, ports, files }), ...guards];
  }

  /** Returns the host names that no route gives to another system. */
  listOpenNames(): string[] {
    const { routes } = this.routing;
    const foreign = routes.filter(({ upstreams }) =>
      upstreams.some((upstream) => this.#resolve(upstream) !== undefined),
    );
    const taken = new Set(foreign.flatMap(({ names }) => names));
    const all = new Set([...this.#hints, ...routes.flatMap(({ names }) => names)]);
    return [...all].filter((name) => HOST_NAME.test(name) && !taken.has(name));
  }

  /** For the system's own proxy. Returns null if it works without other systems. */
  describeShared(workload: string, isWholeServer = false): SharedProxy | null {
    const { routes, authority } = this.routing;
    const isOutside = (upstream: Upstream): boolean =>
      this.#resolve(upstream)?.instance === undefined && !(isWholeServer && this.#isOutsideContainers(upstream));
    const forwarded = routes.filter(({ upstreams, guards }) => [...upstreams, ...guards].some(isOutside));
    if (forwarded.length === 0) return null;
    const statics = forwarded
      .flatMap(({ upstreams }) => upstreams.filter(isOutside))
      .flatMap((upstream) => ('host' in upstream && upstream.isStatic === true ? upstream.host : []))
      .filter((host) => isIP(host) === 0 && HOST_NAME.test(host) && !this.#server.isOnServer(host));
    const foreign = new Set(forwarded.filter(({ path }) => path === '/').flatMap((route) => this.#namesOf(route)));
    const own = routes
      .filter(({ path }) => path === '/')
      .flatMap((route) => this.#urlsOf(route, workload))
      .filter(({ url }) => !foreign.has(new URL(url).hostname));
    return {
      workload,
      at: this.proxy.at,
      own_urls: forwarded.some(({ path }) => path === '/') ? selectUrls(own).map(({ url }) => url) : null,
      static_upstreams: [...new Set(statics)].toSorted(),
      authority,
    };
  }
}
