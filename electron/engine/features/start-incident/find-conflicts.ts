/** Pure rules for systems that each fit on a new host or cluster, but not together. */
import type { TargetConflict } from '../../../contract/incident-check.ts';
import type { DiskUse } from '../../../contract/rebuild.ts';
import type { Snapshot } from '../../../contract/snapshot.ts';
import { formatBytes, systemName } from '../../../contract/wording.ts';
import { isWildcard } from '../../base/platform/socket-address.ts';
import { platformOf } from '../../platforms/registry.ts';
import type { Claim } from '../../platforms/platform.ts';

/** What one system needs from its target. */
export interface Tenant {
  system: string;
  /** Both are normalised, so that equal values are one machine. */
  site: string | null;
  target: string;
  /** Null for a data restore. */
  snapshot: Snapshot | null;
  /** Only for a cluster. */
  namespace: string | null;
  disks: readonly DiskUse[];
  /** Replacements for the old host's IP addresses. */
  addresses: Readonly<Record<string, string>>;
}

type Found = Pick<TargetConflict, 'about' | 'outcome' | 'text' | 'fix'> & { tenants: readonly Tenant[] };

const MAX_NAMES = 5;
const ANOTHER_TARGET = 'Recover one of them separately, on another target.';

const namesOf = (tenants: readonly Tenant[]): string => tenants.map(({ system }) => systemName(system)).join(' and ');

export function findConflicts(all: readonly Tenant[]): TargetConflict[] {
  return [...Map.groupBy(all, ({ target }) => target)].flatMap(([target, tenants]) => {
    const pairs = tenants.flatMap((one, index) => tenants.slice(index + 1).map((other) => [one, other] as const));
    const rivals = pairs.filter(([a, b]) => !hosts(a, b) && !hosts(b, a));
    return [...rivals.flatMap(([a, b]) => [...ofPorts(a, b), ...ofNames(a, b)]), ...ofDisks(tenants)].map(
      ({ tenants: involved, ...found }) => ({ ...found, target, systems: involved.map(({ system }) => system) }),
    );
  });
}

/** What a server system shares with another system of its host was shared in production too. */
const hosts = ({ snapshot, site }: Tenant, other: Tenant): boolean =>
  snapshot !== null && platformOf(snapshot).model.isWholeServer === true && site !== null && site === other.site;

/** The pods of a cluster have addresses and files of their own. */
const isOnServer = (snapshot: Snapshot | null): boolean =>
  snapshot !== null && platformOf(snapshot).model.site === 'server';

function listPorts({ snapshot, addresses }: Tenant) {
  if (snapshot === null || !isOnServer(snapshot)) return [];
  const isUnit = !platformOf(snapshot).model.hasContainers;
  return snapshot.workloads.flatMap(({ name, ports, is_running }) =>
    (is_running ? ports : [])
      .filter(({ port }) => port > 0)
      .map(({ address, port, protocol }) => ({
        unit: isUnit ? name : null,
        address: addresses[address] ?? address,
        port: `${port}/${protocol}`,
      })),
  );
}

/** A unit that both systems have, such as the database server, listens only once. */
function ofPorts(a: Tenant, b: Tenant): Found[] {
  const others = listPorts(b);
  const shared = listPorts(a).filter((one) =>
    others.some(
      ({ unit, address, port }) =>
        port === one.port &&
        (unit === null || unit !== one.unit) &&
        (address === one.address || isWildcard(address) || isWildcard(one.address)),
    ),
  );
  if (shared.length === 0) return [];
  const ports = [...new Set(shared.map(({ port }) => port))].join(', ');
  const text = `${namesOf([a, b])} both need port ${ports}.`;
  return [{ about: 'ports', outcome: 'fail', tenants: [a, b], text, fix: ANOTHER_TARGET }];
}

function listClaims({ snapshot, namespace }: Tenant): Claim[] {
  if (snapshot === null) return [];
  const own = platformOf(snapshot).claims(snapshot, namespace);
  if (!isOnServer(snapshot)) return own;
  const { data, files } = snapshot;
  return [
    ...own,
    ...data.filter(({ kind }) => kind === 'folder').map(({ name }) => ({ name: `the folder ${name}` })),
    ...files.filter(({ kind }) => kind !== 'folder').map(({ path, hint }) => ({ name: path, content: hint })),
  ];
}

/** Systems from one old site have shared these things before, so they can again. */
function ofNames(a: Tenant, b: Tenant): Found[] {
  const others = new Map(listClaims(b).map((claim) => [claim.name, claim]));
  const shared = listClaims(a).filter(
    ({ name, content }) => others.has(name) && (content === undefined || content !== others.get(name)?.content),
  );
  if (shared.length === 0) return [];
  const names = [...new Set(shared.map(({ name }) => name))];
  const more = names.length > MAX_NAMES ? ` and ${names.length - MAX_NAMES} more` : '';
  const text = `${namesOf([a, b])} both use ${names.slice(0, MAX_NAMES).join(', ')}${more}.`;
  const wereTogether = a.site !== null && a.site === b.site && isOnServer(a.snapshot);
  const canShare = wereTogether || shared.every(({ isService }) => isService === true);
  const fix = canShare
    ? 'The later rebuild restarts or replaces what they share, and may ask you to confirm that.'
    : ANOTHER_TARGET;
  return [{ about: 'names', outcome: canShare ? 'warn' : 'fail', tenants: [a, b], text, fix }];
}

function ofDisks(tenants: readonly Tenant[]): Found[] {
  const uses = tenants.flatMap((tenant) => tenant.disks.map((disk) => ({ ...disk, tenant })));
  const receiving = uses.filter(({ needed }) => needed > 0);
  return [...Map.groupBy(receiving, ({ mount }) => mount).values()].flatMap((own): Found[] => {
    const sharing = [...new Set(own.map(({ tenant }) => tenant))];
    const needed = own.reduce((sum, use) => sum + use.needed, 0);
    const free = Math.min(...own.map((use) => use.free));
    if (sharing.length < 2 || free >= 1.5 * needed) return [];
    const text = `${namesOf(sharing)} need about ${formatBytes(needed)} together, on a disk with ${formatBytes(free)} free.`;
    const outcome = free < needed ? 'fail' : 'warn';
    return [{ about: 'disk', outcome, tenants: sharing, text, fix: 'Free up space, or use a larger disk.' }];
  });
}
