/** What the measurements in test/bench share: a folder that goes away, times, and the lines that they print. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

const ROOT = resolve(import.meta.dirname, '../..');
export const LAUNCHER = join(ROOT, 'electron/cli/blackstart');

export function say(line: string): void {
  process.stdout.write(`${line}\n`);
}

/** In the checkout, since /tmp may be memory and fsync counts. It is removed at the end, also after Ctrl-C. */
export function makeBenchFolder(name: string): string {
  mkdirSync(join(ROOT, 'build'), { recursive: true });
  const folder = mkdtempSync(join(ROOT, 'build', `bench-${name}-`));
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }));
  process.once('SIGINT', () => process.exit(130));
  return folder;
}

/** The size to measure: the first argument, else `usual` times BENCH_SCALE. */
export function benchSize(usual: number): number {
  return Number(process.argv[2] ?? usual * Number(process.env['BENCH_SCALE'] ?? '1'));
}

/** Says so when a program to compare with is missing. @param where the Debian package that has it */
export function hasPeer(program: string, where: string): boolean {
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

/** Prints and returns the cost of one unit at the large size, as a ratio to that at the small one: 1 is linear. */
export function sayGrowth(unit: string, small: TimeAtSize, large: TimeAtSize): number {
  const growth = large.seconds / large.size / (small.seconds / small.size);
  const [from, to] = [small, large].map(({ size }) => size.toLocaleString('en'));
  say(`growth: one ${unit} of ${to} costs ${growth.toFixed(2)} × one of ${from}`);
  return growth;
}

/** @param whyNot where it is known what stands in the way */
export function sayMark(mark: string, isReached: boolean, whyNot?: string): void {
  say(`mark: ${mark}: ${isReached ? 'reached' : 'MISSED'}`);
  if (!isReached && whyNot !== undefined) say(`why: ${whyNot}`);
}

/**
 * A runbook whose steps are all the same; returns its path.
 * @param step fields of each, as YAML
 * @param front further lines of the front matter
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
