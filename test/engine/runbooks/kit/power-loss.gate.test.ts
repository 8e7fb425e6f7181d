// @needs strace
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { readTrustedKeys } from '../../../../electron/engine/data-folder/open/trusted-keys.ts';
import { kitRoot, leftoverKits } from '../../../../electron/engine/base/files/kit-folder.ts';
import { readKitState } from '../../../../electron/engine/runbooks/kit/kit-state.ts';
import { makeStick } from '../../../support/kit-stick.ts';
import { diskFolder } from '../../../support/record/disk-folder.ts';
import {
  afterRestart,
  readFiles,
  traceKeeper,
  type Image,
  type PowerCuts,
} from '../../../support/record/power-cuts.ts';
import { viewKit } from '../../../../electron/engine/data-folder/open/kit-facts.ts';
import { generateSigner } from '../../../support/generate-signer.ts';

describe('a kit import after a power cut at any instant', { timeout: 1_200_000 }, () => {
  const signer = generateSigner('kit-maker');
  let root: string;
  let cuts: PowerCuts;
  const stickOf = (number: number): string => join(root, `stick-${number}`);

  beforeAll(async () => {
    root = diskFolder('blackstart-power-');
    for (const number of [1, 2]) {
      const stick = makeStick(stickOf(number), signer);
      stick.put('wiki/backups/wiki.dump', `dump of kit ${number}\n`.repeat(300));
      stick.put(`wiki/only-in-${number}/notes.txt`, 'notes');
      await stick.sign(number);
    }
    cuts = traceKeeper(root, 'kits', [signer.vkey, stickOf(1), stickOf(2)]);
  });
  afterAll(() => rmSync(root, { recursive: true }));

  const holdsKit = (image: Image): Promise<void> =>
    afterRestart(image, (folder) => {
      const { dataDir, journal, options, readiness } = folder;
      const { inPlace, open } = readKitState(journal);
      const number = inPlace?.number ?? 0;
      expect([image.acknowledged, image.acknowledged + 1], 'an acknowledged import is lost').toContain(number);
      expect({ open, leftovers: leftoverKits(dataDir) }).toEqual({ open: null, leftovers: [] });
      if (number === 0) return;
      expect(
        viewKit(options, folder, (runbook) => readiness.view(runbook)).imported?.problem,
        'the kit is damaged',
      ).toBeNull();
      expect(readFiles(kitRoot(dataDir)), 'the kit is damaged').toEqual(readFiles(stickOf(number)));
      expect(readTrustedKeys(dataDir, null).map(({ vkey }) => vkey)).toContain(signer.vkey);
    });

  it('leaves the acknowledged kit or the complete next one, as logged, and no stray files', async () => {
    expect(await cuts.findLoss(30, holdsKit)).toBeNull();
  });

  it.each([
    ['a file', /wiki\.dump$/u],
    ['a folder in the kit', /wiki\/backups$/u],
    ['the folder with the link', /^data\/kit$/u],
  ])('control: is corrupt without the sync of %s', async (_, path) => {
    expect(await cuts.findLossWithoutSyncs(path, holdsKit)).toMatch(/the kit is damaged/u);
  });
});
