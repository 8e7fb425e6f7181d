/** Reads the entrances of a rebuilt namespace. */
import { Cluster, namespaceOf } from './cluster.ts';
import { type Entrances, findEntrances, hasPort, isExposed, listSurroundings } from './entrances.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';

/** @param ids The routes. Without any, users connect to a Service of the namespace itself. */
export async function readEntrances(
  context: RebuildContext,
  ids: readonly string[],
  port: number,
): Promise<Entrances[]> {
  const cluster = new Cluster(context);
  const found = await Promise.all((ids.length === 0 ? ['services'] : ids).map((id) => cluster.tryGet([id])));
  const routes = found
    .flatMap((objects) => objects ?? [])
    .filter((one) => one['kind'] !== 'Service' || (isExposed(one) && hasPort(one, port)));
  if (routes.length === 0) return [];
  const all = await listSurroundings(cluster, routes);
  const stale = namespaceOf(context.snapshot()).hosts.flatMap(({ addresses }) => addresses);
  return routes.map((route) => findEntrances(route, all, port, stale));
}
