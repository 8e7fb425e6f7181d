import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { createNeed, type Need, NO_LINKS } from '../../../electron/contract/links.ts';
import { rememberJumpHosts } from '../../../electron/engine/backups/sources/store-jump-hosts.ts';
import { listAdmittingHosts } from '../../../electron/engine/rebuild/admitting-hosts.ts';
import { SnapshotStore } from '../../../electron/engine/snapshots/store/store.ts';
import { sampleReading, storeSnapshot } from '../../support/snapshots.ts';

const needOf = (kind: Need['kind'], host: string, address: string): Need =>
  createNeed({ kind, name: host, at: { host, port: 5432, addresses: [address] }, found_by: 'connection' });

it('names the survivors that a moved server connects to, or is the jump host for', async () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'admitting-'));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  const stored = await storeSnapshot(dataDir, await sampleReading());
  const host = { ...(stored.host ?? expect.fail()), address: 'root@ops.test', ip_addresses: ['10.0.1.5'] };
  const needs = [needOf('database', 'db.test', '10.0.1.7'), needOf('database', 'rebuilt.test', '10.0.1.8')];
  const links = { ...NO_LINKS, needs, addresses: [needOf('service', 'api.example.com', '203.0.113.9')] };
  rememberJumpHosts(dataDir, 'nas.test', ['ops.test']);
  const addressOf = (name: string) => ({ destination: `root@${name}`, host: name, port: '' });
  const list = (target: string, replaced = 'ops.test'): string[] =>
    listAdmittingHosts({
      snapshot: { ...stored, host, links },
      store: new SnapshotStore(dataDir),
      system: { system: 'shop', places: {} },
      hosts: { old: addressOf(replaced), now: addressOf(target) },
      otherSystems: [],
      addresses: { '10.0.1.8': '10.0.1.18' },
      target,
    });
  expect(list('10.0.1.15')).toEqual([
    'If nas.test (backup store) admits clients by address, allow 10.0.1.15 in place of 10.0.1.5. Check its firewall and from= in authorized_keys',
    'If db.test (database) admits clients by address, allow 10.0.1.15 in place of 10.0.1.5. Check its firewall and its access rules',
  ]);
  expect(list('10.0.1.5')).toEqual([]);
  // An earlier recovery has moved the system since this snapshot.
  expect(list('10.0.1.25', '10.0.1.15').at(-1)).toContain('allow 10.0.1.25 in place of 10.0.1.15.');
  expect(list('10.0.1.15', '10.0.1.15')).toEqual([]);
});
