import { describe, expect, it } from 'vitest';
import { needsOf } from '../../../../../electron/contract/links.ts';
import { withDumpedDatabases } from '../../../../../electron/engine/features/add-system/dumped-databases.ts';
import { withUsedDatabases } from '../../../../../electron/engine/features/add-system/used-databases.ts';
import {
  candidateOf,
  itemsOfNamespace,
} from '../../../../../electron/engine/platforms/kubernetes/read/judge-namespaces.ts';
import type { LiveObject } from '../../../../../electron/engine/platforms/kubernetes/read/kubectl.ts';
import {
  judgeDefaultCertificate,
  whyWithoutTls,
} from '../../../../../electron/engine/snapshots/checks/judge-proxied-tls.ts';
import { type LinkedSystem, linkSystems } from '../../../../../electron/engine/snapshots/links/link-systems.ts';
import { liveDeployment, liveObject, liveSecret, podTemplate, readCaptured, variables } from './captured-namespace.ts';
import { CheckedSystem } from '../../../../support/checked-system.ts';
import { sampleKubernetesReading } from '../../../../support/kubernetes-snapshots.ts';
import { listUnverifiedDatabases } from '../../../../../electron/engine/features/status/judge-dependencies.ts';
import { makeServerCertificate } from '../../../../../electron/engine/base/secrets/certificates.ts';

const services = new Set(['postgres.db', 'cache.db']);
const read = (kubernetes: string, items: LiveObject[], exclude = {}) =>
  readCaptured({ items, services }, { kubernetes, exclude });
const client = (all: Record<string, string>): LiveObject => liveDeployment('web', variables(all));
const service = (name: string): LiveObject => liveObject('Service', name, { spec: { selector: { app: name } } });
const mounting = (files: Record<string, string>): LiveObject[] => [
  liveSecret('conf', files),
  liveDeployment(
    'web',
    { volumeMounts: [{ name: 'conf', mountPath: '/conf' }] },
    { volumes: [{ name: 'conf', secret: { secretName: 'conf' } }] },
  ),
];
const GITEA = mounting({ database: 'DB_TYPE=postgres\nHOST=postgres.db.svc.cluster.local:5432\nNAME=gitea' });
const POSTGRES = [liveDeployment('postgres', { image: 'postgres:15' }), service('postgres')];

describe('settings in a mounted file', () => {
  it.each([
    ['database', 'DB_TYPE=postgres\nHOST=sql.example.com:5439\nNAME=app'],
    ['app.ini', '[mailer]\nHOST = mail.example.com\n[database]\nDB_TYPE = mysql\nHOST = sql.example.com\nNAME = app'],
    ['.env', 'export DB_HOST="sql.example.com"\r\nDB_PORT=5432\r\nDB_NAME=app\r\n'],
    [
      'db.yml',
      'test:\n  adapter: mysql2\n  host: ci\nproduction:\n  adapter: mysql2\n  host: sql.example.com\n  database: app',
    ],
    ['a.json', JSON.stringify({ db: { host: 'sql.example.com', port: 5432, name: 'app' } }, null, 2)],
    ['appsettings.json', JSON.stringify({ ConnectionStrings: { App: 'Host=sql.example.com;Database=app' } }, null, 2)],
    ['ConnectionStrings__App', 'Host=sql.example.com;Database=app\n'],
    ['config.php', "  'dbtype' => 'pgsql',\n  'dbhost' => 'sql.example.com',\n  'dbname' => 'app',"],
  ])('name a database in %s', async (name, text) => {
    const { data } = await read('git', mounting({ [name]: text }));
    expect(data.map(({ id }) => id)).toEqual(['database:sql.example.com/app']);
  });

  it.each(['DB_TYPE=sqlite3\nHOST=db:3306', 'HOST=localhost', 'HOST=$DB', ';HOST=db:5432'])(
    'name none in %j',
    async (database) => expect(await read('git', mounting({ database }))).toMatchObject({ data: [], gaps: [] }),
  );
});

