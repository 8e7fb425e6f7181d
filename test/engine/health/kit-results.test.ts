import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { ProductionHealth } from '../../../electron/contract/health-results.ts';
import { KitDraft } from '../../../electron/engine/features/kit/kit-draft.ts';
import { addSnapshots } from '../../../electron/engine/features/kit/pack-snapshots.ts';
import { kitSystemPath } from '../../../electron/engine/runbooks/kit/kit-layout.ts';
import { SnapshotStore } from '../../../electron/engine/snapshots/store/store.ts';
import { ofScript } from '../../support/health-rows.ts';
import { sampleReading, storeSnapshot } from '../../support/snapshots.ts';

it('packs the results on production without what a script has printed about them', async () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'kit-results-'));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  const { system } = await storeSnapshot(dataDir, await sampleReading());
  const store = new SnapshotStore(dataDir);
  const results = { digest: [ofScript('Sign in', 'failed', { detail: 'Set-Cookie: session=made-up' })] };
  store.recordProductionHealth(system, { at: '2026-12-28T02:00:00.000Z', results });
  const draft = new KitDraft(join(dataDir, 'kit'));
  await addSnapshots(draft, store, [{ system, needsSnapshot: true }], new AbortController().signal);
  const packed = ProductionHealth.parse(JSON.parse(String(draft.written.get(`${kitSystemPath(system)}/health.json`))));
  expect(packed.results).toEqual({ digest: [ofScript('Sign in', 'failed')] });
});
