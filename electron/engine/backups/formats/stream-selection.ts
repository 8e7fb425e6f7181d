/** Streams the paths that a restore needs from a repository's snapshot. */
import type { EntryVisitor, FilePass } from '../core/file-pass.ts';
import { levelVerified } from '../core/ladder.ts';
import type { ReadTask } from '../core/reading.ts';
import type { PathFilter } from '../core/restore-scope.ts';
import { predictPart } from '../names/part-names.ts';
import { matchesPath } from '../names/selection.ts';
import { foldersAround, NotStreamable } from '../streamed/entry-tree.ts';
import { useStreamed, withStreamedFiles } from '../streamed/read-streamed.ts';
import { type ListedEntry, NOT_LITERAL, pathsTo, planExtraction } from './plan-extraction.ts';

/** The start of a deferred file is read twice, which only pays for a large one. */
const MIN_DEFERRED_BYTES = 16 * 1024 ** 2;
const MAX_DEFERRED = 50;

export interface SelectableSnapshot {
  entries: readonly ListedEntry[];
  /** @param isComplete If false, attributes may be missing, and a hard link may be a file. */
  pass(isWanted: PathFilter, isComplete: boolean): FilePass;
  hasUnreadAttributes?: boolean;
}

/**
 * Returns false if the program cannot stream these files, although it has found no fault.
 * @throws FaultError or InconclusiveError if the program fails
 */
export async function streamSelection(task: ReadTask, snapshot: SelectableSnapshot, by: string): Promise<boolean> {
  const { reading } = task;
  reading.begin('restored');
  try {
    return await withStreamedFiles(planPass(task, snapshot), task, (files) => {
      reading.set('intact', levelVerified(by, 'all data is authenticated as it is read'));
      return useStreamed(task, files, by);
    });
  } catch (thrown) {
    if (thrown instanceof NotStreamable && !reading.holds('restored')) return false;
    throw thrown;
  }
}

function planPass(task: ReadTask, snapshot: SelectableSnapshot): FilePass {
  const extraction = task.only === undefined ? null : planExtraction(snapshot.entries, task.only);
  const roots = new Set(extraction?.roots);
  const above = foldersAround([roots]);
  const isSelected: PathFilter = (name) =>
    extraction === null || above.has(name) || pathsTo(name).some((path) => roots.has(path));
  const selected = snapshot.entries.filter(({ name }) => isSelected(name));
  const deferred = chooseDeferred(selected, task);
  const passed = selected.filter(({ name }) => !deferred.has(name));
  const pass = snapshot.pass((name) => isSelected(name) && !deferred.has(name), task.tap !== undefined);
  const select = (names: readonly string[]): FilePass => {
    const wanted = new Set(names);
    const hasOddNames = names.some((name) => NOT_LITERAL.test(name));
    return snapshot.pass((name) => wanted.has(name) || (hasOddNames && NOT_LITERAL.test(name)), false);
  };
  return Object.assign(withProgress(pass, passed), {
    select,
    deferred: [...deferred],
    omitted: extraction?.omitted,
    listing: () => passed,
    hasUnreadAttributes: snapshot.hasUnreadAttributes === true,
  });
}

/** Returns the large dumps and archives that the restore may open, but does not send as files. */
function chooseDeferred(selected: readonly ListedEntry[], { tap, only }: ReadTask): Set<string> {
  const isSent = (name: string): boolean => tap !== undefined && (only === undefined || matchesPath(only, name));
  const names = selected
    .filter(({ name, size }) => size >= MIN_DEFERRED_BYTES && predictPart(name) !== null)
    .map(({ name }) => name)
    .filter((name) => !isSent(name) && !NOT_LITERAL.test(name));
  return new Set(names.slice(-MAX_DEFERRED));
}

function withProgress(pass: FilePass, entries: readonly ListedEntry[]): FilePass {
  const total = entries.reduce((sum, { size }) => sum + size, 0);
  return async (visit, context, isRepeated) => {
    let done = 0;
    const report = (bytes: number): void => context.progress('reading the backup', bytes, total, 'bytes');
    const counting: EntryVisitor = (entry) => {
      const sink = visit(entry);
      return (chunk, at) => {
        sink?.(chunk, at);
        done += chunk.length;
        report(Math.min(done, total));
      };
    };
    counting.ready = visit.ready;
    await pass(counting, { ...context, progress: () => report(Math.min(done, total)) }, isRepeated);
    report(total);
  };
}
