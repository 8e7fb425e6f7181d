// @needs hosts
/** Installs only an SSH policy with the merge program, for each way in which a target can admit its operator. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { programArchive, settingsArchive } from '../../electron/engine/platforms/server/merge/request.ts';
import { STATE_FOLDER } from '../../electron/engine/platforms/server/rebuild/server-snapshot.ts';
import { requestOf, type Texts } from '../support/merge-program.ts';
import { FIRST_START_MS, type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import { type Host, USE_SSH_SOCKET } from '../support/hosts/host.ts';
import { quote, retried, runProgram } from '../support/hosts/shell.ts';
import { CALL_MERGE } from '../../electron/engine/platforms/server/rebuild/call-merge.ts';

const POLICY = '/etc/ssh/sshd_config.d/firm.conf';
const SOCKET = '/etc/systemd/system/ssh.socket.d/port.conf';
const KEYS = '/home/cloud/.ssh/authorized_keys';
const BY_AUTHORITY = 'TrustedUserCAKeys /etc/ssh/ca.pub\nAuthorizedPrincipalsFile /etc/ssh/principals/%u\n';
const BY_COMMAND = 'AuthorizedKeysCommand /usr/bin/cat /srv/keys/%u\nAuthorizedKeysCommandUser nobody\n';
const ON_SOCKET = '[Socket]\nListenStream=\nListenStream=2222\n';
/** The test decides when the undo's time is up. */
const SLEEP_STAND_IN = '#!/bin/sh\n[ "$1" = 45 ] || exec /bin/sleep "$@"\nread -r _ </run/time-is-up\n';

let lab: HostLab;
let host: Host;

const keyFile = (name: string): string => join(lab.folder, name);
const publicKey = (name: string): string => readFileSync(`${keyFile(name)}.pub`, 'utf8');

function logIn(command: string, { key = 'operator', port = 22 } = {}): Promise<string> {
  const options = ['-oBatchMode=yes', `-oHostKeyAlias=${host.address}`, `-p${port}`, '-i', keyFile(key)];
  return runProgram(['ssh', '-F', lab.sshConfig, ...options, `cloud@${host.address}`, `sudo ${command}`]);
}

const send = (verb: string, archive: Buffer): Promise<string> =>
  host.run(`sh -c ${quote(CALL_MERGE)}`, { input: Buffer.concat([Buffer.from(`${verb}\n`), archive]) });
const ask = (args: string): Promise<string> => logIn(`perl ${STATE_FOLDER}/merge/merge.pl ${args}`);
const release = (name: string): Promise<string> => logIn(`sh ${STATE_FOLDER}/${name}.sh`);
const listPorts = (): Promise<string> => host.run("ss -Hltn | awk '{ print $4 }' | sed 's/.*://' | sort -u | xargs");

async function configureTarget(files: Record<string, string>): Promise<void> {
  await host.run(`rm ${KEYS}`);
  for (const [path, text] of Object.entries(files)) await host.write(path, text);
  await host.run('systemctl restart ssh.service');
}

async function install(
  production: Texts,
  { flag = '', deleted = [], firewalls = [] }: { flag?: string; deleted?: string[]; firewalls?: string[] } = {},
): Promise<void> {
  const request = requestOf(production, { deleted }, { firewalls });
  await send('upload', await programArchive(request));
  await send('stage-settings', await settingsArchive(request));
  await ask('prepare-login');
  await ask(`apply-settings --guard-login ${flag}`);
}

async function awaitUndo(): Promise<void> {
  await host.run(`echo >/run/time-is-up; ${retried(`test ! -e ${STATE_FOLDER}/policy.tar`)}`);
}

beforeAll(async () => {
  lab = await startHostLab();
  for (const name of ['operator', 'former']) {
    const authority = keyFile(`${name}-ca`);
    for (const file of [keyFile(name), authority]) await runProgram(['ssh-keygen', '-qted25519', '-N', '', '-f', file]);
    await runProgram(['ssh-keygen', '-qs', authority, '-I', name, '-n', 'admins', `${keyFile(name)}.pub`]);
  }
  return () => lab.close();
});

