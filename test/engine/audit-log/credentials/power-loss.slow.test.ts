// @needs strace
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  readCredentialFile,
  credentialFilePath,
} from '../../../../electron/engine/audit-log/credentials/credential-file-format.ts';
import { openCredentialFile } from '../../../../electron/engine/audit-log/credentials/credential-file.ts';
import { isFile } from '../../../../electron/engine/base/files/file-access.ts';
import { diskFolder } from '../../../support/record/disk-folder.ts';
import { traceKeeper, type Image, type PowerCuts } from '../../../support/record/power-cuts.ts';

const OLD = 'four-words-at-first';
const NEW = 'four-others-later';
/** Spans several sectors so that a write can be torn. */
const KEY = 'k'.repeat(3000);
const CHANGES = ['set pg one', `set key ${KEY}`, 'set pg two', `passphrase ${NEW}`, 'remove key'];
/** Expected state before the first change and after each change. */
const STATES = [
  null,
  { passphrase: OLD, values: ['one'] },
  { passphrase: OLD, values: [KEY, 'one'] },
  { passphrase: OLD, values: [KEY, 'two'] },
  { passphrase: NEW, values: [KEY, 'two'] },
  { passphrase: NEW, values: ['two'] },
];

async function readState(dataDir: string): Promise<(typeof STATES)[number]> {
  const path = credentialFilePath(dataDir);
  if (!isFile(path)) return null;
  for (const passphrase of [OLD, NEW]) {
    const entries = await readCredentialFile(path, Buffer.from(passphrase));
    if (entries !== null)
      return { passphrase, values: [...entries.values()].map((one) => Buffer.from(one).toString()) };
  }
  throw new Error('Neither passphrase opens the credential file.');
}

async function holdsCredentials({ disk, acknowledged }: Image): Promise<void> {
  const state = await readState(join(disk, 'data'));
  expect(STATES.slice(acknowledged, acknowledged + 2), 'an acknowledged change is lost').toContainEqual(state);
}

describe('the credential file after a power cut at any instant', { timeout: 1_200_000 }, () => {
  let root: string;
  let cuts: PowerCuts;
  beforeAll(() => {
    root = diskFolder('blackstart-power-');
    cuts = traceKeeper(root, 'credentials', [OLD, ...CHANGES]);
  });
  afterAll(() => rmSync(root, { recursive: true }));

  it('has the acknowledged state, or the complete next change', async () => {
    expect(await cuts.findLoss(40, holdsCredentials)).toBeNull();
  });

  it('leaves no copy for the old passphrase once that is changed', async () => {
    const loss = await cuts.findLoss(30, async ({ disk }) => {
      const dataDir = join(disk, 'data');
      const file = openCredentialFile(dataDir, undefined, 4);
      await file.unlock(Buffer.from((await readState(dataDir))?.passphrase ?? OLD));
      await file.changePassphrase(Buffer.from('a-third-passphrase'));
      const isSealed = (path: string): boolean => isFile(path) && readFileSync(path).includes('age-encryption.org');
      expect(readdirSync(dataDir).filter((name) => isSealed(join(dataDir, name)))).toEqual(['vault.age']);
    });
    expect(loss).toBeNull();
  });

  it('control: is corrupt without the file sync, and stale without the folder sync', async () => {
    expect(await cuts.findLossWithoutSyncs(/\.tmp$/u, holdsCredentials)).toMatch(/is invalid/u);
    expect(await cuts.findLossWithoutSyncs(/^data$/u, holdsCredentials)).toMatch(/change is lost/u);
  });
});
