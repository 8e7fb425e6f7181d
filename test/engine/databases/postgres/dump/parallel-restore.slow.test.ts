// @needs postgres
import { randomBytes } from 'node:crypto';
import { globSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { ProbeResult } from '../../../../../electron/contract/readiness.ts';
import { RowSpool } from '../../../../../electron/engine/databases/postgres/dump/row-spool.ts';
import { startSource, type Source } from '../../../../support/postgres.ts';
import { makeBench } from '../../../../support/probe.ts';

/** While the first session loads the large table, a second session loads the small ones. */
const SHOP = `
  CREATE TABLE a_large AS SELECT n AS id, repeat(md5(n::text), 30) AS body FROM generate_series(1, 6000) n;
  ALTER TABLE a_large ADD PRIMARY KEY (id);
  CREATE TABLE "b small" (id int PRIMARY KEY, large int REFERENCES a_large, name text UNIQUE);
  INSERT INTO "b small" VALUES (1, 5001, 'Zoë'), (2, 5002, 'Kim');
  CREATE TABLE parts (large int REFERENCES a_large) PARTITION BY HASH (large);
  CREATE TABLE part PARTITION OF parts FOR VALUES WITH (MODULUS 1, REMAINDER 0);
  CREATE INDEX ON parts (large);
  CREATE TABLE z_last (large int REFERENCES a_large);
  INSERT INTO parts VALUES (1);
  SELECT lo_from_bytea(7777, 'photo');`;
const CONTENT = `SELECT (SELECT md5(string_agg(body, '')) FROM a_large), (SELECT string_agg(name, ',') FROM "b small"), (SELECT count(*) FROM parts),
  lo_get(7777), (SELECT count(*) FROM pg_index WHERE indisvalid), (SELECT count(*) FROM pg_constraint)`;

const bench = makeBench();
let source: Source;
beforeAll(async () => {
  source = await startSource(bench, SHOP);
});
afterAll(async () => {
  await source.server.stop();
  bench.remove();
});

async function prove(
  at: string,
  engine: 'postgres-custom' | 'postgres-plain' = 'postgres-custom',
): Promise<ProbeResult> {
  const assert = [{ query: CONTENT, stdout: { equals: await source.server.query(CONTENT) } }];
  return bench.probe({ kind: 'backup', engine, at, level: 'asserted', assert });
}

describe('a dump that is large enough for several sessions', () => {
  it.each(['custom', 'directory'])('is restored completely, with its order and encoding: %s', async (format) => {
    source.dump([`--format=${format}`, '-Z0', '--encoding=LATIN1', '-f', join(bench.folder, format)]);
    expect(await prove(format)).toMatchObject({ outcome: 'pass' });
  });

  it('is restored completely from plain SQL', async () => {
    source.dump(['--encoding=LATIN1', '-f', join(bench.folder, 'plain.sql')]);
    expect(await prove('plain.sql', 'postgres-plain')).toMatchObject({ outcome: 'pass' });
  });

  it.each<[string, (text: string) => string, object]>([
    ['a wrong row', (text) => text.replace('\t5002\tKim', '\t500x\tKim'), { level: 'listed' }],
    [
      'no end',
      (text) => text.slice(0, text.indexOf('-- PostgreSQL database dump complete')),
      { level: 'seen', fault: 'cut-off' },
    ],
  ])('fails as plain SQL with %s', async (_name, change, evidence) => {
    writeFileSync(join(bench.folder, 'changed.sql'), change(source.dump([]).toString()));
    expect(await prove('changed.sql', 'postgres-plain')).toMatchObject({ outcome: 'fail', evidence });
  });

  it('passes its rows in order through a spool that is smaller than they are', async () => {
    const spool = new RowSpool(join(bench.folder, 'spool'), 1000);
    const rows = randomBytes(7777);
    const read = buffer(spool.read());
    for (const part of [rows.subarray(0, 300), rows.subarray(300)]) await spool.write(part);
    spool.end();
    expect(await read).toEqual(rows);
    spool.close();
  });

  it('is not called intact when a checksum is wrong, in a table of the second session', async () => {
    const folder = join(bench.folder, 'damaged');
    source.dump(['-Fd', '-Z0', '-f', folder]);
    const small = globSync(join(folder, '*.dat')).find((path) => readFileSync(path).includes('\tKim')) ?? '';
    const packed = gzipSync(readFileSync(small));
    writeFileSync(`${small}.gz`, packed.fill(0, packed.length - 8, packed.length - 4));
    rmSync(small);
    const rungs = [{ level: 'seen' }, { level: 'listed', ok: false }];
    expect(await prove(folder)).toMatchObject({ outcome: 'fail', evidence: { level: 'seen', rungs } });
  });

  it.each([
    ['\t500x\tKim', 'the table data b small'],
    ['\t9002\tKim', 'foreign key'],
  ])('fails with the row %j', async (row, words) => {
    const dump = source.dump(['-Fc', '-Z0']);
    const path = join(bench.folder, 'changed');
    dump.write(row, dump.indexOf('\t5002\tKim'));
    writeFileSync(path, dump);
    expect(statSync(path).size).toBeGreaterThan(4 * 2 ** 20);
    expect(await prove(path)).toMatchObject({ outcome: 'fail', summary: expect.stringContaining(words) });
  });
});
