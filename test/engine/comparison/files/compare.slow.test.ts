/** Measures real folders with the real script, and reads real archives of them. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, realpathSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { BackupToTest } from '../../../../electron/contract/check.ts';
import type { ComparisonRow } from '../../../../electron/contract/production-comparison.ts';
import { HOUR_MS } from '../../../../electron/contract/wording.ts';
import type { RestoredFiles } from '../../../../electron/engine/backups/core/restored-files.ts';
import { verifyBackup } from '../../../../electron/engine/restore/verify/verify-backup.ts';
import { compareFiles } from '../../../../electron/engine/comparison/files/compare.ts';
import { locateFolder } from '../../../../electron/engine/comparison/files/locate.ts';
import { measureBackupFiles, sampledIn } from '../../../../electron/engine/comparison/files/measure-backup.ts';
import { MeasuredFiles, treesOf } from '../../../../electron/engine/comparison/files/measured.ts';
import type { BackupPeriod, Occasion } from '../../../../electron/engine/comparison/occasion.ts';
import {
  encodeRequest,
  readScript,
  REFUSED,
} from '../../../../electron/engine/snapshots/sources/script/read-script.ts';
import { FILES_KEY, type FolderMeasuring, measureFolder, volumeItem } from '../../../support/measure-folder.ts';
import { makeBench } from '../../../support/probe.ts';
import { sampleReading } from '../../../support/snapshots.ts';
import { sourceFolder } from '../../../support/source-folder.ts';
import { parseExcludeRules } from '../../../../electron/engine/snapshots/checks/unrestored/exclude-rules.ts';

const bench = makeBench({});
afterAll(() => bench.remove());

const item = volumeItem();
const database = {
  ...item,
  id: 'database:data/app.db',
  kind: 'database',
  file: { engine: 'sqlite', holder: item.id, path: 'app.db' },
} as const;
const deployment = { ...(await sampleReading()).deployment, data: [item, database] };
const OCCASION: Occasion = {
  reference: 'production',
  subject: 'backup',
  deployment,
  excluded: [],
  paused: [],
  addresses: new Map(),
};
const MONTH_MS = 30 * 86_400_000;
const FILL = String.raw`mkdir -p scans/2020 notes log
  for n in 1 2 3; do echo "scan $n" >scans/2020/$n.bin; echo "note $n" >notes/$n.txt; echo "card $n" >notes/$n.vcf; done
  echo x >"notes/two
lines"; echo x >"notes/$(printf 'caf\351')"; echo x >'notes/-größe "\n'
  seq 70000 >film; echo a >.hidden; echo a >ledger; echo a >log/app.log; echo 1 >app.pid; ln -s notes latest`;

/** A volume in `data`, and its backup beside it. */
class Volume {
  readonly top = realpathSync(mkdtempSync(join(bench.folder, 'volume-')));
  readonly #filledMs: number;
  readonly #isOld: boolean;
  period: BackupPeriod = { startedMs: null, endedMs: 0 };
  backup = { engine: 'tar', at: join(this.top, 'backup.tar') };

  constructor(more = '', isOld = true) {
    execFileSync('mkdir', [join(this.top, 'data')]);
    this.run(`${FILL}\n${more}\nfind . -exec touch -h -d '30 days ago' {} +`);
    this.#filledMs = Date.now() - 10;
    this.#isOld = isOld;
  }

  /** The pause outlasts a tick of the clock that stamps files. */
  run(script: string): void {
    if (script !== '') execFileSync('sh', ['-ec', `${script}\nsleep 0.02`], { cwd: join(this.top, 'data') });
  }

  backUp(options = '', meanwhile = ''): void {
    this.run(`tar -cf ../backup.tar ${options} .\n${meanwhile}\ntouch ../backup.tar`);
    this.period = { startedMs: null, endedMs: statSync(join(this.top, 'backup.tar')).mtimeMs };
  }

  /** No program can set a ctime, so the volume is aged in its measurement. */
  async measure(options: FolderMeasuring = {}): Promise<MeasuredFiles> {
    const measured = await measureFolder(join(this.top, 'data'), options);
    const age = (name: string, value: unknown): unknown =>
      this.#isOld && ['ctime', 'since', 'born'].includes(name) && Number(value) < this.#filledMs
        ? Number(value) - MONTH_MS
        : value;
    return MeasuredFiles.parse(JSON.parse(JSON.stringify(measured), age));
  }

