// @needs postgres
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { DAY_MS, HOUR_MS, iso } from '../../../../electron/contract/wording.ts';
import { listBaselines } from '../../../../electron/engine/comparison/catalog.ts';
import { itemsWith } from '../../../support/measure-databases.ts';
import { MeasuredShop } from '../../../support/measured-shop.ts';
import { isLongRun } from '../../../support/property-seed.ts';
import { useCheapScryptStandIn } from '../../../support/scrypt.ts';
import { ShopActivity } from './shop-activity.ts';
import { SimulatedTime } from './simulated-time.ts';

useCheapScryptStandIn();

const NIGHTS = isLongRun ? 30 : 7;
const MIGRATION = isLongRun ? 11 : 4;
const UPGRADE = isLongRun ? 19 : 6;
const MINUTE_MS = 60_000;

/** On these nights a second, faulty job runs too. It shows that the same baselines do find a loss. */
const CONTROLS: Readonly<Record<number, { dump: string; tar: string; named: string[] }>> = {
  1: { dump: '-T coupons', tar: '--exclude=manuals', named: ['Folder /site/manuals', 'Table coupons in shop'] },
  [MIGRATION]: {
    dump: '--exclude-table-data=orders',
    tar: '--exclude=kettle.txt',
    named: ['File /site/manuals/kettle.txt', 'Table orders in shop'],
  },
  [NIGHTS]: { dump: '-T invoices', tar: '--exclude=sitemap', named: ['File /site/sitemap', 'Table invoices in shop'] },
};

const seeds = await fc.sample(fc.noBias(fc.nat()), { numRuns: isLongRun ? 8 : 1 });

it.each(seeds)('raises no false alarm in the nights of a busy shop (seed %i)', { timeout: 900_000 }, async (seed) => {
  const shop = new MeasuredShop();
  const time = new SimulatedTime([shop.site, shop.system.backups]);
  const activity = new ShopActivity(shop, seed);
  const opening = (Math.floor(Date.now() / DAY_MS) - NIGHTS - 1) * DAY_MS;
  await shop.startPostgres();
  await shop.deploy();
  await time.at(opening - 90 * DAY_MS, () => activity.install());
  await time.at(opening - 9 * DAY_MS, (now) => activity.trade(now, 40));
  const undecided: string[] = [];

  for (let night = 1; night <= NIGHTS; night += 1) {
    const start = opening + night * DAY_MS + 2 * HOUR_MS + 1000;
    const control = CONTROLS[night];
    const isQuiet = night % 7 === 0;
    const rotatesFirst = isQuiet || activity.random(2) === 0;
    // A backup without a time in its name only has the time at which it ended.
    const name = activity.random(2) === 0 ? iso(start).replace(/[:-]|\.000/gu, '') : 'latest';
    const unlessQuiet = async (delay: number, work: (now: number) => void) => isQuiet || time.at(start + delay, work);

    await time.at(start - 9 * HOUR_MS, (now) => activity.trade(now, 12));
    if (rotatesFirst) await time.at(start - 2 * HOUR_MS, () => activity.rotateLogs());
    await time.at(start + 1000, () => {
      shop.run(`rm -f "$BACKUPS"/*; pg_dump >"$BACKUPS/shop-${name}.sql"`);
      if (control) shop.run(`pg_dump ${control.dump} >"$BACKUPS/faulty.sql"`);
    });
    await unlessQuiet(MINUTE_MS, (now) => activity.trade(now, 2));
    await time.at(start + 2 * MINUTE_MS, () => {
      shop.run(`tar -cf "$BACKUPS/site-${name}.tar" .`);
      if (control) shop.run(`tar -cf "$BACKUPS/faulty.tar" ${control.tar} .`);
    });
    if (night % 10 === 5) {
      // These files arrive in folders that tar has already read.
      await time.at(start + 3 * MINUTE_MS, (now) => activity.changeFiles(now, 4));
      await time.at(start + 4 * MINUTE_MS, () => shop.run('touch "$BACKUPS"/*.tar'));
    }
    if (!rotatesFirst) await time.at(start + HOUR_MS, () => activity.rotateLogs());
    if (night === MIGRATION) await time.at(start + 2 * HOUR_MS, () => activity.migrate());
    if (night === UPGRADE) {
      await time.at(start + 2 * HOUR_MS, () => activity.upgrade());
      await shop.deploy('2.0');
    }
    await unlessQuiet(3 * HOUR_MS, (now) => activity.trade(now, 6));

    const measuredAt = start + 4 * HOUR_MS;
    shop.record(time.translate(await shop.measure(), measuredAt), measuredAt);
    const { outcome, summary, rows } = await shop.check({
      site: { at: `site-${name}.tar`, only: '.' },
      shop: { at: `shop-${name}.sql` },
    });
    expect(outcome, `Night ${night}: ${summary}`).toBe('pass');
    if (isQuiet) expect(itemsWith('matches', rows), `Night ${night}`).toEqual(['Database shop', 'Folder /site']);
    undecided.push(...itemsWith('not-compared', rows));
    if (control === undefined) continue;
    const faulty = await shop.check({ site: { at: 'faulty.tar', only: '.' }, shop: { at: 'faulty.sql' } });
    expect(itemsWith('different', faulty.rows), `Night ${night}`).toEqual(control.named);
    expect(faulty.outcome).toBe('fail');
  }

  // Nothing can tell how many rows a table had between two truncations.
  const avoidable = undecided.filter((item) => item !== 'Table rankings in shop');
  expect(avoidable.length, avoidable.join()).toBeLessThan(NIGHTS / 3);
  if (isLongRun) expect(listBaselines(shop.system.folder.dataDir, 'shop').length).toBeLessThan(20);
});
