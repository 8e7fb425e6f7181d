/** Pushes the images of a snapshot, and names them for the new cluster. */
import { join } from 'node:path';
import { EngineError } from '../../../../contract/errors.ts';
import { shellWord } from '../../../../contract/quoting.ts';
import { imagesOf, type Snapshot, type SnapshotImage } from '../../../../contract/snapshot.ts';
import type { SystemFile } from '../../../../contract/system.ts';
import { formatBytes } from '../../../../contract/wording.ts';
import { textAt } from '../../../base/files/foreign-yaml.ts';
import { createTemporaryFolder, removeAfter } from '../../../base/tool/temporary-folder.ts';
import { type ImageName, parseImageName } from '../../../snapshots/store/image-name.ts';
import { imageLabel } from '../../../snapshots/store/images.ts';
import { incomingFolder } from '../../../snapshots/store/paths.ts';
import { writeSkopeoFolder } from '../../../snapshots/store/registry-form.ts';
import type { SnapshotStore } from '../../../snapshots/store/store.ts';
import { CLAIM_PROGRAMS, findToolImage, PROBE_PROGRAMS } from '../../../snapshots/store/tool-image.ts';
import { listDatabasePods } from './database-pods.ts';
import type { Fields } from './objects.ts';
import { askDigest, ownTag, parseRegistry, type Registry, repositoryOf, shortId, tlsOption } from './registry.ts';
import { requestedAddress, serveImages } from './serve-images.ts';
import { namesOf } from '../../../snapshots/image-server/served-images.ts';
import { recordRebuiltImages } from '../../../snapshots/store/rebuilt-images.ts';
import { howToAddImage } from '../../../../contract/setup-commands.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';
import { listServerTargets } from '../../../rebuild/database-servers.ts';
import { restoredTargetOf } from '../../../runbooks/system-file/rebuild/data-of-target.ts';
import { findValue, readValue } from '../../../runbooks/system-file/rebuild/rebuild-values.ts';

/** A signature policy decides what may run. Here images are only copied, by their digest. */
const PUSH = ['skopeo', '--insecure-policy', 'copy', '--quiet', '--all', '--preserve-digests', '--retry-times=2'];

export const NO_TOOL_IMAGE = {
  text: `No image in the snapshot has ${CLAIM_PROGRAMS.join(', ')}, which a restore into a claim needs.`,
  fix: howToAddImage('SYSTEM', 'busybox'),
};

export const listClaims = ({ places = {} }: Pick<SystemFile, 'places'>): string[] =>
  Object.values(places).flatMap((place) =>
    typeof place === 'object' && 'volume' in place ? (place.name ?? place.volume) : [],
  );

export const hasClaims = (system: Pick<SystemFile, 'places'>): boolean => listClaims(system).length > 0;

export const findClaimImage = (store: SnapshotStore, snapshot: Snapshot): Promise<SnapshotImage | null> =>
  findToolImage(store.images, snapshot, CLAIM_PROGRAMS);

/** A move to a permanent registry needs no more of a run than this. */
export type ImageContext = Pick<
  RebuildContext,
  'kube' | 'values' | 'store' | 'snapshot' | 'host' | 'print' | 'env' | 'clock' | 'signal'
>;

/** Returns the smallest image of each registry of the old site. */
export function samplesOf({ images }: Snapshot): { id: string; name: ImageName }[] {
  const all = images
    .toSorted((a, b) => b.size - a.size)
    .flatMap((image) => namesOf(image).map((name) => ({ id: image.id, name })));
  return [...new Map(all.map((one) => [one.name.registry, one])).values()];
}

/**
 * Returns the registry that the operator named, or else this laptop's image server.
 * @throws EngineError `usage`
 */
export function registryOf({ values }: Pick<RebuildContext, 'values'>): Registry {
  const registry = parseRegistry(readValue(values, 'registry')) ?? parseRegistry(readValue(values, 'image_server'));
  if (registry !== null) return registry;
  throw new EngineError('usage', 'The parameter registry is missing or invalid.', {
    hint: 'Set it to HOST[:PORT][/PREFIX].',
  });
}

/** Returns the workloads whose databases are restored. */
export const listDatabaseWorkloads = (context: RebuildContext): string[] =>
  listServerTargets(context)
    .flatMap(({ name }) => restoredTargetOf(context.system, name)?.server ?? [])
    .map(context.fill);

