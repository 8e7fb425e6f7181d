import type { RestoreTest } from '../../../../electron/contract/restore-test.ts';

export const SHOP_PROOF: RestoreTest = {
  id: 'p1',
  backup: {
    source: { at: '/nas/shop' },
    name: 'shop',
    summary: '',
    engine: 'postgres-custom',
    version: '16.4',
    layers: ['age'],
    pattern: '/nas/shop/*.age',
  },
  copy: { name: 'shop-2026-09-22.dump.age', size: 1_200_000_000, made_at: '2026-09-22T00:00:00.000Z' },
  choice: { by: 'auditor', words: 'copper <b>meadow</b>', among: 42 },
  by: 'Jonas Weidmann',
  started_at: '2026-09-22T09:05:00.000Z',
  ended_at: '2026-09-22T09:09:00.000Z',
  outcome: 'pass',
  summary: 'It is restored as a test.',
  level: 'asserted',
  evidence: { restore_ms: 220_000, size: 1_200_000_000, sha256: '4be190c7'.repeat(8) },
  tables: [
    { name: 'orders', rows: 1342, query: '', newest: { at: '2026-09-21T23:58:00.000Z', column: 'at', query: '' } },
  ],
  checks: [{ title: 'At least 1,200 orders', ok: true, found: '1342' }],
  runbook: null,
};
