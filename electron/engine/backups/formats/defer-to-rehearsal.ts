/** Completes a read that has only taken samples, with the files that the addition's rehearsal has not restored. */
import type { BackupContext } from '../core/context.ts';
import type { DeferredRead } from '../core/deferred-read.ts';
import type { EntryVisitor, FilePass, PassedEntry } from '../core/file-pass.ts';
import type { ReadTask } from '../core/reading.ts';
import type { PathFilter } from '../core/restore-scope.ts';
import type { RehearsedPart } from '../core/shared-reads.ts';
import { matchesPath } from '../names/selection.ts';
import { plainPath } from '../streamed/entry-tree.ts';
import { ExpectedEntries } from '../streamed/expected-entries.ts';

/** A smaller dump loads in seconds, and its rows then help with the proposal. */
const MIN_DEFERRED_DUMP_BYTES = 16 * 1024 ** 2;

export interface SampledRead {
  /** The name of the restore point. */
  copy: string;
  /** Yields the files whose content has not been read. */
  listUnread(): Iterable<Pick<PassedEntry, 'name' | 'size'>>;
  /** The number of entries in the snapshot. */
  entryCount: number;
  /** The program must authenticate what it outputs. */
  passOf(isWanted: PathFilter): FilePass;
  /** Called once every file has been read, on this laptop or in the rehearsal. */
  onComplete(hasRehearsedFiles: boolean): void;
}

export function deferToRehearsal({ context, address }: ReadTask, sampled: SampledRead): DeferredRead {
  const rotation = context.reads?.rotation;
  const listRehearsed = (wanted: RehearsedPart['kind']): string[] =>
    (rotation?.rehearsed ?? [])
      .filter(({ source, copy }) => source.replace(/\/+$/u, '') === address && copy === sampled.copy)
      .flatMap(({ kind, only }) => (kind === wanted ? only : []));
  let completion: Promise<boolean> | undefined;
  return {
    async complete({ signal, progress }) {
      if (rotation?.awaitsRehearsal === true) return true;
      completion ??= readRemaining(sampled, listRehearsed('folder'), { ...context, signal, progress });
      return completion;
    },
    defersLoad({ name, size }) {
      if (size < MIN_DEFERRED_DUMP_BYTES) return false;
      return rotation?.awaitsRehearsal === true || listRehearsed('dump').some((only) => matchesPath(only, name));
    },
  };
}

/** Only a path from the backup's root counts. A pattern can match folders that the step has not selected. */
const isInFolder = (name: string, only: string): boolean => only === '.' || name.startsWith(`${only}/`);

async function readRemaining(
  sampled: SampledRead,
  folders: readonly string[],
  context: BackupContext,
): Promise<boolean> {
  let hasRehearsedFiles = false;
  const remaining = Iterator.from(sampled.listUnread()).filter(({ name }) => {
    const isRehearsed = folders.some((only) => isInFolder(name, only));
    hasRehearsedFiles ||= isRehearsed;
    return !isRehearsed;
  });
  const wanted = new ExpectedEntries(remaining, sampled.entryCount);
  const visit: EntryVisitor = (entry) => {
    context.signal.throwIfAborted();
    wanted.receive(plainPath(entry.name) ?? entry.name, entry);
    return null;
  };
  try {
    if (!wanted.isEmpty) await sampled.passOf((name) => wanted.has(name))(visit, context, false);
    wanted.requireAll();
  } catch {
    // The usual test names the fault, and tells it from a problem of this laptop.
    return false;
  }
  sampled.onComplete(hasRehearsedFiles);
  return true;
}
