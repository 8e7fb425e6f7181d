// @needs postgres
/** Tests real-world pg_dump output that is neither clearly intact nor clearly truncated. */
import { execFileSync } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { commandFolder } from '../../../../support/command-folder.ts';
import { type Source, startSource } from '../../../../support/postgres.ts';
import { type Bench, makeBench } from '../../../../support/probe.ts';
import { isLongRun } from '../../../../support/property-seed.ts';
import { proveCounting } from '../../../../support/prove-counting.ts';
import { restoreIn } from '../../../../support/restore.ts';

let bench: Bench;
let source: Source;
beforeAll(async () => {
  bench = makeBench();
  source = await startSource(
    bench,
    `CREATE TABLE lamps (name text); INSERT INTO lamps SELECT 'Köln ' || n FROM generate_series(1, 300) n;
    CREATE TABLE notes (note text); INSERT INTO notes VALUES ('COPY lamps TO PROGRAM ''true''');
    SELECT lo_from_bytea(4711, 'first'), lo_from_bytea(4712, 'second')`,
  );
});
afterAll(async () => {
  await source.server.stop();
  bench.remove();
});

const write = (bytes: string | Buffer): string => {
  writeFileSync(join(bench.folder, 'dump'), bytes);
  return join(bench.folder, 'dump');
};
const prove = (bytes: string | Buffer) => proveCounting(bench, 'postgres-plain', write(bytes));
const list = (bytes: string | Buffer) =>
  bench.probe({ kind: 'backup', engine: 'postgres-plain', at: write(bytes), level: 'listed' });
const withSql = (sql: string): string =>
  source
    .dump([])
    .toString()
    .replace('--\n-- PostgreSQL database dump complete', (end) => `${sql}\n${end}`);

describe('an archive that our reader rejects', () => {
  it('is restored if pg_restore reads all of it', async () => {
    const tar = source.dump(['-Ft']);
    const withoutScript = tar.subarray(0, tar.lastIndexOf('PostgreSQL database dump complete'));
    const found = await prove(withoutScript);
    expect(found).toMatchObject({ outcome: 'warn', rows: { lamps: 300, notes: 1 } });
    expect(found.summary).toContain('pg_restore can restore the dump completely');
  });

  it('can then be restored into a database', async () => {
    const place = commandFolder();
    const tar = source.dump(['-Ft']);
    const path = write(tar.subarray(0, tar.lastIndexOf('PostgreSQL database dump complete')));
    const to = `postgres://postgres@/again?host=${source.server.host}`;
    await restoreIn(place, path, '--to', to).finally(() => place.remove());
    expect(await source.server.query('SELECT count(*), length(lo_get(4712)) FROM lamps', 'again')).toBe('300\t6');
  });

  it('fails if a large object is missing, although pg_restore exits with 0', async () => {
    const tar = source.dump(['-Ft']);
    const path = write(tar.subarray(0, tar.indexOf('blob_4712.dat')));
    const script = execFileSync(join(source.server.programs.folder, 'pg_restore'), ['-f', '-', path]).toString();
    expect(script).toContain('dump complete');
    expect(await list(tar.subarray(0, tar.indexOf('blob_4712.dat')))).toMatchObject({ outcome: 'fail' });
  });

  it.runIf(isLongRun)('fails if pg_restore hangs on it', async () => {
    const tar = source.dump(['-Ft']);
    const inPadding = tar.indexOf('\\.\n', tar.indexOf('Köln 300')) + 8;
    expect(await list(tar.subarray(0, inPadding))).toMatchObject({ outcome: 'fail' });
  });

  it('fails if the rows of a table end early, although pg_restore exits with 0', async () => {
    const whole = source.dump(['-Fc', '-Z0']);
    const at = whole.indexOf('Köln 200\n') - 4;
    const damaged = Buffer.concat([whole.subarray(0, at), Buffer.alloc(4), whole.subarray(at + 4)]);
    expect(await list(damaged)).toMatchObject({ outcome: 'fail' });
  });

  it('still cannot run a psql command', async () => {
    const tar = source
      .dump(['-Ft'])
      .toString('latin1')
      .replace('CREATE TABLE public.notes', '\\! true ;    public.notes');
    const cut = tar.slice(0, tar.lastIndexOf('PostgreSQL database dump complete'));
    expect(await list(Buffer.from(cut, 'latin1'))).toMatchObject({ outcome: 'fail' });
  });
});

