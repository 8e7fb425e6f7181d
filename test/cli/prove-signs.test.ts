/** Backups that restore, and show by a side sign that something is wrong with them or with their job. */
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

  it('is counted, also as a shallow clone, and is a warning when an object is missing', async () => {
    shell(`git init -q origin; cd origin; for n in 1 2; do echo $n > page; git add page; ${git} commit -qm $n; done; cd ..
      git clone -q --depth 1 "file://$PWD/origin" site; tar -cf shallow.tar site
      rm origin/.git/objects/$(git -C origin rev-parse HEAD~:page | sed 's,..,&/,'); tar -cf holed.tar origin`);
    const [shallow, holed] = [await prove('shallow.tar'), await prove('holed.tar')];
    expect([shallow.outcome, shallow.tree?.parts[0]?.summary]).toEqual([
      'pass',
      '1 repository with 1 commit came back.',
    ]);
    expect([holed.outcome, holed.tree?.parts[0]?.name]).toEqual(['warn', 'origin/.git']);
    expect(holed.summary).toContain('missing blob');
  });

  it('may have staged files and no commit yet', async () => {
    shell('git init -q fresh; echo 1 > fresh/page; git -C fresh add page; tar -cf fresh.tar fresh');
    expect((await prove('fresh.tar')).outcome).toBe('pass');
  });
});

it('an SQLite file that was open and lacks its log is a warning, and a safe copy is none', async () => {
  shell(`mkdir open safe; sqlite3 till.db 'PRAGMA journal_mode=WAL; CREATE TABLE sales(n); INSERT INTO sales VALUES (1)'
    printf '%s\\n' 'INSERT INTO sales VALUES (2);' '.shell cp till.db till.db-shm open/' '.backup safe/till.db' | sqlite3 till.db
    tar -cf open.tar open; tar -cf safe.tar safe`);
  const [open, safe] = [await prove('open.tar'), await prove('safe.tar')];
  expect([open.outcome, open.tables.at(-1)?.rows, safe.outcome, safe.tables.at(-1)?.rows]).toEqual([
    'warn',
    1,
    'pass',
    2,
  ]);
  expect(open.summary).toContain('the -wal file with the newest changes is missing');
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
  expect([proof.outcome, /No copy has come for 2[01] days/u.test(proof.summary)]).toEqual([
    outcome,
    outcome === 'warn',
  ]);
});