  async open<T>(references: MeasuredFiles[], look: (files: RestoredFiles) => Promise<T>): Promise<T[]> {
    const results: T[] = [];
    const { engine = 'tar', ...probe } = BackupToTest.parse({ kind: 'backup', level: 'restored', ...this.backup });
    await verifyBackup(
      { ...probe, engine },
      bench.context({ streamsFiles: true, digestsFile: sampledIn(references) }),
      {
        name: 'data',
        against: 'nothing',
        whileRestored: async (_query, _tables, files) => void (files && results.push(await look(files))),
      },
    );
    expect(results).toHaveLength(1);
    return results;
  }

  async measureBackup(references: MeasuredFiles[], separate: string[] = []): Promise<MeasuredFiles> {
    const request = { folder: '', item, deployment, period: this.period, key: FILES_KEY, references, separate };
    return MeasuredFiles.parse(await this.open(references, (files) => measureBackupFiles({ ...request, files })));
  }

  async compare(
    baseline?: MeasuredFiles,
    history: MeasuredFiles[] = [],
    separate: string[] = [],
  ): Promise<ComparisonRow[]> {
    const expected = baseline ?? (await this.measure());
    const found = await this.measureBackup([expected, ...history], separate);
    return compareFiles({ expected, found, history }, OCCASION);
  }
}

const differences = (rows: ComparisonRow[]): string[] => rows.flatMap((row) => (row.difference ? row.item : []));
const results = (rows: ComparisonRow[]): string[] => rows.map(({ result }) => result);
const spoiled = (script: string): string => `cp -a . ../copy; cd ../copy; ${script}; tar -cf ../backup.tar .`;
const onLinux = describe.runIf(process.platform === 'linux');

onLinux.each([
  ['an old volume', true],
  ['a volume that was filled a moment before', false],
])('a backup of %s', (_age, isOld) => {
  it.each([
    ['--exclude=scans', 'echo new >scans/new.bin; echo new >new', 'Folder data/scans'],
    ['--exclude=2.txt', 'rm notes/1.txt; echo "note 4" >notes/4.txt; : >new', 'File data/notes/2.txt'],
    ["--exclude='*.vcf'", '', 'Files *.vcf in data'],
    ['--exclude=.hidden', 'chmod -R g+w .', 'File data/.hidden'],
    ['--exclude=ledger', 'echo b >>ledger; echo new >new', 'File data/ledger'],
    ['--exclude=latest', '', 'Symbolic links in data'],
  ])('names what %s leaves out', async (options, afterwards, name) => {
    const volume = new Volume('', isOld);
    volume.backUp(options);
    volume.run(afterwards);
    expect(differences(await volume.compare())).toEqual([name]);
  });

  it.each([
    ['echo "note 9" >notes/2.txt', 'File data/notes/2.txt'],
    [': >ledger', 'File data/ledger'],
    ['truncate -s -9 film; truncate -s +9 film', 'File data/film'],
  ])('names the file after %s', async (script, name) => {
    const volume = new Volume('', isOld);
    volume.backUp('', spoiled(script));
    expect(differences(await volume.compare())).toEqual([name]);
  });

  it.each([
    'echo new >notes/4.txt; mkdir scans/2001; echo new >scans/2001/a; touch -d 2001-01-01 scans/2001/a scans/2001 scans',
    'rm -r scans notes/1.txt; echo b >ledger.new; mv ledger.new ledger',
    'mv scans archive; echo more >>archive/2020/1.bin; mv notes/1.txt one.txt',
    'mv log/app.log log/app.log.1; echo b >>log/app.log.1; echo c >log/app.log; gzip -k log/app.log.1',
    'echo new >new; mv notes memos; sleep 0.02; chmod -R g+w .',
    'echo new >new; cd ..; mv data old; cp -a old data',
    'cp -a . ../next; touch -d 2001-01-01 ../next/new; find . -mindepth 1 -delete; cp -a ../next/. .',
  ])('raises no alarm after %s', async (script) => {
    const volume = new Volume('', isOld);
    const before = await volume.measure();
    volume.backUp('--exclude=app.pid');
    volume.run(script);
    const after = await volume.measure();
    expect(differences(await volume.compare(after))).toEqual([]);
    expect(results(await volume.compare(after, [before]))).toEqual(['expected']);
    volume.backUp();
    expect(differences(await volume.compare(before))).toEqual([]);
  });
});

