/** Images of a given total size, for benches. Half of each is incompressible, and half is text. */
import { buildOnce } from './cache.ts';
import { IMAGES } from './image-recipes.ts';
import { buildLayers, packImage } from './images.ts';

const IMAGE_MB = 250;
/** The same seed gives the same bytes. A gzip of the text is about a quarter of its size. */
const STREAMS = {
  random: 'openssl enc -aes-128-ctr -K "$(printf %032x "$0")" -iv 00000000000000000000000000000000 </dev/zero',
  text: `awk -v seed="$0" 'BEGIN { srand(seed)
    for (;;) printf "export const item%x = lookUp(table%d, %d);\\n", rand() * 2^24, rand() * 100, rand() * 2^16 }'`,
};

function generateLayer(kind: keyof typeof STREAMS, seed: number, megabytes: number): Promise<string> {
  const script = `mkdir ${kind}; ${STREAMS[kind]} | head -c "$1" | split --bytes=1M - ${kind}/
    tar --sort=name --mtime=@0 --remove-files -cf layer.tar ${kind}; sha256sum layer.tar | cut -c1-64 >digest`;
  const argv = ['sh', '-ec', script, String(seed), String(Math.round(megabytes * 2 ** 20))];
  return buildOnce(`layer-${kind}`, argv, argv);
}

/**
 * Returns archives for `docker load`. The images share a small base layer, and each runs until it is stopped.
 * @param count by default one image for each 250 MB
 */
export async function largeImages(
  totalMb = 1000,
  count = Math.ceil(totalMb / IMAGE_MB),
): Promise<{ tag: string; archive: string }[]> {
  const base = await buildLayers(IMAGES.busybox);
  const layerMb = totalMb / count / 2;
  const images = [];
  for (let seed = 1; seed <= count; seed++) {
    const layers = await Promise.all([generateLayer('random', seed, layerMb), generateLayer('text', seed, layerMb)]);
    const tag = `registry.example.com/large/part-${seed}:1`;
    const archive = await packImage(tag, [...base, ...layers], { Cmd: ['sleep', 'infinity'], StopSignal: 'SIGKILL' });
    images.push({ tag, archive });
  }
  return images;
}
