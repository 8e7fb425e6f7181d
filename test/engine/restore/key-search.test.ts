/** Tests which files of a location a key is tried on. */
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { viewBackupsAt } from '../../../electron/engine/restore/key-trial/try-key.ts';
import { makeBench } from '../../support/probe.ts';

it('finds any number of encrypted files at any depth, and follows no link back up', async () => {
  const bench = makeBench();
  onTestFinished(() => bench.remove());
  const at = join(bench.folder, 'repo');
  const folders = Array.from({ length: 30 }, (_, index) => `clusters/main/apps/default/app${index}/base/env`);
  for (const folder of folders) {
    mkdirSync(join(at, folder), { recursive: true });
    writeFileSync(join(at, folder, 'secret.yaml'), `token: ENC[AES256_GCM,data:${folder}]\n`);
    writeFileSync(join(at, folder, 'kustomization.yaml'), `resources: [${folder}]\n`);
    symlinkSync(at, join(at, folder, 'top'));
  }
  const { backups, obstacles } = await viewBackupsAt({ at }, bench.context());
  expect(obstacles).toEqual([]);
  expect(backups.map(({ newest }) => newest.name).toSorted()).toEqual(
    folders.map((folder) => `${folder}/secret.yaml`).toSorted(),
  );
});
