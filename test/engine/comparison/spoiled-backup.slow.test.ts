// @needs postgres, sqlite3
/** Production is seconds old and has one baseline, so the comparison has as little evidence as it ever gets. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { itemsWith } from '../../support/measure-databases.ts';
import { MeasuredShop } from '../../support/measured-shop.ts';
import { isLongRun } from '../../support/property-seed.ts';
import { useCheapScryptStandIn } from '../../support/scrypt.ts';

useCheapScryptStandIn();

const runs = (count: number) => ({ numRuns: isLongRun ? count * 10 : count, endOnFailure: true });
const oneOf = <T>(values: readonly T[]) => fc.noBias(fc.constantFrom(...values));
const draw = <T>(arbitrary: fc.Arbitrary<T>, numRuns: number): Promise<T[]> =>
  fc.sample(fc.noBias(arbitrary), { numRuns });

/** Ends the backup, lets an upload follow, and measures production. */
async function finishNight(shop: MeasuredShop): Promise<void> {
  shop.run('cp -a . ../copy; sleep 0.02; touch ../ended; sleep 0.02; echo new >upload');
  await shop.deploy();
  shop.record(await shop.measure());
}

function isNamedIfRemoved(shop: MeasuredShop, kind: string, paths: readonly string[]) {
  return fc.property(oneOf(paths), async (path) => {
    shop.run(`tar -cf "$BACKUPS/site.tar" -C ../copy --exclude='./${path}' .; touch -r ../ended "$BACKUPS/site.tar"`);
    const { outcome, rows } = await shop.check({ site: { at: 'site.tar', only: '.' } });
    expect(itemsWith('different', rows)).toEqual([`${kind} /site/${path}`]);
    expect(outcome).toBe('fail');
  });
}

it('names any folder or file that is removed from an archive', async () => {
  const shop = new MeasuredShop();
  // A missing cache or log is only a note, but these names just look like one.
  const folder = fc.array(oneOf(['media', '2024', '.keys', 'Büro 1', 'geocache', 'blogs']), {
    minLength: 1,
    maxLength: 3,
  });
  const folders = (await draw(folder, 10)).map((names) => names.join('/'));
  const endings = await draw(oneOf(['.txt', '.bin', '.catalog', '']), 3);
  const files = folders.flatMap((path, index) => endings.map((ending, size) => `${path}/${index}-${size}${ending}`));
  const all = new Set(
    folders.flatMap((path) => path.split('/').map((_, at, names) => names.slice(0, at + 1).join('/'))),
  );
  shop.run('while read -r name; do mkdir -p "$name"; done', `${folders.join('\n')}\n`);
  for (const path of all) writeFileSync(join(shop.site, path, 'index'), path);
  for (const [index, path] of files.entries()) writeFileSync(join(shop.site, path), path.repeat(index % 7));
  await finishNight(shop);
  await fc.assert(isNamedIfRemoved(shop, 'Folder', [...all]), runs(6));
  await fc.assert(isNamedIfRemoved(shop, 'File', files), runs(10));
});

it('names any database file that is removed from an archive', async () => {
  const shop = new MeasuredShop();
  const databases = ['till.db', 'stock.sqlite3'];
  for (const name of databases) {
    shop.run(`sqlite3 ${name} 'CREATE TABLE items AS SELECT value FROM generate_series(1, 20)'`);
    shop.addSqlite(name);
  }
  await finishNight(shop);
  await fc.assert(isNamedIfRemoved(shop, 'Database file', databases), runs(1));
});

it('names any database, table or majority of rows that is removed from the dump of a server', async () => {
  const shop = new MeasuredShop();
  const databases = ['shop', 'ledger'];
  await shop.startPostgres(databases);
  const key = oneOf(['serial PRIMARY KEY', 'uuid PRIMARY KEY DEFAULT gen_random_uuid()', 'int']);
  const tables = (await draw(fc.record({ key, rows: fc.integer({ min: 10, max: 2_000 }) }), 8)).map((table, index) => ({
    ...table,
    name: `list_${index}`,
    database: databases[index % databases.length],
  }));
  const statements = tables.map(
    ({ name, database, key: type, rows }) => `\\connect ${database}
      CREATE TABLE ${name} (id ${type}, note text); INSERT INTO ${name} (note) SELECT 'row ' || n % 10 || ' of ${name}' FROM generate_series(1, ${rows}) n;`,
  );
  shop.sql(statements.join('\n'));
  shop.run('pg_dumpall >"$BACKUPS/all.sql"');
  const endedMs = Date.now();
  const dump = readFileSync(join(shop.system.backups, 'all.sql'), 'utf8');
  await shop.deploy();
  shop.record(await shop.measure());

  const check = async (text: string) => {
    shop.system.backUp('all.sql', endedMs, (path) => writeFileSync(path, text));
    return (await shop.check({ server: { at: 'all.sql' } })).rows;
  };
  const expectNamed = async (item: string, removed: RegExp): Promise<void> => {
    expect(itemsWith('different', await check(dump.replace(removed, '')))).toEqual([item]);
  };
  expect(itemsWith('matches', await check(dump))).toEqual(['Database ledger', 'Database shop']);
  const withoutDatabase = fc.property(oneOf(databases), (name) =>
    expectNamed(
      `Database ${name}`,
      new RegExp(`^-- Database "${name}" dump$.*?(?=^-- Database "|^-- PostgreSQL database cluster)`, 'msu'),
    ),
  );
  const withoutTable = fc.property(oneOf(tables), ({ name, database }) =>
    expectNamed(`Table ${name} in ${database}`, new RegExp(`^-- (?:Data for )?Name: ${name}.*?(?=^-- )`, 'gmsu')),
  );
  const withoutRows = fc.property(oneOf(tables), oneOf([5, 7, 9]), ({ name, database }, last) =>
    expectNamed(`Table ${name} in ${database}`, new RegExp(`^.*row [0-${last}] of ${name}\n`, 'gmu')),
  );
  await fc.assert(withoutDatabase, runs(1));
  await fc.assert(withoutTable, runs(isLongRun ? 2 : 1));
  await fc.assert(withoutRows, runs(isLongRun ? 3 : 1));
});
