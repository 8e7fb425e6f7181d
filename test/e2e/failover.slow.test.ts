// @needs hosts
/** A primary is cut off under numbered writes, its standby is promoted, and the old primary takes over again. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { ReturnToNormal } from '../../electron/contract/return-to-normal.ts';
import { NORMAL } from '../../renderer/src/screens/completion/texts.ts';
import { ROOT } from '../../scripts/places.mjs';
import { errorOf } from '../support/command-folder.ts';
import { launchConsole } from '../support/electron.ts';
import { press } from '../support/fill-in.ts';
import type { Host } from '../support/hosts/host.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { pressEnter } from '../support/press-once.ts';
import { FIRST_START_MS, type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import { type Laptop, laptopFor } from '../support/hosts/laptop.ts';
import { ENROLL, OPERATOR_ENV } from '../support/hosts/operator.ts';
import { DUMP, type Mill, psql, startMill } from '../support/hosts/projects/mill.ts';

const ANSWERS = `confirmations: { fence: {}, cutover: {}, backups-follow: {}, new-standby: {} }
point_of_no_return: { promote: promote }`;
const PICTURES = join(ROOT, 'screenshots', 'failover');
const UNIT = 'postgresql@17-main.service';
const DATA = '/var/lib/postgresql/17/main';
const UNLOGGED = 'create unlogged table carts as select generate_series(1, 3); create unlogged table drafts (id int);';
const DROP_IN = `/run/systemd/system/${UNIT}.d`;
const WRITER = `while sleep 0.2; do
  number=$((number + 1))
  psql -qAt -c "insert into ticks (tag) values ('$1-$number') returning tag, extract(epoch from at)" flour >/tmp/row &&
    cat /tmp/row >>"/tmp/acknowledged-$1"
done`;

/** Keeps writing numbered rows to the server's own database, also while that refuses them. */
async function startWriter(host: Host, name: string): Promise<void> {
  await host.write('/usr/local/bin/writer', WRITER, '755');
  await host.run(`systemd-run --unit writer-${name} --uid=postgres sh /usr/local/bin/writer ${name}`);
}

async function readAcknowledged(host: Host, name: string): Promise<{ tag: string; at: number }[]> {
  const lines = await host.run(`cat /tmp/acknowledged-${name} 2>/dev/null || true`);
  return [...lines.matchAll(/^(.+)\|(.+)$/gmu)].map(([, tag = '', at]) => ({ tag, at: Number(at) * 1000 }));
}

/** Changes Desk's database service until the test ends. */
async function overrideUnit(host: Host, setting: string): Promise<void> {
  await host.run(`mkdir -p ${DROP_IN}; cat >${DROP_IN}/test.conf; systemctl daemon-reload`, {
    input: `[Service]\n${setting}\n`,
  });
  onTestFinished(async () => void (await host.run(`rm -r ${DROP_IN}; systemctl daemon-reload`)));
}

const ticks = (columns: string): string => psql(`\\c flour\nselect ${columns} from ticks;`);

