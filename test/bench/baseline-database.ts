/**
 * Times the baseline of one PostgreSQL table as it grows, beside `SELECT count(*)` in psql.
 * Usage: npm run bench baseline-database
 * Goal: ten times the rows take at most 1.25 times as long. A table of 1,000 rows is smaller than the sample.
 */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { benchSize, median, printGoal, say, secondsOf } from '../support/bench-figures.ts';
import { localPostgres, measureLocalDatabase } from '../support/measure-databases.ts';
import { startSource } from '../support/postgres.ts';
import { makeBench } from '../support/probe.ts';

const ROWS = benchSize(5_000_000);
const ROUNDS = 5;

const bench = makeBench();
const { server } = await startSource(
  bench,
  'CREATE TABLE orders (id serial PRIMARY KEY, note text, created_at timestamptz)',
);

function psql(sql: string): void {
  const login = ['-h', server.host, '-p', String(server.port), '-U', server.user, server.database];
  execFileSync(join(server.programs.folder, 'psql'), ['-Xc', sql, ...login]);
}

async function medianSeconds(work: () => unknown): Promise<number> {
  const times: number[] = [];
  for (let round = 0; round < ROUNDS; round += 1) times.push(await secondsOf(work));
  return median(times);
}

async function timeAt(rows: number): Promise<number> {
  psql(
    `INSERT INTO orders (note, created_at) SELECT md5(n::text), now() FROM generate_series((SELECT count(*) + 1 FROM orders), ${rows}) n`,
  );
  const measure = () => measureLocalDatabase(localPostgres(server));
  const [entry] = await measure();
  const estimate = entry?.kind === 'database' ? entry.tables[0]?.rows?.estimate : undefined;
  if (estimate === undefined) throw new Error('The table was not measured.');
  const baseline = await medianSeconds(measure);
  const counting = await medianSeconds(() => psql('SELECT count(*) FROM orders'));
  const size = `${rows.toLocaleString('en')} rows (measured: ${estimate.toLocaleString('en')})`;
  say(`${size}   baseline ${baseline.toFixed(2)} s   psql count(*) ${counting.toFixed(2)} s`);
  return baseline;
}

try {
  await timeAt(1_000);
  const tenth = await timeAt(Math.round(ROWS / 10));
  const growth = (await timeAt(Math.round(ROWS))) / tenth;
  printGoal(`ten times the rows take at most 1.25 × as long (${growth.toFixed(2)} ×)`, growth <= 1.25);
} finally {
  await server.stop();
  bench.remove();
}
