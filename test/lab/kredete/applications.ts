/** Deploys Kredete's applications in the lab cluster. Each keeps using the database address that it started with. */
import { randomBytes } from 'node:crypto';
import { applyObjects, deleteNamespace, kubectl } from '../kubernetes/cluster.ts';
import { BUSYBOX, POSTGRES } from '../kubernetes/images.ts';
import { namespaceOf } from '../kubernetes/pods.ts';
import { sqlOn, type PostgresServer } from '../postgres-server.ts';
import type { LabPlace } from '../unit.ts';
import { AWS_URL } from '../units/moto.ts';
import { ADDRESS_PARAMETER } from './aws-account.ts';

export const NAMESPACE = 'kredete';
/** The pods use their own database account and password, not the administrator's. */
export const ACCOUNT = 'kredete_app';
const IDLE = 'trap "exit 0" TERM; while :; do sleep 1; done';

interface Setting {
  /** Server on which the applications' account is created. */
  server: PostgresServer;
  /** DATABASE_HOST for credit origination, which is only ready while that database accepts writes. */
  host: string;
  /** Region whose Parameter Store the API platform reads, keyed by namespace. */
  regions: Readonly<Record<string, string>>;
}

export function deployApplications(place: LabPlace, { server, host, regions }: Setting): void {
  const password = randomBytes(12).toString('hex');
  sqlOn(server, `DROP ROLE IF EXISTS ${ACCOUNT}; CREATE ROLE ${ACCOUNT} LOGIN PASSWORD '${password}'`);
  for (const [namespace, region] of Object.entries(regions)) {
    deleteNamespace(place, namespace);
    applyObjects(place, [
      namespaceOf(namespace),
      {
        apiVersion: 'v1',
        kind: 'Secret',
        metadata: { name: 'database', namespace },
        stringData: { password },
      },
      deployment(namespace, 'credit-origination', creditOrigination(host, server.port)),
      deployment(namespace, 'api-platform', apiPlatform(region)),
    ]);
    kubectl(place, ['-n', namespace, 'wait', '--for=condition=Available', 'deployment/api-platform', '--timeout=120s']);
  }
}

export function inNamespace(place: LabPlace, ...words: string[]): string {
  return kubectl(place, ['--namespace', NAMESPACE, ...words]).trim();
}

/** Reports applications that are not running or that use a database other than the one at `host`. */
export function addressFaults(place: LabPlace, host: string, namespace = NAMESPACE): string[] {
  const ask = (...words: string[]): string => kubectl(place, ['--namespace', namespace, ...words]).trim();
  const living =
    '--output=go-template={{range .items}}{{if not .metadata.deletionTimestamp}}{{.metadata.name}} {{end}}{{end}}';
  return ['credit-origination', 'api-platform'].flatMap((name) => {
    const pods = ask('get', 'pods', `--selector=app=${name}`, living);
    if (pods === '') return [`${name} has no pod`];
    return pods.split(' ').flatMap((pod) => {
      const used = ask('exec', pod, '--', 'cat', '/tmp/address');
      return used === host ? [] : [`${name} looks for its database at ${used}`];
    });
  });
}

/** Uses the host network so that the pod can reach the servers on loopback. */
function deployment(namespace: string, name: string, container: object): object {
  const labels = { app: name, tier: 'api' };
  const containers = [{ name, imagePullPolicy: 'Never', ...container }];
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name, namespace, labels },
    spec: {
      replicas: 1,
      selector: { matchLabels: { app: name } },
      template: { metadata: { labels }, spec: { hostNetwork: true, terminationGracePeriodSeconds: 1, containers } },
    },
  };
}

function readyWhen(command: string): object {
  return { exec: { command: ['/bin/sh', '-c', command] }, periodSeconds: 2, timeoutSeconds: 5 };
}

function creditOrigination(host: string, port: number): object {
  return {
    image: POSTGRES,
    command: ['/bin/sh', '-c', `echo "$DATABASE_HOST" > /tmp/address; ${IDLE}`],
    env: [
      { name: 'DATABASE_HOST', value: host },
      { name: 'PGCONNECT_TIMEOUT', value: '3' },
      { name: 'PGUSER', value: ACCOUNT },
      { name: 'PGPASSWORD', valueFrom: { secretKeyRef: { name: 'database', key: 'password' } } },
    ],
    readinessProbe: readyWhen(
      `psql --no-psqlrc --no-password --host="$DATABASE_HOST" --port=${port} --dbname=kredete -At -c "SELECT 1 / (NOT pg_is_in_recovery())::int"`,
    ),
  };
}

/** Reads Parameter Store once at startup, and reports ready whether or not the address works. */
function apiPlatform(region: string): object {
  const headers = [
    'X-Amz-Target: AmazonSSM.GetParameter',
    'Content-Type: application/x-amz-json-1.1',
    `Authorization: AWS4-HMAC-SHA256 Credential=drill/20260101/${region}/ssm/aws4_request, SignedHeaders=host, Signature=0`,
  ].map((header) => `--header '${header}'`);
  const ask = `wget -q -O - ${headers.join(' ')} --post-data '{"Name":"${ADDRESS_PARAMETER}"}' ${AWS_URL}/`;
  return {
    image: BUSYBOX,
    command: ['/bin/sh', '-c', `${ask} | grep -o '"Value": *"[^"]*' | cut -d '"' -f 4 > /tmp/address; ${IDLE}`],
    readinessProbe: readyWhen('test -s /tmp/address'),
  };
}
