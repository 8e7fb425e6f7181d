/** Measures what the containers of a project really have mounted, and what they have written elsewhere. */
import { posix } from 'node:path';
import type { DataItem, Deployment } from '../../../../contract/snapshot.ts';
import { FILE_LIMITS, type MeasuredFiles, type MeasuredMount } from '../../../baselines/files/measured.ts';
import { filesOn, isInside } from '../../../snapshots/sources/host-files.ts';
import {
  itemsToMeasure,
  type LocatedItem,
  measureTrees,
} from '../../../snapshots/sources/measure/files/measure-trees.ts';
import type { MeasureRequest } from '../../../snapshots/sources/measure/request.ts';
import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import { type ComposeSettings, isExcludedBy } from '../read/assemble.ts';
import { type Container, containersByService, parseContainers } from '../read/inspect.ts';
import { isHostPath, LOG_FILE } from '../read/mounts.ts';
import { measureLayer } from './layers.ts';

/** A mount of the snapshot, and what the service's container has at its target. */
interface Use {
  service: string;
  target: string;
  /** As in the name of a data item. */
  source: string;
  isBind: boolean;
  isRunning: boolean;
  /** The path on the host, or null if nothing lasting is mounted there. */
  actual: string | null;
}

export async function measureFiles(
  host: ProductionHost,
  request: MeasureRequest<ComposeSettings>,
): Promise<MeasuredFiles> {
  const { deployment, settings } = request;
  const containers = containersByService(
    parseContainers(await host.ask('containers'), settings.engine ?? 'docker', host.address),
  );
  const uses = listUses(deployment, containers);
  const items = itemsToMeasure(request).map((item) => locateItem(item, uses));
  const entries = await measureTrees(host, request, items);
  for (const { name } of deployment.workloads) {
    const container = containers.get(name);
    if (container !== undefined) entries.push(...(await measureLayer(host, request, name, container)));
  }
  const isExcluded = isExcludedBy(settings);
  // A rebuild creates a mounted log file empty.
  const binds = uses.filter(
    ({ isBind, source }) => isBind && !isHostPath(source) && !LOG_FILE.test(source) && !isExcluded(`file:${source}`),
  );
  const mounts = await Promise.all(binds.map((use) => measureMount(host, use)));
  entries.push(...mounts.flat().filter(({ file }) => file !== null || request.site !== 'production'));
  return entries.slice(0, FILE_LIMITS.entries);
}

function listUses({ workloads }: Deployment, containers: ReadonlyMap<string, Container>): Use[] {
  return workloads.flatMap(({ name: service, mounts }) => {
    const container = containers.get(service);
    if (container === undefined) return [];
    return mounts.map(({ kind, source, target }) => {
      const mount = container.Mounts?.find(({ Destination }) => posix.resolve('/', Destination) === target);
      const actual = mount?.Source.startsWith('/') === true ? posix.resolve(mount.Source) : null;
      return {
        service,
        target,
        source: source || service + target,
        isBind: kind === 'bind',
        isRunning: container.State.Running,
        actual,
      };
    });
  });
}

function locateItem(item: DataItem, uses: readonly Use[]): LocatedItem {
  const own = uses.filter(({ source }) =>
    item.kind === 'folder' ? isInside(source, item.name) : source === item.name,
  );
  const whole = own.filter(({ source, actual }) => source === item.name && actual !== null);
  const used = whole.find(({ isRunning }) => isRunning) ?? whole[0];
  const top = used?.actual ?? item.path;
  const detached = own
    .filter(({ source, actual }) => actual !== `${top}${source.slice(item.name.length)}`)
    .map(({ service, target }) => ({ service, target }));
  // A volume that is bound to a folder only shows it while a container runs.
  const isUnmounted = used?.isRunning === false && item.kind === 'volume' && item.path?.endsWith('/_data') === false;
  return { item, path: isUnmounted ? item.path : top, detached: detached.slice(0, FILE_LIMITS.list) };
}

async function measureMount(host: ProductionHost, { service, target, source, actual }: Use): Promise<MeasuredMount[]> {
  const mount = { kind: 'mount', item: `file:${source}`, service, target } as const;
  if (actual === null) return [{ ...mount, file: null }];
  const { entries, problem } = await filesOn(host).list(actual, 0);
  const [entry] = entries;
  if (entry?.kind === 'link' || (problem !== null && problem.fault !== 'missing')) return [];
  if (entry?.kind !== 'file') return [{ ...mount, file: null }];
  const { size, uid, gid, mode } = entry;
  return [{ ...mount, file: { size, uid, gid, mode } }];
}
