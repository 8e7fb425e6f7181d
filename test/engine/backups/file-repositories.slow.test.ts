// @needs borg, sqlite3
/** Tests for Borg, Duplicity, git and plain folders that the conformance suite does not cover. */
import {
  appendFileSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { commandFolder, type CommandFolder, errorOf } from '../../support/command-folder.ts';
import { proveIn, rowsOf } from '../../support/prove.ts';
import { commitDocuments, ITEMS, LAMPS_SQL, PASSPHRASE, runIn, writeDocuments } from './conformance/sample.ts';

const RIGHT = ['--passphrase-env', 'RIGHT'];
let here: CommandFolder;
const at = (name: string): string => join(here.folder, name);
const made = (name: string): string => {
  mkdirSync(at(name), { recursive: true });
  return at(name);
};

beforeAll(() => {
  here = commandFolder({ RIGHT: PASSPHRASE, WRONG: 'another passphrase' });
  writeDocuments(at('app/srv'));
});
afterAll(() => here.remove());

describe('Borg', () => {
  const borg = (...words: string[]): string => runIn(at('app'), ['borg', ...words], { BORG_PASSPHRASE: PASSPHRASE });
  const dump = (): string => join(made('app/root/.borgmatic/sqlite_databases/localhost'), 'shop');

  beforeAll(() => {
    runIn(at('app'), ['sqlite3', dump(), LAMPS_SQL]);
    runIn(at('app'), ['mkfifo', 'pipe']);
    borg('init', '-e', 'repokey', at('borg'));
    borg('create', `${at('borg')}::web-2026-01-01`, '.');
  });

  it("verifies borgmatic's dump, even while another Borg process holds the lock", async () => {
    writeFileSync(join(made('borg/lock.exclusive'), 'server.1-0'), '');
    const { proof } = await proveIn(here, 'borg', ...RIGHT);
    rmSync(at('borg/lock.exclusive'), { recursive: true });
    expect(proof.outcome, proof.summary).toBe('pass');
    expect(rowsOf(proof)).toMatchObject({ lamps: ITEMS, srv: ITEMS });
  });

  it("inside an archive is opened only with the backup's key", async () => {
    runIn(here.folder, ['tar', '-cf', 'offsite.tar', 'borg', 'app/srv']);
    const closed = (await proveIn(here, 'offsite.tar')).proof;
    expect(closed.tree?.parts).toMatchObject([{ name: 'borg', outcome: 'unknown' }]);
    expect(closed.outcome).not.toBe('pass');
    const { proof } = await proveIn(here, 'offsite.tar', ...RIGHT);
    expect([proof.outcome, rowsOf(proof)['lamps']], proof.summary).toEqual(['pass', ITEMS]);
  });

  it('asks for its passphrase, and says when it is wrong', async () => {
    expect((await here.run('prove', 'borg')).status).toBe(5);
    expect((await here.run('prove', 'borg', '--passphrase-env', 'WRONG')).status).toBe(1);
  });

  it('opens with an external key', async () => {
    borg('init', '-e', 'keyfile', at('keyed'));
    borg('create', `${at('keyed')}::one`, 'srv');
    borg('key', 'export', at('keyed'), at('borg.key'));
    expect(errorOf(await here.run('prove', 'keyed', '--json')).hint).toContain('--key-file');
    expect((await proveIn(here, 'keyed', '--key-file', 'borg.key', ...RIGHT)).outcome).toBe('pass');
  });

  it('fails for an empty dump, and does not fall back to an older archive if a segment is lost', async () => {
    writeFileSync(dump(), '');
    borg('create', `${at('borg')}::web-2026-01-02`, '.');
    expect((await proveIn(here, 'borg', ...RIGHT)).proof).toMatchObject({
      outcome: 'fail',
      evidence: { fault: 'empty' },
    });
    rmSync(at(`borg/data/0/${Math.max(...readdirSync(at('borg/data/0')).map(Number))}`));
    const cut = await here.run('prove', 'borg', ...RIGHT, '--json');
    expect([cut.status, errorOf(cut).message]).toEqual([1, expect.stringContaining('truncated')]);
  });
});

describe('a Borg repository without a key, inside an archive', () => {
  it('has each of its series verified', async () => {
    const borg = (...words: string[]): string =>
      runIn(at('app'), ['borg', ...words], { BORG_UNKNOWN_UNENCRYPTED_REPO_ACCESS_IS_OK: 'yes' });
    borg('init', '-e', 'none', at('open'));
    // Borg lists times with one-second resolution. Within the same second, the archive listed later is newer.
    const second = Math.floor(Date.now() / 1000) - 60;
    const madeAt = (time: number): string => {
      utimesSync(made('clock'), time, time);
      return `--timestamp=${at('clock')}`;
    };
    borg('create', madeAt(second + 0.1), `${at('open')}::mail-1`, made('nothing'));
    borg('create', madeAt(second + 0.2), `${at('open')}::web-1`, 'srv');
    runIn(here.folder, ['tar', '-cf', 'open.tar', 'open']);
    const { proof } = await proveIn(here, 'open.tar');
    expect(proof.tree?.parts).toMatchObject([
      { name: 'open (web-*)', outcome: 'pass' },
      { name: 'open (mail-*)', outcome: 'fail' },
    ]);
    expect([proof.outcome, rowsOf(proof)['srv']]).toEqual(['fail', ITEMS]);
  });
});

describe('a backup that lacks its main files, in an otherwise intact archive', () => {
  const MANIFEST = 'duplicity-full.20260101T020000Z.manifest';
  const ID = 'ab'.repeat(32);

  // Missing files can only be detected from the file names.
  it.each([
    ['srv/chain', [MANIFEST], 'fail'],
    ['srv/duply_shop', [`${MANIFEST}.gpg`], 'fail'],
    ['srv/duply_shop', [MANIFEST], 'warn'],
    ['srv/memcached', [MANIFEST], 'warn'],
    ['root/.cache/duplicity/duply_shop', [MANIFEST], 'pass'],
    ['srv/borg', ['config', 'hints.5', 'index.5'], 'fail'],
    ['srv/man1', ['hints.1', 'ls.1'], 'pass'],
    ['srv/restic', ['config', `keys/${ID}`], 'warn'],
    ['srv/wallet', [`keys/${ID}`], 'pass'],
    ['srv/shop', ['3301.dat.gz', '3302.dat.gz'], 'warn'],
    ['srv/weather', ['2025.dat', 'stations.csv'], 'pass'],
    ['srv/mongo', ['shop/lamps.metadata.json'], 'warn'],
    ['srv/library', ['src/index.metadata.json', 'src/index.js'], 'pass'],
  ])('%s with %j ends as %s', async (folder, names, outcome) => {
    const top = mkdtempSync(at('remains'));
    writeDocuments(join(top, 'documents'));
    for (const name of names) {
      mkdirSync(dirname(join(top, folder, name)), { recursive: true });
      writeFileSync(join(top, folder, name), 'Some text.\n');
    }
    runIn(top, ['tar', '-cf', `${top}.tar`, '.']);
    const { proof } = await proveIn(here, `${top}.tar`, ...RIGHT);
    expect(proof.outcome, proof.summary).toBe(outcome);
    expect(proof.tree?.parts.map(({ name }) => name)).toEqual(outcome === 'pass' ? [] : [folder]);
  });
});

describe('an encrypted Duplicity chain', () => {
  beforeAll(() => {
    const options = ['--volsize=1', '--gpg-options=--no-autostart --s2k-count=65536', '.', `file://${at('chain')}`];
    runIn(writeDocuments(at('site')), ['sh', '-c', 'head -c 2500000 /dev/urandom > large']);
    for (const day of [1, 2, 3]) {
      writeFileSync(at(`site/day-${day}.txt`), 'new');
      runIn(at('site'), ['duplicity', `--current-time=${1_700_000_000 + day * 86_400}`, ...options], { PASSPHRASE });
    }
  });

  it('is restored with its increments, and only with its passphrase', async () => {
    const { proof } = await proveIn(here, 'chain', ...RIGHT);
    expect(rowsOf(proof), proof.summary).toEqual({ '.': ITEMS + 4 });
    expect((await proveIn(here, 'chain', '--passphrase-env', 'WRONG')).proof.evidence['fault']).toBe('wrong-key');
    expect((await here.run('prove', 'chain')).status).toBe(5);
  });

  it.each([
    ['the last volume of the full set', /full\..*vol3/u],
    ['an increment in the middle', /to\.20231116/u],
    ['the newest manifest', /to\.20231117.*manifest/u],
  ])('fails without %s', async (name, lost) => {
    cpSync(at('chain'), at(name), { recursive: true, filter: (path) => !lost.test(path) });
    expect((await proveIn(here, name, ...RIGHT)).proof).toMatchObject({
      outcome: 'fail',
      evidence: { fault: 'cut-off' },
    });
  });
});

describe('git', () => {
  beforeAll(() => {
    commitDocuments(made('work'));
    runIn(made('forge/repos/kim'), ['git', 'clone', '--bare', at('work'), 'lamps.git']);
    runIn(at('forge/repos/kim'), ['git', 'init', '--bare', 'new.git']);
  });

  it('verifies the repositories in an archive, including a new empty one, and ignores their config', async () => {
    appendFileSync(at('forge/repos/kim/lamps.git/config'), '[git would stop at this line\n');
    runIn(at('forge'), ['tar', '-cf', at('forge.tar'), '.']);
    const { proof } = await proveIn(here, 'forge.tar');
    expect(proof.tree?.parts.map(({ outcome }) => outcome)).toEqual(['pass', 'pass']);
    expect(rowsOf(proof)).toMatchObject({ 'all branches': ITEMS });
    expect((await proveIn(here, 'forge/repos/kim/new.git')).proof.evidence['fault']).toBe('empty');
  });

  it('warns of a lost default branch, and not of one that was never pushed', async () => {
    runIn(here.folder, ['git', 'clone', '--bare', at('work'), 'mirror.git']);
    const git = (...words: string[]): string => runIn(at('mirror.git'), ['git', ...words]);
    git('branch', 'old', 'main~3');
    git('symbolic-ref', 'HEAD', 'refs/heads/never');
    expect((await proveIn(here, 'mirror.git')).outcome).toBe('pass');
    git('symbolic-ref', 'HEAD', 'refs/heads/main');
    cpSync(at('mirror.git'), at('lost.git'), { recursive: true, filter: (path) => !path.endsWith('packed-refs') });
    const { proof } = await proveIn(here, 'lost.git');
    expect([proof.outcome, proof.summary]).toEqual(['warn', expect.stringContaining('default branch is missing')]);
  });
});

describe('folders of plain files', () => {
  it.each([
    [2, 'pass'],
    [5, 'fail'],
  ])('with %d of 6 pictures that hold only zeros end as %s, also in an archive', async (blank, outcome) => {
    const top = `blank-${blank}`;
    for (let index = 0; index < 6; index += 1)
      writeFileSync(
        join(made(`${top}/daily.0/photos`), `${index}.gif`),
        Buffer.alloc(2000, index < blank ? 0 : 'GIF89a'),
      );
    runIn(here.folder, ['tar', '-cf', `${top}.tar`, top]);
    for (const backup of [top, `${top}.tar`]) expect((await proveIn(here, backup)).outcome).toBe(outcome);
  });

  it('selects daily.0 regardless of timestamps and depth, and fails if it is empty', async () => {
    writeDocuments(at('snapshots/daily.0/web/var/www/site/files/2020'), 3);
    writeDocuments(at('snapshots/daily.1/web/var/www/site/files/2020'), 2);
    utimesSync(at('snapshots/daily.0'), 1_700_000_000, 1_700_000_000);
    const { proofs, proof } = await proveIn(here, 'snapshots');
    expect([proofs.length, proof.copy.name, ...Object.values(rowsOf(proof))]).toEqual([1, 'daily.0', 3]);
    rmSync(at('snapshots/daily.0/web'), { recursive: true });
    expect((await proveIn(here, 'snapshots')).proof).toMatchObject({ outcome: 'fail', evidence: { fault: 'empty' } });
  });

  it('counts a dated folder of files, but tests the archive if the folder contains one', async () => {
    writeDocuments(at('nights/files_20260102'));
    expect((await proveIn(here, 'nights')).proof).toMatchObject({ outcome: 'pass', backup: { engine: 'folder' } });
    runIn(at('app'), ['tar', '-cf', at('nights/files_20260102/app.tar'), 'srv']);
    expect((await proveIn(here, 'nights')).proof.backup.engine).toBe('tar');
  });

  it("does not mistake a failed job's log for a backup", async () => {
    writeFileSync(join(made('failed/2026-01-02'), 'output.txt'), 'Connection refused');
    expect((await here.run('prove', 'failed')).status).not.toBe(0);
  });
});
