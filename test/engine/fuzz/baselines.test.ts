/** Mutates what production prints while it is measured. One invalid value would cost the whole baseline. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { gunzipSync, gzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { decodeBaseline, encodeBaseline } from '../../../electron/engine/comparison/baseline.ts';
import { TreeEntry } from '../../../electron/engine/comparison/files/measured.ts';
import { MeasuredPage } from '../../../electron/engine/comparison/sites/measured.ts';
import type { DatabaseFile } from '../../../electron/engine/databases/measuring.ts';
import { MONGODB_MEASURING } from '../../../electron/engine/databases/mongodb/measuring.ts';
import { MYSQL_MEASURING } from '../../../electron/engine/databases/mysql/measuring.ts';
import { POSTGRES_MEASURING } from '../../../electron/engine/databases/postgres/measuring.ts';
import { REDIS_MEASURING } from '../../../electron/engine/databases/redis/measuring.ts';
import { measureFile } from '../../../electron/engine/databases/sqlite/measure-file.ts';
import { ListingParser } from '../../../electron/engine/snapshots/sources/measure/files/listing-parser.ts';
import { parseAttributes } from '../../../electron/engine/snapshots/sources/measure/files/read-details.ts';
import { parseProcesses } from '../../../electron/engine/snapshots/sources/measure/services/processes.ts';
import { maskedLines } from '../../../electron/engine/snapshots/sources/measure/services/read-log.ts';
import { parseCertificate, parsePage } from '../../../electron/engine/snapshots/sources/measure/sites/parse-page.ts';
import { sampleBaseline } from '../../support/baselines.ts';
import {
  chunksOf,
  damaged,
  damagedText,
  expectNoStrayValue,
  fuzz,
  fuzzText,
  inFolder,
  oneDamaged,
  readSample,
  type TextParser,
  withOtherJson,
} from '../../support/fuzz.ts';

function readListing(text: string, chunkBytes: number): TreeEntry[] {
  const entries: TreeEntry[] = [];
  const parser = new ListingParser((entry) => entries.push(TreeEntry.parse(entry)));
  for (const chunk of chunksOf(Buffer.from(text), chunkBytes)) parser.take(chunk);
  return entries;
}

function readPage(text: string): MeasuredPage | null {
  const lines = text.split(/(?=HTTP\/)/u).map((response) => `${Buffer.from(response).toString('base64')}\n`);
  return MeasuredPage.nullable().parse(
    parsePage(lines.join(''), new URL('https://shop.example.com'), Buffer.alloc(32)),
  );
}

it.each<TextParser>([
  {
    name: 'a file listing',
    sample: [
      '1790000009.5 65536',
      'd0 4096 1790000000.5000000000 1790000000 0 0 755 ',
      'f1 12 -1.2500000000 1790000001 33 33 644 a.pdf',
      '',
    ].join('\0'),
    finds: 'a.pdf',
    read(text) {
      const entries = readListing(text, 1000);
      expect(readListing(text, 7)).toEqual(entries);
      return entries;
    },
  },
  {
    name: 'extended attributes',
    sample: '-rw-r--r--* 0/0 1 2026-10-01 02:00 "./caf\\303\\251\\n"\n  x: 4 user.label\n',
    finds: 'user.label',
    read: (text) => [...parseAttributes(text).values()].map((names) => TreeEntry.shape.attributes.parse(names)),
  },
  {
    name: 'processes',
    sample:
      'now 1790000000\nticks 100 900\nmap 0 1000 99\nuser 1033 33,4 00a2\nowned\nlisten tcp 00000000:1F90\npeer 020200C0:1538\n',
    finds: '192.0.2.2',
    regressions: [
      ['now', ''],
      ['1033', 'x'],
      ['map 0', 'map x'],
    ],
    read: parseProcesses,
  },
  {
    name: 'a log',
    sample: '\x1b[31mFATAL\x1b[0m postgres://shop:a@db/shop\r\ntoken="b c"\n',
    finds: 'shop:‹secret›@db',
    read: (text) => maskedLines(text, String),
  },
  {
    name: 'a page',
    sample:
      'HTTP/1.1 302 Found\r\nLocation: /login;a=1\r\n\r\nHTTP/2 200\r\nContent-Type: text/html\r\n\r\n<title>Shop &amp; &#x41;</title><!-- a --><input class="a" name=pw type="password">',
    finds: 'Shop & A',
    read: readPage,
  },
  {
    name: 'a served certificate',
    sample: readSample('server.pem')
      .toString()
      .replace(/(?<=END CERTIFICATE-----).*/su, ''),
    finds: '"covers_name":true',
    read: (text) => parseCertificate(text, 'shop.example.com', 0),
  },
])('$name gives valid measurements', fuzzText);

