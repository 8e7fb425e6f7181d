/** Reads which DNS servers a server asks. */
import { isIP } from 'node:net';
import { type Resolver, RESOLVER_FILE } from '../../../../contract/links.ts';
import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import { withinLimits } from '../../links/merge-needs.ts';

/** systemd-resolved answers at these addresses, and lists the servers behind them in a file of its own. */
const STUBS = ['127.0.0.53', '127.0.0.54'];
const UPSTREAM_FILE = '/run/systemd/resolve/resolv.conf';

export function parseResolver(text: string): Resolver {
  const lines = text.split('\n').map((line) =>
    line
      .replace(/[#;].*/u, '')
      .trim()
      .split(/\s+/u),
  );
  const valuesOf = (...keys: string[]): string[][] =>
    lines.filter(([key = '']) => keys.includes(key)).map((words) => words.slice(1));
  const servers = valuesOf('nameserver').map(([address = '']) => address);
  // The last of these lines counts.
  const search = valuesOf('search', 'domain').at(-1) ?? [];
  return {
    servers: withinLimits(servers.filter((address) => isIP(address) !== 0)),
    search: withinLimits(search.filter((domain) => /^\w[\w.-]*$/u.test(domain))),
  };
}

export async function readResolver(host: ProductionHost): Promise<Resolver> {
  const read = async (path: string): Promise<Resolver> =>
    parseResolver((await host.ask('read', [path])).stdout.toString());
  const first = await read(RESOLVER_FILE);
  return first.servers.some((address) => STUBS.includes(address)) ? read(UPSTREAM_FILE) : first;
}
