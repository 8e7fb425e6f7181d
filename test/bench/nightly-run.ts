/**
 * Benchmarks the nightly run of six systems in one restic repository of 1 GB, against `restic check --read-data` and
 * one restore. Each system has a SQLite database and uploads, and is read from a local Compose file. Goal: ≤ 1.5 ×.
 */
import { randomBytes } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { benchSize, hasBaselineTool, makeBenchFolder } from '../support/bench-figures.ts';
import { measureCommand, RESTIC, runShell, sayAtMost, timeAgainstBaseline } from '../support/bench-proof.ts';
import { OPERATOR_ENV, UNLOCK } from '../support/hosts/operator.ts';

const SYSTEMS = ['billing', 'forum', 'notes', 'photos', 'tasks', 'wiki'];
const VOLUMES = 'var/lib/docker/volumes';
const BACK_UP = `restic -r repo backup ${VOLUMES}`;
/** With these, a tenth of the data is in the databases. */
const UPLOADS_PER_MB = 10;
const COMMENTS_PER_UPLOAD = 50;
const JPEG_START = Buffer.from('ffd8ffe000104a46494600010100000100010000', 'hex');
const JPEG_END = Buffer.from('ffd9', 'hex');

const folder = makeBenchFolder('nightly');

function write(path: string, content: string | Buffer): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content);
}

/** Most uploads are small texts, and most bytes are in incompressible pictures. */
function createUpload(id: number): { name: string; content: string | Buffer } {
  const name = `uploads/${Math.floor(id / 100)}/upload-${id}`;
  const weight = 1 + (id % 19);
  if (id % 4 !== 0) return { name: `${name}.txt`, content: randomBytes(1000 * weight).toString('hex') };
  return { name: `${name}.jpg`, content: Buffer.concat([JPEG_START, randomBytes(30_000 * weight), JPEG_END]) };
}

function addData(system: string, megabytes: number): void {
  const volume = join(folder, VOLUMES, `${system}_data/_data`);
  mkdirSync(volume, { recursive: true });
  const database = new DatabaseSync(join(volume, `${system}.sqlite`));
  database.exec(`BEGIN;
    CREATE TABLE IF NOT EXISTS uploads (id INTEGER PRIMARY KEY, path TEXT);
    CREATE TABLE IF NOT EXISTS comments (id INTEGER PRIMARY KEY, upload REFERENCES uploads, body TEXT, created_at TEXT);
    CREATE INDEX IF NOT EXISTS by_upload ON comments (upload)`);
  const upload = database.prepare('INSERT INTO uploads VALUES (?, ?)');
  const comment = database.prepare(`INSERT INTO comments VALUES (NULL, ?, 'See ' || hex(randomblob(75)), datetime())`);
  const first = Number(database.prepare('SELECT count(*) AS count FROM uploads').get()?.['count']);
  for (let id = first; id < first + megabytes * UPLOADS_PER_MB; id += 1) {
    const { name, content } = createUpload(id);
    write(join(volume, name), content);
    upload.run(id, name);
    for (let count = 0; count < COMMENTS_PER_UPLOAD; count += 1) comment.run(id);
  }
  database.exec('COMMIT');
  database.close();
}

function blackstart(args: readonly string[], expected: string): ReturnType<typeof measureCommand> {
  const env = { ...OPERATOR_ENV, TYPED: RESTIC.RESTIC_PASSWORD, DOCKER_HOST: `unix://${folder}/no-engine` };
  // The systems have no images, so they are never ready.
  const options = { cwd: folder, env, mayFail: true };
  return measureCommand([...args, ...UNLOCK, '--data-dir', join(folder, 'data')], expected, options);
}

async function addSystem(system: string): Promise<void> {
  const compose = join(folder, system, 'compose.yaml');
  write(compose, `services: { web: { image: 'web:1', volumes: ['data:/data'] } }\nvolumes: { data: {} }\n`);
  const sources = ['--from', compose, '--backup-for', 'data=repo', '--passphrase-env', 'TYPED'];
  await blackstart(['system', 'add', system, ...sources, '--yes', '--sign', '--no-rehearse', '--no-nightly'], 'Stored');
}

if (hasBaselineTool('restic', 'restic')) {
  const megabytes = benchSize(1000) / SYSTEMS.length;
  for (const system of SYSTEMS) addData(system, megabytes);
  runShell(folder, `restic -r repo init && ${BACK_UP}`);
  for (const system of SYSTEMS) await addSystem(system);
  const peer = {
    name: 'restic check, restic restore',
    run: () => runShell(folder, 'restic -r repo check --read-data && restic -r repo restore latest --target copy'),
    tidy: () => runShell(folder, 'rm -r copy'),
  };
  // This is a usual night: it has a new backup, and the weekly test of an older one is not due.
  const night = (): ReturnType<typeof measureCommand> => {
    for (const system of SYSTEMS) addData(system, megabytes / 200);
    runShell(folder, BACK_UP);
    return blackstart(['prove', '--all', '--older-every', '0'], '6 of 6 backups verified');
  };
  sayAtMost(1.5, await timeAgainstBaseline(peer, night));
}