const POSTGRES = `{"now":1790000000000,"has_wrapped":false,"is_superuser":true,"names":["shop"]}
{"database":"shop","locale":"C","epoch":"1","objects":[],"tables":[{"name":"orders","oid":1,"xid":5,"is_original":true,"file":"base/1","is_unlogged":false,"has_grants":false,"inserted":9,"updated":0,"deleted":0}]}
{"counted":1,"in":"shop","rows":9,"percent":10,"squares":27,"xids":[5,6],"bytes":8192,"last_page_xid":6,"low":1,"high":90}
{"hashed":1,"in":"shop","texts":"a 1 2"}
{"setting":"work_mem","value":"4MB","is_plain":true}
file 8192 1780000000 2026-05-28 20:26:40.5 +0000 base/1
end
`;
const MYSQL = `{"now":1790000000000,"user":"root"}
{"database":"shop","locale":"utf8mb4"}
{"in":"shop","table":"orders","engine":"InnoDB","estimate":900,"next":5001,"created":1,"updated":2}
{"in":"shop","counted":"orders","rows":9,"is_cut":1,"hashes":"1,2"}
{"in":"shop","probed":"orders","low":1,"high":5000,"windows":"400,410,420,430,440"}
{"in":"shop","kind":"index","name":"by_day","of":"orders"}
end
`;
const MONGODB = `{"database":"shop","views":["open"],"collections":[{"name":"orders","indexes":["day"],"rows":9,"is_cut":true,"estimate":90,"hashes":[1,2],"deciles":[1,null,3]}]}
{"account":"shop.kim"}
{"now":1790000000000}
`;
const REDIS =
  '# Keyspace\ndb0:keys=9,expires=2\ncmdstat_del:calls=3\nkey:db0 0a1b 60\nsetting:save=60 1\nnow:1790000000\n';

// A database with an invalid value becomes "not measured" on its own, so only the valid counts matter here.
it.each([
  ['PostgreSQL', POSTGRES_MEASURING, POSTGRES],
  ['MySQL', MYSQL_MEASURING, MYSQL],
  ['MongoDB', MONGODB_MEASURING, MONGODB],
  ['Redis', REDIS_MEASURING, REDIS],
])('the row counts of %s have no minimum above their maximum', (_, measuring, sample) => {
  const read = (text: string) => {
    const databases = measuring.parse(text, () => 'digest')?.databases.values() ?? [];
    return [...databases].flatMap((content) => content?.tables ?? []).flatMap(({ rows }) => rows ?? []);
  };
  expect(read(sample)).toHaveLength(1);
  return fuzz(damagedText(sample, ['null', '9', '99']), { rounds: 100 }, (text) => {
    expect(read(text).filter(({ min, max }) => max !== null && min > max)).toEqual([]);
  });
});

it('a MySQL probe that finds more rows than keys is ignored', () => {
  const measured = MYSQL_MEASURING.parse(MYSQL.replace('400,', '40000,'), () => 'digest');
  expect(measured?.databases.get('shop')?.tables[0]?.rows).toEqual({ estimate: 900, min: 450, max: 5000 });
});

function measure(files: ReadonlyMap<string, Buffer>) {
  const file: DatabaseFile = {
    stat: async (suffix) => ({ size: files.get(suffix)?.length ?? 0, changedBy: 1 }),
    read: async (suffix, size, blocks) =>
      Buffer.concat(blocks.map((at) => files.get(suffix)?.subarray(at * size, (at + 1) * size) ?? Buffer.of())),
  };
  return measureFile(file, () => 'digest');
}

it('a corrupt SQLite table gives valid dates, or none', async () => {
  const sample = await inFolder({}, (folder) => {
    const database = new DatabaseSync(join(folder, 'a.db'));
    database.exec(`PRAGMA page_size = 512;
      CREATE TABLE a ("b,c" DECIMAL(5, 2), /* d */ e AS (1), [created_at] DATETIME, UNIQUE ("b,c"));
      INSERT INTO a VALUES (1, '2026-10-01 02:00:00+02:00'), (2, 1790000000000), (3, 1790000000.5)`);
    database.close();
    return readFileSync(join(folder, 'a.db'));
  });
  const read = (bytes: Buffer) => measure(new Map([['', bytes]]));
  expect(await read(sample)).toHaveProperty('tables.0.dates.column', 'created_at');
  await fuzz(damaged(sample), { rounds: 100 }, async (bytes) => expectNoStrayValue(await read(bytes)));
});

it('a corrupt SQLite file is measured, or gives a reason', async () => {
  const parts = ['', '-wal'].map((suffix): [string, Buffer] => [suffix, readSample(`sqlite.db${suffix}`)]);
  expect(await measure(new Map(parts))).toHaveProperty('tables.0.rows');
  await fuzz(oneDamaged(parts), { rounds: 200 }, async (part) =>
    expectNoStrayValue(await measure(new Map([...parts, part]))),
  );
});

it('a corrupt baseline is skipped, and one that is read can be stored again', async () => {
  const baseline = sampleBaseline(1_790_000_000_000);
  const stored = encodeBaseline(baseline);
  await fuzz(damaged(stored), { rounds: 50 }, (bytes) => expect(decodeBaseline(bytes) ?? baseline).toEqual(baseline));
  await fuzz(withOtherJson(JSON.parse(gunzipSync(stored).toString())), { rounds: 50 }, (json) =>
    encodeBaseline(decodeBaseline(gzipSync(json)) ?? baseline),
  );
});
