/** Finds an image for the temporary pods of a rebuild, which cannot pull one. */
import { createReadStream, statSync } from 'node:fs';
import type { SnapshotImage } from '../../../contract/snapshot.ts';
import { readMembers } from '../../backups/formats/tar/tar-members.ts';
import { ByteSource } from '../../backups/layers/byte-source.ts';
import { unpackLayer } from '../../checks/readiness/image/image.ts';
import type { HasImages, ImageStore } from './images.ts';

/** What a restore into a claim runs. */
export const CLAIM_PROGRAMS = ['sh', 'tar', 'find', 'stat', 'sleep'];
/** What the test of a sandbox's isolation runs. */
export const PROBE_PROGRAMS = ['sh', 'curl|nc|bash'];

const PROGRAM = /^\.?\/?(?:usr\/(?:local\/)?)?s?bin\/(\.wh\.)?([^/]+)$/u;

/** The programs that a layer adds (true) or deletes (false). */
type LayerPrograms = Map<string, boolean>;

/** Unpacking a layer takes seconds, and the checks and steps of one rebuild ask for it many times. */
const listings = new Map<string, Promise<LayerPrograms>>();

/**
 * Returns the smallest image that has all the programs, or null.
 * @param programs Each entry lists alternatives, such as `wget|curl`.
 */
export async function findToolImage(
  images: ImageStore,
  snapshot: HasImages,
  programs: readonly string[],
): Promise<SnapshotImage | null> {
  for (const image of snapshot.images.toSorted((a, b) => a.size - b.size)) {
    const found = await listPrograms(images, snapshot, image.id).catch(() => new Set());
    if (programs.every((names) => names.split('|').some((name) => found.has(name)))) return image;
  }
  return null;
}

async function listPrograms(images: ImageStore, snapshot: HasImages, id: string): Promise<Set<string>> {
  const found = new Set<string>();
  for (const path of images.layerPaths(snapshot, id))
    for (const [program, isAdded] of await listLayer(path)) found[isAdded ? 'add' : 'delete'](program);
  return found;
}

function listLayer(path: string): Promise<LayerPrograms> {
  const { size, mtimeMs } = statSync(path);
  const key = `${path} ${size} ${mtimeMs}`;
  const listing = listings.get(key) ?? readLayer(path);
  listings.set(key, listing);
  listing.catch(() => listings.delete(key));
  return listing;
}

async function readLayer(path: string): Promise<LayerPrograms> {
  const programs: LayerPrograms = new Map();
  const layer = new ByteSource(createReadStream(path, { highWaterMark: 1024 * 1024 }));
  try {
    await readMembers(new ByteSource(await unpackLayer(layer)), ({ name }) => {
      const [, whiteout, program] = PROGRAM.exec(name) ?? [];
      if (program !== undefined) programs.set(program, whiteout === undefined);
      return null;
    });
  } finally {
    await layer.close();
  }
  return programs;
}
