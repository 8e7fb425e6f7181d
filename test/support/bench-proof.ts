/**
 * Shared helpers for the `blackstart prove` benchmarks: measuring time and memory, generating many files, and comparing
 * with a baseline.
 */
import { execFileSync, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createWriteStream, mkdtempSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { pack } from 'tar-stream';
import { tryReadText } from '../../electron/engine/base/files/file-access.ts';
import { LAUNCHER, median, say, printGoal, secondsOf } from './bench-figures.ts';

const ROUNDS = Number(process.env['BENCH_ROUNDS'] ?? '1');
export const RESTIC = { RESTIC_PASSWORD: 'the password of a bench' };

/** @param words positional arguments, available as `$1`, `$2` and so on */
export function runShell(cwd: string, line: string, words: readonly string[] = [], env: object = {}): void {
  execFileSync('bash', ['-o', 'pipefail', '-c', line, 'bash', ...words], {
    cwd,
    env: { ...process.env, ...RESTIC, RESTIC_CACHE_DIR: join(cwd, 'cache'), ...env },
    stdio: ['ignore', 'ignore', 'inherit'],
  });
}

export interface Measurement {
  seconds: number;
  megabytes: number;
  printed: string;
  /** Returns the second at which the progress on stderr first matched, or NaN. */
  secondsUntil(pattern: RegExp): number;
}

/** Measures a restore test with a fresh data folder. */
export function measureProof(folder: string, backup: string, expected: string): Promise<Measurement> {
  const words = ['prove', join(folder, backup), '--data-dir', mkdtempSync(join(folder, 'data-'))];
  return measureCommand(words, expected, { env: RESTIC });
}

/**
 * Measures the entire command. Memory covers only Blackstart's own process, and is only measured on Linux.
 * @param expected text that the output must contain
 */
export async function measureCommand(
  words: readonly string[],
  expected: string,
  { cwd, env, mayFail = false }: { cwd?: string; env: object; mayFail?: boolean },
): Promise<Measurement> {
  const start = performance.now();
  // Under `npm run`, Blackstart resolves relative paths from INIT_CWD.
  const variables = { ...process.env, INIT_CWD: cwd, ...env };
  const child = spawn(LAUNCHER, words, { cwd, env: variables, stdio: ['ignore', 'pipe', 'pipe'] });
  let megabytes = 0;
  const watch = setInterval(() => {
    const most = /VmHWM:\s+(\d+)/u.exec(tryReadText(`/proc/${child.pid}/status`) ?? '')?.[1];
    if (most !== undefined) megabytes = Math.round((Number(most) * 1024) / 1e6);
  }, 50);
  const elapsed = (): number => (performance.now() - start) / 1000;
  const progress: { seconds: number; piece: string }[] = [];
  child.stderr.setEncoding('utf8').on('data', (piece: string) => progress.push({ seconds: elapsed(), piece }));
  const [printed] = await Promise.all([text(child.stdout), once(child, 'close')]);
  clearInterval(watch);
  const errors = progress.map(({ piece }) => piece).join('');
  if ((child.exitCode !== 0 && !mayFail) || !printed.includes(expected))
    throw new Error(`The command failed or did not print "${expected}": ${printed}${errors}`);
  const secondsUntil = (pattern: RegExp): number =>
    progress.find(({ piece }) => pattern.test(piece))?.seconds ?? Number.NaN;
  return { seconds: elapsed(), megabytes, printed, secondsUntil };
}

/**
 * Runs the baseline and the restore test alternately, BENCH_ROUNDS times.
 * @returns the median restore test time as a multiple of the baseline time
 */
export async function timeAgainstBaseline(
  peer: { name: string; run(): void; tidy?(): void },
  prove: () => Promise<Measurement>,
): Promise<{ ratio: number; seconds: number }> {
  const rounds: { ratio: number; seconds: number }[] = [];
  for (let round = 0; round < ROUNDS; round += 1) {
    const theirs = await secondsOf(() => peer.run());
    peer.tidy?.();
    const { seconds, megabytes } = await prove();
    say(
      `prove ${seconds.toFixed(1)} s, ${megabytes} MB   ${peer.name} ${theirs.toFixed(1)} s   ${(seconds / theirs).toFixed(2)} ×   load ${loadavg()[0]?.toFixed(1)}`,
    );
    rounds.push({ ratio: seconds / theirs, seconds });
  }
  return { ratio: median(rounds.map(({ ratio }) => ratio)), seconds: median(rounds.map(({ seconds }) => seconds)) };
}

export function sayAtMost(most: number, { ratio }: { ratio: number }): void {
  printGoal(`at most ${most} × (${ratio.toFixed(2)} ×)`, ratio <= most);
}

/**
 * Writes a tar.gz of text files, 100 per folder.
 * @param bytes average file size
 * @returns the text that a restore test prints for these files
 */
export async function writeManyFiles(path: string, count: number, bytes: number): Promise<string> {
  const archive = pack();
  const written = pipeline(archive, createGzip({ level: 1 }), createWriteStream(path));
  for (let id = 0; id < count; id++) {
    const content = randomBytes(Math.ceil((bytes * (1 + (id % 19))) / 20)).toString('hex');
    await new Promise((resolve) => {
      archive.entry({ name: `site/uploads/${Math.floor(id / 100)}/document-${id}.txt` }, content, resolve);
    });
  }
  archive.finalize();
  await written;
  return `${count.toLocaleString('en')} files`;
}