export async function pushImages(context: RebuildContext, which: 'database' | 'others'): Promise<void> {
  const { values, store, system, print } = context;
  const snapshot = context.snapshot();
  const isFirst = which === 'database';
  const tool =
    isFirst && hasClaims(system) ? (await findClaimImage(store, snapshot))?.id : findValue(values, 'tool_image');
  const servers = listDatabaseWorkloads(context);
  const ofServers = snapshot.workloads.filter(({ name }) => servers.includes(name)).flatMap(imagesOf);
  const probe =
    isFirst && !context.isLive
      ? (await findToolImage(store.images, snapshot, PROBE_PROGRAMS))?.id
      : findValue(values, 'probe_image');
  const ofSandbox = listDatabasePods(context).map(({ image }) => image);
  const first = [tool, probe, ...[...ofServers, ...ofSandbox, ...samplesOf(snapshot)].map(({ id }) => id)];
  const images = snapshot.images.filter(({ id }) => first.includes(id) === isFirst);
  const served = requestedAddress(context) === null ? null : await serveImages(context);
  if (served !== null) print(`This laptop serves the images on ${served.address}, so nothing is pushed.`);
  const pinned = served?.pinned ?? (await pushAll(context, images));
  if (context.isLive) recordRebuiltImages(store.dataDir, snapshot, context.clock.now());
  context.capture({ [`pinned_${which}`]: pinned.join(' ') });
  if (isFirst)
    context.capture({ tool_image: tool ?? '', probe_image: probe ?? '', image_server: served?.address ?? '' });
}

/**
 * @returns The short ids of the images that must be pulled by their digest.
 * @throws EngineError `bad`
 */
export async function pushAll(context: ImageContext, images: readonly SnapshotImage[]): Promise<string[]> {
  const { print } = context;
  const registry = registryOf(context);
  const pinned: string[] = [];
  for (const image of images) {
    const { targets, taken } = await findTargets(context, registry, image);
    print(`${imageLabel(image)}: ${formatBytes(image.size)}`);
    for (const name of taken)
      print(`${name} is another image in this registry. The tag stays, and the digest is used.`);
    if (taken.length > 0) pinned.push(shortId(image.id));
    const error = await push(context, registry, image, targets);
    if (error !== null)
      throw new EngineError('bad', `${imageLabel(image)} could not be pushed. ${error}`, {
        hint: `If the registry denies it, run: skopeo login ${shellWord(registry.host)}`,
      });
  }
  return pinned;
}

/** A tag that exists is never moved, because the registry may serve others too. */
async function findTargets(context: ImageContext, registry: Registry, image: SnapshotImage) {
  const snapshot = context.snapshot();
  const targets = new Set<string>();
  const taken = new Set<string>();
  const isSample = samplesOf(snapshot).some(({ id }) => id === image.id);
  for (const name of namesOf(image)) {
    const repository = repositoryOf(registry, name);
    const tagged = `${repository}:${name.tag ?? 'latest'}`;
    if (name.digest === null) {
      const { digest, fault } = await askDigest(context, registry, tagged, image.platform);
      (fault === null && (digest ?? image.id) === image.id ? targets : taken).add(tagged);
    }
    // A registry may remove an image that has no tag.
    if (isSample || !targets.has(tagged)) targets.add(`${repository}:${ownTag(snapshot, image.id)}`);
  }
  return { targets: [...targets], taken: [...taken] };
}

function push(
  { store, snapshot, host }: ImageContext,
  registry: Registry,
  { id }: SnapshotImage,
  targets: readonly string[],
): Promise<string | null> {
  return removeAfter(createTemporaryFolder(incomingFolder(store.dataDir)), async (parent) => {
    const folder = join(parent, 'image');
    writeSkopeoFolder(store.images, snapshot(), id, folder);
    for (const target of targets) {
      const args = [...tlsOption(registry, '--dest-tls-verify'), `dir:${folder}`, `docker://${target}`];
      const { ok, error } = await host.try([...PUSH, ...args]);
      if (!ok) return error;
    }
    return null;
  });
}

/** Returns the id of the image that a container ran in production. */
export function imageIdOf({ workloads, images }: Snapshot, workload: string, container: Fields): string | undefined {
  const { image = null, other_images: others = [] } = workloads.find(({ name }) => name === workload) ?? {};
  const name = textAt(container, 'image') ?? '';
  const other = others.find((one) => one.container === container['name']);
  return (other ?? (image?.name === name ? image : images.find(({ names }) => names.includes(name))))?.id;
}

const wordsOf = (...texts: (string | undefined)[]): string[] => texts.flatMap((text) => text?.match(/\S+/gu) ?? []);

export const renamedRegistries = ({ values }: Pick<RebuildContext, 'values'>): string[] =>
  wordsOf(findValue(values, 'renamed_registries'));

export function nameInCluster(context: Pick<RebuildContext, 'values'>, name: string, id: string): string {
  const parsed = parseImageName(name);
  if (parsed === null) return name;
  if (renamedRegistries(context).includes(parsed.registry)) return `${repositoryOf(registryOf(context), parsed)}@${id}`;
  const isPinned = wordsOf(
    findValue(context.values, 'pinned_database'),
    findValue(context.values, 'pinned_others'),
  ).includes(shortId(id));
  return isPinned && parsed.digest === null ? `${name}@${id}` : name;
}

/** A runtime reports the digest of the index, of one platform's manifest, or of the config. */
export function isStoredImage({ stored_images: all }: Snapshot, id: string, reported: string): boolean {
  const stored = all.find((one) => one.id === id);
  const known = [id, stored?.config, ...(stored?.original?.manifests ?? []).map(({ digest }) => digest)];
  return known.includes(/sha256:[0-9a-f]{64}$/u.exec(reported)?.[0] ?? '');
}
