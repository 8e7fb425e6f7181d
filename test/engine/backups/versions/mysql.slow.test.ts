// @needs conda
/** Tests that each MySQL version offered by `kit add` can restore dumps from its own mysqldump. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type TempMariaDb, startTempMariaDb } from '../../../../electron/engine/databases/mysql/server/temp-mariadb.ts';
import { listAddedServers } from '../../../../electron/engine/backups/servers/added-servers.ts';
import { pinnedBuilds, seriesOf } from '../../../../electron/engine/backups/servers/pinned-builds.ts';
import { commandFolder, type CommandFolder } from '../../../support/command-folder.ts';
import { DOWNLOAD_MS } from '../../../support/conda-programs.ts';
import { folderWithServer } from '../../../support/kit-server.ts';
import { type Bench, makeBench } from '../../../support/probe.ts';
import { isLongRun } from '../../../support/property-seed.ts';
import { proveIn } from '../../../support/prove.ts';
import { restoreIn } from '../../../support/restore.ts';

/** MariaDB supports neither this index nor MEMBER OF. */
const SHOP = `CREATE TABLE orders(id int PRIMARY KEY, data json, made_at datetime, KEY tags ((CAST(data->'$.tags' AS UNSIGNED ARRAY))),
  city varchar(20) AS (data->>'$.city')); INSERT INTO orders(id, data, made_at) VALUES (1, '{"tags": [1], "city": "Köln"}', '2020-03-01'), (2, '{}', NULL);
  CREATE VIEW cities AS SELECT city, id MEMBER OF (data->'$.tags') AS tagged FROM orders; CREATE FUNCTION twice(n int) RETURNS int DETERMINISTIC RETURN n * 2`;
const ALL_SERIES = pinnedBuilds('mysql').map(({ version }) => seriesOf('mysql', version));

for (const series of isLongRun ? ALL_SERIES : ALL_SERIES.slice(-1))
  describe(`MySQL ${series}`, () => {
    let place: CommandFolder;
    let bench: Bench;
    let source: TempMariaDb;
    const dump = (...options: string[]): Buffer =>
      execFileSync(source.dumpCommand([]).argv[0] ?? '', [`--defaults-file=${source.options}`, ...options]);
    beforeAll(async () => {
      [place, bench] = [await folderWithServer(`mysql@${series}`), makeBench()];
      const [mysql = null] = listAddedServers(place.data, 'mysql');
      source = await startTempMariaDb(bench.context(), bench.folder, { mysql });
      await source.query(`CREATE DATABASE shop; USE shop; ${SHOP}`, 'mysql');
      mkdirSync(join(place.folder, 'nas'));
      writeFileSync(join(place.folder, 'nas/shop.sql'), dump('--routines', '--databases', 'shop'));
    }, DOWNLOAD_MS);
    afterAll(async () => {
      await source.stop();
      place.remove();
      bench.remove();
    });

    it('writes a dump that is verified', async () => {
      const { proof } = await proveIn(place, 'nas');
      expect(proof.outcome, proof.summary).toBe('pass');
      expect(proof.evidence['note']).toBeUndefined();
      expect(proof.tables).toMatchObject([{ name: 'orders', rows: 2, newest: { at: '2020-03-01T00:00:00.000Z' } }]);
    });

    it.each(['--opt', '--skip-comments', '--skip-dump-date', '--skip-opt', '--hex-blob'])(
      'writes a dump with %s that is complete, and fails when it is truncated',
      async (option) => {
        const list = async (bytes: Buffer) => {
          writeFileSync(join(bench.folder, 'shop.sql'), bytes);
          return bench.probe({ kind: 'backup', engine: 'mysqldump', at: 'shop.sql', level: 'listed' });
        };
        const whole = dump(option, 'shop');
        expect(await list(whole)).toMatchObject({ outcome: 'pass' });
        expect(await list(whole.subarray(0, whole.lastIndexOf('INSERT')))).toMatchObject({ outcome: 'fail' });
      },
    );

    it.runIf(isLongRun)('is needed for a dump that MariaDB refuses', async () => {
      const without = commandFolder();
      const { proof } = await proveIn(without, join(place.folder, 'nas')).finally(() => without.remove());
      expect(proof.evidence).toMatchObject({ reason: 'server-missing' });
      expect(proof.summary).toContain(`kit add mysql@${series}`);
    });

    it('is used for a restore into MySQL', async () => {
      const socket = join(source.options, '../sock');
      const result = await restoreIn(place, 'nas', '--to', `mysql://root@/again?socket=${socket}`);
      expect(result.outcome, result.summary).toBe('pass');
      expect(await source.query('SELECT max(city), twice(count(*)) FROM cities', 'again')).toBe('Köln\t4');
    });

    it('restores a foreign key to a column that is not unique', async () => {
      const tables = `CREATE TABLE zones(code int, KEY (code)); INSERT INTO zones VALUES (7), (7);
        CREATE TABLE stops(zone int, FOREIGN KEY (zone) REFERENCES zones (code))`;
      const allow = 'SET /*!80400 restrict_fk_on_non_standard_key = OFF, */ autocommit = ON';
      await source.query(`${allow}; CREATE DATABASE bus; USE bus; ${tables}`, 'mysql');
      writeFileSync(join(place.folder, 'bus.sql'), dump('bus'));
      const socket = join(source.options, '../sock');
      const result = await restoreIn(place, 'bus.sql', '--to', `mysql://root@/tram?socket=${socket}`);
      expect([result.outcome, (await proveIn(place, 'bus.sql')).outcome], result.summary).toEqual(['pass', 'pass']);
    });

    it('lets a dump change neither the server nor its accounts', async () => {
      for (const sql of ['SET GLOBAL general_log = ON', "UPDATE user SET Super_priv = 'Y'", 'FLUSH PRIVILEGES'])
        await expect(source.query(sql, 'mysql')).rejects.toThrow(/^ERROR (?:1227|1142) /u);
    });
  });
