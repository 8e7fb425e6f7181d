// @needs postgres
/** Brings one dropped table back from a point in time, with the command that the recovery offers. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { systemClock } from '../../electron/engine/base/platform/clock.ts';
import { openDataFolder } from '../../electron/engine/data-folder/open/open-data-folder.ts';
import { testTargets } from '../../electron/engine/features/test-targets/test-targets.ts';
import { ArchivingServer } from '../support/archiving-server.ts';
import { RestoreBench } from '../support/restore-step.ts';
import { restoreIn } from '../support/restore.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

const server = new ArchivingServer();
const bench = new RestoreBench();
const sql = (...texts: string[]): string => server.sql('shop', ...texts);

beforeAll(() => {
  server.run('mkdir', 'wal');
  server.serve(`cp %p ${server.at('wal')}/%f`, () => {
    server.sql('postgres', 'CREATE DATABASE shop STRATEGY file_copy');
    sql(`CREATE TABLE customers (id int PRIMARY KEY); INSERT INTO customers VALUES (1), (2);
      CREATE TABLE orders (id int PRIMARY KEY, customer int REFERENCES customers); INSERT INTO orders VALUES (1, 1), (2, NULL);
      CREATE TABLE "Line items" ("order" int CONSTRAINT of_order REFERENCES orders ON DELETE CASCADE)`);
    server.run('pg_basebackup', '-c', 'fast', '-N', '-D', 'base', '-Ft', '-Z1', '-Xnone');
  });
  server.run('pg_ctl', '-D', 'live', '-w', '-l', 'log', 'start');
  const database = { at: server.at('base'), wal: server.at('wal') };
  const db = { postgres: 'shop', host: server.home, user: 'postgres' };
  bench.write({ backups: { database }, places: { db } }, [{ backup: 'database', on: 'db' }]);
}, 300_000);
afterAll(() => {
  server.run('pg_ctl', '-D', 'live', '-m', 'immediate', 'stop');
  server.remove();
  bench.cli.remove();
});

async function findOffer(): Promise<string | undefined> {
  const folder = openDataFolder({
    dataDir: bench.cli.data,
    runbookDirs: [bench.runbooks],
    clock: systemClock(),
    nodePath: process.execPath,
    launcher: 'blackstart',
    env: process.env,
  });
  const tests = await testTargets(folder, 'whole', {}).finally(() => folder.close());
  return tests.flatMap(({ findings }) => findings).find(({ words }) => words.includes('blackstart restore'))?.words;
}

it('offers the table alone, names the broken foreign key, and keeps the newer rows of the others', async () => {
  expect(await bench.check('backup-database')).toMatchObject({ outcome: 'pass' });
  expect(await findOffer()).toBeUndefined();

  const time = server.mark();
  sql(
    'INSERT INTO customers VALUES (3)',
    'INSERT INTO orders VALUES (3, 3)',
    'INSERT INTO "Line items" VALUES (1), (3)',
  );
  sql('DROP TABLE orders CASCADE');
  const segment = sql('SELECT pg_walfile_name(pg_switch_wal())');
  server.run('sh', '-c', 'until [ -e "live/pg_wal/archive_status/$0.done" ]; do sleep 0.1; done', segment);

  const offer = (await findOffer()) ?? '';
  expect(offer).toContain('The target lacks orders.');
  const args = offer
    .slice(offer.indexOf('blackstart restore'))
    .replace('TIME', time)
    .replace('USER@HOST/shop', `postgres@/shop?host=${server.home}`)
    .split(' ');
  const { outcome, notes, summary } = await restoreIn(bench.cli, ...args.slice(2));
  expect(outcome, summary).toBe('warn');
  expect(notes.filter((note) => note.includes(' breaks: '))).toEqual([
    'The foreign key of_order breaks: public.Line items has 1 row without a match in public.orders.',
  ]);
  expect(sql('SELECT (SELECT count(*) FROM orders), count(*) FROM customers')).toBe('2|3');

  sql(...notes.flatMap((note) => /ALTER TABLE .*/u.exec(note) ?? []));
  expect(sql("SELECT conname, convalidated FROM pg_constraint WHERE contype = 'f' ORDER BY 1")).toBe(
    'of_order|f\norders_customer_fkey|t',
  );
}, 300_000);
