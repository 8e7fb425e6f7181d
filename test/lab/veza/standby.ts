/**
 * Deploys Veza with a standby: the primary is a StatefulSet pod whose disk survives container restarts, and a second
 * pod streams from it. The kit has the manifests for this standby, which must not be applied after a failover, and
 * those for the next standby.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '../daemon.ts';
import { applyObjects, kubectl } from '../kubernetes/cluster.ts';
import { POSTGRES } from '../kubernetes/images.ts';
import { sqlInPod } from '../kubernetes/pods.ts';
import { giveToLab } from '../lab-account.ts';
import type { RehearsalPlace } from '../rehearsal.ts';
import { NAMESPACE, service } from './repository.ts';
import { healthy, makeVezaKit, SCHEMA, USERS, type Veza } from './veza.ts';

const PRIMARY = 'postgres-0';
export const STANDBY = 'postgres-standby';
export const DEAD_NODE = 'stand-in-for-a-dead-node';
const NEXT_STANDBY = 'postgres-standby-next';
const STANDBY_SERVICE = 'postgres-standby-service';

/** Creates the kit and then the workloads. Resolves once the standby has every user and the backend is healthy. */
export async function startVezaPair(place: RehearsalPlace): Promise<Veza> {
  const veza = makeVezaKit(place);
  const apply = (path: string): string => kubectl(place, ['apply', '--filename', join(veza.kit, 'repo', 'k8s', path)]);
  apply('namespace.yaml');
  kubectl(place, [
    '--namespace',
    NAMESPACE,
    'create',
    'secret',
    'generic',
    'veza-secrets',
    `--from-file=database-url=${join(veza.kit, 'database-url')}`,
    '--from-literal=other=keep-me',
  ]);
  applyObjects(place, [primary(veza), service('postgres-service', 'postgres', 5432), config()]);
  await ready(place, PRIMARY);
  sqlInPod(place, { namespace: NAMESPACE, name: PRIMARY }, `CREATE ROLE veza_user LOGIN PASSWORD '${veza.password}'`);
  sqlInPod(place, { namespace: NAMESPACE, name: PRIMARY }, 'CREATE DATABASE veza_db OWNER veza_user');
  sqlInPod(place, { namespace: NAMESPACE, name: PRIMARY }, `SET ROLE veza_user; ${SCHEMA}`, 'veza_db');
  writeKit(veza);
  apply(STANDBY);
  await ready(place, STANDBY);
  await until('the standby has every user', () => countUsers(place) === String(USERS), 20_000);
  apply('backend-api/');
  await until('the backend is well', healthy, 60_000);
  return veza;
}

function writeKit(veza: Veza): void {
  for (const [name, items] of [
    [STANDBY, [standby(STANDBY, 'postgres-service'), service(STANDBY_SERVICE, STANDBY, 5432)]],
    [NEXT_STANDBY, [standby(NEXT_STANDBY, STANDBY_SERVICE)]],
  ] as const) {
    const folder = join(veza.kit, 'repo', 'k8s', name);
    mkdirSync(folder);
    writeFileSync(join(folder, 'standby.yaml'), JSON.stringify({ apiVersion: 'v1', kind: 'List', items }, null, 2));
  }
  writeFileSync(
    join(veza.kit, 'database-url-standby'),
    `postgresql://veza_user:${veza.password}@${STANDBY_SERVICE}:5432/veza_db`,
    { mode: 0o600 },
  );
  giveToLab(veza.kit);
}

async function ready(place: RehearsalPlace, pod: string): Promise<void> {
  await until(
    `${pod} is there`,
    () => kubectl(place, ['--namespace', NAMESPACE, 'get', 'pod', pod, '--output=name']) !== '',
    30_000,
  );
  kubectl(place, ['--namespace', NAMESPACE, 'wait', '--for=condition=Ready', `pod/${pod}`, '--timeout=90s']);
}

/** Counts the users on the standby, whether or not it has been promoted. */
export function countUsers(place: RehearsalPlace): string {
  return sqlInPod(place, { namespace: NAMESPACE, name: STANDBY }, 'SELECT count(*) FROM users', 'veza_db');
}

/**
 * Deletes the primary's control file and stops the server, which then crash-loops. Returns the time (RFC 3339, UTC).
 */
