// @needs postgres
/** After a dropped table, the start form stops the WAL at the incident start, and offers that table alone. */
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { ROOT } from '../../scripts/places.mjs';
import { ShopWithOrders } from '../support/dropped-table.ts';
import { launchConsole } from '../support/electron.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { answerStart } from '../support/start-run.ts';

const SLOW = { timeout: 120_000 };

it('warns of the later WAL, and offers the dropped table', { timeout: 600_000 }, async () => {
  const shop = new ShopWithOrders();
  shop.start();
  onTestFinished(() => shop.remove());
  const { cli, runbooks } = shop.bench;
  await cli.run('runbook', 'add', join(runbooks, 'whole.runbook.md'), '--link', '--sign', '--by', 'Kim');
  await cli.run('people', 'enroll', 'Kim', '--role', 'operator', '--passphrase-env', 'PASS');
  expect(await shop.bench.check('backup-database')).toMatchObject({ outcome: 'pass' });
  const outage = shop.dropOrders();

  const opened = await launchConsole({ dataDir: cli.data });
  onTestFinished(() => opened.close());
  const form = await answerStart(opened.page, { runbook: 'whole', mode: 'live', outage });
  const texts = { 'later-wal': 'is replayed to the incident start', offer: 'The target lacks the table orders.' };
  for (const [name, text] of Object.entries(texts)) {
    await form.getByText(text).scrollIntoViewIfNeeded(SLOW);
    await takePictures(opened, join(ROOT, 'screenshots', 'dropped-table'), name);
    await expectAccessible(opened.page, name);
  }
  expect(opened.complaints).toEqual([]);
});
