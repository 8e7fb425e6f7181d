// @needs strace
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { editSystem } from '../../../../electron/engine/features/editing/edit-system.ts';
import { BY, SYSTEM_EDIT } from '../../../support/record/kept-work.ts';
import {
  afterRestart,
  readFiles,
  traceKeeper,
  type Image,
  type PowerCuts,
} from '../../../support/record/power-cuts.ts';
import { diskFolder } from '../../../support/record/disk-folder.ts';
import { parseRunbook } from '../../../../electron/engine/runbooks/format/parse.ts';

/** Number of acknowledgements after which each stage is complete. */
const SAVED = 1;
const ADDED = 2;
const EDITED = 3;

async function holdsOwnFiles({ disk, acknowledged }: Image): Promise<void> {
  const own = join(disk, 'own', 'redis');
  const path = join(own, 'cache.runbook.md');
  if (!existsSync(path)) return expect(acknowledged, 'the system is lost').toBeLessThan(SAVED);
  const text = readFileSync(path);
  const { runbook } = parseRunbook(text, path);
  expect(runbook?.system, 'the system is lost').toBeDefined();
  if (text.includes('contacts.yaml#'))
    expect(readFiles(own)['contacts.yaml'] ?? '', 'the contacts are lost').toContain('Ada');
  if (acknowledged === EDITED) expect(runbook?.front.params?.['port']?.default, 'the edit is lost').toBe(6380);
}

async function holdsAddedSystem(image: Image): Promise<void> {
  if (image.acknowledged < ADDED) return;
  await afterRestart(image, async (folder) => {
    const listEdits = (): boolean[] => {
      const { front, audiences } = folder.library.find('cache').runbook;
      return [
        front.targets?.rto === '7h',
        front.params?.['port']?.default === 6380,
        audiences.some(({ people }) => people !== undefined),
      ];
    };
    expect(folder.library.find('cache').signature.state).toBe('signed');
    expect(new Set(listEdits()).size, 'half of the edit is in use').toBe(1);
    if (image.acknowledged < EDITED) await editSystem(folder, 'redis', SYSTEM_EDIT, BY);
    expect(listEdits(), 'the edit is lost').toEqual([true, true, true]);
    const copied = Object.keys(readFiles(join(folder.library.find('cache').path, '..')));
    expect(
      copied.filter((name) => name.endsWith('.tmp')),
      'a temporary file was added',
    ).toEqual([]);
  });
}

describe('a system after a power cut at any instant', { timeout: 1_200_000 }, () => {
  let root: string;
  let cuts: PowerCuts;
  beforeAll(() => {
    root = diskFolder('blackstart-power-');
    cuts = traceKeeper(root, 'system', []);
  });
  afterAll(() => rmSync(root, { recursive: true }));

  it('has intact files, and no runbook without the files that it needs', async () => {
    expect(await cuts.findLoss(20, holdsOwnFiles)).toBeNull();
  });

  it('applies an edit atomically, and accepts the edit again', async () => {
    expect(await cuts.findLoss(4, holdsAddedSystem)).toBeNull();
  });

  it.each([
    ['its files', /^own\/redis\//u],
    ['the folder above it', /^own$/u],
  ])('control: is lost without the sync of %s', async (_, path) => {
    expect(await cuts.findLossWithoutSyncs(path, holdsOwnFiles)).toMatch(/the system is lost/u);
  });

  it('control: is not in use without the syncs of the data folder', async () => {
    expect(await cuts.findLossWithoutSyncs(/^data/u, holdsAddedSystem)).toMatch(/Runbook cache was not found/u);
  });
});
