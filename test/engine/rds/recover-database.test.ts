/** Selects and restores points on RDS. A stand-in answers for the `aws` command as the API reference describes. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { RdsRestore, RdsSource } from '../../../electron/contract/rds.ts';
import { kitRoot } from '../../../electron/engine/base/files/kit-folder.ts';
import type { RunTool } from '../../../electron/engine/base/tool/tool.ts';
import { RdsRecords } from '../../../electron/engine/rds/records.ts';
import { recoverDatabase } from '../../../electron/engine/rds/recover-database.ts';
import { clockAt, makeBench } from '../../support/probe.ts';

type Options = Record<string, string>;
/** The listings of one region, by operation. A text is the API's error code. */
type Listings = Record<string, object[] | string[] | string>;

const HOME = 'eu-west-1';
const SPARE = 'eu-central-1';
const NOW = '2027-01-04T12:00:00Z';
const SOURCE: RdsSource = { source: 'shop', regions: [{ aws: HOME }] };
const WITH_COPY: RdsSource = { source: 'shop', regions: [{ aws: HOME }, { aws: SPARE }] };

const POSTGRES = { DBInstanceIdentifier: 'shop', Engine: 'postgres', EngineVersion: '15.10' };
const AURORA = { DBClusterIdentifier: 'shop', Engine: 'aurora-postgresql', EngineVersion: '15.10' };
const OLD = {
  ...POSTGRES,
  DbiResourceId: 'db-OLD',
  DBInstanceStatus: 'available',
  DBInstanceClass: 'db.m7g.large',
  BackupRetentionPeriod: 7,
  LatestRestorableTime: '2027-01-04T11:58:00Z',
  DBSubnetGroup: { DBSubnetGroupName: 'private' },
  VpcSecurityGroups: [{ VpcSecurityGroupId: 'sg-1' }],
  DBParameterGroups: [{ DBParameterGroupName: 'tuned' }],
  IAMDatabaseAuthenticationEnabled: true,
  DeletionProtection: true,
  MultiAZ: true,
};
const NEW = { ...OLD, DbiResourceId: 'db-NEW', VpcSecurityGroups: [{ VpcSecurityGroupId: 'sg-2' }], MultiAZ: false };
const RestoreWindow = { EarliestTime: '2026-12-28T10:00:00Z', LatestTime: '2027-01-04T09:58:00Z' };
const RETAINED = { ...POSTGRES, DbiResourceId: 'db-OLD', Status: 'retained', Region: HOME, RestoreWindow };
const ACTIVE = {
  ...RETAINED,
  DbiResourceId: 'db-NEW',
  Status: 'active',
  RestoreWindow: { EarliestTime: '2027-01-04T10:10:00Z', LatestTime: '2027-01-04T11:55:00Z' },
};
const SNAPSHOT = { Status: 'available', SnapshotCreateTime: '2026-11-30T08:00:00.250Z' };
const CLUSTER_SNAPSHOT = { ...AURORA, ...SNAPSHOT, DBClusterSnapshotIdentifier: 'before-upgrade' };
const GROUPS = {
  'describe-db-subnet-groups': [{}],
  'describe-db-parameter-groups': [{}],
  'describe-security-groups': ['sg-1'],
};
const INSTANCES = 'describe-db-instances';
const BACKUPS = 'describe-db-instance-automated-backups';
const REPLACED = { ...GROUPS, [INSTANCES]: [NEW], [BACKUPS]: [RETAINED, ACTIVE] };

function openAwsStandIn(home: Listings) {
  const regions: Record<string, Listings> = { [HOME]: home, [SPARE]: {} };
  const created = new Map<string, object>();
  const restores: Options[] = [];
  const printed: string[] = [];
  const bench = makeBench();
  onTestFinished(() => bench.remove());
  writeFileSync(join(bench.folder, 'aws'), '', { mode: 0o755 });

  function answer(operation: string, options: Options): Listings[string] {
    const { region = '', tags = '' } = options;
    const name =
      options['target-db-instance-identifier'] ?? options['db-instance-identifier'] ?? options['db-cluster-identifier'];
    if (name === undefined || name === 'shop') return regions[region]?.[operation] ?? [];
    if (operation.startsWith('describe-')) return [created.get(name) ?? []].flat();
    if (operation.startsWith('restore-')) restores.push(options);
    const TagList = [{ Key: 'blackstart', Value: tags.split('Value=')[1] }];
    const Endpoint = operation.includes('cluster') ? name : { Address: name };
    created.set(name, { ...POSTGRES, TagList, Endpoint, Status: 'available', DBInstanceStatus: 'available' });
    return [];
  }

  const real = bench.context();
  const runTool: RunTool = async (request) => {
    const argv = request.stages[0] ?? [];
    const options = argv.flatMap((word) => {
      const [, name, value = 'true'] = /^--([\w-]+)(?:=(.*))?$/u.exec(word) ?? [];
      return name === undefined ? [] : [[name, value] as const];
    });
    const operation = argv.find((word) => /^(?:describe|restore|create)-/u.test(word)) ?? '';
    const found = answer(operation, Object.fromEntries(options));
    const script = typeof found === 'string' ? 'echo "An error occurred ($0)" >&2; exit 254' : 'printf %s "$0"';
    const text = typeof found === 'string' ? found : JSON.stringify(found);
    return real.runTool({ ...request, stages: [['/bin/sh', '-c', script, text]] });
  };
  const more = { runTool, clock: clockAt(NOW), env: { PATH: bench.folder } };
  const records = new RdsRecords(real.dataDir, SOURCE);
  return {
    regions,
    restores,
    printed,
    records,
    dataDir: real.dataDir,
    check: (source = SOURCE, now = NOW) => bench.probe({ kind: 'rds', ...source }, { ...more, clock: clockAt(now) }),
    recover(request: Partial<RdsRestore> = {}): Promise<string> {
      const history = records.history(Date.parse(NOW));
      const whole = { ...SOURCE, host: 'db', ...request };
      return recoverDatabase(whole, 'run', bench.context(more), (line) => printed.push(line), history);
    },
  };
}

