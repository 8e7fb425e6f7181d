import { hash } from 'node:crypto';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  MetadataFiles,
  ManifestCheck,
} from '../../../electron/engine/databases/postgres/base-backup/inspect-data-files.ts';
import { parseJson } from '../../../electron/engine/base/platform/attempt.ts';
import { readManifest } from '../../../electron/engine/detection/applications/find-layouts.ts';
import { findWalGap, segmentOf } from '../../../electron/engine/databases/postgres/replay/wal-names.ts';
import { FaultError } from '../../../electron/engine/backups/core/fault.ts';
import { listBackups } from '../../../electron/engine/databases/postgres/barman/barman-catalog.ts';
import { chainOf, findBackupSets } from '../../../electron/engine/backups/formats/duplicity/backup-sets.ts';
import { findChain } from '../../../electron/engine/databases/sqlite/litestream/replica-chain.ts';
import { damaged, fuzz, inFolder, oneDamaged } from '../../support/fuzz.ts';

describe('a corrupt manifest', () => {
  it('of PostgreSQL is accepted only with its original file list', async () => {
    const head = '{ "PostgreSQL-Backup-Manifest-Version": 1,\n"Files": [\n{ "Path": "PG_VERSION", "Size": 3 }\n],\n';
    const sample = Buffer.from(`${head}"Manifest-Checksum": "${hash('sha256', head)}"}\n`);
    const count = (manifest: Buffer) =>
      inFolder({ manifest }, (folder) => new ManifestCheck(join(folder, 'manifest')).count);
    expect(await count(sample)).toBe(1);
    await fuzz(damaged(sample), { rounds: 60, refusals: [FaultError] }, async (bytes) => {
      expect([await count(bytes), bytes.indexOf(head)]).toEqual([1, 0]);
    });
  });

  it('of an application is read to its end only if it is JSON, and then gives its entries', () => {
    const sample = Buffer.from(
      JSON.stringify([{ file: 'a "}\\.pdf', tags: [{ id: 1 }] }, { file: 'é[' }, { id: 3 }], null, 1),
    );
    return fuzz(damaged(sample, [...'{}[]",\\']), { rounds: 100 }, async (bytes) => {
      const entries: unknown[] = [];
      const isWhole = await inFolder({ 'manifest.json': bytes }, (folder) =>
        readManifest(join(folder, 'manifest.json'), (entry) => entries.push(entry), new AbortController().signal),
      );
      if (isWhole) expect(entries).toEqual([parseJson(bytes.toString())].flat());
      else expect(bytes.equals(sample)).toBe(false);
    });
  });

  it('of Barman gives a time and a size that can be shown', () => {
    const sample = Buffer.from(
      'end_time=2026-10-01 02:00:07.120000+00:00\nsize=23000000\nstatus=DONE\nversion=150004\n',
    );
    return fuzz(damaged(sample, ['.', '-']), { rounds: 60 }, async (bytes) => {
      const [backup] = await inFolder({ 'base/20261001T020000/backup.info': bytes }, listBackups);
      expect(backup?.endedMs).not.toBeNaN();
      for (const number of [backup?.size ?? -1, backup?.major ?? 0])
        expect(Number.isSafeInteger(number) && number >= 0, String(number)).toBe(true);
    });
  });
});

it('a PostgreSQL data folder with a corrupt version, label or pg_control gives valid metadata or none', () => {
  const control = Buffer.alloc(8192);
  Buffer.from(new Uint32Array([1300, 202_209_061, 6, 0, 1_790_000_000]).buffer).copy(control, 8);
  const files: [string, Buffer][] = [
    ['PG_VERSION', Buffer.from('15\n')],
    ['backup_label', Buffer.from('START WAL LOCATION: 0/2000028 (file 000000010000000000000002)\n')],
    ['global/pg_control', control],
  ];
  const factsWith = (...changed: [string, Buffer][]) => {
    const telling = new MetadataFiles();
    for (const [name, bytes] of new Map([...files, ...changed]))
      telling.before(() => null)(name, bytes.length)?.(bytes);
    return telling.facts();
  };
  expect(factsWith()).toMatchObject({ tablespaceFolder: 'PG_15_202209061', madeMs: 1_790_000_000_000 });
  return fuzz(oneDamaged(files, ['-', '.']), { rounds: 200, refusals: [FaultError] }, (changed) => {
    const { tablespaceFolder, firstSegment } = factsWith(changed);
    expect(tablespaceFolder).toMatch(/^PG_\d{1,2}_\d+$/u);
    expect(firstSegment).toHaveLength(24);
  });
});

describe('a chain of files with one character changed in a name', () => {
  /** Never changes the last name, because a missing file at the end of a chain cannot be detected. */
  const renamed = (names: readonly string[]): fc.Arbitrary<string[]> =>
    fc
      .tuple(fc.nat(names.length - 2), fc.noBias(fc.nat(1000)), fc.constantFrom(...'0129aF_'))
      .map(([which, at, sign]) =>
        names.map((name, index) =>
          index === which
            ? name
                .split('')
                .with(at % name.length, sign)
                .join('')
            : name,
        ),
      )
      .filter((changed) => changed.join() !== names.join());
  const filesOf = (names: readonly string[]) => Object.fromEntries(names.map((name) => [name, 'data']));

  it('has a gap in the PostgreSQL WAL', () => {
    const first = '0000000100000000000000FE';
    const last = '000000010000000100000001';
    const names = [first, '0000000100000000000000FF', '000000010000000100000000', last];
    const findGap = (some: string[]) =>
      findWalGap(
        some.flatMap((name) => segmentOf(name) ?? []),
        { first, last },
        true,
      );
    expect(findGap(names)).toBeNull();
    return fuzz(renamed(names), { rounds: 100 }, (changed) => expect(findGap(changed)).not.toBeNull());
  });

  it('is rejected by the Duplicity reader', async () => {
    const full = '20261001T020000Z';
    const next = '20261002T020000Z';
    const names = [`full.${full}`, `inc.${full}.to.${next}`].flatMap((set) => [
      `duplicity-${set}.vol1.difftar.gz`,
      `duplicity-${set}.manifest`,
    ]);
    const read = (some: string[]) => inFolder(filesOf(some), (folder) => chainOf(next, findBackupSets(folder)));
    expect(await read(names)).toHaveLength(2);
    await fuzz(renamed(names), { rounds: 40 }, (changed) => expect(read(changed)).rejects.toThrow(FaultError));
  });

  it('leads to the last transaction of Litestream without a gap, or is refused', () => {
    const names = [
      [1, 2],
      [3, 3],
      [4, 9],
    ].map((range) => `ltx/0/${range.map((one) => String(one).padStart(16, '0')).join('-')}.ltx`);
    return fuzz(renamed(names), { rounds: 40 }, async (changed) => {
      const chain = await inFolder(filesOf(changed), findChain);
      if ('fault' in chain) return;
      for (let id = 1; id <= 9; id += 1)
        expect(chain.files.some(({ first, second }) => first <= id && id <= second)).toBe(true);
    });
  });
});
