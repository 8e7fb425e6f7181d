// @needs 7z
import { closeSync, mkdirSync, openSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import Database from 'better-sqlite3';
import * as fc from 'fast-check';
import { afterAll, describe, expect, it } from 'vitest';
import type { BackupFormatId } from '../../../electron/contract/check.ts';
import { FaultError } from '../../../electron/engine/backups/core/fault.ts';
import type { BackupInspection } from '../../../electron/engine/backups/formats/format.ts';
import { FORMATS } from '../../../electron/engine/detection/formats/registry.ts';
import { BoltFile } from '../../../electron/engine/backups/formats/etcd/bolt-file.ts';
import { readXbstream } from '../../../electron/engine/databases/mysql/mariabackup/read-xbstream.ts';
import { readEntryKey } from '../../../electron/engine/base/files/protobuf.ts';
import { readSqliteText } from '../../../electron/engine/databases/sqlite/file/read-sqlite-text.ts';
import { splitSqliteText } from '../../../electron/engine/databases/sqlite/file/split-sqlite-text.ts';
import { hasLostCommits } from '../../../electron/engine/databases/sqlite/file/sqlite-log.ts';
import { TarFault } from '../../../electron/engine/backups/formats/tar/tar-fault.ts';
import { readMembers } from '../../../electron/engine/backups/formats/tar/tar-members.ts';
import { listArchive } from '../../../electron/engine/backups/formats/zip/seven-zip.ts';
import { ByteSource } from '../../../electron/engine/backups/layers/byte-source.ts';
import { damaged, fuzz, oneDamaged, readSample, STRAY_VALUE, streamOf } from '../../support/fuzz.ts';
import { makeBench } from '../../support/probe.ts';
import { InconclusiveError } from '../../../electron/engine/backups/core/outcome.ts';

const bench = makeBench();
afterAll(() => bench.remove());

const SQL_WORDS = [
  ';',
  "'",
  '"',
  '`',
  '[',
  '--',
  '/*',
  '*/',
  '\\',
  'END;',
  'BEGIN;',
  '\nDELIMITER ;;\n',
  '\n.shell x\n',
];
const refusals = [InconclusiveError];

function write(name: string, bytes: Buffer): string {
  writeFileSync(join(bench.folder, name), bytes);
  return join(bench.folder, name);
}

async function inspect(engine: BackupFormatId, path: string): Promise<BackupInspection> {
  const format = FORMATS[engine];
  if ('repository' in format) throw new Error(`${engine} is not a format of files.`);
  const found = await format.inspect(path, bench.context());
  expect(JSON.stringify(found)).not.toMatch(STRAY_VALUE);
  return found;
}

/** Matches if only comments follow the last semicolon. */
const WHOLE_LAST_STATEMENT = /;(?:\s|(?:--|#|\\)[^\n]*(?:\n|$)|\/\*[^;]*?\*\/)*$/u;

describe('a corrupt backup with checksums', () => {
  it.each([
    ['redis', 'dump.rdb'],
    ['etcd', 'etcd.db'],
  ] as const)('is never intact: %s', async (engine, name) => {
    const sample = readSample(name);
    expect((await inspect(engine, write(name, sample))).intact?.ok).toBe(true);
    await fuzz(damaged(sample), { rounds: 60, refusals }, async (bytes) => {
      const { intact, listed } = await inspect(engine, write(name, bytes));
      // Redis ignores bytes after the checksum, so they only cause a warning.
      const isAppendedTo = engine === 'redis' && listed.warning !== undefined && bytes.indexOf(sample) === 0;
      expect(intact?.ok === true).toBe(bytes.equals(sample) || isAppendedTo);
    });
  });

  it.each(['zip', '7z'] as const)('is intact only with all its bytes: %s', async (type) => {
    const sample = readSample(`files.${type}`);
    // Zip checksums do not cover an entry's name or type.
    const sizesIn = async (bytes: Buffer): Promise<number[] | null> => {
      const path = write(type, bytes);
      if ((await inspect(type, path)).intact?.ok !== true) return null;
      const listing = await listArchive({ type, path, password: undefined }, bench.context());
      return 'fault' in listing ? [] : listing.entries.map(({ size }) => size).filter((size) => size > 0);
    };
    const sound = await sizesIn(sample);
    expect(sound).toHaveLength(2);
    await fuzz(damaged(sample), { rounds: 8, refusals }, async (bytes) =>
      expect((await sizesIn(bytes)) ?? sound).toEqual(sound),
    );
  });

  it('is intact only with all its values: vault', async () => {
    // Corrupt the uncompressed data, or the gzip checksum would catch everything first.
    const sample = gunzipSync(readSample('../vault.snap'));
    const read = (bytes: Buffer) => inspect('vault', write('vault', gzipSync(bytes)));
    const sound = await read(sample);
    expect(sound.intact?.ok).toBe(true);
    await fuzz(damaged(sample), { rounds: 20, refusals }, async (bytes) => {
      const { intact, listed } = await read(bytes);
      if (intact?.ok === true) expect(listed).toEqual(sound.listed);
    });
  });
});

describe('corrupt SQL text', () => {
  const hasHeadOf = (sample: Buffer, bytes: Buffer): boolean =>
    bytes.indexOf(sample.subarray(0, sample.indexOf('CREATE TABLE'))) === 0;

  it('from MariaDB that has its first line is complete only with its last line', async () => {
    const sample = readSample('mariadb.sql');
    expect((await inspect('mysqldump', write('dump.sql', sample))).listed.ok).toBe(true);
    await fuzz(damaged(sample, SQL_WORDS), { rounds: 40, refusals }, async (bytes) => {
      const { listed } = await inspect('mysqldump', write('dump.sql', bytes));
      if (listed.ok === true && hasHeadOf(sample, bytes)) expect(bytes.toString()).toContain('Dump completed');
    });
  });

  it.each([
    ['adminer-mysql', 'mysqldump', /-- \d{4}-/u],
    ['adminer-postgres', 'postgres-plain', /-- \d{4}-/u],
    ['gitea-mysql', 'mysqldump', WHOLE_LAST_STATEMENT],
    ['gitea-postgres', 'postgres-plain', WHOLE_LAST_STATEMENT],
  ] as const)('from %s that has its first line is complete only with an end marker', async (name, engine, end) => {
    const sample = readFileSync(new URL(`../backups/sql-exports/${name}.sql`, import.meta.url));
    expect((await inspect(engine, write('export.sql', sample))).listed.ok).toBe(true);
    await fuzz(damaged(sample, SQL_WORDS), { rounds: 20, refusals }, async (bytes) => {
      const { listed } = await inspect(engine, write('export.sql', bytes));
      if (listed.ok === true && hasHeadOf(sample, bytes)) expect(bytes.toString()).toMatch(end);
    });
  });

  it.each([
    ['gitea-mysql', 'mysqldump'],
    ['gitea-postgres', 'postgres-plain'],
  ] as const)('from %s is truncated if it ends at a slash in a value', async (name, engine) => {
    const sample = readFileSync(new URL(`../backups/sql-exports/${name}.sql`, import.meta.url));
    const cut = Buffer.concat([sample, Buffer.from("INSERT INTO webhook VALUES (1,'https://")]);
    expect((await inspect(engine, write('export.sql', cut))).listed).toMatchObject({ ok: false, fault: 'cut-off' });
  });

  it('from SQLite that has its first line is complete only with its last line', () => {
    const sample = readSample('sqlite.sql');
    expect(readSqliteText(write('dump.sql', sample))).toBe(1);
    return fuzz(damaged(sample, SQL_WORDS), { rounds: 60, refusals: [FaultError] }, (bytes) => {
      readSqliteText(write('dump.sql', bytes));
      if (hasHeadOf(sample, bytes)) expect(bytes.toString()).toMatch(/COMMIT|END/iu);
    });
  });

  it('from SQLite is split losslessly, never with two statements in one piece', () => {
    const database = new Database(':memory:').exec('CREATE TABLE lamps(id, note)');
    return fuzz(damaged(readSample('sqlite.sql'), SQL_WORDS), { rounds: 100 }, (bytes) => {
      const statements = [...splitSqliteText(write('split.sql', bytes))];
      expect(statements.map(({ before, sql }) => before + sql).join('')).toBe(bytes.toString());
      for (const { sql } of statements.filter(({ isWhole }) => isWhole))
        expect(() => database.prepare(sql)).not.toThrow(/more than one statement/u);
    }).finally(() => database.close());
  });

  it('from mydumper is complete only if each file ends with a statement', async () => {
    const names = readdirSync(new URL('../../fixtures/fuzz/mydumper', import.meta.url)).map(
      (name) => `mydumper/${name}`,
    );
    const files = names.map((name) => [name, readSample(name)] as const);
    mkdirSync(join(bench.folder, 'mydumper'));
    const isListed = async (...changed: [string, Buffer][]): Promise<boolean> => {
      for (const file of new Map([...files, ...changed])) write(...file);
      return (await inspect('mydumper', join(bench.folder, 'mydumper'))).listed.ok === true;
    };
    expect(await isListed()).toBe(true);
    await fuzz(oneDamaged(files, SQL_WORDS), { rounds: 30, refusals }, async ([name, bytes]) => {
      if (await isListed([name, bytes]))
        expect(bytes.toString('latin1')).toMatch(name.endsWith('.sql') ? /;\s+$|^$/u : /Finished/u);
    });
  });
});

it('a corrupt etcd page is read without hanging, or rejected', () => {
  const sample = readSample('etcd.db');
  // Only use the start of each page, because the rest is mostly empty.
  const heads = Array.from(
    { length: sample.length >> 12 },
    (_, page) => [page << 12, sample.subarray(page << 12, (page << 12) + 200)] as const,
  );
  return fuzz(oneDamaged(heads), { rounds: 150, refusals: [FaultError] }, ([at, head]) => {
    const bytes = Buffer.from(sample);
    head.copy(bytes, at);
    const file = openSync(write('bolt', bytes), 'r');
    try {
      const bolt = new BoltFile(file);
      for (const bucket of bolt.buckets().values()) for (const { value } of bolt.entries(bucket)) readEntryKey(value);
    } finally {
      closeSync(file);
    }
  });
});

it('a corrupt mariabackup stream yields only its own bytes, at their original offsets', async () => {
  const read = async (bytes: Buffer): Promise<string[]> => {
    const chunks: string[] = [];
    await readXbstream(write('files.xb', bytes), bench.context(), (_, at, chunk) =>
      chunks.push(`${at} ${chunk.toString('hex')}`),
    );
    return chunks;
  };
  const sound = await read(readSample('files.xb'));
  await fuzz(
    damaged(readSample('files.xb'), ['../']),
    { rounds: 100, refusals: [FaultError, ...refusals] },
    async (bytes) => {
      expect(sound).toEqual(expect.arrayContaining(await read(bytes)));
    },
  );
});

it('an SQLite WAL has lost commits if a byte before its last frame is changed', async () => {
  const sample = readSample('sqlite.db-wal');
  const lastFrame = -(24 + 512);
  const hasLost = (bytes: Buffer) => hasLostCommits(write('wal', bytes), new AbortController().signal);
  expect(await hasLost(sample)).toBe(false);
  await fuzz(damaged(sample), { rounds: 100 }, async (bytes) => {
    const isLost = await hasLost(bytes);
    if (bytes.length === sample.length && bytes.subarray(lastFrame).equals(sample.subarray(lastFrame)))
      expect(isLost).toBe(!bytes.equals(sample));
  });
});

it.each(['gnu', '0.1', '1.0'])('a corrupt sparse file in a tar (%s) yields integer offsets within its size', (form) => {
  const sample = readSample(`sparse-${form}.tar`);
  // Target the digits of the sparse map, because they are a small part of the archive and must keep their length.
  const digits = [...sample.toString('latin1').matchAll(/\d/gu)].map(({ index }) => index);
  const mistyped = fc
    .tuple(fc.noBias(fc.constantFrom(...digits)), fc.constantFrom(...'09.-ex \n,'))
    .map(([at, sign]) => Buffer.from(sample).fill(sign, at, at + 1));
  return fuzz(fc.oneof(damaged(sample), mistyped), { rounds: 60, refusals: [TarFault] }, (bytes) =>
    readMembers(new ByteSource(streamOf(bytes, 700)), ({ size }) => {
      expect(Number.isSafeInteger(size), `size ${size}`).toBe(true);
      let end = 0;
      return (chunk, at) => {
        expect(Number.isInteger(at) && at >= end && at + chunk.length <= size, `${chunk.length} bytes at ${at}`).toBe(
          true,
        );
        end = at + chunk.length;
      };
    }),
  );
});
