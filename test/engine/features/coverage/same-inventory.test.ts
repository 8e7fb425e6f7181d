/** `cover` and `system add` must agree about the same deployment. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import {
  liveDeployment,
  liveObject,
  liveSecret,
  readCaptured,
} from '../../platforms/kubernetes/read/captured-namespace.ts';
import type { Deployment } from '../../../../electron/contract/snapshot.ts';
import { judgeLoss } from '../../../../electron/engine/features/coverage/judge-loss.ts';
import { readDeployment } from '../../../../electron/engine/features/coverage/read-deployment.ts';
import { readLocalProject } from '../../../../electron/engine/platforms/compose/read/read-local-project.ts';
import { proposeExclusions } from '../../../../electron/engine/snapshots/inventory/disposable.ts';
import { runbookText, writeSystem } from '../../../support/system-folder.ts';

const folder = mkdtempSync(join(tmpdir(), 'same-inventory-'));
afterAll(() => rmSync(folder, { recursive: true }));

async function coverOf(name: string, text: string) {
  writeFileSync(join(folder, name), text);
  const assets = [...(await readDeployment([join(folder, name)], {})).assets.values()];
  const volumes = assets.filter(({ kind }) => kind === 'volume');
  return {
    databases: assets.flatMap((asset) => (asset.kind === 'database' ? asset.name : [])).sort(),
    volumes: Object.fromEntries(
      volumes.map((volume) => {
        const content = judgeLoss(volume, assets) === 'time' ? 'disposable' : (volume.dataOf ?? 'data');
        return [volume.name, content];
      }),
    ),
  };
}

function proposalOf(deployment: Deployment) {
  const excluded = proposeExclusions(deployment);
  const nameOf = (workload: string): string => workload.replace(/^deployment\//u, '');
  const volumes = deployment.data.filter(({ kind }) => kind !== 'database');
  return {
    databases: deployment.database_servers.map(({ id }) => nameOf(id)).sort(),
    volumes: Object.fromEntries(
      volumes.map(({ id, name, files_of: server }) => {
        const content = server === null ? 'data' : `database:${nameOf(server)}`;
        return [name, id in excluded ? 'disposable' : content];
      }),
    ),
  };
}

const COMPOSE = `services:
  fix-permissions: { image: 'mariadb:11', command: 'chown -R 999 /var/lib/mysql', volumes: ['billing:/var/lib/mysql'] }
  billing: { image: 'mariadb:11', volumes: ['billing:/var/lib/mysql', 'run:/run/mysqld'] }
  orders: { image: 'postgres:17', environment: { PGDATA: /store/17 }, volumes: ['orders:/store'] }
  events: { image: 'mongo:8', volumes: ['events:/data/db'] }
  sessions: { image: 'valkey/valkey:8', volumes: ['sessions:/data'] }
  nightly: { image: 'postgres:17', command: 'pg_dump -h orders -f /out/a.sql', volumes: ['dumps:/out'] }
  web:
    image: tickets:3
    ports: ['80:80']
    volumes: ['cache:/app/cache', 'tmp:/app/attachments', '/srv/scans:/app/scans', '/app/exports']
`;

it('finds the same databases, data and caches in a Compose file', async () => {
  const expected = {
    databases: ['billing', 'events', 'orders', 'sessions'],
    volumes: {
      billing: 'database:billing',
      orders: 'database:orders',
      events: 'database:events',
      sessions: 'database:sessions',
      run: 'disposable',
      dumps: 'disposable',
      cache: 'disposable',
      tmp: 'data',
      '/srv/scans': 'data',
      'web/app/exports': 'data',
    },
  };
  expect(await coverOf('compose.yaml', COMPOSE)).toEqual(expected);
  const copy = { file: join(folder, 'compose.yaml'), folder: '/srv/tickets' };
  const { deployment } = await readLocalProject(copy, { compose: 'tickets', on: 'server' }, async () => []);
  expect(proposalOf(deployment)).toEqual(expected);
});

it("assigns the backups of a system file's MongoDB and Redis targets to their services", async () => {
  const project = join(folder, 'tickets');
  const places = {
    project: { compose: project },
    events: { container: 'events', on: 'project' },
    sessions: { container: 'sessions', on: 'project' },
    audit: { mongodb: 'mongodb://localhost', database: '*', on: 'events' },
    logins: { redis: 6379, on: 'sessions' },
  };
  const backups = { audit: { at: '/backups/audit.archive' }, logins: { at: '/backups/dump.rdb' } };
  const steps = Object.keys(backups).map((id) => ({
    id,
    kind: 'restore',
    backup: id,
    on: id,
    point_of_no_return: true,
  }));
  writeSystem(project, { places, backups }, { 'shop-restore': runbookText('shop-restore', steps) });
  writeFileSync(join(project, 'compose.yaml'), COMPOSE);
  expect((await readDeployment([project], {})).statements).toEqual({
    'database:events': { backup: 'shop-restore/backup-audit' },
    'database:sessions': { backup: 'shop-restore/backup-logins' },
  });
});

function withClaim(name: string, image: string, claim: string, mountPath: string) {
  const volumes = [{ name: 'own', persistentVolumeClaim: { claimName: claim } }];
  const containers = [{ name, image, volumeMounts: [{ name: 'own', mountPath }] }];
  return [
    liveObject('Deployment apps/v1', name, { spec: { template: { spec: { containers, volumes } } } }),
    liveObject('PersistentVolumeClaim', claim, { spec: {} }),
  ];
}

const manifestOf = (items: object[]): string => JSON.stringify({ apiVersion: 'v1', kind: 'List', items });

it('finds the same in manifests as in the namespace that runs them', async () => {
  const items = [
    ...withClaim('orders', 'postgres:17', 'orders', '/var/lib/postgresql/data'),
    ...withClaim('pg-backup', 'example/copier', 'dumps', '/var/lib/postgresql'),
    ...withClaim('web', 'tickets:3', 'cache', '/app/cache'),
    ...withClaim('api', 'tickets:3', 'scans', '/app/scans'),
  ];
  const expected = {
    databases: ['orders'],
    volumes: { orders: 'database:orders', dumps: 'disposable', cache: 'disposable', scans: 'data' },
  };
  expect(await coverOf('all.json', manifestOf(items))).toEqual(expected);
  const { reading } = await readCaptured({ items });
  expect(proposalOf(reading.deployment)).toEqual(expected);
});

it('follows a Secret to a database outside the cluster, but not to a placeholder', async () => {
  const urls = { ORDERS: 'postgres://app:pw@pg.example.net/orders', DB_HOST: 'CHANGE_ME' };
  const items = [liveSecret('urls', urls), liveDeployment('api', { envFrom: [{ secretRef: { name: 'urls' } }] })];
  expect((await coverOf('outside.json', manifestOf(items))).databases).toEqual(['api/ORDERS']);
});

it('lists the pods that a custom resource has at any depth', async () => {
  const pod = { containers: [{ name: 'search' }], volumes: [{ name: 'index', nfs: { path: '/index' } }] };
  const search = liveObject('Search example.com/v1', 'main', { spec: { nodes: [{ pod }] } });
  expect((await coverOf('custom.json', manifestOf([search]))).volumes).toEqual({ 'main/index': 'data' });
});

it("assigns a dump of MongoDB's initial database to its service", async () => {
  const compose = join(folder, 'mongo.yaml');
  const crontab = join(folder, 'crontab');
  const service = "{ image: 'mongo:8', container_name: events, environment: { MONGO_INITDB_DATABASE: audit } }";
  writeFileSync(compose, `services:\n  events: ${service}\n`);
  writeFileSync(crontab, '0 2 * * * docker exec events mongodump --db audit --archive > /backups/audit.archive\n');
  expect((await readDeployment([compose, crontab], {})).jobs).toMatchObject([
    { source: { database: 'database:events' } },
  ]);
});

it.each(['/run-mariadb-dump.sh', '/mysqldump-all.sh'])(
  'does not take a service that runs %s for a server',
  async (script) => {
    const text = `services:\n  nightly: { image: 'mariadb:11', command: ${script}, volumes: ['db:/var/lib/mysql'] }\n`;
    expect((await coverOf('script.yaml', text)).databases).toEqual([]);
  },
);
