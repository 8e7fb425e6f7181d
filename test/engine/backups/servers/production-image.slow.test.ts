// @needs hosts, postgres, docker, mariadb, redis, sshd
/** Restores backups in real images, in a Docker daemon that the test starts. */
import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { mkdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { copyDataFolder } from '../../../../electron/engine/databases/postgres/replay/copy-data-folder.ts';
import type { OpenedContent } from '../../../../electron/engine/backups/core/context.ts';
import type { ProductionImage } from '../../../../electron/engine/backups/servers/production-image.ts';
import type { ProbeContext } from '../../../../electron/engine/checks/readiness/probe.ts';
import { MEDIA_TYPES } from '../../../../electron/engine/snapshots/store/oci.ts';
import { plainImageArchive } from '../../../../electron/engine/snapshots/store/plain-image.ts';
import { ArchivingServer } from '../../../support/archiving-server.ts';
import { type LaptopEngine, startLaptopEngine } from '../../../support/containers/laptop-engine.ts';
import { rootArchive } from '../../../support/containers/server-images.ts';
import { FIRST_START_MS } from '../../../support/hosts/host-lab.ts';
import { IMAGES } from '../../../support/hosts/image-recipes.ts';
import { buildLayers } from '../../../support/hosts/images.ts';
import { writeMongoFolder } from '../../../support/mongo-dump.ts';
import { type Bench, makeBench } from '../../../support/probe.ts';
import { startMariaDbSource } from '../../../support/mariadb.ts';
import { isLongRun } from '../../../support/property-seed.ts';

const ARCHITECTURE = process.arch === 'x64' ? 'amd64' : process.arch;
const PROBE = { kind: 'backup', level: 'restored' } as const;
const VERIFIED = {
  outcome: 'pass',
  summary: expect.stringContaining("Tested in production's image shop/db:1."),
  evidence: { server_image: 'shop/db:1', server_isolated: true },
};
const PHOTOS = `CREATE EXTENSION embedding WITH SCHEMA public;
CREATE TABLE public.photos (id int PRIMARY KEY, meaning public.embedding);
INSERT INTO public.photos VALUES (1, '{1,2}');`;

let bench: Bench;
let engine: LaptopEngine;
let postgresLayers: string[];
let postgres: ProductionImage;

function write(name: string, content: string | Buffer): string {
  writeFileSync(join(bench.folder, name), content);
  return join(bench.folder, name);
}

function imageOf(server: string, layerFiles: readonly string[]): ProductionImage {
  const paths = new Map<string, string>();
  const add = (path: string, mediaType: string) => {
    const digest = `sha256:${hash('sha256', readFileSync(path))}`;
    paths.set(digest, path);
    return { mediaType, digest, size: statSync(path).size };
  };
  const layers = layerFiles.map((path) => add(path, MEDIA_TYPES.layer));
  const settings = JSON.stringify({
    os: 'linux',
    architecture: ARCHITECTURE,
    rootfs: { diff_ids: layers.map(({ digest }) => digest) },
    config: { Env: ['PATH=/usr/local/bin:/usr/sbin:/usr/bin:/bin', 'FROM_IMAGE=1'], Volumes: { '/data': {} } },
  });
  const config = add(write(hash('sha256', settings), settings), MEDIA_TYPES.config);
  const blobs = { content: { config, layers }, pathOf: (digest: string) => paths.get(digest) ?? '' };
  const archive = async (tag: string) => plainImageArchive(blobs, tag);
  return { name: 'shop/db:1', engine: server, version: null, platform: `linux/${ARCHITECTURE}`, archive };
}

/** @param path An empty one hides the installed servers that are only found on the PATH. */
function withImage(image: ProductionImage, path = process.env['PATH'] ?? ''): Partial<ProbeContext> {
  return { productionImages: () => [image], containerEnv: engine.env, env: { PATH: `${engine.bin}:${path}` } };
}

function testDump(sql: string, context: Partial<ProbeContext>) {
  const dump = `--\n-- PostgreSQL database dump\n--\n\n${sql}\n\n--\n-- PostgreSQL database dump complete\n--\n`;
  return bench.probe({ ...PROBE, engine: 'postgres-plain', at: write(`${hash('md5', sql)}.sql`, dump) }, context);
}

async function exportTable({ restored }: OpenedContent, table: string): Promise<string> {
  const file = join(bench.folder, `${table}.out`);
  await restored?.exported?.write(file, restored.exported.database, table);
  return readFileSync(file, 'utf8');
}

beforeAll(async () => {
  bench = makeBench();
  engine = await startLaptopEngine();
  postgresLayers = (await buildLayers(IMAGES['postgres-custom'])).map((layer) => join(layer, 'layer.tar'));
  postgres = imageOf('postgres', postgresLayers);
}, FIRST_START_MS);
afterEach(() => expect(engine.contents()).toBe(''));
afterAll(async () => {
  await engine.stop();
  bench.remove();
});

describe('a PostgreSQL dump', () => {
  it('does not use the image if the installed server matches', async () => {
    const unused = { ...postgres, archive: () => expect.fail('The image was requested.') };
    expect(await testDump('CREATE TABLE public.notes AS SELECT 1 AS id;', withImage(unused))).toMatchObject({
      outcome: 'pass',
    });
  });

  it('is restored and exported without network, privileges or other files', async () => {
    // A power failure has left an image behind. No process has this id.
    engine.docker('import', postgresLayers.at(-1) ?? '', 'localhost/blackstart-restore-test:4194305-1-ab');
    const onOpened = async (content: OpenedContent): Promise<void> => {
      const container = engine.docker('ps', '--quiet');
      const inside = (script: string): string => engine.docker('exec', container, 'sh', '-c', script);
      expect(inside('cat /proc/1/status')).toMatch(/^Uid:\t[1-9].*^CapBnd:\t0+$.*^NoNewPrivs:\t1/msu);
      expect(inside('ip route; printf %s "$FROM_IMAGE"')).toBe('');
      expect(inside('touch /var/tmp/file file 2>&1 | grep -c Read-only')).toBe('2');
      const mounts = engine.docker('inspect', '--format={{range .Mounts}}{{println .Source}}{{end}}', container);
      expect(mounts.split('\n').filter((path) => !path.includes('/bs-pg-'))).toEqual([]);
      expect(await exportTable(content, 'photos')).toContain('1\t{1,2}');
    };
    expect(await testDump(PHOTOS, { ...withImage(postgres), onOpened })).toMatchObject(VERIFIED);
  });

  it('fails if the image rejects its rows', async () => {
    const found = await testDump(`${PHOTOS}\nINSERT INTO public.photos VALUES (1, NULL);`, withImage(postgres));
    expect(found).toMatchObject({ outcome: 'fail', summary: expect.stringContaining('duplicate key') });
  });

  it.each<[string, () => Partial<ProbeContext>]>([
    [
      'Install Podman, or start Docker',
      () => ({ ...withImage(postgres), containerEnv: { DOCKER_HOST: `unix://${bench.folder}/none` } }),
    ],
    ['built for s390x processors', () => withImage({ ...postgres, platform: 'linux/s390x' })],
    ['has no postgres', () => withImage(imageOf('postgres', postgresLayers.slice(0, 1)))],
  ])('is not verified if the image cannot run: %s', async (cause, context) => {
    expect(await testDump(PHOTOS, context())).toMatchObject({
      outcome: 'unknown',
      summary: expect.stringContaining(cause),
      evidence: { reason: 'extension-missing' },
    });
  });
});

describe('PostgreSQL data files with a locale that the laptop lacks', () => {
  let source: ArchivingServer;

  beforeAll(() => {
    source = new ArchivingServer();
    const paths = `repo1-path=${source.at('repo')}\nlock-path=${source.home}\nlog-level-file=off\nstart-fast=y\ncompress-type=none\nrepo1-bundle=y`;
    writeFileSync(
      source.at('conf'),
      `[global]\n${paths}\n[shop]\npg1-path=${source.at('live')}\npg1-socket-path=${source.home}\n`,
    );
    const pgbackrest = ['pgbackrest', `--config=${source.at('conf')}`, '--stanza=shop'];
    source.serve(`${pgbackrest.join(' ')} archive-push %p`, () => {
      source.sql('postgres', "UPDATE pg_database SET datcollate = 'xx_XX.utf8' WHERE datname = 'template1'");
      source.run(...pgbackrest, 'stanza-create');
      if (isLongRun) source.run(...pgbackrest, 'backup');
      source.sql('postgres', 'CREATE TABLE orders AS SELECT generate_series(1, 7) AS id');
    });
    source.run('tar', '-cf', 'volume.tar', '-C', 'live', '.');
  });
  afterAll(() => source.remove());

  it('are verified as a stopped data folder in an archive', async () => {
    const probe = { ...PROBE, engine: 'tar', at: source.at('volume.tar') } as const;
    expect((await bench.probe(probe)).summary).toMatch(/The content of the backup is not verified.*xx_XX/u);
    expect(await bench.probe(probe, withImage(postgres))).toMatchObject(VERIFIED);
  });

  it.runIf(isLongRun)('are recovered from a pgBackRest archive, and copied out', async () => {
    const assert = [{ query: 'SELECT count(*) FROM orders', number: { equals: 7 } }];
    const probe = { ...PROBE, engine: 'pgbackrest', at: source.at('repo'), level: 'asserted', assert } as const;
    const dataFolderTo = join(bench.folder, 'recovered');
    expect(await bench.probe(probe, { ...withImage(postgres), dataFolderTo })).toMatchObject(VERIFIED);
    expect(readFileSync(join(dataFolderTo, 'PG_VERSION'), 'utf8')).toBe('15\n');
  });

  it('are not copied out if a tablespace links to other files', async () => {
    const dataDir = join(bench.folder, 'linked', 'data');
    mkdirSync(join(dataDir, 'pg_tblspc'), { recursive: true });
    symlinkSync(source.at('repo'), join(dataDir, 'pg_tblspc', '1'));
    const copying = copyDataFolder(dataDir, join(bench.folder, 'copy'), bench.context().signal);
    await expect(copying).rejects.toMatchObject({ reason: 'refused' });
  });
});

describe('the other servers', { timeout: FIRST_START_MS }, () => {
  async function expectMysqlDump(server: 'mariadb' | 'mysql', version: string): Promise<void> {
    const rows = 'CREATE TABLE `orders` (id int PRIMARY KEY);\nINSERT INTO `orders` VALUES (41);';
    const at = write(
      `${server}.sql`,
      `-- MySQL dump 10.19\n--\n-- Server version\t${version}\n${rows}\n-- Dump completed\n`,
    );
    const onOpened = async (content: OpenedContent) => expect(await exportTable(content, 'orders')).toContain('(41)');
    const context = { ...withImage(imageOf('mysql', [rootArchive(server)])), onOpened };
    expect(await bench.probe({ ...PROBE, at }, context)).toMatchObject(VERIFIED);
  }

  it('restores a dump of another MariaDB version', () => expectMysqlDump('mariadb', '10.6.1-MariaDB'));

  it.runIf(isLongRun)('restores a MySQL dump', () => expectMysqlDump('mysql', '9.6.0'));

  it.runIf(isLongRun)('prepares a mariabackup', async () => {
    const at = join(bench.folder, 'physical');
    const source = await startMariaDbSource();
    onTestFinished(() => source.stop());
    source.sql('CREATE DATABASE shop; CREATE TABLE shop.orders AS SELECT 1 AS id');
    execFileSync(
      'mariabackup',
      ['--no-defaults', '--backup', '--user=root', `--socket=${source.socket}`, `--target-dir=${at}`],
      { stdio: 'pipe' },
    );
    const context = withImage(imageOf('mysql', [rootArchive('mariadb')]), '');
    expect(await bench.probe({ ...PROBE, engine: 'mariabackup', at }, context)).toMatchObject(VERIFIED);
  });

  it('loads a Redis snapshot', async () => {
    const at = write('dump.rdb', Buffer.from(`REDIS0009\xfe\0\0\x01k\x01v\xff${'\0'.repeat(8)}`, 'latin1'));
    const context = withImage(imageOf('redis', [rootArchive('redis')]), '');
    expect(await bench.probe({ ...PROBE, engine: 'redis', at }, context)).toMatchObject(VERIFIED);
  });

  it.runIf(isLongRun)('restores a MongoDB folder', async () => {
    const at = join(bench.folder, 'users, 03:30');
    writeMongoFolder(at, { 'shop.users': [{ _id: 1 }, { _id: 2 }] }, true);
    const context = withImage(imageOf('mongodb', [rootArchive('mongo')]), '');
    expect(await bench.probe({ ...PROBE, engine: 'mongodump', at }, context)).toMatchObject(VERIFIED);
  });
});
