/** Lists images in skopeo's `dir` format. `skopeo copy` writes one folder, and `skopeo sync` writes one per image. */
import { hash } from 'node:crypto';
import { existsSync, globSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, sep } from 'node:path';
import { ImageFault, type ImageFiles, LARGEST_JSON } from './image.ts';

/** The manifests of a multi-platform image have a suffix. Layers and configs have none. */
const BLOB_NAME = /^([0-9a-f]{64})(?:\.manifest\.json)?$/u;

/** Returns null if there is no such image. skopeo writes `version` first, so it also marks an interrupted copy. */
export function listSkopeoImages(root: string): ImageFiles[] | null {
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
