// @needs hosts, conda, docker
/** Database servers without a dump are rebuilt from copies of their data directories. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { FIRST_START_MS, startHostLab } from '../support/hosts/host-lab.ts';
import { laptopFor, troubleOf } from '../support/hosts/laptop.ts';
import { addItem, countItems, installDepot } from '../support/hosts/projects/depot.ts';
import { NOTES_HOST } from '../support/hosts/projects/notes.ts';
import { pathWithCompose } from '../support/hosts/roots.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

const SETTINGS = ['--not-needed=tls=Internal', '--not-needed=master-key=None'];
const PSQL = 'runuser -u postgres -- psql -qAt';
/** The laptop lacks this locale, so only production's own software can open the database. */
const SETUP = `cd /; cp -a /usr/lib/locale/C.utf8 /usr/lib/locale/xx_XX.utf8; systemctl restart postgresql
${PSQL} -c "CREATE DATABASE stock TEMPLATE template0 ENCODING UTF8 LOCALE 'xx_XX.utf8'" -c 'ALTER SYSTEM SET archive_mode = on'
${PSQL} stock -c 'CREATE TABLE parts(id int PRIMARY KEY); INSERT INTO parts SELECT generate_series(1, 50)'
mariadb -e 'CREATE DATABASE shop; USE shop; CREATE TABLE orders(id int PRIMARY KEY) SELECT seq id FROM seq_1_to_70;
  CREATE TABLE visits(id int, KEY(id)) ENGINE=Aria SELECT seq id FROM seq_1_to_70;
  CREATE DATABASE wiki; CREATE TABLE wiki.pages SELECT 1 id'`;
const CORRUPT = `for file in /var/lib/mysql/shop/visits.MAI "/var/lib/postgresql/15/main/$index"; do
  dd if=/dev/zero of="$file" bs=8192 seek=1 count=1 conv=notrunc; done`;
const SERVERS = 'mariadb postgresql@15-main';
const ARCHIVE = 'tar -C / -c etc var/backups var/lib/mysql var/lib/postgresql | gzip -1';

async function startLab() {
  const lab = await startHostLab();
  onTestFinished(() => lab.close());
  const laptop = laptopFor(lab, 'depot', { PATH: await pathWithCompose() });
  onTestFinished(laptop.remove);
  mkdirSync(laptop.nas, { recursive: true });
  return { lab, laptop, backup: { outputFile: join(laptop.nas, 'depot.tar.gz') } };
}

it('rebuilds packaged servers, and finds corruption that they start with', { timeout: FIRST_START_MS }, async () => {
  const { lab, laptop, backup } = await startLab();
  const old = await lab.startHost({ ...NOTES_HOST, name: 'depot' });
  await old.run(`${SETUP}; mariadb-dump wiki >/var/backups/wiki.sql`);
  await old.run(`systemctl stop ${SERVERS}; ${ARCHIVE}; systemctl start ${SERVERS}`, backup);
  const added = await laptop.add(old, '--project', 'depot', ...SETTINGS);
  expect(await laptop.status(), added.stdout + added.stderr).toMatchObject({ verdict: 'ready' });

  const findIndex = `cd /; index=$(${PSQL} stock -c "SELECT pg_relation_filepath('parts_pkey')")`;
  await old.run(`${findIndex}; systemctl stop ${SERVERS}; ${CORRUPT}; ${ARCHIVE}`, backup);
  await old.destroy();
  const fresh = await lab.startHost({ systemd: 'bare' });
  const run = await laptop.rebuildOn(fresh, '--proceed-not-ready', 'The latest copy is not rehearsed');
  expect(run.steps.map(({ id }) => id)).toContain('restore-db');
  expect(
    run.rebuild?.comparison?.rows.map(({ found }) => found),
    troubleOf(run),
  ).toEqual(expect.arrayContaining(['Corrupt: shop.visits', 'Corrupt: stock.public.parts_pkey']));
  expect(await fresh.run(`cd /; ${PSQL} -c 'SHOW archive_mode'; mariadb -Ne 'SELECT count(*) FROM shop.orders'`)).toBe(
    'off\n70\n',
  );
});

it(
  'rehearses the volumes of every engine, and doubts only that of a killed server',
  { timeout: FIRST_START_MS },
  async () => {
    const { lab, laptop, backup } = await startLab();
    const old = await lab.startHost({ engine: 'docker' });
    await installDepot(old);
    await addItem(old, 'lantern');
    const items = await countItems(old);
    // The stop signal of MongoDB is SIGKILL.
    await old.run(
      'cd /srv/depot; docker compose stop >&2; tar -c /var/lib/docker/volumes/depot_* | gzip -1; docker compose start >&2',
      backup,
    );
    await expect.poll(() => countItems(old), { timeout: 60_000, interval: 1000 }).toBe(items);
    const added = await laptop.add(old, ...SETTINGS);
    const { verdict, findings, rehearsed_at: rehearsedAt } = await laptop.status();
    expect([verdict, rehearsedAt], added.stdout + added.stderr).toEqual(['at-risk', expect.any(String)]);
    const open = findings.filter(({ level }) => level !== 'note').map(({ text }) => text);
    expect(open).toEqual([expect.stringMatching(/depot_mongo.*mongodump --archive/u)]);
  },
);
