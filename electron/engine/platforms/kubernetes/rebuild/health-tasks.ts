/** Sends the health check to the new cluster: to its ingress address, or else through a port-forward. */
import { once } from 'node:events';
import { createServer, isIP } from 'node:net';
import { z } from 'zod';
import { TLS_PORTS } from '../../../../contract/snapshot.ts';
import { textAt } from '../../../base/files/foreign-yaml.ts';
import { parseJson } from '../../../base/platform/attempt.ts';
import { startHeld } from '../../../base/tool/start-attached.ts';
import { requestPage } from '../../../rebuild/health-tasks.ts';
import { answers } from '../../../rebuild/old-site.ts';
import { type CommandResult, type RebuildTask, type TaskContext, waitUntil } from '../../../rebuild/task.ts';
import { Cluster, namespaceOf } from './cluster.ts';
import {
  type Entrance,
  findBackend,
  findController,
  findEntrance,
  findLoadBalancer,
  hasPort,
  selectRoutes,
  type ServicePort,
} from './entrances.ts';
import { type Fields, nameOf, recordsAt } from './objects.ts';
import { type PlannedObject, planObjects } from './planned-objects.ts';

/** A cloud takes minutes to create a load balancer and publish its name. Without one, an address comes at once or never. */
const ADDRESS_SECONDS = { withBalancer: 600, without: 90 };
const FORWARD_MS = 30_000;
/** Ends the program when stdin closes, which also happens if this process is killed. */
const UNTIL_INPUT_ENDS = 'exec 3<&0; "$@" & p=$!; { cat <&3 >/dev/null; kill $p; } >/dev/null 2>&1 & wait $p';

const Forward = z.object({ namespace: z.string(), name: z.string(), port: z.string() });

interface Routing {
  planned: PlannedObject[];
  /** The objects that serve the URL. */
  routes: PlannedObject[];
  /** The Service of their ingress controller, if it runs in the cluster. */
  controller: Fields | null;
}

async function findFreePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  await once(server.close(), 'close');
  return typeof address === 'object' && address !== null ? address.port : 0;
}

/** Returns the first address that answers, or null. */
async function waitForAddress(
  context: TaskContext,
  { routes, controller }: Routing,
  port: number,
): Promise<string | null> {
  const cluster = new Cluster(context);
  const look = (): Promise<(Entrance | null)[]> =>
    Promise.all(
      routes.length === 0 ? [findLoadBalancer(cluster, port)] : routes.map(({ id }) => findEntrance(cluster, id)),
    );
  const mayGetBalancer = controller === null || textAt(controller, 'spec', 'type') === 'LoadBalancer';
  let answering: string | null = null;
  await waitUntil(context, ADDRESS_SECONDS[mayGetBalancer ? 'withBalancer' : 'without'], async () => {
    const reasons: string[] = [];
    for (const { object, address } of (await look()).filter((one) => one !== null)) {
      if (address !== null && (await answers(address, port, context.signal)) === true) {
        answering = address;
        return null;
      }
      reasons.push(
        address === null ? `${nameOf(object)} has no address yet.` : `${address} does not answer on port ${port}.`,
      );
    }
    return reasons[0] ?? null;
  });
  return answering;
}

async function findRouting(context: TaskContext, url: URL, port: number): Promise<Routing> {
  const planned = await planObjects(context);
  const routes = selectRoutes(namespaceOf(context.snapshot()).hosts, planned, url);
  const ingress = context.isLive ? routes.find(({ kind }) => kind === 'Ingress') : undefined;
  const controller = ingress === undefined ? null : await findController(new Cluster(context), ingress.content, port);
  return { planned, routes, controller };
}

/** `isProxy` is true if the Service takes the place of the URL's own port, with its TLS. */
function findService(
  context: TaskContext,
  url: URL,
  port: number,
  { planned, routes, controller }: Routing,
): (ServicePort & { isProxy: boolean }) | null {
  const cluster = new Cluster(context);
  if (controller !== null) {
    const namespace = textAt(controller, 'metadata', 'namespace') ?? '';
    return { namespace, name: nameOf(controller), port: String(port), isProxy: true };
  }
  const route = routes.find(({ kind }) => kind !== 'Service');
  const backend = route === undefined ? null : findBackend(route.content, url, cluster.namespace);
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

export const findClusterEndpoint: RebuildTask = async (context) => {
  const url = URL.parse(context.args['url'] ?? '');
  if (url === null) return { problem: 'The address of the health check is not a URL. Correct it in the system file.' };
  const health_scheme = url.protocol.slice(0, -1);
  const port = Number(url.port || (health_scheme === 'https' ? 443 : 80));
  const routing = await findRouting(context, url, port);
  const address = context.isLive ? await waitForAddress(context, routing, port) : null;
  if (address !== null) {
    const health_endpoint = `${isIP(address) === 6 ? `[${address}]` : address}:${port}`;
    return { captures: { health_endpoint, health_scheme, health_url: url.href, health_forward: '' } };
  }
  const service = findService(context, url, port, routing);
  if (service === null)
    return {
      problem: `No Ingress or Service of the namespace serves ${url.hostname}. Correct the health check in the system file.`,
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

/** A port-forward ends with its pod or after a refused connection, so each request gets its own. */
export const requestClusterPage: RebuildTask = async (context) => {
  const { health_forward: forward = '', health_endpoint: endpoint = '' } = context.values;
  const service = Forward.safeParse(parseJson(forward)).data;
  if (service === undefined) return requestPage(context);
  const cluster = new Cluster(context);
  const ports = `${endpoint.replace(/.*:/u, '')}:${service.port}`;
  const argv = cluster.argv([
    'port-forward',
    `--namespace=${service.namespace}`,
    '--address=127.0.0.1',
    `service/${service.name}`,
    ports,
  ]);
  const run: TaskContext['run'] = async (input): Promise<CommandResult> => {
    const listening = Promise.withResolvers<boolean>();
    let output = '';
    const { ended, release } = startHeld(['sh', '-c', UNTIL_INPUT_ENDS, 'sh', ...argv], cluster.laptop.env, (text) => {
      output = `${output}${text}`.slice(-600);
      // Until then, another program could have the port.
      if (output.includes(`from ${endpoint}`)) listening.resolve(true);
    });
    const timer = setTimeout(() => listening.resolve(false), FORWARD_MS);
    try {
      if (await Promise.race([listening.promise, ended.then(() => false)])) return await context.run(input);
      return {
        ok: false,
        isStarted: true,
        hostKey: undefined,
        stdout: '',
        stderr: '',
        error: `The port-forward failed. ${output.trim()}`,
      };
    } finally {
      clearTimeout(timer);
      release();
      await ended;
    }
  };
  return requestPage({ ...context, run });
};
