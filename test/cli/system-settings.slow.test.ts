/** Tests `system set` and `system remove`. Production is a Compose file, which is deleted where it must not be read. */
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { SavedEdit } from '../../electron/contract/system-settings.ts';
import { SystemFile } from '../../electron/contract/system.ts';
import { SnapshotCatalog } from '../../electron/engine/snapshots/store/catalog.ts';
import { commandFolder, errorOf } from '../support/command-folder.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

// DOCKER_HOST keeps the test away from any container engine on this machine.
const ENV = {
  VAULT: 'a long passphrase of Kim',
  TOKEN: 'token-4f9a1c77',
  BLACKSTART_CREDENTIALS: 'vault',
  DOCKER_HOST: 'unix:///nonexistent',
};
const COMPOSE = `name: shop
services:
  web:
    image: shop/web:1
    environment: { APP_KEY: 8c1f0e5b7a9d4c3e2f6a, BANNER: Autumn sale }
    volumes: ['uploads:/uploads', 'exports:/exports']
  worker: { image: shop/web:1 }
volumes: { uploads: {}, exports: {} }
`;
const TODAY = new Date().toISOString().slice(0, 10);
const UPLOADS = ['--backup-for', `uploads=nas/uploads-${TODAY}.tar.gz`];
const EXPORTS = ['--backup-for', `exports=nas/exports-${TODAY}.tar.gz`];
const PAGE = ['--health-check', 'http://shop.invalid/'];
const SAVED = { signed: true, warnings: [] };

async function addShop(backups = UPLOADS) {
  const cli = commandFolder(ENV);
  onTestFinished(cli.remove);
  const at = (path: string): string => join(cli.folder, path);
  for (const folder of ['project', 'nas', 'uploads', 'exports']) mkdirSync(at(folder));
  cli.write('project/compose.yaml', COMPOSE);
  cli.write('uploads/list.txt', 'Storm lantern\nAutumn sale\n');
  cli.write('exports/all.csv', 'a,b\n');
  for (const name of ['uploads', 'exports'])
    execFileSync('tar', ['-czf', at(`nas/${name}-${TODAY}.tar.gz`), '-C', at(name), '.']);
  const system = (...args: string[]) => cli.run('system', ...args, '--json', '--vault-passphrase-env', 'VAULT');
  const add = async (name: string, ...args: string[]): Promise<void> => {
    const added = await system(
      'add',
      name,
      '--from',
      'project/compose.yaml',
      '--yes',
      '--sign',
      '--no-rehearse',
      '--no-nightly',
      ...args,
    );
    expect(added.json(), added.stdout).toMatchObject({ system: name });
  };
  const set = async (...args: string[]): Promise<SavedEdit> => {
    const { status, stdout } = await system('set', 'shop', ...args);
    expect(status, stdout).toBe(0);
    return SavedEdit.parse(JSON.parse(stdout));
  };
  const read = (name = 'shop.system.yaml'): string => readFileSync(at(name), 'utf8');
  const signatures = async () =>
    (await cli.run('runbook', 'list', '--json')).stdout.match(/"state": ?"signed"/gu)?.length;
  await add('shop', '--rpo', '3d', ...backups);
  return { ...cli, at, system, add, set, read, signatures, file: () => SystemFile.parse(parse(read())) };
}

