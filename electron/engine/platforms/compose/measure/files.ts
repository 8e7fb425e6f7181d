/** Measures what the containers of a project really have mounted, and what they have written elsewhere. */
import { posix } from 'node:path';
import type { DataItem, Deployment, Snapshot } from '../../../../contract/snapshot.ts';
import {
  FILE_LIMITS,
  type MeasuredFiles,
  type MeasuredMount,
  unmeasuredFiles,
} from '../../../comparison/files/measured.ts';
import { filesOn, type HostEntry, isInside, parseEntries } from '../../../snapshots/sources/host-files.ts';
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
import { lastWords } from '../../../base/tool/last-words.ts';
import { foldersAround } from '../../../backups/streamed/entry-tree.ts';
import { summarizeLayer, type WrittenFile } from '../../../comparison/files/container-layer.ts';
import { ALL_LEVELS } from '../../../snapshots/sources/config-files.ts';
import { projectOf } from '../rebuild/project.ts';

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

const LIMITS = { maxBytes: 128 * 1024 ** 2, timeoutMs: 900_000 };

/** Lists what a container has written outside its mounts. */
export async function measureLayer(
  host: ProductionHost,
  { settings, site, references, now }: MeasureRequest,
  service: string,
  container: Container,
): Promise<MeasuredFiles> {
  const item = `container:${service}`;
  const hasFiles = references.some(({ files }) =>
    files.some(
      (entry) =>
        entry.kind === 'layer' &&
        entry.item === item &&
        (entry.folders.length > 0 || entry.config?.[0]?.is_late === true),
    ),
  );
  const startedMs = Date.parse(container.State.StartedAt) || 0;
  // A job that a rebuild has left paused had no chance to write its files again.
  if (site !== 'production' && (!hasFiles || startedMs <= 0)) return [];
  const written = await listWritten(host, container);
  if ('problem' in written) return [unmeasuredFiles(item, `Its own files could not be listed (${written.problem}).`)];
  const targets = (container.Mounts ?? []).map(({ Destination }) => Destination);
  const files = written.filter(
    ({ path }) => !targets.some((target) => isInside(path, target) || isInside(target, path)),
  );
  const starts = [container.Created, startedMs].filter((time) => time > 0);
  return [summarizeLayer({ service, files, starts, now, excluded: Object.keys(settings.exclude ?? {}) })];
}

function filesBelow(entries: readonly HostEntry[], top: string | RegExp): WrittenFile[] {
  return entries.flatMap(({ kind, path, size, modifiedMs }) =>
    kind === 'file' ? { path: path.replace(top, ''), size, modifiedMs } : [],
  );
}

async function listWritten(
  host: ProductionHost,
  { Id, GraphDriver }: Container,
): Promise<WrittenFile[] | { problem: string }> {
  // Listing the layer is much faster than asking the engine, which compares it with the image.
  const layer = GraphDriver.Data.UpperDir;
  const listing = layer === '' ? null : await filesOn(host).list(layer, ALL_LEVELS);
  if (listing?.problem === null && !listing.isTruncated) return filesBelow(listing.entries, layer);
  const described = await host.ask('changed_files', [Id], LIMITS);
  if (described.status === 0) return filesBelow(parseEntries(described.stdout), /^\/proc\/\d+\/root/u);
  const named = await host.ask('changes', [Id], LIMITS);
  if (named.status !== 0) return { problem: lastWords(named.stderr) };
  const paths = Array.from(named.stdout.toString().matchAll(/^[AC] (\/.*)$/gmu), ([, path = '']) => path);
  const folders = foldersAround([paths]);
  return paths.flatMap((path) => (folders.has(path) ? [] : { path, size: 0, modifiedMs: 0 }));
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
  const layers = deployment.workloads.flatMap(({ name }) => {
    const container = containers.get(name);
    return container === undefined ? [] : measureLayer(host, request, name, container);
  });
  entries.push(...(await Promise.all(layers)).flat());
  const isExcluded = isExcludedBy(settings);
  // A rebuild creates a mounted log file empty.
  const binds = uses.filter(
    ({ isBind, source }) => isBind && !isHostPath(source) && !LOG_FILE.test(source) && !isExcluded(`file:${source}`),
  );
  const mounts = await Promise.all(binds.map((use) => measureMount(host, use)));
  entries.push(...mounts.flat().filter(({ file }) => file !== null || request.site !== 'production'));
  return entries.slice(0, FILE_LIMITS.entries);
}

export async function locateItems(
  host: ProductionHost,
  snapshot: Snapshot,
  items: readonly DataItem[],
): Promise<string[]> {
  if (items.every(({ kind }) => kind === 'folder')) return items.map(({ name }) => name);
  const containers = parseContainers(await host.ask('containers'), projectOf(snapshot).engine, host.address);
  const uses = listUses(snapshot, containersByService(containers));
  return items.flatMap((item) => locateItem(item, uses).path ?? []);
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
