// @needs conda, lz4, postgres
/** Tests real dumps from each supported pg_dump version, with every format, compression and output method. */
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, readdirSync, statSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { withAddedServers } from '../../../../electron/engine/databases/postgres/server/find-postgres.ts';
import {
  type TempPostgres,
  startTempPostgres,
} from '../../../../electron/engine/databases/postgres/server/temp-postgres.ts';
import type { DumpItems } from '../../../../electron/engine/databases/postgres/dump/dump-item.ts';
import { openDump, openOrFail } from '../../../../electron/engine/databases/postgres/dump/open-dump.ts';
import { pinnedBuilds } from '../../../../electron/engine/backups/servers/pinned-builds.ts';
import { commandFolder, type CommandFolder } from '../../../support/command-folder.ts';
import { DOWNLOAD_MS } from '../../../support/conda-programs.ts';
import { folderWithServer } from '../../../support/kit-server.ts';
import { type Bench, makeBench } from '../../../support/probe.ts';
import { isLongRun } from '../../../support/property-seed.ts';
import { proveIn, rowsOf } from '../../../support/prove.ts';
import { restoreIn } from '../../../support/restore.ts';

const SHOP = `
  CREATE TABLE customers (id serial PRIMARY KEY, name text NOT NULL UNIQUE, logo oid);
  INSERT INTO customers (name) SELECT 'Jürgen ' || n FROM generate_series(1, 40) n;
  UPDATE customers SET logo = lo_from_bytea(0, 'a logo') WHERE id = 1;
  CREATE TABLE orders (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, customer int REFERENCES customers, token text,
    twice int GENERATED ALWAYS AS (customer * 2) STORED);
  INSERT INTO orders (customer, token) SELECT 1 + n % 40, md5(n::text) FROM generate_series(1, 5000) n;
  CREATE TABLE visits (day date) PARTITION BY RANGE (day); CREATE TABLE visits_all PARTITION OF visits DEFAULT;
  INSERT INTO visits VALUES ('2020-01-01'); CREATE TABLE unused (id int);
  CREATE MATERIALIZED VIEW totals AS SELECT count(*) FROM orders; ANALYZE`;
const ROWS = { customers: 40, orders: 5000, unused: 0, visits: 1 };

const OUTPUTS = { '-f': '-f "$1"', '>': '> "$1"', '>>': '>> "$1"', '|': '| cat > "$1"' };
type Output = keyof typeof OUTPUTS;
const ALL_OUTPUTS: readonly Output[] = ['-f', '>', '>>', '|'];

interface Form {
  command: string;
  outputs: readonly Output[];
}

/** conda-forge builds PostgreSQL 17 and later with lz4 and zstd. */
function formsOf(major: number): Form[] {
  const compressions = ['-Z0', '-Z6', ...(major >= 17 ? ['-Zlz4', '-Zzstd'] : [])];
  return [
    ...compressions.flatMap((option, index): Form[] => [
      // Plain SQL has no offsets, so it does not depend on whether the output can seek.
      { command: `pg_dump -Fp ${option}`, outputs: isLongRun ? ALL_OUTPUTS : ALL_OUTPUTS.slice(index, index + 1) },
      { command: `pg_dump -Fc ${option}`, outputs: ALL_OUTPUTS },
      { command: `pg_dump -Fd -j2 ${option}`, outputs: ['-f'] },
    ]),
    ...['pg_dump -Ft', 'pg_dumpall', ...(major >= 18 ? ['pg_dump -Fc --statistics'] : [])].map((command) => ({
      command,
      outputs: ALL_OUTPUTS,
    })),
  ];
}

/** The default test run reads every dump, but only restores these into a server. */
const RESTORED_IN_USUAL_RUN = ['pg_dump -Fc --statistics', 'pg_dump -Fd -j2 -Zzstd', 'pg_dumpall'];

/** Sorts the rows, because the formats differ in table order and end marker. */
async function readRows(items: DumpItems): Promise<string> {
  const chunks: Buffer[] = [];
  let isTable = false;
  for await (const group of items)
    for (const item of group) {
      if (item.type === 'rows' && isTable) chunks.push(item.bytes);
      else isTable = item.type === 'copy';
    }
  const lines = Buffer.concat(chunks).toString().split('\n');
  return lines
    .filter((line) => line !== '' && line !== '\\.')
    .sort()
    .join('\n');
}

