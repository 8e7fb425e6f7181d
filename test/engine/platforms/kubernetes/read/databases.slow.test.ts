import { describe, expect, it } from 'vitest';
import { judgePasswords } from '../../../../../electron/engine/snapshots/checks/data/judge-data.ts';
import { findUncovered } from '../../../../../electron/engine/snapshots/checks/judge-coverage.ts';
import type { LiveObject } from '../../../../../electron/engine/platforms/kubernetes/read/kubectl.ts';
import { POSTGRES_LOGINS } from '../../../../../electron/engine/databases/postgres/logins.ts';
import { sampleKubernetesReading } from '../../../../support/kubernetes-snapshots.ts';
import { CheckedSystem } from '../../../../support/checked-system.ts';
import {
  CAPTURED,
  liveDeployment,
  liveObject,
  liveSecret,
  ownedBy,
  podTemplate,
  readCaptured,
  readWith,
  variables,
} from './captured-namespace.ts';

const client = (all: Record<string, string>, more: object = {}): LiveObject =>
  liveDeployment('api', { ...variables(all), ...more });
const dataOf = async (...items: LiveObject[]): Promise<string[]> =>
  (await readCaptured({ items })).data.map(({ id }) => id);

it('finds a StatefulSet, whose dump replaces its claim', async () => {
  const read = await readCaptured();
  expect(read.database_servers[0]).toMatchObject({ id: 'statefulset/db', administrator: 'shop', hosts: ['db'] });
  const uncovered = findUncovered(read, [{ kind: 'postgres', name: 'shop', server: 'statefulset/db' }], []);
  expect(uncovered.map(({ id }) => id)).toEqual([
    'database:cluster.postgresql.cnpg.io/ledger/ledger',
    'volume:uploads',
  ]);
});

it("compares a client's password with the server's, under any name of its Service", async () => {
  const stored = await new CheckedSystem().snapshot(await sampleKubernetesReading());
  const { reading } = await readWith(
    client({ DATABASE_URL: 'postgres://shop:stale@db-0.db.shop.svc.cluster.local/shop' }),
  );
  const databases = [
    { into: { kind: 'postgres', name: 'shop', server: 'statefulset/db' } as const, hashes: new Map() },
  ];
  const findings = await judgePasswords({ ...stored, ...reading.deployment }, reading, databases);
  expect(findings.filter(({ outcome }) => outcome === 'fail').map(({ text }) => text)).toEqual([
    expect.stringContaining('DATABASE_URL of deployment/api does not fit'),
  ]);
});

it("does not take a Secret in a server's data directory for its data", async () => {
  const volumeMounts = [{ name: 'login', mountPath: '/var/lib/postgresql' }];
  const volumes = [{ name: 'login', secret: { secretName: 'login' } }];
  const reports = liveDeployment('reports', { volumeMounts }, { volumes });
  expect(await dataOf(liveSecret('login', { '.pgpass': 'made-up' }), reports)).toEqual([]);
});