describe.each([12, 13] as const)("the operator's login on Debian %i", { timeout: FIRST_START_MS }, (debian) => {
  const certified = (name: string): Record<string, string> => ({
    [POLICY]: BY_AUTHORITY,
    '/etc/ssh/ca.pub': publicKey(`${name}-ca`),
    '/etc/ssh/principals/cloud': 'admins\n',
  });
  const listed = (name: string): Record<string, string> => ({
    [POLICY]: BY_COMMAND,
    '/srv/keys/cloud': publicKey(name),
  });

  beforeEach(async () => {
    host = await lab.startHost({ debian, systemd: 'bare', sudoUser: 'cloud' });
    await host.write(KEYS, publicKey('operator'));
    await host.write('/usr/local/bin/sleep', SLEEP_STAND_IN, '755');
    await host.run('mkfifo /run/time-is-up');
    return () => host.destroy();
  }, FIRST_START_MS);

  it.each([
    ['a certificate', certified],
    ['a key that a command lists', listed],
  ])('survives the lock, an undo and the releases with %s', async (_, admitting) => {
    await host.run(USE_SSH_SOCKET);
    await configureTarget(admitting('operator'));
    await install(admitting('former'), { flag: '--attack' });
    await awaitUndo();
    expect(await ask('prepare-login')).toMatch(/^undone /u);
    await expect(logIn('true', { key: 'former' })).rejects.toThrow('Permission denied');

    await install(admitting('former'), { flag: '--attack' });
    expect(await ask('confirm')).toBe('');
    await expect(logIn('true', { key: 'former' })).rejects.toThrow('Permission denied');
    await release('passwords-and-keys');
    await expect(release('recovery-login')).rejects.toThrow('does not admit cloud with your key or certificate');

    for (const [path, text] of Object.entries(admitting('operator'))) await host.write(path, text);
    await release('recovery-login');
    expect(await logIn('ls /etc/ssh ~/.ssh')).not.toMatch(/blackstart|authorized_keys/u);
    expect(await host.run('journalctl --unit ssh.service')).not.toContain('fatal');
  });

  it.each([
    { target: 'socket', production: 'service', files: { [POLICY]: 'Port 2222\n' } },
    { target: 'service', production: 'service', files: { [POLICY]: 'ListenAddress 0.0.0.0:2222\n' } },
    { target: 'socket', production: 'socket', files: { [SOCKET]: ON_SOCKET } },
    { target: 'service', production: 'socket', files: { [SOCKET]: ON_SOCKET } },
  ])("keeps the port of a $target beside that of production's $production", async ({ target, production, files }) => {
    const listEnabled = (): Promise<string> => host.run('basename -a /etc/systemd/system/*.wants/ssh.*');
    if (target === 'socket') await host.run(USE_SSH_SOCKET);
    await install(files);
    await awaitUndo();
    expect(await listPorts()).toBe('22\n');
    expect(await listEnabled()).toBe(`ssh.${target}\n`);

    await install(files);
    expect(await ask('confirm')).toBe('');
    expect(await listPorts()).toBe('22 2222\n');
    await expect(release('recovery-login')).rejects.toThrow('on port 22. It listens on 2222.');
    await logIn(`sh ${STATE_FOLDER}/recovery-login.sh --force`);
    await logIn('true', { port: 2222 });
    expect(await listPorts()).toBe('2222\n');
    expect(await listEnabled()).toBe(`ssh.${production}\n`);
  });

  it("is not blamed for another failure, whose undo leaves the target's own firewall on", async () => {
    await host.run('systemd-run --unit firewall sleep 600');
    await expect(install({}, { deleted: ['/etc/apt'], firewalls: ['firewall.service'] })).rejects.toThrow(
      'Is a directory',
    );
    await awaitUndo();
    expect(await ask('prepare-login')).toBe('');
    expect(await host.run('systemctl is-active firewall')).toBe('active\n');

    await expect(install({ [POLICY]: 'Misspelt yes\n' })).rejects.toThrow('Bad configuration option');
    await awaitUndo();
    expect(await ask('prepare-login')).toBe('');

    await install({});
    // The answer to the first confirmation may be lost.
    expect([await ask('confirm'), await ask('confirm')]).toEqual(['', '']);
  });
});
