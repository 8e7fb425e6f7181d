// @needs mariadb, postgres
import { expect, it, onTestFinished } from 'vitest';
import { MYSQL_CATALOG } from '../../../electron/engine/databases/mysql/catalog.ts';
import { POSTGRES_CATALOG } from '../../../electron/engine/databases/postgres/catalog.ts';
import { startMariaDbSource } from '../../support/mariadb.ts';
import { startSource } from '../../support/postgres.ts';
import { makeBench } from '../../support/probe.ts';

it("does not count an extension's table as recovered data", async () => {
  const bench = makeBench();
  onTestFinished(() => bench.remove());
  const { server } = await startSource(
    bench,
    'CREATE TABLE spatial_ref_sys AS SELECT 4326 AS srid; ALTER EXTENSION plpgsql ADD TABLE spatial_ref_sys',
  );
  onTestFinished(() => server.stop());
  const count = async (): Promise<number> => Number(await server.query(POSTGRES_CATALOG.countFilled));
  expect(await count()).toBe(0);
  await server.query('CREATE TABLE orders AS SELECT 1 AS id');
  expect(await count()).toBe(1);
});

it("reads the tables in MySQL, whatever the server's row estimate says", { timeout: 120_000 }, async () => {
  const server = await startMariaDbSource();
  onTestFinished(() => server.stop());
  const find = (statements: string): string =>
    server.sql(`USE shop; ${statements}; ${MYSQL_CATALOG.countFilled}`).trim();
  const estimate = (rows: number): string =>
    `UPDATE mysql.innodb_table_stats SET n_rows = ${rows} WHERE database_name = 'shop'; FLUSH TABLES`;
  server.sql('CREATE DATABASE shop');
  expect(find('CREATE VIEW one AS SELECT 1')).toBe('0');
  // Together, the names exceed the default limit of group_concat in MySQL.
  const names = ['`it``s`', ...Array.from({ length: 20 }, (_, index) => `a_${'x'.repeat(50)}_${index}`)];
  const tables = names.map((name) => `CREATE TABLE ${name} (id int) STATS_AUTO_RECALC = 0`).join('; ');
  expect(find(`SET SESSION group_concat_max_len = 1024; ${tables}; ${estimate(50)}`)).toBe('0');
  expect(find(`INSERT INTO \`it\`\`s\` VALUES (1); ${estimate(0)}`)).toBe('1');
});
