/**
 * Manifests for the workloads that rehearsals deploy in the lab cluster: a PostgreSQL server and a headless
 * application.
 */
import { kubectl } from './cluster.ts';
import { BUSYBOX, POSTGRES } from './images.ts';
import type { LabPlace } from '../unit.ts';

export interface Workload {
  namespace: string;
  name: string;
  /** Extra pod labels. `app` is set to the workload's name. */
  labels?: Readonly<Record<string, string>>;
}

/** Returns a StatefulSet with a single server pod, `NAME-0`. `volumes` are host folders keyed by mount path. */
export function postgresSet(
  { namespace, name, labels = {} }: Workload,
  volumes: Readonly<Record<string, string>> = {},
): object {
  const mounts = Object.entries(volumes).map(([mountPath, path], index) => ({
    mount: { name: `v${index}`, mountPath },
    volume: { name: `v${index}`, hostPath: { path, type: 'Directory' } },
  }));
  return {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name, namespace },
    spec: {
      serviceName: name,
      selector: { matchLabels: { app: name } },
      template: {
        metadata: { labels: { app: name, ...labels } },
        spec: {
          terminationGracePeriodSeconds: 3,
          volumes: mounts.map(({ volume }) => volume),
          containers: [
            {
              name: 'postgresql',
              image: POSTGRES,
              imagePullPolicy: 'Never',
              volumeMounts: mounts.map(({ mount }) => mount),
              readinessProbe: {
                exec: { command: ['psql', '--username=postgres', '--command=select 1'] },
                periodSeconds: 1,
              },
            },
          ],
        },
      },
    },
  };
}

/** Returns a Deployment that idles until it is terminated. */
export function application({ namespace, name, labels = {} }: Workload, replicas = 1): object {
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name, namespace },
    spec: {
      replicas,
      selector: { matchLabels: { app: name } },
      template: {
        metadata: { labels: { app: name, ...labels } },
        spec: { terminationGracePeriodSeconds: 1, containers: [{ name, image: BUSYBOX, imagePullPolicy: 'Never' }] },
      },
    },
  };
}

export function namespaceOf(name: string): object {
  return { apiVersion: 'v1', kind: 'Namespace', metadata: { name } };
}

/** Runs a client in the pod. The statements are passed on stdin to keep them off the command line. */
export function sqlInPod(
  place: LabPlace,
  pod: { namespace: string; name: string },
  statements: string,
  database = 'postgres',
): string {
  return kubectl(
    place,
    [
      '--namespace',
      pod.namespace,
      'exec',
      '--stdin',
      pod.name,
      '--',
      'psql',
      '--no-psqlrc',
      '--quiet',
      '--no-align',
      '--tuples-only',
      '--username=postgres',
      `--dbname=${database}`,
      '--set=ON_ERROR_STOP=1',
    ],
    statements,
  ).trim();
}
