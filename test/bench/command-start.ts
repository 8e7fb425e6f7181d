/**
 * Measures CLI startup time against an empty Node process. The bundle is started the same way the launcher starts it.
 */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CLI } from '../../scripts/places.mjs';
import { median, printGoal, writeRunbook } from '../support/bench-figures.ts';

const ROUNDS = 21;
const folder = mkdtempSync(join(tmpdir(), 'blackstart-bench-'));
const ours = (...words: string[]): string[] => ['--no-warnings', '--min-semi-space-size=16', CLI, ...words];

function timeOf(words: readonly string[]): number {
  const begun = performance.now();
  const { stdout, stderr } = spawnSync(process.execPath, words, { encoding: 'utf8' });
  if (stdout === '' && stderr !== '') throw new Error(stderr);
  return performance.now() - begun;
}

timeOf(ours('demo', '--data-dir', folder));
const demo = join(folder, 'first-drill');
mkdirSync(join(demo, 'runbooks'), { recursive: true });
writeRunbook(join(demo, 'runbooks'), 10);
for (const [command, goal] of Object.entries({ '--version': 2, 'status last': 6, status: 6 })) {
  const words = command === '--version' ? [command] : [...command.split(' '), '--data-dir', demo];
  const rounds = Array.from({ length: ROUNDS }, () => ({ own: timeOf(ours(...words)), peer: timeOf(['-e', '0']) }));
  const own = median(rounds.map((one) => one.own));
  const peer = median(rounds.map((one) => one.peer));
  console.log(
    `${command.padEnd(12)} ${own.toFixed(0)} ms; node -e 0 ${peer.toFixed(0)} ms; ${(own / peer).toFixed(1)} ×`,
  );
  printGoal(`at most ${goal} ×`, own <= goal * peer);
}
rmSync(folder, { recursive: true });
