/**
 * Benchmarks `blackstart rehearse` end to end with many no-op steps, and the same run with `--json-lines`, which renders
 * nothing. The time of a one-step run is subtracted to exclude startup and shutdown.
 * Usage: node test/bench/terminal-run.ts [steps, default 500]. Goal: linear scaling, and at most 10 ms per step.
 */
import { execFileSync } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import {
  LAUNCHER,
  benchSize,
  makeBenchFolder,
  median,
  say,
  sayGrowth,
  printGoal,
  secondsOf,
  writeRunbook,
  type TimeAtSize,
} from '../support/bench-figures.ts';

const ROUNDS = 3;
/** Highest growth ratio that still counts as linear, allowing for noise. */
const LINEAR = 1.25;
const steps = Math.round(benchSize(500));
const folder = makeBenchFolder('terminal');

async function timeRun(size: number, ...flags: string[]): Promise<number> {
  const runbook = writeRunbook(folder, size);
  const times: number[] = [];
  for (let round = 0; round < ROUNDS; round += 1) {
    const argv = ['rehearse', runbook, '--data-dir', mkdtempSync(join(folder, 'data-')), ...flags];
    times.push(await secondsOf(() => execFileSync(LAUNCHER, argv, { stdio: 'pipe', maxBuffer: Infinity })));
  }
  return median(times);
}

const oneStep = await timeRun(1);

async function measure(what: string, size: number, ...flags: string[]): Promise<TimeAtSize> {
  const whole = await timeRun(size, ...flags);
  const seconds = whole - oneStep;
  say(`${what}: ${size} steps in ${whole.toFixed(2)} s, ${((1000 * seconds) / size).toFixed(1)} ms a step`);
  return { size, seconds };
}

say(`terminal: 1 step in ${oneStep.toFixed(2)} s`);
const small = await measure('terminal', Math.ceil(steps / 5));
const large = await measure('terminal', steps);
const peer = await measure('--json-lines', steps, '--json-lines');
say(`the terminal takes ${(large.seconds / peer.seconds).toFixed(2)} × --json-lines`);
const growth = sayGrowth('step', small, large);
printGoal('linear, at most 10 ms a step', growth > 0 && growth <= LINEAR && large.seconds / steps <= 0.01);
