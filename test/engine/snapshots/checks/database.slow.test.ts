// @needs postgres
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { createNeed } from '../../../../electron/contract/links.ts';
import type { DatabaseServer } from '../../../../electron/contract/snapshot.ts';
import type { ProbeContext } from '../../../../electron/engine/checks/readiness/probe.ts';
import { findCoverageProbe } from '../../../../electron/engine/checks/readiness/related-checks.ts';
import { linksWith } from '../../../../electron/engine/platforms/links/merge-needs.ts';
import { SnapshotChecks } from '../../../../electron/engine/snapshots/checks/snapshot-checks.ts';
import { probeOfRestoredData } from '../../../../electron/engine/runbooks/system-file/snapshot-checks.ts';
import { ResolvedTargets } from '../../../../electron/engine/runbooks/system-file/resolved-targets.ts';
import { CheckedSystem, hoursAgo } from '../../../support/checked-system.ts';
import { type Source, startSource } from '../../../support/postgres.ts';
import { makeBench } from '../../../support/probe.ts';
import { sealedSample } from '../../../support/secret-traces.ts';
import { SAMPLE_APP_KEY, SAMPLE_KEY, sampleImage, sampleReading, storeSnapshot } from '../../../support/snapshots.ts';
import { backupComparisonOf } from '../../../../electron/contract/backup-comparison.ts';
import type { MeasuredDatabases } from '../../../../electron/engine/comparison/databases/measured.ts';
import { NOTHING_MEASURED } from '../../../../electron/engine/comparison/measurement.ts';
import { BaselineStore } from '../../../../electron/engine/comparison/store.ts';
import { exactly } from '../../../../electron/engine/backups/core/measured-content.ts';
import { useCheapScryptStandIn } from '../../../support/scrypt.ts';

useCheapScryptStandIn();

const PASSWORD = 'made-up$password';
const EXTENSIONS = 'usr/share/postgresql/extension';
const CONTRIB = { [`${EXTENSIONS}/plpgsql.control`]: '', [`${EXTENSIONS}/citext.control`]: '' };

const bench = makeBench({ snapshot_key: SAMPLE_KEY });
let source: Source;
let hash: string;
let shop: CheckedSystem;

beforeAll(async () => {
  const bytes = Buffer.from(sealedSample(SAMPLE_APP_KEY).slice('enc:v1:'.length), 'base64url').toString('hex');
  source = await startSource(
    bench,
    `CREATE EXTENSION citext; CREATE ROLE shop LOGIN PASSWORD '${PASSWORD}';
    CREATE TYPE charge_state AS ENUM ('paid');
    CREATE TABLE "Orders" (id serial PRIMARY KEY, email citext, card text, iban bytea, note json, tags text[], state charge_state);
    INSERT INTO "Orders" (card, iban) VALUES ('${sealedSample(SAMPLE_APP_KEY)}', '\\x${bytes}')`,
  );
  hash = await source.server.query(`SELECT rolpassword FROM pg_authid WHERE rolname = 'shop'`);
});

afterAll(async () => {
  await source.server.stop();
  bench.remove();
});

beforeEach(() => {
  shop = new CheckedSystem();
  const places = { db: { postgres: 'ampora', on: 'server' } };
  shop.define(
    { places, backups: { db: { at: join(shop.backups, 'shop.dump') } }, master_key: { secret: 'APP_KEY' } },
    { db: 'db' },
  );
  shop.backUp('shop.dump', Date.now(), (path) => writeFileSync(path, source.dump(['-Fc'])));
});

interface Production {
  server?: Partial<DatabaseServer>;
  layers?: Record<string, string>[];
  variables?: string[];
  secrets?: Record<string, string>;
}

async function take({ server = {}, layers = [CONTRIB], variables = [], secrets = {} }: Production = {}) {
  const described: DatabaseServer = {
    id: 'db',
    engine: 'postgres',
    version: `${source.server.programs.major}.1`,
    administrator: 'postgres',
    port: 5432,
    available_extensions: ['citext', 'plpgsql'],
    databases: [],
    accounts: ['shop'],
    ...server,
  };
  const reading = await sampleReading({
    images: { db: await sampleImage('postgres:latest', layers, variables) },
    deployment: { database_servers: [described] },
    secrets: { APP_KEY: SAMPLE_APP_KEY, DB_USER: 'shop', DB_PASSWORD: PASSWORD, ...secrets },
    values: { database_accounts: { db: { sql: '', hashes: { shop: hash } } } },
  });
  return shop.snapshot(reading, hoursAgo(20 - shop.store.ids('shop').length));
}

