/** The target's programs outline a dump, and put its rows back for the sessions that this laptop has planned. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { gunzipSync, gzipSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { HELD_MARK, type LoadPhases } from '../../../electron/engine/backups/core/held-rows.ts';
import { levelVerified } from '../../../electron/engine/backups/core/levels.ts';
import type { DumpPass } from '../../../electron/engine/backups/formats/dump-pass.ts';
import { mysqlPass } from '../../../electron/engine/databases/mysql/dump/mysql-pass.ts';
import { readSqlDump } from '../../../electron/engine/databases/postgres/dump/read-sql.ts';
import { SqlDumpNotes } from '../../../electron/engine/databases/postgres/dump/sql-dump-notes.ts';
import { sqlPass } from '../../../electron/engine/databases/postgres/dump/sql-pass.ts';
import { readOutline, selectDump } from '../../../electron/engine/restore/target-dumps/target-dump.ts';
import { ROOT } from '../../../scripts/places.mjs';

const SHOP = { kind: 'one', database: 'shop' } as const;
const FEED_SESSIONS = join(ROOT, 'electron/engine/restore/target-dumps/feed-sessions.pl');
const LARGE = 'x'.repeat(5_000_000);

let folder: string;
beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'target-dumps-'))));
afterEach(() => rmSync(folder, { recursive: true }));

function outlineOf(server: 'postgres' | 'mysql', dump: string | Buffer): Promise<Buffer> {
  const path = join(mkdtempSync(join(folder, 'dump-')), 'dump');
  writeFileSync(path, dump);
  return readOutline({
    path,
    server,
    run: async ({ script, args, onOutput }) => onOutput?.(execFileSync('sh', ['-c', script, 'sh', ...args])),
  });
}

function feed(dump: string, phases: LoadPhases, client: string, end = 'end\n') {
  writeFileSync(join(folder, 'plain'), dump);
  const frames = phases.flatMap((sessions, phase) =>
    sessions.map((one) => `${phase} ${one.length}\n${one.toString()}`),
  );
  const args = [FEED_SESSIONS, 'plain', HELD_MARK, '3', 'sh', '-c', client];
  return spawnSync('perl', args, { cwd: folder, input: frames.join('') + end, encoding: 'utf8' });
}

const received = (): string[] =>
  readdirSync(folder).flatMap((name) => (name.startsWith('in.') ? readFileSync(join(folder, name), 'utf8') : []));

async function plan(pass: DumpPass, mayRunInParallel: boolean) {
  const phases = await pass.planSessions?.(await buffer(pass.data), mayRunInParallel);
  const tables = [...pass.findings().databases.values()].flatMap((one) => one.totals());
  return { phases, counts: tables.map(({ name, rows }) => `${name} ${rows}`).toSorted() };
}

const inPieces = (bytes: Buffer, size: number): Readable =>
  Readable.from(
    Array.from({ length: Math.ceil(bytes.length / size) }, (_, at) => bytes.subarray(at * size, (at + 1) * size)),
  );

describe('MariaDB and MySQL', () => {
  const table = (name: string): string =>
    `CREATE TABLE \`${name}\` (\n  \`id\` int,\n  PRIMARY KEY (\`id\`),\n  KEY \`by_note\` (\`note\`)\n) ENGINE=InnoDB;\n`;
  const passOver = (outline: Buffer): DumpPass =>
    mysqlPass(inPieces(outline, 7), SHOP, () => ({
      listed: levelVerified('a test', ''),
      intact: levelVerified('a test', ''),
    }));
  const ROWS = String.raw`INSERT INTO ${'`a`'} VALUES (1,'it\'s ),(; \\',NULL),(-2.5e+3,_binary 'ü\0',0xFF);
INSERT INTO ${'`a`'} VALUES
(3,'two''s',b'01'),
(4,'--',NULL);
`;

  it('keeps the rows on the target, counts them, and gives the client the same bytes', async () => {
    const dump = `${table('a')}${ROWS}${table('b')}INSERT INTO \`b\` (\`id\`, \`note\`) VALUES (9,'private');\n`;
    const outline = await outlineOf('mysql', dump);
    expect(outline.toString()).not.toMatch(/private|0xFF/u);
    const { phases, counts } = await plan(passOver(outline), true);
    expect(counts).toEqual(['a 4', 'b 1']);
    expect(feed(dump, phases ?? [], 'cat > in.$$').status).toBe(0);
    expect(received()).toEqual([await buffer(passOver(Buffer.from(dump)).data).then(String)]);
  });

  it.each([
    "INSERT INTO `a` VALUES (1,LOAD_FILE('/etc/shadow'));",
    "INSERT INTO `a` VALUES (1); DROP DATABASE other; SELECT ('');",
    "INSERT INTO `a` VALUES (1, -- '\n2),(3,'');",
    'INSERT INTO `a` VALUES (1),\n\\! reboot\n(2);',
    'INSERT INTO `a` VALUES (1,(SELECT 1));',
    'INSERT INTO `a` VALUES (1,"\'"),(2,"\'");',
    'USE `mysql`;\nINSERT INTO `global_priv` VALUES (1);',
  ])('leaves %j for this laptop to inspect', async (statement) => {
    expect(String(await outlineOf('mysql', `${statement}\n`))).toBe(`${statement}\n`);
  });

  it.each([
    "INSERT INTO `a` VALUES (0,';\n",
    'INSERT  INTO `a` VALUES (0) /*!99999\n',
    "SET sql_mode = 'NO_BACKSLASH_ESCAPES';\n",
  ])('refuses rows that the server would parse differently after %j', async (before) => {
    const outline = await outlineOf('mysql', `${table('a')}${before}INSERT INTO \`a\` VALUES (1,'*/');\n`);
    expect(outline.includes(HELD_MARK)).toBe(true);
    expect((await plan(passOver(outline), true)).phases).toBeNull();
  });

  it('gives each large table a session, with its indexes last', async () => {
    const filled = (name: string): string => `${table(name)}INSERT INTO \`${name}\` VALUES (1,'${LARGE}');\n`;
    const outline = await outlineOf('mysql', `${filled('b')}${table('a')}${ROWS}${filled('c')}`);
    const { phases } = await plan(passOver(outline), true);
    expect(phases?.map(({ length }) => length)).toEqual([1, 2]);
    expect(String(phases?.[1]?.[0])).toMatch(/^SET time_zone[^]*DROP KEY[^]*INSERT INTO `b`[^]*ADD KEY `by_note`/u);
    expect((await plan(passOver(outline), false)).phases?.flat()).toHaveLength(1);
  });
});

