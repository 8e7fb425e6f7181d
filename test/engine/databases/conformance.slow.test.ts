// @needs postgres, mariadb, redis, sqlite3, conda
/** Holds each engine in the registry to the contract of `DatabaseEngine`, with a real database. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { databaseContentOf } from '../../../electron/engine/detection/formats/database-contents.ts';
import { FORMAT_IDS, FORMATS } from '../../../electron/engine/detection/formats/registry.ts';
import type { DatabaseEngine } from '../../../electron/engine/databases/engine.ts';
import { databaseOf, engineOfServer, engineOfUnit, ENGINES } from '../../../electron/engine/databases/registry.ts';
import { databaseFamily } from '../../../electron/engine/snapshots/inventory/recognise.ts';
import { compareMeasured, itemsWith, measureDump, measureLocalDatabase } from '../../support/measure-databases.ts';
import { RestoreBench } from '../../support/restore-step.ts';
import { useCheapScryptStandIn } from '../../support/scrypt.ts';
import { filesWith } from '../../support/secret-traces.ts';
import { execute, FIXTURES, PASSWORD, type RunningDatabase } from './fixtures.ts';

useCheapScryptStandIn();

function expectReading(engine: DatabaseEngine, { env }: RunningDatabase): void {
  const { id, server } = engine;
  if (server === undefined) return;
  const { item } = FIXTURES[id];
  const run = (): string => execute(['sh', '-c', server.readScript], env).toString();
  const reading = server.parse('db', run());
  if (reading === null) throw new Error('The output of the read script is not valid.');
  expect(engineOfServer(reading.server)).toBe(engine);
  expect(reading.data.map(({ name }) => name)).toEqual([item]);
  expect(server.parse('db', run())).toMatchObject({ server: reading.server, accounts: reading.accounts });
  expect(server.parse('db', 'Segmentation fault')).toBeNull();
}

describe.each(ENGINES)('$id', (engine) => {
  const fixture = FIXTURES[engine.id];

  it('is detected by its image and its unit, or by its path', () => {
    if (engine.file !== undefined)
      return expect(engine.file.namedBy('DATABASE_URL', `/data/${fixture.item}`)).toBe(`/data/${fixture.item}`);
    expect(databaseFamily(fixture.image ?? '', [])).toBe(engine.family);
    expect(engineOfUnit(fixture.unit ?? '')).toBe(engine);
  });

  it('accepts every backup format of its content', () => {
    const alike = FORMAT_IDS.filter((format) => FORMATS[format].content === databaseContentOf(engine.id));
    expect(new Set(engine.formats)).toEqual(new Set(alike));
  });

  it(
    'is read and measured, keeps its data if a dump is truncated, and loads an intact one',
    { timeout: 600_000 },
    async () => {
      const folder = mkdtempSync(join(tmpdir(), 'engine-'));
      onTestFinished(() => rmSync(folder, { recursive: true }));
      const database = await fixture.start(folder);
      await database.add('lantern');
      expectReading(engine, database);
      const name = engine.file === undefined ? fixture.item : databaseOf(database.target).address;
      const local = { engine: engine.id, name, env: database.env };
      const dump = database.dump();
      const period = { startedMs: null, endedMs: Date.now() };
      const production = await measureLocalDatabase(local);
      const tables = fixture.table === null ? [] : [{ name: fixture.table, rows: { min: 1, max: 1 } }];
      expect(production[0]).toMatchObject({ tables });
      expect(JSON.stringify(production)).not.toMatch(/lantern|made-up/u);
      if (engine.measuring.kind === 'server') expect(engine.measuring.parse('Segmentation fault', String)).toBeNull();
      await database.add('compass');

      const bench = new RestoreBench(database.env);
      onTestFinished(() => bench.cli.remove());
      mkdirSync(bench.at('backups'));
      const at = bench.at('backups/shop.dump');
      const env_pass = Object.keys(database.env).filter((name) => name.endsWith('PASSWORD'));
      bench.write({ backups: { shop: { at } }, places: { db: database.target }, env_pass }, [
        { backup: 'shop', on: 'db' },
      ]);
      // Redis's dump has about 100 bytes, and must keep the header that identifies it.
      writeFileSync(at, dump.subarray(0, Math.max(dump.length - 100, 50)));
      const refused = await bench.run('live');
      expect(refused.steps[0]?.state, refused.why).toBe('failed');
      expect(Number(await database.count())).toBe(2);

      writeFileSync(at, dump);
      const loaded = await bench.retry();
      expect(loaded.status, loaded.why).toBe(0);
      expect(Number(await database.count())).toBe(1);
      expect(loaded.events('backup.restored')[0]?.['kept']).toMatch(/before_/u);
      expect(filesWith(bench.cli.data, PASSWORD)).toEqual([]);

      const backup = await measureDump(local, { engine: engine.formats[0], at }, period);
      expect(itemsWith('matches', compareMeasured(production, backup))).toEqual([`Database ${fixture.item}`]);
      const rebuilt = compareMeasured(production, await measureLocalDatabase(local), { subject: 'live' });
      expect(rebuilt.filter(({ result }) => result !== 'matches')).toEqual([]);
    },
  );
});
