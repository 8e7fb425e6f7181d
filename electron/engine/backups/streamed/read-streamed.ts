/**
 * Reads a backup's files without extracting them. This is the fast path for an intact backup. If the pass of a test
 * fails, the caller falls back to a real restore, which shows whether the backup or this laptop is at fault.
 */
import { countOf, formatBytes } from '../../../contract/wording.ts';
import { createTemporaryFolder, removeRestoredFolder } from '../../base/tool/temporary-folder.ts';
import { queryFolder } from '../contents/folder-query.ts';
import { type FilePass, NeedsExtraction } from '../core/file-pass.ts';
import { levelVerified } from '../core/levels.ts';
import type { ReadTask } from '../core/reading.ts';
import { hasRoom, withFreeSpace } from '../core/with-free-space.ts';
import { StreamedFiles } from './streamed-files.ts';
import { extractsOnTheWay, readsOnce } from './keep-policy.ts';

/** A restore without a tap into a local folder lets the format's program write the files. */
export const isStreamedRestore = ({ tap, isRestore, context, reading }: ReadTask): boolean =>
  tap !== undefined || (isRestore === true && context.keepsFiles !== true && reading.wants('restored'));

/** A restore only depends on the data that it reads, so a fault elsewhere in a repository does not stop it. */
export const isDataRestore = ({ tap, isRestore, reading }: ReadTask): boolean =>
  tap !== undefined || (isRestore === true && reading.wants('restored'));

/**
 * @param bytes size of the restored data, if known. If it does not fit on disk, the backup is streamed unless the check
 * sets `full_size`
 */
export function shouldStream(task: ReadTask, bytes?: number): boolean {
  const { spec, context, reading } = task;
  if (isStreamedRestore(task)) return true;
  if (!reading.wants('restored') || context.keepsFiles === true) return false;
  if (spec.full_size !== undefined) return spec.engine === 'tar' && extractsOnTheWay(task);
  return context.streamsFiles === true || extractsOnTheWay(task) || (bytes !== undefined && !hasRoom(context, bytes));
}

/** The first pass uses only half of the free space, so an extraction may still give the restore time. */
function needsExtraction(task: ReadTask, { list, streamed }: StreamedFiles): boolean {
  if (!extractsOnTheWay(task) || !list.some(({ name }) => !streamed.isOnDisk(name))) return false;
  const bytes = list.reduce((sum, { stored }) => sum + stored, 0);
  return task.spec.full_size !== undefined || (!readsOnce(task) && hasRoom(task.context, bytes));
}

/** Returns false, without calling `work`, if the pass failed. */
export async function withStreamedFiles<Result>(
  pass: FilePass<Result>,
  task: ReadTask,
  work: (files: StreamedFiles, result: Result) => Promise<void>,
): Promise<boolean> {
  const { context } = task;
  const folder = createTemporaryFolder(context.scratchDir);
  const files = new StreamedFiles(pass, folder, task);
  try {
    const read = await withFreeSpace(context, 0, async () => {
      try {
        const result = await files.read(task.tap?.(pass, task.reading.facts) ?? pass);
        // A restore refuses an irregular tree itself, before it asks for any file.
        if (task.tap === undefined) files.requirePlain();
        return needsExtraction(task, files) ? null : { result };
      } catch (thrown) {
        context.signal.throwIfAborted();
        if (thrown instanceof NeedsExtraction) return null;
        // A repository's program has already told what is wrong.
        if (task.tap !== undefined || pass.select !== undefined) throw thrown;
        return null;
      }
    });
    if (read !== null) await work(files, read.result);
    return read !== null;
  } finally {
    files.close();
    await removeRestoredFolder(folder);
  }
}

/**
 * A restore time is only recorded if every file was written.
 * @param by the method used to read the files
 * @param fetchMs time that the pass has waited for the store, which is reported separately
 */
export async function useStreamed(task: ReadTask, files: StreamedFiles, by: string, fetchMs = 0): Promise<void> {
  const { reading } = task;
  const { list, streamed, startedAt } = files;
  const count = countOf(list.length, 'file', 'files');
  if (extractsOnTheWay(task) && !list.some(({ name }) => !streamed.isOnDisk(name))) {
    const bytes = list.reduce((sum, { name, storedAs, stored }) => sum + (name === storedAs ? stored : 0), 0);
    reading.noteRestoreRate(startedAt + fetchMs, bytes);
    reading.set('restored', levelVerified('restore', `${count} (${formatBytes(bytes)}) into a folder`));
  } else {
    reading.note({ streamed: true });
    reading.set('restored', levelVerified(by, `${count} fully read and counted, not extracted`));
  }
  await task.use({ input: null, restored: { query: (question) => queryFolder(files, question), files } });
}
