// @needs hosts, restic
/** A server's replacement reads the store itself, so the transfer depends neither on the laptop nor on the software. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { cliCommand } from '../integration/command-line.ts';
import { commandFolder } from '../support/command-folder.ts';
import { holdSoftware } from '../support/hosts/hold-software.ts';
import { FIRST_START_MS, startHostLab } from '../support/hosts/host-lab.ts';
import type { Host } from '../support/hosts/host.ts';
import { ENROLL, OPERATOR_ENV, RECOVERY_ANSWERS, UNLOCK } from '../support/hosts/operator.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

const PASSWORD = 'made-up-password-of-the-repository';
const BARE = { systemd: 'bare' } as const;
const PATIENCE = { timeout: FIRST_START_MS, interval: 300 };
/** Writes the client to `/run/transfers` for each session that has sent 3 MB, and then waits while `/run/hold` exists. */
const SERVE = String.raw`#!/bin/sh
/usr/lib/openssh/sftp-server | perl -e '$| = 1;
  while ($count = sysread STDIN, $bytes, 65536) {
    print $bytes;
    next if $sent > 3e6 || ($sent += $count) <= 3e6;
    system q(echo "$SSH_CLIENT" >>/run/transfers; while [ -e /run/hold ]; do sleep 0.1; done);
  }'
`;
const CHECKSUMS = 'cd /srv; find . -type f -exec sha256sum {} + | sort';

async function backUp(server: Host, store: Host, repository: string): Promise<void> {
  const restic = `restic -q --no-cache -r ${repository} -p /etc/restic-password`;
  const program = execFileSync('sh', ['-c', 'command -v restic']).toString().trim();
  await server.write('/usr/local/bin/restic', readFileSync(program), '755');
  const key = await server.run(`mkdir -p -m 700 /root/.ssh; cd /root/.ssh; ssh-keygen -q -t ed25519 -N '' -f id_ed25519
    echo '${store.address} ${store.publicKey}' >known_hosts; cat id_ed25519.pub`);
  await store.write('/usr/local/bin/serve', SERVE, '755');
  await store.run(`echo 'command="serve" ${key.trim()}' >>/root/.ssh/authorized_keys`);
  await server.run(`mkdir /srv/ledgers /srv/scans; head -c 12M /dev/urandom >/srv/scans/a.raw; echo 2026 >/srv/ledgers/year
    echo ${PASSWORD} >/etc/restic-password; echo '0 2 * * * root ${restic} backup /srv' >/etc/cron.d/backup
    ${restic} init; ${restic} backup /srv`);
}

it('finishes the transfer without a killed laptop, and resumes', { timeout: 2 * FIRST_START_MS }, async () => {
  const lab = await startHostLab();
  onTestFinished(() => lab.close());
  const env = { ...lab.env, ...OPERATOR_ENV, RESTIC_PASSWORD: PASSWORD };
  const cli = commandFolder(env);
  onTestFinished(() => cli.remove());
  const [store, old] = await Promise.all([lab.startHost({}), lab.startHost({ ...BARE, name: 'archive' })]);
  const repository = `sftp:root@${store.address}:/srv/repository`;
  await backUp(old, store, repository);
  const accept = ['--yes', '--sign', '--by', 'Kim', '--no-rehearse', ...UNLOCK];
  const added = await cli.run('system', 'add', '--all', '--from', old.url, '--backups', repository, ...accept);
  expect(added.stdout, added.stdout + added.stderr).toContain('Stored snapshot');
  await cli.run(...ENROLL, ...UNLOCK);
  const checksums = await old.run(CHECKSUMS);
  await old.destroy();

  const target = await lab.startHost(BARE);
  await holdSoftware(target, '[ -e /run/continue ]');
  await store.run(': >/run/transfers; touch /run/hold');
  const common = ['--operator', 'Kim', '--answers', cli.write('answers.yaml', RECOVERY_ANSWERS), ...UNLOCK];
  const words = ['recover', '--all', '--to', target.url, '--incident-start', 'now', ...common, '--data-dir', cli.data];
  const [program, ...args] = cliCommand(words);
  const laptop = spawn(program, args, { cwd: cli.folder, env: { PATH: process.env['PATH'] ?? '', ...env } });
  onTestFinished(() => void laptop.kill('SIGKILL'));
  const output = Promise.all([text(laptop.stdout), text(laptop.stderr)]);
  const exit = once(laptop, 'exit');
  const hasBegun = async (): Promise<boolean> => (await store.run('cat /run/transfers')) !== '';
  await expect.poll(async () => laptop.exitCode !== null || hasBegun(), PATIENCE).toBe(true);
  laptop.kill('SIGKILL');
  expect((await exit)[1], (await output).join('\n')).toBe('SIGKILL');

  await store.run('rm /run/hold');
  const countRestored = (): Promise<string> =>
    target.run('find /.blackstart-restore_*/ready -name a.raw -size 12M | wc -l');
  await expect.poll(countRestored, PATIENCE).toBe('1\n');
  await target.run('[ ! -e /root/.ssh/id_ed25519 ] && touch /run/continue');
  const resumed = await cli.run('resume', 'last', ...common);
  expect(resumed.status, resumed.stdout + resumed.stderr).toBe(0);
  expect(await target.run(CHECKSUMS)).toBe(checksums);
  expect(await store.run("cut -d ' ' -f 1 /run/transfers")).toBe(`${target.address}\n`);
  expect(await target.run('find /dev/shm -name id_ed25519; ls -A / | grep -c blackstart || :')).toBe('0\n');
});
