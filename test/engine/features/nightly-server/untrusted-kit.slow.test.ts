// @needs restic, sqlite3
/** What a nightly server can and cannot do to a laptop. They are two data folders, and restic is real. */
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { SystemRow } from '../../../../electron/contract/home.ts';
import { readCredentialFile } from '../../../../electron/engine/audit-log/credentials/credential-file-format.ts';
import { commandFolder } from '../../../support/command-folder.ts';
import { addSmallSystem } from '../../../support/small-systems.ts';

const PASSPHRASE = 'a passphrase of the laptop';
const laptop = commandFolder({ BLACKSTART_CREDENTIALS: 'vault', VAULT: PASSPHRASE });
const server = commandFolder();
const nas = join(laptop.folder, 'nas');
const addresses = join(laptop.data, 'store-addresses.json');
let files: string;

const onLaptop = (...args: string[]) => laptop.run(...args, '--vault-passphrase-env', 'VAULT');
const addOnServer = (folder: string) => server.run('runbook', 'add', folder, '--link', '--sign', '--by', 'Sam');

async function publishAndFetch(): Promise<{ stdout: string; id: string | undefined }> {
  await server.run('prove', '--all', '--older-every', '0');
  const { stdout } = await onLaptop('kit', 'fetch');
  return { stdout, id: /--accept (\w+)/u.exec(stdout)?.[1] };
}

function backUp(name: string, sql: string, ageMs: number): void {
  execFileSync('sqlite3', ['crm.db', sql], { cwd: laptop.folder });
  execFileSync('tar', ['-czf', join(nas, name), 'crm.db'], { cwd: laptop.folder });
  const time = new Date(Date.now() - ageMs);
  utimesSync(join(nas, name), time, time);
}

beforeAll(async () => {
  mkdirSync(nas);
  const rows =
    "with recursive n(i) as (select 1 union all select i + 1 from n where i < 400) select i, 'Lead number ' || i from n";
  backUp('crm-1.tar.gz', `create table leads(id integer primary key, name text); insert into leads ${rows}`, 7_200_000);
  const fields = { backups: { pages: { at: join(nas, 'crm-*') } }, places: { site: { folder: '/srv/crm' } } };
  files = await addSmallSystem(laptop, 'crm', fields);
  writeFileSync(join(files, 'smoke.sh'), 'echo checked\n');
  await laptop.run('runbook', 'add', files, '--link', '--sign', '--by', 'Kim');
  writeFileSync(addresses, '{"nas.invalid":"192.0.2.1"}');
  const setup = join(server.folder, 'setup');
  await onLaptop('nightly-server', 'create', join(laptop.folder, 'kits'), '-o', setup);
  expect((await server.run('nightly-server', 'join', setup, '--no-nightly')).status).toBe(0);
}, 180_000);

afterAll(() => {
  for (const cli of [laptop, server]) cli.remove();
});

describe('a published kit', { timeout: 180_000 }, () => {
  it('names a credential that it replaces, keeps the old value, and brings a script that another system has too', async () => {
    await onLaptop('credentials', 'set', 'mail/token', '--value-file', laptop.write('token', 'of the laptop'));
    await server.run('credentials', 'set', 'mail/token', '--value-file', server.write('token', 'of the server'));
    const wiki = await addSmallSystem(server, 'wiki', { secrets: { mail: { sources: [{ keychain: 'mail/token' }] } } });
    cpSync(join(files, 'smoke.sh'), join(wiki, 'smoke.sh'));
    await addOnServer(wiki);
    writeFileSync(join(server.data, 'store-addresses.json'), '{"nas.invalid":"192.0.2.2"}');

    const { stdout, id = '' } = await publishAndFetch();
    expect(stdout).toMatch(/replaces this laptop’s credential mail\/token .* mail\/token\.replaced-1/u);
    expect(stdout).toContain('+echo checked');
    expect((await onLaptop('kit', 'fetch', '--accept', id)).status).toBe(0);
    const stored = await readCredentialFile(join(laptop.data, 'vault.age'), Buffer.from(PASSPHRASE));
    expect(
      ['mail/token', 'mail/token.replaced-1'].map((name) => Buffer.from(stored?.get(name) ?? []).toString()),
    ).toEqual(['of the server', 'of the laptop']);
    expect(readFileSync(addresses, 'utf8')).toContain('192.0.2.1');
  });

  it('cannot be accepted with a file outside the system’s folder, or one that cannot be shown', async () => {
    const nested = join(server.folder, 'nested');
    cpSync(files, join(nested, 'files'), { recursive: true });
    writeFileSync(join(nested, 'profile'), 'planted\n');
    await addOnServer(nested);
    expect(await publishAndFetch()).toEqual({ stdout: expect.stringContaining('not among the files'), id: undefined });
    expect(existsSync(join(files, '..', 'profile'))).toBe(false);

    rmSync(join(nested, 'profile'));
    writeFileSync(join(nested, 'files', 'smoke.sh'), 'echo more\n'.repeat(6_000));
    await addOnServer(nested);
    expect(await publishAndFetch()).toEqual({ stdout: expect.stringContaining('too many changes'), id: undefined });
  });

  it('makes backups suspect without a review, even from after the reported start of an attack', async () => {
    const before = new Date().toISOString();
    backUp('crm-2.tar.gz', 'update leads set name = hex(randomblob(24))', 60_000);
    await server.run('prove', '--all', '--older-every', '0');
    await onLaptop('kit', 'fetch', '--before', before);
    const { systems } = z
      .object({ systems: z.array(SystemRow) })
      .parse(JSON.parse((await laptop.run('status', '--json')).stdout));
    expect(systems.find(({ system }) => system === 'crm')).toMatchObject({
      ransomware: { accept_id: null },
      suspicion: { last_clean_at: expect.any(String), until: null },
    });
  });
});
