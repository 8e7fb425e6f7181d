import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { BackupToTest, type RestoredTarget } from '../../../../electron/contract/check.ts';
import { EngineError } from '../../../../electron/contract/errors.ts';
import type {
  DatabaseServer,
  DataItem,
  Deployment,
  SnapshotCertificate,
} from '../../../../electron/contract/snapshot.ts';
import { DAY_MS } from '../../../../electron/contract/wording.ts';
import { judgeContents } from '../../../../electron/engine/snapshots/checks/judge-contents.ts';
import { findUncovered } from '../../../../electron/engine/snapshots/checks/judge-coverage.ts';
import { takeSnapshot } from '../../../../electron/engine/features/refresh/take-snapshot.ts';
import { SEALED_FILES } from '../../../../electron/engine/snapshots/store/paths.ts';
import type { SnapshotSource } from '../../../../electron/engine/snapshots/store/source.ts';
import { makeAuthority, makeLeaf } from '../../../support/certificates.ts';
import { CheckedSystem, hoursAgo } from '../../../support/checked-system.ts';
import { sampleImage, sampleReading, standInSource, tarOf } from '../../../support/snapshots.ts';
import { useCheapScryptStandIn } from '../../../support/scrypt.ts';

useCheapScryptStandIn();

let shop: CheckedSystem;

beforeEach(() => {
  shop = new CheckedSystem();
  shop.define({ works: { http: 'https://shop.example.com/', contains: 'Teapot' } });
});

const take = async (deployment: Partial<Deployment>, now?: number) =>
  shop.snapshot(await sampleReading({ deployment }), now);
const compareWith = (source: SnapshotSource) =>
  takeSnapshot(shop.folder, {
    system: 'shop',
    source,
    checkOnly: true,
    by: null,
    signal: new AbortController().signal,
  });

function item(kind: DataItem['kind'], name: string, more: Partial<DataItem> = {}): DataItem {
  const [id, path] = kind === 'database' ? [`db/${name}`, null] : [name, kind === 'folder' ? name : `/volumes/${name}`];
  return { id: `${kind}:${id}`, kind, name, path, workloads: [], owner: null, size: null, files_of: null, ...more };
}

it('checks nothing without a snapshot, and never blocks a restore in place', async () => {
  const { checks } = await shop.run(shop.runbook.checks.map(({ id }) => id));
  expect(checks.map(({ id, outcome, severity }) => [id, outcome, severity])).toEqual(
    ['backups', 'keys', 'tls', 'images', 'config'].map((one) => [`snapshot-${one}`, 'unknown', 'warning']),
  );
  shop.define({ not_needed: { tls: 'TLS ends at the load balancer' } });
  expect(shop.runbook.checks.map(({ id }) => id)).not.toContain('snapshot-tls');
});

