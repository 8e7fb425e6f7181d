/**
 * Benchmarks the `dir` check with a checksum file over many small files, against `sha256sum --check` on the same file.
 * Usage: node test/bench/dir-sums.ts [files, default 100,000]. Goal: at most 2 × sha256sum.
 */
import { execFileSync } from 'node:child_process';
import { hash, randomBytes } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  benchSize,
  hasBaselineTool,
  makeBenchFolder,
  median,
  say,
  sayGrowth,
  printGoal,
  secondsOf,
  type TimeAtSize,
} from '../support/bench-figures.ts';
import { makeBench } from '../support/probe.ts';

const ROUNDS = 3;
const FILE_BYTES = 1024;
const IN_A_FOLDER = 1000;
const files = Math.round(benchSize(100_000));
const folder = makeBenchFolder('dir');
const bench = makeBench();
process.once('exit', () => bench.remove());
const isCompared = hasBaselineTool('sha256sum', 'coreutils');

function writeFiles(path: string, count: number): void {
  const lines = Array.from({ length: count }, (_, index) => {
    const below = `folder-${Math.floor(index / IN_A_FOLDER)}`;
    if (index % IN_A_FOLDER === 0) mkdirSync(join(path, below), { recursive: true });
    const bytes = randomBytes(FILE_BYTES);
    writeFileSync(join(path, below, `file-${index}`), bytes);
    return `${hash('sha256', bytes)}  ${below}/file-${index}\n`;
  });
  writeFileSync(join(path, 'SHA256SUMS'), lines.join(''));
}

async function measure(size: number): Promise<TimeAtSize & { ratio: number }> {
  const path = join(folder, String(size));
  writeFiles(path, size);
  const rounds: { ours: number; peer: number }[] = [];
  for (let round = 0; round < ROUNDS; round += 1) {
    const peer = isCompared
      ? await secondsOf(() => execFileSync('sha256sum', ['--check', '--quiet', 'SHA256SUMS'], { cwd: path }))
      : Number.NaN;
    const ours = await secondsOf(async () => {
      const result = await bench.probe({ kind: 'dir', path, sums: join(path, 'SHA256SUMS') });
      if (result.outcome !== 'pass') throw new Error(result.summary);
    });
    rounds.push({ ours, peer });
  }
  const seconds = median(rounds.map(({ ours }) => ours));
  const peer = median(rounds.map((one) => one.peer));
  const beside = isCompared ? `   sha256sum ${peer.toFixed(2)} s   ${(seconds / peer).toFixed(2)} ×` : '';
  say(`${size.toLocaleString('en')} files: dir ${seconds.toFixed(2)} s${beside}`);
  return { size, seconds, ratio: seconds / peer };
}

const small = await measure(Math.ceil(files / 10));
const large = await measure(files);
sayGrowth('file', small, large);
if (isCompared)
  printGoal(
    'at most 2 × sha256sum',
    large.ratio <= 2,
    'the check also lists the folder for sizes and ages, and reads sums of any form; more needs a second thread',
  );
