/** Reads a backup from any location and in any format. This is the entry point for both restore tests and restores. */
import { basename, join, posix } from 'node:path';
import { mkdirSync } from 'node:fs';
import { hasWalArchive } from '../../../contract/point-in-time.ts';
import { toSlashes } from '../../base/platform/paths.ts';
import { findRestorePoints, type FoundRestorePoint } from '../../detection/restore-points/find-restore-points.ts';
import { THIS_LAPTOP } from '../../detection/restore-points/this-laptop.ts';
import { verdictFromReadError } from '../../backups/core/finding-of.ts';
import { mapTexts } from '../../backups/core/map-texts.ts';
import { unknown, type CheckVerdict, withBlame } from '../../backups/core/outcome.ts';
import { Reading, type ReadTask, type OpenBackupFile } from '../../backups/core/reading.ts';
import { type BackupSpec, emptyBackupFacts } from '../../backups/core/spec.ts';
import { FORMATS } from '../../detection/formats/registry.ts';
import { refuseUnusedArchive } from '../../databases/postgres/base-backup/unused-archive.ts';
import { isReadAsRemote, openRemote } from '../../backups/sources/remote/open-remote.ts';
import { isS3Address } from '../../backups/sources/s3/s3-address.ts';
import { type BackupNode, closedNode } from './node.ts';
import { readFile } from './read-file.ts';
import { readInS3 } from './read-in-s3.ts';
import { readLatest } from './read-latest.ts';
import { takeLocalBackup, type TakenFile, joinPieces, type TakenBackup, type TakenFolder } from './taken-backup.ts';
import { readShared } from './read-shared.ts';
import type { StoredBytes } from '../../backups/core/backup-input.ts';
import { dateBackup, nameWithDate } from '../../backups/names/made-at.ts';
import { isRemoteLocation, parseRepositoryAddress, withoutLocalScheme } from '../../../contract/repository-address.ts';
import { findAddressProblem } from '../../backups/sources/repository/address-problem.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { firstFailed } from '../../backups/core/levels.ts';
import { forgetReads } from '../../backups/streamed/read-history.ts';
import { isCompanionFile } from '../../base/files/is-companion-file.ts';
import { createTemporaryFolder, removeAfter } from '../../base/tool/temporary-folder.ts';
import { backupFailed } from '../../backups/core/fault.ts';
import type { Format } from '../../backups/formats/format.ts';
import { withFreeSpace } from '../../backups/core/with-free-space.ts';
import { isRemoteAddress } from '../../backups/sources/remote/remote-address.ts';
import type { RemoteFiles } from '../../backups/sources/stored-folder.ts';
import type { StoredFile } from '../../backups/sources/stored-file.ts';
import type { ListedFile } from '../../backups/sources/location.ts';
import { folderOnRemote } from '../../backups/sources/remote/remote-folder.ts';

export interface ReadRequest extends Omit<ReadTask, 'reading' | 'use'> {
  use(copy: OpenBackupFile, reading: Reading): Promise<void>;
  /** True if the backup is nested in another backup. */
  isPart: boolean;
}

/** Never throws. Errors are recorded in the node. The node has no `content`, which the caller collects in `use`. */
export async function readBackup({ isPart, ...request }: ReadRequest): Promise<BackupNode> {
  const { spec, context } = request;
  const masked = <T>(value: T): T => mapTexts(value, (text) => context.redactor.text(text));
  const reading = new Reading(spec, context);
  let interruption: CheckVerdict | null = null;
  try {
    context.signal.throwIfAborted();
    const use = async (copy: OpenBackupFile): Promise<void> => {
      refuseUnusedArchive(copy, context);
      await request.use(copy, reading);
    };
    const task: ReadTask = { ...request, reading, use };
    const refusal = findRefusal(spec) ?? (await readOnce(task, isPart));
    if (refusal !== null)
      return masked(closedNode({ ...refusal, evidence: { ...reading.facts, ...refusal.evidence } }));
  } catch (thrown) {
    interruption = withBlame(verdictFromReadError(thrown, context));
    reading.withdraw('restored');
  }
  if (spec.listedTimes !== undefined && reading.timing !== null) {
    reading.timing.copies = spec.listedTimes;
    reading.note({ snapshots: spec.listedTimes.length });
  }
  const { label, levels, facts, timing, remarks, seriesWarnings } = reading;
  const read = masked({ label, facts, remarks, seriesWarnings, interruption, levels });
  return { state: 'opened', engine: spec.engine, wanted: spec.level, timing, content: null, ...read };
}

