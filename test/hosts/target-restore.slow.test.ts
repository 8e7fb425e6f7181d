// @needs hosts, restic, borg
/** A server's own backup program restores its folders: in a rehearsal, and through the relay before the software arrives. */
import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { commandFolder } from '../support/command-folder.ts';
import { holdSoftware } from '../support/hosts/hold-software.ts';
import { FIRST_START_MS, type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import { ENROLL, OPERATOR_ENV, RECOVERY_ANSWERS, UNLOCK } from '../support/hosts/operator.ts';
import { resticInitStandIn } from '../support/restic.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

const PASSWORD = 'made-up password of the repository';
const BARE = { systemd: 'bare' } as const;
const FILL = `mkdir /srv/ledgers /srv/scans; head -c 4M /dev/urandom >/srv/scans/a.raw; ln /srv/scans/a.raw /srv/ledgers/
  echo 2026 >/srv/ledgers/year.txt; chown 1234:99 /srv/ledgers/year.txt
  printf '%s\\n' '${PASSWORD}' >/etc/backup-password`;
const ENV = { RESTIC_PASSWORD: PASSWORD, BORG_PASSPHRASE: PASSWORD };
/** Once, while the software waits, it ends the SSH connection that it runs under. */
const CUTTING_BORG = `#!/bin/sh
rm "$0"
until [ -e /run/software-waits ]; do sleep 0.1; done
pid=$$
until grep -q ^sshd /proc/$pid/comm; do pid=$(awk '/^PPid/ { print $2 }' /proc/$pid/status); done
kill -9 $pid
touch /run/cut
exit 2
`;
const PROGRAMS = [
  {
    name: "the laptop's restic",
    packages: [],
    standIn: null,
    job: 'restic -r /backups/repository -p /etc/backup-password backup /srv',
    backUp: (repository: string, cwd: string): void => {
      resticInitStandIn(repository, PASSWORD);
      const env = { ...process.env, ...ENV };
      execFileSync('restic', ['-q', '--no-cache', '-r', repository, 'backup', 'srv'], { cwd, env });
    },
  },
  {
    name: "production's package of Borg, after a cut connection",
    packages: ['borgbackup'],
    standIn: CUTTING_BORG,
    job: 'BORG_PASSCOMMAND="cat /etc/backup-password" borg create /backups/repository::{now} /srv',
    backUp: (repository: string, cwd: string): void => {
      const env = { ...process.env, ...ENV, BORG_REPO: repository, BORG_BASE_DIR: cwd };
      execFileSync('sh', ['-ec', 'borg init -e repokey 2>&1; borg create --numeric-ids ::night srv'], { cwd, env });
    },
  },
];
const IS_RESTORED = 'ls /.blackstart-restore_*/ready/*/a.raw';
const INSPECT = `stat -c %h /srv/scans/a.raw; stat -c %u:%g /srv/ledgers/year.txt; ls /run/software-was-held
  [ ! -e /usr/local/bin/borg ] || echo 'not cut'
  ls -A / | grep -c blackstart || :`;

let lab: HostLab;

beforeAll(async () => {
  lab = await startHostLab();
  return () => lab.close();
}, FIRST_START_MS);

it.for(PROGRAMS)(
  'restores all folders with $name',
  { timeout: FIRST_START_MS },
  async ({ packages, job, backUp, standIn }) => {
    const cli = commandFolder({ ...lab.env, ...OPERATOR_ENV, ...ENV });
    onTestFinished(() => cli.remove());
    const run = (...words: string[]) => cli.start(...words, ...UNLOCK);
    const routes = (): string =>
      execFileSync('sh', ['-c', `grep -rahoE '(target restored|target cannot restore|── Run).*' data || :`], {
        cwd: cli.folder,
      }).toString();
    const old = await lab.startHost({ ...BARE, name: 'archive', packages });
    await old.run(FILL);
    await old.write('/etc/cron.d/backup', `0 2 * * * root ${job}\n`);
    const source = join(cli.folder, 'source');
    const repository = join(cli.folder, 'repository');
    mkdirSync(source);
    const packed = await old.run('tar -C / -c srv | base64');
    execFileSync('tar', ['-x', '--numeric-owner', '-C', source], { input: Buffer.from(packed, 'base64') });
    // A sandbox may not create a device.
    execFileSync('mknod', [join(source, 'srv/scans/null'), 'c', '1', '3']);
    backUp(repository, source);
    const added = await run(
      'system',
      'add',
      '--all',
      '--from',
      old.url,
      '--backups',
      repository,
      '--yes',
      '--sign',
      '--by',
      'Kim',
    );
    expect(routes(), added.stdout + added.stderr).not.toContain('cannot restore');
    expect(routes().match(/── Run \w+ on the target, through the read-only relay/gu)).toHaveLength(1);
    expect(added.stdout).not.toContain('Hard links across data folders');

    await run(...ENROLL);
    await old.destroy();
    const target = await lab.startHost(BARE);
    // The attempt whose connection was cut must end, so that the next one can begin.
    await holdSoftware(target, `${IS_RESTORED} || { rm /run/cut && exit 1; }`);
    if (standIn !== null) await target.write('/usr/local/bin/borg', standIn, '755');
    const answers = ['--operator', 'Kim', '--answers', cli.write('answers.yaml', RECOVERY_ANSWERS)];
    const recovered = await run('recover', '--all', '--to', target.url, '--incident-start', 'now', ...answers);
    expect(recovered.status, recovered.stdout + recovered.stderr).toBe(0);
    expect(routes()).not.toContain('cannot restore');
    expect(await target.run(INSPECT)).toBe('2\n1234:99\n/run/software-was-held\n0\n');
  },
);
