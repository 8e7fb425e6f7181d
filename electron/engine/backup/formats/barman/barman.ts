/**
 * The `barman` format: Barman or barman-cloud backups of one server, recovered to the end of the WAL archive. It does
 * not require Barman.
 */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { pluralize } from '../../../../contract/wording.ts';
import { isFile } from '../../../base/files/file-access.ts';
import { ageSeconds } from '../../core/age.ts';
import type { BackupContext } from '../../core/context.ts';
import { POSTGRES_TABLES } from '../../contents/content.ts';
import {
  chownToServer,
  makeScratchWorkspace,
  type ScratchWorkspace,
  withPrograms,
} from '../../contents/postgres-files/cluster-programs.ts';
import {
  startDataFiles,
  type StartedDataFiles,
  RECOVERED_FOLDER,
} from '../../contents/postgres-files/start-data-files.ts';
import { fetchFromFolder, findLastCommit } from '../../contents/postgres-files/wal-archive.ts';
import { findWalGap, segmentOf } from '../../contents/postgres-files/wal-names.ts';
import { makeFolderFor } from '../../contents/postgres/account.ts';
import { backupFailed, FaultError, faultCorrupt, type FoundFault } from '../../core/fault.ts';
import type { RepositoryFormat, RepositoryListing } from '../format.ts';
import { readCompressed, readOrDescribeFault } from '../../layers/read-compressed.ts';
import { levelVerified } from '../../core/ladder.ts';
import { withFreeSpace } from '../../core/with-free-space.ts';
import { isS3Address } from '../../sources/s3/s3-address.ts';
import { withLocalMirror } from '../../sources/with-local-mirror.ts';
import { type InspectedDataFiles, inspectDataFiles } from '../postgres-files/inspect-data-files.ts';
import { restoreDataFiles } from '../postgres-files/restore-data-files.ts';
import {
  type BarmanBackup,
  type BarmanWal,
  findPieces,
  infoFilesOf,
  listBackupIds,
  listBackups,
  listWal,
} from './barman-catalog.ts';
import { InconclusiveError, type Verdict } from '../../core/outcome.ts';
import { RestoreFailed } from '../../core/restored.ts';
import { type BackupSpec, emptyBackupFacts } from '../../core/spec.ts';
import { noteRecoverableTime, replayArchive } from '../../contents/postgres-files/replay-archive.ts';
import type { ReadTask } from '../../core/reading.ts';

const INDEX = /(?:backup\.info|xlog\.db)$/u;

