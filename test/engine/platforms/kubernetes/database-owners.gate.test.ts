/** A namespace whose database runs on a host, before and after that host is a system. */
import { describe, expect, it } from 'vitest';
import type { Runbook } from '../../../../electron/contract/runbook.ts';
import type { Deployment } from '../../../../electron/contract/snapshot.ts';
import { actionsOf, stageRequestOf } from '../../../../electron/contract/step.ts';
import { NOTHING_MEASURED } from '../../../../electron/engine/comparison/measurement.ts';
import { databaseItem } from '../../../../electron/engine/databases/core/database-reading.ts';
import { proposeOwners } from '../../../../electron/engine/features/add-system/database-owners.ts';
import { mapHostsOfNamespace } from '../../../../electron/engine/features/start-incident/moved-hosts.ts';
import { listGaps } from '../../../../electron/engine/platforms/kubernetes/measure/measuring.ts';
import { lintDraft } from '../../../../electron/engine/runbooks/format/lint.ts';
import { runbookForMode } from '../../../../electron/engine/recovery/prepare/for-mode.ts';
import {
  type LinkedSystem,
  linkSystems,
  listUnprotectedDatabases,
} from '../../../../electron/engine/snapshots/links/link-systems.ts';
import { listDatabaseNotes } from '../../../../electron/engine/snapshots/links/outside-findings.ts';
import { rebuildFiles } from '../../../support/rebuild-files.ts';
import { sampleImage, sampleReading, sampleWorkload } from '../../../support/snapshots.ts';
import { liveDeployment, readCaptured, variables } from './read/captured-namespace.ts';
import { parseRunbook } from '../../../../electron/engine/runbooks/format/parse.ts';

const ADDRESS = '192.0.2.10';
const OWNERS = { shop: 'db' };

async function namespaceUsing(host: string): Promise<Deployment> {
  const items = [liveDeployment('web', variables({ DATABASE_URL: `postgres://app:made-up@${host}/shop` }))];
  return (await readCaptured({ items })).reading.deployment;
}

const namespace = await namespaceUsing(ADDRESS);
const ports = [{ address: '', port: 5432, inner_port: 5432, protocol: 'tcp' as const }];
const workloads = [sampleWorkload('pg', await sampleImage('postgres:17'), { role: 'database', ports })];
const { deployment: host } = await sampleReading({ deployment: { workloads, data: [databaseItem('pg', 'shop', 1)] } });

function linksOf(client: Partial<LinkedSystem>, provider?: Partial<LinkedSystem>) {
  const others = provider === undefined ? [] : [{ system: 'db', deployment: host, ...provider }];
  return linkSystems([{ system: 'shop', deployment: namespace, ...client }, ...others]).get('shop') ?? expect.fail();
}

describe('the links of the namespace', () => {
  it('offer a host that is no system, and change no verdict', () => {
    const links = linksOf({});
    expect(listUnprotectedDatabases(links)).toMatchObject([{ at: { host: ADDRESS } }]);
    expect(listDatabaseNotes('shop', links)).toMatchObject([{ level: 'note' }]);
    expect(links).toMatchObject({ depends_on: [], unmet: [] });
  });

  it('offer no host that a provider runs', async () => {
    const atProvider = await namespaceUsing('shop.abc.eu-west-1.rds.amazonaws.com');
    const clients = [{ deployment: atProvider }, { managed: [ADDRESS] }, { excluded: [`database:${ADDRESS}`] }];
    expect(clients.flatMap((client) => listDatabaseNotes('shop', linksOf(client)))).toEqual([]);
  });

  it('depend on the host, and name it as the owner only if it restores the database', () => {
    const links = linksOf({}, {});
    expect(links).toMatchObject({ depends_on: ['db'], covered: [], unmet: [] });
    expect(listDatabaseNotes('shop', links)[0]?.text).toContain('system add shop');
    expect(proposeOwners({}, links, ['db'])).toEqual(OWNERS);
    const excluding = linksOf({}, { excluded: ['database:pg/shop'] });
    expect(excluding.unmet).toEqual([]);
    expect(proposeOwners({ owners: OWNERS }, excluding, ['db'])).toEqual({});
  });

  it('are only covered while the owner restores the database', () => {
    const owned = { owners: OWNERS };
    expect(linksOf(owned, {})).toMatchObject({ covered: [{ system: 'db' }], unmet: [] });
    for (const provider of [{ excluded: ['database:pg/shop'] }, { deployment: { ...host, data: [] } }])
      expect(linksOf(owned, provider)).toMatchObject({ covered: [], unmet: [{ outcome: 'fail' }] });
    expect(linksOf(owned)).toMatchObject({ covered: [], unmet: [{ outcome: 'unknown', prerequisite: 'backups' }] });
    expect(proposeOwners(owned, linksOf(owned), [])).toEqual({});
  });
});

