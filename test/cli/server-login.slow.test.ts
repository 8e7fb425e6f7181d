// @needs root, sshd
/** Logs in to real OpenSSH servers that know none of the laptop's keys. */
import { execFileSync } from 'node:child_process';
import { chmodSync, existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import { acceptHostKey } from '../../electron/engine/audit-log/journal/host-keys.ts';
import { systemClock } from '../../electron/engine/base/platform/clock.ts';
import { openDataFolder } from '../../electron/engine/data-folder/open/open-data-folder.ts';
import { type LoginCredential, setUpLogin } from '../../electron/engine/features/server-login/set-up-login.ts';
import { type CommandFolder, commandFolder } from '../support/command-folder.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { filesWith } from '../support/secret-traces.ts';
import { CAN_RUN_SSHD, type SshHost, SshLab } from '../support/ssh-host.ts';
import { runbookText, writeSystem } from '../support/system-folder.ts';

useCheapScryptStandIn();

const PASSWORD = String.raw` it's $ecret \n ü`;
let lab: SshLab;
let cli: CommandFolder;

async function logIn(host: SshHost, credential: LoginCredential, isAccepted = true): Promise<string> {
  const env = { PATH: process.env['PATH'], HOME: lab.home };
  const folder = openDataFolder({
    dataDir: cli.data,
    runbookDirs: [],
    clock: systemClock(),
    nodePath: process.execPath,
    launcher: '',
    env,
  });
  const [type = '', key = ''] = host.publicKey().split(' ');
  const hostKey = { host: host.name, type, key, fingerprint: host.fingerprint(), former: null };
  if (isAccepted) acceptHostKey(folder.journal, hostKey, { by: 'Kim', unattended: false });
  const login = { destination: `root@${host.address}`, port: String(host.port), via: '' };
  return setUpLogin(folder, login, credential).finally(() => folder.close());
}

async function prepareRecovery(host: SshHost): Promise<string[]> {
  const whole = runbookText('whole', [
    { id: 'mark', kind: 'run', on: 'server', run: ['touch', join(host.home, 'ran')] },
  ]);
  const books = writeSystem(
    join(cli.folder, 'shop'),
    { places: { server: { ssh: 'root@old.invalid', port: 22 } } },
    { whole },
  );
  const answers = stringify({ host_keys: { [host.name]: { fingerprint: host.fingerprint(), by: 'Kim' } } });
  await cli.run('people', 'enroll', 'Kim', '--role', 'operator', '--passphrase-env', 'PASSPHRASE');
  return [
    ['recover', 'whole', '--runbooks', books, '--to', `root@${host.address}:${host.port}`],
    ['--operator', 'Kim', '--incident-start', 'now', '--answers', cli.write('answers.yaml', answers)],
    ['--acknowledge-unsigned', 'A test', '--proceed-not-ready', 'A test'],
  ].flat();
}

describe.runIf(CAN_RUN_SSHD)('the login to a new server', { timeout: 180_000 }, () => {
  beforeEach(() => {
    lab = new SshLab();
    lab.configure();
    cli = commandFolder({ HOME: lab.home, PASSWORD, PASSPHRASE: 'a long passphrase' });
  });
  afterEach(() => {
    lab.close();
    cli.remove();
  });

  it('installs a key with the password, which it does not store', async () => {
    const host = await lab.withPassword(PASSWORD);
    const { status, stderr } = await cli.run(...(await prepareRecovery(host)), '--ssh-password-env', 'PASSWORD');
    expect(status, stderr).toBe(0);
    expect(stderr).toContain(`.ssh/blackstart/root@127.0.0.1_${host.port}.key`);
    expect(existsSync(join(host.home, 'ran'))).toBe(true);
    expect([cli.data, lab.folder].flatMap((folder) => filesWith(folder, PASSWORD))).toEqual([]);
  });

  it('uses the key file of --identity', async () => {
    const host = await lab.onLoopback();
    const { status, stderr } = await cli.run(...(await prepareRecovery(host)), '--identity', lab.identity);
    expect(status, stderr).toBe(0);
  });

  it('answers a keyboard-interactive prompt, but only once the host key is accepted', async () => {
    const host = await lab.withPassword(PASSWORD, { settings: ['UsePAM yes', 'PasswordAuthentication no'] });
    await expect(logIn(host, { password: Buffer.from(PASSWORD) }, false)).rejects.toMatchObject({ reason: 'host-key' });
    expect(readdirSync(host.home)).toEqual([]);
    await logIn(host, { password: Buffer.from(PASSWORD) });
    expect(host.logins()).toBe(1);
  });

  it.each([
    ['rejected the password', 'wrong', {}],
    ['has expired', PASSWORD, { isExpired: true, settings: ['UsePAM yes'] }],
    ['does not allow password logins', PASSWORD, { settings: ['PasswordAuthentication no'] }],
  ])('says "%s"', async (cause, typed, options) => {
    const host = await lab.withPassword(PASSWORD, options);
    await expect(logIn(host, { password: Buffer.from(typed) })).rejects.toThrow(cause);
  });

  it('names what is wrong with a key file, and saves nothing', async () => {
    const host = await lab.withPassword(PASSWORD);
    const file = lab.identity;
    await expect(logIn(host, { file })).rejects.toThrow('does not log in');
    await expect(logIn(host, { file: `${file}.pub` })).rejects.toThrow('is a public key');
    execFileSync('ssh-keygen', ['-p', '-a', '1', '-N', 'a passphrase', '-f', file]);
    await expect(logIn(host, { file })).rejects.toThrow('has a passphrase');
    chmodSync(file, 0o644);
    await expect(logIn(host, { file })).rejects.toThrow('accessible to other users');
    expect(readdirSync(join(lab.home, '.ssh/blackstart'))).toEqual([]);
  });
});
