import { expect, it } from 'vitest';
import type { HomeView } from '../../../electron/contract/home.ts';
import type { KitStatus } from '../../../electron/contract/kit.ts';
import { listFirstSteps } from '../../../renderer/src/screens/home/first-steps.ts';
import { sampleRow } from '../../support/system-row.ts';

const KIT = { number: 1, made_at: '2026-03-01T00:00:00.000Z', summary: '', missing: [] };
const PACKED = { ...KIT, folder: '/media/usb', kept_at: null, lacks_key_shares: false, changes: [] };
const KEY = { key: 'snapshots', scheme: 'ssss' as const, threshold: 2, total: 3, custodians: [], layout: null };
const IMPORTED = { ...KIT, systems: ['shop'], is_locked: false, opened_by: KEY };

function doneOf(
  { key, ...kits }: Partial<KitStatus> & { key?: HomeView['setup']['kit_key'] },
  plan?: HomeView['plan'],
): string[] {
  const kit_status = { packed: null, imported: null, ...kits };
  const view = {
    setup: { people: [], kit_key: key },
    systems: [sampleRow('shop')],
    demo: { stages: [], result: null },
  };
  const steps = listFirstSteps({ ...view, kit_status, plan }).slice(-3);
  expect(steps.map(({ id }) => id)).toEqual(['shares', 'kit', 'plan']);
  return steps.filter(({ isDone }) => isDone).map(({ id }) => id);
}

it('ticks the key shares only while they are verified', () => {
  expect(doneOf({})).toEqual([]);
  expect(doneOf({ key: { key: 'snapshots', doubt: null } })).toEqual(['shares']);
  expect(doneOf({ key: { key: 'snapshots', doubt: 'too few of its shares are verified' } })).toEqual([]);
});

it('ticks the kit only while it is current and key shares open it', () => {
  expect([doneOf({ packed: PACKED }), doneOf({ imported: IMPORTED })]).toEqual([['kit'], ['kit']]);
  const lacking: Partial<KitStatus>[] = [
    { packed: { ...PACKED, lacks_key_shares: true } },
    { packed: { ...PACKED, changes: [{ kind: 'snapshots', text: 'shop has a newer snapshot' }] } },
    { packed: { ...PACKED, missing: ['any secrets'] } },
    { imported: { ...IMPORTED, missing: ['any secrets'] } },
    { imported: { ...IMPORTED, systems: ['wiki'] } },
    { imported: { ...IMPORTED, opened_by: null } },
  ];
  expect(lacking.flatMap((kits) => doneOf(kits))).toEqual([]);
});

it('ticks the plan only while its printed copy is current', () => {
  const plan = { printed_at: KIT.made_at, id: 'a1', summary: '', changes: [] };
  expect(doneOf({}, { ...plan, state: 'current' })).toEqual(['plan']);
  expect(doneOf({}, { ...plan, state: 'outdated' })).toEqual([]);
});
