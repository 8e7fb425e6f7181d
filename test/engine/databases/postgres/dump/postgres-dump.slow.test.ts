// @needs postgres
import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { inspectDump } from '../../../../../electron/engine/databases/postgres/dump/inspect-dump.ts';
import { startTempPostgres } from '../../../../../electron/engine/databases/postgres/server/temp-postgres.ts';
import { readSqlDump } from '../../../../../electron/engine/databases/postgres/dump/read-sql.ts';
import { restoreDump } from '../../../../../electron/engine/databases/postgres/dump/restore-dump.ts';
import { StatementRunner } from '../../../../../electron/engine/databases/postgres/dump/run-statement.ts';
import { TempCluster } from '../../../../../electron/engine/databases/postgres/dump/temp-cluster.ts';
import { startSource, type Source } from '../../../../support/postgres.ts';
import { makeBench, type Bench } from '../../../../support/probe.ts';
import { TEXTS } from '../../../../support/texts.ts';
import { isLongRun } from '../../../../support/property-seed.ts';

/** Contains objects that exist in production but not on a laptop, and data that looks like dump syntax. */
const HARBOUR = String.raw`
  CREATE ROLE keeper; CREATE ROLE "night; watch"; CREATE SCHEMA quay AUTHORIZATION keeper;
  CREATE EXTENSION postgres_fdw; CREATE TYPE quay.colour AS ENUM ('red', 'green; white');
  CREATE TABLE quay.lamps (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, log text, colour quay.colour, "we.ird ""name" bytea);
  INSERT INTO quay.lamps (log, colour, "we.ird ""name") SELECT E'\\! touch it\n\\.\n-- PostgreSQL database dump\n;' || g, 'green; white', '\x00ff5c' FROM generate_series(1, 30) g;
  CREATE POLICY seen ON quay.lamps TO keeper, "night; watch" USING (true); ALTER TABLE quay.lamps OWNER TO keeper;
  CREATE SERVER mainland FOREIGN DATA WRAPPER postgres_fdw OPTIONS (host '127.0.0.1', port '1');
  CREATE FOREIGN TABLE quay.ships (name text) SERVER mainland;
  CREATE FUNCTION quay.alarm() RETURNS event_trigger LANGUAGE plpgsql AS $$ BEGIN END $$; CREATE EVENT TRIGGER alarm ON ddl_command_end EXECUTE FUNCTION quay.alarm();
  CREATE MATERIALIZED VIEW quay.count AS SELECT count(*) FROM quay.lamps;
  ALTER ROLE keeper IN DATABASE ampora SET work_mem = '8MB'; SELECT lo_from_bytea(4711, '\x5c2e0a00');`;
const HOLDS = [
  {
    query: 'SELECT count, (SELECT count(*) FROM quay.lamps WHERE "we.ird ""name" = \'\\x00ff5c\') FROM quay.count',
    stdout: { equals: '30\t30' },
  },
  {
    query:
      "SELECT log = E'\\\\! touch it\\n\\\\.\\n-- PostgreSQL database dump\\n;7', encode(lo_get(4711), 'hex') FROM quay.lamps WHERE id = 7",
    stdout: { equals: 't\t5c2e0a00' },
  },
];

let bench: Bench;
let source: Source;
const at = (name: string): string => join(bench.folder, name);

beforeAll(async () => {
  bench = makeBench();
  source = await startSource(bench, HARBOUR);
  // Add the start time header that --verbose writes.
  writeFileSync(
    at('a.sql'),
    source
      .dump(['--inserts', '--clean'])
      .toString()
      .replace('-- Dumped from', `-- Started on ${new Date().toISOString().slice(0, 19).replace('T', ' ')} UTC\n\n$&`),
  );
  writeFileSync(at('a.tar'), source.dump(['-Ft']));
  source.dump(['-Fd', '-f', at('folder')]);
});
afterAll(async () => {
  await source.server.stop();
  bench.remove();
});

