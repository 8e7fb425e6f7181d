/**
 * Measures how fast high-volume step output is masked, hashed and stored, relative to `tee FILE | sha256sum` on the
 * same data. Blackstart syncs its copy to disk before it finishes; the baseline does not.
 * Usage: node test/bench/output-flood.ts [GiB, default 1; twice that size is also measured]. Goal: ≥ 1 × at both sizes.
 */
import { execFileSync } from 'node:child_process';
import { openSync, closeSync, rmSync, writeSync } from 'node:fs';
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
  writeRunbook,
  type TimeAtSize,
} from '../support/bench-figures.ts';
import { timeRehearsal } from '../support/bench-run.ts';

const MATERIAL_BYTES = 64 * 2 ** 20;
const SECRETS = ['correct horse battery staple', 'pg-Password-17!', 'enc:v1:k8f0aQ2w9sLx7ZrTq1', 'short6'];

const copies = Math.max(1, Math.round((benchSize(1) * 2 ** 30) / MATERIAL_BYTES));
const folder = makeBenchFolder('flood');
const material = join(folder, 'material');
const isCompared = hasBaselineTool('sha256sum', 'coreutils');
writeMaterial(material);
for (const [index, secret] of SECRETS.entries()) process.env[`BENCH_SECRET_${index}`] = secret;

const small = await measure(copies, 3);
const large = await measure(2 * copies, 1);
sayGrowth('MiB', small, large);
say(`most memory ${Math.round(process.resourceUsage().maxRSS / 1000)} MB`);
if (isCompared) printGoal('at least 1 × tee | sha256sum at both sizes', small.ratio >= 1 && large.ratio >= 1);

async function measure(count: number, rounds: number): Promise<TimeAtSize & { ratio: number }> {
  const files = Array.from({ length: count }, () => material);
  const runbook = writeFloodRunbook(files);
  const times: { ours: number; peer: number }[] = [];
  for (let round = 0; round < rounds; round += 1)
    times.push({ peer: isCompared ? await timeTee(files) : Number.NaN, ours: await timeRehearsal(folder, runbook) });
  const seconds = median(times.map(({ ours }) => ours));
  const peer = median(times.map((one) => one.peer));
  const size = (count * MATERIAL_BYTES) / 2 ** 20;
  const beside = isCompared
    ? `   tee | sha256sum ${Math.round(size / peer)} MiB/s   ${(peer / seconds).toFixed(2)} ×`
    : '';
  say(`${size} MiB: ours ${Math.round(size / seconds)} MiB/s${beside}`);
  return { size, seconds, ratio: peer / seconds };
}

/** Passes the secrets to the step so that the run has to mask them. */
function writeFloodRunbook(files: readonly string[]): string {
  const env = SECRETS.map((_, index) => `S${index}: {secret: s${index}}`);
  const secrets = SECRETS.map((_, index) => `s${index}: {sources: [{env: BENCH_SECRET_${index}}]}`);
  const step = `run: ${JSON.stringify(['cat', ...files])}\nenv: {${env.join(', ')}}`;
  return writeRunbook(folder, 1, step, `secrets: {${secrets.join(', ')}}`);
}

async function timeTee(files: readonly string[]): Promise<number> {
  const copy = join(folder, 'tee');
  const script = 'copy=$1; shift; cat "$@" | tee "$copy" | sha256sum';
  const seconds = await secondsOf(() => execFileSync('/bin/sh', ['-c', script, 'sh', copy, ...files]));
  rmSync(copy);
  return seconds;
}

/** Writes unique lines that resemble restore output. One line in 10,000 contains a secret. */
function writeMaterial(path: string): void {
  const file = openSync(path, 'w');
  let state = 1;
  let written = 0;
  while (written < MATERIAL_BYTES) {
    let block = '';
    for (let line = 0; line < 5_000; line += 1) {
      state = (Math.imul(state, 1_103_515_245) + 12_345) >>> 0;
      block += `2026-04-25 14:${String(state % 60).padStart(2, '0')} pg_restore: processing data for table "public.t${state % 977}" row ${state} ${(state * 7919).toString(36)}\n`;
    }
    const bytes = Buffer.from(`${block}password=${SECRETS[state % SECRETS.length] ?? ''}\n`);
    written += writeSync(file, bytes.subarray(0, MATERIAL_BYTES - written));
  }
  closeSync(file);
}
