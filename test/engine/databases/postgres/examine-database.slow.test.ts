// @needs postgres
/** A physical restore judges an empty database as a dump's restore does. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { readPrinted } from '../../../../electron/engine/backups/target-restore/target-commands.ts';
import { examineDatabase } from '../../../../electron/engine/databases/postgres/host-restore/examine-database.ts';
import type { HostCommands } from '../../../../electron/engine/databases/postgres/host-restore/host-commands.ts';
import { type Source, startSource } from '../../../support/postgres.ts';
import { makeBench } from '../../../support/probe.ts';

const bench = makeBench();
let server: Source['server'];

beforeAll(async () => {
  ({ server } = await startSource(bench, 'SELECT 1'));
}, 90_000);
afterAll(async () => {
  await server.stop();
  bench.remove();
});

function psql(input: string | Buffer): Buffer {
  const login = ['-h', server.host, '-p', String(server.port), '-U', server.user, server.database];
  return execFileSync(join(server.programs.folder, 'psql'), ['-XqAt', '-v', 'ON_ERROR_STOP=1', ...login], { input });
}

const ask: HostCommands['ask'] = ({ input }) =>
  readPrinted(async (onOutput) =>
    onOutput(psql(input !== undefined && 'stream' in input ? await buffer(input.stream) : '')),
  );

it.each([
  ['no table', '', 'empty'],
  ['an empty table', 'CREATE TABLE visits (id int)', 'empty'],
  ['only deleted rows', 'CREATE TABLE visits AS SELECT 1 id; DELETE FROM visits', 'empty'],
  ['only migration history', 'CREATE TABLE "SequelizeMeta" AS SELECT 1 id', 'empty'],
  ['a row', 'CREATE TABLE unused (id int); CREATE TABLE "Odd visits" AS SELECT 1 id', null],
])('judges a database with %s', async (_, sql, fault) => {
  psql(`SET client_min_messages = error; DROP SCHEMA public CASCADE; CREATE SCHEMA public; ${sql};`);
  const examined = examineDatabase({ ask }, { target: server.database, backup: {} }, false);
  if (fault === null) await expect(examined).resolves.toMatchObject({ caveats: [] });
  else await expect(examined).rejects.toMatchObject({ fault });
});
