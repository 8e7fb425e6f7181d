// @needs mariadb, zstd
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { mariaDbLaptopFault } from '../../../../electron/engine/backups/core/laptop-faults.ts';
import { requireMariaDb } from '../../../../electron/engine/databases/mysql/server/find-mariadb.ts';
import { flipped } from '../../../support/damage.ts';
import { type MariaDbSource, startMariaDbSource } from '../../../support/mariadb.ts';
import { clockAhead, makeBench, type Bench } from '../../../support/probe.ts';
import { ANSWER, KEY, SEALED } from '../../../support/sealed-canary.ts';
import type { BackupFault } from '../../../../electron/contract/readiness.ts';
import { TEXTS } from '../../../support/texts.ts';
import { isLongRun } from '../../../support/property-seed.ts';

const TENANTS = { query: 'SELECT count(*) FROM tenants', number: { min: 500 } };
const PROOF = {
  secret: 'master_key',
  query: 'SELECT secret FROM credentials',
  answer: ANSWER,
} as const;

/** Abridged MySQL 8 mysqldump output with --all-databases, --source-data and --apply-replica-statements. */
const MYSQL8 = String.raw`-- MySQL dump 10.13  Distrib 8.4.3, for Linux (x86_64)
--
-- Host: localhost    Database: 
-- ------------------------------------------------------
-- Server version	8.4.3
/*!50503 SET NAMES utf8mb4 */;
/*!50606 SET GLOBAL INNODB_STATS_AUTO_RECALC=OFF */;
STOP REPLICA;
SET @@SESSION.SQL_LOG_BIN= 0;
SET @@GLOBAL.GTID_PURGED=/*!80000 '+'*/ '3e11fa47-71ca-11e1-9e33-c80aa9429562:1-5,
4e11fa47-71ca-11e1-9e33-c80aa9429562:1-7';
CHANGE REPLICATION SOURCE TO SOURCE_LOG_FILE='binlog.000003', SOURCE_LOG_POS=157;
--
-- Current Database: ${'`mysql`'}
--
USE ${'`mysql`'};
CREATE TABLE ${'`of_mysql_alone`'} (a int);
--
-- Current Database: ${'`wiki`'}
--
CREATE DATABASE /*!32312 IF NOT EXISTS*/ ${'`wiki`'} /*!40100 DEFAULT CHARACTER SET utf8mb4 COLLATE utf8mb4_0900_ai_ci */ /*!80016 DEFAULT ENCRYPTION='N' */;
USE ${'`wiki`'};
CREATE TABLE ${'`pages`'} (
  ${'`id`'} int NOT NULL,
  ${'`name`'} varchar(80) COLLATE utf8mb4_0900_as_cs DEFAULT NULL,
  PRIMARY KEY (${'`id`'}),
  KEY ${'`by_name`'} (${'`name`'}),
  KEY ${'`by_small_name`'} (${'`id`'},(lower(${'`name`'})))
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_0900_ai_ci;
INSERT INTO ${'`pages`'} VALUES (1,'utf8mb4_0900_ai_ci; START SLAVE;'),
(2,'utf8mb4_0900_ai_ci; START SLAVE;');
/*!50001 CREATE ALGORITHM=UNDEFINED */
/*!50013 DEFINER=${'`keeper`@`10.%`'} SQL SECURITY DEFINER */
/*!50001 VIEW ${'`totals`'} AS select ${'`pages`.`name`'} AS ${'`name`'},count(0) AS ${'`total`'} from ${'`pages`'} group by ${'`pages`.`name`'} */;
START REPLICA;
-- Dump completed on 2026-12-17  2:00:01
`;

let bench: Bench;
let source: MariaDbSource;
const at = (name: string): string => join(bench.folder, name);
const write = (name: string, bytes: Buffer | string): string => {
  writeFileSync(at(name), bytes);
  return name;
};
const probe = { kind: 'backup', engine: 'mysqldump' } as const;

