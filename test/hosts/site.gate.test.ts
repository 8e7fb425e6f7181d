// @needs hosts
/** Two servers with their own DNS and a standby come back under new addresses, from a laptop that missed their last changes. */
import { Resolver } from 'node:dns/promises';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { FIRST_START_MS, type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import type { Host } from '../support/hosts/host.ts';
import { type Laptop, laptopFor } from '../support/hosts/laptop.ts';
import { ENROLL, RECOVERY_ANSWERS } from '../support/hosts/operator.ts';
import { BACK_UP_ROOT, DUMP, type Mill, moveOn, psql, startMill } from '../support/hosts/projects/mill.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { filesWith } from '../support/secret-traces.ts';
import { expectSameActions } from '../rules/same-actions.ts';

useCheapScryptStandIn();

const NAMES = ['hub', 'desk'] as const;
/** Desk's backup has its settings, but not its software. */
const BACKUP_JOBS = { hub: BACK_UP_ROOT, desk: 'tar -C / -c etc root srv' };

describe('a site', { timeout: FIRST_START_MS }, () => {
  let lab: HostLab;
  let laptop: Laptop;
  let old: Mill;
  let fresh: Mill;

  async function backUp(): Promise<void> {
    await old.hub.run(DUMP);
    for (const name of NAMES) {
      mkdirSync(join(laptop.nas, name), { recursive: true });
      await old[name].run(BACKUP_JOBS[name], { outputFile: join(laptop.nas, name, 'root.tar') });
    }
  }

  beforeAll(async () => {
    lab = await startHostLab();
    laptop = laptopFor(lab, '--all');
    return async () => {
      await lab.close();
      laptop.remove();
    };
  });

  it('is Ready after a rehearsal with its own DNS, without a backup of the standby', async () => {
    old = await startMill(lab);
    await backUp();
    for (const name of NAMES) {
      const options = ['--backups', join(laptop.nas, name), '--yes', '--sign', '--by', 'Kim', '--no-rehearse'];
      await laptop.run('system', 'add', '--all', '--from', old[name].url, ...options);
    }
    const rehearsed = await laptop.run('rehearse', '--all');
    expect((await laptop.run('system', 'list', '--json')).json(), rehearsed.stdout + rehearsed.stderr).toMatchObject({
      systems: [{ verdict: 'ready' }, { verdict: 'ready' }],
    });
    // A server may forward to one that depends on it, so it is compared when both run.
    expect(rehearsed.stdout + rehearsed.stderr).toMatch(/✓ Desk: Start the application[^]*✓ Hub: Compare/u);
    // The rehearsal's table has given both servers another address.
    for (const name of NAMES) expect(filesWith(laptop.data, `${old[name].address}=`)).not.toEqual([]);
  });

  it('is recovered with one command', async () => {
    await moveOn(old);
    await backUp();
    const replace = (name: keyof Mill): Promise<Host> =>
      old[name].destroy().then(() => lab.startHost({ debian: 13, systemd: 'bare' }));
    fresh = { hub: await replace('hub'), desk: await replace('desk') };
    await laptop.run(...ENROLL);
    const targets = NAMES.flatMap((name) => ['--to', `${old[name].address}=${fresh[name].url}`]);
    const start = [
      '--incident-start',
      'now',
      '--param',
      'renew=due',
      '--operator',
      'Kim',
      '--answers',
      laptop.write('answers.yaml', RECOVERY_ANSWERS),
    ];
    const { status, stdout, stderr } = await laptop.run('recover', '--all', '--verbose', ...targets, ...start);
    expect(status, stdout + stderr).toBe(0);
    expect(stdout).not.toMatch(/differs from production|with warnings/u);
    expect(stdout).toContain('✓ Name lookups: 1 name');
    expect(stdout).toContain(
      `Give the clients of the DNS server ${old.hub.address} its new address ${fresh.hub.address}`,
    );
    expect(filesWith(laptop.data, 'made-up-copy-7Rw')).toEqual([]);
  });

  it('has done what its rehearsal did', () => expectSameActions(laptop.data));

  it('resolves its names in both directions', async () => {
    const resolver = new Resolver();
    resolver.setServers([fresh.hub.address]);
    const reverse = `${fresh.desk.address.split('.').toReversed().join('.')}.in-addr.arpa`;
    expect(await resolver.resolvePtr(reverse)).toEqual(['desk.mill.test']);
    expect(await resolver.resolveSoa('mill.test')).toMatchObject({ serial: 2 });
    expect(await fresh.desk.run('getent hosts hub.mill.test')).toContain(fresh.hub.address);
  });

  it('has renewed the expiring certificate with its job, which is still paused', async () => {
    await fresh.desk.run('openssl x509 -in /etc/clock/tls.crt -noout -checkend 500000');
    expect(await fresh.desk.run('systemctl show -P ActiveState renew.timer')).toBe('inactive\n');
  });

  it('logs in from one server to the other', async () => {
    expect(await fresh.desk.run('runuser -u orders -- ssh -n -o BatchMode=yes archive@hub.mill.test id -un')).toBe(
      'archive\n',
    );
  });

  it('has the later password and service, and a standby that follows', async () => {
    await fresh.desk.run(
      `set -a; . /etc/orders.env; psql -h hub.mill.test -U miller flour -c 'insert into sacks values (51)'`,
    );
    await expect
      .poll(() => fresh.desk.run(psql('\\c flour\nselect max(id) from sacks;')), { timeout: 20_000 })
      .toBe('51\n');
    expect(await fresh.hub.run(psql('select slot_name, active from pg_replication_slots;'))).toBe('desk|t\n');
    expect(await fresh.desk.run('grep -o later /etc/orders.env; systemctl is-active clock; cat /srv/clock/time')).toBe(
      'later\nactive\nnoon\n',
    );
  });
});
