/** Lists what remains to be done after a rebuild on a cluster, and what changes in the system file. */
import { isIP } from 'node:net';
import { formatClusterAddress } from '../../../../contract/cluster-address.ts';
import { NO_CLASS, type SiteHandover } from '../../../../contract/rebuild.ts';
import { listSome } from '../../../backups/contents/list-some.ts';
import { addressCapture, hostParam } from '../../../runbooks/system-file/cluster/outside-databases.ts';
import { parseHostMap } from '../../../rebuild/addresses.ts';
import { quietDatabases } from './archiving.ts';
import { Cluster, namespaceOf } from './cluster.ts';
import { type Address, findAnswering } from './entrances.ts';
import { readEntrances } from './new-entrances.ts';
import { matchesHost } from './routes.ts';
import { registryOf, renamedRegistries } from './images.ts';
import { listKeptObjects } from './kept-objects.ts';
import { outsideDatabasesOf } from './outside-servers.ts';
import { listPaused } from './paused.ts';
import { classMapOf, inPhase, LOGIN_SECRET, planObjects, pullsWithLogin } from './planned-objects.ts';
import { withHeldBack } from './held-back.ts';
import { describeUnenforced } from './webhooks.ts';
import { renamedNamespaces } from './neighbours.ts';
import type { PlannedObject } from './phases.ts';
import type { Snapshot } from '../../../../contract/snapshot.ts';
import { runningExclusion, spareName } from '../read/stale-values.ts';
import { describeFinishedJobs } from './history.ts';
import { remindOfIdentities } from './workload-identities.ts';
import type { SiteMove, RebuildContext } from '../../../rebuild/context.ts';
import { findValue, readValue } from '../../../runbooks/system-file/rebuild/rebuild-values.ts';

const typeOf = (address: string): SiteHandover['dns'][number]['type'] =>
  isIP(address) === 6 ? 'AAAA' : address === '' || isIP(address) === 4 ? 'A' : 'CNAME';

interface Site {
  name: string;
  /** Those of the old site. */
  addresses: string[];
  /** The one that users connect to. */
  port: number;
  entrance: Address | undefined;
}

async function listSites(context: RebuildContext): Promise<Site[]> {
  const snapshot = context.snapshot();
  const { hosts } = namespaceOf(snapshot);
  const find = async (ids: readonly string[], port: number): Promise<Address | undefined> => {
    const addresses = (await readEntrances(context, ids, port)).flatMap((one) => one.addresses);
    // Users may reach an address that this laptop does not.
    return (addresses.length > 1 ? await findAnswering(addresses, context.signal) : undefined) ?? addresses[0];
  };
  const sites: Site[] = [];
  for (const [id, own] of Map.groupBy(hosts, ({ object }) => object)) {
    const port = own.some(({ has_tls }) => has_tls) ? 443 : 80;
    const entrance = await find([id], port);
    sites.push(...own.map(({ name, addresses }) => ({ name, addresses, port, entrance })));
  }
  const url = URL.parse(readValue(context.values, 'health_url'));
  if (url === null || isIP(url.hostname) !== 0 || hosts.some(({ name }) => matchesHost(name, url.hostname)))
    return sites;
  const port = Number(url.port || (findValue(context.values, 'health_scheme') === 'https' ? 443 : 80));
  const addresses = snapshot.host?.ip_addresses.slice(0, 1) ?? [];
  return [...sites, { name: url.hostname, addresses, port, entrance: await find([], port) }];
}

/** A DNS record cannot name a port. */
function listForwardings(sites: readonly Site[]): string[] {
  const titles = sites.flatMap(({ port, entrance }) =>
    entrance === undefined || entrance.port === port
      ? []
      : `Forward port ${port} to the node port ${entrance.port} of ${entrance.host}: the cluster has no load balancer`,
  );
  return [...new Set(titles)];
}

function listDnsRecords(sites: readonly Site[]): SiteHandover['dns'] {
  const all = sites.map(({ name, addresses, entrance }) => ({ name, addresses, now: entrance?.host ?? '' }));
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

function describeStaleValues(snapshot: Snapshot): string[] {
  const { objects, running_values: stored = [] } = namespaceOf(snapshot);
  return objects.flatMap(({ id }) => {
    if (stored.includes(id))
      return `Copy ${id} into your manifests before you deploy: it has the values that production ran with. The others are in secret/${spareName(id)}`;
    const isDoubtful = snapshot.gaps.some(({ exclusion }) => exclusion === runningExclusion(id));
    return isDoubtful ? `Check that ${id} fits the restored data: it was changed after production's pods started` : [];
  });
}

function listActionItems(context: RebuildContext, planned: readonly PlannedObject[]): string[] {
  const { values } = context;
  const { releases, gitops } = namespaceOf(context.snapshot());
  const addresses = Object.entries(parseHostMap(readValue(values, 'address_map')) ?? {}).filter(
    ([old, now]) => old !== now,
  );
  const replaced = [...classMapOf(context, 'storage'), ...classMapOf(context, 'ingress'), ...addresses].map(
    ([old, now]) => `${old === NO_CLASS ? 'the default class' : old} → ${now}`,
  );
  const next = releases.length > 0 ? 'helm upgrade' : 'deployment';
  const isUntested =
    findValue(values, 'health_scheme') === 'https' && findValue(values, 'health_url')?.startsWith('http:') === true;
  return [
    ...describeStaleValues(context.snapshot()),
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
      : [
          `Update your values and manifests before the next ${next}, if they have the old names: ${listSome(replaced)}`,
        ]),
    ...(releases.length === 0
      ? []
      : ['Review what is paused before the next helm upgrade, which runs the hooks and can release it']),
    ...[...renamedNamespaces(context)].map(
      ([old, now]) => `Replace .${old}.svc with .${now}.svc wherever restored files or rows name it`,
    ),
    ...gitops.filter(({ id }) => id === null).map(({ name }) => `Point ${name} at the new cluster, and resume it last`),
    ...inPhase(planned, 'database').map(({ id }) => `Turn on backups of ${id}, with a new server name or location`),
  ].map((title) => title.slice(0, 200));
}

export async function handOverCluster(context: RebuildContext): Promise<SiteHandover> {
  const { store, system, clock } = context;
  // The cutover comes next, and the run may end before it updates the system file.
  if (context.isLive) store.recordRebuilt(system.system, clock.now(), await new Cluster(context).id());
  const planned = await withHeldBack(context, await planObjects(context));
  const paused = await listPaused(context, planned, quietDatabases(context, planned));
  const kept = await listKeptObjects(context);
  const sites = await listSites(context);
  const action_items = [
    ...listForwardings(sites),
    ...listActionItems(context, planned),
    ...(await remindOfIdentities(new Cluster(context), namespaceOf(context.snapshot()))),
    ...(await describeFinishedJobs(context)),
    ...(await describeUnenforced(context, planned)),
  ];
  return { dns: listDnsRecords(sites), paused, kept, action_items };
}

export async function moveCluster(context: RebuildContext): Promise<SiteMove | string> {
  const { kube, values, defaults, settings } = context;
  const { context: name, namespace, kubeconfig = '' } = kube;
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