beforeAll(async () => {
  bench = makeBench({ master_key: KEY });
  source = await startMariaDbSource();
  source.sql(String.raw`
    CREATE DATABASE kravn CHARACTER SET utf8mb4; CREATE DATABASE empty_one; USE kravn;
    CREATE TABLE tenants(id int PRIMARY KEY, name varchar(200) NOT NULL, note text, seal varbinary(9));
    INSERT INTO tenants SELECT seq, concat('tenant ', seq, ' of the lantern keepers ', char(0xC3A4 USING utf8mb4)), if(seq % 2, NULL, 'a\tb\n\\! touch ${at('owned')}'), unhex('00ff0a') FROM seq_1_to_500;
    CREATE TABLE credentials(id int PRIMARY KEY, secret text);
    INSERT INTO credentials VALUES (1, '${SEALED}'), (2, NULL), (3, '${SEALED}');
    CREATE DEFINER=root@localhost VIEW kept AS SELECT count(*) AS number FROM tenants;
    CREATE TRIGGER before_tenant BEFORE INSERT ON tenants FOR EACH ROW SET NEW.name = trim(NEW.name);
    CREATE EVENT nightly ON SCHEDULE EVERY 1 DAY DO DELETE FROM tenants;
    CREATE PROCEDURE answer() SELECT 42;`);
  write('a.sql', source.dump(['--routines', '--events', 'kravn']));
  write('a.sql.gz', execFileSync('gzip', ['-c', at('a.sql')]));
  execFileSync('zstd', ['-q', at('a.sql'), '-o', at('a.sql.zst')]);
});
afterAll(async () => {
  await source.stop();
  bench.remove();
});