onLinux('a backup', () => {
  it('matches without a second pass, whatever the names are', async () => {
    const volume = new Volume();
    volume.backUp();
    const baseline = await volume.measure();
    expect(results(await volume.compare(baseline))).toEqual(['matches']);
    await volume.open([baseline], async (files) => {
      await locateFolder({
        files,
        item,
        deployment,
        archive: 'backup.tar',
        production: baseline,
        key: FILES_KEY,
        period: volume.period,
      });
      expect(readdirSync(await files.onDisk([]))).toEqual([]);
    });
  });

  it('has its links if it is a plain folder', async () => {
    const volume = new Volume('rm notes/caf*');
    volume.backUp('', 'cp -a . ../2026-01-01');
    volume.backup = { engine: 'folder', at: join(volume.top, '2026-01-01') };
    expect(results(await volume.compare())).toEqual(['matches']);
  });

  it('may lack uploads from while it ran, but the next one may not', async () => {
    const volume = new Volume();
    volume.backUp('', 'mkdir new; echo a >new/a.png; touch -d 2001-01-01 new/a.png');
    expect(results(await volume.compare())).toEqual(['not-compared']);
    volume.run('echo b >new/b.png');
    volume.backUp('--exclude=a.png');
    expect(differences(await volume.compare())).toEqual(['File data/new/a.png']);
  });

  it.each(['index/1.zap', 'index/new/1.zap'])('of a new volume may lack %s from while it ran', async (path) => {
    const volume = new Volume('', false);
    volume.run('mkdir index; echo a >index/root; sleep 1.1');
    volume.backUp('', `install -D index/root ${path}; sleep 0.02`);
    expect(results(await volume.compare())).toEqual(['not-compared']);
    volume.backUp('--exclude=1.zap');
    expect(results(await volume.compare())).toEqual(['different']);
  });

  it('may lack a file that was moved, renamed and edited since, but the next one may not', async () => {
    const volume = new Volume();
    const first = await volume.measure();
    volume.backUp();
    volume.run('mv notes/1.txt scans/minutes.md; sleep 0.05; echo agreed >>scans/minutes.md');
    const second = await volume.measure();
    expect(results(await volume.compare(second))).toEqual(['not-compared']);
    volume.backUp('--exclude=minutes.md');
    volume.run('rm notes/2.txt; : >scans/new; echo signed >>scans/minutes.md');
    expect(differences(await volume.compare(undefined, [first, second]))).toEqual(['File data/scans/minutes.md']);
  });

  it('may lack caches and logs, but not data with such names, for which it names the exclude line', async () => {
    const paths = '.cache/a app/__pycache__/a.pyc tmp/a store/CURRENT store/000003.log uploads/a uploads/tmp/b';
    const volume = new Volume(`for path in ${paths}; do mkdir -p $(dirname $path); echo a >$path; done`);
    volume.backUp("--exclude=.cache --exclude=__pycache__ --exclude=tmp --exclude='*.log'");
    const excludeRules = parseExcludeRules([
      { path: '/opt/save.sh', content: Buffer.from('# --exclude store\ntar -c -X /opt/skip --exclude="*.log" /srv') },
      { path: '/opt/skip', content: Buffer.from('/tmp\n\ntmp\n') },
    ]);
    const expected = await volume.measure();
    const found = await volume.measureBackup([expected]);
    expect(compareFiles({ expected, found, history: [] }, { ...OCCASION, excludeRules })).toMatchObject([
      { item: 'File data/store/000003.log', found: expect.stringContaining('*.log in line 2 of /opt/save.sh') },
      { item: 'Folder data/uploads/tmp', found: expect.stringContaining('excludes tmp in line 3 of /opt/skip') },
      { result: 'expected', production: '4 files, 8 bytes', raises: { code: 'excluded', level: 'note' } },
    ]);
  });

  it('must have all of a volume that was filled at once, two hours before', async () => {
    const volume = new Volume('', false);
    volume.backUp('', spoiled(': >ledger; rm -r scans'));
    volume.period.endedMs += 2 * HOUR_MS;
    const baseline = treesOf([await volume.measure()], item.id).map((tree) => ({ ...tree, at: tree.at + 3 * HOUR_MS }));
    expect(differences(await volume.compare(baseline))).toEqual(['File data/ledger', 'Folder data/scans']);
  });

  it('leaves a nested mount to its own item, and may have the content of a mounted file', async () => {
    const volume = new Volume(': >settings');
    const outer = volumeItem('data', '/data');
    const nested = { data: [outer, volumeItem('scans', '/data/scans')] };
    volume.backUp('', spoiled('echo mounted >settings; rm -r scans'));
    const baseline = await volume.measure({ item: outer, deployment: nested });
    expect(results(await volume.compare(baseline))).toEqual(['expected']);
  });

  it('allows for a host whose clock is behind', async () => {
    const volume = new Volume();
    volume.backUp();
    volume.run('echo new >new');
    volume.period.endedMs += MONTH_MS / 10 - 500;
    expect(results(await volume.compare(await volume.measure({ now: Date.now() + MONTH_MS / 10 })))).toEqual([
      'expected',
    ]);
  });

  it('must have a file that is always replaced, but not a branch that git has packed', async () => {
    const commit = 'git -C code -c user.name=a -c user.email=a@example.com commit -q --allow-empty -m a';
    const volume = new Volume(`git init -q --template= code; ${commit}`);
    const before = await volume.measure();
    volume.run('git -C code gc -q');
    volume.backUp('--exclude=ledger');
    volume.run(`${commit}; echo b >new; mv new ledger`);
    expect(differences(await volume.compare(undefined, [before]))).toEqual(['File data/ledger']);
  });

  it('is compared with an earlier baseline as far as its folders are unchanged', async () => {
    const volume = new Volume();
    const before = await volume.measure();
    volume.run('rm notes/1.txt');
    volume.backUp('--exclude=scans --exclude=2.txt');
    expect(await volume.compare(before)).toMatchObject([{ item: 'Folder data/scans' }, { result: 'not-compared' }]);
    expect(differences(await volume.compare(before, [await volume.measure()]))).toEqual([
      'File data/notes/2.txt',
      'Folder data/scans',
    ]);
  });

  it('may have a file that was rotated since an earlier baseline, but no other content of that age', async () => {
    const volume = new Volume('echo 41 >counter.bak; echo 42 >counter');
    volume.run('touch -r counter counter.bak');
    const before = await volume.measure();
    volume.run('mv counter counter.bak; echo 43 >counter');
    volume.backUp();
    expect(differences(await volume.compare(before))).toEqual([]);
    volume.run('echo 99 >counter.bak; touch -r ledger counter.bak');
    volume.backUp();
    expect(differences(await volume.compare(before))).toContain('File data/counter.bak');
  });

  it('keeps the id of a difference while a folder grows, but not if another file goes missing', async () => {
    const volume = new Volume('', false);
    volume.backUp('--exclude=scans --exclude=1.txt');
    const [file, folder] = await volume.compare();
    volume.run('echo new >scans/new');
    volume.backUp("--exclude=scans --exclude='[12].txt'");
    const [files, grown] = await volume.compare();
    expect(grown?.production).not.toBe(folder?.production);
    expect(grown?.difference).toEqual(folder?.difference);
    expect(files?.difference?.id).not.toBe(file?.difference?.id);
  });

  it('needs neither a tagged cache nor a database file with a backup of its own', async () => {
    const volume = new Volume('touch scans/CACHEDIR.TAG; echo a >app.db; echo a >app.db-wal');
    volume.backUp("--exclude=scans --exclude='app.db*'");
    expect(differences(await volume.compare())).toEqual(['Database file data/app.db']);
    expect(results(await volume.compare(undefined, [], [database.id]))).toEqual(['expected']);
  });

  it('is compared by fingerprints beyond the limit for names, and never matches beyond theirs', async () => {
    const volume = new Volume('mkdir many; for n in $(seq 600); do : >many/$n; done');
    const budget = { characters: 200, fingerprints: 4000 };
    volume.backUp();
    expect(results(await volume.compare(await volume.measure({ budget })))).toEqual(['matches']);
    volume.backUp('--exclude=many');
    expect(differences(await volume.compare(await volume.measure({ budget })))).toEqual(['Folder data/many']);
    const before = await volume.measure({ budget });
    volume.backUp('--exclude=many/77');
    volume.run('rm many/78; : >new');
    expect(await volume.compare(await volume.measure({ budget }), [before])).toContainEqual(
      expect.objectContaining({ result: 'different', production: '1 file, 0 bytes' }),
    );
    volume.backUp();
    volume.run('mv many renamed');
    expect(differences(await volume.compare(await volume.measure({ budget })))).toEqual([]);
    volume.run('for n in $(seq 4200); do : >renamed/$n; done');
    volume.backUp();
    const thinned = await volume.measure({ budget });
    expect(treesOf([thinned], item.id)[0]?.thinning).toBe(2);
    expect(results(await volume.compare(thinned))).toEqual(['not-compared']);
  });

  it('differs by many files that production never had, but not by those that it has deleted since', async () => {
    const fill = 'mkdir stray; seq -f stray/%g 120 | xargs touch';
    const volume = new Volume();
    volume.backUp('', spoiled(fill));
    expect(await volume.compare()).toMatchObject([{ item: 'Volume data', difference: { effect: 'at-risk' } }]);
    volume.run(fill);
    volume.backUp();
    volume.run('rm -r stray');
    expect(results(await volume.compare())).toEqual(['expected']);
  });

  it('is told from its twin by content', async () => {
    const volume = new Volume();
    volume.run('mkdir ../all; cp -a . ../all/a; cp -a . ../all/b; echo b >../all/a/ledger');
    volume.backUp('-C ../all');
    const production = await volume.measure();
    const [candidates] = await volume.open([], (files) =>
      locateFolder({
        files,
        item,
        deployment,
        archive: 'backup.tar',
        production,
        key: FILES_KEY,
        period: volume.period,
      }),
    );
    expect(candidates).toMatchObject([
      { folder: 'b', isMatch: true },
      { folder: 'a', isMatch: false },
    ]);
  });
});

