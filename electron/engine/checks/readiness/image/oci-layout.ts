/**
 * Reads an OCI image layout from a folder or tar file (`oci-archive`, or `docker save` since version 25), or the same
 * blobs from skopeo's `dir` format. See image-layout.md in the OCI image-spec.
 */
import {
  createReadStream,
  createWriteStream,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  globSync,
} from 'node:fs';
import { dirname, isAbsolute, join, normalize, sep } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { z } from 'zod';
import { hash } from 'node:crypto';
import { withFreeSpace } from '../../../backups/core/with-free-space.ts';
import { digestFile } from '../../../base/files/hash-file.ts';
import { createTemporaryFolder, removeAfter } from '../../../base/tool/temporary-folder.ts';
import {
  contentDigest,
  Descriptor,
  ImageConfig,
  ImageFault,
  OtherImageFormat,
  parseImageJson,
  matchesPlatform,
  formatPlatform,
  matchesTag,
  type FoundImage,
  type ImageFiles,
  LARGEST_JSON,
  type ImageReading,
  type WantedImage,
  forEachTarEntry,
  selectPlatform,
} from './image.ts';
import { InconclusiveError } from '../../../backups/core/outcome.ts';
import type { ProbeContext } from '../probe.ts';

const Index = z.looseObject({ manifests: z.array(Descriptor) });
const Manifest = z.looseObject({
  config: Descriptor,
  layers: z
    .array(Descriptor)
    .nullish()
    .transform((layers) => layers ?? []),
});
const ListOrImage = z.union([
  Index.transform(({ manifests }) => ({ manifests, image: null })),
  Manifest.transform((image) => ({ manifests: [], image })),
]);
const Layout = z.looseObject({ imageLayoutVersion: z.string() });
/** containerd stores the full name in the second annotation and only the tag in the first. */
const NAMES = ['org.opencontainers.image.ref.name', 'io.containerd.image.name'];
/** BuildKit stores provenance attestations as additional images. */
const ABOUT_ANOTHER = 'vnd.docker.reference.type';
const IMAGE_CONFIGS: ReadonlySet<string> = new Set([
  'application/vnd.oci.image.config.v1+json',
  'application/vnd.docker.container.image.v1+json',
]);

/** File paths by digest. */
type Blobs = ReadonlyMap<string, string>;
type ReadContext = Pick<ProbeContext, 'progress' | 'signal'>;

/** @throws ImageFault if the image is corrupt, does not match the request or is not an OCI layout. */
export async function readOciImage(path: string, wanted: WantedImage, context: ProbeContext): Promise<ImageReading> {
  if (statSync(path).isDirectory()) {
    const copied = existsSync(join(path, 'oci-layout')) ? null : listSkopeoImages(path);
    return copied === null ? readOciLayout(path, wanted, context) : readEach(copied, wanted, context);
  }
  return removeAfter(createTemporaryFolder(context.scratchDir), async (folder) => {
    await withFreeSpace(context, statSync(path).size, (guarded) => unpack(path, folder, guarded));
    return await readOciLayout(folder, wanted, context);
  });
}

/** @throws ImageFault */
async function readOciLayout(folder: string, wanted: WantedImage, context: ReadContext): Promise<ImageReading> {
  return readImages(listLayout(folder), wanted, context);
}

/** Each of skopeo's folders must be complete by itself, even if another one has the same layer. */
async function readEach(all: readonly ImageFiles[], wanted: WantedImage, context: ProbeContext): Promise<ImageReading> {
  const tagged = all.filter(({ manifests }) => withTag(manifests, wanted.tag).length > 0);
  const readings: ImageReading[] = [];
  // Without a match, reading the first image reports the missing tag.
  for (const one of tagged.length === 0 ? all : tagged) readings.push(await readImages(one, wanted, context));
  return {
    images: readings.flatMap(({ images }) => images),
    blobs: readings.reduce((sum, { blobs }) => sum + blobs, 0),
    tags: readings.flatMap(({ tags }) => tags),
  };
}

function withTag(manifests: readonly Descriptor[], tag: string | undefined): readonly Descriptor[] {
  return tag === undefined
    ? manifests
    : manifests.filter((one) => NAMES.some((name) => matchesTag(one.annotations?.[name] ?? '', tag)));
}