describe('a deleted Aurora cluster', () => {
  const CLUSTER_BACKUPS = 'describe-db-cluster-automated-backups';
  const snapshots = { 'describe-db-cluster-snapshots': [CLUSTER_SNAPSHOT] };

  it('comes from its retained backups, not from an old snapshot', async () => {
    const retained = { ...AURORA, DbClusterResourceId: 'cluster-OLD', Status: 'retained', RestoreWindow };
    const aws = openAwsStandIn({ ...snapshots, [CLUSTER_BACKUPS]: [retained] });
    await aws.recover();
    expect(aws.restores).toMatchObject([
      { 'source-db-cluster-resource-id': 'cluster-OLD', 'use-latest-restorable-time': 'true' },
    ]);
  });

  it('comes from the snapshot only on request if the retained backups cannot be listed', async () => {
    const aws = openAwsStandIn({ ...snapshots, [CLUSTER_BACKUPS]: 'AccessDenied' });
    expect(await aws.check()).toMatchObject({ outcome: 'unknown' });
    await expect(aws.recover()).rejects.toMatchObject({ hint: expect.stringContaining('2026-11-30T08:00:01Z') });
    await aws.recover({ time: '2026-11-30T08:00:01Z' });
    expect(aws.restores).toMatchObject([{ 'snapshot-identifier': 'before-upgrade', 'engine-version': '15.10' }]);
  });

  it('is no concern of an instance', async () => {
    const aws = openAwsStandIn({ [INSTANCES]: [OLD], [CLUSTER_BACKUPS]: 'AccessDenied' });
    expect(await aws.check()).toMatchObject({ outcome: 'pass' });
  });
});

describe('a replaced instance', () => {
  it.each([
    ['2027-01-04T09:00:00Z', { 'source-dbi-resource-id': 'db-OLD', 'restore-time': '2027-01-04T09:00:00.000Z' }],
    ['2027-01-04T10:05:00Z', { 'source-dbi-resource-id': 'db-OLD', 'use-latest-restorable-time': 'true' }],
    ['2027-01-04T11:00:00Z', { 'source-db-instance-identifier': 'shop', 'restore-time': '2027-01-04T11:00:00.000Z' }],
    ['2027-01-04T11:59:00Z', { 'source-db-instance-identifier': 'shop', 'restore-time': '2027-01-04T11:57:59.000Z' }],
  ])('restores %s from the database that existed then', async (time, options) => {
    const aws = openAwsStandIn(REPLACED);
    await aws.recover({ time });
    expect(aws.restores).toMatchObject([options]);
  });

  it('is not copied without a time, and makes the check warn for a week', async () => {
    const aws = openAwsStandIn(REPLACED);
    await expect(aws.recover()).rejects.toMatchObject({ hint: expect.stringContaining('2027-01-04T09:58:00Z') });
    expect(aws.restores).toEqual([]);
    expect(await aws.check()).toMatchObject({ outcome: 'warn', summary: expect.stringContaining('was replaced') });
    expect(await aws.check(SOURCE, '2027-01-12T12:00:00Z')).toMatchObject({ outcome: 'pass' });
  });

  it('does not inherit the test restore of a predecessor that has left no backup', async () => {
    const aws = openAwsStandIn({ [INSTANCES]: [OLD] });
    const test = { at: NOW, isPassed: true, isKeyTested: true, summary: 'It has data.' };
    aws.records.update({ test: { ...test, resourceId: 'db-OLD' } });
    expect((await aws.check()).summary).toContain('It has data.');
    aws.regions[HOME] = { [INSTANCES]: [NEW] };
    expect((await aws.check()).summary).toMatch(/was replaced.*no current test restore/u);
    aws.records.update({ test: { ...test, resourceId: 'db-NEW' } });
    expect(await aws.check()).toMatchObject({ outcome: 'pass' });
  });
});

