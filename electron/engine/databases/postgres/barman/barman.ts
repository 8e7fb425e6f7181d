/**
 * The `barman` format: Barman or barman-cloud backups of one server, recovered with their WAL archive. It does not
 * require Barman.
 */
import { existsSync } from 'node:fs';
import type { CoveredRange } from '../../../../contract/point-in-time.ts';
import { pluralize } from '../../../../contract/wording.ts';
import { timeFacts } from '../../../backups/core/age.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import { POSTGRES_TABLES } from '../server/dialect.ts';
import { readCoverage } from '../replay/read-coverage.ts';
import { factsOfPath, findRecoveryPath, lastSegmentOf, type RecoveryPath } from '../replay/recovery-path.ts';
import { withStopPosition } from '../replay/stop-position.ts';
import { requireTarget, timeLimitOf } from '../replay/recovery-target.ts';
import { RECOVERED_FOLDER } from '../replay/start-data-files.ts';
import { neededWal, openWalFolder, verifyWal } from '../replay/wal-folder.ts';
import { findWalGap, segmentOf } from '../replay/wal-names.ts';
import type { WalReader } from '../replay/wal-reader.ts';
import { backupFailed, FaultError, faultCorrupt, type FoundFault } from '../../../backups/core/fault.ts';
import type { RepositoryFormat, RepositoryListing } from '../../../backups/formats/format.ts';
import { levelVerified } from '../../../backups/core/levels.ts';
import { isS3Address } from '../../../backups/sources/s3/s3-address.ts';
import { withLocalMirror } from '../../../backups/sources/with-local-mirror.ts';
import { type BaseChain, inspectChain } from '../base-backup/base-chain.ts';
import type { InspectedDataFiles } from '../base-backup/inspect-data-files.ts';
import { recoverWithWal } from '../base-backup/recover-with-wal.ts';
import {
  type BarmanBackup,
  type BarmanWal,
  findChain,
  infoFilesOf,
  isCloudLayout,
  listAncestors,
  listBackupIds,
  listBackups,
  listWal,
} from './barman-catalog.ts';
import { barmanCommands, isCloudBucket } from './barman-commands.ts';
import type { CheckVerdict } from '../../../backups/core/outcome.ts';
import { type BackupSpec, emptyBackupFacts } from '../../../backups/core/spec.ts';
import { noteRecoverableTime, type Replay } from '../replay/replay-archive.ts';
import type { ReadTask } from '../../../backups/core/reading.ts';

const INDEX = /(?:backup\.info|xlog\.db)$/u;

export const barman: RepositoryFormat = {
  title: ({ major }) => `Barman backup of PostgreSQL ${major}`,
  marks: { folder: /\/(?:base\/\d{8}T\d{6}\/|meta\/\d{8}T\d{6}-)backup\.info$/u, ownsInnerFolders: true },
  content: POSTGRES_TABLES,
  stockCommands: barmanCommands,
  ...RECOVERED_FOLDER,
  mayHoldDatabases: true,
  repository: {
    title: 'Barman repository',
    isAlwaysEncrypted: false,
    marksIn: (path) =>
      listBackupIds(path)
        .flatMap((id) => infoFilesOf(path, id))
        .filter((file) => existsSync(file)),
    isReadInPlace: (at, _endpoint, evidence) => isCloudBucket(at, evidence),
    indexOf: (paths) => paths.filter((path) => INDEX.test(path)),
    copies: (spec, context) =>
      isS3Address(spec.at)
        ? withLocalMirror(spec, context, { index: INDEX, work: listServer })
        : listServer(spec, context),
    read(task) {
      const { spec, context, reading } = task;
      const work = (local: BackupSpec, here: BackupContext): Promise<CheckVerdict | null> =>
        readServer({ ...task, spec: local, context: here });
      return isS3Address(spec.at)
        ? withLocalMirror(spec, context, { index: INDEX, reading, work })
        : work(spec, context);
    },
  },
};

/** Statuses of a backup that is still in progress. */
const UNDER_WAY = new Set(['EMPTY', 'STARTED', 'SYNCING']);

interface BarmanTask extends ReadTask {
  backup: BarmanBackup;
  backups: readonly BarmanBackup[];
  wal: BarmanWal;
  isNewest: boolean;
  path: RecoveryPath;
}

function findCoverage(wal: WalReader, backups: readonly BarmanBackup[]): Promise<CoveredRange[]> {
  const usable = backups.filter(({ status }) => status !== 'FAILED');
  return readCoverage(
    wal,
    usable.map((backup) => ({ ...backup, name: backup.id })),
  );
}

async function listServer(spec: BackupSpec, context: BackupContext): Promise<RepositoryListing> {
  const path = context.resolve(spec.at);
  const backups = listBackups(path, context.placeholderSizes).filter(({ status }) => !UNDER_WAY.has(status));
  const wal = spec.wantsCoverage === true ? openWalFolder(listWal(path).files, context) : undefined;
  return {
    coverage: wal && (await findCoverage(wal, backups)),
    copies: backups.map(({ id, size, endedMs }) => ({ name: id, size, madeMs: endedMs, series: [] })),
    version: backups[0]?.major?.toString(),
  };
}

