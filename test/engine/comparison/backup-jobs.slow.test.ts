// @needs postgres, restic, borg, sqlite3
/** Each job runs seconds after its data was created, once as it should and once with a fault. */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { itemsWith } from '../../support/measure-databases.ts';
import { BACKUP_PASSWORD, MeasuredShop } from '../../support/measured-shop.ts';
import { resticInitStandIn } from '../../support/restic.ts';
import { useCheapScryptStandIn } from '../../support/scrypt.ts';

useCheapScryptStandIn();

const FILL = `mkdir pages maps; for n in $(seq 12); do echo "page $n" >pages/$n.txt; done; ln -s pages current
  sleep 0.02; echo north >maps/north.bin; echo south >maps/south.bin`;
const AGE = "find . -type f -exec touch -d '9 days ago' {} +";
const tar = (name: string): string => `mkdir "$to"; tar -cf "$to/${name}" $options .`;
const BACKDATED = `${tar('site.tar')}; touch -d '5 hours ago' "$to/site.tar"`;

async function measure(shop: MeasuredShop): Promise<void> {
  await shop.deploy();
  shop.record(await shop.measure());
}

it.each([
  ['an archive whose name has its start', '', tar('site-$(date +%FT%H-%M-%S).tar')],
  ['an archive whose name has no seconds', '', tar('site-$(date +%F_%H-%M).tar')],
  ['an archive whose name is hours early', '', tar("site-$(date -d '3 hours ago' +%FT%H-%M-%S).tar")],
  ['an archive whose file time is hours early', '', BACKDATED],
  ['an archive from before the files were copied to the server', AGE, BACKDATED],
  ['a mirror', '', 'mkdir "$to"; tar -c --posix $options . | tar -x -C "$to"'],
  ['a restic repository', AGE, 'restic -r "$to" --no-cache backup $options .'],
  ['a Borg repository', '', 'borg init -e none "$to"; borg create $options "$to::night" .; sleep 1'],
])('compares %s', async (_title, prepare, job) => {
  const shop = new MeasuredShop();
  const isRestic = job.startsWith('restic');
  shop.run(`${FILL}\n${prepare}\nsleep 0.02`);
  for (const [name, options] of Object.entries({ sound: '', faulty: '--exclude=maps' })) {
    if (isRestic) resticInitStandIn(join(shop.system.backups, name), BACKUP_PASSWORD);
    shop.run(`export RESTIC_PASSWORD='${BACKUP_PASSWORD}' BORG_BASE_DIR="$BACKUPS/../borg"
      to="$BACKUPS/${name}" options=${options}; ${job}`);
  }
  shop.run('sleep 0.02; echo new >pages/new.txt');
  await measure(shop);
  const check = (at: string) => shop.check({ site: { at, only: '.', ...(isRestic && { key: 'password' }) } });
  expect((await check('sound')).rows).toMatchObject([{ result: 'expected', reason: '1 is newer' }]);
  expect((await check('faulty')).rows).toMatchObject([{ result: 'different', item: 'Folder /site/maps' }]);
});

it('names an absent and an emptied file if production was copied after the backup', async () => {
  const shop = new MeasuredShop();
  shop.run(`${FILL}; echo started >app.log; ${AGE}; cp -a . ../copy; gzip app.log; cd ../copy
    rm maps/south.bin; : >pages/2.txt; to="$BACKUPS/old"; ${BACKDATED}`);
  await measure(shop);
  const { rows } = await shop.check({ site: { at: 'old', only: '.' } });
  expect(itemsWith('different', rows)).toEqual(['File /site/maps/south.bin', 'File /site/pages/2.txt']);
});

