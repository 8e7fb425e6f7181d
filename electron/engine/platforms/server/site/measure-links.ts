/** Measures the name lookups, connections and account lookups that a server gets from its site. */
import { isIP } from 'node:net';
import { needsOf, servicesUsedBy } from '../../../../contract/links.ts';
import type { Deployment } from '../../../../contract/snapshot.ts';
import type { MeasuredLinks, Setting } from '../../../comparison/host/measured.ts';
import type { MeasureRequest } from '../../../snapshots/sources/measure/request.ts';
import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import { isPrivate } from '../../../base/platform/socket-address.ts';

export type LinksRequest = Pick<MeasureRequest, 'site'> &
  Partial<Pick<MeasureRequest, 'addresses' | 'references' | 'siteAddresses'>> & {
    deployment: Pick<Deployment, 'links'>;
  };

const USES_DIRECTORY = /^passwd:[^#\n]*\b(?:ldap|sss|winbind|nis)\b/mu;
/** The read script refuses any other argument. */
const PLAIN_WORD = /^[a-z\d][\w.:@+-]*$/iu;

export const splitTarget = (target: string): { host: string; port: string } => ({
  host: target.slice(0, target.lastIndexOf(':')),
  port: target.slice(target.lastIndexOf(':') + 1),
});

async function askAbout(host: ProductionHost, verb: string, subjects: readonly string[]): Promise<Setting[]> {
  const args = [...new Set(subjects)].filter((subject) => PLAIN_WORD.test(subject));
  if (args.length === 0) return [];
  const lines = (await host.ask(verb, args)).stdout.toString().match(/\S.*/gu) ?? [];
  return lines.toSorted().map((line) => {
    const [name = '', ...words] = line.trim().split(' ');
    return { name, value: words.join(' ') };
  });
}

const namesOf = (settings: readonly Setting[]): string[] => settings.map(({ name }) => name);

async function sampleAccounts(host: ProductionHost): Promise<string[] | null> {
  const sources = (await host.ask('read', ['/etc/nsswitch.conf'])).stdout.toString();
  if (!USES_DIRECTORY.test(sources)) return null;
  const names = (await host.ask('state_directory')).stdout.toString().split('\n');
  return names.filter((name) => PLAIN_WORD.test(name));
}

/** Production never connects to a public address for this, unless that is one of the known servers. */
async function measureProduction(
  host: ProductionHost,
  { deployment, siteAddresses = [] }: LinksRequest,
): Promise<MeasuredLinks> {
  const isOfSite = (address: string): boolean => isPrivate(address) || siteAddresses.includes(address);
  const used = [...needsOf(deployment), ...servicesUsedBy(deployment)].flatMap(({ at }) =>
    'host' in at && at.addresses.some(isOfSite) ? at : [],
  );
  const hosts = used.map((at) => at.host).filter((name) => isIP(name) === 0);
  const targets = used.flatMap((at) => (at.port === null ? [] : `${at.host}:${at.port}`));
  const names = await askAbout(host, 'state_names', hosts);
  const connections = await askAbout(host, 'state_connections', targets);
  return {
    names: names.filter(({ value }) => value !== ''),
    connections: connections.filter(({ value }) => value === 'open'),
    accounts: await sampleAccounts(host),
  };
}

/** The result has production's keys, also where an address has been replaced. */
async function repeat(
  host: ProductionHost,
  production: MeasuredLinks,
  { site, addresses, deployment }: LinksRequest,
): Promise<MeasuredLinks> {
  const moved = (target: string): string => {
    const { host: name, port } = splitTarget(target);
    return `${addresses?.get(name) ?? name}:${port}`;
  };
  const targets = namesOf(production.connections);
  const tried = await askAbout(host, 'state_connections', targets.map(moved));
  const known = [
    ...production.names.flatMap(({ value }) => value.split(' ')),
    ...targets.map((target) => splitTarget(target).host),
    ...(deployment.links?.resolver?.servers ?? []),
  ].filter((address) => isIP(address) !== 0);
  const listReachable = async (): Promise<string[]> => {
    const now = (address: string): string => addresses?.get(address) ?? address;
    const routed = namesOf(await askAbout(host, 'state_routes', known.map(now)));
    return [...new Set(known)].filter((address) => routed.includes(now(address)));
  };
  return {
    names: await askAbout(host, 'state_names', namesOf(production.names)),
    connections: targets.map((name) => ({
      name,
      value: tried.find((one) => one.name === moved(name))?.value ?? 'closed',
    })),
    accounts: production.accounts && namesOf(await askAbout(host, 'state_directory', production.accounts)),
    ...(site === 'rehearsal' && { reachable: await listReachable() }),
  };
}

/** Returns undefined for a rebuilt server whose baseline has no links. */
export async function measureLinks(host: ProductionHost, request: LinksRequest): Promise<MeasuredLinks | undefined> {
  if (request.site === 'production') return measureProduction(host, request);
  const production = request.references?.[0]?.server?.links;
  return production && repeat(host, production, request);
}
