// @needs ceph, postgres
/** Recovers pgBackRest, Barman and pg_basebackup backups to a point in time, from folders and from a bucket. */
import { execFileSync } from 'node:child_process';
import { chmodSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { CreateBucketCommand, PutObjectCommand } from '@aws-sdk/client-s3';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { factsOf } from '../../electron/contract/backup-facts.ts';
import { NightlyResult } from '../../electron/contract/nightly.ts';
import { listFiles } from '../../electron/engine/base/files/file-access.ts';
import { systemClock } from '../../electron/engine/base/platform/clock.ts';
import { openDataFolder } from '../../electron/engine/data-folder/open/open-data-folder.ts';
import { testAll } from '../../electron/engine/features/nightly/run-nightly.ts';
import { addWithoutSource } from '../../electron/engine/features/add-system/add-without-source.ts';
import { offerParts } from '../../electron/engine/features/system-plan/offer-parts.ts';
import { listKitBackups } from '../../electron/engine/runbooks/kit/kit-contents.ts';
import { type CommandFolder, commandFolder, errorOf } from '../support/command-folder.ts';
import { type ObjectStore, openObjectStore } from '../support/object-store.ts';
import { linkSystem, runWell } from '../support/planned-company.ts';
import { proveIn, rowsOf } from '../support/prove.ts';
import { RestoreBench } from '../support/restore-step.ts';
import { restoreIn } from '../support/restore.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { freshLaptop, pack } from '../support/second-laptop.ts';
import { SAMPLE_KEY } from '../support/snapshots.ts';
import { runbookText, writeSystem } from '../support/system-folder.ts';
import { REPOSITORY_PASSPHRASE, type WalHistory, writeWalHistory } from '../support/wal-history.ts';
import { isLongRun } from '../support/property-seed.ts';

useCheapScryptStandIn();

let history: WalHistory;
let store: ObjectStore;
const at = (name: string): string => join(history.home, name);
const KEY = ['--passphrase-env', 'KEY'];

beforeAll(async () => {
  history = writeWalHistory();
  store = await openObjectStore();
  await store.client.send(new CreateBucketCommand({ Bucket: 'pitr' }));
  for (const { path } of ['repo', 'wal', 'base/20260102'].flatMap((name) => listFiles(at(name))))
    await store.client.send(
      new PutObjectCommand({ Bucket: 'pitr', Key: relative(history.home, path), Body: readFileSync(path) }),
    );
});
afterAll(() => history.remove());

function laptop(): CommandFolder {
  const cli = commandFolder({ ...store.env, KEY: REPOSITORY_PASSPHRASE });
  onTestFinished(cli.remove);
  return cli;
}

const storeOptions = (): string[] => ['--endpoint', store.tlsEndpoint, '--ca', store.authority];

/** Each takes the folder that contains the backups. */
const SOURCES: Record<string, (home: string) => string[]> = {
  pgBackRest: (home) => [`${home}/repo`, ...KEY],
  Barman: (home) => [`${home}/barman/shop`],
  pg_basebackup: (home) => [`${home}/base`, '--wal', `${home}/wal`],
};

/** Runs printed commands as the PostgreSQL account, and returns the orders and the archive mode of their server. */
function runPrinted(commands: readonly string[], target: string): string {
  const script = commands
    .join('\n')
    .replace('=PASSPHRASE', `='${REPOSITORY_PASSPHRASE}'`)
    .replace('=ACCESS_KEY_ID', `=${store.keys.id}`)
    .replace('=SECRET_ACCESS_KEY', `=${store.keys.secret}`)
    .replace(/^barman /mu, 'barman -c barman.conf ')
    .replace(/ start$/u, ' -l printed.log start');
  rmSync(target, { recursive: true });
  const ask = (query: string): string => history.run('psql', '-XAtd', 'shop', '-c', query);
  history.run('sh', '-ec', script);
  try {
    while (ask('SELECT pg_is_in_recovery()') === 't') ask('SELECT pg_sleep(0.1)');
    const archives = "current_setting('archive_mode') = 'on' AND current_setting('archive_command') <> 'false'";
    return ask(`SELECT string_agg(id::text, ' ' ORDER BY id), ${archives} FROM orders`);
  } finally {
    history.run('pg_ctl', '-D', ask('SHOW data_directory'), '-m', 'immediate', 'stop');
  }
}

describe.each(Object.entries(SOURCES))('%s', (name, source) => {
  it('is recovered on the timeline that production was on, from a base backup on that timeline', async () => {
    const cli = laptop();
    const { first, second, newTimeline } = history.times;
    const found: { rows: number | undefined; timeline: number | undefined; copy: string }[] = [];
    const points = [
      { time: newTimeline, expected: { rows: 2, timeline: 2 } },
      { time: second, expected: { rows: 3, timeline: 1 } },
      ...(isLongRun || name === 'pg_basebackup' ? [{ time: first, expected: { rows: 1 } }] : []),
    ];
    for (const { time } of points) {
      const { proof } = await proveIn(cli, ...source(history.home), '--time', time);
      expect(proof, proof.summary).toMatchObject({ outcome: 'pass', evidence: { recovered_to: time } });
      found.push({ rows: rowsOf(proof)['orders'], timeline: factsOf(proof.evidence).timeline, copy: proof.copy.name });
    }
    expect(found).toMatchObject(points.map(({ expected }) => expected));
    expect(found.map(({ copy }) => copy === found[0]?.copy)).toEqual(points.map(({ time }) => time !== second));
  });

  it.runIf(isLongRun || name === 'pg_basebackup')(
    'of an idle database is recovered to a time after its last commit, also by the printed commands',
    async () => {
      const target = at(`idle-${name}`);
      const restore = await restoreIn(laptop(), ...source(history.home), '--time', history.times.idle, '--to', target);
      expect(restore, restore.summary).toMatchObject({ outcome: 'pass', recovered_to: history.times.idle });
      expect(restore.notes).toContain('The archive has no later commit.');
      expect(readFileSync(join(target, 'postgresql.auto.conf'), 'utf8')).toContain("archive_mode = 'off'");
      expect(runPrinted(restore.commands, target)).toBe('1 2 3 4 5|f');
    },
  );

  it.runIf(isLongRun || name !== 'Barman')(
    'refuses a time that the archive does not cover, and says which times it covers',
    async () => {
      const cli = laptop();
      const damaged = at(`gap-${name}`);
      history.run('mkdir', damaged);
      history.run('cp', '-al', 'repo', 'barman', 'base', 'wal', damaged);
      for (const { path } of listFiles(damaged)) if (path.includes(history.middleSegment)) rmSync(path);
      for (const [home, time, why] of [
        [history.home, history.times.beforeBackups, 'before the first consistent point'],
        [history.home, new Date().toISOString(), 'after the last archived WAL record'],
        [damaged, history.times.idle, 'has a gap'],
      ] as const) {
        const error = errorOf(await cli.run('restore', ...source(home), '--time', time, '--to', 'new', '--json'));
        expect(error).toMatchObject({ reason: 'time-not-covered', message: expect.stringContaining(why) });
        expect(error.message).toMatch(/The WAL archive covers \d{4}-/u);
      }
      expect(existsSync(join(cli.folder, 'new'))).toBe(false);
      const { proof } = await proveIn(cli, ...source(damaged), '--time', history.times.second);
      expect(rowsOf(proof), proof.summary).toEqual({ orders: 3 });
    },
  );
});

it('fails the latest backup if production has left its timeline, and follows production from an earlier one', async () => {
  const source = [at('base'), '--wal', at('wal')];
  const { proof } = await proveIn(laptop(), ...source);
  expect(proof).toMatchObject({ outcome: 'fail', summary: expect.stringContaining('continues on timeline 2') });
  const { proof: earlier } = await proveIn(laptop(), ...source, '--restore-point', '20260101');
  expect(earlier).toMatchObject({ outcome: 'warn', summary: expect.stringContaining('transactions on timeline 1') });
  expect(rowsOf(earlier)).toEqual({ orders: 3 });
});

it('fails instead of passing off older data if the WAL before the time is corrupt', async () => {
  history.run('cp', '-r', 'wal', 'corrupt-wal');
  const segment = at(`corrupt-wal/${history.middleSegment}`);
  writeFileSync(segment, readFileSync(segment).fill(0xff, 60, 70));
  const { proof } = await proveIn(laptop(), at('base'), '--wal', at('corrupt-wal'), '--time', history.times.idle);
  expect(proof).toMatchObject({ outcome: 'fail', summary: expect.stringContaining('ended before the target time') });
});

it('replays a base backup that a parameter names only to the incident start', async () => {
  const bench = new RestoreBench();
  onTestFinished(bench.cli.remove);
  const system = {
    backups: { database: { at: at('base'), wal: at('wal') } },
    places: { data: { folder: bench.at('pgdata') } },
  };
  bench.write(system, [{ backup: 'database', on: 'data' }]);
  const { first } = history.times;
  const run = await bench.run('live', '--incident-start', first, '--param', 'copy_of_database=20260101');
  expect(run.events('backup.restored'), run.why).toMatchObject([{ copy: '20260101' }]);
  expect(run.events('rpo.measured')).toMatchObject([{ newest_at: first, newest_of: 'wal' }]);
});

it('restores the rows before a gap in the archive, and does not call that complete', async () => {
  const bench = new RestoreBench();
  onTestFinished(bench.cli.remove);
  history.run('sh', '-ec', `cp -al wal wal-with-gap; rm wal-with-gap/${history.middleSegment} wal-with-gap/00000002*`);
  const system = {
    backups: { database: { at: at('base'), wal: at('wal-with-gap') } },
    places: { data: { folder: bench.at('pgdata') } },
  };
  bench.write(system, [{ backup: 'database', on: 'data' }]);
  const run = await bench.run('live');
  expect([run.status, run.steps.map(({ state }) => state)], run.why).toEqual([1, ['succeeded']]);
  const { proof } = await proveIn(bench.cli, 'pgdata');
  expect(rowsOf(proof), proof.summary).toEqual({ orders: 3 });
});

describe('in a bucket with a private CA', () => {
  it('asks for the CA, and prints pgBackRest commands that read the bucket', async () => {
    const cli = laptop();
    const { message } = errorOf(await cli.run('prove', 's3://pitr/repo', '--endpoint', store.tlsEndpoint, '--json'));
    expect(message).toMatch(/^The object store \S+ has a TLS certificate that .* --ca FILE/u);
    expect(message).not.toContain('Node');
    const ca = at('ca.pem');
    const target = at('from-bucket');
    writeFileSync(ca, readFileSync(store.authority));
    chmodSync(ca, 0o644);
    const options = ['--endpoint', store.tlsEndpoint, '--ca', ca, '--time', history.times.second, '--to', target];
    const restore = await restoreIn(cli, 's3://pitr/repo', ...KEY, ...options);
    expect(restore.commands.join('\n')).toContain('--repo1-s3-bucket=pitr');
    expect(runPrinted(restore.commands, target)).toBe('1 2 3|f');
  });

  it('recovers a base backup with its WAL', async () => {
    const options = ['--wal', 's3://pitr/wal', ...storeOptions(), '--time', history.times.idle];
    const { proof } = await proveIn(laptop(), 's3://pitr/base', ...options);
    expect(rowsOf(proof), proof.summary).toEqual({ orders: 5 });
  });

  it('is recovered by a run, with the dump from before the same time', async () => {
    const bench = new RestoreBench({ ...store.env, KEY: REPOSITORY_PASSPHRASE });
    onTestFinished(bench.cli.remove);
    execFileSync(
      'sh',
      [
        '-ec',
        'mkdir up files; for d in 20260101 20990101; do echo $d > up/day; tar -cf files/up-$d.tar -C up day; done; touch -d 2026-01-01 files/up-20260101.tar; rm files/up-2099*; tar -cf files/up-$(date -u +%Y%m%dT%H%M%SZ).tar -C up day',
      ],
      { cwd: bench.cli.folder },
    );
    const database = { at: 's3://pitr/repo', endpoint: store.tlsEndpoint, ca: store.authority, key: 'backup_key' };
    const system = {
      env_pass: ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY'],
      secrets: { backup_key: { sources: [{ env: 'KEY' }] } },
      backups: { database, files: { at: bench.at('files') } },
      places: { data: { folder: bench.at('pgdata') }, files: { folder: bench.at('uploads') } },
    };
    bench.write(system, [
      { id: 'stop', kind: 'run', budget: '1m', run: ['touch', bench.at('stopped')], modes: { rehearsal: 'skip' } },
      { id: 'database', backup: 'database', on: 'data' },
      { id: 'files', backup: 'files', on: 'files' },
    ]);
    await expect(bench.run('live', '--time', new Date().toISOString())).rejects.toThrow('after the last archived WAL');
    expect(existsSync(bench.at('stopped'))).toBe(false);

    const { second } = history.times;
    for (const mode of ['rehearsal', 'live'] as const) {
      const run = await bench.run(mode, '--time', second);
      // The rehearsal leaves out a step, and no step is marked as the decisive one.
      expect(run.status, run.why).toBe(mode === 'live' ? 0 : 1);
      expect(run.events('rpo.measured')).toMatchObject([
        { newest_at: second, newest_of: 'wal' },
        { newest_of: 'copy' },
      ]);
    }
    expect(readFileSync(bench.at('uploads/day'), 'utf8')).toBe('20260101\n');
  });
});

it('recovers pgBackRest from a kit that copied it from a folder and a bucket', async () => {
  const first = freshLaptop({ ...store.env, KEY: REPOSITORY_PASSPHRASE });
  const second = freshLaptop();
  const kit = join(second.folder, 'kit');
  const key = second.write('key', SAMPLE_KEY);
  const backups = {
    folder: { at: at('repo'), key: 'backup_key' },
    bucket: { at: 's3://pitr/repo', endpoint: store.tlsEndpoint, ca: store.authority, key: 'backup_key' },
  };
  const steps = Object.keys(backups).map((id) => ({ id, kind: 'check', budget: '1m', check: `backup-${id}` }));
  const system = { secrets: { backup_key: { sources: [{ env: 'KEY' }] } }, backups };
  writeSystem(join(first.folder, 'shop'), system, { whole: runbookText('whole', steps) });
  await linkSystem(first, 'shop');
  await runWell(first, 'credentials', 'set', 'blackstart/snapshot-key', '--value-file', key);
  const { gaps } = await pack(first, kit, '--with-backups');
  expect(gaps.filter(({ kind }) => kind === 'backup')).toEqual([]);

  await runWell(second, 'kit', 'setup', kit, '--trust', join(kit, 'signer.vkey'));
  await runWell(second, 'kit', 'open', '--secret-file', key);
  const options = [
    '--passphrase-file',
    second.write('passphrase', REPOSITORY_PASSPHRASE),
    '--time',
    history.times.second,
  ];
  const copies = listKitBackups(kit);
  expect(copies).toHaveLength(2);
  for (const { location } of copies) {
    const { proof } = await proveIn(second, location, ...options);
    expect([proof.outcome, rowsOf(proof)['orders']], proof.summary).toEqual(['pass', 3]);
  }
});

describe('a saved system', () => {
  it('keeps its CA, measures the RPO from the archive, and is not ready once archiving stops', async () => {
    const cli = laptop();
    const options = [...KEY, ...storeOptions()];
    // The latest base backup is on the abandoned timeline, so this test uses a copy of the first timeline.
    for (const { path } of listFiles(at('repo')).filter((file) => !/\/00000002/u.test(file.path)))
      await store.client.send(
        new PutObjectCommand({ Bucket: 'pitr', Key: `first/${relative(at('repo'), path)}`, Body: readFileSync(path) }),
      );
    const { proof } = await proveIn(cli, 's3://pitr/first', ...options);
    const archiveEnd = Date.parse(factsOf(proof.evidence).recovered_to ?? '');
    expect(archiveEnd - Date.parse(proof.copy.made_at)).toBeGreaterThan(3000);

    // The archive is just within the RPO, and the base backup is not.
    // The clock stays near the real one, because a larger difference would count as a wrong clock.
    const rpoMinutes = Math.ceil((Date.now() - archiveEnd) / 60_000);
    let now = archiveEnd + rpoMinutes * 60_000 - 1000;
    const folder = openDataFolder({
      dataDir: cli.data,
      runbookDirs: [],
      nodePath: process.execPath,
      launcher: 'blackstart',
      clock: { ...systemClock(), now: () => now },
      env: { ...store.env, KEY: REPOSITORY_PASSPHRASE },
    });
    const none = { host: '', via: '', sudo: false, service: '', works: '', works_text: '', notify: '' };
    const parts = [{ id: offerParts(proof)[0]?.id ?? '', to: join(cli.folder, 'pgdata'), owner: '' }];
    const outcomes: string[][] = [];
    try {
      const { kept } = await addWithoutSource(folder, {
        backups: [{ proof, checks: [] }],
        name: 'shop',
        into: join(cli.folder, 'shop'),
        rehearse: false,
        answers: { ...none, extends: false, parts, rto: '1h', rpo: `${rpoMinutes}m` },
      });
      expect(kept.proof.outcome, kept.proof.summary).toBe('pass');
      const [systemFile, runbook] = kept.files.map(({ text }) => text);
      expect(systemFile).toContain(`ca: ${store.authority}`);
      expect(runbook).toMatch(/--repo1-s3-bucket=pitr .*--repo1-storage-ca-file=.* --type=time /u);
      for (const later of [0, 60_000]) {
        now += later;
        const night = await testAll(folder, { by: 'Kim', olderEvery: 0, signal: new AbortController().signal });
        outcomes.push(NightlyResult.parse(night).backups.map(({ brief }) => brief));
      }
    } finally {
      await folder.close();
    }
    expect(outcomes).toEqual([['verified'], ['FAILED (too old)']]);
    expect((await cli.run('runbook', 'lint', 'shop/shop.runbook.md')).stdout).toContain('0 errors, 0 warnings');

    // A recovery to an earlier time must not clear the failure.
    expect((await proveIn(cli, 's3://pitr/first', ...options, '--time', history.times.second)).outcome).toBe('pass');
    const status = await cli.run('status', '--json');
    expect(z.object({ systems: z.array(z.unknown()) }).parse(status.json()).systems).toMatchObject([
      { verdict: 'not-ready' },
    ]);
  });
});
