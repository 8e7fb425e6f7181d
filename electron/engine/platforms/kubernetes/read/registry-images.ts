/** Identifies the images of a namespace by their digest, and copies them from their registries. */
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { compareCodeUnits } from '../../../../contract/compare-code-units.ts';
import { EngineError } from '../../../../contract/errors.ts';
import { shellWord } from '../../../../contract/quoting.ts';
import { Digest, type SnapshotGap, type SnapshotImage } from '../../../../contract/snapshot.ts';
import { type TarFile, tarOfFiles } from '../../../backups/transfer/write-tar.ts';
import { readChunks } from '../../../base/files/file-access.ts';
import { createTemporaryFolder, removeRestoredFolder } from '../../../base/tool/temporary-folder.ts';
import { formatImageName, type ImageName, parseImageName } from '../../../snapshots/store/image-name.ts';
import { imageLabel } from '../../../snapshots/store/images.ts';
import { incomingFolder } from '../../../snapshots/store/paths.ts';
import { describeFault, digestArgs, faultOf, type RegistryFault } from '../../../snapshots/store/skopeo-answers.ts';
import { SnapshotStore } from '../../../snapshots/store/store.ts';
import { gap } from '../../../snapshots/sources/gaps.ts';
import { type RegistryAccess, runSkopeo } from './skopeo.ts';
import { readRebuiltImages } from '../../../snapshots/store/rebuilt-images.ts';
import { findServedSystem } from '../../../snapshots/image-server/live-state.ts';

export interface WantedImage {
  /** As the pod template has it. */
  name: string;
  /** The `imageID` in the status of a pod, or null if no pod runs it. */
  imageId: string | null;
  /** Only a setting names it, so it may never be used, and its registry may be out of reach. */
  isOptional?: boolean;
}

export interface ResolvedImages {
  /** Their size is 0 until they are stored. */
  images: SnapshotImage[];
  /** Returns null for an image that is reported as a gap. */
  idOf(name: string, imageId: string | null): string | null;
  gaps: SnapshotGap[];
}

type Located = ImageName & { digest: string };

const INSPECT_MS = 120_000;
const COPY_MS = 4 * 3_600_000;

const keyOf = (name: string, imageId: string | null): string => JSON.stringify([name, imageId]);

/**
 * The registry is not asked about a running image that is already stored. After a rebuild, the lost registry need not
 * answer for the names that were rebuilt.
 * @throws EngineError `not-found` if a registry cannot be reached, so that the last snapshot stays the latest
 */
