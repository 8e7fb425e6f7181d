// @needs conda, aws, postgres
/** A database on RDS, with the real `aws` command. AWS is a stand-in: moto in front of a real PostgreSQL server. */
import { recoverDatabase } from '../../electron/engine/rds/recover-database.ts';
import { ENROLL, OPERATOR_ENV } from '../support/hosts/operator.ts';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { z } from 'zod';
import { type TempPostgres, startTempPostgres } from '../../electron/engine/databases/postgres/server/temp-postgres.ts';
import { sealValue } from '../../electron/engine/features/demo/seal-value.ts';
import { readKitContents } from '../../electron/engine/runbooks/kit/kit-contents.ts';
import { ROOT } from '../../scripts/places.mjs';
import { commandFolder, wikiRunbook, wikiStep } from '../support/command-folder.ts';
import { MADE_UP_CREDENTIALS, type RdsStandIn, startRdsStandIn } from '../support/rds-stand-in.ts';
import { makeBench } from '../support/probe.ts';

vi.setConfig({ testTimeout: 180_000, hookTimeout: 600_000 });

const KEY = 'the key of the wiki';
const LOGIN = ['--master-username=wiki', '--master-user-password=made-up-password'];
const bench = makeBench();
let rds: RdsStandIn;
let server: TempPostgres;
let kmsKey: string;

const aws = (...words: string[]): string => rds.aws(...words, '--output=text').trim();
const hoursAgo = (hours: number): string => new Date(Date.now() - hours * 3600_000).toISOString().replace(/\.\d+/u, '');
const listDatabases = (): string =>
  aws('rds', 'describe-db-instances', '--query=sort(DBInstances[].DBInstanceIdentifier)');
const lastChange = (action: string) =>
  Object.fromEntries(rds.changes.findLast((params) => params.get('Action') === action) ?? []);

function createInstance(name: string, ...more: string[]): void {
  const size = ['--db-instance-class=db.m7g.large', '--allocated-storage=20', '--engine=postgres'];
  aws('rds', 'create-db-instance', `--db-instance-identifier=${name}`, ...size, ...LOGIN, ...more);
}

beforeAll(async () => {
  server = await startTempPostgres(bench.context(), { database: 'wiki' });
  await server.query(`CREATE TABLE tokens AS SELECT '${sealValue('token', Buffer.from(KEY))}'::text AS value`);
  rds = await startRdsStandIn(() => server.host);
  kmsKey = aws('kms', 'create-key', '--query=KeyMetadata.KeyId');
  createInstance(
    'wiki',
    '--storage-encrypted',
    `--kms-key-id=${kmsKey}`,
    '--backup-retention-period=7',
    '--enable-iam-database-authentication',
  );
  const id = aws('rds', 'describe-db-instances', '--query=DBInstances[0].DbiResourceId');
  const window = `<EarliestTime>${hoursAgo(24)}</EarliestTime><LatestTime>${hoursAgo(0)}</LatestTime>`;
  const names = `<DBInstanceIdentifier>wiki</DBInstanceIdentifier><DbiResourceId>${id}</DbiResourceId>`;
  rds.backups = [
    `<DBInstanceAutomatedBackup>${names}<RestoreWindow>${window}</RestoreWindow></DBInstanceAutomatedBackup>`,
  ];
  aws('rds', 'create-db-snapshot', '--db-instance-identifier=wiki', '--db-snapshot-identifier=wiki-night');
});
afterEach(() => {
  rds.state = undefined;
  rds.outages.clear();
});
afterAll(async () => {
  await Promise.all([rds.stop(), server.stop()]);
  bench.remove();
});