describe('an outside database', () => {
  const host = 'shop.abc.eu-west-1.rds.amazonaws.com';

  it.each<Record<string, string>>([
    { DATABASE_HOST: host, PGUSER: 'app' },
    { DATABASE_HOST: host, PGUSER: 'web', PGDATABASE: 'app' },
    { GHOST_DATABASE_HOST: host, GHOST_DATABASE_PORT_NUMBER: '3306', GHOST_DATABASE_NAME: 'app' },
    { ConnectionStrings__App: `Host=${host};Port=5432;Database=app;Username=web;Password=made-up` },
    { ConnectionStrings__App: `Server=${host};Port=3306;Database=app;Uid=web;Pwd=made-up` },
    { RDS_HOSTNAME: host, RDS_PORT: '5432', RDS_DB_NAME: 'app' },
    { DB_ADDR: `${host}:5432`, DB_DATABASE: 'app', READER: host.replace('abc', 'cluster-ro-abc') },
  ])('is recognised from %j', async (all) => {
    expect(await read('git', [client(all)])).toMatchObject({ data: [{ id: `database:${host}/app` }], gaps: [] });
  });

  it.each<Record<string, string>>([
    { STORE: host, PORT: '5432' },
    { DATABASE_HOST: host, PGHOST: 'sql.example.com', PGUSER: 'app' },
  ])('leaves Backups unchecked if only %j names it', async (all) => {
    expect((await read('git', [client(all)])).gaps).toEqual([expect.stringContaining('backups unknown')]);
  });
});

it('takes the engine of a connection string from its server, and otherwise does not guess', async () => {
  const inside = await read('git', [...POSTGRES, client({ CONN: 'Server=postgres;Database=app' })]);
  expect(inside).toMatchObject({ data: [{ id: 'database:deployment/postgres/app' }], gaps: [] });
  const outside = await read('git', [client({ CONN: 'Server=sql.example.com;Database=app' })]);
  expect(outside).toMatchObject({ data: [], gaps: [] });
});

