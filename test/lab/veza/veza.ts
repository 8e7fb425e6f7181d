/**
 * Sets up Veza in the lab cluster: a database with users, a backend that is healthy while it can read them, a backup
 * volume with a dump, and the kit of a break-glass laptop.
 */
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { chmodSync, copyFileSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '../daemon.ts';
import { deleteNamespace, kubeconfigOf, kubectl } from '../kubernetes/cluster.ts';
import { BACKEND, imageArchive } from '../kubernetes/images.ts';
import { sqlInPod } from '../kubernetes/pods.ts';
import { giveToLab } from '../lab-account.ts';
import type { RehearsalPlace } from '../rehearsal.ts';
import { HEALTH_PORT, makeRepository, NAMESPACE, POD } from './repository.ts';

export const USERS = 1200;
export const FAULTY_IMAGE = `drill.local/faulty@sha256:${'0'.repeat(64)}`;

export interface Veza {
  place: RehearsalPlace;
  kit: string;
  /** Host folder that is mounted in pods at /backups. */
  backups: string;
  /** Password of the application's database account. */
  password: string;
}

/** @param password only needed when creating Veza, not for an instance that is already running */
export function vezaOf(place: RehearsalPlace, password = ''): Veza {
  return { place, kit: join(place.dataDir, 'rehearsal', 'veza'), backups: join(place.folder, 'backups'), password };
}

/** Creates only the kit, with no namespace or workloads. The `backups` folders of the kit and the volume are empty. */
export function makeVezaKit(place: RehearsalPlace): Veza {
  const password = randomBytes(12).toString('hex');
  const veza = vezaOf(place, password);
  mkdirSync(join(veza.kit, 'backups'), { recursive: true, mode: 0o755 });
  for (const path of [veza.backups, join(veza.backups, 'postgres')]) mkdirSync(path, { recursive: true });
  for (const path of [veza.backups, join(veza.backups, 'postgres')]) chmodSync(path, 0o777);
  for (const name of ['kubeconfig', 'kubeconfig-test', 'kubeconfig-dr'])
    copyFileSync(kubeconfigOf(place, 'admin'), join(veza.kit, name));
  writeFileSync(join(veza.kit, 'database-url'), `postgresql://veza_user:${password}@postgres-service:5432/veza_db`, {
    mode: 0o600,
  });
  makeRepository(veza.kit, { backups: veza.backups, password });
  giveToLab(join(place.dataDir, 'rehearsal'));
  return veza;
}

/**
 * Starts Veza in its pre-incident state: deployed from the repository's files, populated, and with a healthy backend.
 */
export async function startVeza(place: RehearsalPlace): Promise<Veza> {
  const veza = makeVezaKit(place);
  const apply = (path: string): string => kubectl(place, ['apply', '--filename', join(veza.kit, 'repo', 'k8s', path)]);
  apply('namespace.yaml');
  kubectl(place, [
    '--namespace',
    NAMESPACE,
    'create',
    'secret',
    'generic',
    'veza-secrets',
    `--from-file=database-url=${join(veza.kit, 'database-url')}`,
    '--from-literal=other=keep-me',
  ]);
  for (const path of ['secrets/', 'postgres/']) apply(path);
  kubectl(place, ['--namespace', NAMESPACE, 'wait', '--for=condition=Ready', `pod/${POD}`, '--timeout=90s']);
  await until(
    "the database's account is there",
    () => sql(veza, "SELECT count(*) FROM pg_database WHERE datname = 'veza_db'", 'postgres') === '1',
    20_000,
  );
  fillVeza(veza);
  for (const path of ['backend-api/', 'frontend/']) apply(path);
  kubectl(place, ['--namespace', NAMESPACE, 'rollout', 'status', 'deployment/veza-backend-api', '--timeout=90s']);
  await until(
    'the volume of the backups is bound',
    () =>
      kubectl(place, [
        '--namespace',
        NAMESPACE,
        'get',
        'persistentvolumeclaim',
        'postgres-backup-storage',
        '--output=jsonpath={.status.phase}',
      ]) === 'Bound',
    60_000,
  );
  await until('the backend is well', healthy, 30_000);
  return veza;
}

export async function endVeza(place: RehearsalPlace): Promise<void> {
  deleteNamespace(place, NAMESPACE);
  kubectl(place, ['delete', 'persistentvolume', 'veza-backups', '--ignore-not-found', '--timeout=30s']);
}

export async function healthy(): Promise<boolean> {
  return (await fetch(`http://127.0.0.1:${HEALTH_PORT}/health`)).ok;
}

/** Runs SQL as the database superuser. */
export function sql({ place }: Veza, statements: string, database = 'veza_db'): string {
  return sqlInPod(place, { namespace: NAMESPACE, name: POD }, statements, database);
}

/** Six tables with constraints and indexes. The latest user was created one minute ago. */
export const SCHEMA = `CREATE TABLE users (id int PRIMARY KEY, email text UNIQUE NOT NULL, created_at timestamptz NOT NULL);
  CREATE TABLE rooms (id int PRIMARY KEY, title text NOT NULL);
  CREATE TABLE members (room int NOT NULL REFERENCES rooms, member int NOT NULL REFERENCES users, PRIMARY KEY (room, member));
  CREATE TABLE messages (id int PRIMARY KEY, room int NOT NULL REFERENCES rooms, author int NOT NULL REFERENCES users, body text NOT NULL);
  CREATE INDEX messages_by_room ON messages (room);
  CREATE TABLE uploads (id int PRIMARY KEY, owner int NOT NULL REFERENCES users, sha256 text NOT NULL);
  CREATE TABLE settings (name text PRIMARY KEY, value text NOT NULL);
  INSERT INTO users SELECT g, 'user' || g || '@veza.example', now() - interval '1 minute' - (${USERS} - g) * interval '1 minute' FROM generate_series(1, ${USERS}) g;
  INSERT INTO rooms SELECT g, 'room ' || g FROM generate_series(1, 40) g;
  INSERT INTO members SELECT g % 40 + 1, g FROM generate_series(1, ${USERS}) g;
  INSERT INTO messages SELECT g, g % 40 + 1, g % ${USERS} + 1, md5(g::text) FROM generate_series(1, 20000) g;
  INSERT INTO uploads SELECT g, g, md5(g::text) FROM generate_series(1, 300) g;
  INSERT INTO settings VALUES ('schema', '7');`;

function fillVeza(veza: Veza): void {
  sql(veza, `SET ROLE veza_user; ${SCHEMA}`);
}

/**
 * Simulates the nightly job by writing a dump to the backup volume and copying it to the kit. Returns the file name.
 */
export function dumpVeza(veza: Veza): string {
  const [day = '', time = ''] = new Date().toISOString().slice(0, 19).replaceAll(/[-:]/gu, '').split('T');
  const name = `veza_db_${day}_${time}.dump`;
  kubectl(veza.place, [
    '--namespace',
    NAMESPACE,
    'exec',
    POD,
    '--',
    'pg_dump',
    '--username=postgres',
    '--dbname=veza_db',
    '--format=custom',
    `--file=/tmp/${name}`,
  ]);
  const bytes = kubectl(veza.place, ['--namespace', NAMESPACE, 'exec', POD, '--', 'sh', '-c', `base64 /tmp/${name}`]);
  writeFileSync(join(veza.backups, 'postgres', name), Buffer.from(bytes, 'base64'));
  writeFileSync(join(veza.kit, 'backups', name), Buffer.from(bytes, 'base64'));
  giveToLab(join(veza.kit, 'backups'));
  return name;
}

/** Returns the path of the kit's latest dump. Dump names sort chronologically. */
export function newestDump({ kit }: Veza): string {
  const newest = readdirSync(join(kit, 'backups')).sort().pop();
  if (newest === undefined) throw new Error('the kit has no dump');
  return join(kit, 'backups', newest);
}

/** Destroys all workloads and the backup volume, but not the kit. Returns the time (RFC 3339, UTC). */
export async function loseVeza(veza: Veza): Promise<string> {
  await endVeza(veza.place);
  for (const file of readdirSync(join(veza.backups, 'postgres'))) rmSync(join(veza.backups, 'postgres', file));
  return new Date().toISOString();
}

/** Deletes users and their dependent rows. Returns the time (RFC 3339, UTC). */
export function deleteUsers(veza: Veza): string {
  sql(veza, 'DELETE FROM uploads; DELETE FROM messages; DELETE FROM members; DELETE FROM users WHERE id > 100');
  return new Date().toISOString();
}

/** Deploys a version whose image does not exist. Its pod never starts, and the previous pod keeps serving. */
export function deployFaulty({ place }: Veza): void {
  kubectl(place, [
    '--namespace',
    NAMESPACE,
    'set',
    'image',
    'deployment/veza-backend-api',
    `veza-backend-api=${FAULTY_IMAGE}`,
  ]);
}

/** Saves the last deployed image to the kit as an OCI layout. */
export function putImageInKit({ place, kit }: Veza): void {
  execFileSync(
    'skopeo',
    [
      '--insecure-policy',
      'copy',
      '--quiet',
      `docker-archive:${imageArchive(place, BACKEND)}`,
      `oci:${join(kit, 'image')}:last`,
    ],
    { stdio: ['ignore', 'ignore', 'pipe'] },
  );
  giveToLab(join(kit, 'image'));
}

/** Returns the problems found after a rehearsal that should have restored everything. */
export async function faults(place: RehearsalPlace, users = USERS): Promise<string[]> {
  const counted = sql(vezaOf(place), 'SELECT count(*) FROM users');
  return [
    ...(counted === String(users) ? [] : [`${counted} users are there, not ${users}`]),
    ...((await healthy()) ? [] : ['the backend is not well']),
  ];
}
