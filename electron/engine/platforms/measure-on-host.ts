/** The measuring of a platform that runs on one host. */
import type { Deployment } from '../../contract/snapshot.ts';
import type { SnapshotSettings } from '../../contract/system.ts';
import type { Measurement } from '../baselines/measurement.ts';
import type { HostAccess, SourceFolder } from '../snapshots/sources/host-access.ts';
import type { MeasureRequest } from '../snapshots/sources/measure/request.ts';
import type { Instances } from '../snapshots/sources/measure/services/instance.ts';
import { ProductionHost } from '../snapshots/sources/production-host.ts';
import type { Subject } from '../snapshots/sources/script/read-script.ts';
import type { SourceRequest } from '../snapshots/sources/source-request.ts';
import type { PlatformMeasuring, Readers, WithReaders } from './measuring.ts';
import { describeServices, measureServices } from '../snapshots/sources/measure/services/measure-services.ts';
import { readLog } from '../snapshots/sources/measure/services/read-log.ts';
import { measureSites } from '../snapshots/sources/measure/sites/measure-sites.ts';
import { EarlyHealth } from './early-health.ts';
import { listTcpSockets, probePorts } from './probe-ports.ts';
import { CHECK_VERBS } from '../snapshots/sources/measure/databases/verbs.ts';

interface HostMeasuring<Settings extends SnapshotSettings> {
  access(folder: SourceFolder, request: SourceRequest<Settings>): HostAccess | null;
  subject(settings: Settings): Subject;
  instances(host: ProductionHost, deployment: Deployment): Promise<Instances>;
  /** Shell code for the request `health`. It runs a command in a service, so only a rebuilt host gets it. */
  healthVerb?: string;
  server?(host: ProductionHost, key: Buffer): Promise<Measurement['server']>;
  files(host: ProductionHost, request: MeasureRequest<Settings>): Promise<Measurement['files']>;
  databases(host: ProductionHost, request: MeasureRequest<Settings>): Promise<Measurement['databases']>;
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
        { ...subject, verbs: [subject.verbs, own.healthVerb ?? '', CHECK_VERBS].join('\n\n') },
        settings,
      );
    },
  };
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
    databases: (request) => own.databases(host, { ...request, settings }),
    async host({ key, site, deployment, signal }, instances) {
      const server = await own.server?.(host, key);
      if (site === 'rehearsal') return { server };
      const ofServer = server?.ports?.filter(({ protocol }) => protocol === 'tcp');
      const sockets = ofServer ?? listTcpSockets(instances ?? (await own.instances(host, deployment)));
      return { server, reachability: await probePorts(access, sockets, signal) };
    },
    log: (instance, mask) => readLog(host, instance, mask),
  };
}
