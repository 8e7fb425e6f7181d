/** Tests the `restore` step with a folder and an SQLite file as targets, and the checks derived from `backups`. */
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { isLongRun } from '../support/property-seed.ts';
import { RestoreBench } from '../support/restore-step.ts';
import { restoreIn, shellIn } from '../support/restore.ts';
import { mayMount, mountSmallDisk } from '../support/small-disk.ts';
import { resticInitStandIn } from '../support/restic.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

const isRoot = process.getuid?.() === 0;
const KEY = 'the key of the backup';
const secrets = { key: { sources: [{ env: 'KEY' }] } };
const LONG = 'n'.repeat(120);

let bench: RestoreBench;
const sh = (script: string): string => shellIn(bench.cli, script);

beforeEach(() => {
  bench = new RestoreBench({ KEY });
  sh(`mkdir -p backups old/uploads/a; cd old; echo KEY=1 > .env; cd uploads; echo one > a/${LONG}; echo two > '.b c'; ln '.b c' hard
    ln -s a/${LONG} soft; chmod 640 hard; chmod 750 .`);
});
afterEach(() => {
  const staged = bench.staged();
  bench.cli.remove();
  expect(staged).toEqual([]);
});

function write(backup: object, place: object, step: object = {}, system: object = {}): void {
  const backups = { files: { at: bench.at('backups'), ...backup } };
  bench.write({ backups, places: { there: place }, secrets, ...system }, [{ backup: 'files', on: 'there', ...step }]);
}

async function restore(mode: 'live' | 'rehearsal' = 'live'): Promise<string> {
  const run = await bench.run(mode);
  expect(run.status, run.why).toBe(0);
  return String(run.events('backup.restored')[0]?.['kept']);
}

describe.runIf(mayMount)('a full disk', () => {
  it.each([
    ['a folder', 'tar -C old -czf backups/up-1.tar.gz uploads', 'folder', 'site'],
    ['an SQLite file', 'sqlite3 backups/a.db "CREATE TABLE t AS SELECT zeroblob(3000000)"', 'sqlite', 'site/old'],
  ])(
    'is reported for %s by the step, which only keeps what can resume, and by the command',
    async (_, make, kind, path) => {
      const disk = mountSmallDisk('1m');
      onTestFinished(() => disk.unmount());
      sh(`seq 400000 > old/uploads/large; ${make}; mkdir ${disk.path}/site; echo old > ${disk.path}/site/old`);
      write({}, { [kind]: `${disk.path}/${path}` });
      const left =
        kind === 'folder'
          ? `disk is full. The files transferred so far are in ${disk.path}/site.blackstart-new`
          : 'The incomplete data was removed.';
      expect((await bench.run('live')).steps).toMatchObject([
        { state: 'failed', reason: expect.stringContaining(left) },
      ]);
      if (kind === 'folder') sh(`rm -r ${disk.path}/site.blackstart-new*`);
      const to = `${disk.path}/${kind === 'folder' ? 'new' : 'new.db'}`;
      expect((await restoreIn(bench.cli, 'backups', '--to', to)).summary).toContain(`disk that contains ${disk.path}`);
      expect(sh(`cd ${disk.path}; find . -mindepth 1; cat site/old`)).toBe('./site\n./site/old\nold');
    },
  );
});