function openLaptop({ key = KEY, check = '', database = 'source: wiki', after = '' } = {}) {
  const cli = commandFolder(OPERATOR_ENV);
  onTestFinished(cli.remove);
  const credentials = cli.write('credentials', MADE_UP_CREDENTIALS);
  const region = (name: string): string => `{ aws: ${name}, endpoint: '${rds.url}', credentials: '${credentials}' }`;
  cli.write(
    'system.yaml',
    `blackstart: 1
system: wiki
title: Wiki
secrets: { app_key: { sources: [{ file: '${cli.write('key', key)}' }] } }
stored_data:
  encrypted: { secret: app_key, answer: { kind: aead, alg: aes-256-gcm, prefix: 'enc:v1:', encoding: base64url, key: { kdf: sha256 } } }
places:
  home: ${region('eu-west-1')}
  spare: ${region('eu-central-1')}
  db: { postgres: wiki, host: wiki.example.com, port: ${server.port}, user: ${server.user} }
  restored: { postgres: wiki, host: '{{new_host}}', new: true, port: ${server.port}, user: ${server.user} }
`,
  );
  const block = `{ id: on-rds, title: RDS, kind: rds, on: home, source: wiki, login: db, severity: blocker, expires: 1d, ${check} }`;
  const restore = wikiStep('restore', `kind: restore-rds\non: home\ndatabase: { ${database}, host: new_host }`);
  const verify = wikiStep('verify', 'kind: check\ncheck: stored-data\non: restored');
  const path = cli.write(
    'wiki.runbook.md',
    wikiRunbook(`## Restore\n\n\`\`\`yaml check\n${block}\n\`\`\`\n${restore}${verify}${after}`),
  );
  const Report = z.object({ checks: z.array(z.object({ id: z.string(), outcome: z.string(), summary: z.string() })) });
  async function ready(option = '--only'): Promise<string> {
    const { stdout, stderr } = await cli.run('ready', path, option, 'on-rds', '--json');
    const found = Report.safeParse(JSON.parse(stdout || '{}')).data?.checks.find(({ id }) => id === 'on-rds');
    return found === undefined ? stderr : `${found.outcome}: ${found.summary}`;
  }
  const live = [
    '--operator=Kim',
    '--acknowledge-unsigned=Test',
    '--proceed-not-ready=Test',
    '--incident-start=1 min ago',
  ];
  async function recover(...more: string[]): Promise<string> {
    await cli.run(...ENROLL);
    const { status, stdout, stderr } = await cli.run('recover', path, ...live, ...more);
    return `${status}: ${stdout}${stderr}`.replace(/\s+/gu, ' ');
  }
  return { cli, path, ready, recover };
}

describe('the check', () => {
  it('reads the latest restore point without a change, and does not call it verified', async () => {
    rds.changes.length = 0;
    expect(await openLaptop({ check: 'rpo: 1h' }).ready()).toMatch(/^pass: .*no current test restore has verified it/u);
    expect(rds.changes).toEqual([]);
  });

  it('finds an old restore point, a missing copy and a disabled key', async () => {
    aws('kms', 'disable-key', `--key-id=${kmsKey}`);
    onTestFinished(() => void aws('kms', 'enable-key', `--key-id=${kmsKey}`));
    const result = await openLaptop({ check: 'copies: [spare]' }).ready();
    expect(result).toMatch(/^fail: .*KMS key is Disabled.*no copy of wiki in eu-central-1/u);
    vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 3 * 3600_000, shouldAdvanceTime: true });
    onTestFinished(() => void vi.useRealTimers());
    expect(await openLaptop({ check: 'rpo: 1h' }).ready()).toContain('but the RPO is');
  });

  it('is unknown if AWS refuses the login', async () => {
    rds.outages.set('eu-west-1', 'ExpiredToken');
    expect(await openLaptop().ready()).toMatch(/^unknown: .*ExpiredToken/u);
  });
});

describe('a test restore', () => {
  it('checks the data and the key on a copy, which it deletes', async () => {
    const { ready } = openLaptop();
    expect(await ready('--prove')).toMatch(/^pass: .*data in 1 table.*app_key decrypts/u);
    expect(lastChange('DeleteDBInstance')['DBInstanceIdentifier']).toMatch(/^wiki-test-/u);
    expect(listDatabases()).toBe('wiki');
  });

  it('fails with a wrong key, also in later checks', async () => {
    const { ready } = openLaptop({ key: 'another key of the wiki' });
    expect(await ready('--prove')).toMatch(/^fail: Test restore.*does not decrypt/u);
    expect(await ready()).toMatch(/^fail: Test restore/u);
  });

  it.each([
    ['deletes its copy', true],
    ['keeps a database that has its name but not its tag', false],
  ])('%s after a crash', async (_, isOwn) => {
    const { cli, path, ready } = openLaptop();
    rds.state = 'creating';
    const argv = ['ready', path, '--prove=on-rds', `--data-dir=${cli.data}`];
    const env = { PATH: process.env['PATH'] };
    const child = spawn(join(ROOT, 'electron/cli/blackstart'), argv, { env, stdio: 'ignore', detached: true });
    rds.changes.length = 0;
    await vi.waitUntil(() => rds.changes.length > 0, 40_000);
    process.kill(-(child.pid ?? Number.NaN), 'SIGKILL');
    await once(child, 'exit');
    const [, copy = ''] = listDatabases().split('\t');
    const remove = ['rds', 'delete-db-instance', `--db-instance-identifier=${copy}`, '--skip-final-snapshot'];
    if (!isOwn) aws(...remove);
    if (!isOwn) createInstance(copy);
    expect(await ready()).toMatch(/^pass/u);
    expect(listDatabases()).toBe(isOwn ? 'wiki' : `wiki\t${copy}`);
    if (!isOwn) aws(...remove);
  });
});