export async function breakPrimary(place: RehearsalPlace): Promise<string> {
  kubectl(place, [
    '--namespace',
    NAMESPACE,
    'exec',
    PRIMARY,
    '--',
    'sh',
    '-c',
    'rm data/global/pg_control; pg_ctl -D data -m immediate stop >/dev/null 2>&1 & exit 0',
  ]);
  const outageAt = new Date().toISOString();
  await until('the backend has noticed', async () => !(await healthy()), 30_000);
  return outageAt;
}

/** Moves the primary's pod to a node without a kubelet, so its termination is never confirmed. */
export async function losePrimaryNode(place: RehearsalPlace): Promise<void> {
  const inNamespace = (...words: string[]): string => kubectl(place, ['--namespace', NAMESPACE, ...words]);
  applyObjects(place, [
    { apiVersion: 'v1', kind: 'Node', metadata: { name: DEAD_NODE }, spec: { unschedulable: true } },
  ]);
  const spec = { template: { spec: { nodeName: DEAD_NODE } } };
  inNamespace('patch', 'statefulset/postgres', `--patch=${JSON.stringify({ spec })}`);
  inNamespace('delete', 'pod', PRIMARY, '--ignore-not-found', '--wait=false');
  const node = (): string => inNamespace('get', 'pod', PRIMARY, '--output=jsonpath={.spec.nodeName}');
  await until('the primary is on the dead node', () => node() === DEAD_NODE, 60_000);
}

const READY = { exec: { command: ['psql', '--username=postgres', '--command=select 1'] }, periodSeconds: 1 };
const SERVE =
  'exec postgres -D data -c listen_addresses=\'*\' -c unix_socket_directories=/var/run/postgresql -c wal_keep_size=64MB -c hot_standby=on -c primary_conninfo="$FOLLOWS"';

function container(script: string, env: object[] = []): object {
  return {
    name: 'postgresql',
    image: POSTGRES,
    imagePullPolicy: 'Never',
    workingDir: '/var/lib/postgresql',
    command: ['/bin/sh', '-c', script],
    env,
    volumeMounts: [{ name: 'disk', mountPath: '/var/lib/postgresql' }],
    readinessProbe: READY,
  };
}

/** Replication requires the superuser's password, which here is the same as the application's. */
function primary({ password }: Veza): object {
  const script = `if ! [ -f data/PG_VERSION ]; then
  initdb -D data -U postgres -A trust -E UTF8 --locale=C.UTF-8 >/dev/null
  printf '%s\\n' 'host all all all scram-sha-256' 'host replication postgres all scram-sha-256' >> data/pg_hba.conf
  echo "ALTER ROLE postgres PASSWORD '$PGPASSWORD'" | postgres --single -D data postgres >/dev/null
fi
${SERVE}`;
  const env = [
    { name: 'PGPASSWORD', value: password },
    { name: 'FOLLOWS', value: '' },
  ];
  const spec = {
    terminationGracePeriodSeconds: 3,
    volumes: [{ name: 'disk', emptyDir: {} }],
    containers: [container(script, env)],
  };
  return {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name: 'postgres', namespace: NAMESPACE },
    spec: {
      serviceName: 'postgres',
      selector: { matchLabels: { app: 'postgres' } },
      template: { metadata: { labels: { app: 'postgres' } }, spec },
    },
  };
}

/** The pod takes a base backup from the server behind the service at startup, and then streams from it. */
function standby(name: string, follows: string): object {
  const script = `[ -f data/PG_VERSION ] || until pg_basebackup -d "$FOLLOWS" -D data -R -X stream -c fast; do rm -rf data; sleep 1; done
${SERVE}`;
  const url = { name: 'URL', valueFrom: { secretKeyRef: { name: 'veza-secrets', key: 'database-url' } } };
  const before = `export PGPASSWORD=$(echo "$URL" | sed 's|.*://[^:]*:||; s|@.*||')\n`;
  const env = [url, { name: 'FOLLOWS', value: `host=${follows} user=postgres` }];
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, namespace: NAMESPACE, labels: { app: name } },
    spec: {
      terminationGracePeriodSeconds: 3,
      volumes: [{ name: 'disk', emptyDir: {} }],
      containers: [container(`${before}${script}`, env)],
    },
  };
}

function config(): object {
  return {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: 'veza-config', namespace: NAMESPACE },
    data: { POSTGRES_HOST: 'postgres-service' },
  };
}
