/**
 * Reads a backup's files without extracting them. This is the fast path for an intact backup. If the pass fails, the
 * caller falls back to a real restore, which shows whether the backup or this laptop is at fault.
 */
import { countOf } from '../../../contract/wording.ts';
import { createTemporaryFolder, removeRestoredFolder } from '../../base/tool/temporary-folder.ts';
import { queryFolder } from '../contents/folder-query.ts';
import type { FilePass } from '../core/file-pass.ts';
import { levelVerified } from '../core/ladder.ts';
import type { ReadTask } from '../core/reading.ts';
import type { RestoredFiles } from '../core/restored-files.ts';
import { hasRoom, withFreeSpace } from '../core/with-free-space.ts';
import { StreamedFiles } from './streamed-files.ts';

/**
 * @param bytes size of the restored data, if known. If it does not fit on disk, the backup is streamed unless the check
 * sets `full_size`
 */
export function shouldStream({ spec, context, reading, tap }: ReadTask, bytes?: number): boolean {
  if (tap !== undefined) return true;
  if (!reading.wants('restored') || spec.full_size !== undefined || context.keepsFiles === true) return false;
  return context.streamsFiles === true || (bytes !== undefined && !hasRoom(context, bytes));
}

/** Returns false, without calling `work`, if the pass failed. */
export async function withStreamedFiles<Result>(
  pass: FilePass<Result>,
  task: ReadTask,
  work: (files: RestoredFiles, result: Result) => Promise<void>,
): Promise<boolean> {
  const { context } = task;
  const folder = createTemporaryFolder(context.scratchDir);
  try {
    const read = await withFreeSpace(context, 0, async () => {
      try {
        const passed = await StreamedFiles.read(task.tap?.(pass, task.reading.facts) ?? pass, folder, task);
        // A restore refuses an irregular tree itself, before it asks for any file.
        if (task.tap === undefined) passed.files.requirePlain();
        return passed;
      } catch (thrown) {
        context.signal.throwIfAborted();
        if (task.tap !== undefined) throw thrown;
        return null;
      }
    });
    if (read !== null) await work(read.files, read.result);
    return read !== null;
  } finally {
    await removeRestoredFolder(folder);
  }
}

/**
 * No restore time is recorded, because streaming does not measure it.
 * @param by the method used to read the files
 */
export async function useStreamed(task: ReadTask, files: RestoredFiles, by: string): Promise<void> {
  const count = countOf(files.list.length, 'file', 'files');
  task.reading.note({ streamed: true });
  task.reading.set('restored', levelVerified(by, `${count} fully read and counted, not extracted`));
  await task.use({ input: null, restored: { query: (question) => queryFolder(files, question), files } });
}
