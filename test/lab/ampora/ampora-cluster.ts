/**
 * Prepares a fresh cluster for a live run, with a cert-manager stand-in and an overlay whose pod gets its database
 * settings only from ampora-secrets.
 */
import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { startDaemon, stopDaemon } from '../daemon.ts';
import { applyObjects, deleteNamespace, kubeconfigOf, kubectl } from '../kubernetes/cluster.ts';
import { BACKEND } from '../kubernetes/images.ts';
import { namespaceOf } from '../kubernetes/pods.ts';
import { giveToLab } from '../lab-account.ts';
import type { RehearsalPlace } from '../rehearsal.ts';
import { HOSTNAME } from './ampora-site.ts';

export const NAMESPACE = 'ampora';
export const OVERLAY = 'lab';
const NAME = 'ampora-web';
const CERTIFICATES = 'certificates.cert-manager.io';

/**
 * Once the restore has started, a background script switches the current context to an address that is not a cluster.
 * @returns the run's kubeconfig
 */
export function prepareCluster(place: RehearsalPlace, dataFolder: string, noCluster: string): string {
  applyObjects(place, [namespaceOf(NAMESPACE), CERTIFICATE_DEFINITION]);
  const kubeconfig = join(place.folder, 'kubeconfig');
  copyFileSync(kubeconfigOf(place, 'admin'), kubeconfig);
  giveToLab(kubeconfig);
  startDaemon({
    folder: place.folder,
    name: 'cluster-events',
    account: 'lab',
    env: { KUBECONFIG: kubeconfig, HOME: join(place.folder, 'home') },
    argv: ['sh', '-ec', EVENTS, 'sh', dataFolder, noCluster, JSON.stringify(CERTIFICATE)],
  });
  return kubeconfig;
}

/** As with cert-manager, the certificate is only issued after the Ingress exists. */
const EVENTS = `until [ -d "$1" ]; do sleep 0.2; done
kubectl config set-cluster other --server="$2"
kubectl config set-context other --cluster=other
kubectl config use-context other
until kubectl --context=lab --namespace=${NAMESPACE} get ingress/${NAME}; do sleep 2; done
echo "$3" | kubectl --context=lab --namespace=${NAMESPACE} create --filename=-`;

export async function clearCluster(place: RehearsalPlace): Promise<void> {
  await stopDaemon(place.folder, 'cluster-events');
  deleteNamespace(place, NAMESPACE);
  kubectl(place, ['delete', 'customresourcedefinition', CERTIFICATES, '--ignore-not-found']);
}

export function writeOverlay(kit: string): void {
  const folder = join(kit, 'deploy', 'kustomize', 'overlays', OVERLAY);
  mkdirSync(folder);
  const files = {
    'kustomization.yaml': { namespace: NAMESPACE, resources: ['deployment.yaml', 'ingress.yaml'] },
    'deployment.yaml': DEPLOYMENT,
    'ingress.yaml': {
      apiVersion: 'networking.k8s.io/v1',
      kind: 'Ingress',
      metadata: { name: NAME },
      spec: { rules: [{ host: HOSTNAME }], tls: [{ hosts: [HOSTNAME], secretName: 'ampora-tls' }] },
    },
  };
  for (const [name, object] of Object.entries(files)) writeFileSync(join(folder, name), JSON.stringify(object));
}

const FROM_SECRET = {
  PGHOST: 'database-host',
  PGPORT: 'database-port',
  PGPASSWORD: 'database-password',
  MASTER_KEY: 'master-key',
};
const CONTAINER = {
  name: 'web',
  image: BACKEND,
  imagePullPolicy: 'Never',
  command: [
    'psql',
    `user=ampora application_name=${NAME}`,
    '--output=/tmp/tenants',
    '-Atc',
    'SELECT count(*) FROM tenants',
    '-c',
    'SELECT pg_sleep(3600)',
  ],
  env: Object.entries(FROM_SECRET).map(([name, key]) => ({
    name,
    valueFrom: { secretKeyRef: { name: 'ampora-secrets', key } },
  })),
  readinessProbe: { exec: { command: ['test', '-s', '/tmp/tenants'] }, periodSeconds: 1, timeoutSeconds: 10 },
};
const DEPLOYMENT = {
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: NAME },
  spec: {
    selector: { matchLabels: { app: NAME } },
    template: {
      metadata: { labels: { app: NAME } },
      // The restored server only listens on loopback.
      spec: { hostNetwork: true, terminationGracePeriodSeconds: 1, containers: [CONTAINER] },
    },
  },
};

const CERTIFICATE = {
  apiVersion: 'cert-manager.io/v1',
  kind: 'Certificate',
  metadata: { name: 'ampora-tls' },
  status: { conditions: [{ type: 'Ready', status: 'True' }] },
};
const CERTIFICATE_DEFINITION = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: CERTIFICATES },
  spec: {
    group: 'cert-manager.io',
    scope: 'Namespaced',
    names: { plural: 'certificates', kind: 'Certificate' },
    versions: [
      {
        name: 'v1',
        served: true,
        storage: true,
        schema: { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } },
      },
    ],
  },
};
