/** Lists what a container has written outside its mounts. The read script of an earlier release can do that too. */
import { lastWords } from '../../../base/tool/last-words.ts';
import { foldersAround } from '../../../backups/streamed/entry-tree.ts';
import { summarizeLayer, type WrittenFile } from '../../../baselines/files/container-layer.ts';
import { type MeasuredFiles, unmeasuredFiles } from '../../../baselines/files/measured.ts';
import { ALL_LEVELS } from '../../../snapshots/sources/config-files.ts';
import { filesOn, type HostEntry, isInside, parseEntries } from '../../../snapshots/sources/host-files.ts';
import type { MeasureRequest } from '../../../snapshots/sources/measure/request.ts';
import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import type { Container } from '../read/inspect.ts';

const LIMITS = { maxBytes: 128 * 1024 ** 2, timeoutMs: 900_000 };

export async function measureLayer(
  host: ProductionHost,
  { settings, site, references, now }: MeasureRequest,
  service: string,
  container: Container,
): Promise<MeasuredFiles> {
  const item = `container:${service}`;
  const hasFiles = references.some(({ files }) =>
    files.some((entry) => entry.kind === 'layer' && entry.item === item && entry.folders.length > 0),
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