describe('PostgreSQL', () => {
  const filled = (name: string, rows: string): string =>
    `CREATE TABLE public.${name} (a text);\nCOPY public.${name} (a) FROM stdin;\n${rows}\\.\n`;
  function passOver(outline: Buffer): DumpPass {
    const notes = new SqlDumpNotes();
    const wrapped = { wrapping: 'none', checksummed: false };
    return sqlPass({ items: readSqlDump(inPieces(outline, 7), notes), notes, wrapped }, 'database', SHOP);
  }

  it('keeps the rows on the target, counts them, and gives the client the same bytes', async () => {
    const rows = `private\n\nends with \\\\\n${LARGE}\nDROP TABLE a;\n`;
    const dump = filled('a', rows) + filled('b', '');
    const outline = gunzipSync(await outlineOf('postgres', gzipSync(dump)));
    expect(outline.length).toBeLessThan(300);
    const { phases, counts } = await plan(passOver(outline), true);
    expect(counts).toEqual(['a 5', 'b 0']);
    expect(feed(dump, phases ?? [], 'cat > in.$$').status).toBe(0);
    expect(received().map((text) => text.includes(`FROM stdin\n;\n${rows}\\.\n`))).toEqual([true]);
  });

  it('refuses rows inside the body of a function', async () => {
    const body =
      'CREATE FUNCTION public.f() RETURNS int AS $$\nCOPY t FROM stdin;\n$$; DROP TABLE a;\n\\.\n$$ LANGUAGE sql;\n';
    const outline = await outlineOf('postgres', filled('a', '1\n') + body);
    expect((await plan(passOver(outline), true)).phases).toBeNull();
  });

  it('loads the large tables side by side, then their indexes, then the foreign keys', async () => {
    const names = ['a', 'b', 'small'];
    const dump = [
      "SET client_encoding = 'UTF8';",
      ...names.map((name) => `CREATE TABLE public.${name} (a text);`),
      ...names.map((name) => `COPY public.${name} (a) FROM stdin;\n${name === 'small' ? 1 : LARGE}\n\\.`),
      ...names.map((name) => `ALTER TABLE ONLY public.${name}\n  ADD CONSTRAINT ${name}_pkey PRIMARY KEY (a);`),
      'CREATE INDEX by_a ON public.a USING btree (a);',
      'ALTER TABLE ONLY public.a\n  ADD CONSTRAINT to_b FOREIGN KEY (a) REFERENCES public.b(a);\n',
    ].join('\n');
    const { phases } = await plan(passOver(await outlineOf('postgres', dump)), true);
    const words = /client_encoding|CREATE TABLE|COPY \S+|\w+_pkey|by_a|to_b|incomplete_dump/gu;
    expect(phases?.map((phase) => phase.map((session) => String(session).match(words)?.join(', ')))).toEqual([
      ['client_encoding, CREATE TABLE, CREATE TABLE, CREATE TABLE'],
      ['client_encoding, COPY public.a', 'client_encoding, COPY public.b', 'client_encoding, COPY public.small'],
      ['client_encoding, a_pkey, by_a', 'client_encoding, b_pkey', 'client_encoding, small_pkey'],
      ['client_encoding, to_b'],
    ]);
  });

  it('sends only the table of contents of an archive', async () => {
    const archive = readFileSync(join(ROOT, 'test/fixtures/pg-dump/harbour.dump'));
    const contents = (await outlineOf('postgres', archive)).subarray(0, -HELD_MARK.length);
    expect([contents.length < archive.length, archive.indexOf(contents)]).toEqual([true, 0]);
    await expect(outlineOf('postgres', Buffer.concat([archive, archive]))).rejects.toThrow('two dumps');
    await expect(outlineOf('postgres', archive.subarray(0, 500))).rejects.toThrow('table of contents');
  });

  it.each([
    ['escaped line break', filled('a', 'one\\\ntwo\n')],
    ['neither SQL nor', 'a\0b'],
    ['gzip failed', gzipSync(LARGE).subarray(0, 100)],
  ])('leaves a dump to this laptop: %s', async (reason, dump) => {
    await expect(outlineOf('postgres', dump)).rejects.toThrow(reason);
  });
});

