/**
 * Images built from Debian's and conda-forge's packages, with the interface of the official ones. Each layer is a
 * folder in `layers/`. No public registry is contacted.
 */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { buildOnce, contentsOf, supportFile } from './cache.ts';
import type { Host } from './host.ts';
import { IMAGES, type ImageName, type ImageRecipe } from './image-recipes.ts';
import { condaProgram, debianRoot } from './roots.ts';
import { SYSTEM_PATH } from './shell.ts';

const ARCHITECTURE = process.arch === 'x64' ? 'amd64' : process.arch;
const PACK = `printf %s "$0" >manifest.json; printf %s "$1" >"$2"; shift 2
for layer; do ln -s "$layer/layer.tar" "$(cat "$layer/digest").tar"; done; tar -chf image *.json *.tar`;

export async function buildLayers({ layers }: ImageRecipe): Promise<string[]> {
  const script = supportFile('build-layer.sh');
  const built = new Array<string>();
  for (const { name, packages, program } of layers) {
    const root = await debianRoot(12, packages);
    const source = supportFile('layers', name);
    const lower = program === undefined ? root : `${dirname(await condaProgram(program))}:${root}`;
    const inputs = [contentsOf(script), contentsOf(source), lower, ...built];
    built.push(await buildOnce(`layer-${name}`, inputs, ['bash', script, lower, source, ...built]));
  }
  return built;
}

/**
 * Packs an archive for `docker load`.
 * @param layers folders with `layer.tar` and `digest`
 * @returns its path
 */
export async function packImage(
  tag: string,
  layers: readonly string[],
  config: ImageRecipe['config'],
): Promise<string> {
  const digests = layers.map((layer) => readFileSync(join(layer, 'digest'), 'utf8').trim());
  const created = '2026-01-01T00:00:00Z';
  const settings = JSON.stringify({
    architecture: ARCHITECTURE,
    os: 'linux',
    created,
    history: digests.map(() => ({ created })),
    config: { ...config, Env: [`PATH=${SYSTEM_PATH}${config.Path ?? ''}`, ...(config.Env ?? [])], Path: undefined },
    rootfs: { type: 'layers', diff_ids: digests.map((digest) => `sha256:${digest}`) },
  });
  const Config = `${createHash('sha256').update(settings).digest('hex')}.json`;
  const manifest = JSON.stringify([{ Config, RepoTags: [tag], Layers: digests.map((digest) => `${digest}.tar`) }]);
  const argv = ['sh', '-ec', PACK, manifest, settings, Config, ...layers];
  return join(await buildOnce('image', argv, argv), 'image');
}

/** Returns the path of an archive for `docker load`. */
export async function imageArchive(name: ImageName, tag: string = IMAGES[name].tag): Promise<string> {
  const recipe: ImageRecipe = IMAGES[name];
  const layers = await buildLayers(recipe);
  const printed = layers.flatMap((layer) => readFileSync(join(layer, 'env'), 'utf8').match(/.+/gu) ?? []);
  return packImage(tag, layers, { ...recipe.config, Env: [...(recipe.config.Env ?? []), ...printed] });
}

/** Loading another image under an existing tag moves the tag, as a pull does. */
export async function loadImage(host: Host, name: ImageName, tag?: string): Promise<void> {
  await host.run(`${host.engine ?? 'docker'} load --quiet`, { inputFile: await imageArchive(name, tag) });
}
