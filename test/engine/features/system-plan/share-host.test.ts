import { expect, it } from 'vitest';
import { SystemFile } from '../../../../electron/contract/system.ts';
import { shareHost } from '../../../../electron/engine/features/system-plan/plan-service.ts';
import { SystemPlan } from '../../../../electron/engine/features/system-plan/system-plan.ts';

it.each([
  [{ sudo: true, identity: '/keys/shop' }, {}, 'old'],
  [{}, { sudo: true }, 'server'],
  [{}, { identity: '/keys/shop' }, 'server'],
])('given a host with %j, names one that needs %j "%s"', (existing, wanted, name) => {
  const ssh = 'kim@shop.example.com';
  const plan = new SystemPlan('shop', 'shop-restore', { owner: 'Kim', now: new Date(0) });
  plan.existing = SystemFile.parse({
    blackstart: 1,
    system: 'shop',
    title: 'Shop',
    places: { old: { ssh, ...existing } },
  });
  expect(shareHost(plan, { ssh, ...wanted })).toBe(name);
});
