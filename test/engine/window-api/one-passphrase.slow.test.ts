/** One passphrase, and the nightly schedule that uses it. The scheduler, its job and the OS keyring are stand-ins. */
import { chmodSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { MethodName, MethodParams } from '../../../electron/contract/methods.ts';
import type { NightlySetup } from '../../../electron/contract/nightly.ts';
import { openCredentialFile } from '../../../electron/engine/audit-log/credentials/credential-file.ts';
import { systemClock } from '../../../electron/engine/base/platform/clock.ts';
import type { WritableKeychain } from '../../../electron/engine/base/secrets/keychain.ts';
import { readTimer, valuesOfFlag } from '../../../electron/engine/data-folder/open/read-timer.ts';
import { openConsoleEngine, type ConsoleEngine } from '../../../electron/engine/window-api/page-engine.ts';
import { callEngine } from '../../support/call-engine.ts';
import { commandFolder, wikiRunbook, wikiStep, type CommandFolder } from '../../support/command-folder.ts';
import { useCheapScryptStandIn } from '../../support/scrypt.ts';
import { filesWith } from '../../support/secret-traces.ts';

useCheapScryptStandIn();
const KIM = { name: 'Kim Lee', passphrase: 'four words of a kind' };
const bytes = (text: string) => new TextEncoder().encode(text);
const keyring: WritableKeychain = {
  read: async (service) =>
    service === 'backup' ? { kind: 'found', bytes: bytes('the backup key') } : { kind: 'absent' },
  write: async () => ({ kind: 'done' }),
  remove: async () => ({ kind: 'done' }),
};
let here: CommandFolder;
let engine: ConsoleEngine;

function open(variables: Record<string, string> = {}): void {
  engine = openConsoleEngine({
    dataDir: here.data,
    clock: systemClock(),
    nodePath: process.execPath,
    launcher: join(here.folder, 'job'),
    env: { HOME: here.folder, PATH: here.folder, ...variables },
    runbookDirs: [here.folder],
    keyrings: { keyring, keytar: keyring },
  });
}
beforeEach(() => {
  here = commandFolder();
  here.write('wiki.runbook.md', wikiRunbook(`## Restore\n${wikiStep('look', 'kind: manual\nconfirm: It is back.')}`));
  const scripts = { systemctl: '', loginctl: 'echo Linger=yes', job: `echo '{"problems":[]}'` };
  for (const [name, script] of Object.entries(scripts)) chmodSync(here.write(name, `#!/bin/sh\n${script}\n`), 0o755);
  open();
});
afterEach(async () => {
  await engine.close();
  here.remove();
});

const call = <M extends MethodName>(method: M, params: MethodParams<M>) => callEngine(engine, method, params);
const store = (place: 'vault' | 'keyring') =>
  call('credentials.set', { name: 'backup/wiki', value: bytes('the backup key'), place });
const fileState = async () => (await call('credentials.view', {})).vault.state;
const restart = () => engine.close().then(() => open());
const startAs = (operator: string) =>
  call('run.start', { id: 'wiki-restore', mode: 'rehearsal', params: {}, operator, passphrase: KIM.passphrase });

it.each([
  ['the start of a run', () => startAs('kim-lee')],
  ['the credential file', () => call('credentials.unlock', { passphrase: bytes(KIM.passphrase) })],
  ['the device key', () => call('device.unlock', { passphrase: bytes(KIM.passphrase) })],
])('unlocks everything when it is entered for %s', async (_, enter) => {
  await call('people.set-up', KIM);
  await store('vault');
  await call('device.protect', { keyring: false, passphrase: bytes(KIM.passphrase) });
  await restart();
  expect(await fileState()).toBe('locked');
  await enter();
  expect([await fileState(), (await call('device.view', {})).locked]).toEqual(['open', null]);
});

it('leaves a credential file with another passphrase alone, and never replaces a person', async () => {
  await call('credentials.unlock', { passphrase: bytes('the team passphrase') });
  await store('vault');
  await restart();
  await call('people.set-up', KIM);
  expect(await call('credentials.view', {})).toMatchObject({ owner: null, vault: { state: 'locked' } });
  await expect(call('people.set-up', { ...KIM, passphrase: 'the team passphrase' })).rejects.toThrow('Incorrect');
});

describe.runIf(process.platform === 'linux')('the nightly form', () => {
  const URL = 'https://alerts.invalid/a-secret-topic';
  const save = async (change: Partial<NightlySetup>) => {
    const { settings } = await call('timer.view', {});
    const kept = {
      webhook: 'keep',
      passphrase: 'keep',
      installs_keys: true,
      installs_server_keys: false,
      role: 'none',
      lingers: false,
    } as const;
    return call('timer.set', { ...settings, ...kept, by: KIM.name, ...change });
  };
  const valueOf = (flag: string): string => valuesOfFlag(readTimer({ dataDir: here.data }), flag)[0] ?? '';

  it('keeps the proxy in a private file, also when it is saved in a window without one', async () => {
    await engine.close();
    open({ HTTPS_PROXY: 'http://kim:brass-lantern@proxy.invalid' });
    await save({});
    await restart();
    await save({});
    const file = valueOf('--network-file');
    expect(filesWith(here.folder, 'brass-lantern')).toEqual([file]);
    expect(statSync(file).mode & 0o777).toBe(0o600);
    rmSync(file);
    expect((await call('timer.view', {})).schedule?.warnings).toHaveLength(1);
  });

  it.each([
    ['the schedule is removed', () => call('timer.remove', {})],
    ['the job may no longer unlock the credentials', () => save({ passphrase: null })],
  ])('revokes the job key for good when %s', async (_, revoke) => {
    await call('people.set-up', KIM);
    await store('vault');
    await save({ passphrase: bytes(KIM.passphrase) });
    const key = readFileSync(valueOf('--vault-passphrase-file'), 'utf8');
    const unlock = () => openCredentialFile(here.data).unlock(bytes(key));
    await save({});
    await unlock();
    await restart();
    await revoke();
    await expect(unlock()).rejects.toThrow('no longer opens');
    await save({ passphrase: bytes(KIM.passphrase) });
    await expect(unlock()).rejects.toThrow('no longer opens');
    expect((await call('timer.view', {})).passphrase).toBe('saved');
  });

  it('gives the job the credentials of the keyring, and warns while it lacks one', async () => {
    await call('people.set-up', KIM);
    await store('keyring');
    await save({});
    expect((await call('timer.view', {})).schedule?.warnings).toHaveLength(1);
    await expect(save({ passphrase: bytes('a mistyped one') })).rejects.toThrow('Incorrect');
    await save({ passphrase: bytes(KIM.passphrase) });
    expect(await call('timer.view', {})).toMatchObject({ passphrase: 'saved', schedule: { warnings: [] } });
    await store('keyring');
    expect((await call('timer.view', {})).passphrase).toBe('missing');
  });

  it('gives the job keys that read the credentials and unlock the device key, but do not sign as a person', async () => {
    await call('people.set-up', KIM);
    await call('device.protect', { keyring: false, passphrase: bytes(KIM.passphrase) });
    await save({ passphrase: bytes(KIM.passphrase) });
    await store('vault');
    expect(filesWith(here.folder, KIM.passphrase)).toEqual([]);
    const keyOf = (what: string): string => readFileSync(valueOf(`--${what}-passphrase-file`), 'utf8');
    for (const passphrase of ['vault', 'device'].map(keyOf))
      await expect(call('people.set-up', { ...KIM, passphrase })).rejects.toThrow('Incorrect');
    await restart();
    expect((await call('device.unlock', { passphrase: bytes(keyOf('device')) })).locked).toBeNull();
    const job = openCredentialFile(here.data, async () => bytes(keyOf('vault')));
    expect(await job.read('backup', 'wiki')).toMatchObject({ bytes: bytes('the backup key') });
    expect((await job.remove('backup', 'wiki')).kind).toBe('unavailable');
    await expect(job.changePassphrase(bytes('another passphrase'))).rejects.toThrow('only read');
  });

  it('asks again after the credential file was restored, or its passphrase was changed', async () => {
    const state = async () => (await call('timer.view', {})).passphrase;
    const file = openCredentialFile(here.data, async () => bytes(KIM.passphrase));
    await call('people.set-up', KIM);
    await store('vault');
    const earlier = readFileSync(file.path);
    for (const change of [
      async () => writeFileSync(file.path, earlier),
      () => file.changePassphrase(bytes('another passphrase')),
    ]) {
      await save({ passphrase: bytes(KIM.passphrase) });
      expect(await state()).toBe('saved');
      await change();
      expect(await state()).toBe('missing');
    }
  });

  it('keeps the webhook in one private file for as long as the schedule uses it', async () => {
    await save({ webhook: bytes(URL) });
    const file = valueOf('--webhook-file');
    expect(statSync(file).mode & 0o777).toBe(0o600);
    await expect(save({ webhook: bytes('alerts') })).rejects.toMatchObject({ code: 'usage' });
    await expect(save({ webhook: bytes(URL), at: '25:00' })).rejects.toMatchObject({ code: 'usage' });
    await save({ at: '04:10' });
    expect(filesWith(here.folder, URL)).toEqual([file]);
    await call('timer.remove', {});
    expect(readdirSync(dirname(file))).toEqual([]);
  });

  it('keeps the options that only the terminal can set', async () => {
    const argv = ['job', '--skip', 'wiki-restore', '--older-every', '0', '--only-problems'];
    here.write(
      'data/timer.json',
      JSON.stringify({ system: 'systemd', job: { at: '01:00', argv, path: '', limit_s: 60 } }),
    );
    await save({});
    expect(readTimer({ dataDir: here.data })?.job.argv).toEqual(expect.arrayContaining([...argv.slice(1), '60s']));
  });
});
