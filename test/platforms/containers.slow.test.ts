/** Runs restore tests of dumps in real Podman and Docker containers, both as root and rootless. */
import { once } from 'node:events';
import { existsSync, readFileSync, readlinkSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { attempt } from '../../electron/engine/base/platform/attempt.ts';
import { findProgramPath } from '../../electron/engine/base/tool/find-program.ts';
import { ensureSystemPackages } from '../../scripts/system-packages.mjs';
import { BLACKSTART } from '../integration/command-line.ts';
import { spawnInTerminal } from '../support/at-terminal.ts';
import { errorOf } from '../support/command-folder.ts';
import { startDocker } from '../support/containers/docker-daemon.ts';
import {
  dumpInImage,
  ORDINARY_UID,
  OWN_REGISTRY,
  type PodmanLaptop,
  startPodmanLaptop,
} from '../support/containers/podman-laptop.ts';
import { importArguments, postgresMajor } from '../support/containers/server-images.ts';
import { mongoArchive, writeMongoFolder } from '../support/mongo-dump.ts';
import { proveIn, rowsOf } from '../support/prove.ts';
import { runbookText, writeSystem } from '../support/system-folder.ts';

const POSTGIS = 'postgis/postgis:test';
const PGVECTOR = 'localhost/pgvector:test';
const MARIADB = 'docker.io/library/mariadb:10.11';
const MAP = `CREATE EXTENSION postgis; CREATE TABLE places (id int PRIMARY KEY, spot geometry(Point, 4326));
  CREATE INDEX ON places USING gist (ST_Transform(spot, 3857)); CREATE TABLE notes AS SELECT 1 AS id;
  INSERT INTO places SELECT n, ST_Point(n, 50, 4326) FROM generate_series(1, 30) n`;
const SHOP_ROWS = 100_000;
const shopDump = (last = ''): string =>
  `-- MariaDB dump 10.19\nCREATE TABLE \`orders\` (id int PRIMARY KEY);\nINSERT INTO \`orders\` VALUES ${Array.from({ length: SHOP_ROWS }, (_, id) => `(${id})`).join(',')};\n${last}\n-- Dump completed\n`;
const has = (program: string): boolean => findProgramPath(program, { PATH: process.env['PATH'] ?? '' }) !== null;

let laptop: PodmanLaptop;
let map: string;

const postgresIn = (image: string): string[] => [`postgres@${postgresMajor()}`, '--image', image];

async function add(words: string[], engine = 'podman'): Promise<void> {
  const { status, stderr } = await laptop.run('kit', 'add', ...words, '--container', engine);
  expect(status, stderr).toBe(0);
}

/** @returns the row count of each table, and the full test result as text */
async function expectProof(file: string, outcome: string): Promise<{ rows: Record<string, number>; text: string }> {
  const answer = await proveIn(laptop, file);
  const text = JSON.stringify(answer.proof);
  expect(answer.outcome, text).toBe(outcome);
  return { rows: rowsOf(answer.proof), text };
}

/** Waits until a process in the container matches, and returns the container ID. */
async function containerWith(program: RegExp): Promise<string> {
  await expect
    .poll(() => attempt(() => laptop.podman('exec', '--latest', 'ps')) ?? '', { interval: 500 })
    .toMatch(program);
  return laptop.podman('ps', '--quiet').trim();
}

describe.runIf(process.getuid?.() === 0).each([
  ['as root', 0],
  ['rootless', ORDINARY_UID],
])('%s', (_, uid) => {
  beforeAll(async () => {
    laptop = await startPodmanLaptop(uid);
    laptop.importImage('postgis', `docker.io/${POSTGIS}`);
    laptop.importImage('mariadb', MARIADB);
    map = dumpInImage(laptop, POSTGIS, MAP).toString();
    laptop.write('map.sql', map);
    laptop.write('slow-map.sql', map.replace('CREATE EXTENSION', 'SELECT pg_sleep(600);\n$&'));
    laptop.write('shop.sql', shopDump());
    laptop.write('slow-shop.sql', shopDump('DO sleep(600);'));
  });
  afterEach(() => {
    const left = laptop.leftovers();
    if (left.length > 0) laptop.podman('rm', '--all', '--force', '--time=0', '--volumes');
    rmSync(laptop.data, { recursive: true, force: true });
    expect(left).toEqual([]);
  });
  afterAll(() => laptop.remove());

  it('a PostGIS dump is not verified until the suggested fix is applied', async () => {
    expect((await expectProof('map.sql', 'unknown')).text).toContain(
      `kit add postgres@${postgresMajor()} --container docker --image`,
    );
    await add(postgresIn(POSTGIS));
    writeFileSync(join(laptop.folder, 'map.dump'), dumpInImage(laptop, POSTGIS, MAP, '--format=custom'));
    laptop.write('spaces.sql', map.replace("default_tablespace = ''", 'default_tablespace = fast'));
    for (const file of ['map.sql', 'map.dump', 'spaces.sql'])
      expect(await expectProof(file, 'pass')).toEqual({
        rows: { places: 30, notes: 1 },
        text: expect.stringContaining(`docker.io/${POSTGIS}`),
      });
    expect((await laptop.run('kit', 'status')).stdout).toContain(POSTGIS);
    await expectProof(laptop.write('damaged.sql', map.replace(/^7\t0101/mu, '7\t0177')), 'fail');
  });

  it.runIf(has('micromamba'))('of two images, each dump gets the one with its extension', async () => {
    laptop.importImage('pgvector', PGVECTOR);
    const sql = `CREATE EXTENSION vector; CREATE TABLE words AS SELECT '[1,2]'::vector(2) AS meaning; CREATE INDEX ON words USING hnsw (meaning vector_l2_ops)`;
    writeFileSync(join(laptop.folder, 'words.dump'), dumpInImage(laptop, PGVECTOR, sql, '--format=custom'));
    await add(postgresIn(POSTGIS));
    expect((await expectProof('words.dump', 'unknown')).text).toContain(`${POSTGIS} does not have`);
    await add(postgresIn(PGVECTOR));
    expect((await expectProof('words.dump', 'pass')).rows).toEqual({ words: 1 });
    await expectProof('map.sql', 'pass');
  });

  it('MariaDB is pulled by its full name, and distinguishes an intact dump from a corrupt one', async () => {
    ensureSystemPackages(['docker-registry']);
    const storage = { filesystem: { rootdirectory: join(laptop.folder, 'registry') } };
    laptop.spawn(
      'docker-registry',
      'serve',
      laptop.write('registry.yml', JSON.stringify({ version: 0.1, storage, http: { addr: OWN_REGISTRY } })),
    );
    await expect
      .poll(() => laptop.podman('push', '--tls-verify=false', MARIADB, `${OWN_REGISTRY}/library/mariadb:10`))
      .toBe('');
    expect(() => laptop.podman('pull', 'mariadb:10')).toThrow('short-name');
    await add(['mariadb@10']);
    expect((await expectProof('shop.sql', 'pass')).rows).toEqual({ orders: SHOP_ROWS });
    await expectProof(laptop.write('twice.sql', shopDump('INSERT INTO `orders` VALUES (7);')), 'fail');
  });

  it("an earlier version's note still works, and a removed image is not blamed on the dump", async () => {
    await add(['mariadb@10.11']);
    const note = (id: string): string =>
      laptop.write(
        'data/servers/mariadb-image.json',
        JSON.stringify({ engine: '/usr/bin/podman', image: 'mariadb:10.11', id }),
      );
    note(laptop.podman('image', 'inspect', '--format={{.Id}}', MARIADB).trim());
    await expectProof('shop.sql', 'pass');
    note('5'.repeat(64));
    expect((await expectProof('shop.sql', 'unknown')).text).toContain('add it again');
  });

  it.runIf(has('micromamba'))('MongoDB restores archives, and folders with a time in their name', async () => {
    laptop.importImage('mongo', 'docker.io/library/mongo:8.0');
    await add(['mongodb@8.0']);
    const users = { 'shop.users': [{ _id: 1 }, { _id: 2 }] };
    writeFileSync(join(laptop.folder, 'users.archive'), mongoArchive(users));
    writeMongoFolder(join(laptop.folder, 'users, 03:30'), users, true);
    for (const file of ['users.archive', './users, 03:30'])
      expect(Object.values((await expectProof(file, 'pass')).rows)).toEqual([2]);
    writeMongoFolder(join(laptop.folder, 'twice'), { 'shop.users': [{ _id: 1 }, { _id: 1 }] }, true);
    await expectProof('twice', 'fail');
  });

  it("one table is extracted with the image's programs", async () => {
    await add(postgresIn(POSTGIS));
    await add(['mariadb@10.11']);
    for (const [file, table] of [
      ['map.sql', 'places'],
      ['shop.sql', 'orders'],
    ] as const) {
      const { status, stdout, stderr } = await laptop.run('restore', file, '--only', table, '--to', table);
      expect(status, stdout + stderr).toBe(0);
      expect(readFileSync(join(laptop.folder, table, `${table}.sql`), 'utf8')).toMatch(/^30\t0101|\(99999\)/mu);
    }
  });

  it('a wrong image is refused at once', async () => {
    for (const [words, message] of [
      [postgresIn(MARIADB), 'has no postgres'],
      [['postgres@99', '--image', POSTGIS], 'not 99'],
      [postgresIn('two words'), 'not a valid image name'],
      [postgresIn('absent:1'), 'podman failed'],
    ] as const)
      expect(errorOf(await laptop.run('kit', 'add', ...words, '--container', 'podman', '--json')).message).toContain(
        message,
      );
    expect(existsSync(join(laptop.data, 'servers'))).toBe(false);
  });

  it.each(['SIGINT', 'SIGTERM', 'SIGKILL'] as const)(
    'the container has no network, and ends after %s',
    async (signal) => {
      await add(postgresIn(POSTGIS));
      const proof = laptop.spawn(BLACKSTART, 'prove', 'slow-map.sql', '--data-dir', laptop.data);
      const id = await containerWith(/restored \S+ SELECT/u);
      expect(laptop.podman('exec', id, 'ip', 'route')).toBe('');
      expect(laptop.podman('exec', id, 'readlink', '/proc/self/ns/net').trim()).not.toBe(
        readlinkSync(`/proc/${proof.pid}/ns/net`),
      );
      proof.kill(signal);
      await once(proof, 'exit');
      if (signal !== 'SIGKILL') return;
      await expect.poll(() => laptop.podman('ps', '--all', '--quiet')).toBe('');
      await expectProof('map.sql', 'pass'); // The next restore test removes the folders.
    },
  );

  it.each([
    ['slow-map.sql', /restored \S+ SELECT/u],
    ['slow-shop.sql', /--show-warnings/u],
  ])('%s is not verified if the container is stopped', async (file, program) => {
    await add(postgresIn(POSTGIS));
    await add(['mariadb@10.11']);
    await Promise.all([expectProof(file, 'unknown'), containerWith(program).then((id) => laptop.podman('kill', id))]);
  });

  it.runIf(uid === 0)('a live run opens a terminal in a container', async () => {
    laptop.podman('run', '--detach', '--rm', '--network=none', '--name=app', '--entrypoint=sleep', MARIADB, '900');
    laptop.env['PASSPHRASE'] = 'kim opens a terminal';
    const whole = runbookText('whole', [{ id: 'fail', kind: 'run', on: 'app', run: ['false'] }]);
    const places = { app: { container: 'app', engine: 'podman' } };
    const books = ['--runbooks', writeSystem(join(laptop.folder, 'shop'), { places }, { whole })];
    await laptop.run('people', 'enroll', 'Kim', '--role', 'operator', '--passphrase-env', 'PASSPHRASE');
    const live = ['--incident-start=5 min ago', '--acknowledge-unsigned=A test', '--proceed-not-ready=A test'];
    const { stderr } = await laptop.run('recover', 'whole', '--operator', 'Kim', ...live, ...books);
    const id = /^Run (\S+)$/mu.exec(stderr)?.[1] ?? expect.fail(stderr);
    const typist = spawnInTerminal(['resume', id, ...books, '--data-dir', laptop.data], {
      env: laptop.env,
      cwd: laptop.folder,
      as: laptop.enter,
      patienceMs: 90_000,
    });
    await typist.at('Passphrase for', laptop.env['PASSPHRASE']);
    for (const closing of ['exit\r', '\u001d']) {
      await typist.at('Select an action', 'x');
      await typist.at('Target (number', 'app');
      await typist.at('/ # ', 'echo here >> /tmp/visits; stty size');
      await typist.at('50 200');
      typist.press(closing);
      await typist.at('Terminal closed');
      await typist.at('Save the session output', '');
    }
    await typist.at('Select an action', 'q');
    await typist.end();
    expect(laptop.podman('exec', 'app', 'cat', '/tmp/visits')).toBe('here\nhere\n');
    laptop.podman('rm', '--force', '--time=0', '--volumes', 'app');
  });

  it('the Docker daemon verifies the same dumps, and leaves nothing behind', async () => {
    const daemon = await startDocker(laptop, uid);
    onTestFinished(() => daemon.stop());
    daemon.docker('import', ...importArguments('mariadb'), MARIADB);
    daemon.docker('import', ...importArguments('postgis'), POSTGIS);
    await add(['mariadb@10.11'], 'docker');
    const postgres = await laptop.run('kit', 'add', ...postgresIn(POSTGIS), '--container', 'docker', '--json');
    delete laptop.env['DOCKER_HOST']; // Scheduled runs do not have this variable.
    expect((await expectProof('shop.sql', 'pass')).rows).toEqual({ orders: SHOP_ROWS });
    if (uid === 0) await expectProof('map.sql', 'pass');
    else expect(errorOf(postgres).code).toBe('refused');
    expect(daemon.docker('ps', '--all', '--quiet') + daemon.docker('volume', 'ls', '--quiet')).toBe('');
  });
});
