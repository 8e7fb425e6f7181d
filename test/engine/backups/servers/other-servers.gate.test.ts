// @needs postgres
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { findMongoDb } from '../../../../electron/engine/databases/mongodb/server/temp-mongodb.ts';
import { listNeededServers } from '../../../../electron/engine/checks/readiness/needed-servers.ts';
import { fullImageName } from '../../../../electron/engine/backups/servers/add-image.ts';
import { mongoArchive, writeMongoFolder } from '../../../support/mongo-dump.ts';
import { makeBench, type Bench } from '../../../support/probe.ts';

let bench: Bench;
beforeEach(() => {
  bench = makeBench();
});
afterEach(() => bench.remove());

it('the kit summary reports the missing server that a checked dump needs', async () => {
  const lines = ['PostgreSQL database dump', 'Dumped from database version 99.1'].map((line) => `--\n-- ${line}\n--\n`);
  const dump = `${lines.join('\n')}\nCREATE TABLE t (n int);\n\n--\n-- PostgreSQL database dump complete\n--\n`;
  writeFileSync(join(bench.folder, 'a.sql'), dump);
  const { evidence } = await bench.probe({ kind: 'backup', engine: 'postgres-plain', at: 'a.sql', level: 'listed' });
  const backups = [
    { name: 'shop', evidence },
    { name: 'old', evidence: { dumped_from: 'PostgreSQL 8.3' } },
    { name: 'refused', evidence: { dumped_from: 'PostgreSQL 8.4', reason: 'version' } },
  ];
  expect(listNeededServers(backups, bench.context())).toMatchObject([
    { what: 'PostgreSQL 8.3', state: 'measured' },
    { what: 'PostgreSQL 8.4', state: 'unknown' },
    { what: 'PostgreSQL 99', state: 'unknown', found: expect.stringContaining('Required for shop. Not installed.') },
  ]);
});

it.each([
  ['mongo:8.0', 'docker.io/library/'],
  ['postgis/postgis:16-3.5', 'docker.io/'],
  ['postgres@sha256:5ca1ab1e', 'docker.io/library/'],
  ['localhost/db', ''],
  ['registry:5000/db', ''],
  ['registry.example/team/db:1', ''],
])('the image %s gets its full name', (name, prefix) => {
  expect(fullImageName(name)).toBe(prefix + name);
});

describe.runIf(findMongoDb({ PATH: process.env['PATH'] ?? '' }) !== null)(
  'where MongoDB is installed',
  { timeout: 60_000 },
  () => {
    const probe = { kind: 'backup', engine: 'mongodump', at: 'dump', level: 'asserted' } as const;

    it('a dump is restored and queried, and a missing collection is not treated as empty', async () => {
      const orders = ['2020', '2021', '2999'].map((year, _id) => ({ _id, year, at: new Date(year) }));
      writeFileSync(join(bench.folder, 'dump'), gzipSync(mongoArchive({ 'shop.old orders': orders })));
      const assert = [
        { query: 'count "shop.old orders"', number: { min: 3, max: 3 } },
        { query: 'newest "shop.old orders" at', stdout: { equals: '2021-01-01T00:00:00.000Z' } },
        { query: 'values "shop.old orders" year {"_id": 0}', stdout: { equals: '2020' } },
        { query: 'count shop.gone', number: { max: 0 } },
      ];
      expect(await bench.probe({ ...probe, assert })).toMatchObject({
        outcome: 'fail',
        summary: expect.stringContaining('no collection shop.gone'),
      });
    });

    it('a dump with a duplicate key fails without showing the key', async () => {
      writeMongoFolder(join(bench.folder, 'dump'), { 'shop.users': [{ _id: 'kim@home' }, { _id: 'kim@home' }] }, true);
      const found = await bench.probe({ ...probe, level: 'restored' });
      expect(found).toMatchObject({ outcome: 'fail', summary: expect.stringContaining('duplicate key') });
      expect(JSON.stringify(found)).not.toContain('kim@home');
    });
  },
);
