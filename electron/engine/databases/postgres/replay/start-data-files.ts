/**
 * Starts a server on a copy of PostgreSQL data files, regardless of the backup tool. The backup's own configuration is
 * never used.
 */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { EngineError } from '../../../../contract/errors.ts';
import { namesInFolder, tryReadText } from '../../../base/files/file-access.ts';
import { postgresLaptopFault } from '../../../backups/core/laptop-faults.ts';
import { joinCaveats } from '../../../backups/core/caveats.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import { lastErrorLine } from '../../../backups/core/run-program.ts';
import { connectTempPostgres, type TempPostgres, startTempPostgres } from '../server/temp-postgres.ts';
import { type PostgresCluster, startPostgresServer, withPinnedSocket } from '../server/server.ts';
import { readServerLog } from '../../../backups/contents/temp-server.ts';
import { checkPageChecksums, checkRelations, hasAllExtensions, warnOfUnloggedTables } from './check-data-files.ts';
import {
  makeTempWorkspace,
  runServerProgram,
  serverProgram,
  withPrograms,
  writePrivateFile,
} from './cluster-programs.ts';
import { segmentOf } from './wal-names.ts';
import { exportPostgres } from '../server/export-postgres.ts';
import { InconclusiveError } from '../../../backups/core/outcome.ts';
import { type RestoredBackup, QueryFailed, RestoreFailed } from '../../../backups/core/restored.ts';
import { listRestoredDatabases } from '../server/list-restored-databases.ts';
import { combineIncrements, type UnpackedChain } from './combine-increments.ts';
import { copyDataFolder } from './copy-data-folder.ts';
import { requireStateAtTarget } from './require-state-at-target.ts';
import { RESTART_MS, runRecovery, type WalArchive } from './run-recovery.ts';
import { restoreOnMatchingServer } from '../../../backups/contents/matching-server.ts';
import { requireMatch, type ServerChoice } from '../../../backups/contents/server-choice.ts';
import { startContainer } from '../../../backups/contents/server-runtime.ts';
import { preloadSettings } from '../server/preloaded-extensions.ts';
import { CREATES_TABLESPACE } from './replay-report.ts';

/** Configuration files, and state that belongs to the source server's processes and standbys. */
const NOT_TAKEN_OVER = [
  'postgresql.auto.conf',
  'recovery.conf',
  'recovery.signal',
  'standby.signal',
  'postmaster.pid',
  'postmaster.opts',
  'tablespace_map',
];
/**
 * These run in single-user mode, where role settings and login triggers do not apply. The first statement is allowed to
 * fail.
 */
const TAKE_OVER = [
  'CREATE ROLE postgres',
  'ALTER ROLE postgres SUPERUSER LOGIN CONNECTION LIMIT -1',
  "UPDATE pg_db_role_setting SET setconfig = ARRAY(SELECT s FROM unnest(setconfig) s WHERE s LIKE 'search_path=%')",
  "UPDATE pg_database SET datallowconn = true WHERE datname <> 'template0'",
  'CREATE DATABASE postgres',
];

/** Format properties shared by all physical backups for a restore to a folder. */
export const RECOVERED_FOLDER = {
  isRestoredFirst: true,
  noteOnFolder:
    'This is a PostgreSQL data folder with its WAL already replayed. Change its owner to the PostgreSQL user, review postgresql.conf and pg_hba.conf, and start it with pg_ctl. ALTER SYSTEM settings were not restored. WAL archiving is off in postgresql.auto.conf, so that the server cannot write to the old archive.',
};

interface DataFiles {
  major: number;
  database: string | undefined;
  /** Fills an empty data folder, or unpacks the backups that are to be combined into it. */
  write(cluster: PostgresCluster): Promise<WrittenFiles & { warning?: string | undefined }>;
}

interface WrittenFiles {
  /** Without one, only the WAL included with the data files is replayed. */
  archive?: WalArchive | undefined;
  chain?: UnpackedChain | undefined;
}

interface StartOptions extends ServerChoice, WrittenFiles {
  database: string | undefined;
}

export interface StartedDataFiles extends RestoredBackup {
  /** Commit time of the last transaction replayed from the archive. */
  lastCommitMs: number | null;
  /** Why recovery stopped before the end of the archive, without a trailing full stop. */
  earlyEnd: string | null;
  /** Set if recovery could not be stopped by time. */
  stoppedAtLsn: string | null;
}

/**
 * Runs recovery on a temporary copy and checks the result. `stop` removes the copy.
 * @throws RestoreFailed if the backup is at fault, or InconclusiveError if this laptop is
 */
export function startDataFiles(context: BackupContext, files: DataFiles): Promise<StartedDataFiles> {
  const { major, database } = files;
  return restoreOnMatchingServer(context, { family: 'postgres', series: String(major) }, async (choice) => {
    const workspace = makeTempWorkspace(context);
    try {
      const cluster = withPrograms(workspace, major, context, choice.image);
      const { archive, chain, warning } = await files.write(cluster);
      const started = await startCluster(context, cluster, { ...choice, archive, chain, database });
      return { ...started, ...joinCaveats([started, { warning }]) };
    } catch (thrown) {
      workspace.folder.remove();
      throw thrown;
    }
  });
}

