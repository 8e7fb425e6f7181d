/** Requests one site on its own host. The address always comes from that host, never from a baseline or a redirect. */
import { isIP } from 'node:net';
import type { ProxiedUrl } from '../../../../../contract/links.ts';
import type { MeasuredSite } from '../../../../comparison/sites/measured.ts';
import { portOfUrl } from '../../../links/proxy-ports.ts';
import { readHostFacts } from '../../host-facts.ts';
import type { ProductionHost } from '../../production-host.ts';
import { isLoopback, type SocketAddress } from '../../../../base/platform/socket-address.ts';
import type { MeasureRequest } from '../request.ts';
import { type Instance, OUT_OF_SCOPE } from '../services/instance.ts';
import { commonPart, parseCertificate, parsePage } from './parse-page.ts';

export type SiteAddress = Pick<
  MeasuredSite,
  'url' | 'service' | 'inner_port' | 'is_published' | 'proxy_address' | 'aliases'
>;

export type SiteRequest = Omit<MeasureRequest, 'settings' | 'signal'>;

/** How the read script reaches a site. */
interface Approach {
  subject: [service: string, pid: string];
  endpoints: SocketAddress[];
  origins: string[];
  /** Defaults to the scheme of the URL. Behind a proxy, the two can differ. */
  hasTls?: boolean;
}

const NOT_INSTALLED = 127;
/** The first page after a start is often slow. */
const TIMEOUT_SECONDS = { production: 8, rehearsal: 18, live: 18 } as const;
const LOCAL_ADDRESSES = new Map([
  ['', '127.0.0.1'],
  ['0.0.0.0', '127.0.0.1'],
  ['::', '::1'],
]);

export const asUrlHost = (name: string): string => (isIP(name) === 6 ? `[${name}]` : name);

/** Returns the TCP ports that can be reached at the host's own addresses. */
export function portsOnHost({ addresses, listeners, published }: Instance): Instance['published'] {
  if (addresses !== null) return published;
  return (listeners ?? [])
    .filter(({ protocol }) => protocol === 'tcp')
    .map(({ address, port }) => ({ address, port, inner_port: port }));
}

/** Returns the TCP ports that can be reached at the container's address. */
export function portsInContainer({ addresses, listeners }: Instance): Instance['published'] {
  const [address] = addresses ?? [];
  if (address === undefined) return [];
  const open = (listeners ?? []).filter((listener) => listener.protocol === 'tcp' && !isLoopback(listener.address));
  return open.map(({ port }) => ({ address, port, inner_port: port }));
}

/** A socket on `::` usually accepts IPv4 too, and a host may have IPv6 turned off. */
function findEndpoints(instance: Instance, site: SiteAddress): SocketAddress[] {
  const ports = site.is_published ? portsOnHost(instance) : portsInContainer(instance);
  const same = ports.filter(({ inner_port }) => inner_port === site.inner_port);
  const bound = same.find(({ address }) => !address.includes(':')) ?? same[0];
  if (bound === undefined) return [];
  const endpoint = { address: LOCAL_ADDRESSES.get(bound.address) ?? bound.address, port: bound.port };
  return bound.address === '::' ? [{ ...endpoint, address: '127.0.0.1' }, endpoint] : [endpoint];
}

/** Another published port is a site of its own. If the system lacks port 80 or 443, an outside proxy forwards it here. */
function listOwnOrigins(names: readonly string[], url: URL, instances: readonly Instance[]): string[] {
  const taken = instances.flatMap(portsOnHost).map(({ port }) => port);
  const own = portOfUrl(url);
  const isFree = (port: number): boolean => port === own || !taken.includes(port);
  return names.flatMap((name) => [
    `http://${name}:${own}`,
    `https://${name}:${own}`,
    ...(isFree(80) ? [`http://${name}`] : []),
    ...(isFree(443) ? [`https://${name}`] : []),
  ]);
}

export function unanswered({
  url,
  service,
  inner_port,
  is_published,
  proxy_address,
  aliases,
}: SiteAddress): MeasuredSite {
  return {
    url,
    service,
    inner_port,
    is_published,
    proxy_address,
    aliases,
    endpoint: null,
    page: null,
    certificate: null,
  };
}