describe('Backups', () => {
  it('fails for a volume that appears later, until it is excluded', async () => {
    const fields = {
      places: { media: { folder: '/srv/shop/media', on: 'server' } },
      backups: { media: { at: 'media.tar' } },
    };
    shop.define(fields, { media: 'media' });
    await take({ data: [item('folder', '/srv/shop/media')] }, hoursAgo(24));
    expect(await shop.check('backups')).toMatchObject({ outcome: 'pass', summary: 'Backups cover 1 folder.' });
    await take({ data: [item('folder', '/srv/shop/media'), item('volume', 'invoices')] });
    expect(shop.shown('backups')).toMatchObject({ outcome: 'unknown', checked_at: null });
    expect(await shop.check('backups')).toMatchObject({
      outcome: 'fail',
      evidence: { uncovered: ['volume:invoices'] },
    });
    shop.define({ ...fields, snapshot: { exclude: { 'volume:invoices': 'Generated again' } } }, { media: 'media' });
    expect((await shop.check('backups')).outcome).toBe('pass');
  });

  it('warns until the next refresh if a service is no longer excluded', async () => {
    await take({ data: [] }, hoursAgo(1));
    const source = standInSource(await sampleReading({ deployment: { data: [] } }));
    const refresh = { system: 'shop', source, by: null, signal: new AbortController().signal };
    const exclude = { 'service:search': 'Not needed' };
    shop.define({ snapshot: { exclude } });
    await takeSnapshot(shop.folder, { ...refresh, exclude });
    expect((await shop.check('backups')).outcome).toBe('pass');
    shop.define({});
    expect(shop.shown('backups')).toMatchObject({ outcome: 'unknown' });
    expect(await shop.check('backups')).toMatchObject({ outcome: 'warn', summary: expect.stringContaining('search') });
    await takeSnapshot(shop.folder, refresh);
    expect((await shop.check('backups')).outcome).toBe('pass');
  });

  it('looks for a new folder in the backup of its parent', async () => {
    const places = { media: { folder: '/srv/shop/media', on: 'server' } };
    shop.define({ places, backups: { media: { at: `${shop.backups}/media.tar` } } }, { media: 'media' });
    await take({ data: [item('folder', '/srv/shop/media'), item('folder', '/srv/shop/media/scans', { size: 6 })] });
    expect((await shop.check('backups')).outcome).toBe('unknown');
    const checkWith = async (path: string) => {
      const archive = await tarOf({ 'media/a.txt': 'Teapot', [path]: 'Kettle' });
      shop.backUp('media.tar', hoursAgo(1), (file) => writeFileSync(file, archive));
      return shop.check('backups');
    };
    expect(await checkWith('media/old/scans/b.txt')).toMatchObject({
      outcome: 'warn',
      summary: expect.stringContaining('does not contain the folder /srv/shop/media/scans'),
    });
    expect((await checkWith('media/scans/b.txt')).outcome).toBe('pass');
  });

  it('looks for a new database in the dump of its server', async () => {
    const into = { kind: 'postgres', name: 'postgres', all_databases: true } as const;
    const backup = BackupToTest.parse({ kind: 'backup', level: 'restored', at: 'all.sql' });
    const judge = async (databases: string[]) => {
      const probe = { restores: [{ into, check: 'backup-all', backup }] };
      const deployment = { data: data.map((one) => ({ ...one, size: 1 })), database_servers: [server] };
      return (await judgeContents(deployment, probe, async () => ({ databases, trees: [] }))).map((one) => one.outcome);
    };
    expect([await judge(['shop', 'stats']), await judge(['shop']), await judge([])]).toEqual([
      [],
      ['warn'],
      ['unknown'],
    ]);
  });

  it('names a newer backup that a recovery would offer, and warns if its name is new', async () => {
    const places = { media: { folder: '/srv/shop/media', on: 'server' } };
    shop.define({ places, backups: { media: { at: `${shop.backups}/media-*.tar` } } }, { media: 'media' });
    const archive = await tarOf({ 'a.txt': 'Teapot' });
    const checkAfter = async (hours: number, suffix: string) => {
      const name = `media-${new Date(hoursAgo(hours)).toISOString().slice(0, 10)}${suffix}.tar`;
      shop.backUp(name, hoursAgo(hours), (path) => writeFileSync(path, archive));
      const { outcome, summary } =
        (await shop.run(['backup-media'])).checks.find(({ id }) => id === 'backup-media') ?? expect.fail();
      return [outcome, summary.includes(`The newer backup ${name} matches`)];
    };
    expect(await checkAfter(96, '')).toEqual(['pass', false]);
    expect(await checkAfter(72, '-b')).toEqual(['warn', true]);
    expect(await checkAfter(48, '')).toEqual(['pass', false]);
    expect(await checkAfter(24, '-b')).toEqual(['pass', true]);
  });

  const server: DatabaseServer = {
    id: 'db',
    engine: 'postgres',
    version: '16.4',
    administrator: 'postgres',
    port: 5432,
    available_extensions: null,
    databases: [],
    accounts: [],
  };
  const data = [
    item('database', 'shop'),
    item('database', 'stats'),
    item('volume', 'pg', { files_of: 'db' }),
    item('folder', '/srv/media'),
  ];
  const dump: RestoredTarget = { kind: 'postgres', name: 'shop', server: 'db' };

  it.each<[string, RestoredTarget[], string[]]>([
    ['one of two databases', [dump], ['stats', '/srv/media']],
    ['a database of that name on another server', [{ ...dump, server: 'other' }], ['shop', 'stats', '/srv/media']],
    [
      'all databases and a parent folder',
      [
        { ...dump, all_databases: true },
        { kind: 'folder', name: '/srv' },
      ],
      [],
    ],
    [
      'the files of the server, and a subfolder',
      [
        { kind: 'volume', name: 'pg' },
        { kind: 'folder', name: '/srv/media/2026' },
      ],
      ['/srv/media'],
    ],
  ])('counts a restore of %s', (_, targets, uncovered) => {
    expect(findUncovered({ data, database_servers: [server] }, targets, []).map(({ name }) => name)).toEqual(uncovered);
  });

  it("does not count a server's files as covered if none of its databases is known", () => {
    expect(findUncovered({ data: data.slice(2, 3), database_servers: [server] }, [], [])).toHaveLength(1);
  });
});