function readOnce(task: ReadTask, isPart: boolean): Promise<CheckVerdict | null> {
  // A file is shared once it has been selected from its series.
  if (isPart || !('repository' in FORMATS[task.spec.engine])) return readByLocation(task, isPart);
  return readShared(task, readRepository);
}

/** After any read has found a fault, the next night must not pass by reading another part of the repository. */
async function readRepository(task: ReadTask): Promise<CheckVerdict | null> {
  const { spec, context, reading } = task;
  const place = isRemoteLocation(spec.at) ? spec.at : context.resolve(withoutLocalScheme(spec.at));
  const address = place.replace(/\/+$/u, '');
  try {
    return await readByLocation({ ...task, address }, false);
  } finally {
    if (firstFailed(reading.levels)?.fault === 'damaged') attempt(() => forgetReads(context.dataDir, address));
  }
}

/** Returns a verdict if there is nothing to read, or null otherwise. */
async function readByLocation(task: ReadTask, isPart: boolean): Promise<CheckVerdict | null> {
  const { spec, context } = task;
  if (spec.stored !== undefined) return readNested(task, spec.stored);
  const format = FORMATS[spec.engine];
  if ('repository' in format && parseRepositoryAddress(spec.at)?.program === spec.engine)
    return format.repository.read(task);
  if (isReadAsRemote(spec.at)) return readRemote(task, format);
  if ('repository' in format) return format.repository.read(task);
  if (isS3Address(spec.at)) return readInS3(task, format);
  const found = await findRestorePoints(toSlashes(context.resolve(spec.at)), THIS_LAPTOP, spec);
  // A part has no series and cannot still be in progress.
  const [part] = isPart ? found.copies : [];
  if (part === undefined) return readLatest(task, { place: THIS_LAPTOP, found, take: takeLocalBackup }, format);
  const location = { copy: part, place: THIS_LAPTOP, take: takeLocalBackup, isPart };
  await readFile(
    task,
    { ...part, taken: takeLocalBackup(part), name: basename(part.at), others: [], location },
    format,
  );
  return null;
}

async function readNested(task: ReadTask, stored: StoredBytes): Promise<null> {
  const format = FORMATS[task.spec.engine];
  if ('repository' in format) throw new Error('A repository cannot be read from a stream.');
  const at = toSlashes(task.context.resolve(task.spec.at));
  const { size, mtimeMs } = stored;
  const name = basename(stored.name);
  const madeAt = dateBackup({ name: nameWithDate(at, name), fileMs: mtimeMs });
  const copy = { at, name, size, mtimeMs, madeAt, madeMs: madeAt.at };
  const read = stored.read.bind(stored);
  const taken: TakenFile = {
    kind: 'file',
    facts: { path: at, size },
    open: async (folder) => ({ name, size, mtimeMs, read, path: join(folder, name), listedAs: at }),
  };
  const location = { copy, place: THIS_LAPTOP, take: takeLocalBackup, isPart: true };
  await readFile(task, { ...copy, taken, others: [], location }, format);
  return null;
}

/** Rejects a request that cannot be verified, because it would pass trivially. */
function findRefusal(spec: BackupSpec): CheckVerdict | null {
  const { at, level, assert, key, engine, wal, restore } = spec;
  if ((restore?.target ?? '') !== '' && !hasWalArchive(engine, wal))
    return unknown(
      'refused',
      'The field restore.target requires a WAL archive, and this backup has none. Remove the field, or set the field wal for a base backup.',
    );
  if (level === 'asserted' && assert === undefined)
    return unknown('refused', 'The check requests the verification level "asserted" but has no queries. Add `assert`.');
  if (level === 'key-proven' && (key ?? spec.stored_data?.encrypted) === undefined)
    return unknown('refused', 'The check requests the verification level "key-proven" but has no key. Add `key`.');
  return findAddressRefusal(at, engine);
}