it('needs the write-ahead log beside a plain copy of an SQLite file', async () => {
  const shop = new MeasuredShop();
  const sqlite = "sqlite3 till.db '.dbconfig no_ckpt_on_close on'";
  shop.addSqlite('till.db');
  shop.run(`${FILL}; ${sqlite} 'CREATE TABLE sales AS SELECT value FROM generate_series(1, 90); PRAGMA journal_mode = wal'
    sleep 0.02; ${sqlite} 'INSERT INTO sales VALUES (91), (92)'; sleep 0.05
    tar -cf "$BACKUPS/all.tar" .; tar -cf "$BACKUPS/plain.tar" --exclude='till.db-*' .
    cp -a . ../copy; rm ../copy/till.db*; ${sqlite} '.backup ../copy/till.db'; tar -cf "$BACKUPS/online.tar" -C ../copy .`);
  await measure(shop);
  const check = async (at: string) => (await shop.check({ site: { at, only: '.' } })).rows;
  expect(itemsWith('different', await check('plain.tar'))).toEqual([
    'File /site/till.db-wal',
    'Table sales in till.db',
  ]);
  for (const at of ['all.tar', 'online.tar']) {
    const rows = await check(at);
    expect(itemsWith('different', rows)).toEqual([]);
    expect(itemsWith('matches', rows)).toContain('Database till.db');
  }
});

it('compares a physical backup and dumps whose faults only dates or an earlier baseline show', async () => {
  const shop = new MeasuredShop();
  await shop.startPostgres();
  shop.sql(`CREATE TABLE prices AS SELECT 'price ' || generate_series(10, 99) AS name;
    CREATE TABLE visits AS SELECT now() - interval '8 days' AS created_at FROM generate_series(1, 50);`);
  await measure(shop);
  shop.run(`cd "$BACKUPS"; pg_dump --exclude-table-data=visits >early.sql; touch -d '5 hours ago' early.sql
    pg_dump | grep -v '^price 2' >filtered.sql`);
  shop.record(await shop.measure());
  const differences = async (at: string) => itemsWith('different', (await shop.check({ shop: { at } })).rows);
  expect(await differences('early.sql')).toEqual(['Table visits in shop']);
  expect(await differences('filtered.sql')).toEqual(['Table prices in shop']);
  shop.run(`cd "$(psql -XAt -c 'SHOW data_directory')"; kill -INT "$(head -n 1 postmaster.pid)"
    while [ -e postmaster.pid ]; do sleep 0.05; done; tar -cf "$BACKUPS/cluster.tar" .`);
  const { rows } = await shop.check({ cluster: { at: 'cluster.tar', only: '.' } });
  expect(rows).toContainEqual(expect.objectContaining({ item: 'Database shop', result: 'matches' }));
});

it('notes a database that was dumped after files were added that the archive lacks', async () => {
  const shop = new MeasuredShop();
  await shop.startPostgres();
  shop.sql('CREATE TABLE scans AS SELECT 1 AS n');
  shop.run(`${FILL}; pg_dump >"$BACKUPS/first.sql"; sleep 0.05; tar -cf "$BACKUPS/early.tar" .; sleep 0.05
    echo east >maps/east.bin; sleep 0.05; tar -cf "$BACKUPS/late.tar" .; pg_dump >"$BACKUPS/last.sql"`);
  await measure(shop);
  const notesOf = async (files: string, dump: string) => {
    const { rows } = await shop.check({ site: { at: files, only: '.' }, shop: { at: dump } });
    return rows.filter(({ raises }) => raises !== undefined);
  };
  expect(await notesOf('early.tar', 'last.sql')).toMatchObject([
    { production: '1 file added in between', raises: { code: 'database-newer', level: 'note' } },
  ]);
  expect(await notesOf('early.tar', 'first.sql')).toEqual([]);
  expect(await notesOf('late.tar', 'last.sql')).toEqual([]);
});

it('reports a dump that nothing restores as a shared difference, unless a package has installed it', async () => {
  const shop = new MeasuredShop();
  await shop.startPostgres();
  shop.run(`${FILL}; createdb other; psql -Xq other -c 'CREATE TABLE members AS SELECT generate_series(1, 9) AS id'
    mkdir ../root; cd ../root; mkdir -p opt/forum srv var/lib/dpkg/info; cp -a ../site site
    pg_dump other | tee opt/forum/demo.sql >srv/club.sql; echo /opt/forum/demo.sql >var/lib/dpkg/info/forum.list
    tar -cf "$BACKUPS/root.tar" .`);
  await measure(shop);
  const { rows } = await shop.check({ site: { at: 'root.tar', only: 'site' } });
  expect(rows.filter(({ item }) => item.startsWith('Dump'))).toMatchObject([
    { item: 'Dump srv/club.sql', difference: { is_shared: true } },
  ]);
});
