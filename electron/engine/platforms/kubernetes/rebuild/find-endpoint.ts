/** Finds where the health check reaches the new cluster: at its ingress address, or else through a port-forward. */
import { TLS_PORTS } from '../../../../contract/snapshot.ts';
import { textAt } from '../../../base/files/foreign-yaml.ts';
import { Cluster, namespaceOf } from './cluster.ts';
import { type Address, type Entrances, findAnswering, hasPort } from './entrances.ts';
import { readEntrances } from './new-entrances.ts';
import { recordsAt } from './objects.ts';
import { planObjects } from './planned-objects.ts';
import { findFreePort, withPortForward } from './port-forward.ts';
import { findBackend, selectRoutes, type ServicePort } from './routes.ts';
import type { PlannedObject } from './phases.ts';
import { formatHostPort } from '../../../../contract/links.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';
import { RebuildProblem } from '../../../rebuild/host.ts';
import type { Endpoint } from '../../../rebuild/request-page.ts';
import { waitUntil } from '../../../rebuild/wait-until.ts';
import { portOfUrl } from '../../../snapshots/links/proxy-ports.ts';

/** A cloud takes minutes to create a load balancer and publish its name. A controller reports within a minute. */
const WAIT_SECONDS = { balancer: 600, status: 90 };

interface Routing {
  planned: PlannedObject[];
  /** The objects that serve the URL. */
  routes: PlannedObject[];
  /** The first of their addresses that answers. */
  address: Address | undefined;
  /** The Service of their ingress controller, if it runs in the cluster. */
  controller: ServicePort | undefined;
}

async function waitForRouting(context: RebuildContext, url: URL, port: number): Promise<Routing> {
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
  context: RebuildContext,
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

export async function findClusterEndpoint(context: RebuildContext, given: URL): Promise<Endpoint> {
  const url = new URL(given);
  const port = portOfUrl(url);
  const routing = await waitForRouting(context, url, port);
  if (routing.address !== undefined) return { address: formatHostPort(routing.address), url: url.href };
  const found = findService(context, url, port, routing);
  if (found === null)
    throw new RebuildProblem(
      `No Ingress or Service of the namespace serves ${url.hostname}. Correct the health check in the system’s settings.`,
    );
  const { isProxy, ...service } = found;
  if (!isProxy)
    url.protocol = TLS_PORTS.includes(Number(service.port)) || service.port === 'https' ? 'https:' : 'http:';
  const lost =
    given.protocol === 'https:' && url.protocol === 'http:'
      ? ' That bypasses the ingress controller, so TLS is not tested.'
      : '';
  context.print(
    `This laptop reaches no ingress address, so the check uses a port-forward to service/${service.name}.${lost}`,
  );
  const forward = { ...service, id: `service/${service.name}`, localPort: await findFreePort() };
  return {
    address: `127.0.0.1:${forward.localPort}`,
    url: url.href,
    async during(request) {
      const outcome = await withPortForward(new Cluster(context), forward, request);
      if ('result' in outcome) return outcome.result;
      return { ok: false, isStarted: true, stdout: '', stderr: '', error: outcome.problem };
    },
  };
}
