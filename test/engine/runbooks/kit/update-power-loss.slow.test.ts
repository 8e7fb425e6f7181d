// @needs strace
import { readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { systemClock } from '../../../../electron/engine/base/platform/clock.ts';
import { parseVerifier } from '../../../../electron/engine/base/signed-note/note.ts';
import { readKitContents } from '../../../../electron/engine/runbooks/kit/kit-contents.ts';
import { verifyKit } from '../../../../electron/engine/runbooks/kit/verify-kit.ts';
import { backUpShop, writeShop } from '../../../support/packed-shop.ts';
import { diskFolder } from '../../../support/record/disk-folder.ts';
import { type Image, type PowerCuts, traceKeeper } from '../../../support/record/power-cuts.ts';

async function holdsKit({ disk, acknowledged }: Image): Promise<void> {
  const kit = join(disk, 'kit');
  const signer = parseVerifier(readFileSync(join(disk, 'data/keys/device.vkey'), 'utf8').trim());
  const { number } = await verifyKit(kit, [signer], { clock: systemClock() }).catch((cause: unknown) => {
    throw new Error(`the kit is damaged: ${String(cause)}`);
  });
  expect([acknowledged + 1, acknowledged + 2], 'an acknowledged update is lost').toContain(number);
  expect(readKitContents(kit)?.backups[0]?.path).toContain(`pages-2026-03-0${number}.tar`);
}

describe('the update of a kit after a power cut at any instant', { timeout: 1_200_000 }, () => {
  let root: string;
  let cuts: PowerCuts;

  beforeAll(() => {
    root = diskFolder('blackstart-power-');
    const backups = [1, 2, 3].map((day) => backUpShop(root, day));
    for (const backup of backups) renameSync(backup, `${backup}.later`);
    cuts = traceKeeper(root, 'pack', [writeShop(root), ...backups]);
  });
  afterAll(() => rmSync(root, { recursive: true }));

  it('leaves the old kit or the new one, each with its own backup', async () => {
    expect(await cuts.findLoss(100, holdsKit)).toBeNull();
  });

  it.each([
    ['a staged file', /^kit\/blackstart-update\/files\/README/u],
    ['the folder that a file is moved to', /^kit\/packed-backups\//u],
  ])('control: is corrupt without the sync of %s', async (_, path) => {
    expect(await cuts.findLossWithoutSyncs(path, holdsKit)).toMatch(/the kit is damaged/u);
  });
});
