/** Lists what remains to be done after a rebuild on a cluster, and what changes in the system file. */
import { isIP } from 'node:net';
import { formatClusterAddress } from '../../../../contract/cluster-address.ts';
import type { SiteHandover } from '../../../../contract/rebuild.ts';
import { listSome } from '../../../backups/contents/list-some.ts';
import { addressCapture, hostParam } from '../../../runbooks/system-file/platforms/kubernetes/outside-databases.ts';
import { parseHostMap } from '../../../rebuild/addresses.ts';
import type { SiteMove, TaskContext } from '../../../rebuild/task.ts';
import { quietDatabases } from './archiving.ts';
import { Cluster, namespaceOf } from './cluster.ts';
import { findEntrance, findLoadBalancer, matchesHost } from './entrances.ts';
import { registryOf, renamedRegistries } from './images.ts';
import { listKeptObjects } from './kept-objects.ts';
import { outsideDatabasesOf } from './outside-servers.ts';
import { listPaused } from './paused.ts';
import {
  classMapOf,
  inPhase,
  LOGIN_SECRET,
  type PlannedObject,
  planObjects,
  pullsWithLogin,
} from './planned-objects.ts';

const typeOf = (address: string): SiteHandover['dns'][number]['type'] =>
  isIP(address) === 6 ? 'AAAA' : address === '' || isIP(address) === 4 ? 'A' : 'CNAME';

async function listDnsRecords(context: TaskContext): Promise<SiteHandover['dns']> {
  const cluster = new Cluster(context);
  const snapshot = context.snapshot();
  const { hosts } = namespaceOf(snapshot);
  const found = new Map<string, string>();
  for (const id of new Set(hosts.map(({ object }) => object)))
    found.set(id, (await findEntrance(cluster, id))?.address ?? '');
  const all = hosts.map(({ name, object, addresses }) => ({ name, addresses, now: found.get(object) ?? '' }));
  const url = URL.parse(context.values['health_url'] ?? '');
  if (url !== null && isIP(url.hostname) === 0 && !hosts.some(({ name }) => matchesHost(name, url.hostname))) {
    const balancer = await findLoadBalancer(
      cluster,
      Number(url.port || (context.values['health_scheme'] === 'https' ? 443 : 80)),
    );
    all.push({
      name: url.hostname,
      addresses: snapshot.host?.ip_addresses.slice(0, 1) ?? [],
      now: balancer?.address ?? '',
    });
  }
  // Several objects can have the same host name, and the last one in a map wins.
  const assignedLast = all.toSorted((a, b) => Number(a.now !== '') - Number(b.now !== ''));
  return [...new Map(assignedLast.map((one) => [one.name, one])).values()]
    .filter(({ addresses, now }) => !addresses.includes(now))
    .flatMap(({ name, addresses, now }) => {
      const type = typeOf(now || (addresses[0] ?? ''));
      // A forgotten record of another type keeps sending clients to the old site.
      const [same, others] = [true, false].map((wanted) =>
        addresses.filter((one) => (typeOf(one) === type) === wanted),
      );
      return [
        { name, type, old: same?.join(', ') ?? '', new: now },
        ...(others ?? []).map((old) => ({ name, type: typeOf(old), old, new: '' })),
      ];
    });
}

function listActionItems(context: TaskContext, planned: readonly PlannedObject[]): string[] {
  const { values } = context;
  const { releases, gitops } = namespaceOf(context.snapshot());
  const addresses = Object.entries(parseHostMap(values['address_map'] ?? '') ?? {}).filter(([old, now]) => old !== now);
  const replaced = [...classMapOf(context, 'storage'), ...classMapOf(context, 'ingress'), ...addresses].map((pair) =>
    pair.join(' → '),
  );
  const next = releases.length > 0 ? 'helm upgrade' : 'deployment';
  const isUntested = values['health_scheme'] === 'https' && values['health_url']?.startsWith('http:') === true;
  return [
    ...(isUntested ? ['Test TLS on the new site: the health check bypassed the ingress controller'] : []),
    ...(renamedRegistries(context).length === 0
      ? []
      : [
          `Point the next ${next} at the new registry: images from ${listSome(renamedRegistries(context))} were renamed to ${registryOf(context).address}/PATH@DIGEST`,
        ]),
    ...(pullsWithLogin(context)
      ? [`Replace this laptop's registry login in the Secret ${LOGIN_SECRET} with a read-only one`]
      : []),
    ...(replaced.length === 0
      ? []
      : [`Update your values and manifests before the next ${next}: ${listSome(replaced)}`]),
    ...(releases.length === 0
      ? []
      : ['Review what is paused before the next helm upgrade, which runs the hooks and can release it']),
    ...gitops.filter(({ id }) => id === null).map(({ name }) => `Point ${name} at the new cluster, and resume it last`),
    ...inPhase(planned, 'database').map(({ id }) => `Turn on backups of ${id}, with a new server name or location`),
  ].map((title) => title.slice(0, 200));
}

export async function handOverCluster(context: TaskContext): Promise<SiteHandover> {
  const { store, system, clock } = context;
  // The cutover comes next, and the run may end before it updates the system file.
  if (context.isLive) store.recordRebuilt(system.system, clock.now(), await new Cluster(context).id());
  const planned = await planObjects(context);
  const paused = listPaused(context, planned, quietDatabases(context, planned));
  const kept = await listKeptObjects(context);
  return { dns: await listDnsRecords(context), paused, kept, action_items: listActionItems(context, planned) };
}

export async function moveCluster(context: TaskContext): Promise<SiteMove | string> {
  const { args, values, defaults, settings } = context;
  const { context: name = '', namespace = '', kubeconfig = '' } = args;
  const runtime = namespaceOf(context.snapshot());
  const ofDatabases = outsideDatabasesOf(context).flatMap(({ holder, field, login }) => {
    const host = values[addressCapture(holder)];
    return host === undefined || host === defaults[hostParam(holder)]
      ? []
      : { path: ['places', holder, field], value: `${login}${host}` };
  });
  const isSame =
    name === runtime.context &&
    namespace === runtime.namespace &&
    (await new Cluster(context).id()) === runtime.cluster_id;
  if (isSame && ofDatabases.length === 0) return 'The address is unchanged.';
  const at = (field: string): string[] => ['places', settings.on, field];
  const fields = [
    { path: at('kubernetes'), value: name },
    { path: at('namespace'), value: namespace },
    { path: at('kubeconfig'), value: kubeconfig, isDefault: kubeconfig === '' },
    { path: ['snapshot', 'kubernetes'], value: namespace },
    ...ofDatabases,
  ];
  return { address: formatClusterAddress(name, namespace), fields };
}
