// @needs conda
/** Tests backups written by the current conda-forge versions of MongoDB, Valkey, SQLite and restic. */
import { execFileSync } from 'node:child_process';
import { chmodSync, statSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { commandFolder, type CommandFolder } from '../../../support/command-folder.ts';
import { DOWNLOAD_MS, installPrograms } from '../../../support/conda-programs.ts';
import { isLongRun } from '../../../support/property-seed.ts';
import { proveIn, rowsOf } from '../../../support/prove.ts';

interface Program {
  packages: string[];
  /** Writes the backups to the current folder and leaves no server running. */
  script: string;
  /** The default test run only tests the first backup. If a backup is a folder, `file` is the file to truncate. */
  backups: { name: string; file?: string }[];
  /** Expected number of rows, documents, keys or files. */
  count: number;
}

const PROGRAMS: Program[] = [
  {
    packages: ['mongodb=8.3', 'mongo-tools=100.13'],
    script: `mkdir db; mongod --dbpath=db --bind_ip="$PWD/m.sock" --nounixsocket --wiredTigerCacheSizeGB=0.25 > log & trap "kill -9 $!" EXIT
      until grep -q 'Waiting for connections' log; do kill -0 $!; sleep 0.1; done
      mongo() { "$@" --quiet --uri='mongodb://.%2Fm.sock' --db=shop; }
      seq 300 | sed 's/.*/{"n": &, "name": "Jürgen &", "price": {"$numberDecimal": "1.50"}}/' | mongo mongoimport --collection=orders
      mongo mongodump --archive --gzip > shop.archive.gz; mongo mongodump --archive=shop.archive
      mongo mongodump --out=plain; mongo mongodump --gzip --out=packed`,
    backups: [
      { name: 'shop.archive.gz' },
      { name: 'shop.archive' },
      { name: 'plain', file: 'plain/shop/orders.bson' },
      { name: 'packed', file: 'packed/shop/orders.bson.gz' },
    ],
    count: 300,
  },
  {
    packages: ['valkey-server=9.1'],
    script: `valkey-server --port 0 --unixsocket v.sock --save '' > log & trap "kill -9 $!" EXIT
      until grep -qi 'ready to accept' log; do kill -0 $!; sleep 0.1; done
      { seq 300 | sed 's/.*/SET key& value&/'; echo 'HSET cart a 1 b 2'; echo 'HEXPIRE cart 9000 FIELDS 1 a'; echo 'XADD events * a 1'; echo SAVE; } |
        redis-cli -s v.sock > /dev/null`,
    backups: [{ name: 'dump.rdb' }],
    count: 302,
  },
  {
    packages: ['sqlite=3.53'],
    script: `sqlite3 shop.db "CREATE TABLE orders (id INTEGER PRIMARY KEY AUTOINCREMENT, note TEXT, data BLOB, price REAL, twice INT AS (id * 2)) STRICT;
        INSERT INTO orders (note, data, price) SELECT 'Jürgen' || char(10, 1, 92) || value, jsonb('[1]'), 1.5 FROM generate_series(1, 300);
        CREATE INDEX by_note ON orders (note); CREATE TRIGGER t AFTER DELETE ON orders BEGIN SELECT CASE 1 WHEN 1 THEN 2 END; END; ANALYZE"
      sqlite3 shop.db .dump > shop.sql; sqlite3 shop.db '.backup copy.db'; sqlite3 shop.db "VACUUM INTO 'vacuumed.db'"`,
    backups: [{ name: 'shop.sql' }, { name: 'copy.db' }, { name: 'vacuumed.db' }],
    count: 300,
  },
  {
    packages: ['restic=0.18'],
    script: `mkdir files; for n in 1 2 3; do seq $((n * 9000)) > files/$n.txt; done
      restic -q -r repo init; restic -q -r repo --no-cache backup files; ln -s $(ls -S repo/data/*/* | head -1) largest-pack`,
    backups: [{ name: 'repo', file: 'largest-pack' }],
    count: 3,
  },
];

for (const { packages, script, backups, count } of PROGRAMS)
  describe(packages.join(', '), () => {
    let place: CommandFolder;
    beforeAll(async () => {
      const env = { PATH: await installPrograms(...packages), RESTIC_PASSWORD: 'a password for the test' };
      place = commandFolder(env);
      execFileSync('sh', ['-ec', script], { cwd: place.folder, env, stdio: 'pipe' });
    }, DOWNLOAD_MS);
    afterAll(() => place.remove());

    it.each(isLongRun ? backups : backups.slice(0, 1))(
      'writes $name, which is verified, and fails when it is truncated',
      async ({ name, file = name }) => {
        const { proof } = await proveIn(place, name);
        expect(proof.outcome, proof.summary).toBe('pass');
        expect(Object.values(rowsOf(proof))).toEqual([count]);
        const path = join(place.folder, file);
        chmodSync(path, 0o600);
        truncateSync(path, (statSync(path).size >> 1) + 1);
        expect((await proveIn(place, name)).outcome).toBe('fail');
      },
    );
  });