describe('a folder', () => {
  it('is restored to the full state of an incremental tar chain', async () => {
    sh(`pack() { sleep 0.02; tar -g state -C old -czf backups/up-$1.tar.gz uploads; touch -d $1 backups/up-$1.tar.gz; }
      pack 2026-01-01; echo three > old/uploads/new; pack 2026-01-02; mkdir live`);
    write({}, { folder: bench.at('live/uploads') });
    await restore();
    expect(sh('diff -r old/uploads live/uploads')).toBe('');
  });

  it.runIf(isRoot)(
    "is replaced with the archive's numeric owners and modes, and the old contents are kept",
    async () => {
      sh(
        'tar -C old --owner=root:1234 --group=root:99 -czf backups/up-1.tar.gz uploads; mkdir -p live/uploads; echo x > live/uploads/.new',
      );
      write({}, { folder: bench.at('live/uploads') });
      const kept = await restore();
      sh('diff -r old/uploads live/uploads');
      expect(sh('cd live/uploads; stat -c %u:%g:%a . hard; stat -c %h hard; readlink soft')).toBe(
        `1234:99:750\n1234:99:640\n2\na/${LONG}`,
      );
      expect(sh(`ls -A ${kept}; ls -A live | wc -l`)).toBe('.new\n2');
      await bench.cli.run('report', 'last', '--format', 'html', '-o', bench.at('report.html'));
      expect(sh('grep -o "is preserved as [^<]*" report.html')).toContain(kept);
    },
  );

  it.runIf(isRoot)("is recreated from restic with the target's owner", async () => {
    resticInitStandIn(bench.at('backups'), KEY);
    sh(
      `chown -hR 1234 old; chown 0 old/uploads/hard; export RESTIC_PASSWORD='${KEY}'; restic -q --no-cache -r backups backup "$PWD/old/uploads"`,
    );
    write({ key: 'key', holds: ['hard'] }, { folder: bench.at('new/srv/files'), owner: '4321:55' });
    expect(await restore()).toBe('null');
    expect(sh('cd new/srv/files; stat -c %u:%a .. . a hard')).toBe('0:755\n4321:750\n4321:755\n0:640');
    expect(await bench.check('backup-files')).toMatchObject({ outcome: 'pass' });
    await restore('rehearsal');
  });

  it.runIf(mayMount)('may be a mount point', async () => {
    sh('tar -C old/uploads -cf backups/up-1.tar .');
    const disk = mountSmallDisk();
    try {
      sh(`ln -s ${disk.path} live; echo x > live/new`);
      write({}, { folder: bench.at('live') });
      const first = await restore();
      const second = await restore();
      expect(sh(`cat ${first}/new ${second}/hard live/hard`)).toBe('x\ntwo\ntwo');
      expect([first, second]).toEqual([1, 2].map(() => expect.stringContaining(`${disk.path}/.blackstart-before_`)));
    } finally {
      disk.unmount();
    }
  });

  it.runIf(isLongRun)(
    'keeps its other files if only one is named, and measures data loss from the oldest backup',
    async () => {
      sh(
        'mkdir live; echo old > live/.env; echo x > live/other; tar -czf etc-2026-03-01.tgz old; cp etc-2026-03-01.tgz up-2026-03-05.tgz',
      );
      sh('touch -d 2026-03-01T12:00Z etc-*; touch -d 2026-03-05T12:00Z up-*');
      const backups = { etc: { at: bench.at('etc-*.tgz'), only: '.env' }, up: { at: bench.at('up-*.tgz') } };
      const places = { app: { folder: bench.at('live') }, uploads: { folder: 'files', on: 'app' } };
      const steps = [
        { id: 'etc', backup: 'etc', on: 'app' },
        { id: 'up', backup: 'up', on: 'uploads', only: 'uploads' },
      ];
      bench.write({ backups, places }, steps);
      const run = await bench.run('live');
      expect(run.rpo.newest_at, run.why).toMatch(/^2026-03-01/u);
      expect(sh('cat live/.env live/other live/files/hard live.blackstart-before_*/.env')).toBe('KEY=1\nx\ntwo\nold');
    },
  );

  it('is untouched if the latest archive is truncated, and the second location does not mask the error', async () => {
    sh('tar -C old -cf second.tar uploads; head -c 3000 second.tar > backups/up-1.tar; touch -d yesterday second.tar');
    sh('mkdir live; echo old > live/old');
    write({ or_at: bench.at('second.tar') }, { folder: bench.at('live') });
    const run = await bench.run('live', '--restore-point', 'latest');
    expect(run.events('step.result')).toMatchObject([{ ok: false, fault: { kind: 'cut-off' } }]);
    expect(sh('find live*')).toBe('live\nlive/old');
  });

  it('is restored from the second location by default if the first fails its test, and both are named', async () => {
    sh('tar -C old -cf second.tar uploads; head -c 3000 second.tar > backups/up-1.tar; touch -d yesterday second.tar');
    write({ or_at: bench.at('second.tar') }, { folder: bench.at('live') });
    const run = await bench.run('live');
    expect(run.events('backup.restored'), run.why).toMatchObject([{ source: bench.at('second.tar') }]);
    expect(run.why).toMatch(/up-1\.tar[^]*truncated[^]*is restored from \S+second\.tar/u);
  });

  it('is restored from the second location if the first is empty or marked as down', async () => {
    sh('tar -C old -cf second.tar uploads');
    write({ or_at: bench.at('second.tar'), needs_alive: ['nas'] }, { folder: '/srv/uploads' });
    const source = async (...more: string[]) =>
      (await bench.run('rehearsal', ...more)).events('backup.restored')[0]?.['source'];
    expect([await source(), await bench.check('backup-files')]).toMatchObject([
      bench.at('second.tar'),
      { outcome: 'warn' },
    ]);
    sh('cp second.tar backups/first.tar');
    expect([await source(), await source('--simulate-down', 'nas')]).toEqual([
      bench.at('backups/first.tar'),
      bench.at('second.tar'),
    ]);
  });
});