/** Verifies all blob digests before trusting their contents. */
async function readImages(
  { manifests, files }: ImageFiles,
  wanted: WantedImage,
  context: ReadContext,
): Promise<ImageReading> {
  await checkBlobs(files, context);
  const blobs = new Map(files.map(({ digest, path }) => [digest, path]));
  const images: FoundImage[] = [];
  for (const chosen of chooseManifests(blobs, manifests, wanted)) images.push(await judgeImage(blobs, chosen, context));
  return {
    images: selectPlatform(images, wanted.platform),
    blobs: files.length,
    tags: [...new Set(manifests.flatMap((one) => one.annotations?.[NAMES[0] ?? ''] ?? []))],
  };
}

/**
 * Files in blobs/ALGORITHM are named by digest. Other files are ignored, because the OS may add them when the folder is
 * copied.
 */
function listLayout(folder: string): ImageFiles {
  parseImageJson(readPart(folder, 'oci-layout'), Layout, 'oci-layout');
  const { manifests } = parseImageJson(readPart(folder, 'index.json'), Index, 'index.json');
  const files = ['sha256', 'sha512'].flatMap((algorithm) => {
    const at = join(folder, 'blobs', algorithm);
    return (existsSync(at) ? readdirSync(at) : [])
      .filter((name) => /^[0-9a-f]{64,128}$/u.test(name))
      .map((name) => ({ digest: `${algorithm}:${name}`, path: join(at, name) }));
  });
  return { manifests, files };
}

async function checkBlobs(files: ImageFiles['files'], context: ReadContext): Promise<void> {
  if (files.length === 0) throw new ImageFault('no blobs were found');
  for (const [index, { digest, path }] of files.entries()) {
    const [algorithm = '', name = ''] = digest.split(':');
    context.progress(`checking blob ${name.slice(0, 12)}`, index, files.length, 'items');
    if ((await digestFile(path, algorithm, { signal: context.signal })).digest !== name)
      throw new ImageFault(`blob ${name.slice(0, 12)}… is corrupt or was modified`);
  }
}

interface ChosenManifest {
  digest: string;
  indexes: readonly string[];
  manifest: z.infer<typeof Manifest>;
}

/** @throws ImageFault if no image matches the request. */
function chooseManifests(
  blobs: Blobs,
  manifests: readonly Descriptor[],
  { platform, tag }: WantedImage,
): ChosenManifest[] {
  const tagged = withTag(manifests, tag);
  if (tagged.length === 0)
    throw new ImageFault(tag === undefined ? 'no image was found' : `no image with tag ${tag} was found`);
  const found = tagged.flatMap((one) => imagesBelow(blobs, one, [], platform));
  if (found.length === 0)
    throw new ImageFault(platform === undefined ? 'no complete image was found' : `no image for ${platform} was found`);
  return [...new Map(found.map((one) => [one.digest, one])).values()]; // Two tags may refer to the same image.
}

/** Walks manifest lists recursively. They contain one manifest per platform, plus attestations. */
function imagesBelow(
  blobs: Blobs,
  descriptor: Descriptor,
  indexes: readonly string[],
  wanted: string | undefined,
): ChosenManifest[] {
  const { platform, annotations, digest } = descriptor;
  if (annotations?.[ABOUT_ANOTHER] !== undefined || platform?.os === 'unknown' || indexes.includes(hexOf(digest)))
    return [];
  if (platform !== undefined && platform !== null && !matchesPlatform(formatPlatform(platform), wanted)) return [];
  const { manifests, image } = parseImageJson(readBlob(blobs, descriptor), ListOrImage, 'the manifest');
  if (image !== null)
    return image.config.mediaType === undefined || IMAGE_CONFIGS.has(image.config.mediaType)
      ? [{ digest: hexOf(digest), indexes, manifest: image }]
      : [];
  const above = [...indexes, hexOf(digest)];
  // For a multi-platform image, tools only save the platforms that are available locally.
  const saved = manifests.filter((one) => blobs.has(one.digest));
  return (saved.length === 0 ? manifests : saved).flatMap((one) => imagesBelow(blobs, one, above, wanted));
}

async function judgeImage(
  blobs: Blobs,
  { digest, indexes, manifest }: ChosenManifest,
  context: ReadContext,
): Promise<FoundImage> {
  const config = parseImageJson(readBlob(blobs, manifest.config), ImageConfig, 'the config');
  const contents = config.rootfs.diff_ids;
  if (contents.length !== manifest.layers.length)
    throw new ImageFault('the config and the manifest list different layers');
  let absent = 0;
  for (const [number, layer] of manifest.layers.entries()) {
    if ((layer.urls ?? []).length > 0 && !blobs.has(layer.digest)) absent += 1;
    else await checkLayer(blobs, layer, contents[number] ?? '', context);
  }
  return {
    manifest: digest,
    indexes,
    config: hexOf(manifest.config.digest),
    platform: formatPlatform(config),
    layers: manifest.layers.length,
    absent,
  };
}

