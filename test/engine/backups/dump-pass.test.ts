/** Tests what a restore sends to its target, and the rows that it counts on the way. */
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { describe, expect, it } from 'vitest';
import { levelVerified } from '../../../electron/engine/backups/core/levels.ts';
import { type DumpPass, ExportNeeded } from '../../../electron/engine/backups/formats/dump-pass.ts';
import { mysqlPass } from '../../../electron/engine/databases/mysql/dump/mysql-pass.ts';
import { readSqlDump } from '../../../electron/engine/databases/postgres/dump/read-sql.ts';
import { SqlDumpNotes } from '../../../electron/engine/databases/postgres/dump/sql-dump-notes.ts';
import { sqlPass } from '../../../electron/engine/databases/postgres/dump/sql-pass.ts';

const SHOP = { kind: 'one', database: 'shop' } as const;

function chunksOf(sql: string, size: number): AsyncIterable<Buffer> {
  const bytes = Buffer.from(sql);
  const length = Math.ceil(bytes.length / size);
  return Readable.from(Array.from({ length }, (_, at) => bytes.subarray(at * size, (at + 1) * size)));
}

async function read(pass: DumpPass) {
  const sent = await text(pass.data);
  const { databases, owned } = pass.findings();
  const tables = databases.get(owned.database ?? '');
  const counts = tables?.isExact === true ? tables.totals().map(({ name, rows }) => `${name} ${rows}`) : null;
  return { sent, counts, blame: pass.blame.bind(pass), leaves: tables?.leaves().map(({ name }) => name) };
}

describe('PostgreSQL', () => {
  const TABLE = 'CREATE TABLE public.t (a text);\n';
  function pass(sql: string, size = 1000) {
    const notes = new SqlDumpNotes();
    const wrapped = { wrapping: 'none', checksummed: false };
    return read(sqlPass({ items: readSqlDump(chunksOf(sql, size), notes), notes, wrapped }, 'database', SHOP));
  }

  it.each([1, 1000])('sends and counts one database of several, in chunks of %i bytes', async (size) => {
    const { sent, counts, leaves } = await pass(
      String.raw`GRANT other TO app;
\connect other
CREATE TABLE public.other (a int);
\connect shop
SET client_encoding = 'UTF8';
CREATE TABLE public.t (a text) PARTITION BY LIST (a);
CREATE TABLE public.part (a text);
ALTER TABLE ONLY public.t ATTACH PARTITION public.part DEFAULT;
CREATE TABLE more."Bücher" (a text);
CREATE TABLE more.child (b text) INHERITS (more."Bücher");
COPY public.part (a) FROM stdin;
one\ntwo

\.
INSERT INTO more."Bücher" (a) VALUES ('),(''); ('), (NULL);
INSERT INTO more.child VALUES ('a', 'b');
`,
      size,
    );
    expect({ counts, leaves }).toEqual({ counts: ['more.Bücher 3', 't 2'], leaves: ['part', 'more.Bücher'] });
    expect(sent).not.toMatch(/other|connect/u);
  });

  it.each([
    "INSERT INTO public.t VALUES ('a') ON CONFLICT DO NOTHING;",
    "INSERT INTO public.t VALUES (E'\\'),(');",
    'INSERT INTO public.t VALUES ($$),($$);',
    'COPY public.t FROM stdin CSV;\n"a\nb"\n\\.\n',
    'COPY public.t FROM stdin;\na\\\nb\n\\.\n',
    'DELETE FROM public.t;',
  ])('leaves the count to the target after %j', async (sql) => {
    expect((await pass(TABLE + sql)).counts).toBeNull();
  });

  it.each([
    '\\! true\n',
    'SELECT 1 \\connect live\n;',
    "COPY public.t FROM PROGRAM 'true';",
    "COPY public.t TO 'file';",
    "COPY (SELECT 'from stdin') TO STDOUT;\n\\! true\n\\.\n",
    'SELECT 1 --\r\\! true\n;',
    'SELECT :DBNAME;',
    "DO $$ BEGIN COPY public.t TO PROGRAM 'true'; END $$;",
    "CREATE FUNCTION f() RETURNS void LANGUAGE sql AS $$ COPY t TO PROGRAM 'true' $$; SELECT f();",
    "INSERT INTO public.t VALUES (pg_read_file('file'));",
    "SELECT pg_catalog.lo_export(1, 'file');",
  ])('refuses %j', async (sql) => {
    await expect(pass(TABLE + sql)).rejects.toThrow(/could run/u);
  });

  it('blames the dump for a name that is in use only if it creates the table twice', async () => {
    const printed = 'ERROR:  relation "t" already exists';
    expect((await pass(TABLE)).blame(printed)).toBe('unclear');
    expect((await pass(TABLE + TABLE)).blame(printed)).toBe('dump');
  });
});

