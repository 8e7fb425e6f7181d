/** Measures real local databases with the scripts that run on production, and their dumps with a real restore test. */
import { spawnSync } from 'node:child_process';
import { tmpdir } from 'node:os';
import { basename, dirname } from 'node:path';
import type { BackupFormatId } from '../../electron/contract/check.ts';
import type { DatabaseId } from '../../electron/contract/databases.ts';
import type { ComparisonRow } from '../../electron/contract/production-comparison.ts';
import type { Deployment } from '../../electron/contract/snapshot.ts';
import type { TempPostgres } from '../../electron/engine/databases/postgres/server/temp-postgres.ts';
import type { OpenedContent } from '../../electron/engine/backups/core/context.ts';
import { openBackup } from '../../electron/engine/restore/open/open-backup.ts';
import { compareDatabases } from '../../electron/engine/comparison/databases/compare.ts';
import { measureBackupDatabase } from '../../electron/engine/comparison/databases/measure-backup.ts';
import type { MeasuredDatabases } from '../../electron/engine/comparison/databases/measured.ts';
import type { BackupPeriod, Occasion } from '../../electron/engine/comparison/occasion.ts';
import { databaseItem } from '../../electron/engine/databases/core/database-reading.ts';
import { engineOf } from '../../electron/engine/databases/registry.ts';
import { subjectOfUnits } from '../../electron/engine/platforms/systemd/read/subject.ts';
import { measureDatabasesWith } from '../../electron/engine/snapshots/sources/measure/databases/measure-databases.ts';
import { ProductionHost } from '../../electron/engine/snapshots/sources/production-host.ts';
import { assumedDatabase } from '../../electron/engine/snapshots/sources/read-database.ts';
import { makeBench } from './probe.ts';

/** Its data item is `database:db/NAME`. For SQLite, `name` is the path of the file. */
export interface LocalDatabase {
  engine: DatabaseId;
  name: string;
  /** The variables that its container would have. */
  env?: Readonly<Record<string, string>>;
}

const KEY = Buffer.alloc(32, 7);

const EMPTY_PROJECT: Deployment = {
  runtime: {
    kind: 'compose',
    project: 'shop',
    engine: 'docker',
    engine_version: '',
    folder: '/srv/shop',
    files: [],
    env_files: [],
    profiles: [],
    networks: [],
    volumes: [],
  },
  host: null,
  workloads: [],
  images: [],
  certificates: [],
  data: [],
  database_servers: [],
  gaps: [],
};

export function localPostgres({
  host,
  port,
  user,
  database,
}: Pick<TempPostgres, 'host' | 'port' | 'user' | 'database'>): LocalDatabase {
  return {
    engine: 'postgres',
    name: database,
    env: { PGHOST: host, BLACKSTART_PORT: String(port), POSTGRES_USER: user },
  };
}

function itemOf({ engine, name }: LocalDatabase) {
  const item = databaseItem('db', basename(name), null);
  return ['redis', 'vault'].includes(engine) ? { ...item, is_whole_server: true as const } : item;
}

function deploymentOf(database: LocalDatabase): Deployment {
  const { engine } = database;
  const item = itemOf(database);
  if (engine === 'sqlite') {
    const holder = { ...item, id: 'volume:data', kind: 'volume' as const };
    return { ...EMPTY_PROJECT, data: [holder, { ...item, file: { engine, holder: holder.id, path: item.name } }] };
  }
  const { server } = assumedDatabase({ id: 'db', engine, databases: [item.name] });
  return { ...EMPTY_PROJECT, data: [item], database_servers: [server] };
}

function runScript({ engine, env }: LocalDatabase, names: readonly string[]) {
  const { measuring } = engineOf(engine);
  const script = measuring.kind === 'server' ? measuring.script : 'false';
  const { status, stdout, stderr } = spawnSync('sh', ['-c', script, 'sh', ...names], {
    env: { PATH: process.env['PATH'], ...env },
    maxBuffer: 2 ** 27,
  });
  // A script continues after a statement that fails, which would hide a mistake in it.
  if (/ERROR/u.test(stderr.toString())) throw new Error(stderr.toString());
  return { status: status ?? 1, stdout, stderr: stderr.toString(), isRefused: false };
}

function noJournal(): never {
  throw new Error('A local login does not read the journal.');
}

/** All times in the result are real, so the periods of the backups must be real too. */
export function measureLocalDatabase(database: LocalDatabase, key: Buffer = KEY): Promise<MeasuredDatabases> {
  const folder = {
    dataDir: tmpdir(),
    journal: { events: noJournal, head: { size: 0, hash: '' } },
    options: { env: process.env },
  };
  const request = { deployment: deploymentOf(database), key, now: Date.now() };
  return ProductionHost.use({ folder, place: 'laptop' }, subjectOfUnits([]), new AbortController().signal, (host) =>
    measureDatabasesWith(host, request, {
      ask: async (_server, _engine, names) => runScript(database, names),
      pathOf: () => dirname(database.name),
    }),
  );
}

export async function measureDump(
  database: LocalDatabase,
  dump: { engine: BackupFormatId; at: string },
  period: BackupPeriod,
): Promise<MeasuredDatabases> {
  const bench = makeBench();
  const measured: MeasuredDatabases[] = [];
  const onOpened = async (opened: OpenedContent): Promise<void> => {
    measured.push(await measureBackupDatabase(opened, itemOf(database), period, { key: KEY }));
  };
  const base = bench.context();
  const context = { ...base, env: { ...base.env, PATH: database.env?.['PATH'] ?? base.env['PATH'] ?? '' }, onOpened };
  const { tree } = await openBackup({ kind: 'backup', level: 'restored', ...dump }, context).finally(() =>
    bench.remove(),
  );
  if (measured.length === 0) throw new Error(`The dump was not measured: ${JSON.stringify(tree)}`);
  return measured.flat();
}

/** Compares a backup with production, unless the options say otherwise. */
export function compareMeasured(
  expected: MeasuredDatabases,
  found: MeasuredDatabases,
  { history = [], ...options }: Partial<Occasion> & { history?: MeasuredDatabases[] } = {},
): ComparisonRow[] {
  const occasion: Occasion = {
    reference: 'production',
    subject: 'backup',
    deployment: EMPTY_PROJECT,
    excluded: [],
    paused: [],
    addresses: new Map(),
    ...options,
  };
  return compareDatabases({ expected, found, history }, occasion);
}

export const itemsWith = (result: ComparisonRow['result'], rows: readonly ComparisonRow[]): string[] =>
  rows
    .filter((row) => row.result === result)
    .map(({ item }) => item)
    .toSorted();