describe('outside the cluster', () => {
  it("does not propose MySQL's own database if the settings name none", async () => {
    expect(await dataOf(client({ MYSQL_HOST: 'sql.example.com' }))).toEqual(['database:sql.example.com/postgres']);
  });

  it.each([
    [{ DATABASE_URL: 'postgresql://app:pw@pg.example.com:6543/orders?sslmode=require' }, {}],
    [{ DSN: "host=pg.example.com dbname=orders user=app password='p w'" }, {}],
    [{ PGHOST: 'pg.example.com', PGDATABASE: 'orders' }, {}],
    [{ DB_HOST: 'pg.example.com', DB_PORT: '5432', DB_NAME: 'orders' }, {}],
    [{ DB_HOST: 'pg.example.com', DB_NAME: 'orders' }, { command: ['sh', '-c', 'pg_isready && serve'] }],
    [{ H: 'pg.example.com', URL: 'jdbc:postgresql://$(H)/orders' }, {}],
  ])('finds it in %j', async (all, more) =>
    expect(await dataOf(client(all, more))).toEqual(['database:pg.example.com/orders']),
  );

  it('finds it in a mounted Secret, and behind a Service without a selector', async () => {
    const mounted = liveDeployment(
      'api',
      { volumeMounts: [{ name: 'conf', mountPath: '/conf' }] },
      { volumes: [{ name: 'conf', secret: { secretName: 'conf' } }] },
    );
    const text = '# url: mysql://example/old\nurl: mysql://app:pw@my.example.com/orders\n';
    expect(await dataOf(mounted, liveSecret('conf', { 'app.yaml': text }))).toEqual(['database:my.example.com/orders']);
    const { database_servers: servers } = await readWith(client({ URL: 'postgres://app:pw@archive.shop/old' }));
    expect(servers.at(-1)).toMatchObject({ id: '192.0.2.50', placement: 'outside', hosts: ['archive.shop'] });
  });

  it('writes a verifier for each account apart from the superuser, and no hash that would pass for evidence', async () => {
    const all = {
      URL: 'postgres://app:p%27w%20x@pg.example.com/orders',
      ADMIN_URL: 'postgres://postgres:root@pg.example.com/postgres',
    };
    const { values, database_servers: servers } = await readCaptured({ items: [client(all)] });
    const { sql = '', hashes } = values.database_accounts['pg.example.com'] ?? {};
    expect(servers).toMatchObject([{ accounts: ['app'], databases: [{ name: 'orders', owner: 'app' }] }]);
    expect(await POSTGRES_LOGINS.fits(/SCRAM[^']+/u.exec(sql)?.[0] ?? '', 'app', "p'w x")).toBe(true);
    expect(hashes).toEqual({});
  });

  it.each([
    { DB_HOST: 'data.example.com' },
    { DATABASE_URL: 'postgres://app:12/secret-part@pg.example.com/orders' },
    { DATABASE_URL: 'postgres://app:pw@127.0.0.1/orders' },
    { MONGO_URL: 'mongodb+srv://app:secret-part@mongo.example.com/orders' },
  ])('does not guess for %j', async (all) => {
    const { gaps, data } = await readCaptured({ items: [client(all)] });
    expect([gaps, data]).toEqual([[expect.stringMatching(/^backups unknown: \w+ of deployment\/api/u)], []]);
    expect(gaps.join()).not.toContain('secret-part');
  });

  it('leaves a MongoDB in the namespace to the backup of its claim', async () => {
    const service = liveObject('Service', 'mongo', { spec: { selector: { app: 'mongo' } } });
    const items = [
      client({ MONGO_URL: 'mongodb://mongo:27017/a' }),
      service,
      liveDeployment('mongo', { image: 'mongo:7' }),
    ];
    expect((await readCaptured({ items })).gaps).toEqual([]);
  });
});

describe("an operator's database", () => {
  const labels = { application: 'spilo', 'cluster-name': 'pg' };

  it.each([
    ['Cluster postgresql.cnpg.io/v1', { bootstrap: { initdb: { database: 'orders' } } }],
    ['postgresql acid.zalan.do/v1', { databases: { orders: 'app' } }],
    ['PostgresCluster postgres-operator.crunchydata.com/v1beta1', { users: [{ databases: ['orders'] }] }],
    ['PerconaXtraDBCluster pxc.percona.com/v1', {}],
    ['MariaDB k8s.mariadb.com/v1alpha1', { database: 'orders' }],
    ['Postgres unknown.example.com/v1', {}],
  ])('of the kind %s needs a backup, and brings no server or claim of its own', async (type, spec) => {
    const cluster = liveObject(type, 'pg', { spec });
    const made = type.includes('zalan') ? { labels } : ownedBy(cluster);
    const template = podTemplate('pg', {
      image: 'postgres:16',
      volumeMounts: [{ name: 'data', mountPath: '/pgdata' }],
    });
    const volumeClaimTemplates = [{ metadata: { name: 'data' } }];
    const items = [
      cluster,
      liveObject('PersistentVolumeClaim', 'data-pg-0'),
      liveObject('Service', 'pg-rw', {}, made),
      liveObject('StatefulSet apps/v1', 'pg', { spec: { template, volumeClaimTemplates } }, made),
      liveSecret('pg-app', { password: 'made-by-the-operator' }, made),
      client({ DB_HOST: 'pg-rw', DB_NAME: 'orders' }),
    ];
    const { ids, runtime, data, database_servers: servers, gaps } = await readCaptured({ items });
    const id = runtime.operator_databases[0]?.id ?? '';
    expect(ids.toSorted()).toEqual([id, 'deployment/api', 'namespace/shop', 'secret/pg-app'].sort());
    expect([data.map((one) => one.id), gaps]).toEqual([[`database:${id}/orders`], []]);
    expect(servers).toMatchObject([{ id, placement: 'operator', hosts: ['pg-rw'] }]);
  });

  it('without SQL is restored from its claim if it is Redis, and is otherwise left to its operator', async () => {
    const read = (image: string) => {
      const owner = liveObject('Store unknown.example.com/v1', 'kv');
      const template = podTemplate('kv', { image, volumeMounts: [{ name: 'data', mountPath: '/data' }] });
      const spec = { template, volumeClaimTemplates: [{ metadata: { name: 'data' } }] };
      const server = liveObject('StatefulSet apps/v1', 'kv', { spec }, ownedBy(owner));
      return readCaptured({ items: [owner, server, liveObject('PersistentVolumeClaim', 'data-kv-0')] });
    };
    const id = 'store.unknown.example.com/kv';
    const redis = await read('redis:7');
    const mongo = await read('mongo:7');
    expect(redis.runtime).toMatchObject({ operator_databases: [], operator_claims: [{ id, claim: 'data-kv-0' }] });
    expect(redis.data.map((one) => one.id)).toEqual(['volume:data-kv-0']);
    expect([mongo.runtime.operator_databases[0]?.id, mongo.runtime.operator_claims]).toEqual([id, undefined]);
  });

  it('is not covered by the backup of another database with the same name', async () => {
    const cluster = CAPTURED.items.filter(({ kind }) => kind === 'Cluster');
    const read = await readCaptured({ items: [...cluster, client({ URL: 'postgres://pg.example.com/ledger' })] });
    const target = { kind: 'postgres', name: 'ledger' } as const;
    expect(findUncovered(read, [target], [])).toHaveLength(2);
    expect(findUncovered(read, [target, target], [])).toEqual([]);
    expect(findUncovered(read, [target], ['database:pg.example.com/ledger'])).toEqual([]);
  });
});
