// @needs conda, aws
/** The nightly run compares a recovery key with its value in AWS Secrets Manager, which moto emulates. */
import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { z } from 'zod';
import { commandFolder, type CommandFolder } from '../support/command-folder.ts';
import { DOWNLOAD_MS } from '../support/conda-programs.ts';
import { type Moto, startMoto } from '../support/moto.ts';
import { useCheapCommitmentsStandIn, useCheapScryptStandIn } from '../support/scrypt.ts';
import { filesWith } from '../support/secret-traces.ts';
import { checkText, runbookText, writeSystem } from '../support/system-folder.ts';

useCheapScryptStandIn();
useCheapCommitmentsStandIn();

const FIRST = 'made-up-master-key-of-january';
const SECOND = 'made-up-master-key-of-february';
const Night = z.object({ keys: z.array(z.object({ text: z.string() })).default([]) });

let moto: Moto;
let here: CommandFolder;

const enroll = (value: string, ...more: string[]) =>
  here.run(
    'keys',
    'enroll',
    '--key',
    'master',
    '--scheme',
    'passphrase',
    '--secret-file',
    here.write('value', value),
    ...more,
  );

function setSource(id: string) {
  const query = ['--secret-id', id, '--query', 'SecretString', '--output', 'text'];
  const script = `#!/bin/sh\nexec aws --endpoint-url ${moto.url} secretsmanager get-secret-value ${query.join(' ')}\n`;
  return here.run('keys', 'source', '--key', 'master', 'sh', here.write(`${id}.sh`, script));
}

async function night() {
  const { status, json } = await here.run('prove', '--all', '--json');
  return { status, texts: Night.parse(json()).keys.map(({ text }) => text) };
}

async function outcomeOfCheck(): Promise<string | undefined> {
  const { json } = await here.run('ready', 'shop-restore', '--only', 'current', '--json');
  const { checks } = z.object({ checks: z.array(z.object({ id: z.string(), outcome: z.string() })) }).parse(json());
  return checks.find(({ id }) => id === 'current')?.outcome;
}

beforeAll(async () => {
  moto = await startMoto();
  here = commandFolder({ ...moto.env, HOME: process.env['HOME'] ?? '' });
  moto.aws('secretsmanager', 'create-secret', '--name', 'master', '--secret-string', FIRST);
  moto.aws('secretsmanager', 'create-secret', '--name', 'other', '--secret-string', SECOND);
  mkdirSync(join(here.folder, 'nas'));
  here.write('page.html', 'Lanterns');
  const encrypt = `tar -cz page.html | openssl enc -aes-256-cbc -pbkdf2 -pass pass:${FIRST} -out nas/pages.tar.gz.enc`;
  execFileSync('sh', ['-c', encrypt], { cwd: here.folder });
  const system = {
    secrets: { master: { sources: [{ file: here.write('key', FIRST) }, { escrow: 'master' }] } },
    backups: { pages: { at: join(here.folder, 'nas'), key: 'master' } },
    places: { site: { folder: join(here.folder, 'site'), new: true } },
  };
  const check = checkText({ id: 'current', kind: 'escrow', key: 'master', compared: true });
  const steps = [{ id: 'pages', kind: 'restore', backup: 'pages', on: 'site' }];
  writeSystem(join(here.folder, 'shop'), system, { 'shop-restore': runbookText('shop-restore', steps, {}, check) });
  await here.run('runbook', 'add', 'shop', '--sign');
  await enroll(FIRST);
  return async () => {
    await moto.stop();
    here.remove();
  };
}, DOWNLOAD_MS);

it('refuses a command that prints another secret', async () => {
  const { status, stderr } = await setSource('other');
  expect([status, await outcomeOfCheck()]).toEqual([1, 'unknown']);
  expect(stderr).toContain('does not print the enrolled key');
});

it('is quiet while the manager has the recovery key', async () => {
  expect((await setSource('master')).status).toBe(0);
  expect(await night()).toEqual({ status: 0, texts: [] });
  expect(await outcomeOfCheck()).toMatch(/pass|warn/u);
});

it('reports a rotation the next night, with the backups that need the old key', async () => {
  moto.aws('secretsmanager', 'put-secret-value', '--secret-id', 'master', '--secret-string', SECOND);
  const { status, texts } = await night();
  expect([status, await outcomeOfCheck()]).toEqual([1, 'fail']);
  expect(texts[0]).toMatch(/The key was rotated after .* The old key is still needed for 1 backup of “shop-restore”/u);
  for (const value of [FIRST, SECOND]) expect(filesWith(here.data, value)).toEqual([]);
});

it('keeps reporting it while the manager does not answer', async () => {
  await moto.stop();
  const { status, texts } = await night();
  expect(status).toBe(1);
  expect(texts.join(' ')).toMatch(/The key was rotated/u);
});

it('is "not checked" after the new key is escrowed, because the manager does not answer', async () => {
  await enroll(SECOND, '--rotate');
  const texts = (await night()).texts.join(' ');
  expect(texts).toContain('Not checked against the secret manager');
  expect(texts).not.toContain('was rotated');
});
