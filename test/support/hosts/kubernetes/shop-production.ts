/** The Helm shop with pgBackRest in S3, and a laptop that has added it with the read-only role. */
import { manifestOfRole } from '../../../../electron/engine/platforms/kubernetes/read/read-only-role.ts';
import { READER } from '../../../../electron/engine/platforms/kubernetes/read/select-objects.ts';
import { BUCKET_KEYS } from '../bucket.ts';
import { PGBACKREST } from '../database-host.ts';
import type { HostLab } from '../host-lab.ts';
import { type Laptop, laptopFor } from '../laptop.ts';
import {
  type HelmShop,
  installHelmShop,
  NAMESPACE,
  type OutsideDatabase,
  startOutsideDatabase,
} from '../projects/helm-shop.ts';
import { type Cluster, startCluster } from './cluster.ts';

export interface ShopProduction {
  cluster: Cluster;
  database: OutsideDatabase;
  shop: HelmShop;
  laptop: Laptop;
  /** What `system add` printed. */
  output: string;
}

export async function startShopProduction(
  lab: HostLab,
  prepare?: (shop: HelmShop) => Promise<void>,
): Promise<ShopProduction> {
  const [cluster, database] = await Promise.all([
    startCluster(lab, { context: 'prod', storageClass: 'fast-ssd', ingressClass: 'public' }),
    startOutsideDatabase(lab),
  ]);
  const shop = await installHelmShop(lab, cluster, database);
  await prepare?.(shop);
  await cluster.kubectl(['apply', '--filename=-'], { input: manifestOfRole(NAMESPACE) });
  await cluster.addContext('prod-reader', { namespace: NAMESPACE, name: READER });
  const laptop = laptopFor(lab, 'shop', { ...cluster.env, ...BUCKET_KEYS, BACKUP_PASSPHRASE: PGBACKREST.passphrase });
  await shop.backUp(laptop.nas);
  const { stdout, stderr } = await laptop.add(
    { url: `kubernetes://prod-reader/${NAMESPACE}` },
    '--backups',
    PGBACKREST.url,
    '--endpoint',
    database.bucket.endpoint,
    '--ca',
    lab.authority,
    '--passphrase-env',
    'BACKUP_PASSPHRASE',
    '--backup-for',
    `uploads=${laptop.nas}`,
    '--no-rehearse',
  );
  return { cluster, database, shop, laptop, output: stdout + stderr };
}