export async function resolveImages(
  access: RegistryAccess,
  wanted: readonly WantedImage[],
  signal: AbortSignal,
): Promise<ResolvedImages> {
  const store = new SnapshotStore(access.dataDir);
  const stored = store.listAll().flatMap(({ stored_images }) => stored_images);
  const isStored = (digest: string): boolean =>
    stored.some((one) => one.id === digest && one.original !== undefined && store.images.isComplete(one));
  const { system } = access;
  const rebuilt = system === undefined ? undefined : readRebuiltImages(store, system);
  const findDigest = async (name: string, image: ImageName): Promise<string | null> => {
    const known = image.digest ?? rebuilt?.get(name);
    if (known === undefined || !isStored(known)) return askDigest(access, image, signal);
    // The nodes ask this laptop first.
    if (image.digest !== null || findServedSystem(access.dataDir, system ?? '') !== undefined) return known;
    return (await askDigest(access, image, signal).catch(nullIfUnreachable)) ?? known;
  };
  const found = new Map<string, { name: string; at: Located }>();
  const gaps: SnapshotGap[] = [];
  for (const { name, imageId, isOptional = false } of new Map(
    wanted.map((one) => [keyOf(one.name, one.imageId), one]),
  ).values()) {
    const written = parseImageName(name);
    if (written === null) {
      gaps.push(
        gap('images', 'fail', `${JSON.stringify(name)} is not a valid image name. Fix the workload that uses it.`),
      );
      continue;
    }
    // The runtime may report another repository that has the same image.
    const running = parseImageName(imageId?.replace(/^docker-pullable:\/\//u, '') ?? '')?.digest ?? null;
    const image = { ...written, digest: written.digest ?? running };
    const asked = findDigest(name, image);
    const at = await (isOptional ? asked.catch(nullIfUnreachable) : asked);
    if (at === null && isOptional)
      gaps.push(gap('images', 'warn', `An operator may start ${name}. ${describeUnavailable(name, image)}`, name));
    else if (at === null) gaps.push(gap('images', 'fail', describeUnavailable(name, image)));
    else found.set(keyOf(name, imageId), { name, at: { ...image, digest: at } });
    if (at !== null && image.digest === null && imageId !== null)
      gaps.push(
        gap(
          'images',
          'warn',
          `The running image ${name} was loaded onto its node, so it may differ from the registry's. Deploy it from the registry.`,
        ),
      );
  }
  const distinct = (texts: string[]): string[] => [...new Set(texts)].sort(compareCodeUnits);
  const images = [...Map.groupBy(found.values(), ({ at }) => at.digest)].map(([id, uses]): SnapshotImage => ({
    id,
    kind: 'image',
    platform: access.platform,
    size: 0,
    from: 'registry',
    names: distinct(uses.map(({ name }) => name)),
    repo_digests: distinct(uses.map(({ at }) => formatImageName({ ...at, tag: null }))),
  }));
  return {
    images: images.sort((a, b) => compareCodeUnits(`${imageLabel(a)} ${a.id}`, `${imageLabel(b)} ${b.id}`)),
    idOf: (name, imageId) => found.get(keyOf(name, imageId))?.at.digest ?? null,
    gaps,
  };
}

function nullIfUnreachable(thrown: unknown): null {
  if (thrown instanceof EngineError && thrown.reason === 'unreachable') return null;
  throw thrown;
}

const describeUnavailable = (name: string, { registry, digest }: ImageName): string =>
  `${registry} does not provide ${name}${digest === null ? '' : ` (${digest.slice(0, 19)})`} to this laptop. Push the image, or run: skopeo login ${shellWord(registry)}`;

/** Returns null if the registry does not have the image or refuses it. */
async function askDigest(access: RegistryAccess, image: ImageName, signal: AbortSignal): Promise<string | null> {
  const request = { args: digestArgs(access.platform), image, timeoutMs: INSPECT_MS };
  const answer = await runSkopeo(access, request, signal);
  const fault = faultOf(answer);
  if (fault === null) return Digest.safeParse(answer.stdout).data ?? null;
  if (fault.code === 'missing' || fault.code === 'denied') return null;
  throw registryError(image, fault);
}

function registryError({ registry }: ImageName, fault: RegistryFault): EngineError {
  const allowPlainHttp = 'mark the registry as insecure in ~/.config/containers/registries.conf';
  const { text, fix } = describeFault(registry, fault, allowPlainHttp);
  return new EngineError('not-found', text, { reason: 'unreachable', hint: fix });
}

/** Streams a tar archive of all manifests and blobs. Only one image is on disk twice at a time. */
export async function* fetchRegistryImages(
  access: RegistryAccess,
  images: readonly SnapshotImage[],
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  const parent = createTemporaryFolder(incomingFolder(access.dataDir));
  try {
    for (const {
      repo_digests: [name = ''],
    } of images) {
      const image = parseImageName(name);
      if (image === null) throw new Error(`not a repository digest: ${name}`);
      const folder = join(parent, 'image');
      const args = ['copy', '--quiet', '--all', '--preserve-digests', '--remove-signatures', '--retry-times=2'];
      const request = { args, image, after: [`dir:${folder}`], timeoutMs: COPY_MS };
      const fault = faultOf(await runSkopeo(access, request, signal));
      if (fault !== null) throw registryError(image, fault);
      yield* tarOfFiles(filesIn(folder), { isEnded: false });
      await removeRestoredFolder(folder);
    }
    yield* tarOfFiles([]);
  } finally {
    await removeRestoredFolder(parent);
  }
}

const filesIn = (folder: string): TarFile[] =>
  readdirSync(folder).map((name) => ({
    name,
    size: statSync(join(folder, name)).size,
    content: readChunks(join(folder, name)),
  }));
