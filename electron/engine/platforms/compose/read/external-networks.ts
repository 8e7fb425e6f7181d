/** Reads how to create the networks that a project joins, but does not define. */
import type { SnapshotGap } from '../../../../contract/snapshot.ts';
import { entriesAt, listAt, textAt, valueAt } from '../../../base/files/foreign-yaml.ts';
import { gap } from '../../../snapshots/sources/gaps.ts';
import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import { jsonOf, parseSubnets } from './inspect.ts';
import { DEFAULT_BRIDGE } from './derive/networking.ts';

export interface ExternalNetwork {
  name: string;
  subnets: string[];
  create_options: string[];
}

/** The options reach a shell unquoted, and are stored in clear. */
export const isNetworkOption = (option: string): boolean =>
  /^--(?:internal|attachable|(?:gateway|ip-range|label|opt)=[\w.:/=-]{1,300})$/u.test(option);

export async function readExternalNetwork(
  host: ProductionHost,
  name: string,
  isExcluded: (id: string) => boolean,
): Promise<{ network: ExternalNetwork; gaps: SnapshotGap[] }> {
  const answer = await host.ask('networks', [name]);
  const [inspected] = listAt(jsonOf(answer));
  // Podman prints the same fields in lower case.
  const field = (key: string): unknown => valueAt(inspected, key) ?? valueAt(inspected, key.toLowerCase());
  const driver = textAt(field('Driver')) ?? 'bridge';
  // Compose refuses to use a network of its project that lacks these, and that project may be rebuilt later.
  const labels = entriesAt(field('Labels')).filter(([key]) => /^com\.docker\.compose\.(?:project|network)$/u.test(key));
  const pools = listAt(inspected, 'IPAM', 'Config');
  const ofDriver = driver === 'bridge' ? entriesAt(field('Options')) : [];
  const options = [
    ...['Internal', 'Attachable'].filter((flag) => field(flag) === true).map((flag) => `--${flag.toLowerCase()}`),
    ...labels.map(([key, value]) => `--label=${key}=${textAt(value)}`),
    ...ofDriver.map(([key, value]) => `--opt=${key}=${textAt(value)}`),
    ...pools.map((pool) => `--gateway=${textAt(pool, 'Gateway')?.replace(/\/.*/u, '') ?? ''}`),
    ...pools.map((pool) => `--ip-range=${textAt(pool, 'IPRange') ?? ''}`),
  ];
  const isCreated = ['bridge', 'host', 'null'].includes(driver) || isExcluded(`network:${name}`);
  const text = `The network ${name} has the driver ${driver}, and a rebuild would create a bridge instead. Add a step that creates it before "install", then exclude "network:${name}".`;
  return {
    network: {
      name,
      subnets: parseSubnets(answer),
      create_options: name === DEFAULT_BRIDGE ? [] : options.filter(isNetworkOption).slice(0, 100),
    },
    gaps: isCreated ? [] : [gap('config', 'warn', text, `network:${name}`)],
  };
}