describe('a recovery', () => {
  it('restores a point in time to a new instance, whose address the next step uses', async () => {
    const time = hoursAgo(1);
    expect(await openLaptop().recover(`--param=recovery_time=${time}`)).toMatch(/^0: /u);
    expect(lastChange('RestoreDBInstanceToPointInTime')).toMatchObject({
      SourceDBInstanceIdentifier: 'wiki',
      RestoreTime: time,
      DBInstanceClass: 'db.m7g.large',
      PubliclyAccessible: 'false',
      EnableIAMDatabaseAuthentication: 'true',
    });
  });

  it('restores again when a resumed run gets another time', async () => {
    const { cli, recover } = openLaptop({ after: wikiStep('inspect', 'kind: manual\nconfirm: The pages are back.') });
    expect(await recover(`--param=recovery_time=${hoursAgo(1)}`)).toMatch(/^5: /u);
    const first = lastChange('RestoreDBInstanceToPointInTime');
    const time = hoursAgo(2);
    const { stdout, stderr } = await cli.run('resume', 'last', '--operator=Kim', `--param=recovery_time=${time}`);
    const second = lastChange('RestoreDBInstanceToPointInTime');
    expect(second['RestoreTime'], stdout + stderr).toBe(time);
    expect(second['TargetDBInstanceIdentifier']).not.toBe(first['TargetDBInstanceIdentifier']);
  });

  it('finds the recorded settings in the kit', async () => {
    const { cli, path, ready } = openLaptop();
    await cli.run(...ENROLL);
    await cli.run('runbook', 'add', path);
    await ready();
    const kit = join(cli.data, '..', 'drive');
    const { stdout, stderr } = await cli.run('kit', 'pack', kit, '--no-program');
    const [seen] = Object.values(readKitContents(kit)?.rds ?? {});
    expect(seen, stdout + stderr).toMatchObject([{ settings: { class: 'db.m7g.large', has_iam_login: true } }]);
  });

  it('restores the snapshot of a deleted Aurora cluster, and adds an instance', async () => {
    const id = '--db-cluster-identifier=pages';
    aws('rds', 'create-db-cluster', id, '--engine=aurora-postgresql', ...LOGIN);
    aws('rds', 'create-db-cluster-snapshot', id, '--db-cluster-snapshot-identifier=pages-night');
    aws('rds', 'delete-db-cluster', id, '--skip-final-snapshot');
    // Debian 12's aws command cannot list the retained backups of clusters, so the snapshot is named.
    const database = 'source: pages, copy: pages-night, as: pages-dr';
    const { recover } = openLaptop({ database });
    expect(await recover()).toMatch(/^0: /u);
    expect(lastChange('CreateDBInstance')).toMatchObject({ DBClusterIdentifier: 'pages-dr' });
    expect(await openLaptop({ database }).recover()).toContain('this run did not create');
  });

  it.each([
    ['ServiceUnavailable', 'RDS in eu-central-1 has no available restore point'],
    ['ExpiredToken', 'ExpiredToken'],
  ])('turns to the region of the copies only in an outage: %s', async (code, message) => {
    rds.outages.set('eu-west-1', code);
    const credentials = openLaptop().cli.write('credentials', MADE_UP_CREDENTIALS);
    const regions = ['eu-west-1', 'eu-central-1'].map((name) => ({ aws: name, endpoint: rds.url, credentials }));
    const request = { source: 'wiki', host: 'new_host', regions };
    await expect(recoverDatabase(request, 'run', bench.context(), () => {})).rejects.toThrow(message);
  });

  it('stops at a state from which RDS does not recover', async () => {
    rds.state = 'incompatible-restore';
    const result = await openLaptop({ database: 'source: wiki, copy: wiki-night' }).recover();
    expect(result).toContain('has ended in the state incompatible-restore');
    expect(lastChange('RestoreDBInstanceFromDBSnapshot')).toMatchObject({ DBSnapshotIdentifier: 'wiki-night' });
  });
});
