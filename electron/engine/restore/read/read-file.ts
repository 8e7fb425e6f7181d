/** Reads a backup that is one file or folder: fetch, verify checksums, decrypt, unpack, inspect, restore. */
import { type Caveats, joinCaveats } from '../../backups/core/caveats.ts';
import { createTemporaryFolder, removeAfter } from '../../base/tool/temporary-folder.ts';
import { unpackCompanions } from '../../detection/restore-points/companion-files.ts';
import { detectOtherContent } from '../../detection/restore-points/detect-other-content.ts';
import { timeFacts } from '../../backups/core/age.ts';
import { faultEmpty, faultNotVerified, prefixFault } from '../../backups/core/fault.ts';
import {
  isEvidence,
  levelFailed,
  levelVerified,
  type LevelResult,
  levelUnverified,
} from '../../backups/core/levels.ts';
import { InconclusiveError } from '../../backups/core/outcome.ts';
import type { ReadTask } from '../../backups/core/reading.ts';
import { RestoreFailed } from '../../backups/core/restored.ts';
import { withFreeSpace } from '../../backups/core/with-free-space.ts';
import type { BackupInspection, BackupReader } from '../../backups/formats/format.ts';
import { intactByCompression, readOrDescribeFault, withUnpackedFile } from '../../backups/layers/read-compressed.ts';
import { type BackupTime, dateBackup } from '../../backups/names/made-at.ts';
import { shouldStream, useStreamed, withStreamedFiles } from '../../backups/streamed/read-streamed.ts';
import { judgeFolderSums } from './folder-sums.ts';
import { lfsStoreBeside, withChain } from './read-chain.ts';
import { recordDatabaseRoom } from './record-database-room.ts';
import type { CopyLocation, FetchedFolder, TakenBackup } from './taken-backup.ts';
import { findSharedCount, isLoadDeferred, readShared, shareCount, withSharedDump } from './read-shared.ts';
import { type BackupInput, folderOfInput, pathOfInput } from '../../backups/core/backup-input.ts';
import type { StoredFile } from '../../backups/sources/stored-file.ts';
import type { VerifiedStream } from './verified-stream.ts';
import { withVerifiedStream } from './with-verified-stream.ts';
import {
  countDump,
  type DumpTask,
  findLoadObstacle,
  type LoadObstacle,
  readIntoTarget,
  useCountedDump,
} from './read-dump.ts';
import { readerOfStoredFolder } from './read-stored-folder.ts';
import { isCountedExactly } from '../../backups/core/dump-summary.ts';
import type { BackupContext } from '../../backups/core/context.ts';

export interface FoundBackup {
  taken: TakenBackup;
  name: string;
  size: number;
  mtimeMs: number;
  /** Derived from the name or modification time. A time stated in the backup itself overrides it. */
  madeAt: BackupTime;
  /** Creation times of the other backups in the series. */
  others: number[];
  location: CopyLocation;
}

export interface Dating {
  madeAt: BackupTime;
  /**
   * True if the backup's own timestamp is earlier than the next backup in the series. In that case it is not restored.
   */
  isOlderThanNext: boolean;
}

interface FileTask extends ReadTask {
  reader: BackupReader<BackupInput>;
  found: FoundBackup;
  next: BackupTime | null;
  dating: Dating;
}

interface LocalTask extends FileTask {
  /** Only a sequential reader is given a stream. */
  input: BackupInput;
  /** What is verified on the way. Nothing that was read may be used before `settle`. */
  sources: readonly Pick<VerifiedStream, 'verify' | 'adopt' | 'facts' | 'waitedMs'>[];
  /** Returns the result of a checksum or authenticated encryption that covers every byte, once it is known. */
  outside: () => LevelResult | null;
  ofChain?: Caveats;
}

/** @param next creation time of the next older backup in the series */
export async function readFile(
  given: ReadTask,
  found: FoundBackup,
  reader: BackupReader,
  next: BackupTime | null = null,
): Promise<Dating> {
  const { reading } = given;
  const context = { ...given.context, lfsStore: given.context.lfsStore ?? lfsStoreBeside(found.location) };
  const task = { ...given, context, reader, found, next, dating: { madeAt: found.madeAt, isOlderThanNext: false } };
  reading.label = found.name;
  reading.note(found.taken.facts);
  noteTime(task, found.madeAt);
  if (found.size === 0) {
    reading.fail('seen', 'size', faultEmpty('the backup is empty (0 bytes)'));
    return task.dating;
  }
  reading.set('seen', levelVerified('size and time', `${found.size} bytes`));
  const read = async (shared: ReadTask): Promise<null> => {
    // A shared read has its own facts, and needs the size for its restore rate.
    shared.reading.note({ size: reading.facts.size ?? found.size });
    await fetchAndRead({ ...task, ...shared });
    return null;
  };
  await readShared(task, read, found.location);
  return task.dating;
}