it.runIf(isRoot)('replaces an SQLite file, and keeps the old one with its log', async () => {
  sh(`sqlite3 old/app.db 'CREATE TABLE t(a); INSERT INTO t VALUES (1), (2)'; tar -czf backups/app-1.tgz old; mkdir live
    sqlite3 live/app.db '.dbconfig no_ckpt_on_close on' 'PRAGMA journal_mode=wal; CREATE TABLE later(a); INSERT INTO later VALUES (7)'
    test -s live/app.db-wal; chown 1234 live/*; chmod 660 live/app.db`);
  write(
    { rows: { t: 2 } },
    { sqlite: bench.at('live/app.db') },
    { verify: [{ sql: 'SELECT count(*) FROM t', expect: { equals: 2 } }] },
  );
  const kept = await restore();
  expect(sh(`stat -c %u:%a live/app.db; sqlite3 live/app.db .tables; sqlite3 ${kept} 'SELECT a FROM later'`)).toBe(
    '1234:660\nt\n7',
  );
  if (isLongRun) await restore('rehearsal');
});

describe('a backup check', () => {
  const place = { folder: '/srv/uploads' };

  it('applies the RPO if the parameter in max_age is empty', async () => {
    sh("tar -czf backups/up.tgz old; touch -d '3 hours ago' backups/*");
    const judge = async (age: string) => {
      write({ max_age: '{{age}}' }, place, {}, { values: { age }, targets: { rpo: '1h' } });
      const { outcome = '', summary = '' } = (await bench.check('backup-files')) ?? {};
      return `${outcome}: ${summary}`;
    };
    expect(await judge('1d')).toMatch(/^pass/u);
    expect(await judge('')).toMatch(/^fail.* old; the limit is 1 h/u);
    expect(await judge('soon')).toMatch(/^unknown.* max_age of a backup is not a duration/u);
  });

  it('names the field rows if its parameter is empty', async () => {
    write({ rows: { orders: '{{least}}' } }, place, {}, { values: { least: '' } });
    expect(await bench.check('backup-files')).toMatchObject({
      outcome: 'unknown',
      summary: expect.stringContaining('The field rows of a backup needs an integer for the table "orders"'),
    });
  });

  it('fails for a missing file, a backup older than the RPO, and a wrong key', async () => {
    sh(
      `tar -cz old | openssl enc -aes-256-cbc -pbkdf2 -k '${KEY}' > backups/etc.tgz.enc; touch -d '3 hours ago' backups/*`,
    );
    const judge = async (backup: object, system: object = {}) => {
      write({ key: 'key', ...backup }, place, {}, system);
      const { outcome = '', summary = '' } = (await bench.check('backup-files')) ?? {};
      return `${outcome}: ${summary}`;
    };
    expect(await judge({ holds: ['.env'], max_age: '1d' }, { targets: { rpo: '1h' } })).toMatch(/^pass/u);
    expect(await judge({ holds: ['.env', 'app.ini'] })).toMatch(/^fail.* Not found in the backup: app\.ini/u);
    expect(await judge({}, { targets: { rpo: '1h' } })).toMatch(/^fail.* old/u);
    expect(await judge({}, { secrets: { key: { sources: [{ env: 'PASS' }] } } })).toMatch(/^fail.* does not decrypt/u);
    expect(await judge({}, { secrets: { key: { sources: [{ env: 'ABSENT' }] } } })).toMatch(
      /^unknown.* not available/u,
    );
  });

  it('does not guess among several backups', async () => {
    sh('tar -cf backups/etc-2026-03-01.tar old/.env; tar -cf backups/up-2026-03-01.tar old/uploads');
    write({}, place);
    expect(await bench.check('backup-files')).toMatchObject({
      outcome: 'unknown',
      summary: expect.stringContaining('several'),
    });
  });

  it.runIf(isLongRun)('runs in the nightly run, with an older backup', async () => {
    sh(`for day in 01 02; do tar -cz old | openssl enc -aes-256-cbc -pbkdf2 -k '${KEY}' > backups/etc-2026-11-$day.tgz.enc
      touch -d 2026-11-"$day"T12:00Z backups/*$day.tgz.enc; done`);
    write({ key: 'key', holds: ['.env'], max_age: '36500d' }, place);
    const said = await bench.cli.run('prove', '--all', '--runbooks', bench.runbooks, '--json');
    const backups = ['newest', 'older'].map((copy) => ({ check: 'backup-files', copy, outcome: 'pass' }));
    expect(said.json(), said.stdout).toMatchObject({ backups });
  });
});

