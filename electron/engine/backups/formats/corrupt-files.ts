/** Names the files of a snapshot that a corrupt repository cannot output, and leaves them out if the operator agrees. */
import { countOf } from '../../../contract/wording.ts';
import { toDisplayName } from '../contents/count-tables.ts';
import type { BackupContext } from '../core/context.ts';
import { FaultError } from '../core/fault.ts';
import type { ReadTask } from '../core/reading.ts';
import type { PathFilter } from '../core/restore-scope.ts';

const MAX_NAMED = 5;

/**
 * Reads the wanted files, and returns those that are corrupt. Returns null if the program cannot name them all.
 * @throws InconclusiveError if the repository is not to blame
 */
export type FindCorruptFiles = (isWanted: PathFilter, context: BackupContext) => Promise<string[] | null>;

export function listCorruptFiles(files: readonly string[]): string {
  const named = files.slice(0, MAX_NAMED).map(toDisplayName).join(', ');
  const more = files.length > MAX_NAMED ? ` and ${files.length - MAX_NAMED} more` : '';
  return `${countOf(files.length, 'file', 'files')} (${named}${more})`;
}

export const describeCorruptFiles = (files: readonly string[]): string =>
  `the repository is corrupt, so ${listCorruptFiles(files)} cannot be restored`;

async function search(find: FindCorruptFiles, isWanted: PathFilter, context: BackupContext): Promise<string[]> {
  context.progress('searching for corrupt files');
  return (await find(isWanted, context))?.toSorted() ?? [];
}

/**
 * Returns the files to leave out. They are searched again, because the repository may have changed since the operator
 * saw them.
 * @throws FaultError if other files are corrupt than those that the operator has seen
 */
export async function findAcceptedLoss(
  find: FindCorruptFiles,
  isWanted: PathFilter,
  { context, corruptFiles }: ReadTask,
): Promise<string[]> {
  if (corruptFiles?.areExpected !== true) return [];
  const files = await search(find, isWanted, context);
  if (files.length === 0 || corruptFiles.report(files) === 'accepted') return files;
  throw new FaultError(describeCorruptFiles(files));
}

/** Returns the error to throw after a pass has failed. */
export async function withCorruptFiles(
  thrown: unknown,
  find: FindCorruptFiles,
  isUnread: PathFilter,
  { context, corruptFiles }: ReadTask,
): Promise<unknown> {
  if (!(thrown instanceof FaultError) || thrown.fault !== 'damaged') return thrown;
  const files = await search(find, isUnread, context);
  if (files.length === 0) return thrown;
  corruptFiles?.report(files);
  return new FaultError(describeCorruptFiles(files));
}
