import { expect, it } from 'vitest';
import type { HomeView } from '../../../electron/contract/home.ts';
import type { KitStatus } from '../../../electron/contract/kit.ts';
import { findKitGap, findNightlyGap } from '../../../renderer/src/screens/home/open-items.ts';
import { sampleRow } from '../../support/system-row.ts';
import { CHECKLIST } from '../../../renderer/src/screens/home/texts.ts';
import { findLeadingUse, findNextUse } from '../../../renderer/src/screens/home/first-steps.ts';

const KIT = { number: 1, made_at: '2026-03-01T00:00:00.000Z', summary: '', missing: [] };
const PACKED = {
  ...KIT,
  folder: '/media/usb',
  kept_at: null,
  lacks_key_shares: false,
  lacks_backups: [],
  is_on_laptop: false,
  changes: [],
};
const KEY = { key: 'snapshots', scheme: 'ssss' as const, threshold: 2, total: 3, custodians: [], layout: null };
const IMPORTED = { ...KIT, systems: ['shop'], is_locked: false, opened_by: KEY };

const PLAN = { printed_at: KIT.made_at, id: 'a1', summary: '', changes: [] };

function isDone(kits: Partial<KitStatus>, rest: Partial<Pick<HomeView, 'setup' | 'plan'>> = {}): boolean {
  const view = { setup: {}, systems: [sampleRow('shop')], kit_status: { packed: null, imported: null, ...kits } };
  return findKitGap({ ...view, plan: { ...PLAN, state: 'current' }, ...rest }) === null;
}

it('hides the kit item only while the kit is current and key shares open it', () => {
  expect([isDone({}), isDone({ packed: PACKED }), isDone({ imported: IMPORTED })]).toEqual([false, true, true]);
  const lacking: Partial<KitStatus>[] = [
    { packed: { ...PACKED, lacks_key_shares: true } },
    { packed: { ...PACKED, changes: [{ kind: 'snapshots', text: 'shop has a newer snapshot' }] } },
    { packed: { ...PACKED, is_on_laptop: true } },
    { packed: { ...PACKED, missing: ['any secrets'] } },
    { imported: { ...IMPORTED, missing: ['any secrets'] } },
    { imported: { ...IMPORTED, systems: ['wiki'] } },
    { imported: { ...IMPORTED, opened_by: null } },
  ];
  expect(lacking.filter((kits) => isDone(kits))).toEqual([]);
});

it('shows the kit item for doubtful key shares, and for a plan that is not current', () => {
  const kit_key = { key: 'snapshots', doubt: 'too few of its shares are verified' };
  expect(isDone({ packed: PACKED }, { setup: { kit_key } })).toBe(false);
  for (const state of ['outdated', 'never-printed'] as const)
    expect(isDone({ packed: PACKED }, { plan: { ...PLAN, state } })).toBe(false);
});

it('keeps the nightly item until someone gets the result', () => {
  const settings = { at: '03:30', mail: '', prometheus: '', webhook_service: '' as const };
  const scheduled = { schedule: { note: '', warnings: [] }, settings, has_webhook: false };
  expect(findNightlyGap(scheduled)).toBe(CHECKLIST.nightly.silent);
  expect(findNightlyGap({ ...scheduled, has_webhook: true })).toBeNull();
  expect(findNightlyGap({ ...scheduled, settings: { ...settings, mail: 'ops@example.com' } })).toBeNull();
});

it.each<[string | null, HomeView['unstarted_uses'], string | undefined]>([
  [null, ['system', 'plan', 'key'], undefined],
  ['demo-run', ['system', 'plan', 'key'], 'system'],
  [null, ['system', 'plan'], 'system'],
])('leads with the demo until it has run or a use is started: %#', (run, uses, leading) => {
  expect(findLeadingUse({ demo: { run, is_supported: true }, unstarted_uses: uses })).toBe(leading);
});

it('proposes a second use, unless a system needs attention first', () => {
  const shop = { ...sampleRow('shop'), verdict: 'ready' } as const;
  const view = { systems: [shop], open_runs: [] };
  expect(findNextUse({ ...view, unstarted_uses: ['plan', 'key'] })).toBe('plan');
  expect(findNextUse({ ...view, unstarted_uses: ['plan'] })).toBeUndefined();
  const failing = [{ ...shop, verdict: 'not-ready' } as const];
  expect(findNextUse({ ...view, systems: failing, unstarted_uses: ['plan', 'key'] })).toBeUndefined();
});