describe('MySQL', () => {
  const TABLE = 'CREATE TABLE `t` (a text) ENGINE=InnoDB;\n';
  const pass = (sql: string, size = 1000) =>
    read(mysqlPass(chunksOf(sql, size), SHOP, () => ({ listed: levelVerified('', ''), intact: null })));

  it.each([1, 1000])('sends and counts one database of several, in chunks of %i bytes', async (size) => {
    const rows = "INSERT INTO `t` (`a`) VALUES ('\\'),(;\nUSE x;'),\n('DEFINER=`a`@`b` LOAD_FILE(1)');\n";
    const trigger = (definer: string): string =>
      `DELIMITER ;;\n/*!50003 CREATE*/ /*!50017 ${definer}*/ /*!50003 TRIGGER g BEFORE INSERT ON t FOR EACH ROW BEGIN -- it's\nDO 1; END */;;\nDELIMITER ;\n`;
    const { sent, counts } = await pass(
      `/*M!999999\\- enable the sandbox mode */\n-- it's\nSET @@GLOBAL.GTID_PURGED='a';\nUSE other;\n${TABLE}
      /*!40000 DROP DATABASE IF EXISTS \`shop\`*/; USE \`shop\`; ${TABLE}${rows}${trigger('DEFINER=`a`@`%`')}`,
      size,
    );
    expect(sent.replace(/^SET time_zone.*\n/u, '')).toBe(TABLE + rows + trigger(''));
    expect(counts).toEqual(['t 2']);
  });

  it.each(['INSERT IGNORE INTO t VALUES (1),(1);', 'INSERT INTO t VALUES (1) ON DUPLICATE KEY UPDATE a = (1);'])(
    'leaves the count to the target after %j',
    async (sql) => expect((await pass(TABLE + sql)).counts).toBeNull(),
  );

  it.each([
    'DROP TABLE IF EXISTS shop.t;',
    'INSERT INTO `shop`.`t` VALUES (1);',
    'CREATE OR REPLACE VIEW `shop` . v AS SELECT 1;',
    'SET GLOBAL general_log = 1;',
    "SELECT 1 INTO OUTFILE 'file';",
    'system true\n',
    "INSERT INTO t VALUES (load_file('file'));",
    'DELIMITER ;;\nCREATE VIEW v AS SELECT 1; DROP DATABASE shop;;',
  ])('does not send %j, which could reach beyond the staging database', async (sql) => {
    await expect(pass(TABLE + sql)).rejects.toThrow(ExportNeeded);
  });

  it("sends Percona's wrapper to an empty server, but no file access that looks like it", async () => {
    const whole = (sql: string) =>
      read(
        mysqlPass(chunksOf(sql + TABLE, 1000), { kind: 'all' }, () => ({
          listed: levelVerified('', ''),
          intact: null,
        })),
      );
    const wrapper = '/*!50717 PREPARE s FROM @rocksdb_enable_bulk_load */;';
    expect((await whole(wrapper)).sent).toContain(wrapper);
    await expect(whole("SELECT @rocksdb_x INTO OUTFILE 'file';")).rejects.toMatchObject({ reason: 'refused' });
  });

  it('streams the histograms of MySQL 8', async () => {
    const histogram = '/*!80002 ANALYZE TABLE `t` UPDATE HISTOGRAM ON `a` WITH 100 BUCKETS */;';
    expect((await pass(TABLE + histogram)).sent).toContain(histogram);
  });

  it('blames the dump for a name that is in use only if it creates the table twice', async () => {
    const printed = "ERROR 1050 (42S01) at line 2: Table 't' already exists";
    expect((await pass(TABLE + TABLE.replace('`t`', '`T`'))).blame(printed)).toBe('unclear');
    expect((await pass(TABLE + TABLE)).blame(printed)).toBe('dump');
  });
});
