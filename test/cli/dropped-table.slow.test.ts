// @needs postgres
/** Brings one dropped table back from a point in time, with the command that the recovery offers. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { TargetFinding } from '../../electron/contract/target-tests.ts';
import { spawnInTerminal } from '../support/at-terminal.ts';
import { ShopWithOrders } from '../support/dropped-table.ts';
import { restoreIn } from '../support/restore.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

const BREAK = 'The foreign key of_order breaks: public.Line items has 1 row without a match in public.orders.';

const shop = new ShopWithOrders();
const { bench, server } = shop;

beforeAll(() => shop.start(), 300_000);
afterAll(() => shop.remove());

async function findOffer(): Promise<TargetFinding | undefined> {
  const tests = await bench.testTargets();
  return tests.flatMap(({ findings }) => findings).find(({ command }) => command !== undefined);
}

async function declineInTerminal(args: readonly string[]): Promise<void> {
  const terminal = spawnInTerminal(['restore', ...args, '--data-dir', bench.cli.data], {
    cwd: bench.cli.folder,
    env: { PATH: process.env['PATH'] ?? '' },
    patienceMs: 120_000,
  });
  await terminal.at(BREAK);
  await terminal.at('Restore the table anyway?', 'n');
  const { shown, status } = await terminal.end();
  expect(status, shown).not.toBe(0);
}

it('offers the table alone, first names the broken foreign key, and keeps the newer rows of the others', async () => {
  expect(await bench.check('backup-database')).toMatchObject({ outcome: 'pass' });
  expect(await findOffer()).toBeUndefined();
  const time = shop.dropOrders();

  const { words, command = [] } = (await findOffer()) ?? expect.fail('Nothing was offered.');
  expect(words).toContain('The target lacks the table orders.');
  const args = command
    .slice(2)
    .map((word) => word.replace('TIME', time).replace('USER@HOST/shop', `postgres@/shop?host=${server.home}`));
  await declineInTerminal(args);
  expect(shop.sql("SELECT to_regclass('orders') IS NULL")).toBe('t');

  const { outcome, notes, summary } = await restoreIn(bench.cli, ...args);
  expect(outcome, summary).toBe('warn');
  expect(notes.filter((note) => note.includes(' breaks: '))).toEqual([BREAK]);
  expect(shop.sql('SELECT (SELECT count(*) FROM orders), count(*) FROM customers')).toBe('2|3');

  shop.sql(...notes.flatMap((note) => /ALTER TABLE .*/u.exec(note) ?? []));
  expect(shop.sql("SELECT conname, convalidated FROM pg_constraint WHERE contype = 'f' ORDER BY 1")).toBe(
    'of_order|f\norders_customer_fkey|t',
  );
}, 300_000);
