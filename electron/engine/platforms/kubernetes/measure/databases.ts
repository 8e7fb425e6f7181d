/** Measures the database servers of a namespace in their own containers, and the database files in its claims. */
import { posix } from 'node:path';
import type { DatabaseServer, DataItem, Deployment } from '../../../../contract/snapshot.ts';
import { textAt } from '../../../base/files/foreign-yaml.ts';
import { type MeasuredDatabases, unmeasuredDatabase } from '../../../comparison/databases/measured.ts';
import { engineOfServer } from '../../../databases/registry.ts';
import {
  type DatabaseSource,
  measureDatabasesFrom,
  type Obstacle,
} from '../../../snapshots/sources/measure/databases/measure-databases.ts';
import type { MeasureRequest } from '../../../snapshots/sources/measure/request.ts';
import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import { takesDeclarations } from '../../../snapshots/store/declared-databases.ts';
import { serviceOfPrimary } from '../planning.ts';
import { mainContainersOf } from '../pod-spec.ts';
import { selects, textsAt } from '../read/live-objects.ts';
import { idOf, isPodOf, nameOf } from '../rebuild/objects.ts';
import { isRunning } from '../rebuild/wait-for-pods.ts';
import { openClaim, pathInContainer, shows } from './claim-views.ts';
import type { Running } from './namespace.ts';
import type { Shells } from './pod-shells.ts';

const NOT_LISTED = 'Its server did not list its databases. Allow the administrator to log in inside the pod.';
const NOT_FOUND = 'The settings name it, but it was not found in a pod. If it is not used, exclude it.';

interface ServerShell {
  host: ProductionHost;
  /** The container's arguments, one a line. They can contain the password. */
  command: string;
}

async function enterServer(
  shells: Shells,
  { pods, services }: Running,
  { workloads }: Deployment,
  server: DatabaseServer,
): Promise<ServerShell | Obstacle> {
  if (server.placement === 'outside')
    return { reason: 'Its server is outside the cluster, so only a health check can show that it has its data.' };
  const primary = services.find((service) => idOf(service) === serviceOfPrimary(server)) ?? {};
  const pod = pods
    .filter(isRunning)
    .find((one) => (server.placement === 'operator' ? selects(primary, one) : isPodOf(one, server.id)));
  if (pod === undefined) return { reason: 'No running pod of its server was found.' };
  const sidecars = workloads.find(({ name }) => name === server.id)?.other_images ?? [];
  const spec = mainContainersOf(pod).find(({ name }) => !sidecars.some(({ container }) => container === name));
  const host = await shells.open(nameOf(pod), textAt(spec, 'name') ?? '');
  if ('reason' in host) return host;
  return { host, command: [...textsAt(spec, 'command'), ...textsAt(spec, 'args')].join('\n') };
}

/** Returns null if the server did not list its databases. */
async function listDatabases({ host }: ServerShell, server: DatabaseServer): Promise<DataItem[] | null> {
  const { status, stdout } = await host.ask('read_server', [server.engine]);
  return status === 0 ? (engineOfServer(server).server.parse(server.id, stdout.toString())?.data ?? null) : null;
}

/** In production, this includes the databases that the snapshot lacks because no setting names them. */
export async function measureDatabases(
  shells: Shells,
  running: Running,
  request: MeasureRequest,
): Promise<MeasuredDatabases> {
  const { deployment, settings, site } = request;
  const data = [...deployment.data];
  const isNew = ({ id }: DataItem): boolean =>
    !data.some((item) => item.id === id) && !Object.hasOwn(settings.exclude ?? {}, id);
  const entered = new Map<DatabaseServer, ServerShell | Obstacle>();
  for (const server of deployment.database_servers) {
    const shell = await enterServer(shells, running, deployment, server);
    const needsList = site === 'production' && takesDeclarations(server) && !('reason' in shell);
    const listed = needsList ? await listDatabases(shell, server) : [];
    data.push(...(listed ?? []).filter(isNew));
    entered.set(server, listed === null ? { reason: NOT_LISTED } : shell);
  }
  const source: DatabaseSource = {
    async ask(server, engine, databases, limits) {
      const shell = entered.get(server) ?? null;
      if (shell === null || 'reason' in shell) return shell;
      return shell.host.ask('measure_server', [engine, shell.command, ...databases], limits);
    },
    async findFile({ name }, path) {
      const views = await openClaim(shells, running.pods, name);
      if ('reason' in views) return views;
      const whole = views.find((view) => shows(view, path));
      if (whole !== undefined) return { host: whole.host, path: pathInContainer(whole, path) };
      // The snapshot does not record a subPath, so the file's path then starts at the mount.
      const [only, other] = views;
      if (only === undefined || other !== undefined) return { reason: 'Its claim is mounted with several subPaths.' };
      return { host: only.host, path: posix.join(only.target, path) };
    },
  };
  const measured = await measureDatabasesFrom({ ...request, deployment: { ...deployment, data } }, source);
  if (site !== 'production') return measured;
  const absent = data.filter(({ id, kind }) => kind === 'database' && !measured.some(({ item }) => item === id));
  return [...measured, ...absent.map((item) => unmeasuredDatabase(item, NOT_FOUND))];
}
