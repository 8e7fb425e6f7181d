// @needs lz4
import { execFileSync } from 'node:child_process';
import { deflateSync, zstdCompressSync } from 'node:zlib';
import { afterAll, describe, expect, it } from 'vitest';
import { openArchive } from '../../../../../electron/engine/databases/postgres/dump/read-archive.ts';
import { makeBench } from '../../../../support/probe.ts';

const COMPRESSIONS = ['none', 'gzip', 'lz4', 'zstd'] as const;
type Compression = (typeof COMPRESSIONS)[number];

const int = (value: number): Buffer => {
  const bytes = Buffer.alloc(5);
  bytes.writeUInt8(value < 0 ? 1 : 0);
  bytes.writeUInt32LE(Math.abs(value), 1);
  return bytes;
};
const text = (value: string | null): Buffer =>
  value === null ? int(-1) : Buffer.concat([int(Buffer.byteLength(value)), Buffer.from(value)]);

function compress(rows: string, compression: Compression): Buffer {
  switch (compression) {
    case 'none':
      return Buffer.from(rows);
    case 'gzip':
      return deflateSync(rows);
    case 'lz4':
      return execFileSync('lz4', ['-q', '-c'], { input: rows });
    case 'zstd':
      return zstdCompressSync(rows);
  }
}

/**
 * Builds a custom-format pg_dump archive with a one-column table, following the PostgreSQL source for each format
 * version.
 */
function archive(version: number, compression: Compression, rows: string): Buffer {
  const entry = (id: number, type: string, sql: string, copy: string, hasData: boolean): Buffer =>
    Buffer.concat([
      int(id),
      int(hasData ? 1 : 0),
      text('1259'),
      text('16384'),
      text('lamps'),
      text(type),
      ...(version >= 11 ? [int(2)] : []),
      text(sql),
      text(''),
      text(copy),
      text('quay'),
      text(''),
      ...(version >= 14 ? [text('heap')] : []),
      ...(version >= 16 ? [int(114)] : []),
      text('keeper'),
      text('false'),
      text(null),
      Buffer.from([hasData ? 1 : 3]),
      Buffer.alloc(8),
    ]);
  const packed = compress(rows, compression);
  const half = packed.length >> 1;
  return Buffer.concat([
    Buffer.from('PGDMP'),
    Buffer.from([1, version, 0, 4, 8, 1]),
    version >= 15 ? Buffer.from([COMPRESSIONS.indexOf(compression)]) : int(compression === 'none' ? 0 : -1),
    ...[5, 30, 14, 9, 1, 126, 0].map(int),
    text('harbour'),
    text('17.2 (Debian)'),
    text('17.2'),
    int(2),
    entry(7, 'TABLE', 'CREATE TABLE quay.lamps (a text);\n', '', false),
    entry(9, 'TABLE DATA', '', 'COPY quay.lamps (a) FROM stdin;\n', true),
    Buffer.from([1]),
    int(9),
    int(half),
    packed.subarray(0, half),
    int(packed.length - half),
    packed.subarray(half),
    int(0),
  ]);
}

describe('a pg_dump archive', () => {
  const bench = makeBench();
  afterAll(() => bench.remove());
  const rows = `${'a lamp by the quay\n'.repeat(20_000)}\\.\n\n\n`;

  async function read(bytes: Buffer) {
    const found = await openArchive(
      '',
      (async function* () {
        for (let at = 0; at < bytes.length; at += 1000) yield bytes.subarray(at, at + 1000);
      })(),
      bench.context(),
    );
    const statements: string[] = [];
    const taken: Buffer[] = [];
    for await (const group of found?.items ?? []) {
      for (const item of group) {
        if (item.type === 'rows') taken.push(item.bytes);
        else if ('sql' in item) statements.push(item.sql.toString().trim());
      }
    }
    return {
      madeAt: found?.head.madeAt ?? null,
      statements: statements.slice(-2),
      rows: Buffer.concat(taken).toString(),
      extraBytes: found?.extraBytes,
    };
  }

  it.each([
    [10, 'gzip'],
    [12, 'none'],
    [13, 'gzip'],
    [14, 'gzip'],
    [15, 'lz4'],
    [16, 'zstd'],
    [16, 'none'],
  ] as const)('of version 1.%i in %s is read as it was written', async (version, compression) => {
    const found = await read(archive(version, compression, rows));
    expect(found.rows === rows).toBe(true);
    expect(found.statements).toEqual(['CREATE TABLE quay.lamps (a text)', 'COPY quay.lamps (a) FROM stdin;']);
    expect(found.madeAt).toEqual(new Date(2026, 1, 9, 14, 30, 5));
  });

  it('that lacks its data, or is followed by another one, is corrupt', async () => {
    const whole = archive(16, 'gzip', rows);
    expect(await read(Buffer.concat([whole, Buffer.from('more')]))).toMatchObject({ extraBytes: 4 });
    await expect(read(Buffer.concat([whole, Buffer.from('done\n'), whole]))).rejects.toThrow('two dumps');
    await expect(read(Buffer.concat([whole, whole]))).rejects.toThrow('two dumps');
    await expect(read(whole.subarray(0, whole.length - 7))).rejects.toThrow(/is truncated/u);
  });
});
