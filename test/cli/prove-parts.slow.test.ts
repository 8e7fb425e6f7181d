// @needs age, sqlite3, zip
/** Tests that a restore test covers the data inside an archive and the latest expected backup. */
import { execFileSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { flattenTree } from '../../electron/contract/restore-test-tree.ts';
import type { RestoreTest } from '../../electron/contract/restore-test.ts';
import { commandFolder } from '../support/command-folder.ts';
import { proveIn } from '../support/prove.ts';
import { filesWith } from '../support/secret-traces.ts';

const ROW = 'keeper.private@example.org';
const place = commandFolder();
const prove = (...words: string[]) => proveIn(place, ...words);
const shell = (script: string): void => void execFileSync('sh', ['-ec', script], { cwd: place.folder, stdio: 'pipe' });
const nodesOf = ({ tree }: RestoreTest): string[] =>
  (tree === undefined ? [] : flattenTree(tree)).map(({ depth, name, outcome }) => `${depth} ${name} ${outcome}`);

/** Archives a folder that contains one page plus whatever `script` creates. */
function pack(name: string, script: string): string {
  shell(`mkdir ${name}; cd ${name}; echo text > home.txt; ${script}; tar -czf ../${name}.tar.gz *`);
  return `${name}.tar.gz`;
}

beforeAll(() => {
  shell(`sqlite3 full "CREATE TABLE users(mail, created_at); INSERT INTO users VALUES ('${ROW}', '2020-03-01'), ('b', NULL)"
    sqlite3 orders "CREATE TABLE orders(id, code); WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 900)
      INSERT INTO orders SELECT i, hex(randomblob(16)) FROM n"
    sqlite3 unused "CREATE TABLE users(mail)"; echo text > page; tar -czf files.tgz page`);
});
afterAll(() => {
  const traces = [...filesWith(place.data, ROW), ...readdirSync(join(place.data, 'scratch'))];
  place.remove();
  expect(traces).toEqual([]);
});

describe('the parts of a backup', () => {
  it('are restored and counted, including those in nested archives', async () => {
    const archive = pack('nested', 'gzip < ../full > app.db.gz; tar -cf data.tar app.db.gz; rm app.db.gz');
    const { status, proof } = await prove(archive);
    expect(status).toBe(0);
    expect(nodesOf(proof)).toEqual(['0 nested.tar.gz pass', '1 data.tar pass', '2 app.db.gz pass']);
    expect(proof.tables).toContainEqual(
      expect.objectContaining({ name: 'users', rows: 2, part: 'data.tar/app.db.gz' }),
    );
    const { stdout } = await place.run('prove', archive, '--no-save');
    expect(stdout).toContain('      ✓ Verified: app.db.gz');
    expect(stdout).toMatch(/Latest record: .* \(users, created_at\)/u);
  });

  it.each([
    ['a database without rows', 'app.sqlite3', 'cp ../unused', 'empty'],
    ['a database of no bytes', 'app.db', ': >', 'empty'],
    ['a database that is cut', 'app.sqlite3', 'head -c 5000 ../full >', 'cut-off'],
    ['an error message for a dump', 'app.sql', 'echo "pg_dump: error: no connection" >', 'damaged'],
    ['an archive that is cut', 'uploads.tgz', 'head -c 60 ../files.tgz >', 'cut-off'],
  ])('fail it with %s', async (what, name, write, fault) => {
    const { status, proof } = await prove(pack(what.replaceAll(' ', '-'), `${write} ${name}`));
    expect([status, proof.evidence['fault']]).toEqual([1, fault]);
    expect(nodesOf(proof)[1]).toBe(`1 ${name} fail`);
  });

  it('do not include the files of users', async () => {
    const { proof } = await prove(
      pack('users', 'mkdir uploads; head -c 60 ../files.tgz > uploads/backup.tgz; : > uploads/old.sql'),
    );
    expect(nodesOf(proof)).toEqual(['0 users.tar.gz pass']);
  });

  const FAR = 'opt/stacks/shop/export';
  const DUMP = 'sqlite3 ../full .dump';
  const NOISE = 'head -c 50000 /dev/urandom > photo';

  it.each([
    ['a sound dump', `${DUMP} | gzip >`, 'pass', 'pass'],
    ['a dump that is cut', `${DUMP} | head -c 110 | gzip >`, 'fail', 'fail'],
    ['a small dump that is cut', `${NOISE}; ${DUMP} | head -c 110 | gzip >`, 'warn', 'fail'],
    ['what a failed dump leaves', `${NOISE}; : | gzip >`, 'warn', 'fail'],
  ])('include %s in a deeply nested folder', async (what, write, outcome, ofPart) => {
    const name = `far-${what.replaceAll(' ', '-')}`;
    const { proof } = await prove(pack(name, `mkdir -p ${FAR}; ${write} ${FAR}/shop.sql.gz`));
    expect(nodesOf(proof)).toEqual([`0 ${name}.tar.gz ${outcome}`, `1 ${FAR}/shop.sql.gz ${ofPart}`]);
  });

  it('list the dumps that programs ship without opening them, and ignore their other SQL', async () => {
    const script = `${NOISE}; for at in usr/share/doc/shop srv/shop/app/testdata; do
        mkdir -p $at; ${DUMP} | head -c 110 | gzip > $at/shop.sql.gz; done
      mkdir -p ${FAR}; echo 'SELECT 1;' | tee ${FAR}/report.sql | gzip > ${FAR}/query.sql.gz; : > ${FAR}/later.sql`;
    expect(nodesOf((await prove(pack('programs', script))).proof)).toEqual([
      '0 programs.tar.gz pass',
      '1 srv/shop/app/testdata/shop.sql.gz unknown',
      '1 usr/share/doc/shop/shop.sql.gz unknown',
    ]);
  });

  const ORDERS = `sqlite3 ../orders .dump`;

  it.each([
    ['media/usb/backup/shop.sql', 'head -c 9000'],
    ['documents/backup/shop.sql', 'head -c 9000'],
    ['uploads/shop.sql', 'head -c 9000'],
    ['db/updates.sql', 'head -c 9000'],
    ['db/export.txt', 'head -c 9000'],
    ['db/monday', 'head -c 9000 | gzip'],
    ['db/shop.dmp.gz', 'gzip | head -c 5000'],
    ['db/shop.bak.gz', 'gzip | head -c 5000'],
    ['db/shop.bak.xz', 'head -c 9000 | xz'],
    ['db/shop.dmp.gz', ': | gzip'],
  ])('fail it with a truncated dump that is most of it, whatever its name: %s, %s', async (path, filter) => {
    const name = `named-${`${path}-${filter}`.replace(/\W+/gu, '-')}`;
    const { status, proof } = await prove(pack(name, `mkdir -p ${dirname(path)}; ${ORDERS} | ${filter} > ${path}`));
    expect([status, ...nodesOf(proof)]).toEqual([1, `0 ${name}.tar.gz fail`, `1 ${path} fail`]);
  });

  it.each([
    ['an unused database in a project', 'mkdir blog; echo pass > blog/manage.py; cp ../unused blog/db.sqlite3'],
    ['a database of no bytes in a project', 'mkdir blog; echo pass > blog/views.py; : > blog/db.sqlite3'],
    ['an unused database among other files', `${NOISE}; mkdir -p dev/a; cp ../unused dev/a/notes.db`],
    [
      'a half-written browser profile',
      'mkdir -p .mozilla/firefox/x1.default; head -c 5000 ../full > .mozilla/firefox/x1.default/places.sqlite',
    ],
    ['an empty zip of a user', `${NOISE}; { printf 'PK\\005\\006'; head -c 18 /dev/zero; } > Archive.zip`],
    ['a query', `${NOISE}; echo 'SELECT * FROM users;' > report.sql`],
    ['the schema of a program', `echo {} > package.json; sqlite3 ../unused .dump > schema.sql`],
    ['a spreadsheet', `${NOISE}; zip -q budget.xlsx photo; rm photo`],
  ])('do not warn about %s', async (what, script) => {
    const name = `quiet-${what.replaceAll(' ', '-')}`;
    shell(`mkdir ${name}; cd ${name}; echo text > home.txt; ${script}; tar -czf ../${name}.tar.gz .`);
    expect((await prove(`${name}.tar.gz`)).proof).toMatchObject({ outcome: 'pass' });
  });

  it.each([
    ['no rows', 'sqlite3 wiki.db "DELETE FROM orders"'],
    ['no bytes', ': > wiki.db'],
  ])('cause a warning if a small nested database had rows before, and has %s now', async (what, empty) => {
    const name = `emptied-${what.replace(' ', '-')}`;
    const night = (day: number, script: string): void =>
      shell(`cd ${name}; (cd site/srv/wiki; ${script}); tar -czf nas/site-2020-03-0${day}.tgz site`);
    shell(`mkdir -p ${name}/site/srv/wiki ${name}/nas; seq 90000 > ${name}/site/list.txt`);
    night(1, 'cp ../../../../orders wiki.db');
    expect((await prove(`${name}/nas`)).outcome).toBe('pass');
    night(2, empty);
    const { proof } = await prove(`${name}/nas`);
    expect([proof.outcome, proof.comparison?.changes[0]?.path]).toEqual(['warn', ['site/srv/wiki/wiki.db']]);
  });

  it('cause a warning for an empty archive, but not for a new git repository', async () => {
    const script = 'cp ../full app.db; mkdir up; tar -czf uploads.tgz up; git init -q --bare new.git';
    const { proof } = await prove(pack('unmounted', script));
    expect(nodesOf(proof).toSorted()).toEqual([
      '0 unmounted.tar.gz warn',
      '1 app.db pass',
      '1 new.git pass',
      '1 uploads.tgz warn',
    ]);
  });

  it('may be empty beside a full database: a cache passes, any other is a warning', async () => {
    const { proof } = await prove(pack('beside', 'cp ../full app.db; cp ../unused cache.db; cp ../unused shop.db'));
    expect(nodesOf(proof).toSorted()).toEqual([
      '0 beside.tar.gz warn',
      '1 app.db pass',
      '1 cache.db pass',
      '1 shop.db warn',
    ]);
  });

  it('are not corrupt if they need their own key, and unopened main content is not verified', async () => {
    const { status, proof } = await prove(
      pack('locked', 'openssl enc -aes-256-cbc -pbkdf2 -pass pass:lantern -in ../full -out app.dump.enc'),
    );
    expect([status, proof.evidence['reason']]).toEqual([1, 'part-not-opened']);
    expect(nodesOf(proof)).toEqual(['0 locked.tar.gz unknown', '1 app.dump.enc unknown']);
  });

  it('are opened six levels deep, and no further', async () => {
    shell('mkdir deep; cd deep; cp ../files.tgz 0.tar; for n in 1 2 3 4 5 6; do tar -cf $n.tar $((n - 1)).tar; done');
    expect((await prove('deep/5.tar')).outcome).toBe('pass');
    expect((await prove('deep/6.tar')).proof).toMatchObject({
      outcome: 'unknown',
      evidence: { reason: 'part-not-opened' },
    });
  });
});

describe('the backups in one location', () => {
  /** Creates a valid archive for each name, backdated by the given number of days. */
  function lay(folder: string, copies: Readonly<Record<string, number>>): string {
    for (const [name, days] of Object.entries(copies))
      shell(`install -D files.tgz ${folder}/${name}; touch -d '${days} days ago' ${folder}/${name}`);
    return folder;
  }
  const found = async (folder: string): Promise<string[]> =>
    (await prove(folder)).proofs.map(({ backup, copy, choice, outcome }) =>
      [backup.name, copy.name, choice.among, outcome].join(' '),
    );

  it('form one series although their names differ by week', async () => {
    const folder = lay('weeks', { 'site-202309.tgz': 8, 'site-202310.tgz': 1 });
    expect(await found(folder)).toEqual(['site site-202310.tgz 2 pass']);
  });

  it('form one series after an upgrade, and the pattern matches the next version', async () => {
    const folder = lay('upgraded', { '2020_03_01_12.8.1_forge.tgz': 2, '2020_03_02_12.9.0_forge.tgz': 1 });
    const { proofs, proof } = await prove(folder);
    expect([proofs.length, proof.backup.name, proof.choice.among]).toEqual([1, 'forge', 2]);
    lay(folder, { '2020_03_03_13.0.0_forge.tgz': 0 });
    expect((await prove(proof.backup.pattern)).proof.copy.name).toBe('2020_03_03_13.0.0_forge.tgz');
  });

  it('form two series if two IDs recur in parallel', async () => {
    const folder = lay('ids', {
      'site-a1b2c3-2020-03-01.tgz': 2,
      'site-a1b2c3-2020-03-02.tgz': 1,
      'site-d4e5f6-2020-03-01.tgz': 2,
      'site-d4e5f6-2020-03-02.tgz': 1,
    });
    const { proofs } = await prove(folder);
    expect(proofs.map(({ copy, choice }) => `${copy.name} ${choice.among}`).toSorted()).toEqual([
      'site-a1b2c3-2020-03-02.tgz 2',
      'site-d4e5f6-2020-03-02.tgz 2',
    ]);
  });

  it("warn about a dangling link to the latest backup, but not about another backup's link", async () => {
    const folder = lay('linked', { 'site-2020-03-01.tgz': 1 });
    shell('ln -s mail-2020-03-02.tgz linked/mail-latest.tgz');
    expect((await prove(folder)).outcome).toBe('pass');
    shell('ln -s site-2020-03-02.tgz linked/latest.tgz');
    const { status, proof } = await prove(folder);
    expect([status, proof.outcome]).toEqual([0, 'warn']);
    expect(proof.summary).toContain('latest.tgz points to site-2020-03-02.tgz');
  });

  it('warn if a later night has no backup, unless it is still being written', async () => {
    const folder = lay('nights', { '2020-03-01/site.tgz': 2, '2020-03-02/site.tgz': 1, '2020-03-03/site.tgz.part': 0 });
    expect((await prove(folder)).outcome).toBe('pass');
    shell('rm nights/2020-03-03/site.tgz.part');
    expect(await found(folder)).toEqual(['site 2020-03-02/site.tgz 2 warn']);
    expect((await prove(folder, '--restore-point', '2020-03-01/site.tgz')).outcome).toBe('pass');
  });

  it('warn if two backups are far apart in time', async () => {
    const folder = lay('apart', { 'mail-2020-03-20.tgz': 1, 'site-2020-03-01.tgz': 20 });
    expect(await found(folder)).toEqual(['mail mail-2020-03-20.tgz 1 warn', 'site site-2020-03-01.tgz 1 pass']);
  });
});

describe('a folder of plain files', () => {
  const documents = (folder: string, count = 8): string =>
    `mkdir -p ${folder}; for n in $(seq ${count}); do seq $n 999 > ${folder}/letter-$n.txt; done`;
  const found = async (folder: string): Promise<string[]> =>
    (await prove(folder)).proofs.map(({ backup, evidence, outcome }) =>
      [backup.name, backup.engine, JSON.stringify(evidence['files'] ?? null), outcome].join(' '),
    );

  it('is one backup, also with a zip, an unused database and a dated folder in it', async () => {
    shell(`${documents('mirror/Accounts')}; ${documents('mirror/Office')}; ${documents('mirror/Office/2020-03-01', 2)}
      zip -q mirror/Office/old.zip page; seq 999 | gzip > mirror/Office/access.2.gz; mkdir -p mirror/dev/a; cp unused mirror/dev/a/db.sqlite3`);
    expect(await found('mirror')).toEqual(['mirror folder 21 pass']);
  });

  it('is tested next to a dump, and restore still selects the dump', async () => {
    shell(`${documents('nas/uploads')}; sqlite3 full .dump > nas/shop.sql`);
    expect((await found('nas')).toSorted()).toEqual(['shop sqlite-text null pass', 'uploads folder 8 pass']);
    expect((await place.run('restore', 'nas', '--to', 'from-nas.sqlite')).status).toBe(0);
  });

  it('fails with a truncated dump deep inside it', async () => {
    shell(`${documents('deep-mirror/www')}; mkdir -p deep-mirror/var/backups
      sqlite3 orders .dump | head -c 9000 > deep-mirror/var/backups/shop.sql`);
    expect(await found('deep-mirror')).toEqual(['deep-mirror folder 9 fail']);
  });

  it.each([
    ['what a failed job leaves', 'for f in backup.sh backup.log SHA256SUMS README notes.txt; do echo text > $f; done'],
    [
      'backups that ransomware renamed',
      'echo pay > README.txt; for d in 1 2 3 4 5 6 7; do head -c 999 /dev/urandom > shop-2020-03-0$d.sql.gz.locked; done',
    ],
  ])('is not %s', async (what, script) => {
    const name = what.replaceAll(' ', '-');
    shell(`mkdir ${name}; cd ${name}; ${script}`);
    expect((await place.run('prove', name, '--no-save')).status).toBe(3);
  });
});

describe('the time of a backup', () => {
  it.each(['nightly-2020-03-01', '2020/03/01'])(
    'is that of its folder %s in every listing and test',
    async (folder) => {
      const top = `copied-${folder.length}`;
      shell(`install -D files.tgz ${top}/${folder}/site.tgz`);
      const { proof } = await prove(top);
      const day = (time: unknown): string => new Date(String(time)).toLocaleDateString('sv');
      expect([day(proof.copy.made_at), day(proof.evidence['made_at'])]).toEqual(['2020-03-01', '2020-03-01']);
    },
  );
});
