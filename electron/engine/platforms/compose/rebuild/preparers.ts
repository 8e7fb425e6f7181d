/** Finds the services that run a database's image once on its volume, for example to set the owner. */
import { pausedServices } from '../../../rebuild/paused-workloads.ts';
import { engineOfServer, needsDumps } from '../../../databases/registry.ts';
import { serviceImages } from './images.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';
import { loadedServers } from '../../../rebuild/database-servers.ts';

/** A server may wait for such a service without declaring that. A job is never one, because it could restore or back up. */
export function listPreparers(context: RebuildContext): string[] {
  const snapshot = context.snapshot();
  const { workloads, data } = snapshot;
  const paused = pausedServices(snapshot, context.settings);
  const images = serviceImages(snapshot);
  const imageOf = (name: string): string | undefined => images.find(({ service }) => service === name)?.id;
  const loaded = loadedServers(context);
  // Beside an SQL server, such a service is more likely an upgrade or a restore of its files.
  const servers = snapshot.database_servers.filter(
    (server) => loaded.includes(server.id) && !needsDumps(engineOfServer(server).family),
  );
  const sharing = servers.flatMap(({ id: server }) =>
    data
      .flatMap((item) => (item.files_of === server ? item.workloads : []))
      .filter((name) => imageOf(name) !== undefined && imageOf(name) === imageOf(server)),
  );
  const preparers = workloads.filter(
    ({ name, role, is_running }) =>
      sharing.includes(name) && role === 'application' && !is_running && !paused.includes(name),
  );
  return preparers.map(({ name }) => name);
}