/**
 * The digest covers the compressed bytes, and the diff_id covers the decompressed bytes. A mismatch means a tampered or
 * inconsistent image.
 */
async function checkLayer(blobs: Blobs, layer: Descriptor, diffId: string, context: ReadContext): Promise<void> {
  const path = blobPath(blobs, layer);
  const name = `layer ${hexOf(layer.digest).slice(0, 12)}…`;
  if (statSync(path).size !== layer.size) throw new ImageFault(`${name} does not match the size in the manifest`);
  if (layer.mediaType?.endsWith('+encrypted') === true)
    throw new InconclusiveError(
      'encrypted',
      'The image layers are encrypted, so their content cannot be verified. Check a decrypted copy instead (skopeo copy --decryption-key).',
    );
  const [algorithm = '', content] = diffId.split(':');
  if ((await contentDigest(createReadStream(path), algorithm, context.signal)) !== content)
    throw new ImageFault(`${name} does not match the content digest in the config`);
}

const hexOf = (digest: string): string => digest.slice(digest.indexOf(':') + 1);

/** @throws ImageFault if the blob is missing. */
function blobPath(blobs: Blobs, { digest }: Descriptor): string {
  const path = blobs.get(digest);
  if (path === undefined) throw new ImageFault(`blob ${hexOf(digest).slice(0, 12)}… is missing`);
  return path;
}

function readBlob(blobs: Blobs, of: Descriptor): Buffer {
  const path = blobPath(blobs, of);
  if (statSync(path).size > LARGEST_JSON)
    throw new ImageFault(`blob ${hexOf(of.digest).slice(0, 12)}… is too large for a manifest`);
  return readFileSync(path);
}

function readPart(folder: string, name: string): Buffer {
  const path = join(folder, name);
  if (!existsSync(path)) throw new OtherImageFormat(`not an OCI image layout (${name} is missing)`);
  if (statSync(path).size > LARGEST_JSON) throw new ImageFault(`${name} is too large`);
  return readFileSync(path);
}

/**
 * Unpacks only the files that belong to the layout. Other files are skipped, but paths outside the folder are an error.
 */
async function unpack(path: string, folder: string, context: ProbeContext): Promise<void> {
  await forEachTarEntry(path, context, async (entry) => {
    const name = normalize(entry.header.name);
    if (isAbsolute(name) || name.split('/').includes('..'))
      throw new ImageFault(`the archive contains "${entry.header.name}", which is not a valid path in an image layout`);
    if (
      entry.header.type !== 'file' ||
      !/^(?:oci-layout|index\.json|blobs\/sha(?:256|512)\/[0-9a-f]{64,128})$/u.test(name)
    )
      entry.resume();
    else {
      mkdirSync(dirname(join(folder, name)), { recursive: true });
      await pipeline(entry, createWriteStream(join(folder, name), { mode: 0o600 }));
    }
  });
}

/** The manifests of a multi-platform image have a suffix. Layers and configs have none. */
const BLOB_NAME = /^([0-9a-f]{64})(?:\.manifest\.json)?$/u;

/**
 * Lists images in skopeo's `dir` format. `skopeo copy` writes one folder, and `skopeo sync` writes one per image.
 * Returns null if there is no such image. skopeo writes `version` first, so it also marks an interrupted copy.
 */
function listSkopeoImages(root: string): ImageFiles[] | null {
  const names = globSync('**/version', { cwd: root }).map(dirname).toSorted();
  return names.length === 0 ? null : names.map((name) => listImage(join(root, name), name.replaceAll(sep, '/')));
}

function listImage(folder: string, name: string): ImageFiles {
  const manifest = join(folder, 'manifest.json');
  if (!existsSync(manifest)) throw new ImageFault(`${name}/manifest.json is missing`);
  const { size } = statSync(manifest);
  if (size > LARGEST_JSON) throw new ImageFault(`${name}/manifest.json is too large`);
  const digest = `sha256:${hash('sha256', readFileSync(manifest))}`;
  const blobs = readdirSync(folder).flatMap((file) => {
    const hex = BLOB_NAME.exec(file)?.[1];
    return hex === undefined ? [] : [{ digest: `sha256:${hex}`, path: join(folder, file) }];
  });
  const annotations = name === '.' ? {} : { 'org.opencontainers.image.ref.name': name };
  return { manifests: [{ digest, size, annotations }], files: [{ digest, path: manifest }, ...blobs] };
}
