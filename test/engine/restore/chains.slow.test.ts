// @needs git-lfs
/** Tests that a backup includes its dependencies: earlier archives, earlier bundles and Git LFS objects. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { commandFolder } from '../../support/command-folder.ts';
import { proveIn } from '../../support/prove.ts';
import { restoreIn, shellIn } from '../../support/restore.ts';

const place = commandFolder({ PASSPHRASE: 'a long passphrase' });
const day = (age: number): string => new Date(Date.now() - age * 86_400_000).toISOString().slice(0, 10);
const [FULL, SECOND, THIRD, LAST] = [4, 3, 2, 1].map((age) => `www-${day(age)}.tar.gz`);
let count = 0;

/** `pack` sleeps so that file mtimes differ from the timestamp in the snapshot file. */
const TOOLS = `export HOME=${place.folder} GIT_AUTHOR_NAME=a GIT_COMMITTER_NAME=a EMAIL=a@example.org
  pack() { to=$1; shift; sleep 0.02; mkdir -p "$(dirname nas/$to)"; tar -g state "$@" -caf nas/$to www; sleep 0.02; }
  site() { mkdir -p www/pages www/old; for n in 1 2 3 4 5 6; do seq $n 900 > www/pages/$n.txt; done; echo old > www/old/a.txt; }
  cut() { truncate -s $(($(stat -c %s $1) * 2 / 3)) $1; }
  commit() { echo $1 >> work/$1.txt; git -C work add .; git -C work commit -qm $1; }`;

/** @returns the folder that the script ran in */
function make(script: string, from?: string): string {
  const folder = `case${(count += 1)}`;
  shellIn(
    place,
    `${TOOLS}\n${from === undefined ? 'mkdir' : `cp -a ${from}`} ${folder}; cd ${folder}; mkdir -p nas; (\n${script}\n:)
    find nas -type f -exec touch -d '1 hour ago' {} +`,
  );
  return folder;
}

async function expectOutcome(at: string, outcome: string, text = '', ...more: string[]) {
  const { proof } = await proveIn(place, at, ...more);
  expect([proof.outcome, proof.summary]).toEqual([outcome, expect.stringContaining(text)]);
  return proof;
}

afterAll(() => place.remove());

