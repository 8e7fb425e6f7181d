// @needs hosts, postgres
/** A server with a container and a database gets a standby, which takes over after the backups are lost too. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { SystemRow } from '../../electron/contract/home.ts';
import { STANDBY_DATA, STANDBY_FOLDER } from '../../electron/contract/standby.ts';
import { cliCommand } from '../integration/command-line.ts';
import { ALLOW_SANDBOX } from '../support/hosts/allow-sandbox.ts';
import { FIRST_START_MS, type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import type { Host } from '../support/hosts/host.ts';
import { type Laptop, laptopFor } from '../support/hosts/laptop.ts';
import { ENROLL, OPERATOR_ENV, UNLOCK } from '../support/hosts/operator.ts';
import {
  installBoard,
  SMALL_SERVER,
  SMALL_SERVER_PACKAGES,
  startSmallServer,
} from '../support/hosts/projects/small-server.ts';
import { recoverAll } from '../support/hosts/recover-all.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

const VOLUME = '/var/lib/docker/volumes/board_pages/_data';
const PSQL = 'cd /; runuser -u postgres -- psql -qAt';
const READ_DAYS = `cat /srv/share/day; curl -fsS http://127.0.0.1:8080/day; ${PSQL} ledger -c 'SELECT max(day) FROM days'`;

describe('a standby', { timeout: FIRST_START_MS }, () => {
  let lab: HostLab;
  let laptop: Laptop;
  let old: Host;
  let spare: Host;
  const succeed = async (...words: string[]): Promise<void> => {
    const { status, stdout, stderr } = await laptop.run(...words);
    expect(status, stdout + stderr).toBe(0);
  };
  const setStandby = ({ url }: Host) => laptop.run('system', 'set', 'depot', '--standby', url, '--by', 'Kim');
  const listRows = async () =>
    z.object({ systems: z.array(SystemRow) }).parse((await laptop.run('system', 'list', '--json')).json()).systems;

  async function workAndBackUp(day: number): Promise<void> {
    await old.run(
      `echo ${day} | tee /srv/share/day > ${VOLUME}/day; ${PSQL} ledger -c 'INSERT INTO days VALUES (${day})'`,
    );
    await old.run('tar -C / -cz home srv/share', { outputFile: join(laptop.nas, 'depot-files.tar.gz') });
    await old.run(`tar -cz -C ${VOLUME} .`, { outputFile: join(laptop.nas, 'board_pages.tar.gz') });
    await old.run('cd /; runuser -u postgres -- pg_dump -Fc ledger', { outputFile: join(laptop.nas, 'ledger.dump') });
  }

  beforeAll(async () => {
    lab = await startHostLab();
    laptop = laptopFor(lab, '--all');
    return async () => {
      await lab.close();
      laptop.remove();
    };
  });

  it('must not be production', async () => {
    const packages = [...SMALL_SERVER_PACKAGES, 'postgresql', 'curl'];
    old = await startSmallServer(lab, laptop.nas, { engine: 'docker', packages });
    await installBoard(old, laptop.nas);
    await old.run(`${PSQL} -c 'CREATE DATABASE ledger' -c '\\c ledger' -c 'CREATE TABLE days (day int)'`);
    await workAndBackUp(1);
    await laptop.add(old, '--no-rehearse');
    expect((await setStandby(old)).status).not.toBe(0);
    await old.run(`[ ! -e ${STANDBY_FOLDER} ]`);
  });

  it('is filled by a rehearsal, and runs nothing of production', async () => {
    spare = await lab.startHost({ systemd: 'bare' });
    await spare.run(ALLOW_SANDBOX);
    const set = await setStandby(spare);
    expect(set.status, set.stderr).toBe(0);
    expect((await listRows()).map(({ standby }) => standby?.state)).toEqual(['empty', 'empty']);
    await succeed('rehearse', 'depot', 'board');
    for (const { verdict, because, standby, recovery_time: time } of await listRows())
      expect([verdict, standby?.state, time?.is_failover], because).toEqual(['ready', 'current', true]);
    await spare.run(`! id mara && ! pgrep 'nginx|postgres|dockerd' && ! grep -rqs ${SMALL_SERVER.secret} /etc /var`);
  });

  it('is refreshed at night', async () => {
    await workAndBackUp(2);
    await succeed('prove', '--all');
    expect(await spare.run(`cat ${STANDBY_DATA}/*/current/*/day`)).toBe('2\n2\n');
  });

  it('keeps its data if the laptop is killed in a refresh', async () => {
    await workAndBackUp(3);
    const [program, ...args] = cliCommand(['rehearse', 'depot', ...UNLOCK, '--data-dir', laptop.data]);
    const env = { PATH: process.env['PATH'] ?? '', ...lab.env, ...OPERATOR_ENV };
    const refresh = spawn(program, args, { cwd: laptop.folder, env, stdio: 'ignore' });
    const exit = once(refresh, 'exit');
    const readNext = (): Promise<string> => spare.run(`cat ${STANDBY_DATA}/depot/next/*/day 2> /dev/null || :`);
    await expect.poll(readNext, { timeout: FIRST_START_MS, interval: 300 }).toBe('3\n');
    refresh.kill('SIGKILL');
    await exit;
    expect(await spare.run(`cat ${STANDBY_DATA}/depot/current/*/day`)).toBe('2\n');
  });

  it('takes over without the backups', async () => {
    await old.destroy();
    rmSync(laptop.nas, { recursive: true });
    await laptop.run(...ENROLL);
    await recoverAll(laptop, '--to', 'standby');
    expect(await spare.run(READ_DAYS)).toBe('2\n2\n2\n');
    expect(await spare.run(`stat -c %U:%G:%a /srv/share/offer.txt; ls -d ${STANDBY_FOLDER} 2> /dev/null || :`)).toBe(
      'mara:office:644\n',
    );
    expect((await listRows()).map(({ standby }) => standby)).toEqual([undefined, undefined]);
    expect((await laptop.run('normal', 'list')).stdout).toContain('--standby ADDRESS');
  });
});
