import { mkdtempSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { HOUR_MS } from '../../../../electron/contract/wording.ts';
import { SnapshotStore } from '../../../../electron/engine/snapshots/store/store.ts';
import { VerifiedBlobs } from '../../../../electron/engine/snapshots/store/verified-blobs.ts';
import { sampleReading, storeSnapshot } from '../../../support/snapshots.ts';

it('trusts a verification for 24 hours, and only while the layer is untouched', async () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'verified-'));
  onTestFinished(() => {
    vi.useRealTimers();
    rmSync(dataDir, { recursive: true });
  });
  const snapshot = await storeSnapshot(dataDir, await sampleReading());
  const { images } = new SnapshotStore(dataDir);
  const [layer = ''] = images.layerPaths(snapshot, snapshot.images[0]?.id ?? '');
  const begun = Math.ceil(statSync(layer).ctimeMs);
  const isTrustedAfter = (hours: number): boolean => {
    vi.setSystemTime(begun + hours * HOUR_MS);
    return new VerifiedBlobs(dataDir).has(layer);
  };
  vi.useFakeTimers({ toFake: ['Date'], now: begun });
  await images.verify(snapshot);
  expect(isTrustedAfter(1)).toBe(false); // The layer had only just been written.
  await images.verify(snapshot);
  expect([0.5, 26, 2].map(isTrustedAfter)).toEqual([false, false, true]);

  const { atime, mtime } = statSync(layer);
  writeFileSync(layer, readFileSync(layer).reverse());
  utimesSync(layer, atime, mtime);
  expect(await images.verify(snapshot, { depth: 'changed' })).toContainEqual(
    expect.objectContaining({ text: expect.stringContaining('has a corrupt layer') }),
  );
});
