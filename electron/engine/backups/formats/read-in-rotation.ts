/**
 * Tests the snapshot of a large repository at the cost of what has changed. A night reads the new and changed files, and
 * one of seven parts of the rest. It also reads each part that is overdue, so a rotation never has a gap.
 */
import { DAY_MS, formatBytes, formatUtcDateTime, iso } from '../../../contract/wording.ts';
import { sum } from '../../../contract/sum.ts';
import { listFiles } from '../../base/files/file-access.ts';
import { createTemporaryFolder, removeAfter } from '../../base/tool/temporary-folder.ts';
import { queryFolder } from '../contents/folder-query.ts';
import type { ReadonlyList } from '../core/packed-list.ts';
import { FaultError } from '../core/fault.ts';
import type { FilePass } from '../core/file-pass.ts';
import { levelVerified } from '../core/levels.ts';
import type { ReadTask } from '../core/reading.ts';
import type { PathFilter } from '../core/restore-scope.ts';
import { withFreeSpace } from '../core/with-free-space.ts';
import { NotStreamable } from '../streamed/entry-tree.ts';
import { FileVersions, type VersionedEntry } from '../streamed/file-versions.ts';
import { ListedFiles, type ListedRead } from '../streamed/listed-files.ts';
import { ReadHistory, type ReadRecord } from '../streamed/read-history.ts';
import { deferToRehearsal } from './defer-to-rehearsal.ts';
import type { RepositoryRestorePoint } from './format.ts';
import { NOT_LITERAL } from './plan-extraction.ts';

export const PARTS = 7;
/** Half a day less than a week, because the nights do not start at exactly the same time. */
const OVERDUE_MS = (PARTS - 0.5) * DAY_MS;
export const ALL_PARTS = Array.from({ length: PARTS }, (_, part) => part);
/** A search can open many files once. The next test fetches the others if it needs them. */
const MAX_OPENED = 2000;
const MAX_EXTRACTED = 10_000;
/** Beyond this, their digests would cost more than the second pass that they save. */
const MAX_DIGESTED_CHANGES = 20_000;
const READ_IN_REHEARSAL = 'The rehearsal restored its data folders, and this laptop read the other files.';

export interface RotatedSnapshot {
  point: RepositoryRestorePoint;
  program: string;
  entries: ReadonlyList<VersionedEntry>;
  /** The program must authenticate what it outputs. */
  pass(isWanted: PathFilter, isComplete: false): FilePass;
  /** Returns a value that stays the same, and that nobody knows who cannot read the repository's files. */
  readSecret(): Promise<Uint8Array>;
  /**
   * Verifies the repository's structure, and these parts of its stored data.
   * @throws FaultError
   */
  checkParts?: ((parts: readonly number[]) => Promise<void>) | undefined;
  /** True if `checkParts` authenticates the data. Otherwise the unchanged files are read in rotation too. */
  checksAllData?: boolean;
  /** True if a pass reads the whole folders around scattered files, so that taking samples saves nothing. */
  readsWholeFolders?: boolean;
}

export const sizeOfFolder = (path: string): number => sum(listFiles(path).map(({ size }) => size));

/** `whole` is for a small repository whose files are not worth writing only for the restore time. */
export type ReadMode = 'rotated' | 'whole';

/**
 * Returns null if the snapshot is tested in the usual way. A check with `full_size` asks for the restore time, which only
 * an extraction gives.
 * @param writesToStream True if the program's pass writes the files too, so that it saves nothing.
 */
export async function chooseReadMode(
  { spec, context, reading, address, isRestore }: ReadTask,
  size: { ofRepository(): Promise<number>; countEntries(): Promise<number> },
  writesToStream = false,
): Promise<ReadMode | null> {
  const rotation = context.reads?.rotation;
  if (rotation === undefined || address === undefined || spec.full_size !== undefined) return null;
  if (!reading.wants('restored') || isRestore === true) return null;
  if ((await size.ofRepository()) >= rotation.fromBytes) return 'rotated';
  // A system that is compared with production gets its restore time from its rehearsals.
  const isUntimed = rotation.purpose === 'night' && (context.witnesses ?? []).length > 0;
  if (isUntimed && !writesToStream) return 'whole';
  return (await size.countEntries()) > MAX_EXTRACTED ? 'whole' : null;
}

/** @param isLatest An older snapshot does not advance the rotation. */
function chooseParts(partsMs: readonly number[], now: number, isLatest: boolean): number[] {
  const ageOf = (part: number): number => now - (partsMs[part] ?? -Infinity);
  // A time in the future comes from a wrong clock, and says nothing.
  const overdue = ALL_PARTS.filter((part) => ageOf(part) > OVERDUE_MS || ageOf(part) < 0);
  if (overdue.length > 0 || !isLatest) return overdue;
  return [partsMs.indexOf(Math.min(...partsMs))];
}