describe('TLS', () => {
  const pem = (name: string): string => readFileSync(join(shop.backups, `${name}.crt`), 'utf8');
  function issue(name: string, { days = 90, host = 'shop.example.com', chain = 'ca' } = {}): SnapshotCertificate {
    makeLeaf(shop.backups, name, { by: 'ca', days, names: `DNS:${host}` });
    return {
      path: `/certs/${name}.crt`,
      chain: pem(name) + pem(chain),
      key_path: `/certs/${name}.key`,
      key_matches: true,
      in_data: null,
    };
  }
  async function outcomeOf(...certificates: SnapshotCertificate[]): Promise<string> {
    await take({ certificates, data: [item('volume', 'caddy')] }, Date.now() + 1000 * shop.store.ids('shop').length);
    return (await shop.check('tls')).outcome;
  }

  beforeEach(() => makeAuthority(shop.backups, 'ca'));

  it.each([
    { days: 365, passesAfter: 334, warnsAfter: 336, failsAfter: 352 },
    { days: 7, passesAfter: 4, warnsAfter: 5, failsAfter: 6 },
  ])(
    'judges a certificate of $days days by its remaining lifetime',
    async ({ days, passesAfter, warnsAfter, failsAfter }) => {
      expect(await outcomeOf(issue('site', { days }))).toBe('pass');
      shop.aheadMs = passesAfter * DAY_MS;
      expect((await shop.check('tls')).outcome).toBe('pass');
      shop.aheadMs = warnsAfter * DAY_MS;
      expect(shop.shown('tls').outcome).toBe('unknown');
      expect((await shop.check('tls')).outcome).toBe('warn');
      shop.aheadMs = failsAfter * DAY_MS;
      expect((await shop.check('tls')).outcome).toBe('fail');
    },
  );

  it('fails for a wrong or missing key, another name, a foreign chain, and a volume without a backup', async () => {
    makeAuthority(shop.backups, 'other');
    const good = issue('site');
    for (const certificate of [
      { ...good, key_matches: false },
      { ...good, key_path: null },
      { ...good, in_data: 'volume:caddy' },
      issue('blog', { host: 'blog.example.com' }),
      issue('mixed', { chain: 'other' }),
    ])
      expect(await outcomeOf(certificate)).toBe('fail');
  });

  it('does not ask for a certificate for the IP address in a health check', async () => {
    shop.define({ works: { http: 'https://203.0.113.7/' } });
    expect(await outcomeOf(issue('site'))).toBe('pass');
  });

  it('is not needed only until the system gets a certificate', async () => {
    shop.define({ snapshot: { without_tls: true } });
    expect(await outcomeOf()).toBe('pass');
    expect(shop.shown('tls').evidence).toMatchObject({ is_not_needed: true });
    expect(await outcomeOf({ ...issue('site'), key_matches: false })).toBe('fail');
  });

  it('ignores unrelated certificates, and is not checked without its own', async () => {
    const bundle = { ...issue('unused'), path: '/etc/ssl/ca.pem', chain: pem('ca'), key_path: null };
    const placeholder = issue('ssl-cert-snakeoil', { host: 'localhost', days: 1 });
    expect(await outcomeOf(bundle, placeholder)).toBe('unknown');
    expect(shop.shown('tls').summary).toContain('--not-needed tls=');
    const others = [issue('replaced', { days: 2 }), issue('blog', { host: 'blog.example.com', days: 2 })];
    expect(await outcomeOf(bundle, placeholder, ...others, issue('site'))).toBe('pass');
  });
});

