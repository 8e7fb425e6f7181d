/**
 * Measures Blackstart's own memory use while testing a tar.gz, at 10 × the files and at 10 × the bytes. Goal: under 500
 * MB.
 */
import { join } from 'node:path';
import { benchSize, makeBenchFolder, say, printGoal } from '../support/bench-figures.ts';
import { measureProof, writeManyFiles } from '../support/bench-proof.ts';

const folder = makeBenchFolder('memory');

async function measure(count: number, bytes: number): Promise<number> {
  const files = await writeManyFiles(join(folder, 'site.tar.gz'), count, bytes);
  const { seconds, megabytes } = await measureProof(folder, 'site.tar.gz', files);
  say(`${files} with ${Math.round((count * bytes) / 1e6)} MB: ${megabytes} MB of memory, ${seconds.toFixed(1)} s`);
  return megabytes;
}

const count = benchSize(40_000);
const most = Math.max(await measure(count, 1000), await measure(count, 10_000), await measure(10 * count, 100));
printGoal('under 500 MB', most < 500);
