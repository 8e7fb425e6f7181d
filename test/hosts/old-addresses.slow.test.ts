// @needs hosts
/** A domain controller and a PowerDNS server come back under new addresses, with the old ones in their zones and databases. */
import { Resolver } from 'node:dns/promises';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { FIRST_START_MS, type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import type { Host } from '../support/hosts/host.ts';
import { type Laptop, laptopFor } from '../support/hosts/laptop.ts';
import { ENROLL, RECOVERY_ANSWERS } from '../support/hosts/operator.ts';
import { DUMP, psql, SHRINK } from '../support/hosts/projects/mill.ts';
import {
  POWERDNS_PACKAGES,
  SAMBA_PACKAGES,
  sambaDns,
  SET_UP_POWERDNS,
  setUpSamba,
  setUpUnbound,
} from '../support/hosts/projects/name-servers.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { filesWith } from '../support/secret-traces.ts';

useCheapScryptStandIn();

const NAMES = ['dc', 'ops'] as const;
const IMAGE = { debian: 13, systemd: 'bare' } as const;
const FOLDERS = { dc: 'var/lib/samba', ops: 'var/lib/powerdns var/backups' };
type Site = Record<(typeof NAMES)[number], Host>;

describe('a site with its own zones', { timeout: FIRST_START_MS }, () => {
  let lab: HostLab;
  let laptop: Laptop;
  let old: Site;
  let fresh: Site;

  async function backUp(): Promise<void> {
    await old.ops.run(DUMP);
    for (const name of NAMES) {
      mkdirSync(join(laptop.nas, name), { recursive: true });
      const command = `tar -C / --xattrs --xattrs-include='*' --acls -c ${FOLDERS[name]} || [ $? = 1 ]`;
      await old[name].run(command, { outputFile: join(laptop.nas, name, 'data.tar') });
    }
  }

  function resolve(name: string): Promise<string[]> {
    const resolver = new Resolver();
    resolver.setServers([fresh.ops.address]);
    return resolver.resolve4(name);
  }

  async function run(...args: string[]) {
    const { status, stdout, stderr } = await laptop.run(...args);
    return { status, output: stdout + stderr };
  }

  beforeAll(async () => {
    lab = await startHostLab();
    laptop = laptopFor(lab, '--all');
    return async () => {
      await lab.close();
      laptop.remove();
    };
  });

  it('is rehearsed with corrected zones', async () => {
    const dc = await lab.startHost({ ...IMAGE, name: 'dc', packages: SAMBA_PACKAGES });
    const ops = await lab.startHost({
      ...IMAGE,
      name: 'ops',
      packages: [...POWERDNS_PACKAGES, 'unbound', 'postgresql'],
    });
    old = { dc, ops };
    for (const host of [dc, ops]) await host.run(`${SHRINK}; echo nameserver ${ops.address} >/etc/resolv.conf`);
    await dc.run(`${setUpSamba(dc.address)}\n${sambaDns('add', `ad.brook.test ops A ${ops.address}`)}`);
    await ops.run(`${SET_UP_POWERDNS}; pdnsutil add-record brook.test ca A 3600 ${dc.address}
${setUpUnbound(ops.address, dc.address)}
${psql(`create database wiki;\n\\c wiki\ncreate table settings as select 'ldap://made-up-reader@${dc.address}' directory, 'x' title;`)}`);
    await backUp();
    for (const name of NAMES) {
      const options = ['--backups', join(laptop.nas, name), '--yes', '--sign', '--by', 'Kim', '--no-rehearse'];
      await run('system', 'add', '--all', '--from', old[name].url, ...options);
    }
    const { output } = await run('rehearse', '--all', '--verbose');
    expect(output).toContain('pdnsutil replace-rrset brook.test ca A 3600');
    expect(output).toContain(`samba-tool dns update 127.0.0.1 ad.brook.test ops A ${ops.address}`);
    expect(output).not.toContain('a command that corrects DNS records has failed');
  });

  it('lists the old addresses, and changes none without consent', async () => {
    await old.ops.run(`pdnsutil add-record brook.test later A 3600 ${old.ops.address}`);
    await backUp();
    for (const name of NAMES) await old[name].destroy();
    fresh = { dc: await lab.startHost(IMAGE), ops: await lab.startHost(IMAGE) };
    await laptop.run(...ENROLL);
    const targets = NAMES.flatMap((name) => ['--to', `${old[name].address}=${fresh[name].url}`]);
    const answers = laptop.write('answers.yaml', 'confirmations: { review: {}, fence: {} }\n');
    const start = [
      '--incident-start',
      'now',
      '--operator',
      'Kim',
      '--answers',
      answers,
      '--proceed-not-ready',
      'A test',
    ];
    const { output } = await run('recover', '--all', '--verbose', ...targets, ...start);
    expect(output).toContain(`later.brook.test (PowerDNS)  A  ${old.ops.address} → ${fresh.ops.address}`);
    expect(output).toContain(`ops.ad.brook.test (Samba)  A  ${old.ops.address} → ${fresh.ops.address}`);
    expect(output).toContain(`pdnsutil replace-rrset brook.test ca A 3600 ${fresh.dc.address}`);
    expect(output).toContain('database wiki, table settings, column directory');
    expect(output).toContain('pdns.sqlite3');
    expect(filesWith(laptop.data, 'made-up-reader')).toEqual([]);
    expect(await resolve('ca.brook.test')).toEqual([old.dc.address]);
    expect(await resolve('ops.ad.brook.test')).toEqual([old.ops.address]);
    const verified = await run('normal', 'verify-dns', '--server', fresh.ops.address);
    expect(verified).toMatchObject({ status: 1, output: expect.stringContaining('Still the old address') });
  });

  it('corrects them after a later consent, also in the cache', async () => {
    const answers = laptop.write('answers.yaml', RECOVERY_ANSWERS);
    const { status, output } = await run(
      'resume',
      'last',
      '--param',
      'correct_dns=yes',
      '--retry',
      '--answers',
      answers,
    );
    expect(status, output).toBe(0);
    expect(output).not.toContain('differs from production');
    for (const name of ['ca', 'ad', 'dc.ad']) expect(await resolve(`${name}.brook.test`)).toEqual([fresh.dc.address]);
    for (const name of ['later', 'ops.ad']) expect(await resolve(`${name}.brook.test`)).toEqual([fresh.ops.address]);
    expect((await run('normal')).output).toContain('○ Switch DNS');
  });

  it('has switched DNS once the names resolve', async () => {
    const silent = await run('normal', 'verify-dns', '--server', old.ops.address);
    expect(silent).toMatchObject({ status: 1, output: expect.stringContaining('No answer') });
    const verified = await run('normal', 'verify-dns', '--server', fresh.ops.address);
    expect(verified).toMatchObject({ status: 0, output: expect.stringContaining('✓ Switch DNS') });
  });
});
