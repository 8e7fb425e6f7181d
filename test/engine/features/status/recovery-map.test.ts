/** No server exists here. The map is derived from the systems' files and from stored results. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { Finding } from '../../../../electron/contract/findings.ts';
import { Need } from '../../../../electron/contract/links.ts';
import { findNeighbour, ITEM_SIZE, layOutMap } from '../../../../electron/contract/map-layout.ts';
import {
  describeCost,
  groupByServer,
  listAffected,
  type MapItem,
  RecoveryMap,
} from '../../../../electron/contract/recovery-map.ts';
import { fillRunbook } from '../../../../electron/engine/features/status/filled-runbook.ts';
import { buildChain } from '../../../../electron/engine/features/status/map/chain.ts';
import { findLoops } from '../../../../electron/engine/features/status/map/loops.ts';
import { type CommandFolder, commandFolder } from '../../../support/command-folder.ts';
import { addSmallSystem } from '../../../support/small-systems.ts';
import { runbookText, systemText } from '../../../support/system-folder.ts';
import { parseRunbook } from '../../../../electron/engine/runbooks/format/parse.ts';

const Status = z.object({ map: RecoveryMap, findings: z.array(Finding) });

const placesOn = (host: string) => ({ server: { ssh: `root@${host}` }, site: { folder: '/srv/site', on: 'server' } });

function openLaptop(): CommandFolder {
  const cli = commandFolder();
  onTestFinished(cli.remove);
  return cli;
}

const readStatus = async (cli: CommandFolder) => Status.parse(JSON.parse((await cli.run('status', '--json')).stdout));

it('has no green link without a test, and knows what a loss would stop', async () => {
  const cli = openLaptop();
  await addSmallSystem(cli, 'db', {
    places: placesOn('db.invalid'),
    backups: { pages: { at: 'sftp://nas.invalid/db' } },
  });
  await addSmallSystem(cli, 'shop', { places: placesOn('app.invalid'), depends_on: ['db'] });
  await addSmallSystem(cli, 'wiki', {
    places: placesOn('app.invalid'),
    backups: { pages: { at: 'sftp://nas.invalid/wiki', or_at: 's3://offsite' } },
  });
  const { map, findings } = await readStatus(cli);
  expect(map.links.map(({ state }) => state)).not.toContain('ok');
  expect(
    listAffected(map, 'store:nas.invalid')
      .map(({ name }) => name)
      .toSorted(),
  ).toEqual(['Db', 'Shop']);
  const offsite = map.items.find(({ id }) => id === 'store:s3://offsite') ?? expect.fail();
  expect(describeCost(map, offsite)).toBe('No other system depends on it alone.');
  expect(findings.map(({ code }) => code)).not.toContain('loop');
  expect((await cli.run('status')).stdout).toMatch(
    /If everything is lost\n[^]*nas\.invalid +No evidence +Not fully tested +Db, Wiki/u,
  );

  await cli.run('ready', 'shop');
  const tested = (await readStatus(cli)).map.links.filter(({ state }) => state === 'ok');
  expect(tested).toMatchObject([{ from: 'store:this laptop', to: 'system:shop', at: expect.any(String) }]);
});

it('finds two servers that keep each other’s backups', async () => {
  const cli = openLaptop();
  await addSmallSystem(cli, 'db', {
    places: placesOn('db.invalid'),
    backups: { pages: { at: 'sftp://root@app.invalid/db' } },
  });
  await addSmallSystem(cli, 'shop', {
    places: placesOn('app.invalid'),
    backups: { pages: { at: 'sftp://root@db.invalid/shop' } },
  });
  const { map, findings } = await readStatus(cli);
  expect(
    findings
      .filter(({ code }) => code === 'loop')
      .flatMap(({ systems }) => systems)
      .toSorted(),
  ).toEqual(['db', 'shop']);
  expect(map.links.filter(({ state }) => state === 'at-risk')).toHaveLength(2);
});

describe('a loop', () => {
  const DNS = Need.parse({
    ...Object.fromEntries(['routes', 'ports', 'files', 'settings', 'databases'].map((list) => [list, []])),
    kind: 'service',
    name: '10.0.0.2',
    at: { host: '10.0.0.2', port: 53, addresses: ['10.0.0.2'] },
    found_by: 'setting',
  });
  const RESOLVES = {
    depends_on: [],
    addresses: [],
    certificates: [],
    unmet: [],
    stores: [],
    covered: [{ need: DNS, system: 'core', text: '' }],
  };

  function loopsOf(
    systems: Readonly<Record<string, object>>,
    addresses: Readonly<Record<string, string>> = {},
    jumpHosts: Readonly<Record<string, string[]>> = {},
  ): string[] {
    const folder = mkdtempSync(join(tmpdir(), 'loops-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const load = (system: string, fields: object) => {
      const file = systemText({ system, places: placesOn(`${system}.corp.test`), ...fields });
      const text = runbookText(system, [{ id: 'restore', kind: 'restore', backup: 'pages', on: 'site' }], { system });
      const { runbook, findings } = parseRunbook(Buffer.from(text), join(folder, 'a.runbook.md'), (name) =>
        name === 'system.yaml' ? Buffer.from(file) : null,
      );
      return [fillRunbook(runbook ?? expect.fail(JSON.stringify(findings)), folder)];
    };
    const chain = buildChain({
      runbooks: new Map(Object.entries(systems).map(([system, fields]) => [system, load(system, fields)])),
      links: new Map([
        ['app', RESOLVES],
        ['core', RESOLVES],
      ]),
      known: { mounts: [], escrowed: [], isInKeychain: () => false, keptOf: () => [] },
      storeAddresses: new Map(Object.entries(addresses)),
      jumpHosts: new Map(Object.entries(jumpHosts)),
      addressesOf: (system) => (system === 'core' ? ['10.0.0.2'] : []),
      searchDomainsOf: () => ['corp.test'],
    });
    return Object.keys(systems).flatMap((system) => findLoops(system, chain).map(({ text }) => text));
  }

  const backedUpTo = (at: string, more: object = {}) => ({ backups: { pages: { at, ...more } } });

  it('is found if only the lost DNS server resolves its own backup store', () => {
    const systems = { core: backedUpTo('sftp:nas.corp.test:/core') };
    expect(loopsOf(systems)).toEqual([
      expect.stringContaining('Only Core resolves the name of the backup store nas.corp.test'),
    ]);
    expect(loopsOf(systems, { 'nas.corp.test': '10.0.0.9' })).toEqual([]);
    expect(loopsOf({ core: backedUpTo('sftp://storage.example.net/core') })).toEqual([]);
  });

  it.each([
    ['by its name', 'core.corp.test', 1],
    ['by another name of its address', 'gate.corp.test', 1],
    ['by its address', '10.0.0.2', 1],
    ['unless another machine is the jump host', 'bastion.example.net', 0],
  ])('is found if a server is the jump host to its own backups: %s', (_, jumpHost, count) => {
    const systems = { core: backedUpTo('sftp:10.0.0.9:/core') };
    const loops = loopsOf(systems, { 'gate.corp.test': '10.0.0.2' }, { '10.0.0.9': [jumpHost] });
    expect(loops.filter((text) => text.includes('through the jump host Core'))).toHaveLength(count);
  });

  it('is found if a password is only in a system that needs its owner', () => {
    const secrets = { password: { sources: [{ env: 'PASSWORD', needs_alive: ['vault'] }] } };
    const db = { ...backedUpTo('s3://backups/db', { key: 'password' }), secrets };
    expect(loopsOf({ db, vault: backedUpTo('s3://backups/vault') })).toEqual([]);
    expect(loopsOf({ db, vault: { ...backedUpTo('s3://backups/vault'), depends_on: ['db'] } })).toEqual([
      expect.stringContaining('Secret password of Db is only kept in Vault'),
    ]);
  });
});

describe('the drawing of 30 systems', () => {
  const systems = Array.from({ length: 30 }, (_, index): MapItem => {
    const state = index === 7 ? 'failed' : 'ok';
    return {
      id: `system:s${index}`,
      kind: 'system',
      name: `S${index}`,
      state,
      summary: '',
      systems: [`s${index}`],
      site: `host${index % 5}`,
    };
  });
  const store: MapItem = { id: 'store:nas', kind: 'store', name: 'nas', state: 'ok', summary: '', systems: [] };
  const links = systems.map(({ id, state }) => ({
    from: store.id,
    to: id,
    state,
    evidence: '',
    at: null,
    has_alternative: false,
  }));
  const map = groupByServer({ items: [store, ...systems], links });

  it('has one item for each server, with the worst state', () => {
    expect(map.items).toHaveLength(6);
    expect(map.items.filter(({ state }) => state === 'failed')).toMatchObject([
      { name: 'host2', summary: '5 of 6 systems ready' },
    ]);
    expect(map.links.filter(({ state }) => state === 'failed')).toMatchObject([{ to: 'server:host2' }]);
  });

  it('has no overlap, and the arrow keys reach every item', () => {
    const { items } = layOutMap(map);
    const overlapping = items.filter((a) =>
      items.some((b) => a !== b && Math.abs(a.x - b.x) < ITEM_SIZE.width && Math.abs(a.y - b.y) < ITEM_SIZE.height),
    );
    expect(overlapping).toEqual([]);
    const reached = new Set(items.slice(0, 1));
    for (const item of reached)
      for (const step of [
        { x: 1, y: 0 },
        { x: 0, y: 1 },
        { x: 0, y: -1 },
      ])
        reached.add(findNeighbour(items, item, step));
    expect(reached.size).toBe(items.length);
  });
});
