// @needs mariadb
/** A dump with tables that are large enough to be loaded side by side. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { findTableRanges } from '../../../../electron/engine/databases/mysql/dump/table-ranges.ts';
import { streamOf } from '../../../support/fuzz.ts';
import { startMariaDbSource } from '../../../support/mariadb.ts';
import { type Bench, makeBench } from '../../../support/probe.ts';

const TABLES = ['invoices', 'payments', 'audited'];
const STATE = `SELECT concat_ws(' ', ${TABLES.map((table) => `(SELECT sum(crc32(concat(id, note, unix_timestamp(at)))) FROM ${table})`).join(', ')},
  (SELECT count(*) FROM log),
  (SELECT group_concat(table_name, index_name, column_name, sub_part IS NULL, index_comment ORDER BY table_name, index_name, seq_in_index)
   FROM information_schema.statistics WHERE table_schema = 'ledger'))`;

let bench: Bench;
let dump: string;
let state: string;

beforeAll(async () => {
  bench = makeBench();
  const source = await startMariaDbSource();
  const create = (table: string): string => `
    CREATE TABLE ${table} (id int AUTO_INCREMENT PRIMARY KEY, code int UNIQUE, note text, at timestamp,
      KEY by_note (note(8), at) COMMENT 'für, später', KEY by_time (at));
    INSERT INTO ${table} SELECT seq, seq, repeat(concat('ä;\\n', md5(seq)), 120), from_unixtime(1e9 + seq) FROM seq_0_to_1100;`;
  source.sql(`SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO'; CREATE DATABASE ledger CHARACTER SET utf8mb4; USE ledger;
    ${TABLES.map(create).join('')}
    CREATE TABLE log (id int);
    CREATE TRIGGER noted AFTER INSERT ON audited FOR EACH ROW INSERT INTO log VALUES (NEW.id);`);
  dump = source.dump(['--databases', 'ledger']).toString();
  state = source.sql(`USE ledger; ${STATE}`).trim();
  await source.stop();
});
afterAll(() => bench.remove());

const rangesOf = (text: string) => findTableRanges(streamOf(Buffer.from(text), 70_000));

function test(text: string) {
  writeFileSync(join(bench.folder, 'ledger.sql'), text);
  // The dump alters each of its four tables twice, and a load by table does so again for two of them.
  const altered = "SELECT variable_value FROM information_schema.global_status WHERE variable_name = 'COM_ALTER_TABLE'";
  const assert = [
    { query: STATE, stdout: { equals: state } },
    { query: altered, stdout: { equals: '12' } },
  ];
  return bench.probe({ kind: 'backup', engine: 'mysqldump', at: 'ledger.sql', level: 'asserted', assert });
}

it('takes the rows of the large tables without a trigger, and leaves every other byte in order', async () => {
  const { rest = [], tables = [] } = (await rangesOf(dump)) ?? {};
  const bytes = Buffer.from(dump);
  expect(tables.map(({ name }) => name).toSorted()).toEqual(['invoices', 'payments']);
  for (const { name, rows, addIndexes } of tables) {
    const text = bytes.toString('utf8', rows.start, rows.end);
    expect([text.slice(0, 22), text.slice(-2)]).toEqual([`INSERT INTO \`${name}\``, ');']);
    expect(addIndexes.toString()).toMatch(
      /^ALTER TABLE `\w+` ADD KEY `by_note` .*später', ADD KEY `by_time` \(`at`\);/u,
    );
  }
  const all = [...rest, ...tables.map(({ rows }) => rows)].toSorted((a, b) => a.start - b.start);
  expect(Buffer.concat(all.map(({ start, end }) => bytes.subarray(start, end))).equals(bytes)).toBe(true);
});

it.each([
  'DELETE FROM invoices;',
  'ALTER TABLE `invoices` ADD COLUMN `paid` int;',
  'INSERT INTO `audited` VALUES (9999, 9999, NULL, NULL);',
  'DROP TABLE `payments`; CREATE TABLE `payments` (id int);',
])('keeps the order of a dump that ends with %s', async (statement) => {
  expect(await rangesOf(`${dump}\n${statement}\n`)).toBeNull();
});

it('restores the same rows and indexes as the source has', async () => {
  const { outcome, summary } = await test(dump);
  expect(outcome, summary).toBe('pass');
});

it('fails for a duplicate in a large table, and names the line of the dump', async () => {
  const at = dump.indexOf('INSERT INTO `payments`');
  const { outcome, summary } = await test(dump.slice(0, at) + dump.slice(at).replace('(7,7,', '(7,6,'));
  expect(outcome).toBe('fail');
  // The server does not get the line that enables the client's sandbox.
  const line = dump
    .slice(0, at)
    .split('\n')
    .filter((text) => !text.includes('!999999')).length;
  expect(summary).toContain(` at line ${line}:`);
});
