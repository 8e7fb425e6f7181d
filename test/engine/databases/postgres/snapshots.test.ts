/** What snapshots know about a server's databases and settings, and when that counts as drift or as a missing backup. */
import { describe, expect, it } from 'vitest';
import type { Deployment } from '../../../../electron/contract/snapshot.ts';
import { parsePostgres } from '../../../../electron/engine/databases/postgres/parse.ts';
import { withDumpedDatabases } from '../../../../electron/engine/features/add-system/dumped-databases.ts';
import { planRebuild } from '../../../../electron/engine/features/system-plan/plan-rebuild.ts';
import { findUncovered } from '../../../../electron/engine/snapshots/checks/judge-coverage.ts';
import { judgeUndeclared } from '../../../../electron/engine/snapshots/checks/judge-undeclared.ts';
import { compareSnapshots, supersedes } from '../../../../electron/engine/snapshots/store/changes.ts';
import { ProductionState } from '../../../../electron/engine/snapshots/store/describe-reading.ts';
import { digestReading } from '../../../../electron/engine/snapshots/store/digest-reading.ts';
import { probeOfBackup } from '../../../../electron/engine/runbooks/system-file/backups.ts';
import { sampleReading } from '../../../support/snapshots.ts';
import { readCaptured } from '../../platforms/kubernetes/read/captured-namespace.ts';

/** Without a time zone, the output is that of the last release's script. */
async function stateWith(timezone?: string): Promise<ProductionState> {
  const ifNew = <T>(value: T): T | undefined => (timezone === undefined ? undefined : value);
  const database = {
    name: 'app',
    owner: 'app',
    encoding: 'UTF8',
    collation: 'C',
    ctype: ifNew('C'),
    size: 1,
    grants: null,
  };
  const files = ifNew({ values: { timezone }, hba_file: null, ident_file: null, templates: [] });
  const lists = { available: null, roles: null, members: null, settings: null, databases: [database] };
  const output = JSON.stringify({ version: '16.2', user: 'postgres', port: 5432, files, ...lists });
  const { server, accounts } = parsePostgres('db', output) ?? expect.fail(output);
  const reading = await sampleReading();
  reading.values.database_accounts = { db: accounts };
  const digests = await digestReading({ ...reading, files: [] }, Buffer.from('salt'), null);
  return ProductionState.parse({ ...reading.deployment, database_servers: [server], ...digests });
}

it('leaves out the database that a restore has kept, but not one with a similar name', () => {
  const names = ['shop', 'shop_before_20261201_140500_9f3a', 'shop_undone_20261201_140500_9f3a', 'sales_before_2020'];
  const databases = names.map((name) => ({
    name,
    owner: 'app',
    encoding: 'UTF8',
    collation: 'C',
    size: 1,
    grants: [],
  }));
  const lists = { available: null, roles: null, members: null, settings: null, databases };
  const read = parsePostgres('db', JSON.stringify({ version: '16.2', user: 'postgres', port: 5432, ...lists }));
  expect(read?.data.map(({ name }) => name)).toEqual(['sales_before_2020', 'shop']);
  expect(read?.server.databases.map(({ name }) => name)).toEqual(['sales_before_2020', 'shop']);
});

it('takes a changed setting for drift, but not one that an earlier release could not read', async () => {
  const released = await stateWith();
  const lima = await stateWith('America/Lima');
  expect(JSON.stringify(lima)).not.toContain('Lima');
  expect(compareSnapshots(lima, await stateWith('UTC'))).toMatchObject([{ prerequisite: 'config', what: 'settings' }]);
  expect(compareSnapshots(released, lima)).toEqual([]);
  expect(compareSnapshots(lima, released)).toEqual([]);
  expect([supersedes(lima, released), supersedes(released, lima)]).toEqual([true, false]);
});

describe('a server in a cluster', () => {
  const FORUM = 'database:statefulset/db/forum';
  const dumped = (name: string, ...tables: string[]) => ({ part: '', kind: 'postgres' as const, name, tables });
  const needed = (deployment: Deployment): string[] =>
    findUncovered(deployment, [], []).flatMap(({ id, name }) => (id.startsWith('database:statefulset/') ? name : []));

  it("gets the other databases of its dump, and none of another server's", async () => {
    const { reading } = await readCaptured();
    const source = { settings: { kubernetes: 'shop', on: 'cluster' }, definition: {}, baseDir: '/' };
    const scan = withDumpedDatabases({ reading, source }, [
      { databases: [dumped('shop', 'orders'), dumped('forum', 'posts'), dumped('spare')] },
      { databases: [dumped('crm', 'leads'), dumped('mail', 'boxes')] },
    ]);
    const { deployment } = scan.reading;
    expect(needed(deployment)).toEqual(['forum', 'shop']);
    expect(scan.source.settings).toHaveProperty('databases', {
      [FORUM]: 'data',
      'database:statefulset/db/spare': 'empty',
    });
    expect((await readCaptured({}, scan.source.settings)).reading.deployment).toEqual(deployment);
    const restores = [{ backup: 'all', item: FORUM }];
    const { places } = planRebuild({ deployment, host: 'cluster', restores, hasHealthCheck: false });
    expect(places['db']).toEqual({ postgres: 'forum', user: 'shop', password_from_env: true, on: 'db-pod' });
  });

  it('fails Backups while its dump has a database that nothing restores', async () => {
    const into = { kind: 'postgres', name: 'shop', server: 'statefulset/db' } as const;
    const restores = [{ into, check: 'all', backup: probeOfBackup({ at: 'all.sql' }) }];
    const snapshot = await readCaptured({}, { databases: { [FORUM]: 'empty' } });
    const judge = (excluded: string[]) =>
      judgeUndeclared(snapshot, { restores, excluded }, async () => ({ servers: [['shop', 'forum']] }));
    expect(await judge([])).toMatchObject([{ outcome: 'fail', text: expect.stringContaining(FORUM) }]);
    expect(await judge([FORUM])).toEqual([]);
  });
});
