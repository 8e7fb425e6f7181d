/**
 * Measures what row digests add to opening the dump from `prove-dump`. It compares CPU time, including the temporary
 * server's, so that a busy machine matters less. It needs Linux.
 * Usage: BENCH_MB=50 BENCH_ROUNDS=3 npm run bench row-digests
 * Goal: at most 15 % more.
 */
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Tally } from '../../electron/engine/comparison/previous/tally.ts';
import { openBackup } from '../../electron/engine/restore/open/open-backup.ts';
import { makeBenchFolder, median, printGoal, say } from '../support/bench-figures.ts';
import { dumpShop, withPeerServer } from '../support/bench-postgres.ts';
import { makeBench } from '../support/probe.ts';

const MEGABYTES = Number(process.env['BENCH_MB'] ?? '50');
const ROUNDS = Number(process.env['BENCH_ROUNDS'] ?? '1');
const REPEATS = 10;
const TICKS_A_SECOND = 100;
const folder = makeBenchFolder('digests');

/** Returns the user and system time of this process and of the child processes that have ended. */
function cpuSeconds(): number {
  const fields = readFileSync('/proc/self/stat', 'utf8')
    .replace(/^.*\) /su, '')
    .split(' ');
  return fields.slice(11, 15).reduce((sum, ticks) => sum + Number(ticks), 0) / TICKS_A_SECOND;
}

/** Restores vary by more than the digests cost, so these are computed several times and the difference is divided. */
class RepeatingTally extends Tally {
  override async noteRows(...args: Parameters<Tally['noteRows']>): Promise<void> {
    for (let time = 0; time < REPEATS; time += 1) await super.noteRows(...args);
  }
}

async function measure(tally?: Tally): Promise<number> {
  const bench = makeBench();
  const spec = { kind: 'backup', engine: 'postgres-custom', level: 'restored', at: join(folder, 'shop.dump') } as const;
  const start = cpuSeconds();
  const { tree } = await openBackup(spec, bench.context(), { tally }).finally(() => bench.remove());
  if (tree.state !== 'opened' || (tally !== undefined && tally.counts.database?.digests?.length !== 4))
    throw new Error('The dump was not restored, or not all four tables have digests.');
  return cpuSeconds() - start;
}

await withPeerServer(folder, async (server) => {
  say(`PostgreSQL ${server.major}, ${MEGABYTES} MB, ${dumpShop(server, MEGABYTES).toLocaleString('en')} rows`);
  const added: number[] = [];
  for (let round = 0; round < ROUNDS; round += 1) {
    const tally = new RepeatingTally(randomBytes(32));
    // The run with digests comes first, so that it pays for the warm-up.
    const repeated = await measure(tally);
    const plain = await measure();
    const digested = plain + (repeated - plain) / REPEATS;
    const stored = Math.round(JSON.stringify(tally.counts).length / 1000);
    say(`with digests ${digested.toFixed(2)} s   without ${plain.toFixed(2)} s   stored ${stored} kB`);
    added.push(100 * (digested / plain - 1));
  }
  printGoal(`at most 15 % more CPU time (${median(added).toFixed(1)} %)`, median(added) <= 15);
});
