// @needs hosts
/** A primary is lost under numbered writes, and its standby is promoted. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { FIRST_START_MS, type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import { type Laptop, laptopFor } from '../support/hosts/laptop.ts';
import { ENROLL } from '../support/hosts/operator.ts';
import { DUMP, type Mill, psql, startMill } from '../support/hosts/projects/mill.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

const ANSWERS = `confirmations: { fence: {}, cutover: {}, backups-follow: {}, new-standby: {} }
point_of_no_return: { promote: promote }`;
const WRITE = `systemd-run --uid=postgres sh -c 'while psql -c "insert into ticks default values" flour; do sleep 0.2; done'`;
const ticks = (columns: string): string => psql(`\\c flour\nselect ${columns} from ticks;`);

describe('a surviving standby', { timeout: FIRST_START_MS }, () => {
  let lab: HostLab;
  let laptop: Laptop;
  let mill: Mill;
  const promote = (...more: string[]) =>
    laptop.run(
      'recover',
      'hub',
      '--promote',
      '--operator',
      'Kim',
      '--answers',
      laptop.write('answers.yaml', ANSWERS),
      ...more,
    );

  beforeAll(async () => {
    lab = await startHostLab();
    laptop = laptopFor(lab, '--all');
    mill = await startMill(lab);
    // Otherwise, Desk would also need Hub for its names.
    await mill.desk.run(`echo '${mill.hub.address} hub.mill.test' >>/etc/hosts; : >/etc/resolv.conf`);
    await mill.hub.run(psql('\\c flour\ncreate table ticks (id serial, at timestamptz default clock_timestamp());'));
    await mill.hub.run(DUMP);
    mkdirSync(join(laptop.nas, 'hub'), { recursive: true });
    await mill.hub.run('cat /var/backups/all.sql', { outputFile: join(laptop.nas, 'hub', 'all.sql') });
    const options = ['--yes', '--sign', '--by', 'Kim', '--no-rehearse'];
    await laptop.run(
      'system',
      'add',
      '--all',
      '--from',
      mill.hub.url,
      '--backups',
      join(laptop.nas, 'hub'),
      ...options,
    );
    await laptop.run('system', 'add', '--all', '--from', mill.desk.url, ...options);
    await laptop.run(...ENROLL);
    return async () => {
      await lab.close();
      laptop.remove();
    };
  }, FIRST_START_MS);

  it('is not promoted while its primary runs, or after an attack', async () => {
    await mill.hub.run(WRITE);
    expect((await promote()).stderr).toContain('still streams from its primary');
    expect((await promote('--attack')).status).toBe(2);
    expect(await mill.desk.run(psql('select pg_is_in_recovery();'))).toBe('t\n');
  });

  it('is promoted with every row that it has received, and the loss is measured', async () => {
    // From here on, it receives rows that it does not show.
    await mill.desk.run(psql('select pg_wal_replay_pause();'));
    const shown = Number(await mill.desk.run(ticks('max(id)')));
    await expect
      .poll(async () => Number(await mill.hub.run(ticks('max(id)'))), { timeout: 30_000 })
      .toBeGreaterThan(shown + 15);
    await mill.hub.run(psql('alter role copy nologin; select pg_terminate_backend(pid) from pg_stat_replication;'));
    await expect
      .poll(() => mill.desk.run(psql("select count(*) from pg_stat_wal_receiver where status = 'streaming';")), {
        timeout: 20_000,
      })
      .toBe('0\n');
    const received = await mill.desk.run(psql('select pg_last_wal_receive_lsn();'));
    const cutAt = Number(await mill.hub.run(ticks('max(id)')));
    await expect
      .poll(async () => Number(await mill.hub.run(ticks('max(id)'))), { timeout: 30_000 })
      .toBeGreaterThan(cutAt + 15);
    await mill.hub.destroy();
    const lostAt = new Date();

    const { status, stdout, stderr } = await promote('--incident-start', lostAt.toISOString(), '--json');
    expect(status, stdout + stderr).toBe(0);
    const [count, last, seconds] = (await mill.desk.run(ticks('count(*), max(id), extract(epoch from max(at))')))
      .split('|')
      .map(Number);
    expect(count).toBe(last);
    expect(last).toBeGreaterThan(shown + 15);
    expect(await mill.desk.run(psql(`select pg_current_wal_lsn() >= '${received.trim()}';`))).toBe('t\n');
    const { rpo } = z
      .object({ run: z.object({ rpo: z.object({ achieved_s: z.number() }) }) })
      .parse(JSON.parse(stdout)).run;
    expect(Math.abs(rpo.achieved_s - (lostAt.getTime() / 1000 - (seconds ?? 0)))).toBeLessThan(1.5);
    expect(rpo.achieved_s).toBeGreaterThanOrEqual(2);
  });

  it('keeps the old primary from being rebuilt', async () => {
    const { status, stderr } = await laptop.run('recover', 'hub', '--to', mill.desk.url, '--operator', 'Kim');
    expect(status).toBe(5);
    expect(stderr).toContain('would start a second primary');
  });
});
