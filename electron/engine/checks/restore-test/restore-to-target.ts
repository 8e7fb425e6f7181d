/** Restores a recognised backup to a permanent target. A backup that fails its checks leaves nothing there. */
import { mkdirSync, rmdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import type { DatedRestorePoint } from '../../../contract/restore-test.ts';
import { withDiskErrors } from '../../base/files/durable-file.ts';
import { listFiles } from '../../base/files/file-access.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { createTemporaryFolder, removeRestoredFolder } from '../../base/tool/temporary-folder.ts';
import { FILES } from '../../backups/contents/content.ts';
import { FORMATS } from '../../detection/formats/registry.ts';
import { backupTitle } from '../../detection/restore-points/detect-content.ts';
import { severalDatabases } from '../../restore/staging/choose-parts.ts';
import {
  concludeRestore,
  type Delivery,
  explainNothingStaged,
  nothingWritten,
} from '../../restore/staging/conclude-restore.ts';
import { tableAskedOf } from '../../backups/names/selection.ts';
import { type Level, partOf, type RestoreTarget } from '../../restore/plan/opened-path.ts';
import { type Plan, plan, printPlan } from '../../restore/plan/plan.ts';
import { putInFile, putInFolder } from '../../restore/staging/put-in-place.ts';
import { requireFreePath, UNFINISHED } from '../../restore/staging/restore-target.ts';
import { judgeStaging, stageBackup } from '../../restore/staging/stage-backup.ts';
import {
  levelOfCopy,
  programOfTarget,
  type BackupRestoreRequest,
  type Staged,
  type StagedDatabase,
} from '../../restore/staging/staged.ts';
import {
  canKeepOwners,
  type ServerLogin,
  type ServerRoles,
  TargetServer,
} from '../../restore/staging/target-server.ts';
import { withStoredCredentials } from '../../backups/sources/s3/stored-credentials.ts';
import { trackProgress } from '../../backups/core/track-progress.ts';
import { verdictFromError } from '../../backups/core/finding-of.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { buildSpec } from '../../detection/recognise/build-spec.ts';
import { engineOf } from '../../databases/registry.ts';
import type { RestoreTestRequest } from './test-restore-point.ts';
import { BY_FILE_TIME } from '../../backups/names/made-at.ts';
import { formatUtcDateTime } from '../../../contract/wording.ts';
import type { BackupSpec } from '../../backups/core/spec.ts';
import { type PrintedRestore, ServerLoad } from '../../restore/staging/server-load.ts';

export interface RestoreRequest extends Pick<
  RestoreTestRequest,
  'backup' | 'copy' | 'time' | 'by' | 'passphrase' | 'secrets' | 'signal' | 'onProgress'
> {
  target: RestoreTarget;
  /** A path, pattern or table name. */
  only?: string | undefined;
  /** Password for the user on the target server. The caller must wipe it. */
  password?: Uint8Array | undefined;
  /** Called before a single table is written, if it breaks foreign keys. False cancels the restore. */
  confirmBrokenKeys?: ((problems: readonly string[]) => Promise<boolean>) | undefined;
}

/** A target that passed `checkTarget`. */
export interface FreeTarget {
  order: BackupRestoreRequest;
  server: TargetServer | null;
  isPresent: boolean;
  roles: ServerRoles | null;
}

/**
 * Does not modify the target.
 * @throws EngineError if the target is in use, unreachable or incompatible with this backup.
 */
export async function checkTarget(
  request: RestoreRequest,
  env: ServerLogin['env'],
  context: BackupContext,
): Promise<FreeTarget> {
  const { backup, target, only = null, password } = request;
  refuseMismatch(request);
  const order = { target, only, database: backup.source.database, takesOwners: () => false };
  if (target.kind !== 'server' || target.dialect.client === undefined) {
    withDiskErrors(`checking ${target.at}`, () => requireFreePath(target, backup.source.at));
    return { order, server: null, isPresent: false, roles: null };
  }
  const server = new TargetServer(target.dialect.client, target.address, { env, password }, context);
  const names = await server.listNames();
  const isPresent = names !== null;
  // If tables already exist, restoring the dump's privileges could change the privileges on their schema.
  const mayHaveOwners = engineOf(server.client.kind).server?.hasOwners === true && (names ?? []).length === 0;
  const roles = mayHaveOwners ? await server.listRoles(isPresent) : null;
  const takesOwners: BackupRestoreRequest['takesOwners'] = (dump) => roles !== null && canKeepOwners(roles, dump);
  return { order: { ...order, takesOwners }, server, isPresent, roles };
}

function refuseMismatch({ backup: { engine, version }, target, only }: RestoreRequest): void {
  if (engine === null || FORMATS[engine].content === FILES) return;
  const { dialect } = FORMATS[engine].content;
  const what = `This backup (${backupTitle(engine, version ?? '')})`;
  if (target.kind !== 'folder' && target.dialect !== dialect)
    throw new EngineError('usage', `${what} cannot be restored into ${programOfTarget(target)}.`, {
      hint: 'Specify a database of the same type, or a folder. For a folder, Blackstart prints the commands to load the backup.',
    });
  if (only !== undefined && (dialect === undefined || tableAskedOf(only, '') === null))
    throw new EngineError('usage', `${what} has no part that matches --only ${only}.`, {
      hint: dialect === undefined ? 'Omit --only.' : 'Specify a single table.',
    });
}

/**
 * A corrupt backup is returned as a result.
 * @throws EngineError if the requested data is missing or ambiguous, or would overwrite existing data.
 */
export async function restoreToTarget(
  request: RestoreRequest,
  copy: DatedRestorePoint,
  free: FreeTarget,
  given: BackupContext,
): Promise<PrintedRestore> {
  const { target } = request;
  const { order, server } = free;
  const progress = trackProgress(given.clock, request.onProgress);
  progress.report('inspecting the backup');
  const spec = await buildSpec(request, copy, given).catch((thrown: unknown) => verdictFromError(thrown, given.signal));
  if ('outcome' in spec)
    return { ...nothingWritten(spec.outcome === 'fail' ? 'fail' : 'unknown', spec.summary), commands: [] };
  return withStagingFolder(target, given, async (scratchDir) => {
    const context = { ...given, scratchDir, hidesData: true, progress: progress.report };
    const loading =
      server && target.kind === 'server' ? new ServerLoad({ ...free, server }, target.address, context) : null;
    const restore = () => readAndDeliver({ request, copy, spec, free, loading }, context);
    if (loading === null) return restore();
    const result = await loading.supervise(restore);
    if (!loading.mayRetryWithoutOwners) return result;
    const withoutOwners = { ...free, order: { ...order, takesOwners: () => false } };
    const again = await restoreToTarget(request, copy, withoutOwners, given);
    return { ...again, notes: [...result.notes, ...again.notes] };
  });
}

interface Restore {
  request: RestoreRequest;
  copy: DatedRestorePoint;
  spec: BackupSpec;
  free: FreeTarget;
  /** Null unless the target is a server. */
  loading: ServerLoad | null;
}

async function readAndDeliver(
  { request, copy, spec, free, loading }: Restore,
  context: BackupContext,
): Promise<PrintedRestore> {
  const { backup, target } = request;
  const { order, isPresent } = free;
  const level = levelOfCopy(backup, copy, spec.engine);
  const hasPassphrase = (request.passphrase ?? backup.source.passphrase_env) !== undefined;
  const planFor = (way: readonly Level[], taken: Staged | null): Plan =>
    plan({ at: spec.at, source: backup.source, hasPassphrase, way, taken }, target, isPresent);
  const asked = { ...order, ...(loading && { delivery: loading.delivery(request.time) }) };
  const staging = await withStoredCredentials(spec, { ...context, awaitsStore: loading !== null }, (withKeys) =>
    stageBackup(spec, level, asked, withKeys),
  );
  const { staged } = staging;
  const findings = judgeStaging(staging);
  if (context.signal.aborted) return { ...nothingWritten('unknown', 'The restore was cancelled.'), commands: [] };
  if (staged.length === 0)
    return { ...explainNothingStaged(findings, order), commands: printPlan(planFor([level], null)) };
  // A full read may reveal that the backup is more recent than its name suggests.
  const { made_at: madeAt = '', dated_by: datedBy, target_time: reached } = level.evidence;
  if (reached === undefined && datedBy !== BY_FILE_TIME && Date.parse(madeAt) >= Date.parse(request.time ?? '')) {
    const why = `${copy.name} was created at ${formatUtcDateTime(madeAt)}, after the requested time. Select an older one with --restore-point.`;
    return { ...nothingWritten('unknown', why), commands: [] };
  }
  const found = target.kind === 'folder' ? staged.flatMap(({ folder }) => listFiles(folder)) : null;
  const files = found && { count: found.length, bytes: found.reduce((sum, { size }) => sum + size, 0) };
  const database = soleDatabase(staged);
  const conclude = (delivery: Delivery, commands: string[]) => ({
    ...concludeRestore(staged, findings, delivery, target, files),
    commands,
  });
  context.progress(`writing to ${target.at}`);
  if (database !== undefined && loading !== null) {
    const { problems, notes } = await loading.checkForeignKeys(database);
    if (problems.length > 0 && (await request.confirmBrokenKeys?.(problems)) === false)
      return { ...nothingWritten('unknown', 'The restore was cancelled.', problems), commands: [] };
    const { delivery, commands } = await loading.finish(database, planFor(database.way, database));
    const result = conclude(
      { ...delivery, notes: [...delivery.notes, ...(delivery.written === 'all' ? [...problems, ...notes] : [])] },
      commands,
    );
    return problems.length > 0 && result.outcome === 'pass' ? { ...result, outcome: 'warn' } : result;
  }
  const commands = [...new Set(staged.flatMap((one) => printPlan(planFor(one.way, one))))];
  if (target.kind === 'folder' || database === undefined) return conclude(putInFolder(staged, target.at), commands);
  return conclude(await putInFile(join(database.folder, database.file), target.at), commands);
}

function soleDatabase(staged: readonly Staged[]): (Staged & StagedDatabase) | undefined {
  const databases = staged.filter((one) => one.kind === 'database');
  const parts = databases.map(({ way }) => partOf(way));
  if (databases.length > 1) throw severalDatabases(parts, databases[0]?.table);
  return databases[0];
}

/**
 * For a folder target, stages inside the target. The files then need space only once, and only on the target's disk.
 */
async function withStagingFolder<T>(
  target: RestoreTarget,
  context: BackupContext,
  work: (folder: string) => Promise<T>,
): Promise<T> {
  const isInside = target.kind === 'folder';
  const folder = isInside ? join(target.at, UNFINISHED) : createTemporaryFolder(context.scratchDir);
  const made = withDiskErrors(`creating ${target.at}`, () => {
    if (!isInside) return undefined;
    const above = mkdirSync(dirname(target.at), { recursive: true });
    const own = mkdirSync(target.at, { recursive: true, mode: 0o700 });
    mkdirSync(folder, { mode: 0o700 });
    return above ?? own;
  });
  try {
    return await work(folder);
  } finally {
    await removeRestoredFolder(folder);
    // rmdir only removes empty folders, so no data is lost.
    for (let path = target.at; made !== undefined && path.length >= made.length; path = dirname(path))
      attempt(() => rmdirSync(path));
  }
}