describe('an incremental tar -g chain', () => {
  let chain: string;
  beforeAll(() => {
    chain = make(`site; ln www/pages/1.txt www/hard.txt; ln -s pages www/link; pack ${FULL}
      echo new > www/new.txt; rm www/pages/2.txt; mv www/old www/renamed; pack ${SECOND}
      echo changed >> www/pages/3.txt; pack ${THIRD}; pack ${LAST}`);
  });

  it('passes with an empty increment, and counts and restores the full state', async () => {
    const { evidence } = await expectOutcome(`${chain}/nas`, 'pass', '8 files');
    expect(evidence['depends_on']).toEqual([FULL, SECOND, THIRD].map((name) => `${place.folder}/${chain}/nas/${name}`));
    const { status, commands } = await restoreIn(place, `${chain}/nas`, '--to', 'restored');
    expect(status).toBe(0);
    shellIn(
      place,
      `mv restored ours\n${commands.join('\n')}\ndiff -r --no-dereference ours restored; rm -r restored; mv ours restored`,
    );
    expect(shellIn(place, `diff -r --no-dereference ${chain}/www restored/www; stat -c %h restored/www/hard.txt`)).toBe(
      '2',
    );
  });

  it('tests an older increment, and compares the next one with it', async () => {
    const folder = make('', chain);
    const older = await expectOutcome(`${folder}/nas`, 'pass', '8 files', '--restore-point', THIRD ?? '');
    expect(older.evidence['depends_on']).toHaveLength(2);
    expect((await expectOutcome(`${folder}/nas`, 'pass')).comparison?.changes).toEqual([]);
  });

  it.each([
    ['without its full archive', `rm ${FULL}`, 'fail', 'its full archive is missing'],
    ['without an increment that added a file', `rm ${SECOND}`, 'fail', `an archive after ${FULL} is missing`],
    ['without an increment that only modified a file', `rm ${THIRD}`, 'fail', `gap between ${SECOND} and ${LAST}`],
    ['with a truncated full archive', `cut ${FULL}`, 'fail', `depends on ${FULL}`],
    ['with a truncated increment', `cut ${THIRD}`, 'fail', `depends on ${THIRD}`],
    ['with an emptied increment', `: > ${THIRD}`, 'fail', `depends on ${THIRD}`],
    [
      'against the checksum of its full archive',
      `sha256sum ${FULL} > ${FULL}.sha256; gzip < /dev/null >> ${FULL}`,
      'fail',
      'SHA-256',
    ],
    ['with the full archive of another site', `mv ${FULL} other-${FULL}`, 'fail', 'missing'],
    ['with levels in its names', `mv ${FULL} full-${FULL}; for f in www*; do mv $f inc-$f; done`, 'pass', '8 files'],
    [
      'in dated folders',
      'for f in *; do d=${f#www-}; d=${d%.tar.gz}; mkdir $d; mv $f $d/www.tar.gz; done',
      'pass',
      '8 files',
    ],
  ])('%s', async (_name, script, outcome, text) => {
    await expectOutcome(`${make(`cd nas; ${script}`, chain)}/nas`, outcome, text);
  });

  it('is decrypted with the key of its latest archive', async () => {
    const encrypt = 'openssl enc -aes-256-cbc -pbkdf2 -pass "pass:a long passphrase" -in $f -out $f.enc';
    const folder = make(`cd nas; for f in *; do ${encrypt}; rm $f; done`, chain);
    await expectOutcome(`${folder}/nas`, 'pass', '8 files', '--passphrase-env', 'PASSPHRASE');
  });

  it('needs only the full archive if it is differential', async () => {
    const folder = make(`site; pack ${FULL} --format=pax; cp state level0
      echo a > www/a.txt; pack ${SECOND} --format=pax; cp level0 state; echo b > www/b.txt; pack ${LAST} --format=pax`);
    expect((await expectOutcome(`${folder}/nas`, 'pass', '9 files')).evidence['depends_on']).toHaveLength(1);
  });

  it('may exclude files, also most of them', async () => {
    const exclude = `--exclude='*.log' --exclude=private`;
    const folder = make(
      `site; mkdir www/private; for n in $(seq 20); do echo $n > www/$n.log; done; pack ${FULL} ${exclude}`,
    );
    expect((await expectOutcome(`${folder}/nas`, 'pass', '7 files')).evidence).not.toHaveProperty('depends_on');
    shellIn(place, `${TOOLS}\ncd ${folder}; echo x > www/new.log; echo x > www/new.txt; pack ${SECOND} ${exclude}`);
    await expectOutcome(`${folder}/nas`, 'pass', '8 files');
  });

  it('does not pass without its full archive because it has more new files than unchanged ones', async () => {
    const folder = make(`site; pack ${FULL}; mkdir www/new; for n in $(seq 10); do seq $n > www/new/$n.csv; done
      pack ${SECOND}; rm nas/${FULL}`);
    await expectOutcome(`${folder}/nas`, 'warn', 'an earlier archive is missing');
  });

  it('is compared with the full archive before it', async () => {
    const folder = make(`site; pack ${FULL}`);
    await expectOutcome(`${folder}/nas`, 'pass');
    shellIn(
      place,
      `${TOOLS}\ncd ${folder}; for f in www/pages/*; do head -c 4000 /dev/urandom > $f; done; pack ${SECOND}`,
    );
    await expectOutcome(`${folder}/nas`, 'fail', 'ransomware');
  });

  it('keeps unchanged files that were named on the command line', async () => {
    const folder = make(
      `site; echo a > a.conf; pack ${FULL} --add-file=a.conf; echo x > www/new.txt; pack ${SECOND} --add-file=a.conf`,
    );
    await expectOutcome(`${folder}/nas`, 'pass', '9 files');
  });
});

