// @needs strace
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { DataFolder } from '../../../../electron/engine/data-folder/open/open-data-folder.ts';
import { isFile } from '../../../../electron/engine/base/files/file-access.ts';
import { attempt } from '../../../../electron/engine/base/platform/attempt.ts';
import { verifyAuditLog } from '../../../../electron/engine/audit-log/verify/verify-audit-log.ts';
import { wikiRunbook, wikiStep } from '../../../support/command-folder.ts';
import { diskFolder } from '../../../support/record/disk-folder.ts';
import { afterRestart, traceKeeper, type Image, type PowerCuts } from '../../../support/record/power-cuts.ts';

const PASSPHRASE = 'four quiet words here';
const ROLES = ['operator', 'witness'];

/** Returns -1 if the report fails verification. */
function countSignatures({ reports }: DataFolder, read: () => Uint8Array): number {
  const verified = attempt(() => reports.verify(read()));
  return verified?.ok === true ? verified.signatures.length : -1;
}

async function holdsSignatures(image: Image): Promise<void> {
  const { problems } = await verifyAuditLog(join(image.disk, 'data'));
  expect(problems, 'the record is damaged').toEqual([]);
  await afterRestart(image, async (folder) => {
    const { reports, runs } = folder;
    const signed = reports.ofRun('last').approval.signatures.length;
    expect([image.acknowledged, image.acknowledged + 1], 'an acknowledged signature is lost').toContain(signed);
    for (const role of ROLES.slice(signed))
      await reports.sign(runs.view('last'), { person: role, role, passphrase: PASSPHRASE });
    expect(countSignatures(folder, () => Buffer.from(reports.fileOfRun('last', 'json').text))).toBe(ROLES.length);
  });
}

const holdsFile = (image: Image): Promise<void> =>
  afterRestart(image, (folder) => {
    const file = join(image.disk, 'out', 'report.json');
    const written = image.said.filter((line) => line === 'ack written').length;
    const signed = isFile(file) ? countSignatures(folder, () => readFileSync(file)) : 0;
    expect([written, written + 1], 'the written report is lost').toContain(signed);
  });

describe('a signed report after a power cut at any instant', { timeout: 1_200_000 }, () => {
  let root: string;
  let cuts: PowerCuts;
  beforeAll(() => {
    root = diskFolder('blackstart-power-');
    const runbook = join(root, 'wiki.runbook.md');
    writeFileSync(runbook, wikiRunbook(`## Work\n${wikiStep('look', 'kind: manual\nconfirm: The wiki is up')}`));
    cuts = traceKeeper(root, 'report', [runbook, PASSPHRASE, ...ROLES]);
  });
  afterAll(() => rmSync(root, { recursive: true }));

  it('has every acknowledged signature, accepts the remaining ones, and verifies', async () => {
    expect(await cuts.findLoss(8, holdsSignatures)).toBeNull();
  });

  it('is intact in its output file, even while a newer one replaces it', async () => {
    expect(await cuts.findLoss(8, holdsFile)).toBeNull();
  });

  it('control: is lost without the syncs of the journal, of the stored texts, or of the file', async () => {
    expect(await cuts.findLossWithoutSyncs(/^data\/blobs\//u, holdsSignatures)).toMatch(/the record is damaged/u);
    expect(await cuts.findLossWithoutSyncs(/^data/u, holdsSignatures)).toMatch(/signature is lost/u);
    expect(await cuts.findLossWithoutSyncs(/^out\//u, holdsFile)).toMatch(/the written report is lost/u);
  });
});
