/**
 * Tests real TimescaleDB dumps in a Debian 13 image. Debian's build supports neither compression nor continuous
 * aggregates.
 */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { ensureSystemPackages } from '../../scripts/system-packages.mjs';
import { canMakeRoots, installWithApt, makeCleanRoot } from '../install/clean-root.ts';
import { dumpInImage, type PodmanLaptop, startPodmanLaptop } from '../support/containers/podman-laptop.ts';
import { proveIn, rowsOf } from '../support/prove.ts';

const IMAGE = 'localhost/timescaledb:test';
/** A hypertable stores its rows in chunks, which are tables in another schema. */
const readings = (rows: number): string => `CREATE EXTENSION timescaledb;
  CREATE TABLE sensors (id int PRIMARY KEY); INSERT INTO sensors SELECT generate_series(0, 3);
  CREATE TABLE readings (id serial, taken timestamptz, sensor int REFERENCES sensors, note text, PRIMARY KEY (id, taken));
  SELECT create_hypertable('readings', 'taken');
  INSERT INTO readings (taken, sensor, note)
    SELECT '2024-01-01Z'::timestamptz + n % 30 * interval '1 day', n % 4, repeat(md5(n::text), 8) FROM generate_series(1, ${rows}) n`;

let laptop: PodmanLaptop;

function importImage(): void {
  ensureSystemPackages(['debootstrap']);
  const root = makeCleanRoot('trixie');
  try {
    installWithApt(root, 'postgresql-17 postgresql-17-timescaledb');
    const archive = join(laptop.folder, 'image.tar');
    root.must('chmod 755 /; apt-get clean', { asRoot: true });
    execFileSync('tar', ['-C', root.path('/'), '-cf', archive, '.']);
    laptop.podman('import', '--quiet', '--change=ENV PATH=/usr/lib/postgresql/17/bin:/usr/bin', archive, IMAGE);
  } finally {
    root.remove();
  }
}

/** @param options pg_dump options */
const dump = (options = '', rows = 300): Buffer => dumpInImage(laptop, IMAGE, readings(rows), options);

async function prove(name: string, content: Buffer | string) {
  writeFileSync(join(laptop.folder, name), content);
  const { outcome, proof } = await proveIn(laptop, name);
  return { outcome, rows: rowsOf(proof), summary: proof.summary };
}

describe.runIf(canMakeRoots)('a TimescaleDB dump', () => {
  let whole: string;

  beforeAll(async () => {
    laptop = await startPodmanLaptop(0);
    return () => laptop.remove();
  });
  beforeAll(() => {
    importImage();
    whole = dump().toString();
  });

  it('gets a warning without the image, and is verified with it', async () => {
    const rows = { readings: 300, sensors: 4 };
    expect(await prove('whole.sql', whole)).toEqual({
      outcome: 'warn',
      rows,
      summary: expect.stringContaining('--image'),
    });
    const { status, stderr } = await laptop.run('kit', 'add', 'postgres@17', '--image', IMAGE, '--container', 'podman');
    expect(status, stderr).toBe(0);
    expect(await prove('whole.sql', whole)).toEqual({
      outcome: 'pass',
      rows,
      summary: expect.stringContaining('timescaledb_pre_restore()'),
    });
  });

  it.each([
    ['large.sql', '--clean --create'],
    ['large.dump', '--format=custom --compress=0'],
  ])('%s, whose tables load in parallel, has each row counted once', async (name, options) => {
    expect(await prove(name, dump(options, 30_000))).toMatchObject({
      outcome: 'pass',
      rows: { readings: 30_000, sensors: 4 },
    });
  });

  it.each([
    ['--schema=public --extension=timescaledb', 'fail', 'missing 5 chunks'],
    ['--exclude-table=_timescaledb_internal._hyper_1_2_chunk', 'fail', 'missing 1 chunk'],
    ["'--exclude-table-data=_timescaledb_catalog.*'", 'unknown', 'not the catalog'],
    ['--table=readings --table=sensors', 'unknown', 'whole database'],
  ])('made with %s is not verified', async (options, outcome, words) => {
    expect(await prove('part.sql', dump(options))).toMatchObject({ outcome, summary: expect.stringContaining(words) });
  });

  it("fails with a row outside its chunk's time range", async () => {
    expect(await prove('damaged.sql', whole.replace(/^7\t2024/mu, '7\t2014'))).toMatchObject({ outcome: 'fail' });
  });

  it('is not verified if it specifies another version', async () => {
    const older = whole.replace(/(?<=^timescaledb_version\t)\S+/mu, '2.14.2');
    expect(await prove('older.sql', older)).toMatchObject({
      outcome: 'unknown',
      summary: expect.stringContaining('2.14.2'),
    });
  });

  it('is not blamed for chunks that need an extension which the image lacks', async () => {
    const withMap = whole
      .replace('CREATE EXTENSION', 'CREATE EXTENSION postgis;\n$&')
      .replace('note text', 'note geometry');
    expect(await prove('map.sql', withMap)).toMatchObject({
      outcome: 'unknown',
      summary: expect.stringContaining('postgis'),
    });
  });

  it('refuses to restore a hypertable alone, which would be empty', async () => {
    const { status, stdout } = await laptop.run('restore', 'whole.sql', '--only', 'readings', '--to', 'out');
    expect({ status, stdout }).toEqual({ status: 1, stdout: expect.stringContaining('is a TimescaleDB hypertable') });
  });
});
