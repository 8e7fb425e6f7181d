// @needs postgres
// @long
import { expect, it, onTestFinished } from 'vitest';
import { COUNT_TABLES_WITH_DATA } from '../../../../electron/engine/system/definition/rebuild/cluster-target.ts';
import { startSource } from '../../../support/postgres.ts';
import { makeBench } from '../../../support/probe.ts';

it("does not take an extension's table for recovered data", async () => {
  const bench = makeBench();
  onTestFinished(() => bench.remove());
  const { server } = await startSource(
    bench,
    'CREATE TABLE spatial_ref_sys AS SELECT 4326 AS srid; ALTER EXTENSION plpgsql ADD TABLE spatial_ref_sys',
  );
  onTestFinished(() => server.stop());
  const count = async (): Promise<number> => Number(await server.query(COUNT_TABLES_WITH_DATA.postgres));
  expect(await count()).toBe(0);
  await server.query('CREATE TABLE orders AS SELECT 1 AS id');
  expect(await count()).toBe(1);
});
