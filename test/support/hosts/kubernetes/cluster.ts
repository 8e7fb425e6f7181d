/** A one-node Kubernetes cluster on its own host, with DNS, storage and an ingress controller. */
import { readFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { z } from 'zod';
import { installKubernetes, KUBERNETES_PROGRAMS } from '../../kubernetes-programs.ts';
import { buildOnce, contentsOf, supportFile } from '../cache.ts';
import type { HostLab } from '../host-lab.ts';
import type { Host } from '../host.ts';
import { imageArchive } from '../images.ts';
import type { Registry } from '../registry.ts';
import { condaProgram } from '../roots.ts';
import { retried, runProgram, type Streams } from '../shell.ts';
import { addContext, kubeconfigOf } from './kubeconfig.ts';

export interface ClusterOptions {
  /** The name of the context in the laptop's kubeconfig. Its user is an administrator. */
  context: string;
  /** The default storage class. Its claims bind when a pod uses them. */
  storageClass?: string;
  /** Starts Traefik on the node's ports 80 and 443. */
  ingressClass?: string;
}

export interface Cluster extends ClusterOptions {
  host: Host;
  /** The laptop's environment, with kubectl, Helm and the kubeconfig. It is the same for all clusters of a lab. */
  env: { HOME: string; PATH: string; KUBECONFIG: string };
  kubectl(args: readonly string[], streams?: Streams): Promise<string>;
  helm(args: readonly string[], streams?: Streams): Promise<string>;
  apply(...objects: object[]): Promise<void>;
  /**
   * Lets the node pull from a registry. One with TLS needs this only to be a mirror.
   * @param mirrorOf registries whose images the node pulls from this one instead
   */
  useRegistry(registry: Registry, mirrorOf?: readonly string[]): Promise<void>;
  /** Adds a context that logs in as an existing service account. */
  addContext(name: string, account: { namespace: string; name: string }): Promise<void>;
}

const PACKAGES = [
  'containerd',
  'runc',
  'iptables',
  'ipset',
  'containernetworking-plugins',
  'etcd-server',
  'inotify-tools',
  'jq',
];
const ADMIN = '/etc/kubernetes/super-admin.conf';
const AdminConfig = z.object({
  clusters: z.tuple([z.object({ cluster: z.looseObject({}) })]),
  users: z.tuple([z.object({ user: z.looseObject({}) })]),
});
const COPY_PROGRAMS = `mkdir -p usr/local/bin usr/local/share; cp "$0" usr/local/share/pause.tar
cp "$1"/* usr/local/bin; chmod 755 usr/local/bin/*; programs=$2; shift 2
cp -Ll "$programs"/kube* "$@" usr/local/bin || cp -Ln "$programs"/kube* "$@" usr/local/bin`;

async function buildNodeFiles(): Promise<string> {
  await installKubernetes();
  const scripts = supportFile('kubernetes', 'node');
  const [pause, ...addOns] = await Promise.all([
    imageArchive('pause'),
    condaProgram('coredns'),
    condaProgram('traefik'),
  ]);
  const inputs = [COPY_PROGRAMS, contentsOf(scripts), pause, KUBERNETES_PROGRAMS, ...addOns];
  return buildOnce('kubernetes', inputs, ['sh', '-ec', COPY_PROGRAMS, pause, scripts, KUBERNETES_PROGRAMS, ...addOns]);
}

export async function startCluster(lab: HostLab, options: ClusterOptions): Promise<Cluster> {
  const { context } = options;
  const host = await lab.startHost({ name: `${context}-node`, packages: PACKAGES, overlay: await buildNodeFiles() });
  await host.write('/etc/ssl/certs/example-ca.pem', readFileSync(lab.authority));
  await host.run(`start-kubernetes ${host.address}`);
  const admin = AdminConfig.parse(
    JSON.parse(await host.run(`kubectl --kubeconfig ${ADMIN} config view --raw -o json`)),
  );
  const [{ cluster: server }] = admin.clusters;
  addContext(lab, context, { cluster: server, user: admin.users[0].user });
  const PATH = `${KUBERNETES_PROGRAMS}${delimiter}${process.env['PATH'] ?? ''}`;
  const env = { ...lab.env, PATH, KUBECONFIG: kubeconfigOf(lab) };
  const run = (program: string, args: readonly string[], streams?: Streams): Promise<string> => {
    const variables = Object.entries(env).map(([name, value]) => `${name}=${value}`);
    return runProgram(['env', '-i', ...variables, join(KUBERNETES_PROGRAMS, program), ...args], streams);
  };
  const cluster: Cluster = {
    ...options,
    host,
    env,
    kubectl: (args, streams) => run('kubectl', [`--context=${context}`, ...args], streams),
    helm: (args, streams) => run('helm', [`--kube-context=${context}`, ...args], streams),
    async apply(...items) {
      const input = JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
      await cluster.kubectl(['apply', '--validate=false', '--filename=-'], { input });
    },
    async useRegistry({ address, url }, mirrorOf = []) {
      for (const name of [address, ...mirrorOf])
        await host.write(`/etc/containerd/certs.d/${name}/hosts.toml`, `server = "${url}"\n[host."${url}"]\n`);
    },
    async addContext(name, account) {
      const token = await cluster.kubectl(['create', 'token', account.name, '-n', account.namespace, '--duration=24h']);
      addContext(lab, name, { cluster: server, user: { token: token.trim() } });
    },
  };
  await startAddOns(cluster);
  return cluster;
}

/** Without this, the cluster accepts a NetworkPolicy and ignores it, as one with Flannel does. */
export async function enforceNetworkPolicy({ host }: Cluster): Promise<void> {
  await host.startDaemon('network-policy', 'network-policy-stand-in watch');
  await host.run(retried('iptables -S INPUT | grep egress'));
}

async function startAddOns(cluster: Cluster): Promise<void> {
  const { host, storageClass = 'standard', ingressClass } = cluster;
  const storage = {
    apiVersion: 'storage.k8s.io/v1',
    kind: 'StorageClass',
    metadata: { name: storageClass, annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' } },
    provisioner: 'kubernetes.io/host-path',
    volumeBindingMode: 'WaitForFirstConsumer',
  };
  const ingress = {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'IngressClass',
    metadata: { name: ingressClass },
    spec: { controller: 'traefik.io/ingress-controller' },
  };
  await cluster.apply(storage, ...(ingressClass === undefined ? [] : [ingress]));
  if (ingressClass === undefined) return;
  const flags = [
    '--entrypoints.web.address=:80',
    '--entrypoints.websecure.address=:443',
    '--entrypoints.websecure.http.tls',
    '--global.checknewversion=false',
    `--providers.kubernetesingress.ingressendpoint.ip=${host.address}`,
  ];
  await host.startDaemon('traefik', `env KUBECONFIG=${ADMIN} traefik ${flags.join(' ')}`);
}
