import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { gunzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { digestRows } from '../../../electron/engine/comparison/previous/rows/digest-rows.ts';
import { TableDigests } from '../../../electron/engine/comparison/previous/rows/digests.ts';
import { parseWalSegment } from '../../../electron/engine/databases/postgres/replay/wal-records.ts';
import { POSTGRES } from '../../../electron/engine/databases/postgres/server/dialect.ts';
import { scanOnDisk, StreamScan } from '../../../electron/engine/backups/file-types/run-scan.ts';
import { readBundleHeader } from '../../../electron/engine/backups/formats/git/bundle-chain.ts';
import { CorruptDump } from '../../../electron/engine/databases/postgres/dump/dump-item.ts';
import { filterPsqlInput } from '../../../electron/engine/databases/postgres/dump/filter-psql-input.ts';
import { SCHEMES } from '../../../electron/engine/snapshots/checks/master-key/schemes.ts';
import { MYSQL_LOGINS } from '../../../electron/engine/databases/mysql/logins.ts';
import { POSTGRES_LOGINS } from '../../../electron/engine/databases/postgres/logins.ts';
import { qcow2, sparseVmdk } from '../../support/disk-images.ts';
import { ENCRYPTED_VALUES, masterKeyOf, schemeOfColumn } from '../../support/encrypted-values.ts';
import {
  chunksOf,
  damaged,
  damagedText,
  expectNoStrayValue,
  fuzz,
  inFolder,
  oneDamaged,
  streamOf,
} from '../../support/fuzz.ts';

it('a corrupt WAL segment gives no time that the intact one lacks', () => {
  const segment = gunzipSync(readFileSync(new URL('../../fixtures/wal/postgres-15.gz', import.meta.url)));
  const times = parseWalSegment(segment)?.times.map(({ at }) => at) ?? [];
  expect(times.length).toBeGreaterThan(2);
  // All records are in the first pages, so the segment is declared to end there.
  const sample = Buffer.from(segment.subarray(0, 32_768));
  sample.writeUInt32LE(sample.length, 32);
  const inputs = fc.oneof(damaged(sample.subarray(0, 128)), damaged(sample));
  return fuzz(inputs, { rounds: 100 }, (bytes) => {
    const parsed = parseWalSegment(Buffer.concat([bytes, sample.subarray(bytes.length)], sample.length));
    expectNoStrayValue(parsed);
    expect(times).toEqual(expect.arrayContaining(parsed?.times.map(({ at }) => at) ?? []));
  });
});

it('a corrupt disk image, video or JSON file is scanned, on disk and as a stream', () => {
  const padded = (text: string, size: number): Buffer => Buffer.concat([Buffer.from(text, 'latin1')], size);
  const samples = Object.entries({
    'a.qcow2': qcow2(),
    'a.vmdk': sparseVmdk(),
    'a.vhd': Buffer.concat([padded('conectix', 512), padded('cxsparse', 1024), padded('conectix', 512)]),
    'a.img': Buffer.concat([Buffer.alloc(512), padded('EFI PART', 600)]),
    'a.mp4': padded('\0\0\0\x10ftypisom\0\0\0\0\0\0\0\x20mdat', 48),
    'a.json': Buffer.from('{ "a": [1, "b\\"", { "error": null }], /* c */ "d": 2 }\n'),
  });
  // The numbers that matter are in the first bytes.
  const heads = samples.map(([name, bytes]) =>
    damaged(bytes.subarray(0, 104)).map((head) => [name, Buffer.concat([head, bytes.subarray(head.length)])] as const),
  );
  return fuzz(fc.oneof(oneDamaged(samples), ...heads), { rounds: 150 }, async ([name, bytes]) => {
    const streamed = new StreamScan(name, null);
    for (const chunk of chunksOf(bytes, 700)) streamed.take(chunk);
    const onDisk = await inFolder({ [name]: bytes }, (folder) => scanOnDisk(join(folder, name), name, bytes.length));
    expectNoStrayValue([onDisk.refersTo, streamed.finish().refersTo]);
  });
});

it('a corrupt header of a git bundle gives only object IDs', () => {
  const sample = `# v3 git bundle\n@filter=blob:none\n-${'a'.repeat(40)} first\n${'b'.repeat(40)} refs/heads/main\n\nPACK`;
  return fuzz(damaged(Buffer.from(sample), ['-']), { rounds: 30 }, async (bundle) => {
    const header = await inFolder({ bundle }, (folder) => readBundleHeader(join(folder, 'bundle')));
    for (const id of [...(header?.prerequisites ?? []), ...(header?.refs.values() ?? [])])
      expect(id).toMatch(/^[0-9a-f]{40,64}$/u);
  });
});

it('a corrupt SQL dump reaches psql the same way in any chunks, or is refused', () => {
  const sample = Buffer.from(
    "\\connect shop\n\\set ON_ERROR_STOP on\n-- note\nCREATE TABLE a (b text DEFAULT 'c;');\nCOPY a FROM stdin;\nd\n\\.\nSELECT $x$;$x$;\n",
  );
  const filter = async (bytes: Buffer, size: number): Promise<string> => {
    const options = { canRestrict: false, isSuperuser: false };
    return (await buffer(filterPsqlInput(streamOf(bytes, size), options))).toString('latin1');
  };
  const inputs = damaged(sample, [...'\\\'";$`', '/*', '--', '\\.\n']);
  return fuzz(inputs, { rounds: 100, refusals: [CorruptDump] }, async (bytes) => {
    expect(await filter(bytes, 7)).toBe(await filter(bytes, 1000));
  });
});

it('sampled rows give valid digests without their values, whatever the server answers', async () => {
  const columns = ['"id"\t1\tint4', '"email"\t0\ttext', '"data"\t0\tjsonb'].map((one) => `"orders"\t${one}`).join('\n');
  const row = (id: number): string =>
    `0\t0\t${id}\t${JSON.stringify([`${id}`, '{"b":1.5e+3,"a":[]}', `someone-${id}@example.com`])}`;
  const rows = [1, 2, 3].map(row).join('\n');
  const digest = (answers: { columns?: string; rows?: string }) => {
    const query = async (sql: string) =>
      sql === POSTGRES.columns ? (answers.columns ?? columns) : (answers.rows ?? rows);
    const database = { name: 'shop', dialect: POSTGRES, query, rows: new Map([['orders', 3]]) };
    return digestRows(database, Buffer.alloc(32), new AbortController().signal);
  };
  expect((await digest({}))[0]?.samples[0]?.rows).toHaveLength(3);
  const marks = [...'\t"\\[]{}'];
  const inputs = fc.oneof(
    fc.record({ columns: damagedText(columns, marks) }),
    fc.record({ rows: damagedText(rows, marks) }),
  );
  await fuzz(inputs, { rounds: 100 }, async (answers) => {
    for (const table of await digest(answers)) {
      expect(JSON.stringify(TableDigests.parse(table))).not.toContain('@example');
      for (const one of table.samples.flatMap((sample) => sample.rows))
        expect(one).toHaveLength(1 + 4 * (1 + table.columns.length));
    }
  });
});

describe('a corrupt value never validates a wrong secret', () => {
  it.each(ENCRYPTED_VALUES)('if it was made by %s', (_, column, key, value) => {
    const scheme = schemeOfColumn(column, value);
    const schemes = [scheme ?? expect.fail(), SCHEMES.unknown];
    const tries = schemes.map((one) => [one.shape, one.prepare(masterKeyOf(`X${key.slice(1)}`))] as const);
    const encoding = /^[\da-f]+$/u.test(value) ? 'hex' : value.startsWith('gAAAA') ? 'base64url' : 'base64';
    const decoded = damaged(Buffer.from(value, encoding), ['"']).map((bytes) => bytes.toString(encoding));
    return fuzz(fc.oneof(damagedText(value, ['=', 'A', '"']), decoded), { rounds: 20 }, (text) => {
      for (const [shape, opens] of tries) if (shape.test(text)) expect(opens(text)).not.toBe(true);
    });
  });

  it('if it is a password hash', () => {
    const samples = ['SCRAM-SHA-256$16:c2FsdA==$a2V5:a2V5', `md5${'a'.repeat(32)}`, `*${'A'.repeat(40)}`];
    const inputs = [...samples, `$A$000$${'s'.repeat(20)}${'d'.repeat(43)}`].map((one) => damagedText(one, ['$', ':']));
    return fuzz(fc.oneof(...inputs), { rounds: 60 }, async (stored) => {
      for (const logins of [POSTGRES_LOGINS, MYSQL_LOGINS])
        expect(await logins.fits(stored, 'shop', 'wrong')).not.toBe(true);
    });
  });
});