async function startCluster(
  context: BackupContext,
  cluster: PostgresCluster,
  { chain, ...options }: StartOptions,
): Promise<StartedDataFiles> {
  // The last increment provides everything but the unchanged blocks.
  const source = chain?.dataDirs.at(-1) ?? cluster.folder.dataDir;
  removeSourceState(source);
  // It is read before the image can replace it.
  const label = tryReadText(join(source, 'backup_label')) ?? '';
  await enterImage(context, cluster);
  try {
    if (chain !== undefined) await combineIncrements(context, cluster, chain);
    return await recoverAndCheck(context, cluster, label, options);
  } catch (thrown) {
    const failure = explainFailure(thrown, readServerLog(cluster.folder.log));
    try {
      if (failure instanceof RestoreFailed) await requireWorkingImage(context, cluster);
    } finally {
      await cluster.runtime?.stop();
    }
    throw failure;
  }
}

async function enterImage(context: BackupContext, cluster: PostgresCluster): Promise<void> {
  if (cluster.image !== undefined) cluster.runtime = await startContainer(context, cluster.image, cluster);
}

function explainFailure(thrown: unknown, log: string): unknown {
  const isRefused = thrown instanceof QueryFailed || (thrown instanceof EngineError && thrown.code === 'bad');
  if (!isRefused) return thrown;
  if (log.includes(CREATES_TABLESPACE)) return tablespaceInWal();
  return postgresLaptopFault(log) ?? otherBuild(log) ?? new RestoreFailed(thrown.message.replace(/\.$/u, ''));
}

/** The backup is only at fault if the image can run an empty server under the same restrictions. */
async function requireWorkingImage(context: BackupContext, { image, runtime }: PostgresCluster): Promise<void> {
  if (image === undefined) return;
  await runtime?.requireRunning();
  const empty = await startTempPostgres(context, { image, dataParent: context.scratchDir });
  await empty.stop();
}

async function recoverAndCheck(
  context: BackupContext,
  cluster: PostgresCluster,
  backupLabel: string,
  { archive, database, ...choice }: StartOptions,
): Promise<StartedDataFiles> {
  const control = await readControlFile(context, cluster);
  const settings = replaceSettings(cluster, control);
  await refuseTablespaceInOwnWal(context, cluster, control, backupLabel);
  context.progress('replaying the WAL');
  const { lastCommitMs, stoppedAtLsn, endedEarlyAt } = await runRecovery(context, cluster, settings, archive);
  const hasChecksums = await checkPageChecksums(context, cluster, control('Data page checksum version') !== '0');
  if (context.dataFolderTo !== undefined) {
    // No program of the image may change the files while they are copied.
    await cluster.runtime?.stop();
    await copyDataFolder(cluster.folder.dataDir, context.dataFolderTo, context.signal);
    await enterImage(context, cluster);
  }
  await takeOver(context, cluster, settings);
  const server = await startPostgresServer(context, cluster, {
    withinMs: RESTART_MS,
    settings: { ...settings, ...(cluster.programs.major >= 17 ? { event_triggers: 'off' } : {}) },
    alone: true,
  });
  const folder = cluster.image === undefined ? cluster.folder : withPinnedSocket(cluster.folder);
  const connect = (name: string): TempPostgres =>
    connectTempPostgres(context, { ...cluster, folder, server, database: name });
  try {
    if (archive?.target !== undefined) await requireStateAtTarget(connect('postgres'), archive.target, lastCommitMs);
    if (choice.mustMatch === true) requireMatch(choice, await hasAllExtensions(connect('postgres')));
    const { checked, ...caveats } = await checkRelations(context, connect('postgres'));
    const needsRecovery = backupLabel !== '' || control('Database cluster state') !== 'shut down';
    const unlogged = needsRecovery ? await warnOfUnloggedTables(connect('postgres')) : {};
    const listed = await listRestoredDatabases(connect('postgres'), database);
    const restored = connect(listed.database);
    return {
      query: restored.query,
      databases: listed.databases,
      stop: restored.stop,
      isIsolated: restored.isIsolated,
      exported: exportPostgres(restored, context, { database: restored.database, isNamed: true, hasOwners: true }),
      detail: `to a temporary PostgreSQL ${cluster.programs.major} server, recovery finished; ${hasChecksums ? 'page checksums verified' : 'page checksums not verified (disabled, or PostgreSQL older than 12)'}; ${checked}`,
      ...joinCaveats([caveats, unlogged]),
      lastCommitMs,
      stoppedAtLsn,
      earlyEnd:
        endedEarlyAt === null
          ? null
          : `recovery stopped at WAL segment ${endedEarlyAt}, which is missing or corrupt, but the archive continues through ${archive?.newest ?? ''}`,
    };
  } catch (thrown) {
    await server.stop();
    throw thrown;
  }
}

