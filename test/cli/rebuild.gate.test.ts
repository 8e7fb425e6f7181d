import { chmodSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { RunDocument } from '../../electron/contract/run.ts';
import { sampleShop, sampleShopFiles } from '../engine/rebuild/sample-shop.ts';
import { commandFolder, errorOf } from '../support/command-folder.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { runbookText, writeSystem } from '../support/system-folder.ts';

useCheapScryptStandIn();

const cli = commandFolder();
afterAll(() => cli.remove());
mkdirSync(join(cli.folder, 'rebuilt'));
for (const [name, text] of Object.entries(sampleShopFiles((await sampleShop()).deployment)))
  cli.write(join('rebuilt', name), text);
const restore = runbookText('shop-restore', [{ id: 'say', kind: 'run', run: ['true'] }]);
writeSystem(join(cli.folder, 'data-only'), {}, { 'shop-restore': restore });

/** Nobody is enrolled, so no live run gets as far as connecting. */
const recover = (folder: string, ...words: string[]) =>
  cli.run('recover', ...words, '--runbooks', join(cli.folder, folder));
const TO = ['--to', 'ssh://root@new.example.com'];

it('rebuilds with --to and restores in place without it, and never asks which', async () => {
  expect((await recover('rebuilt', 'shop', ...TO)).stderr).toContain('Using runbook shop-rebuild');
  expect((await recover('rebuilt', 'shop')).stderr).toContain('Using runbook shop-restore');
});

it.each([
  ['data-only', ['shop', ...TO], 'Shop has no host that ssh://root@new.example.com could replace.'],
  ['data-only', ['shop', '--snapshot', 'latest'], '--snapshot requires a system with snapshots, and shop has none.'],
  ['rebuilt', ['shop', '--to', 'ftp://new.example.com'], '"ftp://new.example.com" is not a valid target address.'],
])('explains why %s cannot take %j', async (folder, words, message) => {
  expect(errorOf(await recover(folder, ...words, '--json'))).toMatchObject({ code: 'usage', message });
});

it('counts a unit that a new server does not have as stopped', async () => {
  const standIn = '#!/bin/sh\n[ "$1" = show ] && exec echo inactive\necho "Unit $3 not loaded." >&2; exit 5\n';
  const own = commandFolder({ PATH: `${cli.folder}:${process.env['PATH']}`, PASSWORD: 'a long passphrase' });
  onTestFinished(() => own.remove());
  chmodSync(cli.write('systemctl', standIn), 0o755);
  const stop = runbookText('stop', [{ id: 'stop', kind: 'stop', what: 'shop.service', on: 'laptop' }]);
  writeSystem(join(own.folder, 'shop'), {}, { stop });
  await own.run('people', 'enroll', 'Kim', '--role', 'operator', '--passphrase-env', 'PASSWORD');
  const { status, stderr } = await own.run(
    'recover',
    'stop',
    '--runbooks',
    join(own.folder, 'shop'),
    '--operator',
    'Kim',
    '--incident-start',
    'now',
    '--acknowledge-unsigned',
    'A test',
    '--proceed-not-ready',
    'A test',
  );
  expect(status, stderr).toBe(0);
});

it('walks through a rebuild in a tabletop exercise', async () => {
  const answers = cli.write('answers.yaml', '{}\n');
  const said = await cli.run(
    'tabletop',
    'shop',
    '--runbooks',
    join(cli.folder, 'rebuilt'),
    '--answers',
    answers,
    '--json',
  );
  const { steps } = z.object({ run: RunDocument }).parse(said.json()).run;
  expect(steps.filter(({ state }) => state !== 'succeeded').map(({ id }) => id)).toEqual(['review', 'overwrite']);
});
