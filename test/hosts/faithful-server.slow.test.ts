// @needs hosts
/** What works after extracting a backup over a new server must also work after a rebuild. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { FIRST_START_MS, type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import type { Host } from '../support/hosts/host.ts';
import { type Laptop, laptopFor, troubleOf } from '../support/hosts/laptop.ts';
import { retried, runProgram } from '../support/hosts/shell.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

const IMAGE = {
  debian: 13,
  systemd: 'bare',
  packages: ['libpam-systemd', 'dbus-user-session', 'libcap2-bin'],
} as const;
const USER_UNITS = '/home/ida/.config/systemd/user';
const ENVIRONMENT = '/home/ida/.cache/environments/payroll';
const SHOW_HOST_KEY = "ssh-keyscan -t ed25519 127.0.0.1 2>&1 | grep -o 'AAAA.*'";
const PAUSED_JOBS = 'Paused jobs that have all they need';
const OF_IDA = 'systemctl --user --machine ida@';

const service = (...lines: string[]): string =>
  ['[Service]', ...lines, '[Install]', 'WantedBy=default.target\n'].join('\n');
const TIMER = '[Timer]\nOnCalendar=2099-01-01\n[Install]\nWantedBy=timers.target\n';
const FILES = {
  '/usr/local/lib/listen.pl':
    'use IO::Socket::INET; my $s = IO::Socket::INET->new(LocalAddr => $ARGV[0], Listen => 5) or die; 1 while $s->accept;',
  [`${USER_UNITS}/rota.service`]: service('ExecStart=/usr/bin/perl /usr/local/lib/listen.pl 127.0.0.1:4100'),
  [`${USER_UNITS}/remind.service`]: service('ExecStart=/bin/true'),
  [`${USER_UNITS}/remind.timer`]: TIMER,
  [`${ENVIRONMENT}/bin/pay`]: '#!/bin/sh\ncd "${0%/*}/../lib" && cmp token "$CREDENTIALS_DIRECTORY/bank"\n',
  [`${ENVIRONMENT}/lib/token`]: 'made-up-token\n',
  '/etc/systemd/system/payroll.service': service(
    'Type=oneshot',
    'LoadCredentialEncrypted=bank:/etc/bank.cred',
    `ExecStart=${ENVIRONMENT}/bin/pay`,
  ),
  '/etc/systemd/system/payroll.timer': TIMER,
  '/etc/systemd/system/gate.service': service(
    'User=nobody',
    'WorkingDirectory=/var/cache/gate',
    'ExecStart=/srv/gate/perl /usr/local/lib/listen.pl 127.0.0.1:83',
  ),
  // Its first start fails, like that of a proxy whose DNS server is still starting.
  '/etc/systemd/system/hasty.service': service(
    'Restart=on-failure',
    `ExecStartPre=/bin/sh -c 'test -e /run/hasty || { touch /run/hasty; exit 1; }'`,
    'ExecStart=/usr/bin/perl /usr/local/lib/listen.pl 127.0.0.1:4200',
  ),
  '/var/cache/gate/signing-key': 'made-up-key\n',
  '/srv/gate/disk.img': 'start\n',
};
/** A test host is a container, so its rebuild only names the swap file. */
const SETUP = `chmod +x ${ENVIRONMENT}/bin/pay; chown -R ida: /home/ida
cp /usr/bin/perl /srv/gate; setcap cap_net_bind_service+ep /srv/gate/perl
truncate --size 64M /srv/gate/disk.img
cp /bin/cat /usr/local/bin/one; ln /usr/local/bin/one /usr/local/bin/two
apt-mark hold sed
truncate --size 1M /swapfile; echo '/swapfile none swap sw 0 0' >>/etc/fstab
systemd-creds encrypt --with-key=host --name=bank ${ENVIRONMENT}/lib/token /etc/bank.cred
touch /run/hasty; systemctl enable --now gate.service hasty.service payroll.timer; systemctl start payroll.service
loginctl enable-linger ida; systemctl start user@1000; ${OF_IDA} enable --now rota.service remind.timer`;

/** Stand-ins for the packages of a provider and of Ubuntu, whose timers have unrelated names. */
const PACKAGE_STAND_INS = `for pair in droplet-agent:watch-host ubuntu-pro-client:ua-timer; do
  cd "$(mktemp -d)"; chmod 755 .; units=usr/lib/systemd/system; mkdir -p DEBIAN $units
  printf '%s\\n' "Package: \${pair%:*}" 'Version: 1' 'Architecture: all' 'Maintainer: Example' 'Description: Example' >DEBIAN/control
  for kind in service timer; do cp ${USER_UNITS}/remind.$kind $units/\${pair#*:}.$kind; done
  dpkg-deb -Znone --build . /tmp/one.deb; dpkg --install /tmp/one.deb; systemctl enable --now \${pair#*:}.timer
done`;
/** It is still at work when the merge begins. */
const FIRST_BOOT_STAND_IN = `systemd-run --no-block --unit cloud-final --service-type oneshot sh -c '
  until [ -d /var/lib/blackstart-server ]; do sleep 1; done; sleep 5; id ida || echo undisturbed >/run/first-boot'`;

