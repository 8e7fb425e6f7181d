/** Describes production as this laptop finds it. */
import { lookup } from 'node:dns/promises';
import { rootCertificates } from 'node:tls';
import type { Deployment } from '../../../contract/snapshot.ts';
import { isLoopback } from '../../base/platform/socket-address.ts';
import { listServedZones } from '../../comparison/host/served-zones.ts';
import type { Measurement } from '../../comparison/measurement.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import type { CheckedSite } from '../../health/checked-site.ts';
import { createLaptopClient } from '../../health/client.ts';
import { loginHostOf, mainAddressOf, REAL_NAMES } from '../../health/site-names.ts';
import { reachedAddresses } from '../../rebuild/addresses.ts';
import { runOnLaptop } from '../../sandbox/sandbox-server.ts';
import { SnapshotCatalog } from '../../snapshots/store/catalog.ts';

export interface Production {
  deployment: Deployment;
  measurement: Measurement | undefined;
  /** The name or address under which this laptop logs in, if it is not that of the deployment. */
  host?: string | undefined;
}

export interface AfterCutover {
  /** No name may lead to one of these old addresses. */
  moves: CheckedSite['moves'];
  /** Those that the clients use. If empty, this laptop's are asked. */
  nameservers: string[];
}

/** An alias of the SSH config does not resolve, and a forwarded port leads to no other service. */
async function findAddress({ deployment, host = loginHostOf(deployment) }: Production): Promise<string> {
  const found = host === '' ? null : await lookup(host, { order: 'ipv4first' }).catch(() => null);
  return found === null || isLoopback(found.address) ? (mainAddressOf(deployment) ?? '') : found.address;
}

export async function describeProduction(
  folder: DataFolder,
  production: Production,
  signal: AbortSignal,
  { moves = {}, nameservers = [] }: Partial<AfterCutover> = {},
): Promise<CheckedSite> {
  const { deployment, measurement } = production;
  const laptop = folder.runs.sandboxAccess();
  const catalog = new SnapshotCatalog(folder.dataDir);
  const servers = [deployment, ...catalog.systems().flatMap((system) => catalog.latest(system) ?? [])];
  const address = await findAddress(production);
  return {
    client: createLaptopClient((request) => runOnLaptop(laptop, { ...request, signal }), {
      ...REAL_NAMES,
      nameservers,
    }),
    address: moves[address] ?? address,
    moves,
    serverAddresses: servers.flatMap(reachedAddresses),
    zones: listServedZones(measurement),
    trustAnchors: [...deployment.certificates.map(({ chain }) => chain), ...rootCertificates].join('\n'),
    usesRealDns: false,
    readSecret: () => Promise.resolve(null),
  };
}
