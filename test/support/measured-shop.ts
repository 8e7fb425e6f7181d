/** A shop whose folder and databases are on this machine. The real readers measure it, and the real checks test its backups. */
import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { backupComparisonOf } from '../../electron/contract/backup-comparison.ts';
import type { ComparisonRow } from '../../electron/contract/production-comparison.ts';
import type { CheckResult } from '../../electron/contract/readiness.ts';
import type { DatabaseServer, DataItem } from '../../electron/contract/snapshot.ts';
import { iso } from '../../electron/contract/wording.ts';
import { type Measurement, NOTHING_MEASURED } from '../../electron/engine/comparison/measurement.ts';
import { databaseItem } from '../../electron/engine/databases/core/database-reading.ts';
import { recordBaseline } from '../../electron/engine/features/refresh/record-baseline.ts';
import { assumedDatabase } from '../../electron/engine/snapshots/sources/read-database.ts';
import { CheckedSystem } from './checked-system.ts';
import { type LocalDatabase, localPostgres, measureLocalDatabase } from './measure-databases.ts';
import { FILES_KEY, measureFolder, volumeItem } from './measure-folder.ts';
import { startSource } from './postgres.ts';
import { makeBench } from './probe.ts';
import { sampleImage, sampleReading } from './snapshots.ts';

const SITE: DataItem = { ...volumeItem('/site', '/site'), id: 'folder:/site', kind: 'folder' };

/** The value of the secret "password". */
export const BACKUP_PASSWORD = 'password of the backups';

const TARGETS = {
  site: { folder: '/site', on: 'server' },
  shop: { postgres: 'shop', on: 'server' },
  server: { postgres: 'postgres', on: 'server' },
  cluster: { folder: '/cluster', on: 'server' },
} as const;

/** `at` is relative to the folder of the backups. */
type Backups = Partial<Record<keyof typeof TARGETS, { at: string; only?: string; key?: 'password' }>>;

export class MeasuredShop {
  readonly system = new CheckedSystem();
  readonly site = join(this.system.backups, '..', 'site');
  readonly #env: NodeJS.ProcessEnv = { ...process.env, BACKUPS: this.system.backups };
  readonly #data = [SITE];
  readonly #servers: DatabaseServer[] = [];
  readonly #databases: LocalDatabase[] = [];
  #snapshot = '';

  constructor() {
    mkdirSync(this.site);
  }

  /** Runs a script in the site's folder. PostgreSQL's clients connect to the database "shop". */
  run(script: string, input = ''): void {
    execFileSync('sh', ['-ec', script], { cwd: this.site, env: this.#env, input, stdio: 'pipe' });
  }

  sql(statements: string): void {
    this.run('psql -Xq -v ON_ERROR_STOP=1', statements);
  }

  async startPostgres(databases = ['shop']): Promise<void> {
    const bench = makeBench();
    const { server } = await startSource(bench, 'SELECT 1');
    onTestFinished(() => server.stop().finally(() => bench.remove()));
    const { host, port, user, programs } = server;
    const PATH = `${programs.folder}:${process.env['PATH']}`;
    Object.assign(this.#env, { PATH, PGHOST: host, PGPORT: String(port), PGUSER: user, PGDATABASE: 'shop' });
    const assumed = assumedDatabase({ id: 'db', engine: 'postgres', databases });
    this.#servers.push({ ...assumed.server, version: `${programs.major}.1` });
    this.#data.push({ ...SITE, id: 'folder:/cluster', name: '/cluster', path: '/cluster', files_of: 'db' });
    for (const database of databases) {
      this.run(`createdb ${database}`);
      const local = localPostgres({ host, port, user, database });
      this.#databases.push({ ...local, env: { ...local.env, PATH } });
      this.#data.push(databaseItem('db', database, null));
    }
  }

  /** @param path The name of a file at the top of the site. */
  addSqlite(path: string): void {
    this.#databases.push({ engine: 'sqlite', name: join(this.site, path) });
    const { id } = databaseItem('db', path, null);
    const file = { engine: 'sqlite', holder: SITE.id, path } as const;
    this.#data.push({ ...SITE, id, kind: 'database', name: `/site/${path}`, path: null, file });
  }

  async deploy(version = '1.0'): Promise<void> {
    const images = { web: await sampleImage(`shop/web:${version}`) };
    const deployment = { data: this.#data, database_servers: this.#servers };
    const snapshot = await this.system.snapshot(await sampleReading({ images, deployment }));
    this.#snapshot = snapshot.id;
  }

  async measure(): Promise<Measurement> {
    const files = await measureFolder(this.site, { item: SITE });
    const databases = await Promise.all(this.#databases.map((database) => measureLocalDatabase(database)));
    return { ...NOTHING_MEASURED, files, databases: databases.flat() };
  }

  record(measurement: Measurement, at = Date.now()): void {
    const baseline = { system: 'shop', snapshot: this.#snapshot, measured_at: iso(at), key: FILES_KEY, measurement };
    recordBaseline(this.system.folder, baseline);
  }

  /** Runs the Backups check with a restore step for each of these targets. */
  async check(backups: Backups): Promise<CheckResult & { rows: ComparisonRow[] }> {
    const fields = { places: {}, backups: {}, secrets: { password: { sources: ['prompt'] } } };
    const steps = {};
    const targets = new Map<string, object>(Object.entries(TARGETS));
    for (const [name, { at, only, ...more }] of Object.entries(backups)) {
      Object.assign(fields.places, { [`the-${name}`]: targets.get(name) });
      Object.assign(fields.backups, { [name]: { at: join(this.system.backups, at), max_age: '90d', ...more } });
      Object.assign(steps, {
        [`the-${name}`]: { backup: name, ...(only && { only }), ...(name === 'server' && { all_databases: true }) },
      });
    }
    this.system.define(fields, steps);
    const result = await this.system.check('backups', { known: { password: BACKUP_PASSWORD } });
    return { ...result, rows: backupComparisonOf([result])?.rows ?? [] };
  }
}