describe('a full application dump', () => {
  it.each([
    ['postgres-plain', 'a.sql'],
    ['postgres-custom', 'folder'],
  ] as const)('restores without its original host: %s, %s', async (engine, name) => {
    const found = await bench.probe({ kind: 'backup', engine, at: name, level: 'asserted', assert: HOLDS });
    expect(found.summary).toContain(`is restorable, and ${TEXTS.contentAsExpected}`);
  });

  it('provides its own creation time', async () => {
    for (const name of ['a.sql', 'a.tar']) {
      const { madeAt } = await inspectDump(at(name), 'database', bench.context());
      expect(Math.abs(Date.now() - (madeAt?.at ?? 0))).toBeLessThan(600_000);
    }
  });

  it('passes if complete, and fails if truncated at any point or missing a file', async () => {
    const listed = async (name: string): Promise<string> =>
      (await bench.probe({ kind: 'backup', engine: 'postgres-custom', at: name, level: 'listed' })).outcome;
    for (const name of ['a.sql', 'a.tar']) {
      expect(await listed(name)).toBe('pass');
      const bytes = readFileSync(at(name));
      // pg_restore does not need the SQL script at the end of a tar archive.
      const needed = name === 'a.tar' ? bytes.lastIndexOf('blobs') : bytes.length;
      for (let part = 1; part < 12; part += isLongRun ? 1 : 2) {
        writeFileSync(at('cut'), bytes.subarray(0, Math.floor((needed * part) / 12)));
        expect(await listed('cut')).toBe('fail');
      }
    }
    rmSync(at(`folder/${readdirSync(at('folder')).find((name) => /^\d+\.dat/u.test(name)) ?? ''}`));
    expect(await listed('folder')).toBe('fail');
  });

  it('fails if it is truncated and followed by another dump', async () => {
    const text = source.dump([]).toString();
    writeFileSync(at('two.sql'), text.slice(0, text.indexOf(';20')) + text);
    const found = await bench.probe({ kind: 'backup', engine: 'postgres-plain', at: 'two.sql', level: 'listed' });
    expect(found.summary).toContain('another dump follows');
  });
});

describe('dump metadata', () => {
  const listed = async (text: string) => {
    writeFileSync(at('said.sql'), text);
    return bench.probe({ kind: 'backup', engine: 'postgres-plain', at: 'said.sql', level: 'listed' });
  };

  it('is read only between statements, not from row data', async () => {
    await source.server.query(
      "CREATE TABLE quay.notes (a text, b text); INSERT INTO quay.notes VALUES ('-- PostgreSQL database dump', ''), ('-- PostgreSQL database dump complete', '')",
    );
    const text = source.dump([]).toString();
    await source.server.query('DROP TABLE quay.notes');
    expect(text).toContain('\n-- PostgreSQL database dump\t');
    expect(await listed(text)).toMatchObject({ outcome: 'pass' });
  });

  it('ends with its opening key, if pg_dump writes one', async () => {
    const text =
      '--\n-- PostgreSQL database dump\n--\n\n\\restrict lamp\n\nCREATE TABLE a (b int);\n\n--\n-- PostgreSQL database dump complete\n--\n\n';
    expect(await listed(`${text}\\unrestrict lamp\n`)).toMatchObject({ outcome: 'pass' });
    const bare = `${text}\\unrestrict lamp\n`.replaceAll(/^--.*\n/gmu, '');
    expect(await listed(bare)).toMatchObject({ outcome: 'pass', evidence: { level: 'listed' } });
    expect(await listed(text)).toMatchObject({ outcome: 'pass' });
    for (const end of ['\\', '\\unrest', '\\unrestrict la'])
      expect((await listed(text + end)).evidence['fault']).toBe('cut-off');
  });

  it('may follow a message from another program, which is reported', async () => {
    const text = source.dump([]).toString();
    const found = await listed(`Defaulted container "db" out of: db, metrics\n${text}`);
    expect(found).toMatchObject({
      outcome: 'fail',
      summary: expect.stringContaining('"Defaulted container "db" out of: db, metrics"'),
    });
    expect(await listed(`\ufeff${text}`)).toMatchObject({ outcome: 'pass' });
    expect(
      await listed(`-- of the night\nSET work_mem = '1GB'; -- faster\n\\set ON_ERROR_STOP on\n${text}`),
    ).toMatchObject({ outcome: 'pass' });
  });
});

describe('a file that is not a dump', () => {
  it.each([
    ['pg_dump: error: connection to server failed: FATAL:  role "lamp" does not exist\n', 'role "lamp" does not exist'],
    ['<!DOCTYPE html><html><title>504 Gateway Time-out</title></html>', '504 Gateway Time-out'],
    ['\ufeff-- PostgreSQL database dump\r\n', 'UTF-16'],
    ['-- MySQL dump 10.13\n\nCREATE TABLE a (b int);\n', 'a mysqldump file'],
  ])('is identified by its content: %s', async (text, expected) => {
    writeFileSync(at('other.sql'), text, expected === 'UTF-16' ? 'utf16le' : 'utf8');
    const found = await bench.probe({ kind: 'backup', engine: 'postgres-plain', at: 'other.sql', level: 'listed' });
    expect(found).toMatchObject({ outcome: 'fail', summary: expect.stringContaining(expected) });
  });
});