describe('another namespace', () => {
  const alias = liveObject('Service', 'sql', {
    spec: { type: 'ExternalName', externalName: 'postgres.db.svc.cluster.local.' },
  });
  const pooler = [liveDeployment('sql', variables({ DB_HOST: 'postgres.db' })), service('sql')];

  it.each([
    ['a file', GITEA],
    ['a short name', [client({ URL: 'postgres://app:pw@postgres.db/gitea' })]],
    ["a pod's name", [client({ DB_HOST: 'postgres-0.postgres.db.svc', DB_NAME: 'gitea' })]],
    ['an alias', [alias, client({ URL: 'postgres://sql/gitea' })]],
    ['a pooler', [...pooler, client({ URL: 'postgres://sql/gitea' })]],
  ])('has the database behind %s, which is then no outside server', async (_, items) => {
    const git = await read('git', items);
    expect(git).toMatchObject({ data: [], database_servers: [], gaps: [] });
    expect(needsOf(git)).toMatchObject([{ kind: 'database', name: 'postgres.db', databases: ['gitea'] }]);
    expect(needsOf(await read('git', items, { 'database:postgres.db': 'unused' }))).toEqual([]);
  });

  it('is only needed for a Service that exists', async () => {
    const unused = client({
      A: '/data/postgres.db',
      B: 'https://kubernetes.default.svc',
      C: 'gone.db.svc',
      D: 'postgres.db.example.com',
    });
    const git = await read('git', [unused, liveSecret('queue', { url: 'redis://:pw@cache.db:6379' })]);
    expect(needsOf(git)).toMatchObject([{ kind: 'service', name: 'cache.db', settings: ['secret/queue'] }]);
  });

  it("fails the client's backups until a system of the same cluster has that database", async () => {
    const git = { system: 'git', deployment: (await read('git', GITEA)).reading.deployment };
    const { reading, runtime } = await read('db', POSTGRES);
    const scan = { reading, source: { settings: { kubernetes: 'db', on: 'cluster' }, definition: {}, baseDir: '/' } };
    const link = (db: Omit<LinkedSystem, 'system'>) => linkSystems([git, { ...db, system: 'db' }]).get('git');
    const failure = (text: string) => [
      { prerequisite: 'backups', outcome: 'fail', text: expect.stringContaining(text) },
    ];
    expect(link(reading)?.unmet).toMatchObject(failure('does not restore gitea'));

    const { deployment } = withUsedDatabases(scan, [git]).reading;
    expect(link({ deployment })).toMatchObject({ depends_on: ['db'], unmet: [] });
    expect(link({ deployment, excluded: ['database:deployment/postgres/gitea'] })?.unmet).toMatchObject(
      failure('excludes'),
    );
    const prerequisites = { backups: { state: 'failed', summary: 'No backup covers it.' } } as const;
    const unprotected = { system: 'db', verdict: 'not-ready', because: '', prerequisites } as const;
    expect(listUnverifiedDatabases(link({ deployment })?.covered ?? [], [unprotected])).toHaveLength(1);
    // Of two namespaces that use each other's databases, one is judged before the other.
    expect(listUnverifiedDatabases(link({ deployment })?.covered ?? [], [])).toMatchObject([{ outcome: 'unknown' }]);
    const staging = { ...deployment, runtime: { ...runtime, cluster_id: 'staging' } };
    expect(link({ deployment: staging })?.unmet).toMatchObject(failure('Add the namespace db'));

    const databases = ['billing', 'gitea'].map((name) => ({
      name,
      part: '',
      kind: 'postgres' as const,
      tables: ['a'],
    }));
    const dumped = withDumpedDatabases(withUsedDatabases(scan, [git]), [{ databases }]);
    expect(dumped.reading.deployment.data.map(({ name }) => name)).toEqual(['billing', 'gitea']);
  });

  it("fails the client's backups if it excludes the claim of a server whose databases are unknown", async () => {
    const git = await read('git', [client({ MARIADB_HOST: 'mariadb.db.svc' })]);
    const mariadb = liveDeployment(
      'mariadb',
      { image: 'mariadb:11', volumeMounts: [{ name: 'data', mountPath: '/var/lib/mysql' }] },
      { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] },
    );
    const db = await read('db', [mariadb, service('mariadb'), liveObject('PersistentVolumeClaim', 'data')]);
    const unmet = (...excluded: string[]) =>
      linkSystems([
        { system: 'git', deployment: git.reading.deployment },
        { system: 'db', deployment: db.reading.deployment, excluded },
      ]).get('git')?.unmet;
    expect([unmet(), unmet('volume:data')]).toMatchObject([[], [{ outcome: 'fail' }]]);
  });

  it('does not judge the client of an excluded replica set by the PostgreSQL beside it', async () => {
    const git = await read('git', [client({ URL: 'mongodb://mongo.db.svc' })]);
    const template = podTemplate(
      'mongo',
      { image: 'mongo:7', volumeMounts: [{ name: 'data', mountPath: '/data/db' }] },
      { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] },
    );
    const mongo = liveObject('StatefulSet apps/v1', 'mongo', { spec: { replicas: 3, template } });
    const db = await read('db', [...POSTGRES, mongo, service('mongo'), liveObject('PersistentVolumeClaim', 'data')]);
    const links = linkSystems([
      { system: 'git', deployment: git.reading.deployment },
      { system: 'db', deployment: db.reading.deployment, excluded: ['volume:data'] },
    ]);
    expect(links.get('git')?.unmet).toMatchObject([{ outcome: 'unknown' }]);
  });

  it('comes first if it serves the ingress class, and needs no certificate of its own', async () => {
    const ingress = liveObject('Ingress networking.k8s.io/v1', 'web', { spec: { ingressClassName: 'edge' } });
    const git = { system: 'git', deployment: (await read('git', [client({}), ingress])).reading.deployment };
    const { reading, runtime } = await read('edge', [liveDeployment('edge', { ports: [{ hostPort: 443 }] })]);
    const cluster_wide = {
      objects: [],
      provides: ['ingressclass/edge'],
      references: [],
      controllers: [],
      resources: [],
    };
    const edge = { system: 'edge', deployment: { ...reading.deployment, runtime: { ...runtime, cluster_wide } } };
    expect(linkSystems([git, edge]).get('git')?.depends_on).toEqual(['edge']);
    expect(linkSystems([git]).get('git')?.unmet).toEqual([]);
    const db = (await read('db', POSTGRES)).reading;
    const needsTls = [git, reading, edge, db].map(({ deployment }) => whyWithoutTls(deployment) === null);
    expect(needsTls).toEqual([true, true, false, false]);
  });
});

