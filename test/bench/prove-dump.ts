/**
 * The whole of `blackstart prove`, against `createdb` and `pg_restore --jobs=2` into a running server with PostgreSQL's defaults.
 * Run: BENCH_MB=1000 BENCH_ROUNDS=3 npm run bench prove-dump. The size is that of the compressed dump. Aim: ≤ 1.2 × at 1 GB.
 */
import { execFileSync } from 'node:child_process';
import { statSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join, resolve } from 'node:path';
import { runAsAccount, serverAccount } from '../../electron/engine/readiness/postgres/account.ts';
import { makeScratchFolder } from '../../electron/engine/readiness/postgres/scratch-folder.ts';
import { requirePostgres } from '../../electron/engine/readiness/postgres/scratch-postgres.ts';
import { startPostgresServer } from '../../electron/engine/readiness/postgres/server.ts';
import { makeBench } from '../support/probe.ts';

const ROUNDS = Number(process.env['BENCH_ROUNDS'] ?? '3');
const CUSTOMERS = Math.round(Number(process.env['BENCH_MB'] ?? '1000') * 1_180);
const LAUNCHER = resolve(import.meta.dirname, '../../electron/cli/blackstart');
const DEFAULTS = { fsync: 'on', synchronous_commit: 'on', full_page_writes: 'on' };
const rows = (each: number): string =>
  `now() - n * interval '1 s' AS created_at FROM generate_series(1, ${each * CUSTOMERS}) n`;
const oneOf = (each: number): string => `1 + floor(random() * ${each * CUSTOMERS})::int`;
/** No table is most of it, so that both jobs of pg_restore have work. */
const SHOP = `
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

const bench = makeBench();
const context = bench.context();
const [programs, account] = [requirePostgres(context.env), serverAccount()];
const folder = makeScratchFolder(account);
const dump = join(bench.folder, 'shop.dump');
const say = (line: string): void => void process.stdout.write(`${line}\n`);
const run = ([program = '', ...args]: string[]): string =>
  execFileSync(program, args, { cwd: folder.base, env: context.env, encoding: 'utf8', stdio: 'pipe' });
const client = (name: string, ...args: string[]): string =>
  run([join(programs.folder, name), '-h', folder.socketDir, '-U', 'postgres', ...args]);

function seconds(work: () => void): number {
  const start = performance.now();
  work();
  return (performance.now() - start) / 1000;
}

function measureRound(): number {
  const theirs = seconds(() => {
    client('createdb', 'copy');
    client('pg_restore', '--jobs=2', '--exit-on-error', '-d', 'copy', dump);
  });
  client('dropdb', 'copy');
  const ours = seconds(() => {
    const printed = run([LAUNCHER, 'prove', dump, '--data-dir', join(bench.folder, 'proofs')]);
    if (!printed.includes(`${(13 * CUSTOMERS).toLocaleString('en')} rows`))
      throw new Error(`Rows are missing: ${printed}`);
  });
  say(`pg_restore ${theirs.toFixed(1)} s   prove ${ours.toFixed(1)} s   load ${loadavg()[0]?.toFixed(1)}`);
  return ours / theirs;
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
    client('createdb', 'shop');
    client('psql', '-X', '-c', SHOP, 'shop');
    client('pg_dump', '-Fc', '-f', dump, 'shop');
    client('dropdb', 'shop');
    say(`PostgreSQL ${programs.major}, ${Math.round(statSync(dump).size / 1e6)} MB, ${13 * CUSTOMERS} rows`);
    const ratios = Array.from({ length: ROUNDS }, measureRound).toSorted((a, b) => a - b);
    say(`median ${ratios[Math.floor(ROUNDS / 2)]?.toFixed(2)} × pg_restore`);
  } finally {
    await server.stop();
  }
} finally {
  folder.remove();
  bench.remove();
}
