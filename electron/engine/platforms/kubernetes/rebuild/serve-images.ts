/** Serves the images of a rebuild from this laptop, instead of pushing them to a registry. */
import { lookup } from 'node:dns/promises';
import { EngineError } from '../../../../contract/errors.ts';
import { LAPTOP, parseServedRegistry } from '../../../../contract/image-server.ts';
import type { RebuildFinding } from '../../../../contract/rebuild.ts';
import { textAt } from '../../../base/files/foreign-yaml.ts';
import { failed, passed } from '../../../rebuild/findings.ts';
import type { CheckRequest } from '../../../rebuild/platform.ts';
import {
  formatAddress,
  type ListenAddress,
  parseAddress,
  PORTS,
  requireFreeAddress,
} from '../../../snapshots/image-server/address.ts';
import { isAtAddress, isServing, refuseOtherAddress, serveLive } from '../../../snapshots/image-server/live-server.ts';
import { readLiveServer } from '../../../snapshots/image-server/live-state.ts';
import { serveSandbox } from '../../../snapshots/image-server/sandbox-server.ts';
import { describeServed, isTagTaken, namesOf } from '../../../snapshots/image-server/served-images.ts';
import { Cluster, namespaceOf } from './cluster.ts';
import { recordsAt } from './objects.ts';
import { checkRegistry, shortId } from './registry.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';
import { findValue, readValue } from '../../../runbooks/system-file/rebuild/rebuild-values.ts';
import { findOwnAddress } from '../../../base/platform/socket-address.ts';
import { isIP } from 'node:net';

/** Returns null if the run uses a registry, and an empty string if the address is to be detected. */
export function requestedAddress({ values, isLive }: Pick<RebuildContext, 'values' | 'isLive'>): string | null {
  return parseServedRegistry(findValue(values, 'registry') || (isLive ? '' : LAPTOP));
}

/** The API server can be behind a tunnel or a load balancer, so it only counts if the nodes cannot be listed. */
async function listClusterAddresses(cluster: Cluster): Promise<string[]> {
  const nodes = (await cluster.tryGet(['nodes'])) ?? [];
  const addresses = nodes.flatMap((node) => recordsAt(node, 'status', 'addresses'));
  if (addresses.length > 0) return addresses.flatMap((one) => textAt(one, 'address') ?? []);
  const { stdout } = await cluster.ask([
    'config',
    'view',
    '--minify',
    '--output=jsonpath={.clusters[0].cluster.server}',
  ]);
  const host = URL.parse(stdout)?.hostname.replaceAll(/[[\]]/gu, '');
  const found = host ? await lookup(host, { all: true }).catch(() => []) : [];
  return found.map(({ address }) => address);
}

/** @throws EngineError `usage` or `not-found` */
export async function findListenAddress(
  cluster: Cluster,
  requested: string,
  kind: keyof typeof PORTS,
): Promise<ListenAddress> {
  if (requested !== '') return parseAddress(requested, PORTS[kind]);
  for (const address of await listClusterAddresses(cluster)) {
    const host = isIP(address) === 0 ? undefined : await findOwnAddress(address);
    if (host !== undefined) return { host, port: PORTS[kind] };
  }
  throw new EngineError('not-found', "No route from this laptop to the cluster's nodes was found.", {
    hint: `Check the context, and connect to their network. To set this laptop's address, use ${kind === 'live' ? '--serve-address IP' : `--sandbox-registry ${LAPTOP}@IP`}.`,
  });
}

async function checkServing(request: CheckRequest, requested: string): Promise<RebuildFinding> {
  const { isLive, store } = request;
  const found = isLive ? readLiveServer(store.dataDir) : null;
  const server = found?.is_stopped === false ? found : null;
  try {
    if (server !== null && !isAtAddress(server, requested)) throw refuseOtherAddress(server, requested);
    const at = server ?? (await findListenAddress(new Cluster(request), requested, isLive ? 'live' : 'sandbox'));
    // During a run, another system may be starting the server.
    if (request.isPreflight === true && (server === null || !(await isServing(server)))) await requireFreeAddress(at);
    const text = `This laptop serves the images on ${formatAddress(at)}. The run tests whether the nodes reach it.`;
    return passed('registry', text, 'This laptop');
  } catch (thrown) {
    if (!(thrown instanceof EngineError)) throw thrown;
    return failed('registry', thrown.message, thrown.hint ?? '');
  }
}

export const HOW_TO_SWITCH =
  'To change the address or the registry, abort the run, and start it again with --to and either --registry or --serve-images.';

export async function checkImageSource(request: CheckRequest): Promise<RebuildFinding> {
  const requested = requestedAddress(request);
  const found = await (requested === null
    ? checkRegistry(request, readValue(request.values, 'registry'))
    : checkServing(request, requested));
  const hasStarted = request.isLive && request.isPreflight !== true;
  return found.fix !== null && hasStarted ? { ...found, text: `${found.text} ${HOW_TO_SWITCH}` } : found;
}

/** Includes those of the old cluster's other systems, so that the nodes need the setting only once. */
function listRegistries({ store, snapshot }: RebuildContext): string[] {
  const own = namespaceOf(snapshot());
  const neighbours = store
    .listAll()
    .filter(({ runtime }) => runtime.kind === 'kubernetes' && runtime.context === own.context);
  return neighbours.flatMap(({ images }) => images.flatMap(namesOf)).map(({ registry }) => registry);
}

export function serverHostOf({ serving }: RebuildContext): NonNullable<RebuildContext['serving']> {
  if (serving === undefined) throw new Error('only a run can serve images');
  return serving;
}

/** `pinned` are the short ids of the images that must be pulled by their digest. */
export async function serveImages(context: RebuildContext): Promise<{ address: string; pinned: string[] }> {
  const host = serverHostOf(context);
  const requested = requestedAddress(context) ?? '';
  const served = describeServed(context.store.images, context.snapshot(), host.incident);
  const findAddress = () => findListenAddress(new Cluster(context), requested, context.isLive ? 'live' : 'sandbox');
  if (!context.isLive) {
    const at = await findAddress();
    await serveSandbox(host, at, served);
    return { address: formatAddress(at), pinned: [] };
  }
  const server = await serveLive(host, { served, requested, findAddress, registries: listRegistries(context) });
  const pinned = served.images.filter((image) => isTagTaken(server.systems, image)).map(({ id }) => shortId(id));
  return { address: formatAddress(server), pinned };
}

/** Call it before pods start. A run can be resumed after a reboot, which has ended the server. */
export async function resumeImageServer(context: RebuildContext): Promise<void> {
  if (context.isLive && findValue(context.values, 'image_server') && requestedAddress(context) !== null)
    await serveImages(context);
}