interface Plan {
  earlier: ReadRecord | null;
  isLatest: boolean;
  /** The parts that are read again. */
  parts: number[];
  /** True if every file is read. */
  isWhole: boolean;
  /** True if a rehearsal completes the test. */
  isDeferred?: boolean;
  /** True if the first pass reads only the files that the checks need. */
  isSampled?: boolean;
}

function planRead({ context }: ReadTask, snapshot: RotatedSnapshot, mode: ReadMode, stored: ReadRecord | null): Plan {
  const { point, readsWholeFolders = false } = snapshot;
  const isLatest = point.madeMs >= (stored?.madeMs ?? -Infinity) || (stored?.madeMs ?? 0) > context.clock.now();
  if (mode === 'whole') return { earlier: stored, isLatest, parts: ALL_PARTS, isWhole: true };
  const { purpose, awaitsRehearsal: isDeferred = false } = context.reads?.rotation ?? {};
  const isSampled = isDeferred && !readsWholeFolders;
  if (purpose !== 'night') return { earlier: stored, isLatest, parts: [], isWhole: true, isDeferred, isSampled };
  const parts = chooseParts(stored?.partsMs ?? [], context.clock.now(), isLatest);
  return { earlier: stored, isLatest, parts, isWhole: parts.length === PARTS };
}

/**
 * Returns false if the program cannot stream these files, although it has found no fault.
 * @throws FaultError or InconclusiveError if the program fails
 */
export async function readInRotation(given: ReadTask, snapshot: RotatedSnapshot, mode: ReadMode): Promise<boolean> {
  const task = { ...given, context: { ...given.context, streamsFiles: true } };
  const { context, reading, address = '' } = task;
  const { point } = snapshot;
  const series = JSON.stringify([point.series, point.host]);
  const history = new ReadHistory(context.dataDir, address, series, await snapshot.readSecret());
  const pass = Object.assign(
    selectPass(snapshot, () => true),
    { select: (names: readonly string[]) => selectNames(snapshot, names) },
  );
  return removeAfter(createTemporaryFolder(context.scratchDir), async (folder) => {
    const files = new ListedFiles(pass, folder, task);
    const advanced = await advanceRotation(task, { snapshot, mode, history }, files);
    if (advanced === null) return false;
    const { isLatest, deferred } = advanced;
    await task.use({ input: null, restored: { query: (question) => queryFolder(files, question), files }, deferred });
    if (isLatest && !reading.isBroken) history.saveOpened([...files.opened].slice(0, MAX_OPENED));
    return true;
  });
}

/** Returns null if the files cannot be streamed. Unless the read is deferred, the versions are freed before the checks. */
async function advanceRotation(
  task: ReadTask,
  { snapshot, mode, history }: { snapshot: RotatedSnapshot; mode: ReadMode; history: ReadHistory },
  files: ListedFiles,
): Promise<{ isLatest: boolean; deferred: ReturnType<typeof deferToRehearsal> | undefined } | null> {
  const stored = history.load();
  const plan = planRead(task, snapshot, mode, stored);
  const now = task.context.clock.now();
  const partsMs = ALL_PARTS.map((part) => (plan.parts.includes(part) ? now : (stored?.partsMs[part] ?? now)));
  const versions = new FileVersions(snapshot.entries.length, stored?.versions);
  const read = describeRead(task, snapshot, plan, { versions, opened: history.loadOpened() });
  if (!(await readFiles(task, snapshot, plan, () => files.readListed(read).then(() => files.requirePlain()))))
    return null;
  const { name: copy, madeMs } = snapshot.point;
  const onComplete = (hasRehearsedFiles: boolean): void => {
    if (plan.isLatest) history.save({ madeMs, partsMs, versions: versions.finish(), notes: [...files.notes] });
    recordRead(task, snapshot, plan, { bytes: files.bytesRead, sinceMs: Math.min(...partsMs) });
    delete task.reading.facts.is_deferred;
    if (hasRehearsedFiles) task.reading.note({ note: READ_IN_REHEARSAL });
  };
  const passOf = (isWanted: PathFilter): FilePass => selectPass(snapshot, isWanted);
  const sampled = {
    copy,
    entryCount: snapshot.entries.length,
    listUnread: () => listUnread(snapshot, plan, files),
    passOf,
    onComplete,
  };
  const deferred = plan.isDeferred === true ? deferToRehearsal(task, sampled) : undefined;
  if (deferred === undefined) onComplete(false);
  else recordSamples(task, snapshot);
  return { isLatest: plan.isLatest, deferred };
}

/** The first pass has read every file whose name is not literal. */
function* listUnread(snapshot: RotatedSnapshot, plan: Plan, { notes }: ListedFiles): Generator<VersionedEntry> {
  if (plan.isSampled !== true) return;
  for (const entry of listLiteral(snapshot))
    if (entry.type === 'file' && entry.linkedTo === undefined && !notes.has(entry.name)) yield entry;
}

/** The listing may not have a name as it is stored, so the pass provides all such entries. */
const selectPass = (snapshot: RotatedSnapshot, isWanted: PathFilter): FilePass =>
  snapshot.pass((name) => isWanted(name) || NOT_LITERAL.test(name), false);