describe('a MariaDB dump', () => {
  it('reaches the level key-proven, with evidence for every level', async () => {
    const found = await bench.probe({ ...probe, at: 'a.sql.gz', level: 'key-proven', assert: [TENANTS], key: PROOF });
    expect(found.summary).toBe(`a.sql.gz is ${TEXTS.keyOpensContent}.`);
    expect(found).toMatchObject({
      outcome: 'pass',
      evidence: { level: 'key-proven', key: { strength: 'authenticated', samples: 2, opened: 2 } },
    });
    expect(found.evidence['rungs']).toMatchObject(
      ['seen', 'listed', 'intact', 'restored', 'asserted', 'key-proven'].map((level) => ({ level, ok: true })),
    );
  });

  it('returns rows with NULL and blobs distinguished, through views with a missing definer', async () => {
    write(
      'ghost.sql',
      Buffer.from(
        readFileSync(at('a.sql'), 'latin1').replaceAll('DEFINER=`root`@`localhost`', 'DEFINER=`ghost`@`%`'),
        'latin1',
      ),
    );
    expect(readFileSync(at('ghost.sql'), 'latin1')).toContain('VIEW `kept`');
    const found = await bench.probe({
      ...probe,
      at: 'ghost.sql',
      level: 'asserted',
      assert: [
        {
          query: "SELECT id, NULL, 'NULL', seal, 'a<b&\"c' FROM tenants WHERE id < 3 ORDER BY id",
          stdout: { equals: '1\t\\N\tNULL\t0x00FF0A\ta<b&"c\n2\t\\N\tNULL\t0x00FF0A\ta<b&"c' },
        },
        { query: 'SELECT number FROM kept', number: { equals: 500 } },
        { query: 'SELECT note FROM tenants WHERE id = 2', stdout: { contains: '\\! touch' } },
        { query: 'SELECT name FROM tenants WHERE id = 7', stdout: { equals: 'tenant 7 of the lantern keepers ä' } },
      ],
    });
    expect(found.summary).toContain(`restorable, and ${TEXTS.contentAsExpected}`);
    expect(existsSync(at('owned'))).toBe(false);
  });

  it('counts as intact only with a compression checksum or an external one', async () => {
    const level = async (name: string): Promise<unknown> =>
      (await bench.probe({ ...probe, at: name, level: 'intact' })).evidence['level'];
    expect([await level('a.sql.gz'), await level('a.sql.zst'), await level('a.sql')]).toEqual([
      'intact',
      'intact',
      'listed',
    ]);
    const sha256 = createHash('sha256')
      .update(readFileSync(at('a.sql')))
      .digest('hex');
    expect(await bench.probe({ ...probe, at: 'a.sql', level: 'intact', sha256 })).toMatchObject({
      outcome: 'pass',
      evidence: { level: 'intact' },
    });
    write('other.sql', flipped(readFileSync(at('a.sql')), 3000));
    expect(await bench.probe({ ...probe, at: 'other.sql', level: 'intact', sha256 })).toMatchObject({
      outcome: 'fail',
      evidence: { level: 'seen' },
    });
  });

  it.each<[string, string, () => string | Buffer, BackupFault, string?]>([
    ['cut off in its compression', 'cut.sql.gz', () => readFileSync(at('a.sql.gz')).subarray(0, -900), 'cut-off'],
    ['cut off in its last line', 'last.sql', () => readFileSync(at('a.sql')).subarray(0, -6), 'cut-off'],
    [
      'cut off at a line',
      'cut.sql',
      () => readFileSync(at('a.sql')).subarray(0, readFileSync(at('a.sql')).indexOf('-- Dumping events')),
      'cut-off',
    ],
    ['damaged in its compression', 'flip.sql.gz', () => flipped(readFileSync(at('a.sql.gz')), 2000), 'damaged'],
    ['of another program', 'x.sql', () => 'to be written\n', 'damaged', 'not a mysqldump or mariadb-dump file'],
    ['as XML', 'x.xml', () => source.dump(['--xml', 'kravn']), 'damaged', 'not a mysqldump or mariadb-dump file'],
    ['of an empty database', 'none.sql', () => source.dump(['empty_one']), 'empty', 'the dump is empty'],
    ['of no byte', 'zero.sql', () => '', 'empty', '0 bytes'],
    [
      'followed by other bytes',
      'more.sql.gz',
      () => Buffer.concat([readFileSync(at('a.sql.gz')), Buffer.from('more')]),
      'damaged',
      'unexpected trailing data',
    ],
  ])('%s fails before anything is restored', async (_name, name, bytes, fault, why = '') => {
    const found = await bench.probe({ ...probe, at: write(name, bytes()), level: 'restored' });
    expect(found.evidence['fault']).toBe(fault);
    expect(found.summary).toContain(why);
    expect(found.outcome).toBe('fail');
  });

  it('that is truncated inside a statement fails to restore, whatever its last line says', async () => {
    const text = readFileSync(at('a.sql'), 'latin1');
    write(
      'torn.sql',
      Buffer.from(
        `${text.slice(0, text.indexOf('INSERT INTO `tenants`') + 400)}\n-- Dump completed on 2026-04-25 12:00:00\n`,
        'latin1',
      ),
    );
    const found = await bench.probe({ ...probe, at: 'torn.sql', level: 'restored' });
    expect(found).toMatchObject({ outcome: 'fail', evidence: { level: 'listed' } });
    expect(found.summary).toContain('the restore failed');
  });

  it('with nested views restores without their definer accounts, and creates none that it names', async () => {
    source.sql(
      "USE kravn; CREATE USER `o'hara`@`10.%`; GRANT ALL ON *.* TO `o'hara`@`10.%`; CREATE DEFINER=`o'hara`@`10.%` VIEW below AS SELECT id FROM tenants; CREATE DEFINER=`o'hara`@`10.%` VIEW above AS SELECT id FROM below;",
    );
    const accounts = "CREATE USER `o'hara`@`10.%`;\nGRANT ALL ON *.* TO `o'hara`@`10.%`;\n";
    write(
      'views.sql',
      Buffer.from(source.dump(['kravn']).toString('latin1').replace('-- Dump completed', `${accounts}$&`), 'latin1'),
    );
    source.sql("DROP VIEW kravn.above; DROP VIEW kravn.below; DROP USER `o'hara`@`10.%`;");
    const found = await bench.probe({
      ...probe,
      at: 'views.sql',
      level: 'asserted',
      assert: [{ query: 'SELECT count(*) FROM above', number: { equals: 500 } }],
    });
    expect(found.summary).toContain(TEXTS.contentAsExpected);
  });

  it('without comments is complete if it ends by restoring the saved session settings', async () => {
    const text = write('bare.sql', source.dump(['--skip-comments', 'kravn']));
    expect(await bench.probe({ ...probe, at: text, level: 'restored' })).toMatchObject({ outcome: 'pass' });
    const bytes = readFileSync(at(text));
    const cut = bytes.subarray(0, bytes.lastIndexOf('/*!40111 SET SQL_NOTES'));
    for (const [name, content] of [
      ['cut.sql', cut],
      ['cut-and-more.sql', Buffer.concat([cut, bytes])],
    ] as const) {
      expect((await bench.probe({ ...probe, at: write(name, content), level: 'listed' })).evidence['fault']).toBe(
        'cut-off',
      );
    }
    // A --compact dump has no end marker, so truncation cannot be detected.
    expect(
      await bench.probe({
        ...probe,
        at: write('compact.sql', source.dump(['--compact', 'kravn', 'tenants'])),
        level: 'restored',
      }),
    ).toMatchObject({ outcome: 'warn' });
  });

  it('with data only is not at fault if the tables are missing', async () => {
    const found = await bench.probe({
      ...probe,
      at: write('rows.sql', source.dump(['--no-create-info', 'kravn'])),
      level: 'restored',
    });
    expect(found).toMatchObject({ outcome: 'unknown', evidence: { reason: 'incomplete' } });
  });

  it('with client commands runs none of them', async () => {
    const text = readFileSync(at('a.sql'), 'latin1');
    write(
      'evil.sql',
      Buffer.from(
        text.replace('-- Dump completed', `\\! touch ${at('owned')}\nsystem touch ${at('owned')}\n-- Dump completed`),
        'latin1',
      ),
    );
    expect(await bench.probe({ ...probe, at: 'evil.sql', level: 'restored' })).toMatchObject({ outcome: 'fail' });
    expect(existsSync(at('owned'))).toBe(false);
  });

  it('cannot read or write files of this laptop', async () => {
    const text = readFileSync(at('a.sql'), 'latin1');
    write(
      'reads.sql',
      Buffer.from(
        text.replace('-- Dump completed', "LOAD DATA INFILE '/etc/passwd' INTO TABLE tenants;\n-- Dump completed"),
        'latin1',
      ),
    );
    expect((await bench.probe({ ...probe, at: 'reads.sql', level: 'restored' })).summary).toContain('secure-file-priv');
    write(
      'local.sql',
      Buffer.from(
        text.replace(
          '-- Dump completed',
          "LOAD DATA LOCAL INFILE '/etc/passwd' INTO TABLE tenants;\n-- Dump completed",
        ),
        'latin1',
      ),
    );
    expect((await bench.probe({ ...probe, at: 'local.sql', level: 'restored' })).outcome).toBe('fail');
  });

  it('with dropped rows fails its assertion and says what it found', async () => {
    const found = await bench.probe({
      ...probe,
      at: 'a.sql.gz',
      level: 'asserted',
      assert: [{ ...TENANTS, title: 'Tenants', number: { min: 501 } }],
    });
    expect(found).toMatchObject({ outcome: 'fail', evidence: { level: 'restored' } });
    expect(found.summary).toMatch(/Tenants: expected .*501.*, found 500/u);
    const missing = await bench.probe({
      ...probe,
      at: 'a.sql.gz',
      level: 'asserted',
      assert: [{ query: 'SELECT count(*) FROM invoices', number: { min: 1 } }],
    });
    expect(missing.summary).toContain("doesn't exist");
    expect(missing.outcome).toBe('fail');
  });

  // By default, postgres.slow.test.ts covers this rule, which does not depend on the engine.
  it.runIf(isLongRun)('fails with a rotated key, although everything else passes', async () => {
    const rotated = makeBench({ master_key: 'a key from after the rotation' });
    const found = await rotated.probe({
      ...probe,
      at: at('a.sql.gz'),
      level: 'key-proven',
      assert: [TENANTS],
      key: PROOF,
    });
    rotated.remove();
    expect(found).toMatchObject({ outcome: 'fail', evidence: { level: 'asserted', fault: 'wrong-key' } });
  });

  it('that requires MySQL reports that instead of failing', async () => {
    write('mysql8.sql', MYSQL8.replace('DEFAULT NULL', 'DEFAULT (uuid_to_bin(uuid()))'));
    const found = await bench.probe({ ...probe, at: 'mysql8.sql', level: 'restored' });
    expect(found).toMatchObject({ outcome: 'unknown', evidence: { reason: 'server-missing' } });
    expect(found.summary).toMatch(/is from MySQL 8\.4.*(?:kit add mysql@|a machine with MySQL )8\.4/u);
    expect(mariaDbLaptopFault("ERROR 1114 (HY000): The table 't' is full")?.reason).toBe('no-space');
    expect(mariaDbLaptopFault("ERROR 1286 (42000): Unknown storage engine 'ROCKSDB'")?.reason).toBe('plugin-missing');
    expect(mariaDbLaptopFault('ERROR 5 (HY000): Out of memory (Needed 128 bytes)')?.reason).toBe('no-memory');
    expect(mariaDbLaptopFault('ERROR 1064 (42000): You have an error in your SQL syntax')).toBeNull();
  });

  it('from MySQL 8 restores without its server-specific statements', async () => {
    write('mysql8-all.sql', MYSQL8);
    const timers = process.getActiveResourcesInfo().filter((name) => name === 'Timeout').length;
    const found = await bench.probe({
      ...probe,
      at: 'mysql8-all.sql',
      level: 'asserted',
      assert: [
        { query: 'SELECT name, total FROM totals', stdout: { equals: 'utf8mb4_0900_ai_ci; START SLAVE;\t2' } },
        {
          query:
            "SELECT count(*) FROM information_schema.tables WHERE table_schema = 'mysql' AND table_name = 'of_mysql_alone'",
          number: { equals: 0 },
        },
      ],
    });
    expect(found.summary).toContain(TEXTS.contentAsExpected);
    expect(found.summary).toMatch(/MariaDB [\d.]+ was used instead of MySQL 8\.4\. It skipped 1 functional index/u);
    expect(found.outcome).toBe('pass');
    // A leftover timer would keep the process alive after the command has finished.
    expect(process.getActiveResourcesInfo().filter((name) => name === 'Timeout').length).toBeLessThanOrEqual(timers);
  });

  it('cannot change server settings, which could redirect the log to any file', async () => {
    const attack = `CREATE DEFINER=root@localhost PROCEDURE log() SET GLOBAL general_log_file = '${at('owned')}';\nCALL log();\nSET GLOBAL general_log = ON;\n`;
    write(
      'log.sql',
      Buffer.from(
        readFileSync(at('a.sql'), 'latin1').replace('-- Dump completed', `${attack}-- Dump completed`),
        'latin1',
      ),
    );
    expect(await bench.probe({ ...probe, at: 'log.sql', level: 'restored' })).toMatchObject({
      outcome: 'unknown',
      evidence: { reason: 'refused' },
    });
    expect(existsSync(at('owned'))).toBe(false);
  });
});

