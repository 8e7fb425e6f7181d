import { expect, it } from 'vitest';
import { createNeed, NO_LINKS, type Need } from '../../../electron/contract/links.ts';
import type { Deployment } from '../../../electron/contract/snapshot.ts';
import { linkSystems, type LinkedSystem } from '../../../electron/engine/snapshots/links/link-systems.ts';
import { findProxySnapshots } from '../../../electron/engine/snapshots/links/stored-links.ts';
import { compareSnapshots, supersedes } from '../../../electron/engine/snapshots/store/changes.ts';
import { CheckedSystem, hoursAgo } from '../../support/checked-system.ts';
import { sampleReading, storeSnapshot } from '../../support/snapshots.ts';
import { mountsUsedBy } from '../../../electron/engine/snapshots/sources/network-mounts.ts';
import { listRequirements } from '../../../electron/engine/features/status/requirements.ts';

const reading = await sampleReading();

function systemOf(system: string, needs: Need[] = [], address = '192.0.2.10'): LinkedSystem {
  const { host, workloads } = reading.deployment;
  const ports = [{ address: '', port: 5433, inner_port: 5432, protocol: 'tcp' as const }];
  const deployment: Deployment = {
    ...reading.deployment,
    host: host && { ...host, address, ip_addresses: [address] },
    workloads: workloads.map((workload) => ({ ...workload, ports })),
    data: [
      {
        id: 'database:db/orders',
        kind: 'database',
        name: 'orders',
        path: null,
        workloads: [],
        owner: null,
        size: null,
        files_of: null,
      },
    ],
    links: { ...NO_LINKS, needs, containers: [system] },
  };
  return { system, deployment };
}

const needOf = (kind: Need['kind'], name: string, more: Partial<Need> = {}): Need =>
  createNeed({ kind, name, at: { container: name, project: '', service: '' }, found_by: 'route', ...more });
const linksOfShop = (...systems: LinkedSystem[]) => linkSystems(systems).get('shop');

it('is only served by the proxy of its own server, which cannot be excluded', () => {
  const shop = {
    ...systemOf('shop', [needOf('proxy', 'edge', { files: ['/etc/nginx/conf.d/shop.conf'] })]),
    excluded: ['proxy:edge'],
  };
  expect(linksOfShop(shop, systemOf('edge'))).toMatchObject({ depends_on: ['edge'], unmet: [] });
  expect(linksOfShop(shop, systemOf('edge', [], '192.0.2.99'))?.unmet).toMatchObject([
    { outcome: 'fail', text: expect.stringContaining('/etc/nginx/conf.d/shop.conf') },
  ]);
});

it('has its database on another host covered once that is a system', () => {
  const at = { host: 'db.example.org', port: 5433, addresses: ['192.0.2.20'] };
  const shop = systemOf('shop', [needOf('database', at.host, { at, databases: ['orders'] })]);
  const store = systemOf('store', [], '192.0.2.20');
  expect(linksOfShop(shop)?.unmet).toMatchObject([{ outcome: 'unknown', next_server: at.host }]);
  expect(linksOfShop(shop, store)).toMatchObject({ depends_on: ['store'], unmet: [] });
  expect(linksOfShop(shop, { ...store, excluded: ['database:db/orders'] })?.unmet).toMatchObject([{ outcome: 'fail' }]);
});

it('needs a health check through a proxy whose routes are unknown', () => {
  const shop = systemOf('shop', [needOf('proxy', 'edge', { found_by: 'port', ports: [443] })]);
  const unmetWith = (healthUrl: string) => linksOfShop({ ...shop, healthUrl }, systemOf('edge'))?.unmet;
  expect(unmetWith('http://localhost:8000/')).toMatchObject([{ outcome: 'unknown' }]);
  expect(unmetWith('https://shop.example.org/')).toEqual([]);
});

it('comes after its proxy if each needs the other', () => {
  const linked = linkSystems([
    systemOf('edge', [needOf('service', 'shop')]),
    systemOf('shop', [needOf('proxy', 'edge')]),
  ]);
  expect([...linked.values()].map(({ depends_on }) => depends_on)).toEqual([[], ['edge']]);
});

it('keeps its proxy after a move, until that is seen to have stayed behind', async () => {
  const { store } = new CheckedSystem();
  const take = ({ system, deployment }: LinkedSystem, hours: number) =>
    storeSnapshot(store.dataDir, { ...reading, deployment }, { system, now: hoursAgo(hours) });
  const needs = [needOf('proxy', 'edge')];
  await take(systemOf('edge'), 4);
  const old = await take(systemOf('shop', needs), 3);
  const moved = await take(systemOf('shop', needs, '192.0.2.11'), 2);
  expect(findProxySnapshots(store, moved)).toHaveLength(1);
  await take(systemOf('edge'), 1);
  expect(findProxySnapshots(store, moved)).toEqual([]);
  const released = { ...old, links: undefined };
  expect([compareSnapshots(released, old), supersedes(old, released)]).toEqual([[], true]);
});

it('requires the network storage that holds a mounted folder', async () => {
  const bind = { kind: 'bind', source: '/mnt/nas/scans', target: '/scans', is_read_only: true } as const;
  const workloads = reading.deployment.workloads.map((workload) => ({ ...workload, mounts: [bind] }));
  const all = ['/mnt/nas', '/mnt/na'].map((path) => ({ path, type: 'nfs4', source: 'nas:/office' }));
  const mounts = mountsUsedBy({ ...reading.deployment, workloads }, all);
  const snapshot = await new CheckedSystem().snapshot(
    await sampleReading({ deployment: { links: { ...NO_LINKS, mounts } } }),
  );
  expect(listRequirements(snapshot, undefined)).toContainEqual({
    label: 'Network storage',
    value: 'nas:/office (nfs4) at /mnt/nas',
  });
});
