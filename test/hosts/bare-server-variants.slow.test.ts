// @needs hosts, postgres
/** One stored Debian 12 server is rebuilt after an attack and a lockout, and on a target that is in use. */
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { RunDocument } from '../../electron/contract/run.ts';
import { FIRST_START_MS, type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import type { Host } from '../support/hosts/host.ts';
import { type Laptop, laptopFor, troubleOf } from '../support/hosts/laptop.ts';
import { RECOVERY_ANSWERS } from '../support/hosts/operator.ts';
import { firewallFor, startSmallServer } from '../support/hosts/projects/small-server.ts';
import { runProgram } from '../support/hosts/shell.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

const AS_POSTGRES = 'cd /; runuser -u postgres --';
const REFUSE_ONCE = `nft 'add table inet once; add chain inet once input { type filter hook input priority -1; }
add rule inet once input tcp dport 22 ct state new numgen inc mod 1000 2 counter reject with tcp reset'
setsid -f sh -c 'until nft list table inet once | grep "packets 1"; do sleep 1; done
  nft delete table inet once; touch /run/refused' </dev/null >/dev/null 2>&1`;
const ANYWAY = ['--proceed-not-ready', 'It was recovered before'];

describe('a whole server', { timeout: FIRST_START_MS }, () => {
  let lab: HostLab;
  let laptop: Laptop;
  let fresh: Host;
  let lockedOutRun: string;
  const logIn = (account: string, { address }: Host): Promise<string> =>
    runProgram(['ssh', '-F', lab.sshConfig, '-o', 'BatchMode=yes', `${account}@${address}`, 'id -un']);

  beforeAll(async () => {
    lab = await startHostLab();
    laptop = laptopFor(lab, 'depot');
    const old = await startSmallServer(lab, laptop.nas, { systemd: true });
    await old.run(`${AS_POSTGRES} psql -q`, {
      input: "CREATE DATABASE stock;\n\\c stock\nCREATE TABLE parts AS SELECT 'Bolt' name;",
    });
    await old.run(`${AS_POSTGRES} pg_dump -Fc stock`, { outputFile: join(laptop.nas, 'stock.dump') });
    await old.run(
      'pg_conftool set archive_mode on; pg_conftool set archive_command true; systemctl restart postgresql',
    );
    // Only a target with this interface is closed to SSH.
    const lockOut = 'add rule inet firm input iifname "wan0" tcp dport 22 reject\n';
    await old.write('/etc/nftables.conf', firewallFor('22, 80') + lockOut);
    await old.run('systemctl reload nftables');
    await old.write('/var/lib/zones/firm.db', `depot A ${old.address}\n`);
    // As a rate limit would, this refuses the third login. The rule is gone before production is measured.
    await old.run(REFUSE_ONCE);
    await laptop.add(old, '--project', 'depot', '--no-rehearse');
    await old.run('test -e /run/refused');
    await old.destroy();
    return async () => {
      await lab.close();
      laptop.remove();
    };
  }, FIRST_START_MS);

  it('asks before it replaces the data on a disk that has survived', async () => {
    fresh = await lab.startHost({ systemd: 'bare' });
    await fresh.run('mkdir /srv/share; truncate --size 40M /srv/share/newer');
    const run = await laptop.rebuildOn(fresh, '--attack');
    expect(troubleOf(run)).toMatch(/overwrite: waiting/u);
    await laptop.run('abort', run.id, '--reason', 'A test', '--by', 'Kim');
    await fresh.run('rm -r /srv/share');
  });

  it('undoes a firewall that would lock the operator out', async () => {
    await fresh.run('ip link set eth0 down; ip link set eth0 name wan0 up');
    const run = await laptop.rebuildOn(fresh, '--attack', ...ANYWAY);
    lockedOutRun = run.id;
    expect(troubleOf(run)).toMatch(/install: failed .*has undone both/u);
    expect(await logIn('root', fresh)).toBe('root\n');
    expect(await fresh.run('systemctl is-enabled nftables || true; systemctl is-active nginx || true')).toBe(
      'disabled\ninactive\n',
    );
  });

  it('continues once that is fixed, and keeps passwords and keys locked until they are released', async () => {
    await fresh.run('ip link set wan0 down; ip link set wan0 name eth0 up');
    const answers = laptop.write('answers.yaml', RECOVERY_ANSWERS);
    const resumed = await laptop.run(
      'resume',
      lockedOutRun,
      '--retry',
      '--operator=Kim',
      '--answers',
      answers,
      '--json',
    );
    const { run } = z.object({ run: RunDocument }).parse(resumed.json());
    expect(run.state, troubleOf(run)).toBe('succeeded');
    const differences = run.rebuild?.comparison?.rows.filter(({ result }) => result === 'different');
    expect(differences).toMatchObject([{ item: 'File /var/lib/zones/firm.db' }]);
    expect(run.coverage?.comparison?.uncompared).toEqual([]);
    expect(await fresh.run(`${AS_POSTGRES} psql -Atc 'TABLE parts' -c 'SHOW archive_mode' stock`)).toBe('Bolt\noff\n');
    expect(await fresh.run('passwd --status mara')).toMatch(/^mara L /u);
    await expect(logIn('mara', fresh)).rejects.toThrow('Permission denied');
    const released = await laptop.run('normal', 'release', '--all', '--yes');
    expect(await fresh.run('passwd --status mara'), released.stdout + released.stderr).toMatch(/^mara P /u);
    expect(await logIn('mara', fresh)).toBe('mara\n');
    await fresh.destroy();
  });

  it('gives a target that is in use only the jobs if its check is overridden, until the target is changed', async () => {
    const used = await lab.startHost({ systemd: 'bare' });
    await used.run('for name in one two three; do useradd $name; done');
    const showOwn = 'cksum /var/lib/dpkg/status /etc/ssh/sshd_config /etc/hostname; ls /srv';
    const before = await used.run(showOwn);
    const override = 'failures: { check-target: [{ do: override, by: Kim, reason: It is all we have }] }';
    const answers = laptop.write('override.yaml', `confirmations: { review: {}, fence: {} }\n${override}`);
    const run = await laptop.rebuildOn(used, ...ANYWAY, '--answers', answers);
    expect(troubleOf(run)).toMatch(/check-target: overridden[^]*cutover: waiting/u);
    expect(run).toMatchObject({ coverage: { lacks_server: true }, rpo: { newest_at: null, met: null } });
    expect(run.coverage?.not_restored?.join()).toMatch(/^db,home,share,nginx/u);
    expect(await used.run(showOwn)).toBe(before);
    expect(await used.run('sh /var/lib/blackstart-jobs/tidy.sh --verify')).toContain('is installed');
    const different = run.rebuild?.comparison?.rows.filter(({ result }) => result === 'different');
    expect(different?.map(({ item }) => item).join()).toMatch(/nginx/u);
    await used.destroy();

    const fresh = await lab.startHost({ systemd: 'bare' });
    const change = ['--param', `server_login=root@${fresh.address}`, '--operator', 'Kim'];
    const resumed = await laptop.run(
      'resume',
      run.id,
      ...change,
      '--answers',
      laptop.write('all.yaml', RECOVERY_ANSWERS),
    );
    expect(resumed.status, resumed.stderr).toBe(0);
    expect((await laptop.run('normal')).stdout).toContain(`Test a reboot of root@${fresh.address}`);
    expect(resumed.stdout).not.toContain('Not restored');
    await fresh.destroy();
  });
});
