// @needs postgres, mariadb
/** Runs the search for encrypted values on real servers. */
import { tmpdir } from 'node:os';
import { expect, it, onTestFinished } from 'vitest';
import { startTempMariaDb } from '../../../../electron/engine/databases/mysql/server/temp-mariadb.ts';
import { MYSQL } from '../../../../electron/engine/databases/mysql/server/dialect.ts';
import { sampleEncryptedValues } from '../../../../electron/engine/snapshots/checks/master-key/find-values.ts';
import { HIDDEN_COLUMNS, hideCiphertext } from '../../../support/hidden-ciphertext.ts';
import { startSource } from '../../../support/postgres.ts';
import { type Bench, makeBench } from '../../../support/probe.ts';
import { POSTGRES } from '../../../../electron/engine/databases/postgres/server/dialect.ts';

const OPTIONS = { timeout: 300_000 };

function openBench(): Bench {
  const bench = makeBench();
  onTestFinished(() => bench.remove());
  return bench;
}

it('searches every column and row in PostgreSQL', OPTIONS, async () => {
  const { server } = await startSource(openBench(), hideCiphertext('bytea'));
  onTestFinished(() => server.stop());
  const { columns } = await sampleEncryptedValues(POSTGRES, (sql) => server.query(sql));
  expect(columns.map(({ column }) => column)).toEqual(HIDDEN_COLUMNS);
});

it('searches every column and row in MariaDB', OPTIONS, async () => {
  const server = await startTempMariaDb(openBench().context(), tmpdir());
  onTestFinished(() => server.stop());
  await server.query(`CREATE DATABASE wiki; USE wiki; ${hideCiphertext('blob')}`, 'mysql');
  const { columns } = await sampleEncryptedValues(MYSQL, (sql) => server.query(sql, 'wiki'));
  expect(columns.map(({ column }) => column)).toEqual(HIDDEN_COLUMNS);
});
