/** Tests which host, addresses and names each system gets in a rehearsal, and on a new server. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { createNeed, NO_LINKS } from '../../../../electron/contract/links.ts';
import type { Snapshot } from '../../../../electron/contract/snapshot.ts';
import { planHosts, type SitedGuest } from '../../../../electron/engine/features/start-incident/rehearsal-hosts.ts';
import { mapMovedHost } from '../../../../electron/engine/rebuild/addresses.ts';
import { useCheapScryptStandIn } from '../../../support/scrypt.ts';
import { sampleReading, storeSnapshot } from '../../../support/snapshots.ts';
import {
  mapOtherHosts,
  chooseRehearsalAddresses,
} from '../../../../electron/engine/features/start-incident/moved-hosts.ts';

useCheapScryptStandIn();

let sample: Snapshot;
beforeAll(async () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'hosts-'));
  sample = await storeSnapshot(dataDir, await sampleReading());
  rmSync(dataDir, { recursive: true });
});

/** All servers were cloned from one image, with its name and host key. */
function on(...ip_addresses: string[]): Snapshot {
  return {
    ...sample,
    host: {
      address: `root@${ip_addresses[0]}`,
      name: 'debian',
      platform: '',
      os: '',
      host_keys: ['SHA256:a'],
      ip_addresses,
    },
  };
}

function guest(system: string, site: string, ...snapshots: Snapshot[]): SitedGuest {
  return { kind: 'host', runs: 'containers', system, site, snapshots, urls: [] };
}

it('gives each server one host, whatever it was added as', () => {
  const hosts = planHosts([
    guest('proxy', 'web.example.com', on('10.3.0.9'), on('10.3.0.7'), on('10.3.0.4')),
    guest('ledger', 'db.example.com', on('10.3.0.9')),
    guest('shop', '10.3.0.4', on('10.3.0.4')),
  ]);
  expect(hosts).toMatchObject([
    { guests: [{ system: 'proxy' }, { system: 'shop' }], addresses: ['10.3.0.4', '10.3.0.7'] },
    { guests: [{ system: 'ledger' }], addresses: ['10.3.0.9'] },
  ]);
});

it('resolves a name as production did', () => {
  const at = { host: 'primary.internal', port: 5432, addresses: ['10.8.0.9'] };
  const links = { ...NO_LINKS, needs: [createNeed({ kind: 'database', name: at.host, at, found_by: 'setting' })] };
  const [, database] = planHosts([
    guest('shop', 'web', { ...on('10.3.0.4'), links }),
    guest('ledger', 'db', on('10.3.0.9', '10.8.0.9')),
  ]);
  expect(database?.names[0]).toEqual({ name: 'primary.internal', address: '10.8.0.9' });
});

it('rehearses a site under free addresses nearby, and keeps one that two servers share', () => {
  const at = { host: 'nas.internal', port: 22, addresses: ['10.3.0.6'] };
  const links = { ...NO_LINKS, needs: [createNeed({ kind: 'service', name: at.host, at, found_by: 'setting' })] };
  const web = { ...on('10.3.0.4', '10.3.0.100'), links };
  const db = on('10.3.0.5', '10.3.0.100');
  const moves = chooseRehearsalAddresses([web, db]);
  expect(moves).toEqual({ '10.3.0.4': '10.3.0.7', '10.3.0.5': '10.3.0.3' });
  const [host] = planHosts([{ ...guest('shop', 'web', web), moves }]);
  expect(host?.addresses).toEqual(['10.3.0.7', '10.3.0.100']);
});

it('maps a private address to the private one of the new server', () => {
  const old = ['203.0.113.9', '10.3.0.9', '2001:db8::9'];
  expect(mapMovedHost(old, ['198.51.100.2', '10.5.0.2'], '198.51.100.2')).toEqual({
    '203.0.113.9': '198.51.100.2',
    '10.3.0.9': '10.5.0.2',
  });
  expect(mapMovedHost(['10.3.0.9'], [], '198.51.100.2')).toEqual({ '10.3.0.9': '198.51.100.2' });
});

it("does not replace a system's own gateway with the new address of another server", () => {
  const hosts = [
    { site: 'app', map: { '192.0.2.1': '192.0.2.11' } },
    { site: 'db', map: { '192.0.2.2': '192.0.2.12', '172.18.0.1': '192.0.2.12' } },
  ];
  expect(mapOtherHosts(hosts, 'app', ['192.0.2.1', '172.18.0.1'])).toEqual({ '192.0.2.2': '192.0.2.12' });
});