function findAddressRefusal(at: string, engine: BackupSpec['engine']): CheckVerdict | null {
  const problem = findAddressProblem(at);
  if (problem !== null) return unknown('refused', problem);
  if (isS3Address(at) || isReadAsRemote(at)) return null;
  const program = parseRepositoryAddress(at)?.program;
  if (program === engine) return null;
  if (program !== undefined)
    return unknown('unsupported', `Only ${program} can read ${at}. Correct the field engine or at.`);
  const scheme = /^([a-z][a-z0-9+.-]+):\/\//iu.exec(at)?.[1];
  if (scheme === undefined) return null;
  return unknown(
    'unsupported',
    `${scheme}:// addresses are not supported for backups. Copy the backup to this laptop first.`,
  );
}

/**
 * Reads a backup on an SFTP server, another rclone remote or a recovery kit's drive. Returns a verdict if there is
 * nothing to read, or null otherwise.
 */
async function readRemote(task: ReadTask, format: Format): Promise<CheckVerdict | null> {
  const { spec, context, reading } = task;
  const place = openRemote(spec.at, spec.credentials, context);
  const found = await findRestorePoints(spec.at, place, spec);
  const take = (copy: FoundRestorePoint): TakenBackup =>
    (copy.folder === undefined ? takeFile : takeFolder)(copy, spec.credentials);
  if (!('repository' in format)) return readLatest(task, { place, found, take }, format);
  const repository = found.copies.find(({ folder }) => folder !== undefined);
  if (repository === undefined)
    return backupFailed('missing', `No backup found at ${spec.at}.`, emptyBackupFacts(spec));
  if (format.repository.readsRemotes === true && isRemoteAddress(spec.at)) return format.repository.read(task);
  const taken = takeFolder(repository, spec.credentials);
  return removeAfter(createTemporaryFolder(context.scratchDir), async (folder) => {
    const { path, facts } = await taken.fetch(folder, context);
    reading.note({ ...facts, path: repository.at });
    const refusal = await format.repository.read({ ...task, spec: { ...spec, at: path } });
    return refusal && { ...refusal, evidence: { ...refusal.evidence, path: repository.at } };
  });
}

function takeFolder({ at, size }: FoundRestorePoint, credentials: string | undefined): TakenFolder {
  return {
    kind: 'folder',
    facts: { path: at, size },
    open: (context) => folderOnRemote(at, credentials, context),
    async fetch(folder, context) {
      context.progress('fetching the backup');
      const start = context.clock.uptime();
      const path = join(folder, 'fetched', posix.basename(at));
      await withFreeSpace(context, size, (guarded) => openRemote(at, credentials, guarded).copyFolder(at, path));
      return { path, proof: null, facts: { fetch_ms: Math.round(context.clock.uptime() - start) } };
    },
  };
}

function takeFile(copy: FoundRestorePoint, credentials: string | undefined): TakenFile {
  const { at, size, split } = copy;
  return {
    kind: 'file',
    facts: { path: at, size },
    async open(parent, context) {
      const folder = join(parent, 'fetched');
      mkdirSync(folder, { mode: 0o700 });
      const toStored = (file: ListedFile): StoredFile => remoteFile(file, folder, credentials);
      if (split !== undefined) return joinPieces(split, split.pieces.map(toStored), folder);
      await fetchCompanions(at, folder, openRemote(at, credentials, context));
      return toStored(copy);
    },
  };
}

function remoteFile(file: ListedFile, folder: string, credentials: string | undefined): StoredFile {
  const name = posix.basename(file.at);
  let passes = 0;
  return {
    name,
    size: file.size,
    mtimeMs: file.mtimeMs,
    path: join(folder, name),
    isRemote: true,
    read(context) {
      passes += 1;
      return openRemote(file.at, credentials, context).read(file, passes > 1);
    },
  };
}

/** Downloads the file's checksums and journal. */
async function fetchCompanions(at: string, folder: string, place: RemoteFiles): Promise<void> {
  const name = posix.basename(at);
  const belongs = (other: string): boolean =>
    isCompanionFile(other) && (other.startsWith(name.replace(/\.[^.]*$/u, '')) || /SUMS|\.sha\d+/u.test(other));
  const others = (await place.neighbours(at)).map((other) => posix.basename(other));
  const companions = others.filter((other) => other !== name && belongs(other));
  if (companions.length > 0) await place.copyFolder(posix.dirname(at), folder, companions);
}