describe('a restored dump', () => {
  it('leaves no trace in the folder of another server, twice', async () => {
    mkdirSync(at('disk'));
    chmodSync(at('disk'), 0o777);
    chmodSync(bench.folder, 0o755);
    const all = execFileSync(join(source.server.programs.folder, 'pg_dumpall'), [
      '-h',
      source.server.host,
      '-U',
      source.server.user,
    ]).toString();
    writeFileSync(
      at('all.sql'),
      all
        .replace('SET standard_conforming_strings = on;', `$&\nCREATE TABLESPACE disk LOCATION '${at('disk')}';\n`)
        .replace('\nCREATE TABLE', '\nSET default_tablespace = disk;\nCREATE TABLE'),
    );
    for (let time = 0; time < 2; time += 1) {
      expect(
        await bench.probe({
          kind: 'backup',
          engine: 'postgres-dumpall',
          at: 'all.sql',
          level: 'asserted',
          assert: HOLDS,
        }),
      ).toMatchObject({ outcome: 'pass' });
      expect(readdirSync(at('disk'))).toEqual([]);
    }
  });

  it('cannot run programs, write files or gain privileges', async () => {
    const server = await startTempPostgres(bench.context(), { user: 'keeper', database: 'harbour' });
    const cluster = await TempCluster.open(server, new AbortController().signal);
    const runner = new StatementRunner(cluster);
    const run = (sql: string): Promise<void> => runner.run(Buffer.from(sql), 1);
    try {
      for (const sql of [
        'GRANT pg_execute_server_program TO postgres',
        'ALTER ROLE postgres SUPERUSER',
        'SET SESSION AUTHORIZATION keeper',
        "ALTER SYSTEM SET archive_command = 'true'",
        'CREATE EXTENSION adminpack',
      ])
        await run(sql);
      await run('CREATE FUNCTION act() RETURNS int LANGUAGE plpython3u AS $$ import os $$');
      for (const sql of [
        `COPY (SELECT 1) TO PROGRAM 'touch ${at('trace')}'`,
        `DO $$ BEGIN EXECUTE 'COPY (SELECT 1) TO ''${at('trace')}'''; END $$`,
        `SELECT lo_export(lo_create(1), '${at('trace')}')`,
        "SELECT pg_read_file('/etc/hostname')",
        `SELECT pg_file_write('${at('trace')}', 'x', false)`,
      ]) {
        await expect(run(sql)).rejects.toMatchObject({ reason: 'refused' });
      }
      await expect(run('SELECT act()')).rejects.toMatchObject({ reason: 'extension-missing' });
      await expect(run('SELECT no_such_lamp()')).rejects.toMatchObject({ name: 'RestoreFailed' });
      expect((await cluster.session.run('SELECT rolsuper FROM pg_roles WHERE rolname = current_user')).text).toBe('f');
      expect(readdirSync(bench.folder)).not.toContain('trace');
    } finally {
      await cluster.close();
      await server.stop();
    }
  });

  it('is not failed for a version mismatch or a missing locale', async () => {
    const restored = async (sql: string): Promise<unknown> => {
      const server = await startTempPostgres(bench.context(), { user: 'keeper', database: 'harbour' });
      try {
        return await restoreDump(
          readSqlDump(
            (async function* () {
              yield Buffer.from(sql);
            })(),
          ),
          server,
          new AbortController().signal,
        );
      } finally {
        await server.stop();
      }
    };
    await expect(
      restored(`-- Dumped from database version 99.1\nSET new_setting = 1; CREATE COLLATION north (provider = libc, locale = 'xx_NORTH');
      CREATE DATABASE isle WITH TEMPLATE = template0 ENCODING = 'UTF8' LOCALE_PROVIDER = libc LOCALE = 'xx_NORTH';\n\\connect isle\nCREATE TABLE t (a text COLLATE "xx_NORTH"); CREATE NEW KIND OF THING;`),
    ).rejects.toMatchObject({ reason: 'version', message: expect.stringContaining('PostgreSQL 99') });
  });
});
