/** Tests how a client finds the servers of a rebuilt site. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { HealthRow } from '../../../electron/contract/health-results.ts';
import { NO_LINKS } from '../../../electron/contract/links.ts';
import type { Snapshot } from '../../../electron/contract/snapshot.ts';
import { NOTHING_MEASURED } from '../../../electron/engine/comparison/measurement.ts';
import { BaselineStore } from '../../../electron/engine/comparison/store.ts';
import { SharedWork } from '../../../electron/engine/features/start-incident/shared-work.ts';
import { chooseClientAddress } from '../../../electron/engine/health/client-address.ts';
import { planSiteNames } from '../../../electron/engine/health/site-names.ts';
import { SnapshotCatalog } from '../../../electron/engine/snapshots/store/catalog.ts';
import { sampleBaseline } from '../../support/baselines.ts';
import { useCheapScryptStandIn } from '../../support/scrypt.ts';
import { sampleReading, storeSnapshot } from '../../support/snapshots.ts';

useCheapScryptStandIn();

const dataDir = mkdtempSync(join(tmpdir(), 'site-names-'));
const MOVES = { '10.3.0.2': '10.9.0.2', '10.3.0.4': '10.9.0.4' };
let sample: Snapshot;

beforeAll(async () => {
  sample = await storeSnapshot(dataDir, await sampleReading());
  const unread = { accounts: null, packages: null, units: null, mounts: null, kernel: null, firewall: null, ssh: null };
  const zones = [{ zone: 'corp.example', names: [] }];
  const server = { ...unread, ports: null, interfaces: [], login: 'root', is_locked: false, zones };
  new BaselineStore(dataDir).save(
    sampleBaseline(1e12, { system: 'dns', measurement: { ...NOTHING_MEASURED, server } }),
  );
});

afterAll(() => rmSync(dataDir, { recursive: true }));

function server(system: string, login: string, address: string, resolver: string, dnsAddress?: string): Snapshot {
  const ports =
    dnsAddress === undefined ? [] : [{ address: dnsAddress, port: 53, inner_port: 53, protocol: 'udp' as const }];
  return {
    ...sample,
    system,
    certificates: [],
    workloads: sample.workloads.slice(0, 1).map((workload) => ({ ...workload, ports })),
    links: { ...NO_LINKS, resolver: { servers: [resolver], search: ['corp.example'] } },
    host: { address: `root@${login}`, name: system, platform: '', os: '', host_keys: [], ip_addresses: [address] },
  };
}

it("leaves the names of the site's zones to its rebuilt DNS server, so that an old record shows", () => {
  const web = server('web', 'www.public.example', '10.3.0.4', '10.3.0.2');
  const dns = server('dns', 'ns.corp.example', '10.3.0.2', '127.0.0.1', '0.0.0.0');
  const servers = [
    { snapshot: web, address: '10.9.0.4' },
    { snapshot: dns, address: '10.9.0.2' },
  ];
  expect(planSiteNames(servers, MOVES, dataDir)).toEqual({
    nameservers: ['10.9.0.2'],
    search: ['corp.example'],
    zones: ['corp.example'],
    pins: new Map([['www.public.example', '10.9.0.4']]),
  });
});

it('leads to the new server although a DNS server that survived still has the old address', () => {
  const web = server('web', 'www.corp.example', '10.3.0.4', '10.3.0.2');
  const dns = server('dns', 'ns.corp.example', '10.3.0.2', '127.0.0.1', '0.0.0.0');
  const servers = [
    { snapshot: web, address: '10.9.0.4' },
    { snapshot: dns, address: null },
  ];
  expect(planSiteNames(servers, { '10.3.0.4': '10.9.0.4' }, dataDir)).toMatchObject({
    nameservers: ['10.3.0.2'],
    pins: new Map([['www.corp.example', '10.9.0.4']]),
  });
});

it('does not ask a cache that only serves its own machine', () => {
  const web = server('web', 'www.corp.example', '10.3.0.4', '127.0.0.53', '127.0.0.53');
  expect(planSiteNames([{ snapshot: web, address: '10.9.0.4' }], MOVES, dataDir)).toMatchObject({
    nameservers: [],
    pins: new Map([['www.corp.example', '10.9.0.4']]),
  });
});

it("gives a sandbox's client the laptop's address, or a free one beside the hosts", () => {
  expect(chooseClientAddress(dataDir, ['web'], ['10.3.0.4', '10.3.0.254'])).toBe('10.3.0.253');
  new SnapshotCatalog(dataDir).recordProductionHealth('web', {
    at: '2026-11-01T02:00:00Z',
    client: '10.8.0.6',
    results: {},
  });
  expect(chooseClientAddress(dataDir, ['web'], ['10.3.0.4'])).toBe('10.8.0.6');
  expect(chooseClientAddress(dataDir, [], ['10.3.0.4'])).toBeUndefined();
});

it("runs a site's script once for all its systems, and again for a retry", async () => {
  const shared = new SharedWork<HealthRow[]>();
  let runs = 0;
  const work = (): Promise<HealthRow[]> => {
    runs += 1;
    return Promise.resolve([{ check: 'smoke', name: `run ${runs}`, origin: 'script', result: 'failed', detail: '' }]);
  };
  const names = async (...receivers: string[]) =>
    (await Promise.all(receivers.map((run) => shared.run('smoke', run, work)))).flat().map(({ name }) => name);
  expect(await names('dc', 'files', 'ops')).toEqual(['run 1', 'run 1', 'run 1']);
  expect(await names('files', 'dc')).toEqual(['run 2', 'run 2']);
});