export const barman: RepositoryFormat = {
  title: ({ major }) => `Barman backup of PostgreSQL ${major}`,
  marks: { folder: /\/(?:base\/\d{8}T\d{6}\/|meta\/\d{8}T\d{6}-)backup\.info$/u, ownsInnerFolders: true },
  content: POSTGRES_TABLES,
  stockCommands: ({ input, copy, folder }) => [
    { comment: 'Run this on a host where Barman is configured for the repository.' },
    { run: ['barman', 'recover', input.file.replace(/^.*\//su, ''), copy, folder] },
    { run: ['pg_ctl', `--pgdata=${folder}`, 'start'] },
  ],
  ...RECOVERED_FOLDER,
  mayHoldDatabases: true,
  repository: {
    title: 'Barman repository',
    isAlwaysEncrypted: false,
    marksIn: (path) =>
      listBackupIds(path)
        .flatMap((id) => infoFilesOf(path, id))
        .filter((file) => existsSync(file)),
    indexOf: (paths) => paths.filter((path) => INDEX.test(path)),
    copies: (spec, context) =>
      isS3Address(spec.at)
        ? withLocalMirror(spec, context, { index: INDEX, work: listServer })
        : listServer(spec, context),
    read(task) {
      const { spec, context, reading } = task;
      const work = (local: BackupSpec): Promise<Verdict | null> => readServer({ ...task, spec: local });
      return isS3Address(spec.at) ? withLocalMirror(spec, context, { index: INDEX, reading, work }) : work(spec);
    },
  },
};

/** Statuses of a backup that is still in progress. */
const UNDER_WAY = new Set(['EMPTY', 'STARTED', 'SYNCING']);

interface BarmanTask extends ReadTask {
  backup: BarmanBackup;
  wal: BarmanWal;
  isNewest: boolean;
}

async function listServer(spec: BackupSpec, context: BackupContext): Promise<RepositoryListing> {
  const backups = listBackups(context.resolve(spec.at)).filter(({ status }) => !UNDER_WAY.has(status));
  return {
    copies: backups.map(({ id, size, endedMs }) => ({ name: id, size, madeMs: endedMs, series: [] })),
    version: backups[0]?.major?.toString(),
  };
}

async function readServer(given: ReadTask): Promise<Verdict | null> {
  const { spec, context, reading } = given;
  const path = context.resolve(spec.at);
  const all = listBackups(path);
  const backups = all.filter(({ status }) => !UNDER_WAY.has(status));
  const { set, target = '' } = spec.restore ?? {};
  const backup = backups.find(({ id, endedMs }) => (set === undefined ? !(endedMs > Date.parse(target)) : id === set));
  if (backup === undefined)
    return backupFailed(
      'missing',
      `No matching completed Barman backup was found at ${path}.`,
      emptyBackupFacts(spec, path),
    );
  const wal = listWal(path);
  const unfinished = all.filter(({ id, status }) => id > backup.id && UNDER_WAY.has(status)).map(({ id }) => id);
  reading.label = `The backup ${backup.id}`;
  reading.facts.path ??= path;
  reading.note({
    label: backup.id,
    size: backup.size,
    backups: backups.length,
    age_s: ageSeconds(backup.endedMs, context.clock.now()),
    wal_max: wal.newest,
    ...(backup.major === null ? {} : { postgres: String(backup.major), dumped_from: `PostgreSQL ${backup.major}` }),
    ...(unfinished.length === 0 ? {} : { unfinished }),
  });
  reading.set('seen', levelVerified('backup.info', pluralize(backups.length, 'backup', 'backups')));
  const task = { ...given, backup, wal, isNewest: backup === backups[0] };
  await noteRecoverableTime(task, {
    endedMs: backup.endedMs,
    copies: backups.map(({ endedMs }) => endedMs),
    replayedMs: reading.wants('listed') ? await readLevels(task) : null,
    findLastCommit: () => searchNewestSegments(task),
  });
  if (unfinished.length > 0)
    reading.remarks.push(`Newer backups that are unfinished and were not checked: ${unfinished.join(', ')}.`);
  return null;
}

/** Returns the result of `replayArchive`, or null if the archive was not replayed to the end. */
async function readLevels(task: BarmanTask): Promise<number | null> {
  const { spec, context, reading, backup, wal, isNewest } = task;
  const fault = findCatalogFault(task);
  if (fault !== null) {
    reading.fail('listed', 'backup.info', fault);
    return null;
  }
  reading.set('listed', levelVerified('backup.info', `backup ${backup.id}, WAL up to ${wal.newest ?? 'none'}`));
  const found = reading.wants('intact') ? await verifyFiles(task) : null;
  if (found === null || !reading.wants('restored')) return null;
  const { size, major } = found;
  const replayedMs = await withFreeSpace(context, size, (guarded) =>
    replayArchive(
      { ...task, context: guarded },
      { by: 'restore', size, isNewest, start: () => recover({ ...task, context: guarded }, major) },
    ),
  );
  return spec.restore?.target === undefined ? replayedMs : null;
}

function findCatalogFault({ spec, backup, wal, isNewest }: BarmanTask): FoundFault | null {
  if (backup.status === 'FAILED') return faultCorrupt('Barman marked the backup as failed. Check the Barman log');
  if (segmentOf(backup.wal.first) === null || segmentOf(backup.wal.last) === null)
    return faultCorrupt('backup.info is missing or corrupt');
  const isToTheEnd = isNewest && spec.restore?.target === undefined;
  const isEndLost = isToTheEnd && wal.newest !== null && !wal.files.has(wal.newest);
  return (
    findWalGap(wal.segments, backup.wal, isToTheEnd) ??
    (isEndLost ? faultCorrupt(`WAL segment ${wal.newest ?? ''} is listed in xlog.db but is missing`) : null)
  );
}

async function verifyFiles({ context, reading, backup, wal }: BarmanTask): Promise<InspectedDataFiles | null> {
  reading.begin('intact');
  const manifest = join(backup.folder, 'data', 'backup_manifest');
  try {
    const found = await inspectDataFiles(findPieces(backup), isFile(manifest) ? manifest : null, context);
    // A restore reads the WAL files anyway.
    if (!reading.wants('restored')) await readWal(wal, neededWal(wal, backup), context);
    reading.set('intact', found.intact);
    return found;
  } catch (thrown) {
    if (!(thrown instanceof FaultError)) throw thrown;
    reading.fail('intact', 'reading to the end', { fault: thrown.fault, detail: thrown.detail });
    return null;
  }
}

async function recover({ spec, context, backup, wal }: BarmanTask, major: number): Promise<StartedDataFiles> {
  const place = makeScratchWorkspace(context);
  try {
    const cluster = withPrograms(place, major, context);
    await restoreDataFiles(findPieces(backup), place, context);
    const fetch = await unpackWal(wal, neededWal(wal, backup), place, context);
    const archive = { fetch, newest: wal.newest, target: spec.restore?.target };
    return await startDataFiles(context, cluster, { archive, database: spec.database });
  } catch (thrown) {
    place.folder.remove();
    throw thrown;
  }
}

async function searchNewestSegments({ context, backup, wal }: BarmanTask): Promise<number | null> {
  if (backup.major === null) return null;
  const segments = wal.segments.filter((segment) => segment >= backup.wal.last);
  const place = makeScratchWorkspace(context);
  try {
    const cluster = withPrograms(place, backup.major, context);
    return await findLastCommit(context, cluster, segments, async (segment) => wal.files.get(segment) ?? null);
  } finally {
    place.folder.remove();
  }
}

const neededWal = ({ files }: BarmanWal, { wal }: BarmanBackup): string[] =>
  [...files.keys()].filter((name) => name.endsWith('.history') || name >= wal.first);

/**
 * Copies the WAL files, because the server's account may not have read access to the archive. Returns the command that
 * fetches one file.
 */
async function unpackWal(
  wal: BarmanWal,
  names: readonly string[],
  place: ScratchWorkspace,
  context: BackupContext,
): Promise<string[]> {
  const folder = makeFolderFor(place.account, join(dirname(place.folder.dataDir), 'archive'));
  await readWal(wal, names, context, folder);
  for (const name of names) chownToServer(place, join(folder, name));
  return fetchFromFolder(folder);
}

/**
 * Throws RestoreFailed if a WAL file is corrupt.
 * @param into Optional directory for the decompressed files.
 */
async function readWal(wal: BarmanWal, names: readonly string[], context: BackupContext, into?: string): Promise<void> {
  for (const [index, name] of names.entries()) {
    context.progress('reading the WAL', index, names.length, 'items');
    const path = wal.files.get(name) ?? '';
    const head: Buffer[] = [];
    const target = {
      take: (chunk: Buffer) => void (head.length === 0 && head.push(chunk)),
      unpackTo: into === undefined ? null : join(into, name),
    };
    const quiet = { ...context, progress: () => {} };
    const read = await readOrDescribeFault(
      () => readCompressed(path, target, quiet),
      context.signal,
      `WAL file ${name}`,
    );
    if ('fault' in read) throw new RestoreFailed(read.detail, read.fault);
    if (head[0] === undefined) throw new RestoreFailed(`WAL file ${name} is empty`);
    // The second byte of the WAL magic number is 0xD0 or 0xD1 in every version. Zeros mean corruption, which recovery
    // detects.
    if (!name.endsWith('.history') && ![0xd0, 0xd1, 0].includes(head[0][1] ?? 0))
      throw new InconclusiveError(
        'unreadable-wal',
        `WAL file ${name} is encrypted, corrupt or uses an unsupported compression. Test this backup with: barman recover`,
      );
  }
}
