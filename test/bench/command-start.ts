/**
 * Measures CLI startup time against an empty Node process. The bundle is started the same way the launcher starts it.
 */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CLI } from '../../scripts/places.mjs';
import { median, printGoal } from '../support/bench-figures.ts';

const ROUNDS = 21;
const MARK = 2;
const folder = mkdtempSync(join(tmpdir(), 'blackstart-bench-'));
const env = { ...process.env, NODE_COMPILE_CACHE: join(folder, 'compiled') };
const ours = (...words: string[]): string[] => ['--no-warnings', '--min-semi-space-size=16', CLI, ...words];

function timeOf(words: readonly string[]): number {
  const begun = performance.now();
  execFileSync(process.execPath, words, { env, stdio: 'ignore' });
  return performance.now() - begun;
}

timeOf(ours('demo', '--data-dir', folder));
for (const words of [['--version'], ['status', 'last', '--data-dir', join(folder, 'first-drill')]]) {
  const rounds = Array.from({ length: ROUNDS }, () => ({ own: timeOf(ours(...words)), peer: timeOf(['-e', '0']) }));
  const [own, peer] = [median(rounds.map((one) => one.own)), median(rounds.map((one) => one.peer))];
  console.log(
    `${words.slice(0, 2).join(' ').padEnd(12)} ${own.toFixed(0)} ms; node -e 0 ${peer.toFixed(0)} ms; ${(own / peer).toFixed(1)} ×`,
  );
  printGoal(
    `at most ${MARK} ×`,
    own <= MARK * peer,
    'it loads the whole engine, and checks the run against its schemas',
  );
}
rmSync(folder, { recursive: true });
