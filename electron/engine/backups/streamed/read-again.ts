/** Reads some files of a streamed backup in a later pass. */
import { errorCode } from '../../base/platform/attempt.ts';
import type { BackupContext } from '../core/context.ts';
import { FaultError } from '../core/fault.ts';
import type { ContentSink, EntryVisitor, FilePass, PassedEntry } from '../core/file-pass.ts';
import { diskFull } from '../core/laptop-faults.ts';
import { InconclusiveError } from '../core/outcome.ts';
import { fileSystemLimit } from '../core/system-limits.ts';
import { plainPath, type StreamedFile } from './entry-tree.ts';

/** Thrown to end a pass early. */
export class EnoughRead extends Error {}

export interface FileReader extends Pick<EntryVisitor, 'ready'> {
  /** @param names The paths that have this content. */
  begin(names: string[], entry: PassedEntry): ContentSink;
}

export const notReadAgain = (): InconclusiveError =>
  new InconclusiveError(
    'changed',
    'The backup was read in full, but a second pass returned different files. It may have been modified in the meantime. Test it again.',
  );

/** @throws FaultError if a repository cannot output the files, or else InconclusiveError */
export async function readAgain(
  pass: FilePass<unknown>,
  files: readonly StreamedFile[],
  reader: FileReader,
  context: BackupContext,
): Promise<void> {
  const selected = pass.select?.(files.map(({ storedAs }) => storedAs));
  const wanted = Map.groupBy(files, ({ place, storedAs }) => (selected === undefined ? place : storedAs));
  let place = 0;
  const visit: EntryVisitor = (entry) => {
    context.signal.throwIfAborted();
    if (wanted.size === 0) throw new EnoughRead();
    const key = selected === undefined ? place++ : (plainPath(entry.name) ?? '');
    const found = wanted.get(key);
    if (found === undefined) return null;
    wanted.delete(key);
    // A snapshot cannot change, but its listing and its tar output round times differently.
    const isSame = ({ size, mtimeMs }: StreamedFile): boolean =>
      size === entry.size && (selected !== undefined || Object.is(mtimeMs, entry.mtimeMs));
    if (!found.every(isSame)) throw notReadAgain();
    const names = found.map(({ name }) => name);
    return reader.begin(names, entry);
  };
  visit.ready = reader.ready;
  try {
    await (selected ?? pass)(visit, context, true);
  } catch (thrown) {
    context.signal.throwIfAborted();
    if (thrown instanceof FaultError && selected !== undefined) throw thrown;
    if (!(thrown instanceof EnoughRead)) throw laptopFaultOf(thrown) ?? notReadAgain();
  }
  if (wanted.size > 0) throw notReadAgain();
}

function laptopFaultOf(thrown: unknown): InconclusiveError | null {
  if (thrown instanceof InconclusiveError) return thrown;
  const code = errorCode(thrown);
  if (code === 'ENOSPC' || code === 'EDQUOT') return diskFull();
  return code === 'EEXIST' ? fileSystemLimit('two names differ only in case') : null;
}
