/** From a recognised backup to data in a place that stays. The whole copy is read before that place is touched. */
import { mkdirSync, rmdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import type { DatedCopy } from '../../../contract/prove.ts';
import type { BackupRestore } from '../../../contract/restore.ts';
import { withDiskErrors } from '../../base/files/durable-file.ts';
import { listFiles } from '../../base/files/file-access.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { createTemporaryFolder, removeRestoredFolder } from '../../base/tool/temporary-folder.ts';
import { FILES } from '../../backup/contents/content.ts';
import { FORMATS } from '../../backup/formats/formats.ts';
import { backupTitle } from '../../backup/copies/detect-content.ts';
import { severalDatabases } from '../../backup/restore/choose-parts.ts';
import {
  concludeRestore,
  explainNothingStaged,
  nothingWritten,
  type RestoreResult,
} from '../../backup/restore/conclude-restore.ts';
import { type Delivery, deliverToFile, deliverToFolder, deliverToServer } from '../../backup/restore/deliver.ts';
import { describeWay } from '../../backup/restore/describe-way.ts';
import { requireFreePath, type RestoreTarget, UNFINISHED } from '../../backup/restore/restore-target.ts';
import { tableAskedOf } from '../../backup/names/selection.ts';
import { judgeStaging, stageBackup } from '../../backup/restore/stage-backup.ts';
import { type Level, levelOfCopy, partOf, type RestoreOrder, type Staged } from '../../backup/restore/staged.ts';
import { type ServerLogin, TargetServer } from '../../backup/restore/target-server.ts';
import { withStoredCredentials } from '../../backup/sources/s3/stored-credentials.ts';
import { trackProgress } from '../../backup/core/track-progress.ts';
import { findingOf } from '../../backup/core/finding-of.ts';
import type { BackupContext } from '../../backup/core/context.ts';
import { buildSpec } from '../../backup/recognise/build-spec.ts';
import type { ProofRequest } from './restore-copy.ts';

export interface RestoreRequest extends Pick<
  ProofRequest,
  'backup' | 'copy' | 'by' | 'passphrase' | 'secrets' | 'signal' | 'onProgress'
> {
  target: RestoreTarget;
  /** A path, a pattern or a table. */
  only?: string | undefined;
  /** Of the user of the target's server. The caller overwrites it. */
  password?: Uint8Array | undefined;
}

/** A target that was found free. */
export interface FreeTarget {
  order: RestoreOrder;
  server: TargetServer | null;
  isPresent: boolean;
}

/** Changes nothing. @throws EngineError when the place is taken, cannot be reached, or cannot take this backup */
export async function checkTarget(
  request: RestoreRequest,
  env: ServerLogin['env'],
  context: BackupContext,
): Promise<FreeTarget> {
  const { backup, target, only = null, password } = request;
  refuseMismatch(request);
  const order = { target, only, database: backup.source.database, isTargetEmpty: true };
  if (target.kind !== 'server' || target.dialect.client === undefined) {
    withDiskErrors(`looking at ${target.at}`, () => requireFreePath(target, backup.source.at));
    return { order, server: null, isPresent: false };
  }
  const server = new TargetServer(target.dialect.client, target.address, { env, password }, context);
  const names = await server.listNames();
  return { order: { ...order, isTargetEmpty: (names ?? []).length === 0 }, server, isPresent: names !== null };
}

function refuseMismatch({ backup: { engine, version }, target, only }: RestoreRequest): void {
  if (engine === null || FORMATS[engine].content === FILES) return;
  const { dialect } = FORMATS[engine].content;
  const what = `This backup (${backupTitle(engine, version ?? '')})`;
  if (target.kind !== 'folder' && target.dialect !== dialect)
    throw new EngineError('usage', `${what} cannot go into ${target.dialect.client?.title ?? 'SQLite'}.`, {
      hint: 'Name a database of its own kind, or a folder. For a folder, the commands that load it are printed.',
    });
  if (only !== undefined && (dialect === undefined || tableAskedOf(only, '') === null))
    throw new EngineError('usage', `${what} has no part that --only ${only} could name.`, {
      hint: dialect === undefined ? 'Leave out --only.' : 'Name one table.',
    });
}

/** A damaged backup is a result. @throws EngineError when what is asked for is not there, is not clear, or would replace something */
export async function restoreToTarget(
  request: RestoreRequest,
  copy: DatedCopy,
  { order, server, isPresent }: FreeTarget,
  given: BackupContext,
): Promise<RestoreResult & Pick<BackupRestore, 'commands'>> {
  const { backup, target } = request;
  const progress = trackProgress(given.clock, request.onProgress);
  progress.report('looking at the backup');
  const spec = await buildSpec(request, copy, given).catch((thrown: unknown) => findingOf(thrown, given.signal));
  if ('outcome' in spec)
    return { ...nothingWritten(spec.outcome === 'fail' ? 'fail' : 'unknown', spec.summary), commands: [] };
  const level = levelOfCopy(backup, copy, spec.engine);
  const describe = (way: readonly Level[], content: Staged | null): string[] =>
    describeWay({
      at: spec.at,
      source: backup.source,
      hasPassphrase: (request.passphrase ?? backup.source.passphrase_env) !== undefined,
      target,
      isTargetPresent: isPresent,
      way,
      content,
    });
  return withStagingFolder(target, given, async (scratchDir) => {
    const context = { ...given, scratchDir, hidesData: true, progress: progress.report };
    const staging = await withStoredCredentials(spec, context, (withKeys) => stageBackup(spec, level, order, withKeys));
    const { staged } = staging;
    if (given.signal.aborted) return { ...nothingWritten('unknown', 'The restore was stopped.'), commands: [] };
    if (staged.length === 0)
      return { ...explainNothingStaged(judgeStaging(staging), order), commands: describe([level], null) };
    const found = target.kind === 'folder' ? staged.flatMap(({ folder }) => listFiles(folder)) : null;
    const files = found && { count: found.length, bytes: found.reduce((sum, { size }) => sum + size, 0) };
    progress.report(`writing into ${target.at}`);
    const delivery = await deliver(staged, target, server, given.signal);
    const commands = staged.flatMap((one) => describe(one.way, one));
    return { ...concludeRestore(staging, delivery, order, files), commands: [...new Set(commands)] };
  });
}

async function deliver(
  staged: readonly Staged[],
  target: RestoreTarget,
  server: TargetServer | null,
  signal: AbortSignal,
): Promise<Delivery> {
  const databases = staged.filter((one) => one.kind === 'database');
  const [database] = databases;
  if (databases.length > 1)
    throw severalDatabases(
      databases.map(({ way }) => partOf(way)),
      database?.table,
    );
  if (target.kind === 'folder' || database === undefined) return deliverToFolder(staged, target.at);
  return server === null ? deliverToFile(database, target.at) : deliverToServer(database, server, signal);
}

/** For a folder it lies inside the target, so that the disk of the target has to hold the files, and only once. */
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
    // Only an empty folder can be removed in this way.
    for (let path = target.at; made !== undefined && path.length >= made.length; path = dirname(path))
      attempt(() => rmdirSync(path));
  }
}