function selectNames(snapshot: RotatedSnapshot, names: readonly string[]): FilePass {
  const wanted = new Set(names);
  const isNamed: PathFilter = (name) => wanted.has(name);
  return names.some((name) => NOT_LITERAL.test(name)) ? selectPass(snapshot, isNamed) : snapshot.pass(isNamed, false);
}

/** Returns false if the files cannot be streamed. The repository is checked meanwhile. */
async function readFiles(
  task: ReadTask,
  snapshot: RotatedSnapshot,
  plan: Plan,
  read: () => Promise<void>,
): Promise<boolean> {
  task.reading.begin('restored');
  const results = await Promise.allSettled([
    checkOnce(task, snapshot, plan.parts),
    withFreeSpace(task.context, 0, read),
  ]);
  const errors = results.flatMap((result): unknown[] => (result.status === 'rejected' ? [result.reason] : []));
  if (errors.length === 0) return true;
  const error = errors.find((one) => one instanceof FaultError) ?? errors[0];
  if (error instanceof NotStreamable) return false;
  throw error;
}

function* listLiteral({ entries }: RotatedSnapshot): Generator<VersionedEntry> {
  for (const entry of entries) if (!NOT_LITERAL.test(entry.name)) yield entry;
}

/** Adds the entries to `versions`. */
function describeRead(
  { context, wantedFiles = new Set() }: ReadTask,
  snapshot: RotatedSnapshot,
  { earlier, parts, isWhole, isSampled = false }: Plan,
  { versions, opened }: { versions: FileVersions; opened: readonly string[] },
): ListedRead {
  const earlierNotes = new Map(isWhole ? [] : earlier?.notes);
  const rotated = snapshot.checksAllData === true ? [] : parts;
  const due = new Uint8Array(snapshot.entries.length);
  const changed: string[] = [];
  listLiteral(snapshot).forEach((entry, index) => {
    const part = versions.addAndFindPart(entry, PARTS);
    due[index] = Number(isWhole || part === null || rotated.includes(part));
    if (part !== null || earlier === null) return;
    earlierNotes.delete(entry.name);
    if (changed.length <= MAX_DIGESTED_CHANGES) changed.push(entry.name);
  });
  const selectors = [context.digestsFile, context.reads?.rotation?.digestsFile];
  // The read may start before the new baseline exists, which samples a changed file with its new size.
  const digested = new Set(changed.length > MAX_DIGESTED_CHANGES ? [] : changed);
  return {
    entries: { [Symbol.iterator]: () => listLiteral(snapshot) },
    earlierNotes,
    isDue: (index) => !isSampled && due[index] === 1,
    opened: new Set([...opened, ...[...wantedFiles].filter((name) => name !== null)]),
    isDigested: (name, size) => digested.has(name) || selectors.some((isSelected) => isSelected?.(name, size) === true),
    passOf: (isWanted) => selectPass(snapshot, isWanted),
  };
}

/** The series of one repository share its check. */
async function checkOnce({ context, address }: ReadTask, snapshot: RotatedSnapshot, parts: number[]): Promise<void> {
  const checked = context.reads?.intact ?? new Set();
  const keyOf = (what: number | 'structure'): string => `${address} ${what}`;
  const unchecked = parts.filter((part) => !checked.has(keyOf(part)));
  if (unchecked.length === 0 && checked.has(keyOf('structure'))) return;
  await snapshot.checkParts?.(unchecked);
  for (const what of [...unchecked, 'structure' as const]) checked.add(keyOf(what));
}

/** The levels let the checks of the content run. `is_deferred` keeps their result from counting as verified. */
function recordSamples({ reading }: ReadTask, { program }: RotatedSnapshot): void {
  reading.note({ streamed: true, is_deferred: true });
  reading.set('intact', levelVerified(program, 'the samples were authenticated as they were read'));
  reading.set('restored', levelVerified(program, 'all files were counted, and at least samples of them were read'));
}

function recordRead(
  { reading }: ReadTask,
  { program }: RotatedSnapshot,
  { parts, isWhole }: Plan,
  { bytes, sinceMs }: { bytes: number; sinceMs: number },
): void {
  reading.note({ streamed: true });
  if (isWhole) {
    reading.set('intact', levelVerified(program, 'all files were authenticated as they were read'));
    reading.set('restored', levelVerified(program, 'all files were read and counted, not extracted'));
    return;
  }
  const since = iso(sinceMs);
  const ofRest = parts.length === 0 ? '' : `, and ${parts.length} of ${PARTS} parts of the rest`;
  const what = `the new and changed files${ofRest}`;
  const note = `This test read ${what}. All of its data has been read since ${formatUtcDateTime(since)}.`;
  reading.note({ all_read_since: since, read_bytes: bytes, note });
  reading.set('intact', levelVerified(program, `verified ${what}`));
  reading.set(
    'restored',
    levelVerified(program, `all files were counted, and ${formatBytes(bytes)} of them were read`),
  );
}
