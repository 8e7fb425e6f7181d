/**
 * Reads archives from `docker save` and `skopeo copy docker-archive:`. They have no registry manifest, so the config
 * digest identifies the image, and layers are verified against the config's diff_ids.
 */
import { createHash } from 'node:crypto';
import { statSync } from 'node:fs';
import { z } from 'zod';
import {
  contentDigest,
  Descriptor,
  ImageConfig,
  ImageFault,
  OtherImageFormat,
  parseImageJson,
  formatPlatform,
  matchesTag,
  type FoundImage,
  type ImageReading,
  type WantedImage,
  forEachTarEntry,
  selectPlatform,
} from './image.ts';
import type { ProbeContext } from '../probe.ts';

const SavedImage = z.looseObject({
  Config: z.string(),
  RepoTags: z.array(z.string()).nullish(),
  Layers: z.array(z.string()).nullish(),
  /** Sources of layers that are not in the archive, keyed by diff_id. */
  LayerSources: z.record(z.string(), Descriptor).nullish(),
});
type SavedImage = z.infer<typeof SavedImage>;
const Manifest = z.array(SavedImage).min(1);
const SMALL = 4 * 1024 * 1024;

interface Entries {
  /** Full contents of small files, such as the manifest and configs. */
  small: Map<string, Buffer>;
  /** Digest of each file's decompressed content. */
  digests: Map<string, string>;
  links: Map<string, string>;
}

/** @throws ImageFault if an image is corrupt or the requested image is missing. */
export async function readDockerArchive(
  path: string,
  wanted: WantedImage,
  context: ProbeContext,
): Promise<ImageReading> {
  if (statSync(path).isDirectory()) throw new OtherImageFormat('expected a docker archive but found a folder');
  const entries = await readEntries(path, context);
  if (!entries.small.has('manifest.json'))
    throw new OtherImageFormat('not a docker archive (manifest.json is missing)');
  const saved = parseImageJson(required(entries, 'manifest.json'), Manifest, 'manifest.json');
  const { tag } = wanted;
  const tagged =
    tag === undefined ? saved : saved.filter((one) => one.RepoTags?.some((name) => matchesTag(name, tag)) === true);
  if (tagged.length === 0) throw new ImageFault(`no image with tag ${tag ?? ''} was found`);
  const images = tagged.map((one) => judgeImage(entries, one));
  const fitting = selectPlatform(images, wanted.platform);
  return {
    images: fitting,
    blobs: fitting.reduce((sum, { layers, absent }) => sum + layers - absent + 1, 0),
    tags: saved.flatMap((one) => one.RepoTags ?? []),
  };
}

function judgeImage(entries: Entries, { Config, Layers, LayerSources }: SavedImage): FoundImage {
  const bytes = required(entries, Config);
  const digest = createHash('sha256').update(bytes).digest('hex');
  const named = /([0-9a-f]{64})/u.exec(Config)?.[1];
  if (named !== undefined && named !== digest) throw new ImageFault('the config is corrupt or was modified');
  const config = parseImageJson(bytes, ImageConfig, 'the config');
  const layers = Layers ?? [];
  const contents = config.rootfs.diff_ids;
  if (contents.length !== layers.length) throw new ImageFault('the config and the manifest list different layers');
  const absent = layers.filter(
    (name, number) => !isThere(entries, name, contents[number] ?? '', LayerSources ?? {}),
  ).length;
  return {
    manifest: null,
    indexes: [],
    config: digest,
    platform: formatPlatform(config),
    layers: layers.length,
    absent,
  };
}

/** Returns false for a foreign layer, which must be downloaded separately. */
function isThere(
  entries: Entries,
  name: string,
  diffId: string,
  sources: NonNullable<SavedImage['LayerSources']>,
): boolean {
  const found = entries.digests.get(followed(entries, name));
  if (found === undefined && (sources[diffId]?.urls ?? []).length > 0) return false;
  if (found === undefined) throw new ImageFault(`layer ${name} is missing`);
  if (`sha256:${found}` !== diffId)
    throw new ImageFault(`layer ${name} is corrupt or was modified (its digest does not match the config)`);
  return true;
}

function required(entries: Entries, name: string): Buffer {
  const bytes = entries.small.get(followed(entries, name));
  if (bytes === undefined) throw new ImageFault(`${name} is missing`);
  return bytes;
}

/** Before version 25, `docker save` stores a shared layer once and symlinks to it as `../ID/layer.tar`. */
function followed(entries: Entries, name: string): string {
  const target = entries.links.get(name);
  return target === undefined ? name : target.replace(/^(?:\.\.\/)+/u, '');
}

async function readEntries(path: string, context: ProbeContext): Promise<Entries> {
  const entries: Entries = { small: new Map(), digests: new Map(), links: new Map() };
  await forEachTarEntry(path, context, async (entry) => {
    const { type, linkname, size } = entry.header;
    const name = entry.header.name.replace(/^\.\//u, '');
    if (type === 'symlink' || type === 'link') entries.links.set(name, linkname ?? '');
    if (type !== 'file') return void entry.resume();
    context.progress(`checking ${name}`);
    const isKept = (size ?? 0) <= SMALL && /\.json$|^[0-9a-f]{64}$|^blobs\/sha256\//u.test(name);
    const kept: Buffer[] | null = isKept ? [] : null;
    entries.digests.set(name, await contentDigest(buffersOf(entry, kept), 'sha256', context.signal));
    if (kept !== null) entries.small.set(name, Buffer.concat(kept));
  });
  return entries;
}

async function* buffersOf(entry: AsyncIterable<unknown>, kept: Buffer[] | null): AsyncGenerator<Buffer> {
  for await (const chunk of entry) {
    const bytes = z.instanceof(Buffer).parse(chunk);
    kept?.push(bytes);
    yield bytes;
  }
}
