/** A Compose project with a database, a volume, a folder, a worker and a proxy. Its images contain nothing that runs. */
import type { DataItem, Deployment } from '../../../electron/contract/snapshot.ts';
import type { SystemFile } from '../../../electron/contract/system.ts';
import { rebuildFiles } from '../../support/rebuild-files.ts';
import { sampleImage, type SampleReading, sampleReading, sampleWorkload } from '../../support/snapshots.ts';

const item = (kind: DataItem['kind'], id: string, name: string): DataItem => ({
  id,
  kind,
  name,
  path: kind === 'folder' ? name : null,
  workloads: [],
  owner: { uid: 1000, gid: 1000, mode: 0o750 },
  size: 1_000_000,
  files_of: null,
});

export async function sampleShop(
  options: Parameters<typeof sampleReading>[0] & { engine?: 'postgres' | 'mariadb' } = {},
): Promise<SampleReading> {
  const { engine = 'postgres' } = options;
  const [db, web, proxy] = await Promise.all([
    sampleImage(`${engine}:15`),
    sampleImage('shop/web:latest'),
    sampleImage('nginx:1.22'),
  ]);
  const https = { address: '0.0.0.0', port: 443, protocol: 'tcp', inner_port: 443 } as const;
  const database = { name: 'shop', owner: 'shop', encoding: 'UTF8', collation: 'C.UTF-8', extensions: [] };
  return sampleReading({
    ...options,
    images: { db, web, proxy, ...options.images },
    deployment: {
      workloads: [
        sampleWorkload('db', db, { role: 'database' }),
        sampleWorkload('web', web),
        sampleWorkload('worker', web, { role: 'job' }),
        sampleWorkload('proxy', proxy, { role: 'proxy', ports: [https] }),
      ],
      data: [
        item('database', 'database:db/shop', 'shop'),
        item('volume', 'volume:uploads', 'uploads'),
        item('folder', 'folder:/srv/shop/media', '/srv/shop/media'),
      ],
      database_servers: [
        {
          id: 'db',
          engine,
          version: '15.4',
          administrator: engine === 'postgres' ? 'shop' : 'root',
          port: 5432,
          available_extensions: [],
          databases: [database],
          accounts: ['shop'],
        },
      ],
      ...options.deployment,
    },
  });
}

export const SHOP_SETTINGS = { compose: 'shop', on: 'server', paused: ['worker'] };

export function sampleShopFiles(
  deployment: Deployment,
  more: Partial<SystemFile> = {},
  restored = deployment.data,
): Record<string, string> {
  const restores = restored.map(({ id, kind }) => ({ backup: kind, item: id }));
  const fields = {
    system: 'shop',
    targets: { rto: '4h', rpo: '24h' },
    places: { server: { ssh: 'root@shop.example.com' } },
    backups: Object.fromEntries(restores.map(({ backup }) => [backup, { at: `/mnt/nas/shop/${backup}-*` }])),
    snapshot: SHOP_SETTINGS,
    works: { http: 'https://shop.example.com/products', contains: 'Teapot' },
    ...more,
  };
  return rebuildFiles(deployment, fields, restores);
}