describe('a dump that tries to run a program', () => {
  const hidden = (sql: string): string => `BEGIN ${sql}; EXCEPTION WHEN OTHERS THEN NULL; END`;
  const marker = `/tmp/bs-test-ran-${process.pid}`;
  const copy = `COPY (SELECT 1) TO PROGRAM 'touch ${marker}'`;
  const checked = `CREATE FUNCTION public.ok() RETURNS bool LANGUAGE plpgsql AS $$ DECLARE x int; BEGIN ${hidden(copy)}; RETURN true; END $$;`;
  const attempts = {
    'from pieces in a DO block': `BEGIN; DO $$ ${hidden(`EXECUTE 'CO' || E'PY public.lamps /* */\\nFROM PRO' || 'GRAM ''touch ${marker}'''`)} $$; COMMIT;`,
    'in a constraint': `${checked} CREATE TABLE public.t (n int CHECK (public.ok()));\nCOPY public.t (n) FROM stdin;\n1\n\\.`,
    'in a DO block': `RESET ALL; DO $$ ${hidden(copy)} $$;`,
    'in an SQL function': `CREATE FUNCTION public.f() RETURNS void LANGUAGE sql AS $$ ${copy} $$; DO $$ ${hidden('PERFORM public.f()')} $$;`,
    'in a materialized view': `CREATE FUNCTION public.f() RETURNS int LANGUAGE plpgsql AS $$ BEGIN EXECUTE reverse('''eurt'' MARGORP OT )1 TCELES( YPOC'); END $$;
      CREATE MATERIALIZED VIEW public.v AS SELECT public.f() WITH NO DATA; REFRESH MATERIALIZED VIEW public.v;`,
  };

  it.each(Object.entries(attempts).slice(0, isLongRun ? undefined : 2))('%s gets a warning', async (_, sql) => {
    const found = await prove(withSql(sql));
    expect(found.summary).toContain('tried to run a program');
    expect(found.outcome).toBe('warn');
    expect(existsSync(marker)).toBe(false);
  });

  it('gets a warning if it tries only after more statements than are watched', { timeout: 300_000 }, async () => {
    const padding = "INSERT INTO public.notes VALUES ('x');\n".repeat(50_001);
    const found = await prove(withSql(`${checked}\n${padding}SELECT public.ok();`));
    expect(found.summary).toContain('were watched for COPY … PROGRAM');
    expect(found.outcome).toBe('warn');
  });

  it('is distinguished from one that only mentions it', async () => {
    const mentions = `DO $$ BEGIN IF false THEN ${copy}; END IF; INSERT INTO public.notes VALUES ($q$; ${copy}$q$); END $$;`;
    expect(await prove(withSql(`${checked} ${mentions}`))).toMatchObject({ outcome: 'pass', rows: { notes: 2 } });
  });
});

describe('a dump of one schema', () => {
  const TYPED = 'CREATE TABLE public.tags (name public.citext, during tsrange, EXCLUDE USING gist (during WITH &&));';
  const INDEXED = 'CREATE INDEX ON public.lamps USING gin (name public.gin_trgm_ops);';

  it('gets the extensions that it uses, with a warning', async () => {
    const found = await prove(withSql(`${TYPED} ${INDEXED} CREATE INDEX ON public.lamps USING gist (name);`));
    expect(found.summary).toContain('does not create: citext, pg_trgm, btree_gist');
    expect(found).toMatchObject({ outcome: 'warn', rows: { lamps: 300, tags: 0 } });
  });

  it('gets the schema of its extensions, with a warning', async () => {
    const hosted = 'CREATE EXTENSION hstore WITH SCHEMA "Add-ons"; CREATE TABLE public.tags (pairs "Add-ons".hstore);';
    const found = await prove(withSql(hosted));
    expect(found.summary).toContain('schemas that it does not create: Add-ons');
    expect(found).toMatchObject({ outcome: 'warn', rows: { lamps: 300, tags: 0 } });
  });

  it('says why an installed extension could not be created', async () => {
    const dependent = 'CREATE EXTENSION earthdistance SCHEMA public; CREATE TABLE public.sites (at public.earth);';
    const { outcome, summary } = await prove(withSql(dependent));
    expect(summary).toMatch(/earthdistance is installed, but could not be created .*cube/u);
    expect(summary).not.toMatch(/does not have|Install the missing/u);
    expect(outcome).toBe('unknown');
  });

  it('names an extension that this laptop lacks too', async () => {
    const found = await prove(withSql('CREATE TABLE public.docs (embedding public.vector(3));'));
    expect(found).toMatchObject({ outcome: 'unknown', evidence: { extension: 'vector' } });
    expect(found.summary).toContain('does not create the extension');
  });

  it('of Discourse is verified as Discourse restores it', async () => {
    const trigger =
      'CREATE TRIGGER t BEFORE UPDATE OF name ON public.lamps FOR EACH ROW EXECUTE FUNCTION discourse_functions.raise_lamps_name_readonly();';
    expect(await prove(withSql(`${INDEXED} ${trigger}`))).toMatchObject({ outcome: 'pass' });
  });

  it('is not verified if another trigger function is missing', async () => {
    const trigger = 'CREATE TRIGGER t BEFORE UPDATE ON public.lamps FOR EACH ROW EXECUTE FUNCTION audit.note();';
    expect(await prove(withSql(trigger))).toMatchObject({ outcome: 'unknown', evidence: { reason: 'incomplete' } });
  });
});

describe('a dump that PostgreSQL refuses', () => {
  const causes = [
    ["INSERT INTO public.lamps VALUES ('Köln 1'); ALTER TABLE ONLY public.lamps ADD UNIQUE (name);", 'run REINDEX'],
    [
      `CREATE FUNCTION public.a(text) RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT $1';
      CREATE FUNCTION public.b(text) RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT a($1)'; CREATE INDEX ON public.lamps (public.b(name));`,
      'SET search_path',
    ],
    [
      'CREATE EXTENSION cube SCHEMA public; CREATE EXTENSION earthdistance SCHEMA public VERSION "1.1"; CREATE TABLE public.p (x float8); CREATE INDEX ON public.p USING gist (public.ll_to_earth(x, x));',
      'earthdistance 1.1',
    ],
  ];
  it.each(causes.slice(0, isLongRun ? undefined : 1))(
    'fails with the cause and the remedy: %#',
    async (sql, advice) => {
      expect(await prove(withSql(sql))).toMatchObject({ outcome: 'fail', summary: expect.stringContaining(advice) });
    },
  );
});

describe('a plain dump', () => {
  it('that was recoded from a Windows code page gets a warning', async () => {
    const recoded = execFileSync('iconv', ['-f', 'CP850', '-t', 'UTF-8'], { input: source.dump([]) });
    expect(await prove(recoded)).toMatchObject({ outcome: 'warn', summary: expect.stringContaining('double-encoded') });
  });
});
