/** The pinned MySQL is downloaded, makes a dump with its own mysqldump, and proves it. It needs micromamba and a network. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { findProgramPath } from '../../../../electron/engine/base/tool/find-program.ts';
import { startScratchMariaDb } from '../../../../electron/engine/backup/contents/mariadb/scratch-mariadb.ts';
import { listAddedServers } from '../../../../electron/engine/backup/servers/added-servers.ts';
import { pinnedBuilds, seriesOf } from '../../../../electron/engine/backup/servers/pinned-builds.ts';
import { commandFolder } from '../../../support/command-folder.ts';
import { makeBench } from '../../../support/probe.ts';
import { isLongRun } from '../../../support/property-seed.ts';
import { proveIn } from '../../../support/prove.ts';
import { restoreIn } from '../../../support/restore.ts';

/** MariaDB knows neither this index nor MEMBER OF. */
const SHOP = `CREATE TABLE orders(id int PRIMARY KEY, data json, made_at datetime, KEY tags ((CAST(data->'$.tags' AS UNSIGNED ARRAY))),
  city varchar(20) AS (data->>'$.city')); INSERT INTO orders(id, data, made_at) VALUES (1, '{"tags": [1], "city": "Köln"}', '2020-03-01'), (2, '{}', NULL);
  CREATE VIEW cities AS SELECT city, id MEMBER OF (data->'$.tags') AS tagged FROM orders; CREATE FUNCTION twice(n int) RETURNS int DETERMINISTIC RETURN n * 2`;
const DOWNLOAD_MS = 600_000;
const hasConda = findProgramPath('micromamba', { PATH: process.env['PATH'] ?? '' }) !== null;
const NETWORK = Object.entries(process.env).flatMap(([name, value = '']) =>
  /^(?:CONDA|MAMBA|SSL_)|_proxy$|CA_BUNDLE$/iu.test(name) ? [[name, value] as const] : [],
);

describe.runIf(isLongRun && hasConda).each(pinnedBuilds('mysql').map(({ version }) => seriesOf('mysql', version)))(
  'MySQL %s',
  (series) => {
    const [place, bench] = [commandFolder({ ...Object.fromEntries(NETWORK), HOME: homedir() }), makeBench()];
    let source: Awaited<ReturnType<typeof startScratchMariaDb>>;
    beforeAll(async () => {
      const added = await place.run('kit', 'add', `mysql@${series}`);
      expect(added.status, added.stderr).toBe(0);
      const [mysql = null] = listAddedServers(place.data, 'mysql');
      source = await startScratchMariaDb(bench.context(), bench.folder, { mysql });
      await source.query(`CREATE DATABASE shop; USE shop; ${SHOP}`, 'mysql');
      mkdirSync(join(place.folder, 'nas'));
      const dump = execFileSync(source.dumpCommand([]).argv[0] ?? '', [
        `--defaults-file=${source.options}`,
        '--routines',
        '--databases',
        'shop',
      ]);
      writeFileSync(join(place.folder, 'nas/shop.sql'), dump);
    }, DOWNLOAD_MS);
    afterAll(async () => {
      await source.stop();
      place.remove();
      bench.remove();
    });

    it('takes a dump that MariaDB refuses', async () => {
      const without = commandFolder();
      const { proof: refused } = await proveIn(without, join(place.folder, 'nas')).finally(() => without.remove());
      expect(refused.evidence).toMatchObject({ reason: 'server-missing' });
      expect(refused.summary).toContain(`kit add mysql@${series}`);
      const { proof } = await proveIn(place, 'nas');
      expect(proof.outcome, proof.summary).toBe('pass');
      expect(proof.evidence['note']).toBeUndefined();
      expect(proof.tables).toMatchObject([{ name: 'orders', rows: 2, newest: { at: '2020-03-01T00:00:00.000Z' } }]);
    });

    it('is the way of a restore into MySQL', async () => {
      const socket = join(source.options, '../sock');
      const result = await restoreIn(place, 'nas', '--to', `mysql://root@/again?socket=${socket}`);
      expect(result.outcome, result.summary).toBe('pass');
      expect(await source.query('SELECT max(city), twice(count(*)) FROM cities', 'again')).toBe('Köln\t4');
    });

    it('lets a dump change neither the server nor its accounts', async () => {
      for (const sql of ['SET GLOBAL general_log = ON', "UPDATE user SET Super_priv = 'Y'", 'FLUSH PRIVILEGES'])
        await expect(source.query(sql, 'mysql')).rejects.toThrow(/^ERROR (?:1227|1142) /u);
    });
  },
);
