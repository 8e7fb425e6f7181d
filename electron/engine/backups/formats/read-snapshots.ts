/**
 * Common logic for file backup repositories: lists the snapshots, checks the repository and restores the latest
 * snapshot.
 */
import { basename } from 'node:path';
import { formatBytes, toSentence } from '../../../contract/wording.ts';
import { timeFacts } from '../core/age.ts';
import type { Caveats } from '../core/caveats.ts';
import type { BackupContext } from '../core/context.ts';
import type { RepositoryRestorePoint, RepositoryListing } from './format.ts';
import { restoreIntoFolder } from '../contents/restore-into-folder.ts';
import { backupFailed, FaultError, faultEmpty, type FoundFault } from '../core/fault.ts';
import { isS3Address } from '../sources/s3/s3-address.ts';
import { levelVerified, VERIFICATION_LEVELS } from '../core/levels.ts';
import {
  isStreamedRestore,
  isDataRestore,
  shouldStream,
  withStreamedFiles,
  useStreamed,
} from '../streamed/read-streamed.ts';
import type { FilePass } from '../core/file-pass.ts';
import { withFreeSpace } from '../core/with-free-space.ts';
import { isRoot, ownersOnDisk } from '../streamed/file-owners.ts';
import { InconclusiveError, type CheckVerdict } from '../core/outcome.ts';
import type { BackupSpec } from '../core/spec.ts';
import { type ReadTask, exactTiming } from '../core/reading.ts';
import { type SelectedSeries, selectSeries } from './select-series.ts';
import { type SelectableSnapshot, streamSelection } from './stream-selection.ts';
import { chooseReadMode, readInRotation, type RotatedSnapshot } from './read-in-rotation.ts';
import { useFetched } from './use-fetched.ts';
import type { RepositorySource } from '../core/repository-source.ts';
import { withoutLocalScheme } from '../../../contract/repository-address.ts';

/** Each method throws FaultError if the backup is at fault, or InconclusiveError for a local problem. */
export interface SnapshotReader {
  program: string;
  /** The tool's term for a snapshot, such as "archive". */
  noun: string;
  /** Describes what `check` verifies, or what the restore verifies if there is no `check`. */
  intact: string;
  /** Set if `list` tells which host wrote each snapshot. */
  hosts?: BackupContext['hosts'];
  /** If two snapshots have the same time, the later one in the list counts as newer. */
  list(): Promise<RepositoryRestorePoint[]>;
  /** Returns the size of a snapshot that this process has opened before. */
  knownSize?(snapshot: RepositoryRestorePoint): number | undefined;
  /** Returns about that size if the snapshot records it and would take long to open, or else null. */
  recordedSize?(snapshot: RepositoryRestorePoint): Promise<number | null>;
  open(snapshot: RepositoryRestorePoint): Promise<OpenedSnapshot>;
  check?(): Promise<void>;
  /** Returns the size of the whole repository. */
  measure?(): number;
}

export type SnapshotWork<T> = (spec: BackupSpec, reader: SnapshotReader) => Promise<T>;

export interface OpenedSnapshot extends Pick<Caveats, 'loss'> {
  /** Minimum number of bytes that a restore writes. */
  size: number;
  /** Set if the tool can stream files without extracting them. Without `check`, it must verify them. */
  pass?: FilePass;
  /** Set if the tool can stream selected files, and authenticates what it outputs. */
  selectable?: SelectableSnapshot;
  /** Set if the tool can also tell which files have changed. */
  rotated?: RotatedSnapshot;
  /** Set if a target can run the tool itself. */
  forTarget?: () => RepositorySource;
  restore(target: string, context: BackupContext): Promise<void>;
}

/**
 * Returns the absolute path of the repository. Throws InconclusiveError if the check has unsupported options.
 * @param title For example, "Borg repository".
 */
export function localRepositoryPath(spec: BackupSpec, title: string, context: BackupContext): string {
  if (spec.sums !== undefined || spec.sha256 !== undefined)
    throw new InconclusiveError(
      'refused',
      `A ${title} has its own checksums. Remove \`sums\` and \`sha256\` from the check.`,
    );
  if (isS3Address(spec.at))
    throw new InconclusiveError(
      'unsupported',
      `Blackstart cannot read a ${title} from an object store. Copy it to this laptop first.`,
    );
  return context.resolve(withoutLocalScheme(spec.at));
}

/** Returns the snapshots, latest first. `stanza` selects a backup series, and `restore.set` a single snapshot. */
async function chooseSnapshots(
  spec: BackupSpec,
  reader: SnapshotReader,
): Promise<SelectedSeries<RepositoryRestorePoint>> {
  const { copies, hostNote } = selectSeries(await reader.list(), spec, reader);
  const wanted = copies.filter(({ name }) => spec.restore?.set === undefined || name === spec.restore.set);
  return { copies: wanted.toSorted((a, b) => a.madeMs - b.madeMs).reverse(), hostNote };
}