describe('a series of git bundles', () => {
  const [first, second, last] = [3, 2, 1].map((age) => `app-${day(age)}.bundle`);
  let series: string;
  beforeAll(() => {
    series =
      make(`git init -qb main work; commit a; git -C work branch idle; git -C work bundle create -q ../nas/${first} --all
      commit b; git -C work bundle create -q ../nas/${second} --all ^main~1
      commit c; git -C work bundle create -q ../nas/${last} --all ^main~1`);
  });

  it('is restored with its full history and its unchanged branches', async () => {
    await expectOutcome(`${series}/nas`, 'pass', '3 commits');
    const { status, commands } = await restoreIn(place, `${series}/nas`, '--to', 'bundle');
    const byHand = `mv bundle ours\n${commands.join('\n')}\ngit -C bundle rev-list --count main; rm -rf bundle; mv ours bundle`;
    expect([status, shellIn(place, byHand)]).toEqual([0, '3']);
    const branches =
      'git clone -q --mirror bundle/*.bundle clone; git -C clone branch --format="%(refname:short) %(subject)"';
    expect(shellIn(place, branches)).toBe('idle a\nmain c');
  });

  it.each([
    ['without its first bundle', `rm ${first}`, 'fail', 'is missing'],
    ['without a bundle in the middle', `rm ${second}`, 'fail', 'is missing'],
    ['with a truncated bundle', `truncate -s -30 ${second}`, 'fail', `depends on ${second}`],
    ['in gzip', 'gzip *', 'pass', '3 commits'],
  ])('%s', async (_name, script, outcome, text) => {
    await expectOutcome(`${make(`cd nas; ${script}`, series)}/nas`, outcome, text);
  });
});

describe('a repository with Git LFS', () => {
  const MIRROR = 'git clone -q --mirror work nas/art.git';
  const OBJECTS = `${MIRROR}; cp -r work/.git/lfs nas/art.git`;
  const BUNDLE = 'git -C work bundle create -q ../nas/art.bundle --all';
  const objectOf = (size: number): string => `$(find nas -path '*lfs*' -type f -size ${size}c)`;
  let repository: string;
  beforeAll(() => {
    repository = make(`git init -qb main work; git -C work lfs install --local; git -C work lfs track '*.psd'
      head -c 50000 /dev/urandom > work/a.psd; commit a; head -c 60000 /dev/urandom > work/a.psd; commit b`);
  });

  it.each([
    ['as a mirror with its objects', OBJECTS, 'pass', ''],
    ['as a mirror without them', MIRROR, 'fail', '1 Git LFS object'],
    ['as a mirror without an old one', `${OBJECTS}; rm ${objectOf(50_000)}`, 'warn', 'older commits'],
    ['as a mirror with a truncated one', `${OBJECTS}; cut ${objectOf(60_000)}`, 'fail', 'truncated or corrupt'],
    [
      'as a mirror without them, behind 60 newer branches that have none',
      `git -C work checkout -q --orphan pages; git -C work rm -qrf .; export GIT_COMMITTER_DATE='2099-01-01T00:00:00Z'
      commit page; for n in $(seq 60); do git -C work branch page$n; done; ${MIRROR}`,
      'fail',
      '1 Git LFS object',
    ],
    ['as a bundle', BUNDLE, 'fail', '1 Git LFS object'],
    ['as a working copy', 'tar -cf nas/art.tar work', 'pass', ''],
    ['as a working copy without its objects', 'tar --exclude=lfs -cf nas/art.tar work', 'warn', '1 Git LFS object'],
    [
      'as pointers only',
      'mkdir out; git -C work show HEAD:a.psd > out/a.psd; tar -cf nas/art.tar out',
      'fail',
      'only a Git LFS pointer',
    ],
    [
      'of a server with one object store',
      'git clone -q --bare work git/art.git; cp -r work/.git/lfs git; tar -cf nas/git.tar git',
      'pass',
      '',
    ],
  ])('%s', async (_name, script, outcome, text) => {
    await expectOutcome(`${make(script, repository)}/nas`, outcome, text);
  });

  it('as a bundle with its objects next to it', async () => {
    await expectOutcome(`${make(`${BUNDLE}; cp -r work/.git/lfs nas`, repository)}/nas/art.bundle`, 'pass');
  });
});
