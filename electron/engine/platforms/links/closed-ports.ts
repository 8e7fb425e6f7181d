/** Checks that a rebuilt system's proxy listens, where no page could be compared through it. */

import { needsOf, type Need } from '../../../contract/links.ts';
import type { ComparisonRow } from '../../../contract/production-comparison.ts';
import type { Deployment } from '../../../contract/snapshot.ts';
import { different } from '../../comparison/rows.ts';
import { portOfUrl } from '../../snapshots/links/proxy-ports.ts';
import { parseNeighbours, isRunning } from './neighbours.ts';

export const portsOfProxy = ({ routes, ports }: Need): number[] => [
  ...new Set([
    ...routes.map(({ url }) => portOfUrl(new URL(url))),
    ...ports.filter((port) => port === 80 || port === 443),
  ]),
];

/** @param listNeighbours Returns the rebuilt host's answer to `neighbours`. */
export async function findClosedPorts(
  deployment: Deployment,
  rows: readonly ComparisonRow[],
  listNeighbours: () => Promise<string>,
): Promise<ComparisonRow[]> {
  const judged = rows.flatMap(({ item, result }) => (result === 'matches' || result === 'different' ? item : []));
  const proxies = needsOf(deployment).filter(
    ({ kind, found_by: foundBy, routes }) =>
      kind === 'proxy' && foundBy !== 'port' && !routes.some(({ url }) => judged.includes(url)),
  );
  if (proxies.length === 0) return [];
  const running = parseNeighbours(await listNeighbours(), []).filter(isRunning);
  const open = running.flatMap(({ ports }) => ports.map(({ port }) => port));
  return proxies.flatMap((need) =>
    portsOfProxy(need)
      .filter((port) => !open.includes(port))
      .map((port) =>
        different(
          { part: 'sites', item: `Port ${port} of the proxy ${need.name}`, production: 'Open', found: 'Closed' },
          { identity: [need.name, String(port), 'closed'], effect: 'not-ready' },
        ),
      ),
  );
}