onLinux('a rebuilt volume', () => {
  const TAG = `python3 -c "import glob, os; os.setxattr(glob.glob('notes/-*')[0], 'user.type', b'a')"`;
  const asRoot: [string, string, string[]][] =
    process.getuid?.() === 0 ? [['chown -R 1234 notes', '', ['Owners in data']]] : [];

  it.each<[string, string, string[]]>([
    [
      'echo b >>ledger; : >log/app.log; rm app.pid tmp/a MANIFEST-1; echo >MANIFEST-2',
      'mkdir tmp; touch tmp/a MANIFEST-1',
      [],
    ],
    ['rm -r scans', '', ['Folder data/scans']],
    ['rm -r ../new', '', ['Volume data']],
    ['echo b >ledger; touch -r film ledger', '', ['File data/ledger']],
    ['chmod 555 log', '', ['Modes in data']],
    ['true', TAG, ['Extended attributes in data']],
    ...asRoot,
  ])('is compared after %s', async (script, more, names) => {
    const volume = new Volume(more);
    volume.backUp();
    const baseline = await volume.measure();
    const backup = await volume.measureBackup([baseline]);
    volume.run(`mkdir ../new; cd ../new; tar -xpf ../backup.tar; ${script}`);
    const found = await measureFolder(join(volume.top, 'new'), { rebuiltFrom: [baseline, backup] });
    volume.run('chmod -R u+w ..');
    const rows = [
      ...compareFiles({ expected: baseline, found, history: [] }, { ...OCCASION, subject: 'rehearsal' }),
      ...compareFiles(
        { expected: backup, found, history: [baseline] },
        { ...OCCASION, subject: 'rehearsal', reference: 'backup' },
      ),
    ];
    expect(differences(rows)).toEqual(names);
  });
});

