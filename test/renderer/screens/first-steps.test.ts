import { expect, it } from 'vitest';
import type { HomeView } from '../../../electron/contract/home.ts';
import { createSinglePoint } from '../../../electron/contract/single-points.ts';
import { listFirstSteps } from '../../../renderer/src/screens/home/first-steps.ts';
import { sampleRow } from '../../support/system-row.ts';

function doneOf(setup: Partial<HomeView['setup']>, row = sampleRow('shop')) {
  const steps = listFirstSteps({ setup: { people: [], ...setup }, systems: [row], demo: { stages: [], result: null } });
  return ['shares', 'kit'].map((wanted) => steps.find(({ id }) => id === wanted)?.isDone);
}

it('asks for a kit, and for key shares if a system needs a key', () => {
  expect(doneOf({})).toEqual([undefined, false]);
  expect(doneOf({ has_key_shares: false, has_kit: true })).toEqual([false, true]);
  expect(doneOf({ has_key_shares: true })).toEqual([true, false]);
});

it('asks for key shares again while a key is only on this laptop', () => {
  const single_points = [createSinglePoint('key-on-laptop', ['shop'], 'this laptop', 'secret backup_key')];
  expect(doneOf({ has_key_shares: true }, sampleRow('shop', { single_points }))).toEqual([false, false]);
});