/** Looks up a pg_control value by its pg_controldata label. */
type ControlFile = (name: string) => string;

async function readControlFile(context: BackupContext, cluster: PostgresCluster): Promise<ControlFile> {
  const argv = [serverProgram(cluster, 'pg_controldata'), cluster.folder.dataDir];
  const outcome = await runServerProgram(context, cluster, argv);
  if (!outcome.ok) throw new RestoreFailed(lastErrorLine(outcome));
  const lines = outcome.stdout.text.split('\n');
  return (name) =>
    lines
      .find((line) => line.startsWith(`${name}:`))
      ?.slice(name.length + 1)
      .trim() ?? '';
}

function removeSourceState(dataDir: string): void {
  const slots = namesInFolder(join(dataDir, 'pg_replslot')).map((slot) => join('pg_replslot', slot));
  for (const name of [...NOT_TAKEN_OVER, ...slots]) rmSync(join(dataDir, name), { recursive: true, force: true });
}

function replaceSettings(cluster: PostgresCluster, control: ControlFile): Record<string, string> {
  // The WAL may raise a limit after pg_control was copied.
  const atLeast = (name: string, least: number): string => String(Math.max(least, Number(control(name)) || 0));
  return {
    ...preloadSettings(cluster.image),
    config_file: writePrivateFile(cluster, 'server.conf', ''),
    hba_file: writePrivateFile(cluster, 'hba.conf', 'local all all trust\n'),
    ident_file: writePrivateFile(cluster, 'ident.conf', ''),
    hot_standby: 'off',
    autovacuum: 'off',
    max_prepared_transactions: atLeast('max_prepared_xacts setting', 200),
    max_locks_per_transaction: atLeast('max_locks_per_xact setting', 64),
    max_replication_slots: '200', // Also limits a subscriber's replication origins.
  };
}

/**
 * Applies the tablespace guard of replay-wal.sh to the backup's own WAL. backup_label takes precedence, because
 * its start position can be earlier than the one in pg_control.
 */
async function refuseTablespaceInOwnWal(
  context: BackupContext,
  cluster: PostgresCluster,
  control: ControlFile,
  backupLabel: string,
): Promise<void> {
  const { dataDir } = cluster.folder;
  const label = /^START WAL LOCATION: (\S+) \(file (\w+)\)/u.exec(backupLabel);
  const start = label?.[1] ?? control("Latest checkpoint's REDO location");
  const first = label?.[2] ?? control("Latest checkpoint's REDO WAL file");
  for (const name of namesInFolder(join(dataDir, 'pg_wal'))) {
    if (segmentOf(name) !== name || name < first) continue;
    const range = [...(name === first ? ['-s', start] : []), join(dataDir, 'pg_wal', name)];
    const argv = [serverProgram(cluster, 'pg_waldump'), '-r', 'Tablespace', ...range];
    if ((await runServerProgram(context, cluster, argv)).stdout.text.includes('desc: CREATE')) throw tablespaceInWal();
  }
}

/** A cluster may have no `postgres` role or database, and its roles may be configured to load libraries. */
async function takeOver(
  context: BackupContext,
  cluster: PostgresCluster,
  settings: Readonly<Record<string, string>>,
): Promise<void> {
  const own = { ...settings, fsync: 'off', dynamic_shared_memory_type: 'mmap' };
  const options = Object.entries(own).flatMap(([name, value]) => ['-c', `${name}=${value}`]);
  const statements = writePrivateFile(cluster, 'take-over.sql', `${TAKE_OVER.join('\n')}\n`);
  const postgres = [serverProgram(cluster, 'postgres'), '--single', '-D', cluster.folder.dataDir, ...options];
  const argv = ['/bin/sh', '-c', 'exec "$@" <"$0"', statements, ...postgres, 'template1'];
  const outcome = await runServerProgram(context, cluster, argv);
  if (!outcome.ok) throw postgresLaptopFault(outcome.stderr.text) ?? new RestoreFailed(lastErrorLine(outcome));
}

const tablespaceInWal = (): InconclusiveError =>
  new InconclusiveError(
    'unsupported',
    'A tablespace was created after this backup started. Blackstart stopped, because replaying that would write outside the temporary folder. Take a new backup and test it.',
  );

/** Detects a different CPU architecture, different build options, or an extension with custom WAL records. */
function otherBuild(log: string): InconclusiveError | null {
  const why = /but the server was compiled [^\n.]+|resource manager with ID \d+ not registered/u.exec(log)?.[0];
  return why === undefined
    ? null
    : new InconclusiveError(
        'version',
        `The data files require a different PostgreSQL build than the one on this laptop (${why}). Test them on a machine that matches the source server.`,
      );
}
