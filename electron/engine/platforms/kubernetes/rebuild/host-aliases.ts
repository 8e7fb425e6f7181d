/** Points production's Service names at the rehearsal's Services, for the names that are in restored files and rows. */
import { isIP } from 'node:net';
import { listAt, textAt } from '../../../base/files/foreign-yaml.ts';
import { podSpecOf } from '../pod-spec.ts';
import { Cluster, type ClusterContext } from './cluster.ts';
import { renamedNamespaces } from './neighbours.ts';
import { type Fields, idOf, nameOf, recordsAt } from './objects.ts';

/** A headless Service has the addresses of its pods, so it only has aliases if those already run. */
function listAliases(objects: readonly Fields[], namespace: string): Fields[] {
  const alias = (ip: unknown, ...names: string[]): Fields[] => {
    const hostnames = names.flatMap((name) =>
      ['.svc.cluster.local', '.svc', ''].map((end) => `${name}.${namespace}${end}`),
    );
    return isIP(String(ip)) === 0 ? [] : [{ ip, hostnames }];
  };
  return objects.flatMap((one) => {
    if (one['kind'] === 'Service') return alias(textAt(one, 'spec', 'clusterIP'), nameOf(one));
    if (textAt(one, 'metadata', 'labels', 'service.kubernetes.io/headless') === undefined) return [];
    const service = textAt(one, 'metadata', 'labels', 'kubernetes.io/service-name') ?? '';
    return recordsAt(one, 'endpoints').flatMap((endpoint) => {
      const ofPod = listAt(endpoint, 'hostname').map((name) => `${String(name)}.${service}`);
      return alias(listAt(endpoint, 'addresses')[0], service, ...ofPod);
    });
  });
}

/** Changes the workloads in place. A database is left out, because it would restart with another address. */
export async function addHostAliases(context: ClusterContext, workloads: readonly Fields[]): Promise<void> {
  const servers = context.snapshot().database_servers.map(({ id }) => id);
  // The template of a Job or a pod cannot change in a second attempt.
  const clients = workloads.filter((one) => !servers.includes(idOf(one)) && !/^(?:job|pod)\//u.test(idOf(one)));
  if (context.isLive || clients.length === 0) return;
  const aliases: Fields[] = [];
  for (const [old, now] of renamedNamespaces(context))
    aliases.push(
      ...listAliases(await new Cluster(context).get(['services,endpointslices'], [`--namespace=${now}`]), old),
    );
  for (const spec of clients.map(podSpecOf)) {
    const byAddress = Map.groupBy([...aliases, ...recordsAt(spec, 'hostAliases')], ({ ip }) => ip);
    spec['hostAliases'] = [...byAddress].map(([ip, same]) => ({
      ip,
      hostnames: same.flatMap((one) => listAt(one, 'hostnames')),
    }));
  }
}