async function readServer(given: ReadTask): Promise<CheckVerdict | null> {
  const { spec, context, reading } = given;
  const path = context.resolve(spec.at);
  const all = listBackups(path, context.placeholderSizes);
  const backups = all.filter(({ status }) => !UNDER_WAY.has(status));
  const named = backups.find(({ id }) => [undefined, id].includes(spec.restore?.set));
  if (named === undefined)
    return backupFailed(
      'missing',
      `No matching completed Barman backup was found at ${path}.`,
      emptyBackupFacts(spec, path),
    );
  const wal = listWal(path);
  const reader = openWalFolder(wal.files, context);
  const limit = timeLimitOf(spec);
  const target =
    limit === undefined
      ? undefined
      : await withStopPosition(reader, requireTarget(await findCoverage(reader, backups), limit, spec.restore?.set));
  const backup = backups.find(({ id }) => id === target?.range.copy) ?? named;
  const unfinished = all.filter(({ id, status }) => id > backup.id && UNDER_WAY.has(status)).map(({ id }) => id);
  reading.label = `The backup ${backup.id}`;
  reading.facts.path ??= path;
  reading.note({
    label: backup.id,
    size: backup.size,
    backups: backups.length,
    ...timeFacts(backup.endedMs, context.clock.now()),
    wal_max: wal.newest,
    ...(isCloudLayout(backup) ? { barman_cloud: true } : {}),
    ...(backup.major === null ? {} : { postgres: String(backup.major), dumped_from: `PostgreSQL ${backup.major}` }),
    ...(unfinished.length === 0 ? {} : { unfinished }),
  });
  reading.set('seen', levelVerified('backup.info', pluralize(backups.length, 'backup', 'backups')));
  const recoveryPath = await findRecoveryPath(reader, backup, target);
  reading.note(factsOfPath(recoveryPath, backup.wal.first, wal.newest));
  const task = { ...given, backup, backups, wal, path: recoveryPath, isNewest: backup === backups[0] };
  await noteRecoverableTime(task, {
    endedMs: backup.endedMs,
    copies: backups.map(({ endedMs }) => endedMs),
    replayed: reading.wants('listed') ? await readLevels(task) : null,
    findEnd: () => reader.findEnd(recoveryPath.segments.filter((segment) => segment >= backup.wal.last)),
  });
  if (unfinished.length > 0)
    reading.remarks.push(`Newer backups that are unfinished and were not checked: ${unfinished.join(', ')}.`);
  return null;
}

async function readLevels(task: BarmanTask): Promise<Replay | null> {
  const { reading, backup, wal, isNewest, path } = task;
  const fault = findCatalogFault(task);
  if (fault !== null) {
    reading.fail('listed', 'backup.info', fault);
    return null;
  }
  const earlier = listAncestors(backup, task.backups).map(({ folder }) => folder);
  if (earlier.length > 0) reading.note({ is_increment: true, depends_on: earlier });
  reading.set('listed', levelVerified('backup.info', `backup ${backup.id}, WAL up to ${wal.newest ?? 'none'}`));
  const found = reading.wants('intact') ? await verifyFiles(task) : null;
  if (found === null || !reading.wants('restored')) return null;
  const files = neededWal(wal.files, backup.wal.first);
  return recoverWithWal(task, {
    ...found,
    wal: files,
    newest: wal.newest,
    isNewest,
    endedMs: backup.endedMs,
    path,
  });
}

function findCatalogFault({ backup, backups, wal, isNewest, path }: BarmanTask): FoundFault | null {
  if (backup.status === 'FAILED') return faultCorrupt('Barman marked the backup as failed. Check the Barman log');
  if (segmentOf(backup.wal.first) === null || segmentOf(backup.wal.last) === null)
    return faultCorrupt('backup.info is missing or corrupt');
  const { parent } = listAncestors(backup, backups)[0] ?? backup;
  if (parent !== null) return faultCorrupt(`the backup is incremental, and depends on ${parent}, which is missing`);
  const isToTheEnd = isNewest && path.target === undefined;
  const last = lastSegmentOf(path, wal.newest);
  const isEndLost = isToTheEnd && last !== null && !wal.files.has(last);
  return (
    findWalGap(path.segments, backup.wal, isToTheEnd) ??
    (isEndLost ? faultCorrupt(`WAL segment ${last} is listed in xlog.db but is missing`) : null)
  );
}

async function verifyFiles({
  context,
  reading,
  backup,
  backups,
  wal,
}: BarmanTask): Promise<(InspectedDataFiles & { bases: BaseChain }) | null> {
  reading.begin('intact');
  try {
    const bases = findChain(backup, backups);
    const found = await inspectChain(bases, context);
    // A restore reads the WAL files anyway.
    if (!reading.wants('restored')) await verifyWal(neededWal(wal.files, backup.wal.first), context);
    reading.set('intact', found.intact);
    return { ...found, bases };
  } catch (thrown) {
    if (!(thrown instanceof FaultError)) throw thrown;
    reading.fail('intact', 'reading to the end', { fault: thrown.fault, detail: thrown.detail });
    return null;
  }
}
