/** Creates the external networks of a project, and connects its containers with those of other systems. */
import { BlockList, isIP } from 'node:net';
import { createTurns } from '../../../base/platform/turns.ts';
import { findProxySnapshots } from '../../../snapshots/links/stored-links.ts';
import { projectOf, OF_PROJECT, withEngine } from './project.ts';
import type { ComposeProject } from '../../../../contract/snapshot.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import type { ConfigFile } from '../../../snapshots/store/source.ts';
import { DEFAULT_BRIDGE } from '../read/derive/networking.ts';
import { isNetworkOption } from '../read/external-networks.ts';
import { script } from '../../../databases/core/load-target.ts';
import { nonEmptyLines } from '../../../base/files/characters.ts';
import { scriptFile } from '../../../base/shell/script-file.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';
import { inTurn } from '../../../rebuild/host-queues.ts';
import { nulSeparated, forEachInput, RebuildProblem, withAllInput } from '../../../rebuild/host.ts';

const CREATE_NETWORK = scriptFile(new URL('./create-network.sh', import.meta.url));
const RESOLVE_UPSTREAMS = scriptFile(new URL('./resolve-upstreams.sh', import.meta.url));
const CONNECT_BRIDGE = forEachInput(1, [
  `for id in $(docker ps --all --quiet ${OF_PROJECT}); do docker inspect --format '{{json .NetworkSettings.Networks}}' "$id" | grep -q '"bridge":' || docker network connect bridge "$id"; done`,
]);

const ADDRESS = /(?<![\w.])(\d{1,3}(?:\.\d{1,3}){3}|(?<!:)[\da-f]{1,4}(?::[\da-f]{0,4}){2,7})(?:\/(\d{1,3}))?/giu;
const familyOf = (address: string): 'ipv4' | 'ipv6' => (isIP(address) === 6 ? 'ipv6' : 'ipv4');

/** A wider range, such as all private addresses, does not depend on the subnet. */
function usesSubnet({ content }: ConfigFile, subnet: string): boolean {
  if (content.includes(0)) return false;
  const [base = '', bits] = subnet.split('/');
  const range = new BlockList();
  attempt(() => range.addSubnet(base, Number(bits), familyOf(base)));
  const addresses = [...Buffer.from(content).toString('latin1').matchAll(ADDRESS)];
  return addresses.some(
    ([, address = '', prefix = '128']) => Number(prefix) >= Number(bits) && range.check(address, familyOf(address)),
  );
}

/** Returns the arguments of create-network.sh. */
function planNetwork(network: ComposeProject['networks'][number], files: readonly ConfigFile[]): string[] {
  const subnets = network.subnets.filter((subnet) => /^[\da-f.:]+\/\d+$/iu.test(subnet));
  const options = [
    ...(subnets.some((subnet) => subnet.includes(':')) ? ['--ipv6'] : []),
    ...subnets.map((subnet) => `--subnet=${subnet}`),
    ...(network.create_options ?? []).filter(isNetworkOption),
  ];
  // Before Docker 27, the engine has no pool from which to assign an IPv6 subnet.
  const withoutIpv4 = options.filter((option) => !/^--(?:subnet|gateway|ip-range)=[\d./]+$/u.test(option));
  const user = files.find((file) => subnets.some((subnet) => usesSubnet(file, subnet)));
  return [network.name, options.join(' '), withoutIpv4.join(' '), subnets.join(', '), user?.path ?? ''];
}

export async function createNetworks(context: RebuildContext): Promise<void> {
  const { host, snapshot, open, print } = context;
  const external = projectOf(snapshot()).networks.filter(({ is_external }) => is_external);
  if (external.length === 0) return;
  await context.begin('Create missing external networks');
  const { files } = await open();
  const input = nulSeparated(external.flatMap((network) => planNetwork(network, files)));
  const command = forEachInput(5, withEngine(snapshot(), CREATE_NETWORK));
  const { ok, stdout, error } = await inTurn(context, 'networks', () => host.try(command, input));
  for (const line of nonEmptyLines(stdout)) print(line);
  if (!ok) throw new RebuildProblem(error);
}

/** A container from `docker run` can be on the default network and on others too, which Compose cannot express. */
export async function connectDefaultBridge({ host, snapshot }: RebuildContext): Promise<void> {
  const { engine, origin, project, networks } = projectOf(snapshot());
  if (engine === 'docker' && origin === 'container' && networks.some(({ name }) => name === DEFAULT_BRIDGE))
    await host.runWith('Connect the container to the default network', CONNECT_BRIDGE, [project]);
}

/** The systems behind one proxy are rebuilt in parallel. */
const takeTurn = createTurns();

/**
 * Gets an nginx container running while some of its upstreams have not been rebuilt, and reloads it after each one.
 * A failure is only a warning, because the health check and the comparison judge the result.
 */
export async function resolveUpstreams(context: RebuildContext): Promise<void> {
  const { host, snapshot, store, isLive, print, signal } = context;
  const proxies = [snapshot(), ...findProxySnapshots(store, snapshot())].flatMap(({ links }) => links?.proxies ?? []);
  const command = withAllInput(script(withEngine(snapshot(), RESOLVE_UPSTREAMS)));
  for (const { at, static_upstreams: all } of proxies) {
    // A name with a dot comes from DNS, which only a rehearsal lacks.
    const names = all.filter((name) => /^\w[\w.-]*$/u.test(name) && !(isLive && name.includes('.')));
    if (!('container' in at) || names.length === 0) continue;
    await context.begin('Reload the shared nginx that names the containers of other systems');
    const input = nulSeparated([at.project, at.service, at.container, names.join(' ')]);
    const { ok, error } = await takeTurn(at.container, () => host.try(command, input), signal);
    if (!ok) print(`Warning: The proxy ${at.container} was not reloaded. ${error}`);
  }
}