it("accepts the controller's default certificate only for the names that it has", async () => {
  const now = Date.now();
  const snapshot = await new CheckedSystem().snapshot(await sampleKubernetesReading());
  const { certificate, ca } = await makeServerCertificate({ names: ['*.example.com'], addresses: [], days: 90, now });
  const stored = { path: '/tls.crt', chain: certificate + ca, key_path: '/tls.key', key_matches: true, in_data: null };
  const controller = { ...snapshot, certificates: [stored] };
  const request = { snapshot, targets: [], now };
  expect(await judgeDefaultCertificate(request, [], [controller])).toHaveLength(1);
  expect(await judgeDefaultCertificate(request, ['other.example.org'], [controller])).toBeNull();
});

describe('the inventory', () => {
  it("separates a user's objects in kube-system from those of Kubernetes", async () => {
    const own = [liveDeployment('coredns', {}), service('kube-dns'), liveObject('ServiceAccount', 'job-controller')];
    const system = { name: 'kube-system', objects: own, isComplete: true };
    expect(itemsOfNamespace(system, [])).toMatchObject([{ is_os: true }]);
    const objects = [...own, liveDeployment('sealed-secrets', {})];
    const items = itemsOfNamespace({ ...system, objects }, []);
    expect(items).toMatchObject([{ id: 'object:kube-system/deployment/sealed-secrets', is_os: false }]);
    expect(itemsOfNamespace({ ...system, objects: [], isComplete: false }, items)).toEqual(items);
    const { ids } = await read('kube-system', [...objects, liveSecret('sealing-key', { key: 'made-up' })]);
    expect(ids).toEqual(['namespace/kube-system', 'deployment/sealed-secrets', 'secret/sealing-key']);
  });

  it("reports the claim and the settings of k3s's Traefik", () => {
    const ofRelease = { annotations: { 'meta.helm.sh/release-name': 'traefik' } };
    const template = podTemplate('traefik', { image: 'rancher/mirrored-library-traefik:3.5.1' });
    const objects = [
      liveObject('Deployment apps/v1', 'traefik', { spec: { template } }, ofRelease),
      liveObject('PersistentVolumeClaim', 'traefik', {}, ofRelease),
      liveObject('HelmChartConfig helm.cattle.io/v1', 'traefik'),
    ];
    expect(itemsOfNamespace({ name: 'kube-system', objects, isComplete: true }, [])).toMatchObject([
      { id: 'object:kube-system/persistentvolumeclaim/traefik', is_os: false },
      { id: 'object:kube-system/helmchartconfig.helm.cattle.io/traefik', is_os: false },
    ]);
  });

  it('offers a namespace without workloads, but does not let a system lose them unnoticed', async () => {
    const objects = [liveObject('PersistentVolumeClaim', 'archive')];
    expect(candidateOf({ name: 'old', objects, isComplete: true })?.settings).toMatchObject({
      without_workloads: true,
    });
    expect((await readCaptured({ items: objects }, { without_workloads: true })).data).toHaveLength(1);
    await expect(read('old', objects)).rejects.toMatchObject({ reason: 'nothing-deployed' });
  });
});