it('gives the namespace the new address, also for a host name', async () => {
  const moved = { site: 'old', map: { [ADDRESS]: '192.0.2.20' }, snapshot: host, name: '192.0.2.20' };
  const named = await namespaceUsing('shop.example.com');
  expect(mapHostsOfNamespace(namespace, [moved])).toEqual(moved.map);
  expect(mapHostsOfNamespace(named, [moved])).toEqual({ ...moved.map, 'shop.example.com': '192.0.2.20' });
  expect(mapHostsOfNamespace(named, [{ ...moved, name: 'shop.example.com' }])).toEqual(moved.map);
});

describe('the runbooks of the namespace', () => {
  const settings = { kubernetes: 'shop', on: 'cluster', images: ['postgres:17'] };

  function parse(verb: string, database_owners?: Record<string, string>): Runbook {
    const fields = {
      system: 'shop',
      targets: { rto: '4h', rpo: '24h' },
      places: { cluster: { kubernetes: 'prod', namespace: 'shop' } },
      backups: { db: { at: '/mnt/nas/shop-*' } },
      snapshot: { ...settings, database_owners },
      works: { http: 'https://shop.example.com/', contains: 'Teapot' },
      rehearsal: { places: { cluster: { kubernetes: 'staging' } }, values: { registry: '' } },
    };
    const files = rebuildFiles(namespace, fields, [{ item: `database:${ADDRESS}/shop`, backup: 'db' }]);
    const read = (file: string): Buffer | null => (files[file] === undefined ? null : Buffer.from(files[file]));
    const name = `shop-${verb}.runbook.md`;
    const { runbook, draft, findings } = parseRunbook(read(name) ?? Buffer.alloc(0), `/shop/${name}`, read);
    expect([...findings, ...(draft === null ? [] : lintDraft(draft, new Date()))]).toEqual([]);
    return runbook ?? expect.fail();
  }

  const restoresOf = ({ steps }: Runbook) => steps.filter(({ block }) => stageRequestOf(block) !== undefined);
  const stepsOnHost = ({ steps }: Runbook): string[] =>
    steps.flatMap(({ id, block }) => {
      const commands = [
        actionsOf(block).map(({ run, work }) => [run, work?.samples]),
        block.kind === 'check' ? block.check : [],
      ];
      return JSON.stringify(commands).includes('root@') ? id : [];
    });

  it('restore the database in a live rebuild only without an owner, and test the key in both cases', () => {
    const own = runbookForMode(parse('rebuild'), 'live', []);
    expect(stepsOnHost(own)).toEqual(['check-target', 'start-database', 'restore-db', 'verify-data', 'start']);
    const owned = runbookForMode(parse('rebuild', OWNERS), 'live', []);
    expect(stepsOnHost(owned)).toEqual(['verify-data']);
    expect(restoresOf(owned)).toEqual([]);
    expect(Object.keys(owned.front.params ?? {})).not.toContain('copy_of_db');
  });

  it('are rehearsed in the same way with an owner', () => {
    const rehearsed = (owners?: Record<string, string>) =>
      runbookForMode(parse('rebuild', owners), 'rehearsal', []).steps.map(({ block }) => block);
    expect(rehearsed(OWNERS)).toEqual(rehearsed());
    expect(parse('rebuild', OWNERS).system?.procedure).toBe(parse('rebuild').system?.procedure);
  });

  it('still restore it in place, unless that is turned off', () => {
    const inPlace = runbookForMode(parse('restore', OWNERS), 'live', []);
    expect(restoresOf(inPlace)).toMatchObject([{ block: { when: '!skip_owned_databases' } }]);
    expect(inPlace.front.params?.['skip_owned_databases']?.default).toBe(false);
  });

  it('name the backup that a rehearsal lacks', () => {
    const { steps } = runbookForMode(parse('rebuild', { ...OWNERS, billing: 'db' }), 'rehearsal', []);
    expect(steps.find(({ id }) => id === 'install')?.block.proven_by).toContain('A backup of the database billing');
  });

  it('need no baseline of a database that the owner compares', () => {
    expect(listGaps(NOTHING_MEASURED, namespace, settings)).toContain('databases');
    expect(listGaps(NOTHING_MEASURED, namespace, { ...settings, database_owners: OWNERS })).not.toContain('databases');
  });
});
