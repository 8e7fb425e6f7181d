/** Rebuilds a whole server on a virtual machine with other package versions, which then reboots and upgrades. */
import { appendFileSync, cpSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { ensureSystemPackages } from '../../scripts/system-packages.mjs';
import { canMakeRoots } from '../install/clean-root.ts';
import { type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import { type Laptop, laptopFor, troubleOf } from '../support/hosts/laptop.ts';
import { buildPackages, MERGED_PACKAGES, SHOW_PACKAGES, TARGET_PACKAGES } from '../support/hosts/made-up-packages.ts';
import { RECOVERY_ANSWERS } from '../support/hosts/operator.ts';
import { firewallFor, SMALL_SERVER, startSmallServer } from '../support/hosts/projects/small-server.ts';
import { runProgram } from '../support/hosts/shell.ts';
import { bootBareMachine, type CurrentMachine } from './current-machine.ts';
import { COMMAND_MS } from './virtual-laptop.ts';

const UPDATES = buildPackages('/updates', [
  { name: 'library', version: '3' },
  { name: 'library-dev', version: '3', control: ['Depends: library (= 3)'] },
  { name: 'editor', version: '3' },
]);
/** The machine has no mirror, so the update of a real package is its own files with a higher version. */
const NGINX_UPDATE = String.raw`cd "$(mktemp -d)"; chmod 755 .; mkdir DEBIAN; cp --parents /usr/sbin/nginx .
cp /var/lib/dpkg/info/nginx.postinst DEBIAN/postinst
dpkg-query -s nginx | sed '/^Status:/d; s/^Version: .*/&+1/' >DEBIAN/control; dpkg-deb -Znone --build . /updates/nginx.deb`;
const UPGRADE = String.raw`cd /updates
for file in *.deb; do
  dpkg-deb --field $file
  printf 'Filename: ./%s\nSize: %s\nSHA256: %.64s\n\n' $file $(stat -c %s $file) "$(sha256sum $file)"
done >Packages
echo 'deb [trusted=yes] file:/updates ./' >/etc/apt/sources.list; apt-get update; apt upgrade --yes`;
/** It also cuts the open connection. Only the machine's own file switches it on. */
const LOCK_OUT = 'insert rule inet firm input tcp dport 22 reject with tcp reset';

describe.runIf(canMakeRoots && process.arch === 'x64')('a bare virtual machine', { timeout: COMMAND_MS }, () => {
  let lab: HostLab;
  let laptop: Laptop;
  let machine: CurrentMachine;
  const rebuild = () => laptop.rebuildOn({ url: `ssh://root@${machine.address}` });
  const logIn = (account: string, command: string): Promise<string> =>
    runProgram(['ssh', '-F', lab.sshConfig, '-o', 'BatchMode=yes', `${account}@${machine.address}`, command]);

  beforeAll(async () => {
    ensureSystemPackages(['debootstrap', 'iproute2', 'openssh-client']);
    lab = await startHostLab();
    laptop = laptopFor(lab, 'depot');
    const production = await startSmallServer(lab, laptop.nas);
    await production.write('/etc/nftables.conf', `${firewallFor('22, 80, 8080')}include "/run/lock-out*"\n`);
    await laptop.add(production, '--project', 'depot', '--no-rehearse');
    await production.destroy();
    const files = join(lab.folder, 'machine');
    cpSync(join(lab.env.HOME, '.ssh/id_ed25519.pub'), join(files, 'root/.ssh/authorized_keys'));
    machine = await bootBareMachine(lab, files, `${TARGET_PACKAGES}\n${UPDATES}\nrm -r /var/lib/apt/lists/*`);
    const hostKey = machine.must('cat /etc/ssh/ssh_host_ed25519_key.pub', 'root');
    appendFileSync(join(lab.env.HOME, '.ssh/known_hosts'), `${machine.address} ${hostKey}`);
    return async () => {
      await machine.remove();
      await lab.close();
      laptop.remove();
    };
  }, COMMAND_MS);

  it('undoes a firewall that locks the operator out, and continues once that is fixed', async () => {
    machine.must(`echo '${LOCK_OUT}' >/run/lock-out`, 'root');
    const run = await rebuild();
    expect(troubleOf(run)).toMatch(/install: failed .*has undone both/u);
    await logIn('root', 'rm /run/lock-out');
    const answers = laptop.write('answers.yaml', RECOVERY_ANSWERS);
    const { status, stdout, stderr } = await laptop.run(
      'resume',
      run.id,
      '--retry',
      '--operator',
      'Kim',
      '--answers',
      answers,
    );
    expect(status, stdout + stderr).toBe(0);
    expect(machine.must(SHOW_PACKAGES, 'root')).toBe(MERGED_PACKAGES);
  });

  it('survives a reboot', async () => {
    const testReboot = async (): Promise<void> => {
      const { stdout, stderr } = await laptop.run(
        'normal',
        'reboot',
        `root@${machine.address}`,
        '--yes',
        '--by',
        'Kim',
      );
      expect(stdout, stderr).toContain('✓ Test a reboot');
    };
    await Promise.all([testReboot(), machine.completeReboot()]);
    expect(await logIn('mara', 'uname -n; cat /srv/share/offer.txt')).toBe('depot\nOffer\n');
    expect(await logIn('root', 'nft list ruleset')).toContain('table inet firm');
    expect(await runProgram(['curl', '-fsS', '--noproxy', '*', `http://${machine.address}/`])).toBe(SMALL_SERVER.page);
  });

  it('takes updates with apt', () => {
    expect(machine.must(`${NGINX_UPDATE}\n${UPGRADE}`, 'root')).toContain('4 upgraded');
    const shown = machine.must('dpkg --audit; cd /usr/share/made-up; cat editor editor.real library-dev', 'root');
    expect(shown).toBe('wrapper 1\neditor 3\nlibrary-dev 3\n');
  });
});
