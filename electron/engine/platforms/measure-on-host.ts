/** The measuring of a platform that runs on one host. */
import type { Deployment } from '../../contract/snapshot.ts';
import type { SnapshotSettings } from '../../contract/system.ts';
import type { Measurement } from '../comparison/measurement.ts';
import { type HostAccess, type SourceFolder, sshLoginOf } from '../snapshots/sources/host-access.ts';
import type { MeasureRequest } from '../snapshots/sources/measure/request.ts';
import type { Instances } from '../snapshots/sources/measure/services/instance.ts';
import { ProductionHost } from '../snapshots/sources/production-host.ts';
import type { Subject } from '../snapshots/sources/script/read-script.ts';
import type { SourceRequest } from '../snapshots/sources/source-request.ts';
import { describeServices, measureServices } from '../snapshots/sources/measure/services/measure-services.ts';
import { readLog } from '../snapshots/sources/measure/services/read-log.ts';
import { measureSites } from '../snapshots/sources/measure/sites/measure-sites.ts';
import { CHECK_VERBS } from '../snapshots/sources/measure/databases/verbs.ts';
import { findSshRoute } from '../base/tool/ssh/ssh-route.ts';
import type { HostPort, MeasuredServer, Reachability } from '../comparison/host/measured.ts';
import { answers } from '../rebuild/old-site.ts';
import { isLoopback, type SocketAddress } from '../base/platform/socket-address.ts';
import type { PlatformMeasuring, Readers, WithReaders } from './measuring.ts';
import { EarlyHealth } from './early-health.ts';
import type { DatabaseAccess } from '../snapshots/sources/measure/databases/measure-databases.ts';
import { readHostFacts } from '../snapshots/sources/host-facts.ts';

interface HostMeasuring<Settings extends SnapshotSettings> {
  access(folder: SourceFolder, request: SourceRequest<Settings>): HostAccess | null;
  subject(settings: Settings): Subject;
  instances(host: ProductionHost, deployment: Deployment): Promise<Instances>;
  /** Shell code for the requests that run a command of the system, such as `health`. Only a rebuilt host gets it. */
  rebuiltVerbs?: string;
  server?(host: ProductionHost, request: MeasureRequest): Promise<Measurement['server']>;
  files(host: ProductionHost, request: MeasureRequest<Settings>): Promise<Measurement['files']>;
  /** Returns null if the system has none. */
  databases(host: ProductionHost, deployment: Deployment): Promise<DatabaseAccess | null>;
}

export function measureOnHost<Settings extends SnapshotSettings>(
  own: HostMeasuring<Settings>,
): PlatformMeasuring<Settings> {
  function connect(access: HostAccess, subject: Subject, settings: Settings): WithReaders {
    return (signal, work) =>
      ProductionHost.use(access, subject, signal, (host) => work(readersOf(host, access, own, settings)));
  }
  return {
    subject: (settings) => own.subject(settings),
    production(folder, request, isAdding) {
      const access = own.access(folder, request);
      if (access === null) return null;
      const login = isAdding ? { ...access, identity: undefined } : access;
      return connect(login, own.subject(request.settings), request.settings);
    },
    rebuilt({ access, settings }) {
      if (access === null) throw new Error('the step compare has no command for its host');
      const subject = own.subject(settings);
      return connect(
        access,
        { ...subject, verbs: [subject.verbs, own.rebuiltVerbs ?? '', CHECK_VERBS].join('\n\n') },
        settings,
      );
    },
  };
}

// Finds out which of a system's listening ports answer from this laptop. It connects to no other port, and sends nothing.

const MAX_PORTS = 1_000;
const AT_ONCE = 100;

function listTcpSockets(instances: Instances): SocketAddress[] {
  if ('unmeasured' in instances) return [];
  return instances.flatMap<SocketAddress>(({ addresses, listeners, published }) =>
    addresses === null ? (listeners ?? []).filter(({ protocol }) => protocol === 'tcp') : published,
  );
}

async function probe(host: string, ports: readonly number[], signal: AbortSignal): Promise<Reachability> {
  if (ports.length > MAX_PORTS) return { unmeasured: `it listens on more than ${MAX_PORTS} ports` };
  const results: (boolean | null)[] = [];
  while (results.length < ports.length) {
    const batch = ports.slice(results.length, results.length + AT_ONCE);
    results.push(...(await Promise.all(batch.map((port) => answers(host, port, signal)))));
    signal.throwIfAborted();
  }
  if (results.includes(null)) return { unmeasured: 'this laptop has no route to it' };
  return {
    open: ports.filter((_, index) => results[index] === true),
    closed: ports.filter((_, index) => results[index] === false),
  };
}

/** Returns undefined if there is nothing to probe. */
async function probePorts(
  access: HostAccess,
  sockets: readonly SocketAddress[],
  signal: AbortSignal,
): Promise<Reachability | undefined> {
  const exposed = new Set(sockets.filter(({ address }) => !isLoopback(address)).map(({ port }) => port));
  const login = sshLoginOf(access);
  if (login === null || exposed.size === 0) return undefined;
  const route = await findSshRoute(login, access.folder.options.env);
  if ('obstacle' in route) return { unmeasured: route.obstacle };
  // Behind a forwarded SSH port, the other ports are the laptop's own.
  if (route.host === 'localhost' || isLoopback(route.host)) return undefined;
  // The login has shown that this port answers, and a connection without a login can get the laptop banned.
  exposed.delete(route.port);
  return probe(
    route.host,
    [...exposed].toSorted((a, b) => a - b),
    signal,
  );
}

/** systemd would start a service for a connection to such a port. */
function isDormant({ unit }: HostPort, { units }: MeasuredServer): boolean {
  const service = unit.replace(/\.socket$/u, '.service');
  return service !== unit && units?.find(({ name }) => name === service)?.state !== 'active';
}

function readersOf<Settings extends SnapshotSettings>(
  host: ProductionHost,
  access: HostAccess,
  own: HostMeasuring<Settings>,
  settings: Settings,
): Readers {
  const health = new EarlyHealth(host);
  return {
    instances: ({ deployment }) => own.instances(host, deployment),
    checkHealth: (instance) => health.check(instance),
    states: (request, instances) => describeServices(instances, request),
    services: (request, instances) => measureServices(host, request, instances),
    sites: (request, instances) => measureSites(host, request, instances),
    files: (request) => own.files(host, { ...request, settings }),
    async databases(request) {
      const { measureDatabasesWith } = await import('../snapshots/sources/measure/databases/measure-databases.ts');
      const databases = await own.databases(host, request.deployment);
      return databases === null ? [] : measureDatabasesWith(host, request, databases);
    },
    async searchDatabases(request) {
      const { searchDatabases } = await import('../snapshots/sources/measure/databases/search-databases.ts');
      const databases = await own.databases(host, request.deployment);
      return databases === null ? { found: [], incomplete: [] } : searchDatabases(host, databases, request);
    },
    addresses: async () => (await readHostFacts(host)).ip_addresses,
    async host(request, instances) {
      const { site, deployment, signal } = request;
      const server = await own.server?.(host, request);
      if (site === 'rehearsal') return { server };
      const ofServer = server?.ports?.filter((port) => port.protocol === 'tcp' && !isDormant(port, server));
      const sockets = ofServer ?? listTcpSockets(instances ?? (await own.instances(host, deployment)));
      return { server, reachability: await probePorts(access, sockets, signal) };
    },
    log: (instance, mask) => readLog(host, instance, mask),
  };
}
