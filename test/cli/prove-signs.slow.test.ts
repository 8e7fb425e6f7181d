// @needs 7z, sqlite3, zip
/** Tests backups that restore successfully but show indirect signs of a problem with the backup or its job. */
import { execFileSync } from 'node:child_process';
import { afterAll, describe, expect, it } from 'vitest';
import { DAY_MS } from '../../electron/contract/wording.ts';
import { commandFolder } from '../support/command-folder.ts';
import { proveIn } from '../support/prove.ts';

const place = commandFolder();
const prove = async (...words: string[]) => (await proveIn(place, ...words)).proof;
const shell = (script: string): void => void execFileSync('sh', ['-ec', script], { cwd: place.folder, stdio: 'pipe' });
afterAll(() => place.remove());

describe('the .git of a working copy', () => {
  const git = 'git -c user.name=Test -c user.email=test@example.org';

  it('is counted, even as a shallow clone, and causes a warning if an object is missing', async () => {
    shell(`git init -q origin; cd origin; for n in 1 2; do echo $n > page; git add page; ${git} commit -qm $n; done; cd ..
      git clone -q --depth 1 "file://$PWD/origin" site; tar -cf shallow.tar site
      rm origin/.git/objects/$(git -C origin rev-parse HEAD~:page | sed 's,..,&/,'); tar -cf holed.tar origin`);
    const shallow = await prove('shallow.tar');
    const holed = await prove('holed.tar');
    expect([shallow.outcome, shallow.tree?.parts[0]?.summary]).toEqual([
      'pass',
      'Contains 1 repository with 1 commit.',
    ]);
    expect([holed.outcome, holed.tree?.parts[0]?.name]).toEqual(['warn', 'origin/.git']);
    expect(holed.summary).toContain('missing blob');
  });

  it('may have staged files and no commit yet', async () => {
    shell('git init -q fresh; echo 1 > fresh/page; git -C fresh add page; tar -cf fresh.tar fresh');
    expect((await prove('fresh.tar')).outcome).toBe('pass');
  });
});

it('fails an SQLite file copied while open without its WAL, but not a safe copy', async () => {
  shell(`mkdir open safe; sqlite3 till.db 'PRAGMA journal_mode=WAL; CREATE TABLE sales(n); INSERT INTO sales VALUES (1)'
    printf '%s\\n' 'INSERT INTO sales VALUES (2);' '.shell cp till.db till.db-shm open/' '.backup safe/till.db' | sqlite3 till.db
    tar -cf open.tar open; tar -cf safe.tar safe`);
  const open = await prove('open.tar');
  const safe = await prove('safe.tar');
  expect([open.outcome, open.tables.at(-1)?.rows, safe.outcome, safe.tables.at(-1)?.rows]).toEqual([
    'fail',
    1,
    'pass',
    2,
  ]);
  expect(open.summary).toContain('the -wal file with the latest changes is missing');
});

describe('the WAL of an SQLite file', () => {
  const rows = (count: number): string => `INSERT INTO sales SELECT randomblob(900) FROM generate_series(1, ${count});`;
  function copyOpen(name: string, ...statements: string[]): string {
    const lines = ['PRAGMA journal_mode=WAL;', 'CREATE TABLE sales(n);', rows(1), 'PRAGMA wal_checkpoint(TRUNCATE);'];
    const input = [...lines, ...statements, `.shell cp ${name}.db ${name}.db-wal ${name}/`].join('\n');
    shell(`mkdir ${name}; echo '${input}' | sqlite3 ${name}.db`);
    return `${name}/${name}.db`;
  }

  it.each([0, 3])('fails if block %i is lost', async (block) => {
    const copy = copyOpen(`holed${block}`, rows(100), rows(100));
    shell(`dd if=/dev/zero of=${copy}-wal bs=4096 seek=${block} count=1 conv=notrunc`);
    const proof = await prove(copy);
    expect([proof.outcome, proof.tables[0]?.rows]).toEqual(['fail', 1]);
    expect(proof.summary).toContain('The -wal file is corrupt');
  });

  it.each([
    ['an earlier round', [rows(100), 'PRAGMA wal_checkpoint(RESTART);', rows(1)]],
    ['a rollback', ['PRAGMA cache_size=2;', 'BEGIN;', rows(300), 'ROLLBACK;', rows(1)]],
  ])('may end with the frames of %s', async (name, statements) => {
    expect((await prove(copyOpen(name.replaceAll(' ', '-'), ...statements))).outcome).toBe('pass');
  });
});

it('a zip of one database warns if its settings are missing, but not if they are new', async () => {
  shell(`sqlite3 notes.db 'CREATE TABLE notes AS SELECT 1'; echo KEY=1 > .env
    zip -q with.zip notes.db .env; zip -q without.zip notes.db`);
  const lost = await proveIn(place, '--compare', 'with.zip', 'without.zip');
  const gained = await proveIn(place, '--compare', 'without.zip', 'with.zip');
  expect(lost.proofs[1]?.comparison?.changes.map(({ text }) => text)).toEqual([
    'The config or key file .env is missing.',
  ]);
  expect([lost.outcome, gained.outcome]).toEqual(['warn', 'pass']);
});

it("warns about an application's empty file storage folder, also after a restore", async () => {
  shell(`mkdir -p blog/wp-content/uploads; sqlite3 blog/blog.db "CREATE TABLE wp_posts(a); CREATE TABLE wp_options(a);
    CREATE TABLE wp_postmeta AS SELECT '_wp_attached_file' meta_key, value || '.jpg' meta_value FROM generate_series(1, 4)"
    tar -cf blog.tar blog`);
  for (const proof of [await prove('blog.tar'), await prove('blog.tar', '--full-size', '1GB')])
    expect([proof.outcome, proof.summary]).toEqual([
      'warn',
      expect.stringContaining('4 attachments have a database row but no file'),
    ]);
});

it('a split, encrypted archive without its last piece names no secret', async () => {
  shell(`mkdir pieces; echo lantern > words; head -c 30000 /dev/urandom > noise
    tar -c noise | openssl enc -aes-256-cbc -pbkdf2 -pass file:words | head -c 20008 | split -b 10004 -d - pieces/site.tar.enc.`);
  const proof = await prove('pieces', '--passphrase-file', 'words');
  expect([proof.outcome, proof.summary.includes('backup_key')]).toEqual(['fail', false]);
});

it.each([
  ['nightly copies that stopped', [20, 21, 22], 'warn'],
  ['nightly copies that are a few days late', [5, 6, 7], 'pass'],
  ['monthly copies', [20, 50, 80], 'pass'],
  ['two old copies', [20, 21], 'pass'],
])('%s', async (name, ages, outcome) => {
  const folder = name.replaceAll(' ', '-');
  const days = ages.map((age) => new Date(Date.now() - age * DAY_MS).toISOString().slice(0, 10));
  shell(`mkdir ${folder}; echo text > page; for day in ${days.join(' ')}; do
    tar -cf ${folder}/pages-$day.tar page; touch -d $day ${folder}/pages-$day.tar; done`);
  const proof = await prove(folder);
  expect([proof.outcome, /No new backup for 2[01] days/u.test(proof.summary)]).toEqual([outcome, outcome === 'warn']);
});