/**
 * Truncates a copy of the file, or of the largest file in a folder, to half its size. One table's rows make up most of
 * each dump.
 */
function copyTruncated(path: string): string {
  const copy = `${path}-truncated`;
  cpSync(path, copy, { recursive: true });
  const files = statSync(copy).isDirectory() ? readdirSync(copy).map((name) => join(copy, name)) : [copy];
  const [largest = ''] = files.toSorted((a, b) => statSync(b).size - statSync(a).size);
  truncateSync(largest, statSync(largest).size >> 1);
  return copy;
}

/** @param major PostgreSQL major version, or null for the installed version */
function testVersion(major: number | null): void {
  let place: CommandFolder;
  let bench: Bench;
  let source: TempPostgres;
  let env: Record<string, string>;
  let expectedRows: string;
  const shell = (line: string, ...args: string[]): string =>
    execFileSync('bash', ['-o', 'pipefail', '-c', line, 'bash', ...args], {
      cwd: place.folder,
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'pipe'],
      env: {
        PATH: `${major === null ? source.programs.folder : join(place.data, `servers/postgres-${major}/bin`)}:${process.env['PATH']}`,
        PGHOST: source.host,
        PGUSER: source.user,
        PGDATABASE: source.database,
      },
    });
  const dump = (command: string, output: Output): string => {
    const path = join(place.folder, `${command.replace(/\W/gu, '')}-${ALL_OUTPUTS.indexOf(output)}`);
    if (!existsSync(path)) shell(`${command} ${OUTPUTS[output]}`, path);
    return path;
  };
  const list = (at: string) => bench.probe({ kind: 'backup', engine: 'postgres-custom', at, level: 'listed' }, { env });

  beforeAll(async () => {
    place = major === null ? commandFolder() : await folderWithServer(`postgres@${major}`);
    bench = makeBench();
    env = { ...bench.context().env, PATH: withAddedServers(process.env['PATH'] ?? '', place.data).join(':') };
    source = await startTempPostgres(bench.context({ env }), { database: 'shop', major: major ?? undefined });
    await source.query(SHOP);
    const tables = ['customers', 'orders (id, customer, token)', 'visits_all'];
    const copied = shell(`psql -X ${tables.map((table) => `-c 'COPY ${table} TO STDOUT'`).join(' ')}`);
    expectedRows = copied.trimEnd().split('\n').sort().join('\n');
  }, DOWNLOAD_MS);
  afterAll(async () => {
    await source.stop();
    bench.remove();
    place.remove();
  });

  describe.each(formsOf(major ?? 0))('$command', ({ command, outputs }) => {
    it.each(outputs)('written with %s has all rows, and fails when it is truncated', async (output) => {
      const path = dump(command, output);
      const opened = await openOrFail(() => openDump(path, bench.context()));
      expect((await readRows(opened.items)) === expectedRows).toBe(true);
      if ('archive' in opened) expect(opened.archive.extraBytes ?? 0).toBe(0);
      expect(await list(path)).toMatchObject({ outcome: 'pass' });
      expect(await list(copyTruncated(path))).toMatchObject({ outcome: 'fail', evidence: { fault: 'cut-off' } });
    });

    if (isLongRun || RESTORED_IN_USUAL_RUN.includes(command))
      it('is verified', async () => {
        const { proof } = await proveIn(place, dump(command, outputs.includes('>') ? '>' : '-f'));
        expect(proof.outcome, proof.summary).toBe('pass');
        expect(rowsOf(proof)).toEqual(ROWS);
      });
  });

  it('restores a custom dump that was written with > into a database', async () => {
    const to = `postgres://${source.user}@/again?host=${source.host}`;
    const result = await restoreIn(place, dump('pg_dump -Fc -Z6', '>'), '--to', to);
    expect(result.outcome, result.summary).toBe('pass');
    const facts = "SELECT count, (SELECT encode(lo_get(logo), 'escape') FROM customers WHERE id = 1) FROM totals";
    expect(await source.query(facts, 'again')).toBe('5000\ta logo');
  });
}

const majors = pinnedBuilds('postgres').map(({ major }) => major);
for (const major of isLongRun ? majors : majors.slice(-1))
  describe(`PostgreSQL ${major} of conda-forge`, () => testVersion(major));
if (isLongRun) describe('the installed PostgreSQL', () => testVersion(null));