describe.runIf(process.platform === 'linux' && process.getuid?.() === 0)('the attributes of a rebuilt volume', () => {
  const set = (path: string, name: string): string => `python3 -c "import os; os.setxattr('${path}', '${name}', b'a')"`;
  // The empty file is never in the sample of contents.
  const SHARE = `touch scans/2020/payroll; ${set('scans/2020/payroll', 'security.NTACL')}`;

  async function compare(more: string, subject: Occasion['subject'], options = '', afterwards = '') {
    const volume = new Volume(more);
    volume.backUp(options);
    const baseline = await volume.measure();
    volume.run(`mkdir ../new; cd ../new; tar -xpf ../backup.tar ${options}; ${afterwards || ':'}`);
    const found = await measureFolder(join(volume.top, 'new'), { rebuiltFrom: [baseline] });
    const rows = compareFiles({ expected: baseline, found, history: [] }, { ...OCCASION, subject });
    return rows.map((row) => (row.result === 'matches' ? row.result : `${row.result} ${row.production}: ${row.found}`));
  }

  it('reports those that were lost, and those that are never restored', async () => {
    expect(await compare(`${SHARE}; ${set('notes', 'trusted.mark')}`, 'live')).toEqual([
      'different security.NTACL: Missing (scans/2020/payroll)',
      'different trusted.mark: Missing: never set from a backup (notes)',
    ]);
  });

  it('does not compare those that a sandbox cannot set', async () => {
    expect(await compare(`${SHARE}; ${set('notes', 'user.type')}`, 'rehearsal')).toEqual([
      'different user.type: Missing (notes)',
      'not-compared security.NTACL: Not set (scans/2020/payroll)',
    ]);
  });

  it('accepts names that the baseline does not list', async () => {
    const label = set('scans/2020/payroll', 'security.apparmor');
    expect(await compare(SHARE, 'live', "--xattrs --xattrs-include='*'", label)).toEqual(['matches']);
  });
});