it('tests a shared database with the key of the system that uses it', async () => {
  const places = { db: { postgres: 'ampora', on: 'server' } };
  shop.define({ places, backups: { db: { at: join(shop.backups, 'shop.dump') } } }, { db: 'db' });
  const databases = [{ name: 'ampora', owner: 'shop', encoding: 'UTF8', collation: 'C', extensions: [] }];
  await take({ server: { databases }, secrets: { APP_KEY: 'not-the-key-of-these-values' } });
  const snapshots = new SnapshotChecks(shop.folder.dataDir);
  expect((await shop.check('keys', { snapshots })).outcome).toBe('unknown');

  const { runbook } = shop;
  const { system } = runbook;
  const coverage = findCoverageProbe(runbook, (block) => block);
  if (system === undefined || coverage === undefined) throw new Error('the runbook has no snapshot checks');
  const context: ProbeContext = {
    ...bench.context(),
    runbooks: () => [runbook],
    asSystem: (_, work) => work(coverage, bench.context(), system.definition),
  };
  const at = { container: 'shop-db-1', project: 'shop', service: 'db' };
  const links = linksWith([
    createNeed({ kind: 'database', name: at.container, at, found_by: 'setting', databases: ['ampora'] }),
  ]);
  const definition = { ...system.definition, system: 'billing', master_key: { secret: 'APP_KEY' } };
  const checkWith = async (key: string, now: number) => {
    const reading = await sampleReading({ deployment: { links }, secrets: { APP_KEY: key } });
    await storeSnapshot(shop.folder.dataDir, reading, { system: 'billing', now });
    return snapshots.probe({ kind: 'snapshot', system: 'billing', prerequisite: 'keys' }, context, {
      system: { ...system, definition },
    });
  };
  expect(await checkWith(SAMPLE_APP_KEY, hoursAgo(3))).toMatchObject({
    outcome: 'pass',
    evidence: { master_key: { opened: 2 } },
  });
  expect((await checkWith('a-key-that-has-been-rotated', hoursAgo(2))).outcome).toBe('fail');
  expect((await shop.check('keys', { snapshots })).outcome).toBe('pass');
});

describe('the latest backup', () => {
  it('is compared with each new state of production, from one restore', async () => {
    const snapshots = new SnapshotChecks(shop.folder.dataDir);
    const after = async (prerequisite: string, production: Production) => {
      await take(production);
      return shop.check(prerequisite, { snapshots });
    };
    await take();
    const { checks } = await shop.run(['snapshot-keys', 'snapshot-images', 'backup-db'], { snapshots });
    expect(checks.filter(({ checked_at }) => checked_at !== null).map(({ outcome }) => outcome)).toEqual([
      'pass',
      'pass',
      'pass',
    ]);
    expect(shop.shown('keys').summary).toMatch(/2 of 2 samples.*password of shop fits/u);
    expect(await after('keys', { secrets: { DB_PASSWORD: 'changed' } })).toMatchObject({
      outcome: 'fail',
      evidence: { account: 'shop' },
    });
    const missing = { outcome: 'fail', evidence: { missing_extensions: ['citext'] } };
    // The running server has the extension in both cases, but a container made from the image would not.
    expect(await after('images', { layers: [{ [`${EXTENSIONS}/plpgsql.control`]: '' }] })).toMatchObject(missing);
    expect(await after('images', { layers: [CONTRIB, { [`${EXTENSIONS}/.wh.citext.control`]: '' }] })).toMatchObject(
      missing,
    );
    expect(await after('images', { layers: [{ other: '' }], server: { available_extensions: [] } })).toMatchObject(
      missing,
    );
    const older = source.server.programs.major - 1;
    expect((await after('images', { server: { version: `${older}.9` } })).summary).toContain(
      `has PostgreSQL ${older}.`,
    );
    const unasked = { version: null, available_extensions: null };
    expect((await after('images', { server: unasked, variables: [`PG_MAJOR=${older}`] })).outcome).toBe('fail');
    expect((await after('images', { server: unasked, variables: [`PG_MAJOR=${older + 2}`] })).outcome).toBe('pass');
    expect((await after('images', { server: unasked })).outcome).toBe('unknown');
  });

  it('is authoritative for a password if it contains the roles', async () => {
    const { programs, host, port, user } = source.server;
    const dump = execFileSync(join(programs.folder, 'pg_dumpall'), ['-h', host, '-p', String(port), '-U', user]);
    shop.backUp('shop.dump', Date.now(), (path) => writeFileSync(path, dump));
    const own = hash;
    hash = `md5${'0'.repeat(32)}`;
    await take().finally(() => (hash = own));
    const { outcome, summary } = await shop.check('keys');
    expect([outcome, summary]).toEqual(['pass', expect.stringContaining('password of shop fits')]);
  });
});

