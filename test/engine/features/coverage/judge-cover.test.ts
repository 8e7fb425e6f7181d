import { expect, it } from 'vitest';
import { judgeCover } from '../../../../electron/engine/features/coverage/judge-cover.ts';
import { Inventory } from '../../../../electron/engine/snapshots/inventory/inventory.ts';

const TIME = '2026-10-01T02:00:00.000Z';
const BACKUP = { name: 'nightly', aliases: ['nightly'], path: '/backups/nightly', madeAt: TIME, provenAt: TIME };

it.each([
  ['Redis', 'tar', 'declared'],
  ['Redis', 'redis', 'declared'],
  ['Redis', 'mysqldump', 'unproven'],
  ['MongoDB', 'tar', 'unproven'],
])('judges a %s database whose declared backup has the format %s as %s', (family, engine, state) => {
  const inventory = new Inventory('/srv/shop');
  const id = inventory.add({ kind: 'database', name: 'store', database: { family } });
  const backups = [{ ...BACKUP, engine, fault: null, hasFailed: false }];
  const evidence = { backups, checks: [], kit: [], listings: [], images: [], local: new Map() };
  expect(judgeCover(inventory, evidence, { [id]: { backup: 'nightly' } }).items).toMatchObject([{ state }]);
});
