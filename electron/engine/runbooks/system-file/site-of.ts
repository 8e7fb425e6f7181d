/**
 * Identifies the host or cluster that a system or a backup is on. Equal sites are the same machine. Different sites may
 * still be one machine under two names, because nothing here uses the network.
 */
import { parseHostAddress } from '../../../contract/host-address.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import type { Target, SystemFile } from '../../../contract/system.ts';
import { parentNameOf } from './targets/parent-name.ts';
import { defaultsOf, fillValues } from './health-check-address.ts';
import { isOverSsh, parseRepositoryAddress } from '../../../contract/repository-address.ts';

/** HOST, HOST:PORT unless SSH uses port 22, kubernetes://CONTEXT, or `LAPTOP_SITE`. It can be shown as it is. */
export type Site = string;
export const LAPTOP_SITE: Site = 'this laptop';

type Values = Readonly<Record<string, string>>;

const LOOPBACK = /^(?:localhost|127\.[\d.]+|::1|\[::1\])$/u;
/** Matches sftp://USER@HOST:PORT/PATH, and ssh:// as Borg writes it. */
const SSH_URL = /^(?:sftp|ssh):\/\/([^/]+)/iu;

/** Returns null if the address is invalid, which includes a parameter without a value. */
export function siteOfHost(address: string, port = ''): Site | null {
  const parsed = parseHostAddress(
    /^(?:.*@)?[\da-f]*:[\da-f]*:[\da-f:.]*$/iu.test(address) ? bracket(address) : address,
  );
  if (parsed === null || !/^\d*$/u.test(port)) return null;
  const name = parsed.host.toLowerCase().replace(/\.$/u, '');
  const host = name.includes(':') ? `[${name}]` : name;
  const number = port || parsed.port;
  return number === '' || number === '22' ? host : `${host}:${number}`;
}

const bracket = (ipv6: string): string => `[${ipv6.replace(/^.*@/u, '')}]`;

export const isLoopback = (host: string): boolean => LOOPBACK.test(host);

export const hostOfSite = (site: Site): string => site.replace(/:\d+$/u, '');

/**
 * Returns the production host or cluster, or null if the system file does not name one.
 * @param values The parameter values, for addresses that use them.
 */
export function siteOf(
  { snapshot, places = {} }: Pick<SystemFile, 'snapshot' | 'places'>,
  values: Values = {},
): Site | null {
  const siteOfPlace = (place: Target | undefined): Site | null => findSite(place, places, values);
  if (snapshot !== undefined) {
    const site = siteOfPlace(places[snapshot.on]);
    // A system that was read from a local Compose file does not run on this laptop.
    return site === LAPTOP_SITE && 'file' in snapshot && snapshot.file !== undefined ? null : site;
  }
  // Running commands on this laptop does not make it the production host.
  const targets = Object.values(places).filter((place) => place !== 'laptop');
  const machines = new Set(targets.filter((place) => 'ssh' in place || 'kubernetes' in place).map(siteOfPlace));
  // The machine that holds the data counts before another SSH host, and before a database server that others may share.
  const hosted = targets.filter((place) => !('ssh' in place) && parentNameOf(place) !== undefined);
  const sites = [...hosted, ...targets].flatMap((place) => siteOfPlace(place) ?? []);
  return sites.find((site) => machines.has(site)) ?? sites.find((site) => site !== LAPTOP_SITE) ?? sites[0] ?? null;
}

/** @param runbooks The runbooks of one system. */
export function siteOfSystem(runbooks: readonly Pick<Runbook, 'system' | 'front'>[]): Site | null {
  const sites = runbooks.map(({ system, front }) => (system ? siteOf(system.definition, defaultsOf(front)) : null));
  return sites.find((site) => site !== null) ?? null;
}

/** Returns the main site, and every other server that holds data of the system. */
export function listSitesOfSystem(runbooks: readonly Pick<Runbook, 'system' | 'front'>[]): Site[] {
  const ofData = runbooks.flatMap(({ system, front }) => {
    const { places = {} } = system?.definition ?? {};
    return Object.values(places)
      .filter((place) => place !== 'laptop' && !('ssh' in place) && !('kubernetes' in place))
      .map((place) => findSite(place, places, defaultsOf(front)))
      .filter((site) => site !== LAPTOP_SITE);
  });
  return [...new Set([siteOfSystem(runbooks), ...ofData])].filter((site) => site !== null);
}

function findSite(place: Target | undefined, all: Readonly<Record<string, Target>>, values: Values): Site | null {
  if (place === 'laptop') return LAPTOP_SITE;
  if (place === undefined) return null;
  const fill = (text: string | number = ''): string => fillValues(String(text), values);
  if ('ssh' in place) return siteOfHost(fill(place.ssh), fill(place.port));
  if ('new' in place && place.new === true) return null;
  const parent = findSite(all[parentNameOf(place) ?? ''], all, values);
  if (parent !== null && parent !== LAPTOP_SITE) return parent;
  if ('kubernetes' in place) return siteOfCluster(fill(place.kubernetes), fill(place.kubeconfig));
  const server = 'host' in place ? siteOfHost(fill(place.host)) : null;
  return server === null || isLoopback(server) ? parent : server;
}

/** Two kubeconfig files can use the same context name for different clusters. */
function siteOfCluster(context: string, kubeconfig: string): Site | null {
  if (`${context}${kubeconfig}`.includes('{{') || (['', 'current'].includes(context) && kubeconfig === '')) return null;
  return `kubernetes://${context}${kubeconfig === '' ? '' : ` (${kubeconfig})`}`;
}

/** Returns the host of a backup that is read over SSH. Returns null for a path, an object store or an rclone remote. */
export function siteOfBackup(at: string): Site | null {
  const repository = parseRepositoryAddress(at);
  const address = SSH_URL.exec(at)?.[1] ?? (repository !== null && isOverSsh(repository) ? repository.host : undefined);
  return address === undefined ? null : siteOfHost(address);
}
