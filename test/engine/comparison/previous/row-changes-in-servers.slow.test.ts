// @needs postgres, mariadb
/** Tests row digests with real backups of each engine: a migration passes, and tampering fails. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import Database from 'better-sqlite3';
import { expect, it, onTestFinished } from 'vitest';
import type { BackupFormatId } from '../../../../electron/contract/check.ts';
import { startTempPostgres } from '../../../../electron/engine/databases/postgres/server/temp-postgres.ts';
import { verifyBackup } from '../../../../electron/engine/restore/verify/verify-backup.ts';
import { startMariaDbSource } from '../../../support/mariadb.ts';
import { startSource } from '../../../support/postgres.ts';
import { type Bench, makeBench } from '../../../support/probe.ts';
import { filesWith } from '../../../support/secret-traces.ts';
import { numbers } from '../../../support/shop-nights.ts';
import { isLongRun } from '../../../support/property-seed.ts';

const TIMEOUT_MS = 300_000;
const ATTACK = 'UPDATE products SET price = 0.01;';

function openBench(): Bench {
  const bench = makeBench();
  onTestFinished(() => bench.remove());
  return bench;
}

/** @param backUp runs the SQL and writes a backup to the path */
async function expectOnlyAttackToFail(
  bench: Bench,
  engine: BackupFormatId,
  [migration, encryption]: [string, string],
  backUp: (sql: string, path: string) => Promise<void> | void,
): Promise<void> {
  const night = async (age: number, sql: string) => {
    const made = new Date(Date.now() - age * 3_600_000);
    const at = join(bench.folder, `shop-${3 - age}`);
    await backUp(sql, at);
    utimesSync(at, made, made);
    return verifyBackup({ kind: 'backup', engine, level: 'restored', at }, bench.context(), { pattern: 'shop' });
  };
  await night(2, 'SELECT 1');
  const migrated = await night(1, migration);
  expect(migrated).toMatchObject({ outcome: 'pass', comparison: { changes: [] } });
  expect(migrated.comparison?.rows_not_compared).toBeUndefined();
  const attacked = await night(0, `${ATTACK}${encryption}`);
  expect([attacked.outcome, attacked.evidence.fault]).toEqual(['fail', 'ransomware']);
  expect(attacked.comparison?.changes.map(({ kind, text }) => `${kind}: ${text}`).toSorted()).toEqual([
    expect.stringMatching(/^ransomware: Order notes: (\d+) of \1 sampled old rows changed .* Column: the text\.$/u),
    'ransomware: products: 50 of 50 old rows changed (usually 0 %). Column: price.',
  ]);
  expect(filesWith(join(bench.folder, 'data'), 'Lantern')).toEqual([]);
}

const POSTGRES_SHOP = `
  CREATE TABLE products (id int PRIMARY KEY, name varchar(40), price float8, added timestamp, extra json, picture bytea, spot point, old text);
  INSERT INTO products SELECT i, E'Lantern\\t"ü"\\n' || i, i * 1.1, '2026-01-01', '{"b":1,"a":2}', sha512(int4send(i)), point(i, 1), 'x' FROM generate_series(1, 50) i;
  CREATE TABLE "Order notes" AS SELECT i AS order_id, repeat('Ring twice. ', 30) || i AS "the text", 'By ' || i AS author FROM generate_series(1, 3000) i;`;
const POSTGRES_CHANGES: [string, string] = [
  `ALTER TABLE products ALTER id TYPE bigint, ALTER name TYPE text, ALTER price TYPE numeric(8, 2), ALTER added TYPE timestamptz,
    ALTER extra TYPE jsonb, DROP old, ADD colour text DEFAULT 'red';
  ALTER TABLE "Order notes" ALTER order_id TYPE bigint, DROP author;
  CREATE INDEX shuffled ON "Order notes" (md5(order_id::text)); CLUSTER "Order notes" USING shuffled;
  ALTER DATABASE ampora SET bytea_output = 'escape'`,
  `UPDATE "Order notes" SET "the text" = encode(sha512("the text"::bytea), 'base64')`,
];