describe('the linter', () => {
  const places = {
    server: { ssh: 'root@shop.invalid' },
    cluster: { kubernetes: 'live', namespace: 'shop' },
    pod: { pod: 'db-0', on: 'cluster' },
    pg: { postgres: 'shop', user: 'postgres', owner: 'app', on: 'pod' },
    my: { mysql: 'shop', owner: 'app', password: 'key', on: 'server' },
    lite: { sqlite: '/srv/shop.db', on: 'server' },
    dir: { folder: '/srv/uploads', owner: 'app', on: 'server' },
  };
  const system = { places, secrets, backups: { all: { at: '/mnt/all-*.tgz' }, other: { at: '/mnt/other' } } };
  const lint = async (steps: object[], more: object = {}, blocks = ''): Promise<string> => {
    bench.write({ ...system, ...more }, steps, blocks);
    return (await bench.cli.run('runbook', 'lint', bench.runbooks, '--json')).stdout;
  };
  const steps = ['pg', 'my', 'lite', 'dir'].map((on) => ({ id: on, backup: 'all', on }));
  const rules = (report: string): string[] =>
    [...report.matchAll(/"rule": ?"([\w-]+)"/gu)].map(([, rule = '']) => rule);

  it('accepts a confirmed restore, and warns about each unconfirmed one', async () => {
    const usual = rules(await lint([{ id: 'wait', kind: 'wait', for: '1s', budget: '1m' }]));
    expect(rules(await lint(steps))).toEqual(usual);
    const open = await lint(steps.map((step) => ({ ...step, point_of_no_return: false })));
    expect(rules(open).filter((rule) => rule === 'destructive-ungated')).toHaveLength(4);
  });

  it('reports an invalid backup, target, key and parameter', async () => {
    expect(await lint([{ backup: 'al', on: 'pg' }])).toContain('Unknown backup: al.');
    expect(await lint([{ backup: 'all', on: 'server' }])).toContain('Target server does not support restores.');
    const wrong = await lint(steps, { backups: { all: { at: '/a', key: 'hunter2', rows: { '{{tabel}}': 1 } } } });
    expect(wrong).toMatch(
      /Unknown parameter: tabel.*key field must be the name of a secret|key field must be the name of a secret.*Unknown parameter: tabel/su,
    );
  });

  it('recognises the backup check that a step refers to', async () => {
    const named = await lint([{ id: 'look', kind: 'check', check: 'backup-other', budget: '1m' }]);
    expect(named).not.toContain('"severity": "error"');
    expect([await bench.check('backup-other'), await bench.check('backup-all')]).toMatchObject([
      { outcome: 'fail' },
      undefined,
    ]);
  });
});
