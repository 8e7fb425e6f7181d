/** Probes whether the system still runs in the old cluster. */
import type { OldSiteProbe } from '../../../../contract/rebuild.ts';
import { listSome } from '../../../backups/contents/list-some.ts';
import { textAt } from '../../../base/files/foreign-yaml.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import { fillTemplate } from '../../../base/shell/template.ts';
import { answers, unknownState } from '../../../rebuild/old-site.ts';
import type { ProbeRequest } from '../../../rebuild/platform.ts';
import { Cluster, namespaceOf } from './cluster.ts';
import { type Fields, idOf } from './objects.ts';
import { podsOf } from './wait-for-pods.ts';

/** Returns the cluster that the system file names. */
function openOldCluster({ system, settings, defaults, env, signal }: ProbeRequest): Cluster | null {
  const place = system.places?.[settings.on];
  if (typeof place !== 'object' || !('kubernetes' in place)) return null;
  const fill = (text = ''): string => fillTemplate(text, defaults, { in: 'text' });
  const context = fill(place.kubernetes);
  const namespace = fill(place.namespace);
  const kubeconfig = fill(place.kubeconfig);
  return new Cluster({ env, signal, kube: { context, namespace, kubeconfig, kubeconfigs: kubeconfig } });
}

/** A database does nothing without its clients, and its data may be needed later. */
export function listActive({ snapshot }: Pick<ProbeRequest, 'snapshot'>, found: readonly Fields[]): string[] {
  const isScheduled = (id: string): boolean =>
    found.some((one) => one['kind'] === 'CronJob' && idOf(one) === id && textAt(one, 'spec', 'suspend') !== 'true');
  return snapshot.workloads
    .filter(({ name, role }) => role !== 'database' && (podsOf(found, name).length > 0 || isScheduled(name)))
    .map(({ name }) => name);
}

const serverOf = async (cluster: Cluster): Promise<string> =>
  (await cluster.ask(['config', 'view', '--minify', '--output=jsonpath={.clusters[0].cluster.server}'])).stdout;

export async function probeOldCluster(request: ProbeRequest): Promise<OldSiteProbe | null> {
  const { snapshot, signal } = request;
  const now = new Cluster(request);
  // The old context may be a parameter without a default.
  const old = attempt(() => openOldCluster(request));
  const runtime = namespaceOf(snapshot);
  const [newServer, newId, oldServer] = await Promise.all([serverOf(now), now.id(), old === null ? '' : serverOf(old)]);
  const wasProduction =
    runtime.cluster_id === null || newId === null ? newServer === runtime.server : newId === runtime.cluster_id;
  if (wasProduction && now.namespace === runtime.namespace) return null;
  const isTarget = oldServer === newServer && old?.namespace === now.namespace;
  const found =
    old === null || oldServer === '' || isTarget ? null : await old.tryGet(['pods,cronjobs'], ['--request-timeout=5s']);
  const active = listActive(request, found ?? []);
  if (active.length > 0)
    return {
      state: 'answers',
      text: `The old site still runs ${listSome(active)}. Scale its workloads to zero and suspend its CronJobs.`,
    };
  // The old context may have been pointed at the new cluster.
  if (found !== null && (wasProduction || oldServer !== newServer))
    return { state: 'silent', text: 'No workload of the system runs in the old namespace.' };
  const servers = [...new Set([runtime.server, oldServer])]
    .filter((one) => one !== newServer)
    .flatMap((one) => URL.parse(one) ?? []);
  const addresses = [
    ...new Set([...runtime.hosts.flatMap((one) => one.addresses), ...(snapshot.host?.ip_addresses ?? [])]),
  ];
  const probes = [
    ...servers.map(({ hostname, port }) => ({ host: hostname.replace(/^\[|\]$/gu, ''), port: Number(port || 443) })),
    ...addresses.flatMap((host) => [443, 80].map((port) => ({ host, port }))),
  ];
  const results = await Promise.all(probes.map(({ host, port }) => answers(host, port, signal)));
  const open = probes[results.indexOf(true)];
  if (open !== undefined)
    return {
      state: 'answers',
      text: `The old site still answers at ${open.host} on port ${open.port}, and its namespace cannot be read. Stop or fence it.`,
    };
  const silent = new Set(probes.filter((_, index) => results[index] === false).map(({ host }) => host));
  if (silent.size === 0) return unknownState('this laptop cannot resolve its addresses or has no route to them');
  return { state: 'silent', text: `${[...silent].join(', ')}: no answer to this laptop.` };
}
