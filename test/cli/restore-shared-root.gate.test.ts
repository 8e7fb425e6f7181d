/** Runs a restore step that selects the root of a real archive, as earlier releases wrote it for an empty volume. */
import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { DataItem } from '../../electron/contract/snapshot.ts';
import { NOTHING_MEASURED } from '../../electron/engine/comparison/measurement.ts';
import { BaselineStore } from '../../electron/engine/comparison/store.ts';
import { sampleBaseline } from '../support/baselines.ts';
import { commandFolder } from '../support/command-folder.ts';
import { measureFolder, volumeItem } from '../support/measure-folder.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { sampleReading, storeSnapshot } from '../support/snapshots.ts';
import { runbookText, writeSystem } from '../support/system-folder.ts';

useCheapScryptStandIn();

it.each([
  { only: '.', isFilled: false, status: 1, text: 'empty in production' },
  { only: '.', isFilled: true, status: 1, text: 'srv/spool' },
  { only: 'srv/spool', isFilled: false, status: 0, text: '' },
])("restores only its own folder from a server's backup: %j", async ({ only, isFilled, status, text }) => {
  const cli = commandFolder();
  onTestFinished(cli.remove);
  const spool = join(cli.folder, 'srv/spool');
  mkdirSync(spool, { recursive: true });
  cli.write('srv/wages.txt', 'Wages');
  if (isFilled) cli.write('srv/spool/1.txt', 'Letter');
  execFileSync('tar', ['-cf', 'host.tar', 'srv'], { cwd: cli.folder });

  const item: DataItem = { ...volumeItem(spool, spool), id: `folder:${spool}`, kind: 'folder' };
  const { id } = await storeSnapshot(cli.data, await sampleReading({ deployment: { data: [item] } }));
  const measurement = { ...NOTHING_MEASURED, files: await measureFolder(spool, { item }) };
  new BaselineStore(cli.data).save(sampleBaseline(Date.now(), { snapshot: id, measurement }));
  const system = {
    places: { server: { ssh: 'root@shop.invalid' }, spool: { folder: spool } },
    backups: { host: { at: join(cli.folder, 'host.tar') } },
    snapshot: { compose: 'shop', on: 'server' },
  };
  const step = { id: 'spool', kind: 'restore', on: 'spool', backup: 'host', only };
  writeSystem(join(cli.folder, 'shop'), system, { shop: runbookText('shop', [step]) });

  const answers = cli.write('answers.yaml', '{}');
  const run = await cli.run('rehearse', 'shop/shop.runbook.md', '--operator', 'Kim', '--answers', answers);
  expect(run.status, run.stdout + run.stderr).toBe(status);
  expect(run.stdout + run.stderr).toContain(text);
});
