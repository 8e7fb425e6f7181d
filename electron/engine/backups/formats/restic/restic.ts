/** The `restic` format: a local, S3 or remote repository. Reading, checking and restoring are delegated to restic. */
import { basename, isAbsolute, dirname, join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { hash } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { formatBytes } from '../../../../contract/wording.ts';
import { levelVerified, type LevelResult } from '../../core/levels.ts';
import { RecentResult } from '../recent-result.ts';
import {
  isStreamedRestore,
  isDataRestore,
  useStreamed,
  shouldStream,
  withStreamedFiles,
} from '../../streamed/read-streamed.ts';
import { notListable } from '../read-snapshots.ts';
import { withFreeSpace } from '../../core/with-free-space.ts';
import { FaultError, faultEmpty } from '../../core/fault.ts';
import type { RepositoryFormat, RepositoryListing, RepositoryRestorePoint } from '../format.ts';
import { FILES } from '../../contents/content.ts';
import { isFile, isFolder, tryReadText } from '../../../base/files/file-access.ts';
import type { FilePass } from '../../core/file-pass.ts';
import { EVERY_PATH } from '../../core/restore-scope.ts';
import type { RestoredFiles } from '../../core/restored-files.ts';
import type { CheckVerdict } from '../../core/outcome.ts';
import { type ReadTask, exactTiming } from '../../core/reading.ts';
import { streamSelection } from '../stream-selection.ts';
import { chooseReadMode, PARTS, readInRotation, type RotatedSnapshot, sizeOfFolder } from '../read-in-rotation.ts';
import { useFetched } from '../use-fetched.ts';
import { sourceForTarget } from './target-source.ts';
import { resticRestore } from './restic-commands.ts';
import { type Repository, type RepositoryTask, withRestic } from './repository.ts';
import { askStats, factsOfSnapshot, fetchSnapshots, type Snapshot, isTaggedAsRepaired } from './snapshots.ts';
import { extractSnapshot } from './extract-snapshot.ts';
import { listNodes } from './list-nodes.ts';
import { openSelectable } from './selected-pass.ts';
import type { ListedEntry } from '../plan-extraction.ts';
import type { ReadonlyList } from '../../core/packed-list.ts';
import { isRemoteLocation } from '../../../../contract/repository-address.ts';
import { attempt } from '../../../base/platform/attempt.ts';

const listings = new RecentResult<Awaited<ReturnType<typeof listNodes>>>();

const UNREADABLE =
  'The repository has a restic snapshot that cannot be read, and that may be a later one. Run `restic check` on it.';

export const restic: RepositoryFormat = {
  title: () => 'restic snapshot',
  marks: {
    folder: /\/keys\/[0-9a-f]{64}$/u,
    likeness(names) {
      if (names.some((name) => /^(?:snapshots|index|data\/\w\w)\/[0-9a-f]{64}$/u.test(name))) return 'sure';
      return names.includes('config') ? 'doubtful' : 'chance';
    },
  },
  content: FILES,
  stockCommands: ({ input, evidence, ...places }) => {
    const keyFile = evidence.no_password === true ? null : (places.keyFile ?? 'PASSPHRASE_FILE');
    return [{ run: resticRestore({ ...places, at: input.file, keyFile }) }];
  },
  repository: {
    title: 'restic repository',
    isAlwaysEncrypted: true,
    readsRemotes: true,
    marksIn: (path) =>
      isFolder(`${path}/keys`) && isFolder(`${path}/data`) && isFile(`${path}/config`) ? [`${path}/keys`] : [],
    copies: (spec, context) => withRestic(spec, context, listRepository),
    read: (task) =>
      withRestic(task.spec, task.context, (repository) => readRepository({ ...task, ...repository }), {
        // `restic dump` cannot leave out a corrupt file.
        needsCache: task.corruptFiles?.areExpected === true,
      }),
  },
};

async function listRepository(repository: Repository): Promise<RepositoryListing | CheckVerdict> {
  const listed = await fetchSnapshots(repository);
  if ('ok' in listed) return notListable(repository.spec, listed);
  const [latest] = listed.copies;
  if (latest?.size === 0) latest.size = await findSnapshotSize(repository, latest);
  return listed;
}

async function readRepository(task: RepositoryTask): Promise<null> {
  const { spec, reading } = task;
  reading.label = `The restic repository ${basename(spec.at)}`;
  reading.note(task.facts);
  reading.set('seen', levelVerified('config', 'repository found'));
  reading.begin('listed');
  const [listed] = await Promise.all([fetchSnapshots(task), task.watch.noteIndex(task.context)]);
  const series = spec.stanza === undefined ? '' : ` for ${spec.stanza}`;
  if (!('ok' in listed) && listed.hasUnreadable && task.isRestore === true) reading.seriesWarnings.push(UNREADABLE);
  if ('ok' in listed) reading.set('listed', listed);
  else if (listed.copies[0] === undefined)
    reading.fail('listed', 'restic snapshots', faultEmpty(`the repository contains no snapshots${series}`));
  else await readLatest(task, listed.copies[0], listed.copies);
  return null;
}

type ListedSnapshot = Snapshot & RepositoryRestorePoint;

const nodesOf = (task: RepositoryTask, { id }: Snapshot): ReturnType<typeof listNodes> =>
  listings.of(`${task.spec.at} ${id}`, () => listNodes(task, id));

async function readLatest(task: RepositoryTask, newest: ListedSnapshot, snapshots: readonly Snapshot[]): Promise<void> {
  const { reading } = task;
  try {
    const loss = await findRepairLoss(newest, () => nodesOf(task, newest));
    const note = (size: number): void => noteSnapshot(task, { newest, snapshots, loss }, size);
    if (isDataRestore(task)) return await readForRestore(task, newest, note);
    if (await readIfLarge(task, newest, note)) return;
    const unlisted = await readSnapshot(task, newest, note);
    if (unlisted !== null) reading.set('listed', unlisted);
  } catch (thrown) {
    if (!(thrown instanceof FaultError)) throw thrown;
    reading.fail(reading.holds('listed') ? 'restored' : 'listed', 'restic', thrown);
  }
}

/** Records the snapshot once its size is known. */
type NoteSize = (size: number) => void;

function noteSnapshot(
  { context, reading }: ReadTask,
  { newest, snapshots, loss }: { newest: Snapshot; snapshots: readonly Snapshot[]; loss: string | undefined },
  size: number,
): void {
  reading.label = `The restic snapshot ${newest.id.slice(0, 8)}`;
  reading.timing = exactTiming(
    Date.parse(newest.time),
    snapshots.map(({ time }) => Date.parse(time)),
  );
  reading.note(factsOfSnapshot(newest, snapshots, size, context.clock.now()));
  const detail = `restic snapshot ${newest.id.slice(0, 8)} from ${newest.hostname}, ${formatBytes(size)}`;
  if (size === 0) reading.fail('listed', 'restic stats', faultEmpty('the restic snapshot is empty (0 bytes)'));
  else reading.set('listed', { ...levelVerified('restic snapshots', detail), loss });
}

/** restic authenticates what it outputs, so a restore does not check the repository. */
async function readForRestore(task: RepositoryTask, newest: Snapshot, note: NoteSize): Promise<void> {
  const { context, reading } = task;
  const nodes = await nodesOf(task, newest);
  const bytes = nodes.reduce((sum, { size }) => sum + size, 0);
  note(bytes);
  if (reading.isBroken) return;
  if (await useFetched(task, () => sourceForTarget(task, newest.id, nodes))) return;
  const isStreamed = isStreamedRestore(task);
  if (isStreamed && (await streamSelection(task, openSelectable(task, newest, nodes), readerOf(task)))) return;
  reading.set('intact', levelVerified('restic restore', 'all data is authenticated as it is read'));
  await withFreeSpace(context, bytes, (guarded) => extractSnapshot({ ...task, context: guarded }, newest, bytes));
}

/** Returns false if the snapshot must be read in the usual way. */
async function readIfLarge(task: RepositoryTask, newest: ListedSnapshot, note: NoteSize): Promise<boolean> {
  const { location, context, reading } = task;
  // The usual test reports a snapshot that cannot be counted.
  const count = async (what: 'total_size' | 'total_file_count'): Promise<number> => {
    const stats = await askStats(task, newest);
    return 'ok' in stats ? 0 : stats[what];
  };
  // Only a listing of all packs gives the size of a remote repository, so the snapshot's size decides.
  const isLocal = isAbsolute(location.repository);
  const size = {
    ofRepository: async () => (isLocal ? sizeOfFolder(location.repository) : newest.size || count('total_size')),
    countEntries: () => count('total_file_count'),
  };
  const mode = await chooseReadMode(task, size, task.cache !== null);
  if (mode === null) return false;
  const nodes = await nodesOf(task, newest);
  note(nodes.reduce((sum, { size }) => sum + size, 0));
  if (reading.isBroken) return true;
  const snapshot: RotatedSnapshot = {
    pass: openSelectable(task, newest, nodes).pass,
    entries: nodes,
    point: newest,
    program: 'restic',
    // The config has the repository's random id, and is encrypted.
    readSecret: () => buffer(task.print(context, 'cat', 'config')),
    checkParts: (parts) => checkParts(task, parts),
    checksAllData: true,
    readsWholeFolders: task.cache === null,
  };
  return readInRotation(task, snapshot, mode);
}

/** Each call also finds missing packs, and blobs that the index lacks. */
async function checkParts({ call, explain, context }: Repository, parts: readonly number[]): Promise<void> {
  const subsets =
    parts.length === PARTS ? ['--read-data'] : parts.map((part) => `--read-data-subset=${part + 1}/${PARTS}`);
  for (const options of subsets.length === 0 ? [[]] : subsets.map((subset) => [subset])) {
    const outcome = await call(context, 'check', ...options);
    if (outcome.ok) continue;
    const { detail, fault } = await explain(outcome);
    throw new FaultError(detail, fault);
  }
}

/**
 * A streamed test checks the packs while it reads the files, and derives the size from them. Returns the failure if the
 * snapshot cannot be listed.
 */
async function readSnapshot(repository: RepositoryTask, newest: Snapshot, note: NoteSize): Promise<LevelResult | null> {
  const { context, reading } = repository;
  let checking: Promise<LevelResult> | null = null;
  const isIntact = async (size: number): Promise<boolean> => {
    note(size);
    return !reading.isBroken && reading.wants('intact') && reading.set('intact', await (checking ?? check(repository)));
  };
  try {
    if (context.streamsFiles === true && shouldStream(repository)) {
      checking = check(repository);
      checking.catch(() => {}); // Awaited below.
      const sizeOf = ({ list }: RestoredFiles): number => list.reduce((sum, { size }) => sum + size, 0);
      if (await stream(repository, newest, (files) => isIntact(sizeOf(files)))) return null;
    }
    const stats = await askStats(repository, newest);
    if ('ok' in stats) return stats;
    if (!(await isIntact(stats.total_size)) || !reading.wants('restored')) return null;
    const bytes = stats.total_size;
    const isStreamed = checking === null && shouldStream(repository, bytes);
    if (isStreamed && (await stream(repository, newest, async () => true))) return null;
    await withFreeSpace(context, bytes, (guarded) =>
      extractSnapshot({ ...repository, context: guarded }, newest, bytes),
    );
    return null;
  } finally {
    await Promise.allSettled([checking]);
  }
}

function passOverAll(task: RepositoryTask, snapshot: Snapshot): FilePass {
  if (task.cache === null) return task.passOver(snapshot.id);
  return async (visit, context, isRepeated) => {
    const { pass } = openSelectable(task, snapshot, await nodesOf(task, snapshot));
    await pass(EVERY_PATH, false)(visit, context, isRepeated);
  };
}

const readerOf = ({ cache }: Repository): string => (cache === null ? 'restic dump' : 'restic restore');

/** Returns false if streaming is not possible and the snapshot must be restored to disk. */
function stream(
  repository: RepositoryTask,
  newest: Snapshot,
  shouldContinue: (files: RestoredFiles) => Promise<boolean>,
): Promise<boolean> {
  repository.reading.begin('restored');
  return withStreamedFiles(passOverAll(repository, newest), repository, async (files) => {
    if (await shouldContinue(files)) await useStreamed(repository, files, readerOf(repository));
  });
}

/** Reads and authenticates every byte of every pack. */
async function check(task: RepositoryTask): Promise<LevelResult> {
  const { call, explain, spec, context, reading } = task;
  reading.begin('intact');
  const address = `${spec.endpoint ?? ''} ${spec.at}`;
  if (context.reads?.intact.has(address) !== true) {
    context.progress('verifying all packs in the repository');
    const outcome = await call(context, 'check', '--read-data');
    if (!outcome.ok) return explain(outcome, 'restic check --read-data');
    context.reads?.intact.add(address);
  }
  return levelVerified('restic check --read-data', 'all packs were read and match their checksums');
}

/**
 * Finds out whether `restic repair snapshots` has removed data from a snapshot. `copy`, `tag` and `rewrite` also record
 * an original, but only a repair leaves the size of the backup standing while the files shrink. Versions before 0.17
 * neither record that size nor print it.
 */
async function findRepairLoss(
  snapshot: Snapshot,
  listEntries: () => Promise<ReadonlyList<ListedEntry>>,
): Promise<string | undefined> {
  if (snapshot.original == null) return undefined;
  const backedUp = snapshot.summary?.total_bytes_processed;
  if (backedUp === undefined)
    return isTaggedAsRepaired(snapshot) ? 'a repair removed lost data from its files' : undefined;
  const left = (await listEntries()).reduce((sum, { size }) => sum + size, 0);
  return left < backedUp ? `a repair removed ${formatBytes(backedUp - left)} of lost data from its files` : undefined;
}

const sizes = new Map<string, number>();

/**
 * Finds the size of a snapshot from before restic 0.17, which does not record it. Counting walks all its folders, so
 * the result is cached. A snapshot's id is the digest of its content, so the cache cannot be stale. Returns 0 if restic
 * cannot count it. The latest size of a remote series is stored for later commands.
 */
async function findSnapshotSize(repository: Repository, snapshot: Snapshot & RepositoryRestorePoint): Promise<number> {
  const { context, spec } = repository;
  const { id, series } = snapshot;
  const path = join(context.dataDir, 'sizes', hash('sha256', JSON.stringify([spec.at, series])).slice(0, 32));
  const [, storedId, stored] = /^(\w+) (\d+)\n$/u.exec(tryReadText(path) ?? '') ?? [];
  const known = storedId === id ? Number(stored) : sizes.get(id);
  if (known !== undefined) return known;
  const stats = await askStats(repository, snapshot);
  if ('ok' in stats) return 0;
  sizes.set(id, stats.total_size);
  if (isRemoteLocation(spec.at))
    attempt(() => {
      mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
      writeFileSync(path, `${id} ${stats.total_size}\n`, { mode: 0o600 });
    });
  return stats.total_size;
}
