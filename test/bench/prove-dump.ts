/**
 * Benchmarks `blackstart prove` end to end, against `createdb` and `pg_restore --jobs=2` into a running server with
 * default PostgreSQL settings.
 * Usage: BENCH_MB=1000 BENCH_ROUNDS=3 npm run bench prove-dump. BENCH_MB is the compressed dump size; a fifth of that
 * size is also measured.
 * Goal: ≤ 1.1 × at 1 GB. That takes many minutes, so the default is 50 MB, where server setup is a much larger part of
 * the total.
 */
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { makeBenchFolder, say, sayGrowth, printGoal, type TimeAtSize } from '../support/bench-figures.ts';
import { dumpShop, type PeerServer, withPeerServer } from '../support/bench-postgres.ts';
import { timeAgainstBaseline, measureProof } from '../support/bench-proof.ts';

const MEGABYTES = Number(process.env['BENCH_MB'] ?? '50');

const folder = makeBenchFolder('dump');

async function measure(server: PeerServer, size: number): Promise<TimeAtSize & { ratio: number }> {
  const { major, shell } = server;
  const rows = `${dumpShop(server, size).toLocaleString('en')} rows`;
  say(`PostgreSQL ${major}, ${Math.round(statSync(join(folder, 'shop.dump')).size / 1e6)} MB, ${rows}`);
  const peer = {
    name: 'pg_restore',
    run: () => shell('createdb copy && pg_restore --jobs=2 --exit-on-error -d copy shop.dump'),
    tidy: () => shell('dropdb copy'),
  };
  return { size, ...(await timeAgainstBaseline(peer, () => measureProof(folder, 'shop.dump', rows))) };
}

await withPeerServer(folder, async (server) => {
  const small = await measure(server, MEGABYTES / 5);
  const large = await measure(server, MEGABYTES);
  sayGrowth('MB', small, large);
  if (MEGABYTES >= 1000)
    printGoal('at most 1.1 × pg_restore', large.ratio <= 1.1, 'a proof also makes a server and counts the rows');
  else say('mark: at most 1.1 × pg_restore at 1 GB: not judged at this size; set BENCH_MB=1000');
});