async function fetchAndRead(task: FileTask): Promise<void> {
  const { spec, context, reading, found } = task;
  const { taken } = found;
  const read = async (folder: string): Promise<void> => {
    if (taken.kind === 'file')
      return withSharedDump(task, found.location, await taken.open(folder, context), (file) => readStored(task, file));
    const fetch = (own: BackupContext) => taken.fetch(folder, own);
    const stored = spec.engine === 'folder' ? await taken.open?.(context) : undefined;
    if (stored === undefined) return readFolder(task, await fetch(context));
    const reader = readerOfStoredFolder(spec, stored, fetch);
    return readFolder({ ...task, reader, isCostlyToRead: true }, { path: folder, proof: null });
  };
  if (taken.isInPlace === true) await read('');
  else if (reading.wants('listed') || (spec.sha256 ?? spec.sums) !== undefined)
    await removeAfter(createTemporaryFolder(context.scratchDir), read);
}

function noteTime({ context, reading, found, dating }: FileTask, madeAt: BackupTime): void {
  dating.madeAt = madeAt;
  reading.timing = { ...madeAt, copies: [madeAt.at, ...found.others] };
  reading.note({ ...timeFacts(madeAt.at, context.clock.now()), dated_by: madeAt.by });
}

async function readFolder(task: FileTask, fetched: FetchedFolder): Promise<void> {
  const { spec, context, reading } = task;
  reading.note(fetched.facts);
  const sums = await judgeFolderSums(spec, fetched.path, context);
  const failed = [sums, fetched.proof].find((result) => result?.ok === false);
  if (failed != null) return reading.fail('intact', failed.by, failed);
  if (spec.cipher !== undefined)
    throw new InconclusiveError(
      'refused',
      'The check sets `cipher`, but this backup is a folder. Only single files can be encrypted, so archive the folder first.',
    );
  if (!reading.wants('listed')) return;
  reading.begin('listed');
  const proof = sums ?? fetched.proof;
  const outside = proof != null && isEvidence(proof) ? proof : null;
  await unpack({ ...task, input: fetched.path, sources: [], outside: () => outside });
}

function readStored(task: FileTask, file: StoredFile): Promise<void> {
  const { spec, context, reader, reading } = task;
  if (!reading.wants('listed')) return withVerifiedStream(task, file, undefined, async () => {});
  const hasOwnPassword = spec.cipher?.answer === undefined && reader.tryPassword !== undefined;
  return withVerifiedStream(task, file, hasOwnPassword ? undefined : spec.cipher, async (verified) => {
    reading.begin('listed');
    const own = { ...task, isCostlyToRead: verified.localPath === undefined };
    // An extraction by the format's own program takes several passes.
    const isExtracted = reader.stream !== undefined && reading.wants('restored') && !shouldStream(own);
    const input = reader.isSequential === true && !isExtracted ? verified : await verified.onDisk(context);
    reading.note(verified.facts);
    await unpack({ ...own, input, sources: [verified], outside: () => verified.proof });
  });
}

async function addWal(task: LocalTask): Promise<void> {
  const warning =
    task.spec.wal === undefined
      ? undefined
      : await task.reader.readWithWal?.(task, await pathOfInput(task.input, task.context));
  if (warning !== null) await inspectAndSettle({ ...task, ofChain: joinCaveats([task.ofChain ?? {}, { warning }]) });
}

/** Readers that need to seek get a decompressed file. All others decompress on the fly. */
async function unpack(task: LocalTask): Promise<void> {
  const { reader, input, context, reading } = task;
  if (reader.needsPlainFile !== true) return addChain(task);
  const path = await pathOfInput(input, context);
  const fault = await readOrDescribeFault(
    () =>
      withUnpackedFile(
        path,
        context,
        async (plain) => {
          await unpackCompanions(path, plain, reader.beside ?? [], context);
          const proof = plain.checksummed ? intactByCompression(plain, '') : null;
          await addChain({ ...task, input: plain.path, outside: () => task.outside() ?? proof });
          return null;
        },
        { keepsArchive: reader.isArchiveLayer === true },
      ),
    context.signal,
    'backup',
  );
  if (fault !== null) reading.fail('listed', 'full read', fault);
}