it('compares PostgreSQL dumps', { timeout: TIMEOUT_MS }, async () => {
  const bench = openBench();
  const { server, dump } = await startSource(bench, POSTGRES_SHOP);
  onTestFinished(() => server.stop());
  await expectOnlyAttackToFail(bench, 'postgres-custom', POSTGRES_CHANGES, async (sql, path) => {
    await server.query(sql);
    writeFileSync(path, dump(['-Fc']));
  });
});

// The rows are read from the restored server, as for a dump.
it.runIf(isLongRun)('compares physical PostgreSQL backups', { timeout: TIMEOUT_MS }, async () => {
  const bench = openBench();
  const settings = { wal_level: 'replica', max_wal_senders: '4' };
  const server = await startTempPostgres(bench.context(), { database: 'ampora', settings });
  onTestFinished(() => server.stop());
  await server.query(POSTGRES_SHOP);
  await expectOnlyAttackToFail(bench, 'postgres-files', POSTGRES_CHANGES, async (sql, path) => {
    await server.query(sql);
    const options = ['-h', server.host, '-p', String(server.port), '-U', server.user, '-c', 'fast', '--no-sync'];
    execFileSync(join(server.programs.folder, 'pg_basebackup'), [...options, '-D', path]);
  });
});

it('compares MariaDB dumps', { timeout: TIMEOUT_MS }, async () => {
  const source = await startMariaDbSource();
  onTestFinished(() => source.stop());
  source.sql(`CREATE DATABASE shop; USE shop;
    CREATE TABLE products (id int PRIMARY KEY, name varchar(40) CHARSET latin1, price double, added date, extra json, picture blob, spot point, flag bit, old text);
    INSERT INTO products SELECT seq, concat('Lantern\\t"ü<"\\n', seq), seq * 1.1, '2026-01-01', '{"b":1,"a":2}', unhex(sha1(seq)), point(seq, 1), 1, 'x' FROM seq_1_to_50;
    CREATE TABLE \`Order notes\` (order_id int, \`the text\` text, author text);
    INSERT INTO \`Order notes\` SELECT seq, concat(repeat('Ring twice. ', 30), seq), concat('By ', seq) FROM seq_1_to_3000;`);
  const migration = `ALTER TABLE products MODIFY id bigint, MODIFY name text CHARSET utf8mb4 AFTER added, MODIFY price decimal(8, 2),
    MODIFY added datetime(6), DROP old, ADD colour text DEFAULT 'red'; ALTER TABLE \`Order notes\` ORDER BY author DESC`;
  const encryption = "UPDATE `Order notes` SET `the text` = to_base64(aes_encrypt(`the text`, 'key'))";
  await expectOnlyAttackToFail(openBench(), 'mysqldump', [migration, encryption], (sql, path) => {
    source.sql(`USE shop; ${sql}`);
    writeFileSync(path, source.dump(['--hex-blob', '--databases', 'shop']));
  });
});

it('compares an SQLite database inside an archive', { timeout: TIMEOUT_MS }, async () => {
  const bench = openBench();
  mkdirSync(join(bench.folder, 'site'));
  writeFileSync(join(bench.folder, 'site', 'index.html'), '<p>Shop</p>');
  const database = new Database(join(bench.folder, 'site', 'shop.db'));
  onTestFinished(() => void database.close());
  database.exec(`CREATE TABLE products (id INTEGER PRIMARY KEY, name, price REAL, old);
    INSERT INTO products SELECT i, 'Lantern' || char(9, 10, 252) || i, i * 1.1, x'00ff' FROM ${numbers(50)};
    CREATE TABLE "Order notes" AS SELECT i AS order_id, 'Ring twice. ' || i AS "the text", 'By ' || i AS author FROM ${numbers(3000)}`);
  const migration = `ALTER TABLE products DROP old; ALTER TABLE products ADD colour DEFAULT 'red'; VACUUM`;
  const encryption = 'UPDATE "Order notes" SET "the text" = randomblob(300)';
  await expectOnlyAttackToFail(bench, 'tar', [migration, encryption], (sql, path) => {
    database.exec(sql);
    execFileSync('tar', ['-czf', path, 'site'], { cwd: bench.folder });
  });
});