describe('a changed point in time', () => {
  it('gives a new database, while a repeated one continues', async () => {
    const aws = openAwsStandIn({ ...GROUPS, [BACKUPS]: [RETAINED] });
    const first = await aws.recover({ time: '2027-01-04T09:00:00Z' });
    expect(await aws.recover({ time: '2027-01-04T10:00:00+01:00' })).toBe(first);
    expect(await aws.recover({ time: '2027-01-04T08:00:00Z' })).not.toBe(first);
    expect(aws.restores.map((options) => options['restore-time'])).toEqual([
      '2027-01-04T09:00:00.000Z',
      '2027-01-04T08:00:00.000Z',
    ]);
  });

  it('is refused if the runbook fixes the name', async () => {
    const aws = openAwsStandIn({ [BACKUPS]: [RETAINED] });
    await aws.recover({ as: 'shop-dr' });
    await expect(aws.recover({ as: 'shop-dr', time: '2027-01-04T08:00:00Z' })).rejects.toMatchObject({
      code: 'refused',
    });
  });
});

describe('the recorded settings', () => {
  const SETTINGS = {
    'db-instance-class': 'db.m7g.large',
    'db-subnet-group-name': 'private',
    'db-parameter-group-name': 'tuned',
    'vpc-security-group-ids': '["sg-1"]',
    'enable-iam-database-authentication': 'true',
    'deletion-protection': 'true',
    'multi-az': 'true',
  };
  const REPLICATED = { ...RETAINED, Status: 'replicating', DBInstanceAutomatedBackupsArn: 'arn:copy' };

  async function recordThen(listings: Listings) {
    const aws = openAwsStandIn({ [INSTANCES]: [OLD] });
    await aws.check(SOURCE, '2027-01-04T03:00:00Z');
    aws.regions[HOME] = listings;
    return aws;
  }

  it('come back after a deletion', async () => {
    const aws = await recordThen({ ...GROUPS, [BACKUPS]: [RETAINED] });
    await aws.recover();
    expect(aws.restores).toMatchObject([SETTINGS]);
    expect(aws.printed.join()).not.toContain('Warning');
  });

  it('come back on a laptop that only has the kit', async () => {
    const { records } = await recordThen({});
    const aws = openAwsStandIn({ ...GROUPS, [BACKUPS]: [RETAINED] });
    const empty = { format: 1, recipient: null, opened_by: null, systems: [], secrets: [], storage: [], files: [] };
    mkdirSync(kitRoot(aws.dataDir), { recursive: true });
    const contents = { ...empty, rds: { [records.name]: records.listSeen() } };
    writeFileSync(join(kitRoot(aws.dataDir), 'contents.json'), JSON.stringify(contents));
    await aws.recover();
    expect(aws.restores).toMatchObject([SETTINGS]);
  });

  it('outlast a check of the successor, whose network they take', async () => {
    const aws = await recordThen(REPLACED);
    await aws.check();
    await aws.recover({ time: '2027-01-04T09:00:00Z' });
    expect(aws.restores).toMatchObject([{ ...SETTINGS, 'vpc-security-group-ids': '["sg-2"]' }]);
  });

  it('lose a parameter group of another major version, and a deleted security group, with a warning', async () => {
    const aws = await recordThen({
      ...GROUPS,
      'describe-security-groups': [],
      'describe-db-snapshots': [{ ...POSTGRES, ...SNAPSHOT, EngineVersion: '14.9', DBSnapshotIdentifier: 'old' }],
    });
    await aws.recover();
    expect(aws.restores[0]).not.toHaveProperty('db-parameter-group-name');
    expect(aws.restores[0]).not.toHaveProperty('vpc-security-group-ids');
    expect(aws.printed.join()).toMatch(/no security group sg-1.*tuned is for postgres15/u);
  });

  it('take the placement of the region with the copy', async () => {
    const aws = await recordThen({ [INSTANCES]: 'ServiceUnavailable' });
    aws.regions[SPARE] = { ...GROUPS, [BACKUPS]: [REPLICATED] };
    await aws.recover({
      ...WITH_COPY,
      security_groups: 'sg-home',
      in_region: { [SPARE]: { security_groups: 'sg-9' } },
    });
    expect(aws.restores).toMatchObject([
      { ...SETTINGS, 'vpc-security-group-ids': '["sg-9"]', 'source-db-instance-automated-backups-arn': 'arn:copy' },
    ]);
  });

  it('make the check name what the region with the copy lacks', async () => {
    const aws = openAwsStandIn({ [INSTANCES]: [OLD] });
    aws.regions[SPARE] = { 'describe-db-subnet-groups': [{}], [BACKUPS]: [REPLICATED] };
    const summary = expect.stringMatching(/no security group sg-1.*no parameter group tuned/u);
    expect(await aws.check(WITH_COPY)).toMatchObject({ outcome: 'warn', summary });
  });
});
