/**
 * Measures how long `blackstart prove` takes to identify a folder of 10,000 backups, against `ls -l`.
 * Usage: node test/bench/first-answer.ts [backups]. Goal: less than one second slower.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const ROUNDS = 5;
const LAUNCHER = fileURLToPath(new URL('../../electron/cli/blackstart', import.meta.url));
/** The last line is omitted so that no server is started after the first output. */
const DUMP = '--\n-- PostgreSQL database dump\n--\n\n-- Dumped from database version 16.4\n';
const count = Number(process.argv[2] ?? '10000');
const folder = mkdtempSync(join(tmpdir(), 'first-answer-'));
const copies = join(folder, 'copies');

/**
 * Measures the time from process start to first output. Takes the best of several rounds to filter out background load.
 */
async function measure(title: string, program: string, ...args: string[]): Promise<void> {
  let best = Infinity;
  let said = '';
  for (let round = 0; round < ROUNDS; round++) {
    const start = performance.now();
    const child = spawn(program, args, { stdio: ['ignore', 'pipe', 'inherit'] });
    child.stdout.once('data', (chunk) => {
      [best, said] = [Math.min(best, performance.now() - start), String(chunk)];
    });
    await once(child, 'close');
  }
  process.stdout.write(`${title.padEnd(12)}${best.toFixed(0).padStart(6)} ms   ${said.split('\n')[0] ?? ''}\n`);
}

try {
  mkdirSync(copies);
  for (let hours = 9; hours < count + 9; hours++)
    writeFileSync(
      join(copies, `shop-${new Date(Date.now() - hours * 3_600_000).toISOString().slice(0, 13)}00Z.sql`),
      DUMP,
    );
  await measure('ls -l', 'ls', '-l', copies);
  await measure('start alone', LAUNCHER, '--version');
  await measure('prove', LAUNCHER, 'prove', copies, '--data-dir', join(folder, 'data'));
} finally {
  rmSync(folder, { recursive: true, force: true });
}
