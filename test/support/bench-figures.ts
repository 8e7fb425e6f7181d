/** Shared helpers for the benchmarks in test/bench: a temporary folder, timing and output. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

const ROOT = resolve(import.meta.dirname, '../..');
export const LAUNCHER = join(ROOT, 'electron/cli/blackstart');

export function say(line: string): void {
  process.stdout.write(`${line}\n`);
}

/**
 * Creates the folder in the checkout, because /tmp may be a tmpfs and fsync cost matters. It is removed on exit,
 * including on Ctrl+C.
 */
export function makeBenchFolder(name: string): string {
  mkdirSync(join(ROOT, 'build'), { recursive: true });
  const folder = mkdtempSync(join(ROOT, 'build', `bench-${name}-`));
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }));
  process.once('SIGINT', () => process.exit(130));
  return folder;
}

/** Returns the size to benchmark: the first argument if given, otherwise `usual` multiplied by BENCH_SCALE. */
export function benchSize(usual: number): number {
  return Number(process.argv[2] ?? usual * Number(process.env['BENCH_SCALE'] ?? '1'));
}

/**
 * Returns whether the baseline program is installed, and prints a notice if it is not.
 * @param where the Debian package that provides it
 */
export function hasBaselineTool(program: string, where: string): boolean {
  if (spawnSync(program, ['--version'], { stdio: 'ignore' }).error === undefined) return true;
  say(`${program} is missing, so the mark is not judged. Install it: sudo apt install ${where}`);
  return false;
}

export async function secondsOf(work: () => unknown): Promise<number> {
  const start = performance.now();
  await work();
  return (performance.now() - start) / 1000;
}

export function median(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] ?? Number.NaN;
}

export interface TimeAtSize {
  size: number;
  seconds: number;
}

/**
 * Prints and returns the ratio of the per-unit cost at the large size to that at the small size. A ratio of 1 means
 * linear scaling.
 */
export function sayGrowth(unit: string, small: TimeAtSize, large: TimeAtSize): number {
  const growth = large.seconds / large.size / (small.seconds / small.size);
  const [from, to] = [small, large].map(({ size }) => size.toLocaleString('en'));
  say(`growth: one ${unit} of ${to} costs ${growth.toFixed(2)} × one of ${from}`);
  return growth;
}

/** @param whyNot the reason for missing the goal, if known */
export function printGoal(mark: string, isReached: boolean, whyNot?: string): void {
  say(`mark: ${mark}: ${isReached ? 'reached' : 'MISSED'}`);
  if (!isReached && whyNot !== undefined) say(`why: ${whyNot}`);
}

/**
 * Writes a runbook with identical steps and returns its path.
 * @param step fields of each step, as YAML
 * @param front extra front matter lines
 */
export function writeRunbook(folder: string, steps: number, step = 'run: ["true"]', front = ''): string {
  const path = join(folder, `steps-${steps}.runbook.md`);
  const blocks = Array.from(
    { length: steps },
    (_, i) => `### Step ${i}\n\n\`\`\`yaml step\nid: s${i}\nkind: run\n${step}\n\`\`\`\n`,
  );
  writeFileSync(
    path,
    `---\nblackstart: 1\nid: steps-${steps}\ntitle: The same, often\nsystem: bench\nowner: bench\nreviewed: 2026-11-01\nseverity: low\nscenario: A bench.\n${front}\n---\n\n## All\n\n${blocks.join('\n')}`,
  );
  return path;
}