/** An incremental backup is read together with the earlier backups that it depends on. */
function addChain(task: LocalTask): Promise<void> {
  return withChain(task, task.found.location, (chain) => {
    if (chain === null) return addWal(task);
    const { reader = task.reader, path: input = task.input, streams } = chain;
    const hasFolders = chain.dependsOn.some(({ folder }) => folder !== undefined);
    const outside = () => (!hasFolders && streams.every(({ proof }) => proof?.ok === true) ? task.outside() : null);
    const sources = [...task.sources, ...streams];
    return addWal({ ...task, reader, input, sources, outside, ofChain: chain });
  });
}

async function inspectAndSettle(task: LocalTask): Promise<void> {
  const use: ReadTask['use'] = async (copy) => {
    await settle(task);
    await task.use(copy);
  };
  const shared = findSharedCount(task, task.found.location);
  if (shared === undefined) await inspect({ ...task, use });
  else {
    task.sources[0]?.adopt(shared);
    await useCountedDump(asDumpTask({ ...task, use }), shared);
  }
  if (task.reading.holds('listed')) await settle(task);
}

/** Reads what the reader has left unread. After a preview, the external checksum is only known now. */
async function settle({ reading, sources, outside }: LocalTask): Promise<void> {
  for (const source of sources) await source.verify();
  reading.note(sources[0]?.facts);
  const proof = outside();
  const { intact } = reading.levels;
  if (proof !== null && intact?.ok !== false) reading.levels.intact = { ...proof, ms: intact?.ms ?? 0 };
}

/** The time spent waiting for the store is reported as `fetch_ms`, not as restore time. */
const waitedMs = ({ sources }: LocalTask): number => sources[0]?.waitedMs ?? 0;

/** A preview saves one pass, but only a successful restore confirms it. Otherwise the backup is inspected in full. */
async function inspect(task: LocalTask): Promise<void> {
  const { reader, input, context, reading } = task;
  if (shouldStream(task) && (await stream(task))) return;
  if (reading.wants('restored') && (await readIntoTarget(asDumpTask(task)))) return;
  if (isLoadDeferred(task) && (await readWithoutLoading(task, 'rehearsal'))) return;
  const preview = reading.wants('restored') ? await reader.preview?.(input, context) : null;
  const [attempt] = await Promise.allSettled([readInspected(task, preview ?? (await inspectInFull(task)))]);
  if (attempt.status === 'rejected' && (await readWithoutLoading(task, findLoadObstacle(task, attempt.reason)))) return;
  const { restored } = reading.levels;
  if (preview != null && (restored === undefined || restored.ok === false)) {
    context.signal.throwIfAborted();
    const inspection = await inspectInFull(task);
    if (inspection.listed.ok === false) reading.withdraw('listed');
    if (!noteInspection(task, inspection)) return;
  }
  if (attempt.status === 'rejected') throw attempt.reason;
}

/** Returns false if the load has failed for another reason, or the format cannot be counted without a server. */
async function readWithoutLoading(task: LocalTask, obstacle: LoadObstacle | null): Promise<boolean> {
  if (obstacle === null) return false;
  const counted = await countDump(asDumpTask(task), obstacle);
  if (counted == null) return counted === null;
  // This laptop can load the dump, which gives the exact counts.
  if (obstacle === 'rehearsal' && !isCountedExactly(counted.dump)) return false;
  const [source] = task.sources;
  await source?.verify();
  shareCount(task, task.found.location, { ...counted, facts: source?.facts ?? {}, proof: task.outside() });
  await useCountedDump(asDumpTask(task), counted);
  return true;
}

function asDumpTask(task: LocalTask): DumpTask {
  const { name, mtimeMs: fileMs } = task.found;
  return {
    ...task,
    note: async (inspection) => noteInspection(task, await nameOtherContent(task, inspection)),
    date({ madeAt: stated }) {
      const time = stated && dateBackup({ name, fileMs, stated });
      return time?.source === 'content' ? time.at : null;
    },
  };
}

