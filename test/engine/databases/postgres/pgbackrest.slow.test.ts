// @needs postgres
import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  chownSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { listFiles } from '../../../../electron/engine/base/files/file-access.ts';
import { serverAccount, runAsAccount } from '../../../../electron/engine/backups/contents/account.ts';
import { requirePostgres } from '../../../../electron/engine/databases/postgres/server/temp-postgres.ts';
import { clockAhead, clockAt, makeBench, type Bench } from '../../../support/probe.ts';
import { proveOnce } from '../../../support/prove.ts';
import { TEXTS } from '../../../support/texts.ts';
import { tryEscrowedKey } from '../../../support/try-escrowed-key.ts';

const PORT = '5499';
const PASSPHRASE = 'a passphrase for the repository';
const account = serverAccount();
let bench: Bench;
let home = '';
let target = '';
let laterSegment = '';
const repository = (name = 'repo'): string => join(home, name);

/** Runs a program under the PostgreSQL account, with the source server's environment. */
function run(program: string, args: readonly string[]): string {
  const [file = '', ...rest] = runAsAccount(account, [program, ...args]);
  return execFileSync(file, rest, {
    cwd: home,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'pipe'],
    env: {
      PATH: `${postgres}:${process.env['PATH'] ?? ''}`,
      PGHOST: home,
      PGPORT: PORT,
      PGUSER: 'postgres',
      HOME: home,
      LC_ALL: 'C',
    },
  });
}
let postgres = '';
const backrest = (...args: string[]): string =>
  run('pgbackrest', [`--config=${join(home, 'c.conf')}`, '--stanza=ampora', ...args]);
const sql = (text: string): string => run('psql', ['-XAtqd', 'ampora', '-c', text]).trim();

/**
 * Sets up a primary that archives to an encrypted repository. It has 1,000 tenants at backup time and gains 200 more,
 * and then all are deleted by accident.
 */
beforeAll(() => {
  bench = makeBench({ repository_key: PASSPHRASE });
  chmodSync(bench.folder, 0o755);
  postgres = requirePostgres(bench.context().env).folder;
  home = join(bench.folder, 'pg');
  mkdirSync(home, { mode: 0o755 });
  if (account !== null) chownSync(home, account.uid, account.gid);
  writeFileSync(
    join(home, 'c.conf'),
    [
      '[global]',
      `repo1-path=${repository()}`,
      'repo1-retention-full=2',
      'repo1-cipher-type=aes-256-cbc',
      `repo1-cipher-pass=${PASSPHRASE}`,
      'log-level-file=off',
      `lock-path=${home}/lock`,
      `spool-path=${home}/spool`,
      'start-fast=y',
      'compress-level=1',
      '[ampora]',
      `pg1-path=${home}/data`,
      `pg1-port=${PORT}`,
      `pg1-socket-path=${home}`,
      'pg1-user=postgres',
    ].join('\n'),
  );
  run('initdb', ['-D', 'data', '-U', 'postgres', '-A', 'trust', '--no-sync']);
  run('pg_ctl', [
    '-D',
    'data',
    '-w',
    '-l',
    'log',
    '-o',
    `-c listen_addresses='' -c port=${PORT} -c unix_socket_directories=${home} -c wal_level=replica -c fsync=off -c archive_mode=on -c archive_command='pgbackrest --config=${home}/c.conf --stanza=ampora archive-push %p'`,
    'start',
  ]);
  backrest('stanza-create');
  run('mkdir', ['tablespace']);
  run('createdb', ['ampora']);
  sql(`CREATE TABLESPACE aside LOCATION '${home}/tablespace'`);
  sql(
    "CREATE TABLE tenants(id int PRIMARY KEY, name text) TABLESPACE aside; INSERT INTO tenants SELECT g, 'tenant ' || g FROM generate_series(1, 1000) g",
  );
  backrest('--type=full', 'backup');
  sql("INSERT INTO tenants SELECT g, 'later ' || g FROM generate_series(1001, 1200) g");
  laterSegment = sql('SELECT pg_walfile_name(pg_switch_wal())');
  sql('SELECT pg_sleep(1.1)');
  target = sql("SELECT to_char(clock_timestamp() AT TIME ZONE 'UTC', 'YYYY-MM-DD HH24:MI:SS.US') || '+00'");
  sql('SELECT pg_sleep(1.1)');
  sql('DELETE FROM tenants');
  sql('SELECT pg_switch_wal()');
  backrest('check');
  run('pg_ctl', ['-D', 'data', '-m', 'immediate', 'stop']);
  rmSync(join(home, 'tablespace'), { recursive: true });
});
afterAll(() => bench.remove());

const cipher = {
  secret: 'repository_key',
  answer: { kind: 'openssl-enc', cipher: 'aes-256-cbc', kdf: 'bytes-to-key', digest: 'sha1' },
} as const;
const probe = { kind: 'backup', engine: 'pgbackrest', stanza: 'ampora', cipher } as const;
const counted = (number: object): [{ query: string; number: object }] => [
  { query: 'SELECT count(*) FROM tenants', number },
];