describe('a dump of several databases', () => {
  it('asks which database to use, and loads its accounts without locking out the test', async () => {
    source.sql(
      "CREATE DATABASE other; CREATE TABLE other.t(a int); CREATE USER keeper@localhost IDENTIFIED BY 'x'; SET PASSWORD FOR root@localhost = PASSWORD('locked out');",
    );
    write('all.sql', source.dump(['--all-databases', '--flush-privileges', '--events', '--password=locked out']));
    source.sql("DROP DATABASE other; SET PASSWORD FOR root@localhost = PASSWORD('');", 'locked out');
    const several = await bench.probe({ ...probe, at: 'all.sql', level: 'asserted', assert: [TENANTS] });
    expect(several).toMatchObject({ outcome: 'unknown', evidence: { reason: 'refused' } });
    expect(several.summary).toContain('kravn, other');
    expect(
      await bench.probe({
        ...probe,
        at: 'all.sql',
        level: 'asserted',
        database: 'kravn',
        assert: [
          TENANTS,
          { query: "SELECT count(*) FROM mysql.global_priv WHERE user = 'keeper'", number: { equals: 1 } },
        ],
      }),
    ).toMatchObject({ outcome: 'pass' });
    const wrong = await bench.probe({
      ...probe,
      at: 'all.sql',
      level: 'asserted',
      database: 'veza',
      assert: [TENANTS],
    });
    expect(wrong.summary).toContain('database veza was not found in the dump');
    expect(wrong.outcome).toBe('fail');
  });

  it('needs no name if it creates only one database', async () => {
    write('named.sql', source.dump(['--databases', 'kravn']));
    expect(await bench.probe({ ...probe, at: 'named.sql', level: 'asserted', assert: [TENANTS] })).toMatchObject({
      outcome: 'pass',
    });
  });
});