async function readInspected(task: LocalTask, inspection: BackupInspection): Promise<void> {
  const { input, context, reading, found } = task;
  if (!noteInspection(task, inspection)) return;
  if (!reading.wants('restored')) return task.use({ input, restored: null });
  const bytes = inspection.restoredSize ?? found.size;
  const needed = Math.max(found.size, bytes);
  if (!shouldStream(task) && shouldStream(task, needed) && (await stream(task))) return;
  try {
    await withFreeSpace(context, needed, (guarded) => restore({ ...task, context: guarded }, bytes, inspection));
  } catch (thrown) {
    // A dump can still be loaded into its target if this laptop lacks a server or the space for a test restore.
    const isUsable = task.sendDump !== undefined && reading.levels.restored === undefined;
    if (isUsable && !context.signal.aborted) await task.use({ input, restored: null });
    throw thrown;
  }
}

/** Returns false if streaming was not possible and the backup must be restored instead. */
async function stream(task: LocalTask): Promise<boolean> {
  const pass = task.reader.stream?.(task.input);
  if (pass === undefined) return false;
  const waitedBefore = waitedMs(task);
  return withStreamedFiles(pass, task, async (files, inspection) => {
    if (!noteInspection(task, await nameOtherContent(task, inspection))) return;
    await settle(task);
    await useStreamed(task, files, 'streaming read', waitedMs(task) - waitedBefore);
  });
}

/**
 * An external checksum covers every byte, so it takes precedence over the format's own.
 * @returns whether to continue
 */
function noteInspection(task: LocalTask, inspection: BackupInspection): boolean {
  const { reading, found, next, dating } = task;
  const outside = task.outside();
  const { listed, intact, dumpedFrom, madeAt: stated } = inspection;
  reading.note(inspection.facts);
  if (dumpedFrom !== undefined) reading.note({ dumped_from: `${dumpedFrom.name} ${dumpedFrom.series ?? ''}`.trim() });
  if (stated !== undefined) noteTime(task, dateBackup({ name: found.name, fileMs: found.mtimeMs, stated }));
  dating.isOlderThanNext = next !== null && dating.madeAt.atLatest < next.at;
  if (!reading.set('listed', { ...listed, ...joinCaveats([listed, task.ofChain ?? {}]) })) return false;
  if (intact?.ok === false) return reading.set('intact', intact);
  if (reading.wants('intact') || outside !== null)
    reading.set(
      'intact',
      outside ?? intact ?? levelFailed('format check', faultNotVerified('the content could not be verified')),
    );
  return !reading.isBroken && !dating.isOlderThanNext;
}

async function inspectInFull(task: LocalTask): Promise<BackupInspection> {
  return nameOtherContent(task, await task.reader.inspect(task.input, task.context));
}

/** If the file is not in the expected format, reports what it actually contains. */
async function nameOtherContent(
  { spec, reader, input, context }: LocalTask,
  inspection: BackupInspection,
): Promise<BackupInspection> {
  if (inspection.listed.ok === true || reader.isArchiveLayer === true || folderOfInput(input) !== null)
    return inspection;
  const other = await detectOtherContent(input, spec.engine, context);
  return other === null ? inspection : { ...inspection, listed: levelFailed('file header', other) };
}

async function restore(task: LocalTask, bytes: number, { dumpedFrom }: BackupInspection): Promise<void> {
  const { spec, reader, input, context, reading } = task;
  reading.begin('restored');
  const start = context.clock.uptime() - waitedMs(task);
  const restored = await reader
    .restore(input, context, { database: spec.database, dumpedFrom })
    .catch((thrown: unknown) => {
      if (thrown instanceof RestoreFailed) return thrown;
      throw thrown;
    });
  if (restored instanceof RestoreFailed)
    return reading.fail('restored', 'restore', prefixFault('the restore failed', restored));
  try {
    const { unproven, detail, warning, loss } = restored;
    await settle(task);
    reading.noteServer(restored);
    if (unproven === undefined) {
      delete reading.facts.judged;
      reading.noteRestoreRate(start + waitedMs(task), bytes);
      await recordDatabaseRoom(task, restored, bytes);
      reading.set('restored', { ...levelVerified('restore', detail), warning, loss });
    } else reading.set('restored', { ...levelUnverified('restore', detail), loss });
    if (restored.inspection === undefined || noteInspection(task, restored.inspection))
      await task.use({ input, restored });
  } finally {
    await restored.stop();
  }
}
