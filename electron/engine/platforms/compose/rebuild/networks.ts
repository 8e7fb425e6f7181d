/** Creates the external networks of a project. */
import { BlockList, isIP } from 'node:net';
import type { ComposeProject } from '../../../../contract/snapshot.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import { nulSeparated, type RebuildTask, resultOf } from '../../../rebuild/task.ts';
import type { ConfigFile } from '../../../snapshots/store/source.ts';
import { DEFAULT_BRIDGE } from '../read/derive/networking.ts';
import { isNetworkOption } from '../read/external-networks.ts';
import { projectOf } from './project.ts';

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

export const createNetworks: RebuildTask = async ({ snapshot, open, run, print }) => {
  const external = projectOf(snapshot()).networks.filter(({ is_external }) => is_external);
  if (external.length === 0) return {};
  const { files } = await open();
  const result = await run(nulSeparated(external.flatMap((network) => planNetwork(network, files))));
  for (const line of result.stdout.split('\n').filter(Boolean)) print(line);
  return resultOf(result);
};

export const connectDefaultBridge: RebuildTask = async ({ snapshot, run }) => {
  const { project, networks } = projectOf(snapshot());
  const isNeeded = networks.some(({ name }) => name === DEFAULT_BRIDGE);
  return isNeeded ? resultOf(await run(nulSeparated([project]))) : {};
};
