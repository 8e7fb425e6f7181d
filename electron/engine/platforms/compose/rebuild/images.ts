/** Names, loads and verifies the images of a Compose project. */
import type { Snapshot } from '../../../../contract/snapshot.ts';
import { formatBytes } from '../../../../contract/wording.ts';
import type { TaggedImage } from '../../../snapshots/store/images.ts';
import { storedImageName } from '../../../snapshots/store/paths.ts';
import { TransferMeter } from '../../../base/tool/transfer-meter.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';
import { inTurn } from '../../../rebuild/host-queues.ts';
import { RebuildProblem } from '../../../rebuild/host.ts';
import { projectOf } from './project.ts';

const TAGGED = /^(?:[\w.-]+(?::\d+)?\/)?[a-z0-9][a-z0-9._/-]{0,200}:\w[\w.-]{0,127}$/u;

/** The share of bytes that may be sent twice, because both archives need a layer. */
const MAX_REPEATED = 0.03;
/** Keeps the images that share large layers together. */
const COST_OF_ADDED_BYTE = 10;

/**
 * An engine receives a whole archive before it unpacks the layers, one by one. Two archives use two processors.
 * @param sizeOf Counts a shared layer once.
 */
export function splitImages<Image>(images: readonly Image[], sizeOf: (some: readonly Image[]) => number): Image[][] {
  const first: Image[] = [];
  const second: Image[] = [];
  for (const image of images.toSorted((a, b) => sizeOf([b]) - sizeOf([a]))) {
    const costIn = (part: Image[]): number => {
      const before = sizeOf(part);
      return before + COST_OF_ADDED_BYTE * (sizeOf([...part, image]) - before);
    };
    (costIn(first) <= costIn(second) ? first : second).push(image);
  }
  const isCheap = sizeOf(first) + sizeOf(second) <= (1 + MAX_REPEATED) * sizeOf(images);
  return second.length > 0 && isCheap ? [first, second] : [[...images]];
}

function withTag(name: string): string | null {
  const tagged = /:[^/]*$/u.test(name) ? name : `${name}:latest`;
  return TAGGED.test(tagged) && !/^(?:sha256:|[0-9a-f]{12,64}:)/u.test(tagged) ? tagged : null;
}

/**
 * Returns the image of each service and its name on the new host. It keeps its name from production, unless that is a
 * digest, which does not survive a load, or two services run different images under it.
 */
export function serviceImages(snapshot: Snapshot): { service: string; id: string; name: string; isRenamed: boolean }[] {
  const { system, workloads } = snapshot;
  const used = workloads.flatMap(({ name: service, image }) =>
    image === null ? [] : [{ service, id: image.id, tag: withTag(image.name) }],
  );
  const short = (tag: string | null): string | undefined => tag?.replace(/^(?:docker\.io\/)?(?:library\/)?/u, '');
  const all = [...used, ...otherImages(snapshot).map(({ id, name }) => ({ id, tag: name }))];
  return used.map(({ service, id, tag }) => {
    const isAmbiguous = all.some((other) => short(other.tag) === short(tag) && other.id !== id);
    const isRenamed = tag === null || isAmbiguous;
    return { service, id, name: isRenamed ? storedImageName(system, id) : tag, isRenamed };
  });
}

/** Hooks and image volumes cannot be overridden, so their images keep their names. */
const otherImages = ({ workloads }: Snapshot): { service: string; id: string; name: string }[] =>
  workloads.flatMap(({ name: service, other_images = [] }) =>
    other_images.flatMap(({ id, name }) => {
      const tag = withTag(name);
      return tag === null ? [] : { service, id, name: tag };
    }),
  );

/** The database's image is loaded first with all its names, and is not sent again. */
export function selectImages(
  snapshot: Snapshot,
  databases: readonly string[],
  which: 'database' | 'others',
): TaggedImage[] {
  const all = [...serviceImages(snapshot), ...otherImages(snapshot)];
  const early = new Set(all.filter(({ service }) => databases.includes(service)).map(({ id }) => id));
  return [...Map.groupBy(all, ({ id }) => id)]
    .filter(([id]) => early.has(id) === (which === 'database'))
    .map(([id, users]) => ({ id, tags: [...new Set(users.map(({ name }) => name))] }));
}

export async function loadImages(context: RebuildContext, wanted: readonly TaggedImage[]): Promise<void> {
  if (wanted.length === 0) return;
  await context.begin('Load the images');
  await inTurn(context, 'images', () => sendImages(context, wanted));
  await verifyImages(context, wanted);
}

async function sendImages(context: RebuildContext, wanted: readonly TaggedImage[]): Promise<void> {
  const snapshot = context.snapshot();
  for (const { id, tags } of wanted)
    context.print(`${tags.join(', ')}: ${formatBytes(snapshot.images.find((one) => one.id === id)?.size ?? 0)}`);
  const { images } = context.store;
  const sizeOf = (some: readonly TaggedImage[]): number => images.archiveSize(snapshot, some);
  const parts = splitImages(wanted, sizeOf);
  const total = parts.reduce((sum, part) => sum + sizeOf(part), 0);
  const meter = new TransferMeter(context, total);
  const loads = parts.map((part, lane) => {
    // The engine compares every layer with its digest before it registers an image.
    const stdin = { stream: meter.count(images.archive(snapshot, part)), isSelfChecking: true };
    return context.host.try([projectOf(snapshot).engine, 'load', '--quiet'], stdin, { lane });
  });
  // No load may outlive the attempt.
  await Promise.allSettled(loads);
  const failed = (await Promise.all(loads)).find(({ ok }) => !ok);
  if (failed !== undefined) throw new RebuildProblem(failed.error);
}

/** An engine reports the digest of the config or, with the containerd store, of the manifest. Podman omits `sha256:`. */
export function isStoredImage({ stored_images: all }: Snapshot, id: string, reported: string): boolean {
  const stored = all.find((one) => one.id === id);
  return [stored?.config, stored?.manifest, id].includes(`sha256:${reported.replace(/^sha256:/u, '')}`);
}

async function verifyImages({ host, snapshot }: RebuildContext, wanted: readonly TaggedImage[]): Promise<void> {
  const names = wanted.flatMap(({ id, tags }) => tags.map((tag) => ({ id, tag })));
  const inspect = [projectOf(snapshot()).engine, 'image', 'inspect', '--format={{.Id}}', '--'];
  const { stdout } = await host.run('Verify the image ids', [...inspect, ...names.map(({ tag }) => tag)]);
  const reported = stdout.trim().split('\n');
  const wrong = names.filter(({ id }, index) => !isStoredImage(snapshot(), id, reported[index] ?? ''));
  if (wrong.length === 0) return;
  const tags = wrong.map(({ tag }) => tag).join(', ');
  throw new RebuildProblem(
    `On the target, ${tags} is not the image in the snapshot. Remove that image there, and retry.`,
  );
}