describe('a server with user units, capabilities and credentials', { timeout: FIRST_START_MS }, () => {
  let lab: HostLab;
  let laptop: Laptop;
  let old: Host;
  let fresh: Host;
  let oldHostKey: string;
  const backUp = () =>
    old.run('tar -C / --exclude=.cache -cz home srv', { outputFile: join(laptop.nas, 'yard-files.tar.gz') });

  beforeAll(async () => {
    lab = await startHostLab();
    laptop = laptopFor(lab, 'yard');
    return async () => {
      await lab.close();
      laptop.remove();
    };
  });

  it('becomes Ready', async () => {
    old = await lab.startHost({ ...IMAGE, name: 'yard' });
    await old.run('useradd --create-home --uid 1000 ida');
    for (const [path, text] of Object.entries(FILES)) await old.write(path, text);
    await old.run(`${SETUP}\n${PACKAGE_STAND_INS}\n${retried('ss -ltn | grep :4100')}`);
    mkdirSync(laptop.nas);
    await backUp();
    const { stdout } = await laptop.add(old, '--project', 'yard');
    expect(await laptop.status(), stdout).toMatchObject({ verdict: 'ready' });
    expect(stdout).not.toContain('does not need them');
    expect((await laptop.run('status')).stdout).not.toContain('Not protected');
  });

  it('reports a modified program and a start file before other changes', async () => {
    await old.run('echo 1 >/etc/a.conf; echo : | tee -a /home/ida/.bashrc /usr/bin/zless');
    const { stdout } = await laptop.run('system', 'refresh', 'yard', '--check');
    expect(stdout).toMatch(/zless no longer matches its package.*ida\/\.bashrc changed.*a\.conf was added/su);
  });

  it("is rebuilt without a difference on a host whose login has production's id", async () => {
    await old.run('echo : | tee ~ida/.bash_login /etc/profile.d/x.sh');
    await backUp();
    await laptop.run('system', 'refresh', 'yard', '--skip-checks');
    oldHostKey = await old.run(SHOW_HOST_KEY);
    await old.destroy();
    fresh = await lab.startHost({ ...IMAGE, sudoUser: 'cloud' });
    expect(await fresh.run('id -u cloud')).toBe('1000\n');
    await fresh.run(FIRST_BOOT_STAND_IN);
    const run = await laptop.rebuildOn(fresh, '--param', 'host_keys=old', '--param', 'revert=all');
    expect(run.state, troubleOf(run)).toBe('succeeded');
    expect(run.rebuild?.comparison?.rows.filter(({ result }) => result === 'different')).toEqual([]);
    expect(run.rebuild?.handover?.action_items).toEqual([expect.stringContaining('/swapfile')]);
    const sound = run.rebuild?.comparison?.rows.filter(({ result }) => result !== 'not-compared');
    expect(sound?.map(({ item }) => item)).toEqual(
      expect.arrayContaining([expect.stringMatching(/sizes on the disk$/u), PAUSED_JOBS]),
    );
  });

  it("has production's host key, which the laptop trusts", async () => {
    expect(await fresh.run(SHOW_HOST_KEY)).toBe(oldHostKey);
    const { status, stdout, stderr } = await laptop.run('system', 'refresh', 'yard', '--skip-checks');
    expect(status, stdout + stderr).toBe(0);
  });

  it('has the accepted version of what has changed since', async () => {
    const changed =
      'tail -qn1 ~ida/.bashrc /usr/bin/zless | grep -cx : || ls ~ida/.bash_login /etc/profile.d/x.sh /etc/a.conf || true';
    expect(await fresh.run(`{ ${changed}; } 2>/dev/null`)).toBe('0\n/etc/a.conf\n');
  });

  it.each([
    ["production's ids", 'id -u ida; stat -c %u:%g ~ida ~ida/.cache', '1000\n1000:1000\n1000:1000\n'],
    ['a user unit, and a capability', "ss -ltn | grep -cE ':(83|4100) '", '2\n'],
    ['a job in a cache, and its credential', 'systemctl start payroll.service && echo paid', 'paid\n'],
    ['the working folder of a service', 'cat /var/cache/gate/signing-key', 'made-up-key\n'],
    ['holes', 'cd /srv/gate; du -m disk.img; du -m --apparent-size disk.img', '1\tdisk.img\n64\tdisk.img\n'],
    ['hard links', 'stat -c %h:%a /usr/local/bin/two', '2:755\n'],
    ['waited for the first boot', 'cat /run/first-boot', 'undisturbed\n'],
    ["the distribution's timers running", 'systemctl is-active ua-timer.timer', 'active\n'],
    ['holds', 'apt-mark showhold', 'sed\n'],
  ])('has %s', async (_, command, output) => {
    expect(await fresh.run(command)).toBe(output);
  });

  it('starts the user timers with their release, and leaves the login its home', async () => {
    const showTimer = `${OF_IDA} is-active remind.timer || true`;
    expect(await fresh.run(showTimer)).toBe('inactive\n');
    const { stdout, stderr } = await laptop.run('normal', 'release', '--all', '--yes');
    expect(await fresh.run(showTimer), stdout + stderr).toBe('active\n');
    const command = 'sudo stat -c %U . .ssh/authorized_keys';
    expect(
      await runProgram([
        'ssh',
        '-F',
        lab.sshConfig,
        `-oHostKeyAlias=${old.address}`,
        `cloud@${fresh.address}`,
        command,
      ]),
    ).toBe('cloud\ncloud\n');
  });
});