describe('a rebuild', () => {
  it('queries the restored server before the application starts', async () => {
    const { host, port, user } = source.server;
    const places = { db: { postgres: 'ampora', host, port, user } };
    const probe = probeOfRestoredData(
      new ResolvedTargets({ blackstart: 1, system: 'shop', title: 'Shop', places }, 'live'),
      ['db'],
    );
    const verify = async (production: Production) => {
      const restored = probe.restored && { ...probe.restored, snapshot: (await take(production)).id };
      return new SnapshotChecks(shop.folder.dataDir).probe({ ...probe, restored }, bench.context(), shop.runbook);
    };
    const fitting = await verify({});
    expect([fitting.outcome, fitting.summary]).toEqual([
      'pass',
      expect.stringMatching(/2 of 2 samples.*password of shop fits/u),
    ]);
    expect((await verify({ secrets: { DB_PASSWORD: 'changed' } })).outcome).toBe('fail');
    expect((await verify({ secrets: { APP_KEY: 'another key' } })).outcome).toBe('fail');
  });
});

it('compares a nested dump with production, and reports a dump that nothing restores', async () => {
  const id = 'database:db/ampora';
  const { database_servers } = await take();
  const item = { id, name: 'ampora', path: null, workloads: [], owner: null, size: null, files_of: null };
  const data = [{ ...item, kind: 'database' as const }];
  const snapshot = await shop.snapshot(
    await sampleReading({ deployment: { database_servers, data } }),
    Date.now() + 2000,
  );
  const dump = source.dump([]).toString();
  writeFileSync(join(shop.backups, 'store.sql'), dump);
  writeFileSync(join(shop.backups, 'wiki.sql'), dump.replaceAll('Orders', 'Pages'));
  shop.backUp('host.tar', Date.now(), (path) =>
    execFileSync('tar', ['-cf', path, '-C', shop.backups, 'store.sql', 'wiki.sql']),
  );
  const at = Date.now() + 2000;
  const tables = [{ name: 'Orders', rows: exactly(90_000), existed: [{ at: hoursAgo(100), share: 1 }] }];
  const databases: MeasuredDatabases = [{ kind: 'database', item: id, name: 'ampora', engine: 'postgres', at, tables }];
  const baseline = {
    system: 'shop',
    snapshot: snapshot.id,
    measured_at: new Date(at).toISOString(),
    key: Buffer.alloc(32),
  };
  new BaselineStore(shop.folder.dataDir).save({ ...baseline, measurement: { ...NOTHING_MEASURED, databases } });
  shop.define(
    { places: { db: { postgres: 'ampora', on: 'server' } }, backups: { host: { at: join(shop.backups, 'host.tar') } } },
    { db: { backup: 'host', only: 'store.sql', database: 'ampora' } },
  );
  const { rows = [] } = backupComparisonOf([await shop.check('backups')]) ?? {};
  expect(rows.filter(({ result }) => result === 'different')).toMatchObject([
    { item: expect.stringContaining('Orders'), difference: { effect: 'not-ready', data_item: id } },
    { item: 'Dump wiki.sql', difference: { effect: 'at-risk' } },
  ]);
});