describe('a surviving standby', { timeout: FIRST_START_MS }, () => {
  let lab: HostLab;
  let laptop: Laptop;
  let mill: Mill;
  let reportedLastChange = 0;
  const roleOf = async (host: Host) =>
    (await host.run(psql('select pg_is_in_recovery();'))) === 't\n' ? 'standby' : 'primary';
  const normal = (...words: string[]) => laptop.run('normal', ...words, '--yes', '--by', 'Kim');
  const states = async () => {
    const list = z.object({ normal: ReturnToNormal.nullable() }).parse((await laptop.run('normal', '--json')).json());
    return Object.fromEntries(list.normal?.items.map(({ id, state }) => [id, state]) ?? []);
  };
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
    await mill.hub.run(
      psql('\\c flour\ncreate table ticks (id serial, tag text, at timestamptz default clock_timestamp());'),
    );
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
    await startWriter(mill.hub, 'before');
    expect((await promote()).stderr).toContain('still streams from its primary');
    expect((await promote('--attack')).status).toBe(2);
    expect(await roleOf(mill.desk)).toBe('standby');
    expect(await states()).toEqual({});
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
    await mill.hub.run('systemctl stop writer-before');
    await mill.hub.setLink('down');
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
      .object({ run: z.object({ rpo: z.object({ achieved_s: z.number(), newest_at: z.string() }) }) })
      .parse(JSON.parse(stdout)).run;
    expect(Math.abs(rpo.achieved_s - (lostAt.getTime() / 1000 - (seconds ?? 0)))).toBeLessThan(1.5);
    expect(rpo.achieved_s).toBeGreaterThanOrEqual(2);
    reportedLastChange = Date.parse(rpo.newest_at);
    expect(await states()).toEqual({ 'standby:hub': 'open', 'failback:hub': 'open' });
  });

  it('keeps the old primary from being rebuilt', async () => {
    const { status, stderr } = await laptop.run('recover', 'hub', '--to', mill.desk.url, '--operator', 'Kim');
    expect(status).toBe(5);
    expect(stderr).toContain('would start a second primary');
  });

  it('does not fail back to the diverged server, and keeps its data while the promoted one refuses it', async () => {
    await mill.hub.setLink('up');
    await mill.desk.run(psql('alter role copy login;'));
    await startWriter(mill.desk, 'during');
    expect((await normal('fail-back', 'hub')).stderr).toContain('Hub is not a running standby');

    const refused = await normal('seed-standby', 'hub');
    expect(refused.status).toBe(1);
    expect(refused.stderr).toContain('must admit it for replication');
    expect(await mill.hub.run('ls /var/lib/postgresql/17')).toBe('main\n');
    expect(await states()).toMatchObject({ 'standby:hub': 'failed' });
  });

  it('leaves the data directory alone whenever the copy fails', async () => {
    await mill.desk.run(`cd /etc/postgresql/17/main; echo "listen_addresses = '*'" >conf.d/mill.conf
echo 'host replication copy ${mill.hub.address}/32 scram-sha-256' >>pg_hba.conf; systemctl restart ${UNIT}`);
    // A base backup fails at a file that the server cannot read.
    await mill.desk.run(`install -m 000 /dev/null ${DATA}/unreadable`);
    const fingerprint = `cksum ${DATA}/global/pg_control; ls -d ${DATA}*before* 2>/dev/null || true`;
    const before = await mill.hub.run(fingerprint);
    for (let attempt = 0; attempt < 2; attempt += 1) {
      expect((await normal('seed-standby', 'hub')).stderr).toContain('could not be seeded');
      expect(await mill.hub.run(fingerprint)).toBe(before);
    }
    await mill.desk.run(`rm ${DATA}/unreadable`);
  });

  it('seeds the old primary in the window, and asks there before it empties an unlogged table', async () => {
    await mill.desk.run(psql(`\\c flour\n${UNLOGGED}`));
    const opened = await launchConsole({ dataDir: laptop.data, env: { ...lab.env, ...OPERATOR_ENV } });
    onTestFinished(() => opened.close());
    const { page } = opened;
    const list = page.getByRole('region', { name: NORMAL.title });
    await press(page, page.getByText('View what remains'));
    await pressEnter(page, 'Seed…');
    await page.getByRole('dialog').waitFor();
    await takePictures(opened, PICTURES, 'seed');
    await expectAccessible(page, 'seed');
    await pressEnter(page, NORMAL.standby.label);
    await list
      .getByText(/It streams from Desk\. Its earlier data is kept in \S+before_/u)
      .waitFor({ timeout: 120_000 });
    await takePictures(opened, PICTURES, 'seeded');
    await pressEnter(page, 'Fail back…');
    await page.getByRole('dialog').waitFor();
    await pressEnter(page, NORMAL.failback.label);
    await page.getByLabel(NORMAL.discardUnlogged).waitFor();
    expect(await page.getByRole('dialog').innerText()).toContain('public.carts in flour.');
    await takePictures(opened, PICTURES, 'fail-back');
    expect(opened.complaints).toEqual([]);
    expect(await roleOf(mill.hub)).toBe('standby');
    await startWriter(mill.hub, 'after');
  });

  it('does not take --yes for consent to lose rows', async () => {
    const refused = await normal('fail-back', 'hub', '--json');
    expect([refused.status, errorOf(refused).reason]).toEqual([5, 'unlogged-rows']);
    expect(await mill.desk.run(psql('\\c flour\nselect count(*) from carts;'))).toBe('3\n');
  });

  it('starts the promoted server again if it does not shut down cleanly', async () => {
    await overrideUnit(
      mill.desk,
      'ExecStop=\nExecStop=/usr/bin/pg_ctlcluster --skip-systemctl-redirect -m immediate %i stop',
    );
    const { status, stderr } = await normal('fail-back', 'hub', '--discard-unlogged');
    expect(status).toBe(1);
    expect(stderr).toContain('Desk is the primary again');
    expect([await roleOf(mill.hub), await roleOf(mill.desk)]).toEqual(['standby', 'primary']);
  });

  it('says that the old primary has taken over if its standby does not start', async () => {
    await overrideUnit(mill.desk, 'ExecStartPre=/bin/false');
    const { status, stderr } = await normal('fail-back', 'hub');
    expect(status).toBe(1);
    expect(stderr).toContain('Hub is the primary, so switch the clients now');
    expect((await normal('seed-standby', 'hub')).stderr).toContain('Hub was not changed');
  });

  it('finishes that failback, and has lost only the rows after the reported time', async () => {
    const { status, stderr } = await normal('fail-back', 'hub');
    expect(status, stderr).toBe(0);
    expect((await laptop.run('normal', '--json')).stdout).toMatch(/public\.carts in flour.*No other row was lost/u);
    expect(await states()).toMatchObject({ 'failback:hub': 'done', 'clients:hub': 'open', 'full-backup:hub': 'open' });
    expect([await roleOf(mill.hub), await roleOf(mill.desk)]).toEqual(['primary', 'standby']);
    await expect.poll(async () => (await readAcknowledged(mill.hub, 'after')).length).toBeGreaterThan(3);

    const before = await readAcknowledged(mill.hub, 'before');
    const during = await readAcknowledged(mill.desk, 'during');
    const after = await readAcknowledged(mill.hub, 'after');
    const stored = new Set((await mill.hub.run(ticks('tag'))).split('\n'));
    const lost = [...before, ...during, ...after].filter(({ tag }) => !stored.has(tag));
    expect(during.length).toBeGreaterThan(15);
    expect(lost.length).toBeGreaterThan(0);
    expect(lost).toEqual(before.filter(({ at }) => at > reportedLastChange + 1));

    await expect.poll(() => mill.desk.run(ticks('tag'))).toContain(after.at(-1)?.tag);
    const slots = psql('select slot_name, active from pg_replication_slots;');
    expect([await mill.hub.run(slots), await mill.desk.run(slots)]).toEqual(['desk|t\n', '']);
    expect((await laptop.run('audit-log', 'verify')).status).toBe(0);
  });
});
