/**
 * Reads the files of a backup without writing them. This is the fast path for a sound backup. If the pass fails, the caller
 * restores the backup instead, which shows whether the backup or this laptop is at fault.
 */
import { countOf } from '../../../contract/wording.ts';
import { createTemporaryFolder, removeRestoredFolder } from '../../base/tool/temporary-folder.ts';
import { queryFolder } from '../contents/folder-query.ts';
import type { FilePass } from '../core/file-pass.ts';
import { levelProven } from '../core/ladder.ts';
import type { ReadTask } from '../core/reading.ts';
import type { RestoredFiles } from '../core/restored-files.ts';
import { hasRoom, withFreeSpace } from '../core/with-free-space.ts';
import { StreamedFiles } from './streamed-files.ts';

/** @param bytes what a restore would write, if known. Without space for it, only a check with `full_size` insists on a restore */
export function shouldStream({ spec, context, reading }: ReadTask, bytes?: number): boolean {
  if (!reading.wants('restored') || spec.full_size !== undefined || context.keepsFiles === true) return false;
  return context.streamsFiles === true || (bytes !== undefined && !hasRoom(context, bytes));
}

/** @returns false if the pass failed, and `work` was not called */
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
        const passed = await StreamedFiles.read(pass, folder, task);
        passed.files.requirePlain();
        return passed;
      } catch {
        context.signal.throwIfAborted();
        return null;
      }
    });
    if (read !== null) await work(read.files, read.result);
    return read !== null;
  } finally {
    await removeRestoredFolder(folder);
  }
}

/** No restore time is recorded, because reading does not show how long a restore takes. @param by what read the files */
export async function useStreamed(task: ReadTask, files: RestoredFiles, by: string): Promise<void> {
  const count = countOf(files.list.length, 'file', 'files');
  task.reading.note({ streamed: true });
  task.reading.set('restored', levelProven(by, `${count} read in full and counted, without a restore`));
  await task.use({ path: null, restored: { query: (question) => queryFolder(files, question), files } });
}