export async function listSnapshots(
  spec: BackupSpec,
  reader: SnapshotReader,
): Promise<RepositoryListing | CheckVerdict> {
  try {
    const { copies, hostNote } = await chooseSnapshots(spec, reader);
    const [newest, ...older] = copies;
    if (newest === undefined) return { copies, hostNote };
    const size = reader.knownSize?.(newest) ?? (await reader.recordedSize?.(newest));
    if (size != null) return { copies: [{ ...newest, size }, ...older], hostNote };
    const opened = await reader.open(newest).catch((thrown: unknown) => {
      // A broken snapshot is still listed. Its restore test reports the fault.
      if (thrown instanceof FaultError && thrown.fault !== 'wrong-key') return newest;
      throw thrown;
    });
    return { copies: [{ ...newest, size: opened.size }, ...older], hostNote };
  } catch (thrown) {
    if (!(thrown instanceof FaultError)) throw thrown;
    return notListable(spec, thrown);
  }
}

export const notListable = ({ at }: BackupSpec, { fault, detail }: FoundFault): CheckVerdict =>
  backupFailed(fault, `The repository ${basename(at)}: ${toSentence(detail)}`, {});

export async function readSnapshots(task: ReadTask, reader: SnapshotReader): Promise<null> {
  const { spec, context, reading } = task;
  reading.label = `The repository ${basename(spec.at)}`;
  reading.facts.path ??= spec.at;
  reading.set('seen', levelVerified('its files', 'repository found'));
  try {
    reading.begin('listed');
    context.progress('opening the repository');
    const { copies } = await chooseSnapshots(spec, reader);
    await readLatest(task, reader, copies);
  } catch (thrown) {
    if (!(thrown instanceof FaultError)) throw thrown;
    reading.fail(VERIFICATION_LEVELS.find((level) => !reading.holds(level)) ?? 'restored', reader.program, thrown);
  }
  return null;
}

async function readLatest(
  task: ReadTask,
  reader: SnapshotReader,
  snapshots: readonly RepositoryRestorePoint[],
): Promise<void> {
  const { spec, context, reading } = task;
  const [newest] = snapshots;
  if (newest === undefined)
    throw new FaultError(
      `the repository contains no ${reader.noun}${spec.stanza === undefined ? '' : ` for ${spec.stanza}`}`,
      'empty',
    );
  reading.label = `The ${reader.noun} ${newest.name}`;
  reading.timing = exactTiming(
    newest.madeMs,
    snapshots.map(({ madeMs }) => madeMs),
  );
  reading.note({
    snapshot: newest.name,
    snapshots: snapshots.length,
    ...timeFacts(newest.madeMs, context.clock.now()),
  });
  const { size, loss, ...opened } = await reader.open(newest);
  reading.note({ size });
  if (size === 0) return reading.fail('listed', reader.program, faultEmpty('the backup is empty (0 bytes)'));
  const listed = levelVerified(reader.program, `${reader.noun} ${newest.name}, ${formatBytes(size)}`);
  reading.set('listed', { ...listed, loss });
  if (!reading.wants('intact')) return;
  if (await useFetched(task, opened.forTarget)) return;
  const skipsCheck = opened.selectable !== undefined && isDataRestore(task);
  const intact = levelVerified(reader.program, skipsCheck ? 'all data is authenticated as it is read' : reader.intact);
  const selectable = isStreamedRestore(task) ? opened.selectable : undefined;
  if (selectable !== undefined && (await streamSelection(task, selectable, reader.program))) return;
  const { rotated } = opened;
  const ofRepository = async (): Promise<number> => reader.measure?.() ?? size;
  const mode =
    rotated && (await chooseReadMode(task, { ofRepository, countEntries: async () => rotated.entries.length }));
  if (rotated && mode && (await readInRotation(task, rotated, mode))) return;
  if (reader.check !== undefined && !skipsCheck) {
    reading.begin('intact');
    context.progress('verifying the repository');
    if (context.reads?.intact.has(spec.at) !== true) await reader.check();
    context.reads?.intact.add(spec.at);
    reading.set('intact', intact);
    if (!reading.wants('restored')) return;
  }
  reading.begin('restored');
  if (opened.pass !== undefined && selectable === undefined && shouldStream(task, size)) {
    const isRead = await withStreamedFiles(opened.pass, task, (files) => {
      if (!reading.holds('intact')) reading.set('intact', intact);
      return useStreamed(task, files, reader.program);
    });
    if (isRead) return;
  }
  await withFreeSpace(context, size, async (guarded) => {
    const start = context.clock.uptime();
    const restored = await restoreIntoFolder(
      guarded,
      (target) => opened.restore(target, guarded),
      async (target) => (isRoot() ? ownersOnDisk(target) : new Map()),
    );
    try {
      reading.noteRestoreRate(start, size);
      reading.set('restored', levelVerified(reader.program, restored.detail));
      if (!reading.holds('intact')) reading.set('intact', intact);
      await task.use({ input: null, restored });
    } finally {
      await restored.stop();
    }
  });
}