it('moves a backup with its pattern, changes other settings, and saves nothing of an invalid edit', async () => {
  const cli = await addShop();
  rmSync(cli.at('project'), { recursive: true });
  const pattern = cli.file().backups?.['uploads']?.at ?? '';
  const before = cli.read();
  for (const wrong of [
    ['--paused', 'mailer'],
    ['--exclude', 'cache=Rebuilt'],
    ['--master-key', 'OTHER'],
    ['--location', 'other=usb'],
    ['--location', 'uploads=none'],
    ['--location', 'uploads=sftp://kim:secret@nas.invalid/shop'],
    ['--second-location', 'uploads=nas'],
    ['--sandbox', 'kubernetes://test'],
    ['--sandbox', 'test'],
    ['--sandbox', 'none'],
    ['--sudo'],
    ['--not-needed', 'dns=Unused'],
    ['--not-needed', 'master-key=Unused', '--master-key', 'APP_KEY'],
    ['--check-command', 'curl https://shop.invalid/'],
  ])
    expect(['usage', 'refused'], wrong.join(' ')).toContain(
      errorOf(await cli.system('set', 'shop', '--rto', '9h', ...wrong)).code,
    );
  expect(cli.read()).toBe(before);

  cpSync(cli.at('nas'), cli.at('usb'), { recursive: true });
  expect(
    await cli.set(
      '--second-location',
      'uploads=usb',
      '--paused',
      'web',
      '--master-key',
      'APP_KEY',
      '--exclude',
      'exports=A cache',
    ),
  ).toEqual(SAVED);
  expect(cli.file()).toMatchObject({
    backups: { uploads: { at: pattern, or_at: pattern.replace('/nas/', '/usb/') } },
    snapshot: { paused: ['web'], not_paused: ['worker'], exclude: { 'volume:exports': 'A cache' } },
    master_key: { secret: 'APP_KEY' },
  });
  await cli.set('--second-location', `uploads=unplugged/uploads-${TODAY}.tar.gz`);
  expect(cli.file().backups?.['uploads']?.or_at).toBe(pattern.replace('/nas/', '/unplugged/'));
  expect((await cli.set('--exclude', 'worker=Retired')).warnings).toEqual([expect.stringContaining('Refresh')]);
  const moved = await cli.set('--location', 'uploads=gone', '--second-location', 'uploads=none');
  expect(moved.warnings).toEqual([expect.stringContaining('No backup was found')]);
  expect(cli.read()).not.toContain('usb');
  expect((await cli.system('list')).json()).toMatchObject({
    systems: [{ prerequisites: { backups: { state: expect.not.stringMatching(/^ok$/u) } } }],
  });
});

it('records and withdraws what is not needed, and selects this laptop as the sandbox', async () => {
  const cli = await addShop();
  await cli.set('--not-needed', 'TLS=Office only', '--not-needed', 'master-key=Unused');
  expect(cli.file()).toMatchObject({ not_needed: { tls: 'Office only' }, master_key: { none: 'Unused' } });
  await cli.set('--not-needed', 'tls=none', '--not-needed', 'master-key=none');
  expect(cli.read()).not.toMatch(/not_needed|master_key/u);
  await cli.set('--not-needed', 'master-key=Retired');
  expect(cli.file().master_key).toEqual({ none: 'Retired' });
  await cli.set('--master-key', 'APP_KEY');
  await cli.set('--not-needed', 'master-key=none');
  expect(cli.file().master_key).toEqual({ secret: 'APP_KEY' });
  expect(await cli.set('--sandbox', 'none')).toEqual(SAVED);
});

it('adds and removes a health check with its steps, and looks for its text in the existing backups', async () => {
  const cli = await addShop();
  rmSync(cli.at('project'), { recursive: true });
  const files = () => [cli.read(), cli.read('shop-rebuild.runbook.md'), cli.read('shop.runbook.md')];
  const before = files();
  expect(await cli.set(...PAGE, '--expect', 'Storm lantern', '--check-token-env', 'TOKEN')).toEqual(SAVED);
  expect(files().join('')).toMatch(/- health-check\n[^]*check: works/u);
  expect(cli.read()).not.toMatch(/unverified|token-4f9a1c77/u);
  for (const text of ['Welcome back', 'Autumn sale']) {
    expect((await cli.set('--expect', text)).warnings).toHaveLength(1);
    expect(cli.file().works).toMatchObject({ contains: text, unverified: true });
  }
  expect(await cli.set('--health-check', 'none')).toEqual(SAVED);
  expect(files()).toEqual(before);
});

