/**
 * Self-contained Ampora lab for a test: a real PostgreSQL 15 with an encrypted pgBackRest repository, and an accident
 * that leaves only the primary's backups and the kit. Everything runs on loopback under one temporary folder, so tests
 * need no other part of the lab.
 *
 * `startAmporaLab()` takes about 15 seconds. `lab.remove()` stops its processes and deletes the folder.
 */
import { spawn, type ChildProcess } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import {
  chmodSync,
  cpSync,
  existsSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { takeLock } from '../../../scripts/lock.mjs';
import { until } from '../daemon.ts';
import { aimKubectlAt } from '../kubernetes/no-cluster.ts';
import { asLabAccount, giveToLab } from '../lab-account.ts';
import {
  createServer,
  PG_BIN,
  serverIn,
  sqlOn,
  startServer,
  stopServer,
  type PostgresServer,
} from '../postgres-server.ts';
import {
  accident,
  fillAndBackUp,
  healthOf,
  HOSTNAME,
  inSite,
  makeKit,
  makeSite,
  QUERIES,
  REHEARSAL_PORT,
  TENANTS,
  type Accident,
  type Primary,
  type Site,
} from './ampora-site.ts';

export { REHEARSAL_PORT, TENANTS } from './ampora-site.ts';

const STANZA = 'ampora';
/** Only used in the socket name. Nothing listens on this TCP port. */
const SOCKET_PORT = 5432;

export interface AmporaLab extends Accident {
  folder: string;
  kit: string;
  healthUrl: string;
  answers: string;
  /** Complete environment for the CLI and the tools. */
  env: Record<string, string>;
  /** Runbook parameters for this lab. */
  values: Readonly<Record<string, string>>;
  run(argv: readonly string[], input?: string): string;
  /**
   * Copies the kit and its repository so that a test can modify them. The returned parameters are the lab's, but point
   * to the copy.
   */
  copyKit(change?: (kit: string) => void): { kit: string; values: Readonly<Record<string, string>> };
  remove(): Promise<void>;
}

/** Returns the programs that the lab needs but that are not installed. */
export function missingForLab(): string[] {
  const programs = [`${PG_BIN}/initdb`, '/usr/bin/pgbackrest', '/usr/bin/openssl'];
  const kubectl = ['/usr/bin/kubectl', '/usr/local/bin/kubectl'].some((path) => existsSync(path)) ? [] : ['kubectl'];
  return [...programs.filter((path) => !existsSync(path)), ...kubectl];
}

/**
 * Only one lab can run at a time, because the runbook uses a fixed rehearsal port and unit tests run in parallel with
 * e2e tests.
 */
export async function startAmporaLab(): Promise<AmporaLab> {
  const release = await takeLock('ampora-lab');
  const site = makeTemporarySite();
  const server = serverIn(site.folder, 'primary', SOCKET_PORT, '');
  try {
    const primary = startPrimary(site, server);
    fillAndBackUp(site, primary);
    const happened = accident(primary);
    stopServer(server);
    const { answers } = await makeKit(site, primary);
    const health = await startHealthServer(site, REHEARSAL_PORT);
    aimKubectlAt(health.url, join(site.folder, 'home'));
    const lab = labOf(site, happened, answers, health);
    return { ...lab, remove: () => lab.remove().finally(release) };
  } catch (error) {
    stopServer(server);
    rmSync(site.folder, { recursive: true, force: true });
    release();
    throw error;
  }
}

export function makeTemporarySite(): Site {
  const folder = mkdtempSync(join(tmpdir(), 'bs-ampora-'));
  chmodSync(folder, 0o755);
  for (const part of ['lock', 'spool', 'blackstart']) mkdirSync(join(folder, part), { mode: 0o700 });
  return makeSite(folder);
}

function startPrimary(site: Site, server: PostgresServer): Primary {
  const config = join(site.kit, 'pgbackrest.conf');
  mkdirSync(join(site.kit, 'repo'), { mode: 0o700 });
  writeFileSync(config, repositoryConfig(site.folder, server), { mode: 0o600 });
  giveToLab(site.folder);
  createServer(server, [
    'wal_level = replica',
    'archive_mode = on',
    'archive_timeout = 60',
    `archive_command = 'pgbackrest --config=${config} --stanza=${STANZA} archive-push %p'`,
  ]);
  startServer(server);
  const pgbackrest = (...words: string[]): string =>
    inSite(site, ['pgbackrest', `--config=${config}`, `--stanza=${STANZA}`, ...words]);
  pgbackrest('stanza-create');
  return { sql: (text, database) => sqlOn(server, text, database), pgbackrest, config };
}

function repositoryConfig(folder: string, server: PostgresServer): string {
  return [
    '[global]',
    `repo1-path=${folder}/kit/repo`,
    'repo1-retention-full=2',
    'repo1-cipher-type=aes-256-cbc',
    `repo1-cipher-pass=${randomBytes(24).toString('base64')}`,
    `log-path=${folder}/log`,
    `lock-path=${folder}/lock`,
    `spool-path=${folder}/spool`,
    'log-level-file=off',
    'start-fast=y',
    'compress-type=zst',
    `[${STANZA}]`,
    `pg1-path=${server.data}`,
    `pg1-port=${server.port}`,
    `pg1-socket-path=${server.sockets}`,
    'pg1-user=postgres',
    '',
  ].join('\n');
}

function copyKit(site: Site, change?: (kit: string) => void): string {
  const kit = mkdtempSync(join(site.folder, 'kit-'));
  cpSync(site.kit, kit, { recursive: true });
  const config = join(kit, 'pgbackrest.conf');
  writeFileSync(config, readFileSync(config, 'utf8').replace(/^repo1-path=.*$/mu, `repo1-path=${kit}/repo`));
  change?.(kit);
  giveToLab(kit);
  return kit;
}

/**
 * Removes the last two WAL segments, so the archive ends at the last backup, before the latest 50 tenants and the
 * accident.
 */
export function removeNewestWal(kit: string): void {
  const segments = globSync(join(kit, 'repo/archive/*/*/*/*.zst')).sort();
  for (const file of segments.slice(-2)) rmSync(file);
}

/** Converts parameter values to options for `run` and `ready`. */
export function paramOptions(values: Readonly<Record<string, string>>): string[] {
  return Object.entries(values).flatMap(([name, value]) => ['--param', `${name}=${value}`]);
}

export interface HealthServer {
  url: string;
  end(): Promise<void>;
}

/** Serves Ampora's health endpoints on a separate port, backed by the local database on `port`. */
export async function startHealthServer(site: Site, port: number): Promise<HealthServer> {
  const endpoints = join(site.folder, 'home', 'endpoints.json');
  const ports = join(site.folder, 'home', 'ports');
  writeFileSync(endpoints, JSON.stringify({ 0: healthOf(site, port) }), { mode: 0o600 });
  giveToLab(endpoints);
  const [program, ...rest] = asLabAccount([
    process.execPath,
    '--no-warnings',
    join(import.meta.dirname, '..', 'endpoints-server.ts'),
    endpoints,
    ports,
    '0',
  ]);
  const child = spawn(program, rest, { env: site.env, cwd: site.folder, stdio: ['ignore', 'ignore', 'inherit'] });
  await until('the health endpoints listen', () => existsSync(ports), 30_000);
  return { url: `http://127.0.0.1:${readFileSync(ports, 'utf8').trim()}`, end: () => endOf(child) };
}

async function endOf(child: ChildProcess): Promise<void> {
  const gone = new Promise((resolve) => child.once('exit', resolve));
  if (child.exitCode === null && child.kill('SIGTERM')) await gone;
}

function labOf(site: Site, happened: Accident, answers: string, health: HealthServer): AmporaLab {
  const valuesOf = (kit: string) => ({
    restore_to: happened.restoreTo,
    kit,
    repository: join(kit, 'repo'),
    tenants_min: String(TENANTS),
    hostname: HOSTNAME,
    health_url: health.url,
    ...QUERIES,
    pg_bin: PG_BIN,
  });
  return {
    ...happened,
    folder: site.folder,
    kit: site.kit,
    healthUrl: health.url,
    env: site.env,
    answers,
    values: valuesOf(site.kit),
    run: (argv, input) => inSite(site, argv, input),
    copyKit: (change) => {
      const kit = copyKit(site, change);
      return { kit, values: valuesOf(kit) };
    },
    async remove() {
      await health.end();
      rmSync(site.folder, { recursive: true, force: true });
    },
  };
}
