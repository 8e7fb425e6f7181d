import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../../../electron/engine/base/platform/clock.ts';
import { findInstallation } from '../../../../electron/engine/base/tool/installation.ts';
import { readSystems } from '../../../../electron/engine/data-folder/open/systems-reader.ts';
import { readPrintedSteps } from '../../../../electron/engine/features/recovery-plan/cached-steps.ts';
import { commandFolder } from '../../../support/command-folder.ts';
import { storeSnapshot } from '../../../support/snapshots.ts';
import { sampleShop, sampleShopFiles } from '../../rebuild/sample-shop.ts';

it('regenerates the steps only if their inputs have changed', async () => {
  const here = commandFolder();
  const reading = await sampleShop();
  onTestFinished(() => here.remove());
  const folder = join(here.folder, 'shop');
  mkdirSync(folder);
  const files = sampleShopFiles(reading.deployment);
  for (const [name, text] of Object.entries(files)) here.write(`shop/${name}`, text);
  await storeSnapshot(here.data, reading, { now: Date.now() - 60_000 });
  const { node: nodePath, launcher } = findInstallation();
  const reader = readSystems({
    dataDir: here.data,
    clock: systemClock(),
    env: {},
    runbookDirs: [folder],
    nodePath,
    launcher,
  });
  onTestFinished(() => reader.close());
  const read = (now = 0) => readPrintedSteps(reader, reader.library.runbooks(), now);

  const first = read();
  expect(read()).toBe(first);
  const { id } = await storeSnapshot(here.data, reading);
  expect(read().snapshot).toBe(id);
  here.write('shop/system.yaml', files['system.yaml']?.replaceAll('/mnt/nas/', '/mnt/moved/') ?? '');
  const edited = read();
  expect(JSON.stringify(edited.procedures)).toContain('/mnt/moved/');
  expect(read(3_600_000)).not.toBe(edited);
});
