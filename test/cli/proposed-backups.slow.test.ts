// @needs hosts, borg
/** Adds a service without --backups, from a server with Debian's borgmatic timer. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { spawnInTerminal } from '../support/at-terminal.ts';
import { commandFolder } from '../support/command-folder.ts';
import { FIRST_START_MS, startHostLab } from '../support/hosts/host-lab.ts';
import { SYSTEMD_PACKAGES } from '../support/hosts/host.ts';
import { OPERATOR_ENV, UNLOCK } from '../support/hosts/operator.ts';

/** The same root as in the test of a lost server. */
const PACKAGES = ['borgmatic', 'postgresql'];
/** With `Type=exec`, the state directory exists when `systemctl start` returns. */
const SERVICE = '[Service]\nType=exec\nExecStart=/bin/sleep infinity\nStateDirectory=ledger\n';
const CONFIG = `location:
  source_directories: [/var/lib/ledger]
  repositories: [/srv/borg, 'store@nas:ledger']
  exclude_patterns: ['*.iso']
storage:
  ssh_command: ssh -i /root/nas
  encryption_passcommand: cat /root/passphrase
`;
const SETUP = `echo walrus-granite-5521 >/root/passphrase
systemctl start ledger; seq 1000 >/var/lib/ledger/accounts.txt; seq 50 >/var/lib/ledger/debts.txt
systemctl enable borgmatic.timer; borgmatic init --encryption keyfile; borgmatic create`;

it("asks before it opens the job's repository, and keeps what opens it", { timeout: FIRST_START_MS }, async () => {
  const lab = await startHostLab();
  onTestFinished(() => lab.close());
  const env = { ...lab.env, ...OPERATOR_ENV, PATH: process.env['PATH'] ?? '' };
  const cli = commandFolder(env);
  onTestFinished(() => cli.remove());
  const host = await lab.startHost({ systemd: 'bare', packages: PACKAGES });
  const nas = await lab.startHost({ name: 'nas', packages: [...SYSTEMD_PACKAGES, ...PACKAGES], isKnown: false });
  // The backup server only accepts the job's key.
  const jobKey = await host.run("ssh-keygen -q -t ed25519 -N '' -f /root/nas; cat /root/nas.pub");
  await nas.run('useradd --create-home --password "*" store');
  await nas.write('/home/store/.ssh/authorized_keys', `restrict,command="borg serve" ${jobKey}`, '644');
  await host.write('/root/.ssh/config', `Host nas\nHostName ${nas.address}\nStrictHostKeyChecking accept-new\n`);
  await host.write('/etc/systemd/system/ledger.service', SERVICE);
  await host.write('/etc/borgmatic/config.yaml', CONFIG);
  await host.run(SETUP);
  const at = `ssh://root@${host.address}/srv/borg`;
  const add = ['system', 'add', 'ledger', '--from', host.url, '--unit', 'ledger', '--no-rehearse', ...UNLOCK];
  const keys = (): string[] => readdirSync(join(cli.data, 'backup-keys'));

  const unattended = await cli.run(...add);
  expect(unattended.stdout, unattended.stderr).toContain(`Proposed backup, not tested: ${at}`);
  expect(unattended.stdout).toContain('The job excludes *.iso.');

  const allowed = await cli.run(...add, '--backups-from-jobs', '--accept-host-key', nas.fingerprint, '--json');
  expect(allowed.json(), allowed.stderr).toMatchObject({
    server: {
      backups: [
        { source: { at }, problem: null },
        { source: { at: `ssh://store@${nas.address}/./ledger` }, problem: null },
      ],
    },
  });
  expect(keys()).toEqual([]);

  const argv = [...add, '--sign', '--no-nightly', '--data-dir', cli.data];
  const terminal = spawnInTerminal(argv, { env, cwd: cli.folder, patienceMs: 120_000 });
  await terminal.at('Connect to this repository and test it?', 'y');
  await terminal.at('Press Enter to add', '');
  const { shown } = await terminal.end();
  const status = await cli.run('status', 'ledger', '--json');
  expect(status.stdout, shown).toContain('backups-on-production-host');
  expect(shown + allowed.stdout + readFileSync(join(cli.folder, 'ledger.system.yaml'), 'utf8')).not.toContain('walrus');
  expect(keys()).toHaveLength(1);
  await cli.run('system', 'remove', 'ledger', '--yes', ...UNLOCK);
  expect(keys()).toEqual([]);
});