describe('the sessions', () => {
  const sessions = (...texts: string[]): Buffer[] => texts.map((text) => Buffer.from(text));

  it('run side by side within a phase', () => {
    const meet = 'read -r own other; touch "$own"; until [ -e "$other" ]; do sleep 0.01; done';
    expect(feed('', [sessions('a b\n', 'b a\n'), sessions('c a\n')], meet).status).toBe(0);
  });

  it('end with the status of the first client that fails, and skip the later phases', () => {
    const phases = [sessions('exit 3'), sessions('touch in.later')];
    expect([feed('', phases, 'sh').status, received()]).toEqual([3, []]);
  });

  it('do not start if their list is cut off', () => {
    expect([feed('', [sessions('a')], 'cat > in.$$', '').stderr, received()]).toEqual([
      'The list of sessions is incomplete.\n',
      [],
    ]);
  });

  it('fail if the dump is shorter than its outline says, or a client stops reading', () => {
    const phases = [sessions(`${HELD_MARK}_0_${LARGE.length}_1`)];
    expect(feed('short', phases, 'cat > /dev/null').stderr).toBe('The dump cannot be read to its end.\n');
    expect(feed(LARGE, phases, 'exit 0').status).toBe(1);
  });
});

describe('the dump of a step', () => {
  const select = (only: string | null, ...names: string[]): string =>
    selectDump(
      names.map((name) => ({ name, type: 'file', size: 9, mtimeMs: Date.UTC(2026, 5) })),
      { only, database: 'shop' },
    ).name;

  it('is the latest of its series, for its database', () => {
    const names = ['b/shop-2026-05-02.sql.gz', 'b/shop-2026-04-30.sql.gz', 'b/wiki-2026-05-03.sql.gz', 'etc/hosts'];
    expect(select('b/*.sql.gz', ...names)).toBe('b/shop-2026-05-02.sql.gz');
    expect(select(null, 'stdin')).toBe('stdin');
  });

  it.each<[string | null, ...string[]]>([
    [null, 'a.sql', 'b.sql'],
    [null, 'shop.sql', 'photo.jpg'],
    ['shop.sql', 'b/shop.sql', 'b/shop.sql.sha256'],
    ['shop.sql', 'other.sql'],
  ])('is left to this laptop for %s in %s', (only, ...names) => {
    expect(() => select(only, ...names)).toThrow(/one dump|checksum/u);
  });
});