describe('Images and Config', () => {
  it('fail for a missing layer and for changed files', async () => {
    const snapshot = await take({});
    expect([(await shop.check('images')).outcome, (await shop.check('config')).outcome]).toEqual(['pass', 'pass']);
    rmSync(shop.store.images.layerPaths(snapshot, snapshot.images[0]?.id ?? '')[0] ?? '');
    writeFileSync(join(shop.store.folderOf(snapshot), SEALED_FILES.files), 'changed');
    const images = await shop.check('images');
    expect([images.outcome, (await shop.check('config')).outcome]).toEqual(['fail', 'fail']);
    expect(images.summary).toContain('missing layer');
  });

  it("fail for another processor than production's, and count the gaps of the source", async () => {
    const { host } = (await sampleReading()).deployment;
    const gaps = [{ prerequisite: 'config', severity: 'unknown', text: 'A file was not readable.' } as const];
    await take({ host: host && { ...host, platform: 'linux/arm64' }, gaps });
    expect((await shop.check('images')).outcome).toBe('fail');
    expect(await shop.check('config')).toMatchObject({ outcome: 'unknown', summary: gaps[0]?.text });
  });

  it('point to the settings for a gap that can be excluded there', async () => {
    await take({ gaps: [{ prerequisite: 'config', severity: 'warn', text: 'A job is lost.', exclusion: 'job:a' }] });
    expect((await shop.check('config')).summary).toMatch(/A job is lost\. .*Exclusions/u);
  });

  it('warn of drift in one line', async () => {
    await take({}, hoursAgo(5));
    await shop.check('images');
    await compareWith(standInSource(await sampleReading({ images: { web: await sampleImage('shop/web:1.5.0') } })));
    expect(shop.shown('images').outcome).toBe('unknown');
    const { outcome, summary } = await shop.check('images');
    expect(outcome).toBe('warn');
    expect(summary).toContain('Production runs shop/web:1.5.0; this laptop has shop/web:1.4.1.');
  });

  it('show the age after a failed refresh, and warn from the third day', async () => {
    const { id, taken_at: takenAt } = await take({}, hoursAgo(50));
    const snapshot = { id, taken_at: takenAt, confirmed_at: takenAt };
    const failure = { outcome: 'failed', error: 'No route to host.', changes: [], stored_bytes: 0 } as const;
    shop.store.recordRefresh({ ...failure, changes: [], system: 'shop', at: new Date().toISOString(), snapshot });
    const { outcome, summary } = await shop.check('config');
    expect([outcome, summary]).toEqual(['pass', expect.stringContaining('2 d ago')]);
    shop.aheadMs = DAY_MS;
    expect((await shop.check('config')).outcome).toBe('warn');
    await compareWith(standInSource(await sampleReading()));
    expect(shop.shown('config').outcome).toBe('unknown');
  });

  it('are not free of drift if production is unreachable after another change was found', async () => {
    await take({}, hoursAgo(100));
    await compareWith(standInSource(await sampleReading({ deployment: { data: [item('volume', 'new')] } })));
    const read = () => Promise.reject(new EngineError('waiting', 'No route to host.'));
    await expect(compareWith({ ...standInSource(await sampleReading()), read })).rejects.toThrow('No route');
    const { outcome, summary } = await shop.check('images');
    expect([outcome, summary]).toEqual(['warn', expect.stringMatching(/No route to host\. Refresh the snapshot\.$/u)]);
  });

  it('say that drift is not checked for a local file', async () => {
    await take({ host: null }, hoursAgo(500));
    const { outcome, summary } = await shop.check('images');
    expect([outcome, summary]).toEqual(['pass', expect.stringContaining('drift not checked')]);
  });
});
