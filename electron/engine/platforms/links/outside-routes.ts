/** Finds evidence that users reach a system through something outside its server. No side effects. */

import type { Need, OutsideRoute } from '../../../contract/links.ts';
import { statedAddresses } from '../../snapshots/sources/site/host-names.ts';
import { isTls } from '../../snapshots/sources/site/web-ports.ts';
import type { Reading } from '../../snapshots/store/source.ts';
import { isTunnel } from './neighbours.ts';
import { canReach, isLocal, type ServerMap } from './server-map.ts';

export function findOutsideRoutes(server: ServerMap, reading: Reading, needs: readonly Need[]): OutsideRoute[] {
  const { workloads, certificates } = reading.deployment;
  if (workloads.every(({ role }) => role === 'database' || role === 'job')) return [];
  const proxies = needs.filter(({ kind }) => kind === 'proxy');
  const inFront = server.others.filter((other) => proxies.some(({ name }) => name === other.name));
  const entrances = [...server.own, ...inFront];
  const tunnel = server.all.filter(isTunnel).find((one) => entrances.some((entrance) => canReach(one, entrance)));
  if (tunnel !== undefined) return [{ kind: 'tunnel', name: tunnel.name }];
  const hasTls = certificates.length > 0 || server.own.some(({ ports }) => ports.some(isTls));
  const mayAddTls = ({ routes }: Need): boolean =>
    routes.length === 0 || routes.some(({ url }) => url.startsWith('https:'));
  if (hasTls || proxies.some(mayAddTls)) return [];
  const stated = statedAddresses(reading).find(
    ({ url, isCertain }) => isCertain && url.protocol === 'https:' && !isLocal(url.hostname),
  );
  return stated === undefined ? [] : [{ kind: 'https', name: stated.url.hostname.slice(0, 253) }];
}
