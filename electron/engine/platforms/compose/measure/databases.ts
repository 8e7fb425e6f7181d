/** Reaches the databases of a Compose project. */
import { posix } from 'node:path';
import { ADDRESSING } from '../../../../contract/databases.ts';
import type { DataItem, Deployment } from '../../../../contract/snapshot.ts';
import type { DatabaseAccess } from '../../../snapshots/sources/measure/databases/measure-databases.ts';
import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import { locatePath } from '../../../snapshots/store/locate-path.ts';
import { type Container, parseContainers } from '../read/inspect.ts';
import { labelOf } from '../read/container-labels.ts';

export async function reachDatabases(host: ProductionHost, deployment: Deployment): Promise<DatabaseAccess | null> {
  const { runtime, data, database_servers: servers } = deployment;
  if (runtime.kind !== 'compose' || (servers.length === 0 && data.every(({ file }) => file === undefined))) return null;
  const containers = parseContainers(await host.ask('containers'), runtime.engine, host.address);
  return {
    async ask(server, engine, databases, limits) {
      const running = containers.find(
        (container) => labelOf(container, 'service') === server.id && container.State.Running,
      );
      if (running === undefined) return null;
      const ask = (login: string) => host.ask('measure_server', [running.Id, login, ...databases], limits);
      const answer = await ask(engine);
      return answer.status === 0 || ADDRESSING[engine].account === undefined ? answer : ask(`${engine}-peer`);
    },
    pathOf: (holder) =>
      mountedPathOf(holder, deployment, containers) ?? (holder.kind === 'folder' ? holder.path : null),
  };
}

/** Returns what a container has mounted where the snapshot has this volume or folder. */
function mountedPathOf(holder: DataItem, deployment: Deployment, containers: readonly Container[]): string | undefined {
  for (const container of containers) {
    for (const { Source, Destination } of container.Mounts ?? []) {
      const stored = locatePath(deployment, labelOf(container, 'service'), Destination);
      if (stored?.holder === holder && stored.path === '') return posix.resolve('/', Source);
    }
  }
  return undefined;
}