it('gives data its first backup, and asks which one if none is a clear match', async () => {
  const cli = await addShop(['--exclude', 'uploads=Empty']);
  rmSync(cli.at('project'), { recursive: true });
  const signed = (await cli.signatures()) ?? 0;
  const { hint = '' } = errorOf(await cli.system('set', 'shop', '--backup-for', 'uploads=nas'));
  const choice = /(\w+) for uploads/u.exec(hint)?.[1] ?? hint;
  await cli.set('--backup-for', 'uploads=nas', '--choice', choice);
  expect(cli.file().snapshot?.exclude).toBeUndefined();
  await cli.set(...EXPORTS);
  expect(cli.read('shop.runbook.md').match(/backup: \w+/gu)).toEqual(['backup: uploads', 'backup: exports']);
  expect(await cli.signatures()).toBe(signed + 1);
  expect((await cli.run('ready', 'shop-rebuild', '--only', 'snapshot-backups')).stdout).toContain(
    'Backups cover 2 volumes',
  );
});

it('still knows its restore steps and their data if the targets differ from production, as after a rebuild', async () => {
  const cli = await addShop();
  cli.write(
    'shop.system.yaml',
    cli
      .read()
      .replace('project: shop', 'project: shop, files: [old.yaml]')
      .replace('volume: uploads', 'volume: uploads, owner: www'),
  );
  const { places } = cli.file();
  await cli.add('shop', ...PAGE, '--expect', 'Storm lantern');
  expect(cli.file().places).toEqual(places);
  await cli.set(...EXPORTS);
  expect(cli.file().places).toEqual({ ...places, exports: { volume: 'exports', on: 'app' } });
  expect(cli.read('shop-rebuild.runbook.md').match(/backup: \w+/gu)).toEqual(['backup: uploads', 'backup: exports']);
});

it('keeps a system with the same contacts signed, and removes only what no other system uses', async () => {
  const cli = await addShop();
  await cli.add('wiki', '--depends-on', 'shop');
  const signed = await cli.signatures();
  await cli.system('set', 'wiki', '--contact', 'Ada=ada@example.org');
  await cli.set(
    '--contact',
    'Kim=+49 30 5550100',
    '--contact',
    'Lee=lee@example.org',
    ...PAGE,
    '--check-token-env',
    'TOKEN',
  );
  expect(await cli.signatures()).toBe(signed);

  expect(errorOf(await cli.system('remove', 'shop')).code).toBe('waiting');
  for (const name of ['kravn', '..']) expect(errorOf(await cli.system('remove', name, '--yes')).code).toBe('not-found');
  const wiki = cli.read('wiki.system.yaml');
  cli.write('wiki.system.yaml', `${wiki}secrets: { token: { sources: [{ keychain: health-check/shop }] } }\n`);
  expect((await cli.run('system', 'remove', 'shop', '--vault-passphrase-env', 'VAULT')).stdout).toMatch(
    /^(?![^]*health-check)[^]*Wiki cannot be Ready/u,
  );
  cli.write('wiki.system.yaml', wiki);
  expect((await cli.system('remove', 'shop', '--yes')).json()).toMatchObject({
    dependents: ['wiki'],
    snapshots: 1,
    credentials: ['health-check/shop'],
  });
  expect((await cli.run('credentials', 'list')).stdout).not.toContain('health-check');
  expect(new SnapshotCatalog(cli.data).systems()).toEqual(['wiki']);
  expect((await cli.system('list')).json()).toMatchObject({ systems: [{ system: 'wiki' }], missing_paths: [] });
  expect(existsSync(cli.at('shop.system.yaml.removed'))).toBe(true);
  await cli.add('shop', ...UPLOADS);

  const live = ['--mode', 'live', '--incident-start', '5 min ago', '--by', 'Kim'];
  await cli.run('incident', 'open', 'Fire', ...live, '--runbook', 'shop-rebuild');
  expect(errorOf(await cli.system('remove', 'shop', '--yes')).message).toContain('open incident');
});
