/** Sends the health check to the new cluster: to its ingress address, or else through a port-forward. */
import { isIP } from 'node:net';
import { z } from 'zod';
import { TLS_PORTS } from '../../../../contract/snapshot.ts';
import { textAt } from '../../../base/files/foreign-yaml.ts';
import { parseJson } from '../../../base/platform/attempt.ts';
import { requestPage } from '../../../rebuild/health-tasks.ts';
import { type CommandResult, type Runner, type TaskContext, waitUntil } from '../../../rebuild/task.ts';
import { Cluster, type ClusterContext, namespaceOf } from './cluster.ts';
import { type Address, type Entrances, findAnswering, hasPort } from './entrances.ts';
import { readEntrances } from './new-entrances.ts';
import { recordsAt } from './objects.ts';
import { planObjects } from './planned-objects.ts';
import { findFreePort, withPortForward } from './port-forward.ts';
import { findBackend, selectRoutes, type ServicePort } from './routes.ts';
import type { PlannedObject } from './phases.ts';
import { readValue } from '../../../runbooks/system-file/rebuild/task-values.ts';

/** A cloud takes minutes to create a load balancer and publish its name. A controller reports within a minute. */
const WAIT_SECONDS = { balancer: 600, status: 90 };
const Forward = z.object({ namespace: z.string(), name: z.string(), port: z.string() });

interface Routing {
  planned: PlannedObject[];
  /** The objects that serve the URL. */
  routes: PlannedObject[];
  /** The first of their addresses that answers. */
  address: Address | undefined;
  /** The Service of their ingress controller, if it runs in the cluster. */
  controller: ServicePort | undefined;
}

async function waitForRouting(context: ClusterContext, url: URL, port: number): Promise<Routing> {
  const { clock, signal } = context;
  const planned = await planObjects(context);
  const routes = selectRoutes(namespaceOf(context.snapshot()).hosts, planned, url);
  const ids = routes.map(({ id }) => id);
  const begun = clock.uptime();
  const isDue = ({ awaited }: Entrances): boolean =>
    awaited !== null && clock.uptime() - begun < WAIT_SECONDS[awaited] * 1000;
  let entrances: Entrances[] = [];
  let address: Address | undefined;
  await waitUntil(context, WAIT_SECONDS.balancer, async () => {
    entrances = await readEntrances(context, ids, port);
    const addresses = entrances.flatMap((one) => one.addresses);
    address = await findAnswering(addresses, signal);
    if (address !== undefined || !entrances.some(isDue)) return null;
    const [first] = addresses;
    return first === undefined
      ? `${url.hostname} has no address yet.`
      : `${first.host} does not answer on port ${first.port}.`;
  });
  const [controller] = entrances.flatMap((one) => one.controller ?? []);
  return { planned, routes, address, controller };
}

/** `isProxy` is true if the Service takes the place of the URL's own port, with its TLS. */
function findService(
  context: ClusterContext,
  url: URL,
  port: number,
  { planned, routes, controller }: Routing,
): (ServicePort & { isProxy: boolean }) | null {
  const cluster = new Cluster(context);
  if (controller !== undefined) return { ...controller, isProxy: true };
  const stored = planned.flatMap(({ kind, content }) => (kind === 'Service' ? [content] : []));
  const route = routes.find(({ kind }) => kind !== 'Service');
  const backend = route === undefined ? null : findBackend(route.content, url, cluster.namespace, stored);
  if (backend !== null) return { ...backend, isProxy: false };
  const servers = context.snapshot().database_servers.flatMap((one) => one.port);
  const services = planned.filter(
    ({ kind, content }) =>
      kind === 'Service' &&
      textAt(content, 'spec', 'type') !== 'ExternalName' &&
      !servers.some((one) => hasPort(content, one)),
  );
  const same = services.find(({ content }) => hasPort(content, port));
  const other = services.find(({ name }) => url.hostname.split('.')[0] === name) ?? services[0];
  if (same !== undefined) return { namespace: cluster.namespace, name: same.name, port: String(port), isProxy: true };
  const first = textAt(recordsAt(other?.content, 'spec', 'ports')[0], 'port');
  return other === undefined || first === undefined
    ? null
    : { namespace: cluster.namespace, name: other.name, port: first, isProxy: false };
}

export const findClusterEndpoint: Runner<'cluster-endpoint'> = async (context) => {
  const url = URL.parse(context.args.url);
  if (url === null)
    return { problem: 'The address of the health check is not a URL. Correct it in the system’s settings.' };
  const health_scheme = url.protocol.slice(0, -1);
  const port = Number(url.port || (health_scheme === 'https' ? 443 : 80));
  const routing = await waitForRouting(context, url, port);
  const { address } = routing;
  if (address !== undefined) {
    const health_endpoint = `${isIP(address.host) === 6 ? `[${address.host}]` : address.host}:${address.port}`;
    return { captures: { health_endpoint, health_scheme, health_url: url.href, health_forward: '' } };
  }
  const service = findService(context, url, port, routing);
  if (service === null)
    return {
      problem: `No Ingress or Service of the namespace serves ${url.hostname}. Correct the health check in the system’s settings.`,
    };
  const { isProxy, ...forward } = service;
  if (!isProxy)
    url.protocol = TLS_PORTS.includes(Number(forward.port)) || forward.port === 'https' ? 'https:' : 'http:';
  const lost =
    health_scheme === 'https' && url.protocol === 'http:'
      ? ' That bypasses the ingress controller, so TLS is not tested.'
      : '';
  context.print(
    `This laptop reaches no ingress address, so the check uses a port-forward to service/${forward.name}.${lost}`,
  );
  const health_endpoint = `127.0.0.1:${await findFreePort()}`;
  return {
    captures: { health_endpoint, health_scheme, health_url: url.href, health_forward: JSON.stringify(forward) },
  };
};

export const requestClusterPage: Runner<'cluster-request'> = async (context) => {
  const forward = readValue(context.values, 'health_forward');
  const endpoint = readValue(context.values, 'health_endpoint');
  const service = Forward.safeParse(parseJson(forward)).data;
  if (service === undefined) return requestPage(context);
  const target = { ...service, id: `service/${service.name}`, localPort: Number(endpoint.replace(/.*:/u, '')) };
  const run: TaskContext['run'] = async (input): Promise<CommandResult> => {
    const outcome = await withPortForward(new Cluster(context), target, () => context.run(input));
    if ('result' in outcome) return outcome.result;
    return { ok: false, isStarted: true, hostKey: undefined, stdout: '', stderr: '', error: outcome.problem };
  };
  return requestPage({ ...context, run });
};
