// @needs ssss, strace
import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { generateIdentity } from 'age-encryption';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { SheetReadBack } from '../../../../electron/engine/keys/register/read-back.ts';
import { requireKey, viewRecoveryKey } from '../../../../electron/engine/keys/register/register.ts';
import { linesOfPage, typedPage } from '../../../support/paper-sheets.ts';
import { CUSTODIANS } from '../../../support/record/kept-work.ts';
import {
  afterRestart,
  readFiles,
  traceKeeper,
  type Image,
  type PowerCuts,
} from '../../../support/record/power-cuts.ts';
import { isLongRun } from '../../../support/property-seed.ts';
import { diskFolder } from '../../../support/record/disk-folder.ts';

const KEY = await generateIdentity();

function readPages({ disk }: Image): string[] {
  const files = readFiles(disk);
  return CUSTODIANS.map((_, at) => files[`sheets/sheet-${at + 1}.html`] ?? '');
}

async function holdsSheets(image: Image): Promise<void> {
  const pages = readPages(image);
  if (image.said.includes('printed')) for (const page of pages) expect(page, 'a sheet is lost').toContain('</html>');
  const data = Object.values(readFiles(join(image.disk, 'data'))).join('');
  const lines = pages.flatMap(linesOfPage).flatMap(({ groups }) => [groups, groups.replaceAll(' ', '')]);
  expect(
    [KEY, ...lines].some((secret) => secret.length >= 20 && data.includes(secret)),
    'a secret is in the data folder',
  ).toBe(false);
  if (pages.join('') === '') return;
  const printings = await afterRestart(image, ({ journal }) => [...journal.events({ types: ['escrow.printing'] })]);
  expect(printings, 'a sheet was written without a record').toHaveLength(1);
}

const holdsRegister = (image: Image): Promise<void> =>
  afterRestart(image, async ({ escrow: { host }, journal }) => {
    const view = viewRecoveryKey(journal, 'shop', Date.now());
    if (view === null) return expect(image.said, 'the key is lost').not.toContain('enrolled');
    expect(view.alarms.map(({ kind }) => kind)).toContain('unfinished');
    const readBack = new SheetReadBack(host, 'shop');
    const custodians = [...readBack.generation.shares.values()].map(({ custody }) => custody?.custodian);
    expect(custodians, 'a custodian is lost').toEqual(CUSTODIANS);
    expect(requireKey(host.registerState(), 'shop').sets.size, 'the place of the backups is lost').toBe(1);
    const { unread } = readBack.progress();
    expect([image.acknowledged, image.acknowledged + 1], 'a reading is lost').toContain(
      CUSTODIANS.length - unread.length,
    );
    const [x] = unread;
    if (x === undefined) return;
    const bytes = Buffer.from(typedPage(x, readPages(image)[x - 1] ?? ''));
    expect(await readBack.read({ label: 'typed', bytes })).toMatchObject({ x, result: 'match' });
  });

describe('an escrow interrupted by a power cut', { timeout: 1_200_000 }, () => {
  let root: string;
  let cuts: PowerCuts;
  beforeAll(() => {
    root = diskFolder('blackstart-power-');
    mkdirSync(join(root, 'backups'));
    cuts = traceKeeper(root, 'escrow', [KEY, join(root, 'backups')]);
  });
  afterAll(() => rmSync(root, { recursive: true }));

  it('keeps the saved sheets and their log entries, with no secret in the data folder', async () => {
    expect(await cuts.findLoss(10, holdsSheets)).toBeNull();
  });

  it('is enrolled atomically with its custodians and backups, is shown as unfinished, and resumes', async () => {
    expect(await cuts.findLossBetweenCommits(holdsRegister)).toBeNull();
    if (isLongRun) expect(await cuts.findLoss(2, holdsRegister)).toBeNull();
  });

  it('control: is lost without the syncs of the folder of sheets or of the journal', async () => {
    expect(await cuts.findLossWithoutSyncs(/^sheets$/u, holdsSheets)).toMatch(/a sheet is lost/u);
    expect(await cuts.findLossWithoutSyncs(/^data/u, holdsRegister)).toMatch(/the key is lost/u);
  });
});
