/** The shop as a Helm release in the namespace `shop`. Its chart is on a Git host, and its images in a private registry. */
import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { type Bucket, startBucket } from '../bucket.ts';
import { archiveToBucket, type DatabaseHost, pgbackrest, startDatabaseHost } from '../database-host.ts';
import type { HostLab } from '../host-lab.ts';
import type { Host } from '../host.ts';
import type { Cluster } from '../kubernetes/cluster.ts';
import { MAIL_PORT } from '../mail-sink.ts';
import { type Registry, startRegistry } from '../registry.ts';
import type { Streams } from '../shell.ts';
import { ATTACHMENT, copyProject, issueCertificate, openBrowser, UNTIL_UP } from './project.ts';
import { SHOP } from './shop.ts';

export const NAMESPACE = 'shop';
export const REGISTRY_LOGIN = { user: 'deploy', password: 'made-up-registry-password-2Hw' };
/** On the page `/notices`, which the subchart serves. */
export const NOTICE = 'We ship on weekdays.';

export interface OutsideDatabase {
  host: DatabaseHost;
  bucket: Bucket;
}

export interface HelmShop {
  registry: Registry;
  /** Runs kubectl in the namespace. */
  kubectl(args: readonly string[], streams?: Streams): Promise<string>;
  /** Runs a script in the chart's folder on the Git host, commits the result and deploys it. */
  changeChart(script: string): Promise<void>;
  /** Running pods keep the old key until they restart. */
  setMasterKey(key: string): Promise<void>;
  renewCertificate(days: number): Promise<void>;
  /** Stores an order, with `SHOP.card` encrypted by the running pod. */
  order(item: string): Promise<void>;
  /** Writes the claim's files to the folder, and either dumps the database there or makes a pgBackRest backup. */
  backUp(folder: string): Promise<void>;
  /** Destroys the cluster, the registry, the Git host and the database. Only the backups survive. */
  destroy(): Promise<void>;
}

/** Starts an empty database on its own host, with pgBackRest archiving to S3. */
export async function startOutsideDatabase(lab: HostLab): Promise<OutsideDatabase> {
  const [host, bucket] = await Promise.all([startDatabaseHost(lab), startBucket(lab)]);
  await host.sql(`CREATE ROLE shop LOGIN PASSWORD '${SHOP.databasePassword}';
    CREATE DATABASE shop OWNER shop ENCODING 'UTF8' TEMPLATE template0`);
  await archiveToBucket(lab, host, bucket);
  return { host, bucket };
}

function secret(name: string, type: string, stringData: Record<string, string>): object {
  return { apiVersion: 'v1', kind: 'Secret', metadata: { name, namespace: NAMESPACE }, type, stringData };
}

/** @param outside without it, PostgreSQL runs as a StatefulSet */
export async function installHelmShop(lab: HostLab, cluster: Cluster, outside?: OutsideDatabase): Promise<HelmShop> {
  const [registry, git] = await Promise.all([startPrivateRegistry(lab, outside === undefined), startGitHost(lab)]);
  const kubectl: HelmShop['kubectl'] = (args, streams) => cluster.kubectl(['-n', NAMESPACE, ...args], streams);
  const inWeb = (argv: readonly string[], streams?: Streams): Promise<string> =>
    kubectl(['exec', '--stdin', 'deployment/web', '--container=web', '--', ...argv], streams);
  const values = {
    global: { registry: registry.address },
    database: { host: outside?.host.address ?? '' },
    storageClass: cluster.storageClass,
    ingressClass: cluster.ingressClass,
    mail: { host: lab.address, port: MAIL_PORT },
  };
  const shop: HelmShop = {
    registry,
    kubectl,
    async changeChart(script) {
      const chart = join(lab.folder, 'shop.tgz');
      await git.run(`cd /srv/chart; ${script}; git add --all; git commit --message Deploy`);
      await git.run('git -C /srv/chart archive --prefix=shop/ --format=tgz HEAD', { outputFile: chart });
      const upgrade = ['upgrade', '--install', 'shop', chart, '-n', NAMESPACE, '--values=-'];
      await cluster.helm(upgrade, { input: JSON.stringify(values) });
      rmSync(chart);
      await kubectl(['rollout', 'status', 'deployment', '--timeout=300s']);
    },
    setMasterKey: (APP_KEY) =>
      cluster.apply(secret('shop-secrets', 'Opaque', { APP_KEY, DB_PASSWORD: SHOP.databasePassword })),
    renewCertificate(days) {
      const { chain, key } = issueCertificate(lab, SHOP.hostName, days);
      return cluster.apply(secret('shop-tls', 'kubernetes.io/tls', { 'tls.crt': chain, 'tls.key': key }));
    },
    order: async (item) => void (await inWeb(['shop', 'order', item, SHOP.card])),
    async backUp(folder) {
      mkdirSync(folder, { recursive: true });
      const time = new Date().toISOString().replace(/:|\.\d+/gu, '');
      await inWeb(['tar', '-C', '/app/uploads', '-cz', '.'], { outputFile: join(folder, `shop-files-${time}.tar.gz`) });
      const dump = ['exec', 'db-0', '--', 'pg_dump', '-U', 'shop', '-Fc', 'shop'];
      if (outside === undefined) await kubectl(dump, { outputFile: join(folder, `shop-db-${time}.dump`) });
      else await pgbackrest(outside.host, 'backup --type=full');
    },
    async destroy() {
      await Promise.all([cluster.host, registry.host, git, outside?.host].map(async (host) => host?.destroy()));
    },
  };
  const auths = { [registry.address]: { auth: btoa(`${REGISTRY_LOGIN.user}:${REGISTRY_LOGIN.password}`) } };
  await cluster.apply(
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: NAMESPACE } },
    secret('registry', 'kubernetes.io/dockerconfigjson', { '.dockerconfigjson': JSON.stringify({ auths }) }),
  );
  await Promise.all([shop.setMasterKey(SHOP.appKey), shop.renewCertificate(90)]);
  await shop.changeChart('git init --quiet');
  await shop.order('Storm lantern');
  // The text is an argument, because containerd closes stdin as soon as a command such as `cat >file` closes stdout.
  await inWeb(['sh', '-c', 'umask 077; printf %s "$0" >/app/uploads/invoice.txt', ATTACHMENT]);
  await openBrowser(lab, SHOP.hostName, cluster.host.address)('/health', ...UNTIL_UP);
  return shop;
}

async function startPrivateRegistry(lab: HostLab, hasPostgres: boolean): Promise<Registry> {
  const registry = await startRegistry(lab, { tls: true, login: REGISTRY_LOGIN });
  await registry.push('busybox');
  await registry.push('shop', `${registry.address}/shop/web:1.4.1`);
  if (hasPostgres) await registry.push('postgres');
  return registry;
}

async function startGitHost(lab: HostLab): Promise<Host> {
  const host = await lab.startHost({ name: 'git', packages: ['git'] });
  await host.write('/root/.gitconfig', '[user]\nname = Deploy\nemail = deploy@example.com\n');
  await copyProject(host, 'helm-shop', '/srv/chart');
  return host;
}
