// @needs sqlite3
/**
 * Tests what Kravn's rules and scripts must reject, using real sqlite3. The rehearsals cover what they accept.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { ownPrograms, type StepBlock } from '../../electron/contract/step.ts';
import { fillTemplate } from '../../electron/engine/base/shell/template.ts';
import { AUDIT_ENTRIES, kravnSql } from '../lab/kravn/kravn-data.ts';
import { commandFolder } from '../support/command-folder.ts';
import { SHIPPED } from '../support/shipped-runbooks.ts';
import { listRunbooks } from '../../electron/engine/runbooks/format/library.ts';

const FOLDER = join(SHIPPED, 'kravn');
const steps = listRunbooks([FOLDER])[0]?.runbook?.steps ?? [];
const blockOf = (id: string): StepBlock => steps.find((step) => step.id === id)?.block ?? expect.fail(`no step ${id}`);
const cwd = mkdtempSync(join(tmpdir(), 'bs-kravn-'));
afterAll(() => rmSync(cwd, { recursive: true }));

function run(argv: readonly string[] | undefined, values: Record<string, string>, input = '') {
  const [program = '', ...words] = (argv ?? []).map((word) =>
    fillTemplate(word, { ...values, runbook_dir: FOLDER }, { in: 'path' }),
  );
  return spawnSync(program, words, { cwd, input, encoding: 'utf8' });
}

describe('the rules for stored data', () => {
  const KEY = 'a key of no value at all';
  const data = kravnSql('sqlite', KEY, new Date());
  const NO_CREDENTIALS = "UPDATE servers SET auth_value = '', plugin_config = '';";
  const PROVIDER = 'CREATE TABLE llm_providers AS SELECT auth_value AS api_key FROM servers;';

  /** @param write Creates the database at this path. */
  async function testBackup(write: (path: string) => void, key = KEY) {
    const cli = commandFolder();
    onTestFinished(cli.remove);
    const kit = dirname(cli.write('kravn-secret', key));
    mkdirSync(join(kit, 'backup', 'sqlite'), { recursive: true });
    write(join(kit, 'backup', 'sqlite', 'kravn.sqlite'));
    const params = [`--param=kit=${kit}`, `--param=audit_min=${AUDIT_ENTRIES - 1}`];
    const { stdout } = await cli.run('ready', 'kravn-sqlite', '--only=backup-sqlite', ...params);
    return /^ +(?<mark>\S+) .*sqlite.*\n +(?<summary>.*)/mu.exec(stdout)?.[0] ?? stdout;
  }
  const sqlite = (input: string) => (path: string) => void execFileSync('sqlite3', ['-bail', path], { input });

  it.each([
    ['sound data', '', 'key decrypts'],
    ['a credential in another table', `${PROVIDER}${NO_CREDENTIALS}`, 'key decrypts'],
    ['no credential', NO_CREDENTIALS, 'No stored value starts with enc:v1:'],
    ['a changed entry', "UPDATE audit_log SET actor_id = 'u9' WHERE seq = 2999;", 'entry a2999 was altered'],
    ['a missing entry', 'DELETE FROM audit_log WHERE seq = 70;', 'entry a72 follows an entry that is missing'],
    ['a missing end', `DELETE FROM audit_log WHERE seq > ${AUDIT_ENTRIES - 2};`, '2998, but the minimum is 2999'],
    ['no administrator', "UPDATE users SET role = 'viewer';", '"Administrators" failed: found 0'],
  ])('judge %s', async (_, damage, expected) => {
    expect(await testBackup(sqlite(`${data}${damage}`))).toContain(expected);
  });

  it('reject a wrong key', async () => {
    expect(await testBackup(sqlite(data), 'another key of no value')).toContain('does not decrypt');
  });

  it('apply to an export of SQL Server, which SQLite writes here as a stand-in for sqlcmd', async () => {
    const empty = ", ''".repeat(13);
    const columns = 'ts, category, action, actor_id, actor_email, actor_role, resource_type, resource_id, outcome, ip';
    const queries = [
      `SELECT 'user', role${empty} FROM users;`,
      `SELECT 'stored', plugin_config${empty} FROM servers;`,
      `SELECT 'audit', hash, prev_hash, id, ${columns}, details FROM audit_log;`,
    ];
    const rows = execFileSync('sqlite3', ['-ascii', ':memory:'], {
      input: data + queries.join('\n'),
      encoding: 'utf8',
    });
    writeFileSync(join(cwd, 'export'), rows.replaceAll('\x1e', '\x1e\r\n'));
    const input = readFileSync(join(FOLDER, 'scripts', 'load-sqlserver-export.sql'));
    const load = (path: string) => void execFileSync('sqlite3', ['-bail', path], { cwd, input, stdio: 'pipe' });
    expect(await testBackup(load)).toContain('key decrypts');
  });
});

describe('the test of DATABASE_URL', () => {
  const [compare] = ownPrograms(blockOf('right-database'));
  const values = {
    database: 'restored',
    pg_user: 'kravn',
    pg_host: 'pg',
    pg_port: '5432',
    mysql_user: 'kravn',
    mysql_host: 'my',
    mysql_port: '3306',
    sqlserver_host: 'ms',
    sqlserver_port: '1433',
  };

  it.each([
    ['postgres://kravn:p@ss/word@pg/restored?sslmode=require', true],
    ['mysql://kravn:x@my:3306/restored', true],
    ['sqlserver://anybody:x@ms/restored', true],
    ['postgres://kravn:x@pg/old', false],
    ['postgres://kravn:x@old.pg/restored', false],
    ['postgres://kravn:x@pg:5433/restored', false],
    ['postgres://old-kravn:x@pg/restored', false],
    ['no address', false],
  ])('%s leads to the restored database: %s', (url, isRight) => {
    expect(run(compare, values, url).status === 0).toBe(isRight);
  });
});

it('keeps each earlier sqlite_copy with its log, and never renames the backup', () => {
  const [keep] = ownPrograms(blockOf('sqlite-keep-earlier'));
  for (const text of ['first', 'second']) {
    for (const name of ['copy', 'copy-wal']) writeFileSync(join(cwd, name), text);
    expect(run(keep, { sqlite_copy: 'copy', backup: './copy' }).status).toBe(1);
    expect(run(keep, { sqlite_copy: 'copy', backup: 'backup' }).status).toBe(0);
  }
  const kept = ['1~', '1~-wal', '2~', '2~-wal'].map((ending) => readFileSync(join(cwd, `copy.~${ending}`), 'utf8'));
  expect(kept).toEqual(['first', 'first', 'second', 'second']);
});

it('blocks a recovery on the restore test that system.yaml marks as a blocker', () => {
  const checks = listRunbooks([FOLDER])[0]?.runbook?.checks ?? [];
  expect(checks.flatMap(({ block }) => (block.kind === 'backup' ? `${block.id}: ${block.severity}` : []))).toEqual([
    'backup-postgres: blocker',
    'backup-mysql: warning',
    'backup-sqlite: warning',
  ]);
});
