/** Streams the paths that a restore needs from a repository's snapshot. */
import type { ReadonlyList } from '../core/packed-list.ts';
import { namesOfFiles, selectNames } from '../core/file-list.ts';
import type { EntryVisitor, FilePass } from '../core/file-pass.ts';
import { levelVerified } from '../core/levels.ts';
import type { ReadTask } from '../core/reading.ts';
import type { PathFilter } from '../core/restore-scope.ts';
import type { FileOwners } from '../core/restored-files.ts';
import { predictPart } from '../names/part-names.ts';
import { matchesPath } from '../names/selection.ts';
import { NotStreamable, plainPath } from '../streamed/entry-tree.ts';
import { useStreamed, withStreamedFiles } from '../streamed/read-streamed.ts';
import { type FindCorruptFiles, findAcceptedLoss, listCorruptFiles, withCorruptFiles } from './corrupt-files.ts';
import { type Extraction, type ListedEntry, NOT_LITERAL, planExtraction, selectorOf } from './plan-extraction.ts';

/** The start of a deferred file is read twice, which only pays for a large one. */
const MIN_DEFERRED_BYTES = 16 * 1024 ** 2;
const MAX_DEFERRED = 50;

export interface SelectableSnapshot {
  entries: ReadonlyList<ListedEntry>;
  /** @param isComplete If false, attributes may be missing, and a hard link may be a file. */
  pass: (isWanted: PathFilter, isComplete: boolean) => FilePass;
  /** Set if a pass lacks the attributes. Resolves to null if they cannot be read. */
  readOwners?: () => Promise<FileOwners | null>;
  findCorruptFiles: FindCorruptFiles;
}

/**
 * Returns false if the program cannot stream these files, although it has found no fault.
 * @throws FaultError or InconclusiveError if the program fails
 */
export async function streamSelection(task: ReadTask, snapshot: SelectableSnapshot, by: string): Promise<boolean> {
  const { reading } = task;
  task.onListed?.(namesOfFiles(snapshot.entries));
  reading.begin('restored');
  const extraction = task.only === undefined ? null : planExtraction(snapshot.entries, task.only);
  const isSelected = selectorOf(extraction);
  const lost = await findAcceptedLoss(snapshot.findCorruptFiles, isSelected, task);
  const loss =
    lost.length === 0 ? undefined : `${listCorruptFiles(lost)} could not be read from the corrupt repository`;
  const selection = { extraction, lost: new Set(lost), received: new Set<string>() };
  try {
    return await withStreamedFiles(await planPass(task, snapshot, selection), task, (files) => {
      reading.set('intact', { ...levelVerified(by, 'all data is authenticated as it is read'), loss });
      return useStreamed(task, files, by);
    });
  } catch (thrown) {
    if (thrown instanceof NotStreamable && !reading.holds('restored')) return false;
    const isUnread: PathFilter = (name) => isSelected(name) && !selection.received.has(name);
    throw await withCorruptFiles(thrown, snapshot.findCorruptFiles, isUnread, task);
  }
}

interface Selection {
  extraction: Extraction | null;
  /** The corrupt files that are left out. */
  lost: ReadonlySet<string>;
  /** The pass adds each file that it has read to its end. */
  received: Set<string>;
}

async function planPass(task: ReadTask, snapshot: SelectableSnapshot, selection: Selection): Promise<FilePass> {
  const { extraction, lost, received } = selection;
  const isSent = task.tap !== undefined;
  const { pass: passOf } = snapshot;
  const owners = isSent ? await snapshot.readOwners?.() : undefined;
  const isExtracted = selectorOf(extraction);
  const isSelected: PathFilter = (name) => isExtracted(name) && !lost.has(name);
  const selected = snapshot.entries.filter(({ name }) => isSelected(name));
  const deferred = chooseDeferred(selected, task);
  const passed = selected.filter(({ name }) => !deferred.has(name));
  const isPassed: PathFilter = (name) => isSelected(name) && !deferred.has(name);
  const select = (names: readonly string[]): FilePass => {
    const wanted = new Set(names);
    const hasOddNames = names.some((name) => NOT_LITERAL.test(name));
    const isNamed: PathFilter = (name) => wanted.has(name) || (hasOddNames && NOT_LITERAL.test(name));
    return withOwners(passOf(isNamed, false), owners);
  };
  return Object.assign(withProgress(withOwners(passOf(isPassed, isSent), owners), passed, received), {
    select,
    deferred: [...deferred],
    omitted: extraction?.omitted,
    listing: () => Array.from(passed, (entry) => withOwner(entry, owners)),
    hasUnreadAttributes: owners === null,
  });
}

function withOwner<Entry extends ListedEntry>(entry: Entry, owners: FileOwners | null | undefined): Entry {
  const owner = owners?.get(plainPath(entry.name) ?? '');
  return owner === undefined ? entry : { ...entry, owner: { ...owner, ...entry.owner } };
}

function withOwners(pass: FilePass, owners: FileOwners | null | undefined): FilePass {
  return (visit, context, isRepeated) => {
    const completing: EntryVisitor = (entry) => visit(withOwner(entry, owners));
    completing.ready = visit.ready;
    return pass(completing, context, isRepeated);
  };
}

/** Returns the large dumps and archives that the restore may open, but does not send as files. */
function chooseDeferred(selected: ReadonlyList<ListedEntry>, { tap, only }: ReadTask): Set<string> {
  const isSent = (name: string): boolean => tap !== undefined && (only === undefined || matchesPath(only, name));
  const names = selectNames(selected, ({ name, size }) => size >= MIN_DEFERRED_BYTES && predictPart(name) !== null);
  return new Set(names.filter((name) => !isSent(name) && !NOT_LITERAL.test(name)).slice(-MAX_DEFERRED));
}

function withProgress(pass: FilePass, entries: ReadonlyList<ListedEntry>, received: Set<string>): FilePass {
  const total = entries.reduce((sum, { size }) => sum + size, 0);
  return async (visit, context, isRepeated) => {
    let done = 0;
    const report = (bytes: number): void => context.progress('reading the backup', bytes, total, 'bytes');
    const counting: EntryVisitor = (entry) => {
      const sink = visit(entry);
      return (chunk, at) => {
        sink?.(chunk, at);
        if (at + chunk.length === entry.size) received.add(entry.name);
        done += chunk.length;
        report(Math.min(done, total));
      };
    };
    counting.ready = visit.ready;
    await pass(counting, { ...context, progress: () => report(Math.min(done, total)) }, isRepeated);
    report(total);
  };
}
