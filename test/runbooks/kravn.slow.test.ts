// @needs sqlite3
/**
 * Tests what the scripts of Kravn's runbook must reject, using real sqlite3. The rehearsals cover what they accept.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { ownPrograms, type StepBlock } from '../../electron/contract/step.ts';
import { listRunbooks } from '../../electron/engine/runbooks/format/library.ts';
import { fillTemplate } from '../../electron/engine/runbooks/format/template.ts';
import { AUDIT_ENTRIES, kravnSql, USERS } from '../lab/kravn/kravn-data.ts';
import { SHIPPED } from '../support/shipped-runbooks.ts';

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

describe('the test of the restored data', () => {
  const data = kravnSql('sqlite', 'of no value', new Date('2026-05-01T12:00:00Z'));
  const exportSql = readFileSync(join(FOLDER, 'scripts', 'export.sql'), 'utf8');
  const least = { users_min: String(USERS), audit_min: String(AUDIT_ENTRIES - 1) };
  const BROKEN = 'FAULT: the chain is broken';

  it.each([
    ['sound data', '', []],
    ['a changed entry', "UPDATE audit_log SET ip = '10.0.0.2' WHERE seq = 70;", [BROKEN]],
    [
      'a changed entry in a partial batch',
      "DELETE FROM audit_log WHERE seq = 3000; UPDATE audit_log SET ip = '' WHERE seq = 2999;",
      [BROKEN],
    ],
    ['a missing entry', 'DELETE FROM audit_log WHERE seq = 70;', [BROKEN]],
    ['a missing end', `DELETE FROM audit_log WHERE seq > ${AUDIT_ENTRIES - 2};`, ['FAULT: too few audit']],
    ['no administrator', "UPDATE users SET role = 'viewer';", ['FAULT: too few admins']],
    ['no credentials', "UPDATE servers SET auth_value = '', plugin_config = '';", ['FAULT: too few credentials']],
  ])('evaluates %s', (_, damage, faults) => {
    const input = `${data}${damage}\n${exportSql}`;
    const rows = execFileSync('sqlite3', ['-bail', '-ascii', ':memory:'], { input, encoding: 'utf8' });
    const { stdout } = run(ownPrograms(blockOf('verify-data'))[0], least, rows);
    expect(stdout).toContain('newest: 2026-05-01T');
    expect(stdout.match(/^FAULT.*/gmu) ?? []).toEqual(faults);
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

describe('a mysqldump file', () => {
  const ROWS = "INSERT INTO users VALUES ('USE `old`;', '\u00ff');\n";
  const END = '-- Dump completed on 2026-05-01\n';
  const backup = join(cwd, 'dump.sql');

  it('loses only the statements that would reach the old database or skip replication', () => {
    const unwanted = [
      'SET @@SESSION.SQL_LOG_BIN= 0;',
      "SET @@GLOBAL.GTID_PURGED='a:1-5';",
      '/*!40000 DROP DATABASE IF EXISTS `old`*/;',
      'CREATE DATABASE /*!32312 IF NOT EXISTS*/ `old`;',
      'USE `old`;',
      "SET @@GLOBAL.GTID_PURGED=/*!80000 '+'*/ 'a:1-5,\nb:1-9';",
      'ALTER DATABASE `old` CHARACTER SET latin1 ;',
    ];
    writeFileSync(backup, unwanted.map((line) => `${line}\n${ROWS}`).join(''), 'latin1');
    const [filter] = ownPrograms(blockOf('mysql-restore'));
    expect(run(filter, { backup }).stdout).toBe(Buffer.from(ROWS.repeat(unwanted.length), 'latin1').toString());
  });

  it.each([
    ['without USE', `${ROWS}${END}`, /^$/u],
    ['of one database', `USE \`a\`;\n${ROWS}USE \`a\`;\n${END}`, /^$/u],
    ['of two databases', `USE \`a\`;\n${ROWS}USE \`b\`;\n${END}`, /several databases/u],
    ['without its end', ROWS, /truncated/u],
  ])('%s is checked', (_, dump, message) => {
    writeFileSync(backup, dump, 'latin1');
    const { status, stderr } = run(['bash', '{{runbook_dir}}/scripts/check-mysql-dump.sh', backup], {});
    expect(stderr).toMatch(message);
    expect(status === 0).toBe(stderr === '');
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