describe('a pgBackRest repository', () => {
  it('restores to the moment before the accident', async () => {
    const found = await bench.probe({
      ...probe,
      at: repository(),
      level: 'asserted',
      assert: counted({ equals: 1200 }),
      restore: { target },
    });
    expect(found.summary).toMatch(
      /^The full backup \S+ is restorable, and its content is as expected\. Recovered to /u,
    );
    expect(found).toMatchObject({ outcome: 'pass', evidence: { level: 'asserted', stanza: 'ampora', type: 'full' } });
  });

  it('restored to its end contains the damage from the accident, which the assertion reports', async () => {
    const found = await bench.probe({ ...probe, at: repository(), level: 'asserted', assert: counted({ min: 1 }) });
    expect(found).toMatchObject({ outcome: 'fail', evidence: { level: 'restored' } });
    expect(found.summary).toContain('found 0');
  });

  it('is recognised by `prove`, which does not pass the emptied table', async () => {
    const prove = (passphrase: string) => proveOnce({ KEY: passphrase }, repository(), '--passphrase-env', 'KEY');
    await expect(prove('another passphrase')).rejects.toThrow(TEXTS.passphraseIncorrect);
    expect((await prove(PASSPHRASE)).proof).toMatchObject({
      backup: { name: 'ampora', engine: 'pgbackrest' },
      evidence: { level: 'restored', fault: 'empty' },
      tables: [{ name: 'tenants', rows: 0 }],
    });
  });

  it('reports whether a recovery key decrypts it', async () => {
    expect((await tryEscrowedKey(PASSPHRASE, [repository()])).at(-1)).toMatchObject({
      verdict: 'opens',
      name: expect.stringMatching(/F in repo, ampora$/u),
    });
    expect((await tryEscrowedKey('another passphrase', [repository()])).at(-1)?.verdict).toBe('refused');
  });

  it('is opened inside an archive', async () => {
    const archive = join(home, 'offsite.tar');
    run('tar', ['-cf', archive, 'repo']);
    const { proof } = await proveOnce({ KEY: PASSPHRASE }, archive, '--passphrase-env', 'KEY');
    expect(proof.tables).toContainEqual(expect.objectContaining({ name: 'tenants', part: 'repo' }));
  });

  it.runIf(account !== null).each([
    ['below a private folder', 'chmod 700 .'],
    ['of another owner', 'chown -R 4711:4711 repo'],
    ['with one unreadable segment', 'chown root: repo/archive/ampora/*/*/*; chmod 600 repo/archive/ampora/*/*/*'],
  ])('%s is restored by root, and is not changed', async (name, restrict) => {
    const folder = join(home, name);
    const inFolder = (script: string): string => execFileSync('sh', ['-ec', script], { cwd: folder }).toString();
    mkdirSync(folder);
    inFolder(`cp -a ../repo .; ${restrict}`);
    const before = inFolder('ls -lnR');
    const at = join(folder, 'repo');
    const rows = counted({ equals: 1200 });
    const found = await bench.probe({ ...probe, at, level: 'asserted', assert: rows, restore: { target } });
    expect(found).toMatchObject({ outcome: 'pass', evidence: { path: at } });
    expect(inFolder('ls -lnR')).toBe(before);
  });

  it.runIf(account !== null)('below a private folder, with a linked archive, is not called corrupt', async () => {
    const at = join(home, 'private', 'repo');
    mkdirSync(at, { recursive: true, mode: 0o700 });
    cpSync(join(repository(), 'backup'), join(at, 'backup'), { recursive: true });
    symlinkSync(join(repository(), 'archive'), join(at, 'archive'));
    const found = await bench.probe({ ...probe, at, level: 'intact' });
    expect(found).toMatchObject({ outcome: 'unknown', evidence: { reason: 'no-permission' } });
  });

  it('refuses a time after its last WAL record, without blaming the backup', async () => {
    const found = await bench.probe({
      ...probe,
      at: repository(),
      level: 'restored',
      restore: { target: '2030-01-01 00:00:00+00' },
    });
    expect(found).toMatchObject({ outcome: 'unknown', evidence: { reason: 'time-not-covered' } });
    expect(found.summary).toMatch(/after the last archived WAL record\. The WAL archive covers \d/u);
  });

  it('with one flipped byte is corrupt', async () => {
    cpSync(repository(), repository('bad'), { recursive: true });
    run('chmod', ['-R', 'u+rwX,go+rX', repository()]);
    const files = readdirSync(join(repository('bad'), 'backup', 'ampora'), { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile() && /\.gz$|\.zst$|\.lz4$/u.test(entry.name))
      .map((entry) => join(entry.parentPath, entry.name));
    const victim = files.toSorted((a, b) => readFileSync(b).length - readFileSync(a).length)[0] ?? '';
    const bytes = readFileSync(victim);
    bytes[bytes.length >> 1] = (bytes[bytes.length >> 1] ?? 0) ^ 1;
    writeFileSync(victim, bytes);
    if (account !== null) execFileSync('chown', ['-R', `${account.uid}:${account.gid}`, repository('bad')]);
    const found = await bench.probe({ ...probe, at: repository('bad'), level: 'intact' });
    expect(found).toMatchObject({ outcome: 'fail', evidence: { level: 'listed', fault: 'damaged' } });
  });

  it('with a gap in its archive fails, although `verify` calls it ok', async () => {
    run('cp', ['-r', repository(), repository('gap')]);
    const file = listFiles(join(repository('gap'), 'archive')).find(({ path }) => path.includes(`/${laterSegment}-`));
    rmSync(file?.path ?? '');
    const found = await bench.probe({ ...probe, at: repository('gap'), level: 'intact' });
    expect(found).toMatchObject({ outcome: 'fail', evidence: { level: 'listed', fault: 'damaged' } });
    expect(found.summary).toContain('has a gap');
  });

  it('counts the data loss from its last commit, not from the times of its files', async () => {
    run('cp', ['-r', repository(), repository('copied')]);
    run('find', [repository('copied'), '-type', 'f', '-exec', 'touch', '-d', '+2 hours', '{}', '+']);
    const listed = { ...probe, at: repository('copied'), level: 'listed', rpo: '1h' } as const;
    const afterTarget = (seconds: number) => ({
      clock: clockAt(new Date(Date.parse(target) + seconds * 1000).toISOString()),
    });
    // The backup finished more than a second before the recovery target, and the last commit came more than a second
    // after it.
    expect(await bench.probe(listed, afterTarget(3601))).toMatchObject({ outcome: 'pass' });
    expect(await bench.probe(listed, afterTarget(7300))).toMatchObject({
      outcome: 'fail',
      evidence: { fault: 'too-old' },
    });
  });

  it('from a newer pgBackRest is not reported as corrupt', async () => {
    run('cp', ['-r', repository(), repository('newer')]);
    for (const list of ['backup.info', 'backup.info.copy']) {
      const text = backrest(`--repo1-path=${repository('newer')}`, 'repo-get', `backup/ampora/${list}`);
      writeFileSync(
        join(home, 'list'),
        text
          .replace(/backrest-format=\d+/u, 'backrest-format=99')
          .replace(/backrest-version="[^"]+"/u, 'backrest-version="99.1"'),
        { mode: 0o644 },
      );
      run('sh', [
        '-c',
        `pgbackrest --config=${home}/c.conf --stanza=ampora --repo1-path=${repository('newer')} repo-put backup/ampora/${list} < ${home}/list`,
      ]);
    }
    const found = await bench.probe({ ...probe, at: repository('newer'), level: 'listed' });
    expect(found).toMatchObject({ outcome: 'unknown', evidence: { reason: 'tool-too-old', written_by: '99.1' } });
  });

  it('cannot be read with another key', async () => {
    const other = makeBench({ repository_key: 'another passphrase' });
    const found = await other.probe({ ...probe, at: repository(), level: 'listed' });
    other.remove();
    expect(found).toMatchObject({ outcome: 'fail', evidence: { level: null } });
  });

  it('is too old once its last log is older than the RPO', async () => {
    const listed = { ...probe, at: repository(), level: 'listed' } as const;
    expect(await bench.probe({ ...listed, rpo: '1h' })).toMatchObject({ outcome: 'pass' });
    expect(await bench.probe({ ...listed, rpo: '1h' }, { clock: clockAhead(7200) })).toMatchObject({ outcome: 'fail' });
  });

  it('is too old by its archive, even if the base backup has a longer limit of its own', async () => {
    const listed = { ...probe, at: repository(), level: 'listed', max_age: '8d', wal_rpo: '1h' } as const;
    expect(await bench.probe(listed, { clock: clockAhead(1800) })).toMatchObject({ outcome: 'pass' });
    expect(await bench.probe(listed, { clock: clockAhead(7200) })).toMatchObject({ evidence: { fault: 'too-old' } });
  });

  it.each([
    ['rpo', -7200, 'pass'],
    ['rpo', 60, 'pass'],
    ['rpo', 5400, 'fail'],
    ['max_age', 60, 'fail'],
  ])('two hours later, with %s 1h and an outage %i s after its last log: %s', async (limit, seconds, outcome) => {
    const inRun = { clock: clockAhead(7200), outageMs: Date.now() + seconds * 1000 };
    const found = await bench.probe({ ...probe, at: repository(), level: 'listed', [limit]: '1h' }, inRun);
    expect(found).toMatchObject({ outcome });
  });

  it('with another stanza, or none at all, fails', async () => {
    expect(await bench.probe({ ...probe, stanza: 'veza', at: repository(), level: 'seen' })).toMatchObject({
      outcome: 'fail',
      evidence: { level: null },
    });
    expect(await bench.probe({ ...probe, at: join(home, 'nothing'), level: 'seen' })).toMatchObject({
      outcome: 'fail',
    });
  });

  it('remaps tablespaces away from their original paths, and leaves nothing behind', () => {
    expect(existsSync(join(home, 'tablespace'))).toBe(false);
    expect(readdirSync(join(bench.folder, 'data', 'scratch'))).toEqual([]);
  });
});