export function proxiedSite({ url, address, workload }: ProxiedUrl): SiteAddress {
  const parsed = URL.parse(url);
  const port = parsed === null ? 0 : portOfUrl(parsed);
  return { url, service: workload, inner_port: port, is_published: true, proxy_address: address, aliases: [] };
}

/** Names a page of another system's proxy in a request, and in the scope of a read-only key. */
export const proxyPageOf = (url: URL): string => `:${portOfUrl(url)}${url.pathname}`;

/** A rebuilt host looks up its own port, because the address in the baseline may still be the old server's. */
async function approachProxy(host: ProductionHost, { site }: SiteRequest, url: URL, bound: string): Promise<Approach> {
  const port = portOfUrl(url);
  let addresses = [bound || '127.0.0.1'];
  if (site !== 'production' && bound !== '' && !isLoopback(bound))
    addresses = [...(await readHostFacts(host)).ip_addresses, '127.0.0.1'];
  const endpoints = addresses.map((address) => ({ address, port }));
  return { subject: [proxyPageOf(url), '0'], endpoints, origins: [url.origin] };
}

export async function requestSite(
  host: ProductionHost,
  request: SiteRequest,
  instances: readonly Instance[],
  site: SiteAddress,
): Promise<MeasuredSite> {
  const closed = unanswered(site);
  const url = URL.parse(site.url);
  if (url === null) return closed;
  const renamed = (name: string): string => asUrlHost(request.addresses.get(name.replace(/^\[|\]$/gu, '')) ?? name);
  const names = [url.hostname, ...site.aliases].flatMap((name) => [name, renamed(name)]);
  url.hostname = renamed(url.hostname);
  if (site.proxy_address !== undefined)
    return requestPage(host, request, { closed, url }, await approachProxy(host, request, url, site.proxy_address));
  const instance = instances.find(({ status }) => status.name === site.service && status.state === 'running');
  if (instance === undefined) return closed;
  const needsListeners = instance.addresses === null || !site.is_published;
  if (needsListeners && instance.listeners === null)
    return { ...closed, unmeasured: `The ports of ${site.service} could not be read.` };
  const approach: Approach = {
    subject: [instance.id, String(instance.pid)],
    endpoints: findEndpoints(instance, site),
    origins: listOwnOrigins([...new Set(names)], url, instances),
  };
  return requestPage(host, request, { closed, url }, approach);
}

/** The answer has one response on each line, in base64. */
function findLostAddresses(request: SiteRequest, { stdout }: { stdout: Buffer }): string[] {
  const lines = stdout.toString().split('\n');
  return request.findLostAddresses?.(lines.map((line) => Buffer.from(line, 'base64').toString()).join('\n')) ?? [];
}

export async function requestPage(
  host: ProductionHost,
  request: SiteRequest,
  { closed, url }: { closed: MeasuredSite; url: URL },
  approach: Approach,
): Promise<MeasuredSite> {
  const origins = approach.origins.join('\n');
  const scheme = url.protocol.slice(0, -1);
  const { hasTls = scheme === 'https' } = approach;
  const seconds = String(TIMEOUT_SECONDS[request.site]);
  for (const { address, port } of approach.endpoints) {
    const target = [...approach.subject, address, String(port), url.hostname];
    const ask = (authority: string) =>
      host.ask('site', [...target, hasTls ? 'https' : 'http', authority, origins, seconds, scheme]);
    const answer = await ask(url.host);
    if (answer.isRefused) return { ...closed, unmeasured: OUT_OF_SCOPE };
    if (answer.status === NOT_INSTALLED) return { ...closed, unmeasured: 'Install curl on the host.' };
    const first = parsePage(answer.stdout.toString(), url, request.key);
    if (first === null) continue;
    const again = first.status < 500 ? await ask(url.host) : answer;
    const handshake = hasTls ? await host.ask('site_certificate', target) : null;
    let lost = findLostAddresses(request, answer);
    // Many pages repeat the address under which they were requested.
    if (lost.map(asUrlHost).includes(url.hostname)) lost = findLostAddresses(request, await ask('localhost'));
    return {
      ...closed,
      ...(lost.length > 0 && { lost_addresses: lost }),
      endpoint: `${asUrlHost(address)}:${port}`,
      page: commonPart(first, parsePage(again.stdout.toString(), url, request.key)),
      certificate: handshake && parseCertificate(handshake.stdout.toString(), url.hostname, request.now),
    };
  }
  return closed;
}
