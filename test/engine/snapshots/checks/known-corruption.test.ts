import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { SEALED_FILES } from '../../../../electron/engine/snapshots/store/paths.ts';
import { CheckedSystem, hoursAgo } from '../../../support/checked-system.ts';
import { sampleReading } from '../../../support/snapshots.ts';

it('replaces a passing result once corruption is known, and only offers a snapshot that is intact', async () => {
  const shop = new CheckedSystem();
  const { store } = shop;
  shop.define({});
  const earlier = await shop.snapshot(await sampleReading(), hoursAgo(2));
  const latest = await shop.snapshot(await sampleReading());
  await shop.run(['snapshot-images', 'snapshot-config']);
  const outcomes = () => ['images', 'config'].map((one) => shop.shown(one).outcome);
  expect(outcomes()).toEqual(['pass', 'pass']);

  appendFileSync(join(store.folderOf(latest), SEALED_FILES.files), 'x');
  expect(outcomes()).toEqual(['pass', 'fail']);
  expect(store.adviseOnCorruption(latest)).toContain(earlier.id);

  const [sharedLayer = ''] = store.images.layerPaths(latest, latest.images[0]?.id ?? '');
  writeFileSync(sharedLayer, readFileSync(sharedLayer).fill(7));
  await store.images.verify(latest, { depth: 'changed' });
  expect(shop.shown('images')).toMatchObject({ outcome: 'fail', summary: expect.stringContaining('corrupt layer') });
  expect(store.adviseOnCorruption(latest)).toContain('no other intact snapshot');
});
