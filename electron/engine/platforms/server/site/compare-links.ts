/** Compares what a rebuilt server gets from its site with what production got. No side effects. */
import { isIP } from 'node:net';
import { joinWithAnd, pluralize } from '../../../../contract/wording.ts';
import type { ComparisonRow } from '../../../../contract/production-comparison.ts';
import type { MeasuredLinks, Setting } from '../../../comparison/host/measured.ts';
import { type Cells, different, matching, notCompared } from '../../../comparison/rows.ts';
import { isLoopback } from '../../../base/platform/socket-address.ts';
import { compareSection, type Excuse, type Section, type Sides, unknown } from '../measure/section.ts';
import { splitTarget } from './measure-links.ts';

const NOT_REHEARSED = unknown('That server is not part of this rehearsal. A live rebuild compares this.');

const resolversOf = ({ occasion }: Sides): string[] => occasion.deployment.links?.resolver?.servers ?? [];

function addressesOf(host: string, { expected }: Sides): string[] {
  if (isIP(host) !== 0) return [host];
  return expected.links?.names.find(({ name }) => name === host)?.value.split(' ') ?? [];
}

function isRehearsedWithout(host: string, sides: Sides): boolean {
  const reachable = sides.found.links?.reachable;
  return reachable !== undefined && !addressesOf(host, sides).some((address) => reachable.includes(address));
}

/** A name that the rebuilt site does not serve itself keeps its old address until somebody changes its DNS record. */
function awaitsRecord(host: string, sides: Sides): Excuse | null {
  const { addresses } = sides.occasion;
  const found = sides.found.links?.names.find(({ name }) => name === host)?.value.split(' ') ?? [];
  const now = found.flatMap((address) => addresses.get(address) ?? []);
  const isServedBySite = resolversOf(sides).some((server) => addresses.has(server) || isLoopback(server));
  if (now.length === 0 || isServedBySite) return null;
  return unknown(`Point ${host} at ${joinWithAnd(now)}, and check it after the cutover.`);
}

function excuseHost(host: string, sides: Sides): Excuse | null {
  return isRehearsedWithout(host, sides) ? NOT_REHEARSED : awaitsRecord(host, sides);
}

function namesSection(sides: Sides): Section<Setting> {
  const withNewAddresses = ({ name, value }: Setting): Setting => {
    const now = value.split(' ').map((address) => sides.occasion.addresses.get(address) ?? address);
    return { name, value: now.toSorted().join(' ') };
  };
  const sorted = ({ name, value }: Setting): Setting => ({ name, value: value.split(' ').toSorted().join(' ') });
  return {
    item: 'Name lookups',
    noun: 'name',
    advice: 'Check /etc/resolv.conf, and the records of its DNS server',
    list: (server) => server.links?.names.map(server === sides.expected ? withNewAddresses : sorted) ?? null,
    describe: ({ value }) => value || 'not found',
    excuse: ({ name }) => excuseHost(name, sides),
  };
}

const CONNECTIONS: Section<Setting> = {
  item: 'Connections to other servers',
  noun: 'connection',
  list: ({ links }) => links?.connections ?? null,
  describe: ({ value }) => value,
  excuse: ({ name }, sides) => excuseHost(splitTarget(name).host, sides),
};

/** People leave, so one account of the sample is enough. */
function compareAccounts(production: MeasuredLinks, sides: Sides): ComparisonRow[] {
  if (production.accounts === null || production.accounts.length === 0) return [];
  const count = (accounts: readonly string[]): string => `${pluralize(accounts.length, 'account', 'accounts')} found`;
  const found = sides.found.links?.accounts ?? [];
  const cells: Cells = {
    part: 'services',
    item: 'Accounts from the directory',
    production: count(production.accounts),
    found: count(found),
  };
  if (found.length > 0) return [matching(cells)];
  const hosts = production.connections.map(({ name }) => splitTarget(name).host);
  const [excuse] = hosts.flatMap((host) => excuseHost(host, sides) ?? []);
  if (excuse !== undefined) return [notCompared(cells, excuse.reason)];
  // The scan has not found the directory's server, so no rehearsal has it.
  if (sides.occasion.subject === 'rehearsal' && hosts.length === 0) return [notCompared(cells, NOT_REHEARSED.reason)];
  return [different(cells, { identity: [cells.item], effect: 'at-risk' })];
}

export function compareLinks(sides: Sides): ComparisonRow[] {
  const production = sides.expected.links;
  if (production === undefined) return [];
  return [
    ...(production.names.length === 0 ? [] : [compareSection(namesSection(sides), sides)]),
    ...(production.connections.length === 0 ? [] : [compareSection(CONNECTIONS, sides)]),
    ...compareAccounts(production, sides),
  ];
}