onLinux('a service that removes restored files when it starts', () => {
  it.each([
    ['was restored', 'rm a.dcl', true, 'not-compared'],
    ['was never restored', 'rm a.dcl', false, 'different'],
    ['is most of its data', 'rm ./??.dat', true, 'different'],
  ])('is judged by whether the file %s', async (_, script, wasRestored, result) => {
    const volume = new Volume(
      'for x in a b c d e; do for y in a b c d e; do echo $x >$x$y.dat; done; done; echo log >a.dcl',
    );
    volume.backUp();
    const backup = await volume.measureBackup([await volume.measure()]);
    volume.run(`mkdir ../new; cd ../new; tar -xpf ../backup.tar; ${script}`);
    const found = await measureFolder(join(volume.top, 'new'), { rebuiltFrom: [backup] });
    const names = backup.flatMap((tree) => (tree.kind === 'tree' ? tree.named : []));
    const top = OCCASION.deployment.data[0]?.path ?? '';
    const restoredFiles = new Set(wasRestored ? names.map(({ path }) => `${top}/${path}`) : []);
    const occasion = { ...OCCASION, subject: 'live', reference: 'backup', restoredFiles } as const;
    expect(results(compareFiles({ expected: backup, found, history: [] }, occasion))).toEqual([result]);
  });
});

onLinux('the read script', () => {
  it.each([
    ['lacks -printf', 'exit 1'],
    ['times out', '/usr/bin/find "$@"; [ "$1" = / ] || exit 124'],
    ['cannot read a folder', '/usr/bin/find "$@"; [ "$1" = / ] || { echo "find: a: Permission denied" >&2; exit 1; }'],
  ])('gives no match if find %s', async (_fault, findStandIn) => {
    const volume = new Volume();
    volume.backUp('', `printf '#!/bin/sh\\n%s\\n' '${findStandIn}' >../find; chmod +x ../find`);
    const access = { folder: sourceFolder({ PATH: `${volume.top}:/usr/bin:/bin` }), place: 'laptop' } as const;
    expect(results(await volume.compare(await volume.measure({ access })))).toEqual(['not-compared']);
  });

  it('stays within the scope of a read-only key', () => {
    const { top } = new Volume('echo a >../outside; ln -s .. up; ln -s ../outside link');
    const data = join(top, 'data');
    const script = readScript({ verbs: '', variables: {} }, { paths: [data], images: [], units: [] });
    const ask = (verb: string, ...args: string[]) =>
      spawnSync('sh', ['-c', script], { input: encodeRequest('-', verb, args), encoding: 'utf8' });
    expect(ask('tree', data, '9').stdout).toContain('ledger');
    expect(ask('tree', `${data}/up`, '9').status).toBe(REFUSED);
    for (const name of ['./../outside', './up/outside', '--version'])
      expect([
        ask('file_times', data, name),
        ask('file_attributes', data, name),
        ask('file_digests', data, '0', name),
      ]).toMatchObject(Array.from({ length: 3 }, () => ({ status: REFUSED })));
    expect(ask('file_digests', data, '0', './link', './ledger').stdout.match(/\.\/\w+/gu)).toEqual(['./ledger']);
  });
});

it('names a pipe that the rebuilt application has not created again', async () => {
  const volume = new Volume('mkfifo log/commands debug-17');
  const measure = () => measureFolder(join(volume.top, 'data'), { item });
  const expected = await measure();
  volume.run('rm log/commands; mv debug-17 debug-204');
  const rows = compareFiles({ expected, found: await measure(), history: [] }, { ...OCCASION, subject: 'live' });
  expect(rows.filter(({ result }) => result === 'different')).toMatchObject([
    { production: 'log/commands', difference: { effect: 'at-risk' } },
  ]);
});
