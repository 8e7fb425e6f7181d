/**
 * The whole of `blackstart prove`, against `createdb` and `pg_restore --jobs=2` into a running server with PostgreSQL's defaults.
 * Run: BENCH_MB=1000 BENCH_ROUNDS=3 npm run bench prove-dump. The size is that of the compressed dump; a fifth of it is measured too.
 * Mark: ≤ 1.1 × at 1 GB. That takes many minutes, so the default is 50 MB, where making the server weighs much more.
 */
import { execFileSync } from 'node:child_process';
import { statSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { runAsAccount, serverAccount } from '../../electron/engine/proof/backup/contents/postgres/account.ts';
import { makeScratchFolder } from '../../electron/engine/proof/backup/contents/postgres/scratch-folder.ts';
import { findPostgres } from '../../electron/engine/proof/backup/contents/postgres/find-postgres.ts';
import { startPostgresServer } from '../../electron/engine/proof/backup/contents/postgres/server.ts';
import { LAUNCHER, median, say, sayGrowth, sayMark, secondsOf, type TimeAtSize } from '../support/bench-figures.ts';
import { makeBench } from '../support/probe.ts';

const ROUNDS = Number(process.env['BENCH_ROUNDS'] ?? '1');
const MEGABYTES = Number(process.env['BENCH_MB'] ?? '50');
const CUSTOMERS_A_MEGABYTE = 1_180;
const DEFAULTS = { fsync: 'on', synchronous_commit: 'on', full_page_writes: 'on' };

/** No table is most of it, so that both jobs of pg_restore have work. */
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

const bench = makeBench();
const context = bench.context();
const [programs, account] = [findPostgres(context.env) ?? endWithoutPeer(), serverAccount()];
const folder = makeScratchFolder(account);
const dump = join(bench.folder, 'shop.dump');
const run = ([program = '', ...args]: string[]): string =>
  execFileSync(program, args, { cwd: folder.base, env: context.env, encoding: 'utf8', stdio: 'pipe' });
const client = (name: string, ...args: string[]): string =>
  run([join(programs.folder, name), '-h', folder.socketDir, '-U', 'postgres', ...args]);

function endWithoutPeer(): never {
  say('PostgreSQL is missing, so nothing is measured. Install it: sudo apt install postgresql');
  bench.remove();
  process.exit(0);
}

async function measureRound(rows: number): Promise<{ ours: number; peer: number }> {
  const peer = await secondsOf(() => {
    client('createdb', 'copy');
    client('pg_restore', '--jobs=2', '--exit-on-error', '-d', 'copy', dump);
  });
  client('dropdb', 'copy');
  const ours = await secondsOf(() => {
    const printed = run([LAUNCHER, 'prove', dump, '--data-dir', join(bench.folder, 'proofs')]);
    if (!printed.includes(`${rows.toLocaleString('en')} rows`)) throw new Error(`Rows are missing: ${printed}`);
  });
  say(
    `prove ${ours.toFixed(1)} s   pg_restore ${peer.toFixed(1)} s   ${(ours / peer).toFixed(2)} ×   load ${loadavg()[0]?.toFixed(1)}`,
  );
  return { ours, peer };
}

async function measure(size: number): Promise<TimeAtSize & { ratio: number }> {
  const customers = Math.round(size * CUSTOMERS_A_MEGABYTE);
  client('createdb', 'shop');
  client('psql', '-X', '-c', shopSql(customers), 'shop');
  client('pg_dump', '-Fc', '-f', dump, 'shop');
  client('dropdb', 'shop');
  say(`PostgreSQL ${programs.major}, ${Math.round(statSync(dump).size / 1e6)} MB, ${13 * customers} rows`);
  const rounds: { ours: number; peer: number }[] = [];
  for (let round = 0; round < ROUNDS; round += 1) rounds.push(await measureRound(13 * customers));
  return {
    size,
    seconds: median(rounds.map(({ ours }) => ours)),
    ratio: median(rounds.map(({ ours, peer }) => ours / peer)),
  };
}

try {
  const options = ['-D', folder.dataDir, '-U', 'postgres', '-A', 'trust', '-E', 'UTF8', '--locale=C'];
  run(runAsAccount(account, [join(programs.folder, 'initdb'), ...options]));
  const server = await startPostgresServer(
    context,
    { programs, account, folder },
    { withinMs: 60_000, settings: DEFAULTS },
  );
  try {
    const small = await measure(MEGABYTES / 5);
    const large = await measure(MEGABYTES);
    sayGrowth('MB', small, large);
    if (MEGABYTES >= 1000)
      sayMark('at most 1.1 × pg_restore', large.ratio <= 1.1, 'a proof also makes a server and counts the rows');
    else say('mark: at most 1.1 × pg_restore at 1 GB: not judged at this size; set BENCH_MB=1000');
  } finally {
    await server.stop();
  }
} finally {
  folder.remove();
  bench.remove();
}