describe('a scratch MariaDB', () => {
  it('is found outside the PATH, where distributions install the server', () => {
    expect(requireMariaDb({ PATH: '/nowhere' }).server).toMatch(/\/s?bin\/mariadbd$/u);
  });

  it('leaves no server and no folder behind', () => {
    expect(readdirSync(tmpdir()).filter((name) => name.startsWith(`bs-my-${process.pid}-`))).toEqual([]);
    expect(readdirSync(join(bench.folder, 'data', 'scratch'))).toEqual([]);
  });

  it('is stopped by a cancelled check, which is then unknown', async () => {
    const stop = new AbortController();
    const found = await bench.probe(
      { ...probe, at: 'a.sql', level: 'restored' },
      {
        signal: stop.signal,
        progress: (doing) => {
          if (doing.startsWith('restoring')) stop.abort();
        },
      },
    );
    expect(found).toMatchObject({ outcome: 'unknown', evidence: { reason: 'cancelled' } });
    expect(readdirSync(tmpdir()).filter((name) => name.startsWith(`bs-my-${process.pid}-`))).toEqual([]);
  });

  // By default, postgres.slow.test.ts covers this rule, which does not depend on the engine.
  it.runIf(isLongRun)('restores a dump that is too old, and says that it is', async () => {
    const found = await bench.probe(
      { ...probe, at: 'a.sql.gz', level: 'restored', max_age: '26h' },
      { clock: clockAhead(27 * 3600) },
    );
    expect(found).toMatchObject({ outcome: 'fail', evidence: { level: 'restored' } });
  });
});
