// @needs age, gpg, sqlite3, zip
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, globSync, mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { findInstallation } from '../../electron/engine/base/tool/installation.ts';
import { commandFolder, errorOf } from '../support/command-folder.ts';
import { proveIn, rowsOf } from '../support/prove.ts';
import { filesWith } from '../support/secret-traces.ts';

const PASSPHRASE = 'the lamp is lit at nine';
const ROW = 'ada.private@example.org';
const place = commandFolder({ RIGHT: PASSPHRASE, WRONG: 'another passphrase' });
const prove = (...words: string[]) => proveIn(place, ...words);
const shell = (script: string): void => void execFileSync('sh', ['-ec', script], { cwd: place.folder, stdio: 'pipe' });
const postgresDump = (name: string, sql: string): string =>
  place.write(
    name,
    `--\n-- PostgreSQL database dump\n--\n\n-- Dumped from database version 15.4\n${sql}\n--\n-- PostgreSQL database dump complete\n--\n\n`,
  );

beforeAll(() => {
  place.write('passphrase', `${PASSPHRASE}\n`);
  shell(`sqlite3 wiki "CREATE TABLE pages(author, created_at, expires_at); CREATE TABLE [order](updatedAt); CREATE TABLE tags(x);
      INSERT INTO pages VALUES ('${ROW}', '2020-03-01T10:00:00+01:00', '2021-01-01'), ('b', '2999-01-01', NULL); INSERT INTO [order] VALUES (1500000000000)"
    mkdir -p site/pages; echo text > site/pages/home; tar -czf site.tgz site; head -c 7000000 /dev/urandom > noise; tar -cf large.tar noise`);
});
afterAll(() => {
  const traces = [
    ...filesWith(place.data, ROW),
    ...filesWith(place.data, PASSPHRASE),
    ...readdirSync(join(place.data, 'scratch')),
  ];
  place.remove();
  expect(traces).toEqual([]);
});

