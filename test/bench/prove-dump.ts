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
import { type PeerServer, withPeerServer } from '../support/bench-postgres.ts';
import { timeAgainstBaseline, measureProof } from '../support/bench-proof.ts';

const MEGABYTES = Number(process.env['BENCH_MB'] ?? '50');
const CUSTOMERS_A_MEGABYTE = 1_180;

/** No single table dominates, so both pg_restore jobs stay busy. */
function shopSql(customers: number): string {
  const rows = (each: number): string =>
    `now() - n * interval '1 s' AS created_at FROM generate_series(1, ${each * customers}) n`;
  const oneOf = (each: number): string => `1 + floor(random() * ${each * customers})::int`;
  return `
  CREATE TABLE customers AS SELECT n AS id, md5(n::text) || '@example.org' AS email, 'Customer ' || n AS name, ${rows(1)};
  CREATE TABLE orders AS SELECT n AS id, ${oneOf(1)} AS customer, gen_random_uuid() AS token, (random() * 900)::numeric(8, 2) AS total, ${rows(4)};
  CREATE TABLE events AS SELECT n AS id, ${oneOf(4)} AS of_order, jsonb_build_object('kind', n % 9, 'trace', md5(n::text), 'session', md5((-n)::text)) AS detail, ${rows(6)};
  CREATE TABLE messages AS SELECT n AS id, ${oneOf(1)} AS customer, concat('Thank you for your order. ', sha512(int4send(n)), ' It is on its way. ', sha512(int4send(-n))) AS body, ${rows(2)};
  ALTER TABLE customers ADD PRIMARY KEY (id), ADD UNIQUE (email);
  ALTER TABLE orders ADD PRIMARY KEY (id), ADD FOREIGN KEY (customer) REFERENCES customers;
  ALTER TABLE events ADD PRIMARY KEY (id), ADD FOREIGN KEY (of_order) REFERENCES orders;
  ALTER TABLE messages ADD PRIMARY KEY (id), ADD FOREIGN KEY (customer) REFERENCES customers;
  CREATE INDEX ON orders (customer);
  CREATE INDEX ON events (created_at);`;
}

const folder = makeBenchFolder('dump');

async function measure({ major, shell }: PeerServer, size: number): Promise<TimeAtSize & { ratio: number }> {
  const customers = Math.round(size * CUSTOMERS_A_MEGABYTE);
  const rows = `${(13 * customers).toLocaleString('en')} rows`;
  shell('createdb shop && psql -X -c "$1" shop && pg_dump -Fc -f shop.dump shop && dropdb shop', shopSql(customers));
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