describe('prove', () => {
  it('tests the latest restore point of each backup in a folder, detected by content', async () => {
    shell(`mkdir nas; cd nas; gzip < ../wiki > wiki-2020-03-02.sql; : > wiki-2020-03-01.sql; : > wiki-2020-03-03.sql.part
      ln -s wiki-2020-03-02.sql latest.sql; cp ../site.tgz wiki-files-2020-03-01.sql; echo 'echo hello' > backup.sh`);
    const { status, proof, proofs } = await prove('nas', '--full-size', '1GB');
    expect(proofs.map(({ backup }) => [backup.name, backup.engine])).toEqual([
      ['wiki', 'sqlite'],
      ['wiki-files', 'tar'],
    ]);
    expect(status).toBe(0);
    expect(proof.backup.summary).toMatch(/^SQLite database, \d+ bytes, created \d+ d ago; 1 older backup$/u);
    expect(proof.backup.pattern).toBe(join(place.folder, 'nas/wiki-[0-9]*.sql'));
    expect(rowsOf(proof)).toEqual({ pages: 2, order: 1, tags: 0 });
    expect(proof.tables.map(({ newest }) => newest?.at)).toEqual([
      '2020-03-01T09:00:00.000Z',
      '2017-07-14T02:40:00.000Z',
      undefined,
    ]);
    expect(proof.evidence['full_size']).toBe(1e9);
    expect((await place.run('prove', '--list')).stdout).toContain(proof.id);
    expect((await prove('nas', '--restore-point', 'wiki-2020-03-01.sql')).proof).toMatchObject({
      outcome: 'fail',
      choice: { by: 'person', among: 2 },
    });
  });

  it('lists skipped files, and warns only about those that look like backups', async () => {
    shell(`mkdir odd; cd odd; cp ../wiki wiki.db; echo 'echo hello' > backup.sh; echo done > job.log`);
    const { outcome, proof } = await prove('odd');
    expect([outcome, proof.backup.passed_over]).toEqual([
      'pass',
      [
        { reason: 'unknown-kind', names: ['backup.sh'], count: 1 },
        { reason: 'note', names: ['job.log'], count: 1 },
      ],
    ]);
    shell('head -c 9000 noise > odd/mail.vbk; cp site.tgz odd/site.tgz.part');
    const { status, stdout } = await place.run('prove', 'odd');
    expect(status).toBe(0);
    expect(stdout).toMatch(/with warning.*site\.tgz\.part and 1 more look like backups/su);
    expect(stdout).toMatch(/Skipped: site\.tgz\.part \(incomplete\); mail\.vbk, backup\.sh/u);
  });

  it('continues despite a repository that cannot be listed and 600 unrelated files', async () => {
    shell(`mkdir -p full/docs full/chain; cd full; cp ../wiki wiki.db; touch -d '1 hour ago' wiki.db; touch chain/duplicity-full.x
      for n in $(seq 600); do echo text > letter$n.odt; done`);
    const { status, proof, errors } = await prove('full');
    expect([status, proof.outcome, errors.length]).toEqual([1, 'warn', 1]);
    expect(proof.backup.passed_over).toMatchObject([{ reason: 'too-many', count: 100 }, { count: 500 }]);
  });

  it('skips a backup that is still being written', async () => {
    shell('mkdir busy; cp site.tgz busy/site-2020-01-01.tgz; head -c 50 site.tgz > busy/site-2020-01-02.tgz');
    const writer = setInterval(() => appendFileSync(join(place.folder, 'busy/site-2020-01-02.tgz'), 'x'), 20);
    const { proof } = await prove('busy').finally(() => clearInterval(writer));
    expect(proof).toMatchObject({
      outcome: 'pass',
      copy: { name: 'site-2020-01-01.tgz' },
      backup: { passed_over: [{ reason: 'unfinished', names: ['site-2020-01-02.tgz'] }] },
    });
  });

  it('detects a bare git repository by its objects, and reports a multi-volume zip', async () => {
    shell(`git init -q work; git -C work -c user.name=Kim -c user.email=kim@example.org commit -q --allow-empty -m first
      git clone -q --bare work mirrors/tools; mkdir volumes; head -c 200000 noise > some; zip -q -s 64k volumes/site.zip some`);
    expect((await prove('mirrors')).proofs).toMatchObject([{ outcome: 'pass', backup: { engine: 'git-bare' } }]);
    expect((await prove('volumes')).proofs).toMatchObject([
      { outcome: 'unknown', evidence: { reason: 'unsupported' } },
    ]);
    shell('rm volumes/site.z02');
    expect((await prove('volumes')).proofs).toMatchObject([{ outcome: 'fail', evidence: { fault: 'cut-off' } }]);
  });

  it.each([
    ['empty', ': | gzip'],
    ['cut-off', 'head -c 100 site.tgz'],
    ['damaged', `echo 'login failed,${ROW}'`],
  ])('fails if the latest backup is %s, and does not fall back to an older one', async (fault, write) => {
    shell(
      `mkdir -p ${fault}/2020-01-01 ${fault}/2020-01-02; cp site.tgz ${fault}/2020-01-01; ${write} > ${fault}/2020-01-02/site.tgz`,
    );
    expect(await prove(fault)).toMatchObject({
      status: 1,
      proofs: [{ copy: { name: '2020-01-02/site.tgz' }, evidence: { fault } }],
    });
  });

  it('fails a database that restores with nothing but its migrations', async () => {
    shell(
      'sqlite3 new.db "CREATE TABLE users(id); CREATE TABLE schema_migrations(v); INSERT INTO schema_migrations VALUES (1)"',
    );
    expect(await prove('new.db')).toMatchObject({
      status: 1,
      proof: { level: 'restored', evidence: { fault: 'empty' } },
    });
  });

  it('counts PostgreSQL partitions once and hidden rows too, and ignores future dates as the latest', async () => {
    const { proof } = await prove(
      postgresDump(
        'shop',
        `
      CREATE SCHEMA "Shop"; CREATE TABLE "Shop"."user"(mail text, "createdAt" timestamptz, visit date);
      INSERT INTO "Shop"."user" VALUES ('${ROW}', '2020-01-01Z', '2021-01-01'), ('b', 'infinity', '2999-01-01'), ('c', NULL, '2999-01-02');
      ALTER TABLE "Shop"."user" ENABLE ROW LEVEL SECURITY; ALTER TABLE "Shop"."user" FORCE ROW LEVEL SECURITY;
      CREATE TABLE public.log(created_unix bigint) PARTITION BY RANGE (created_unix); CREATE TABLE public.log_all PARTITION OF public.log DEFAULT;
      INSERT INTO public.log VALUES (1500000000);`,
      ),
    );
    expect(proof.summary).toBe('shop is restorable. It contains 2 tables with 4 rows.');
    expect(proof.backup.summary).toMatch(/^PostgreSQL 15 dump/u);
    expect(proof.tables.map(({ name, newest }) => [name, newest?.at])).toEqual([
      ['Shop.user', '2020-01-01T00:00:00.000Z'],
      ['log', '2017-07-14T02:40:00.000Z'],
    ]);
  });

  it('reports where the server rejected a row, without quoting the row', async () => {
    const { status, proof } = await prove(
      postgresDump('bad.sql', `CREATE TABLE public.t(id int);\nCOPY public.t (id) FROM stdin;\n${ROW}\n\\.\n`),
    );
    expect(status).toBe(1);
    expect(proof.summary).toContain('invalid input syntax for type integer …, in COPY t, line 1, column id');
    expect(JSON.stringify(proof)).not.toContain(ROW);
  });

  it('counts all of several MariaDB databases, the largest first', async () => {
    const { proof } = await prove(
      place.write(
        'all.sql',
        `-- MariaDB dump 10.19\n--\n-- Server version\t10.11.6-MariaDB\n
CREATE DATABASE a;\nUSE a;\nCREATE TABLE none (x int);\nCREATE DATABASE b;\nUSE b;\nCREATE TABLE \`order\` (placed datetime, mtime int);
INSERT INTO \`order\` VALUES ('2020-01-01', 1500000000), ('2999-01-01', 0);\n-- Dump completed on 2020-01-02  3:00:00\n`,
      ),
    );
    expect(proof.summary).toContain(
      'The backup has 2 databases: b has 1 table with 2 rows; a has 1 table with 0 rows.',
    );
    expect(proof).toMatchObject({
      backup: { version: '10.11.6', source: { database: 'b' } },
      tables: [
        { name: 'order', rows: 2, newest: { at: '2020-01-01T00:00:00.000Z' } },
        { name: 'none', rows: 0, part: 'a' },
      ],
    });
  });

  it.each([
    ['age', 'age-keygen -o key; age -e -i key', ['--key-file', 'key']],
    ['openssl', 'openssl enc -aes-256-cbc -pass file:passphrase', ['--passphrase-file', 'passphrase']],
    [
      'gpg',
      'gpg --homedir . --batch --no-autostart --no-symkey-cache --s2k-count 65536 -z 0 --passphrase-file passphrase -c',
      ['--passphrase-env', 'RIGHT'],
    ],
  ])('decrypts a backup encrypted by %s, and waits if the key is missing', async (program, encrypt, options) => {
    shell(`${encrypt} < large.tar > by-${program}`);
    const closed = await place.run('prove', `by-${program}`, '--json');
    expect(closed.status).toBe(5);
    expect(errorOf(closed).message).toContain(`encrypted with ${program}`);
    expect(await prove(`by-${program}`, ...options)).toMatchObject({
      outcome: 'pass',
      proof: { backup: { engine: 'tar', layers: [program] } },
    });
  });

  it('logs a wrong passphrase as a failed restore test', async () => {
    expect(await prove('by-gpg', '--passphrase-env', 'WRONG')).toMatchObject({
      status: 1,
      proof: { evidence: { fault: 'wrong-key' } },
    });
  });

  it('does not pass a path without a backup, even alongside a valid one', async () => {
    expect(await prove('gone', 'site.tgz')).toMatchObject({
      status: 3,
      outcome: 'unknown',
      errors: [{ error: { code: 'not-found' } }],
    });
    expect(await prove('noise')).toMatchObject({ status: 1, outcome: 'unknown' });
  });

  it('leaves no restored data when it is killed', async () => {
    const dump = postgresDump('slow.sql', 'CREATE TABLE public.t(id int); SELECT pg_sleep(60);');
    const child = spawn(findInstallation().launcher, ['prove', dump, '--data-dir', place.data], {
      env: { PATH: process.env['PATH'] },
      stdio: 'ignore',
    });
    const own = `bs-*-${child.pid ?? 0}-*`;
    await expect.poll(() => globSync(`/tmp/${own}/s/.s.*`)).not.toEqual([]);
    child.kill('SIGKILL');
    await once(child, 'close');
    await expect.poll(() => globSync([`/tmp/${own}`, join(place.data, 'scratch', own)])).toEqual([]);
  });

  it('cleans up after a dead process when the data folder is next opened', async () => {
    mkdirSync(join(place.data, 'scratch', `bs-pg-${process.pid}-1-abcdef`, 'data'), { recursive: true });
    await place.run('prove', 'gone');
    expect(readdirSync(join(place.data, 'scratch'))).toEqual([]);
  });
});
