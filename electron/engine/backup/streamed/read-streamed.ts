/**
 * A proof of files that are read and not restored. It is the fast way for a sound backup: where a pass fails, the caller goes
 * the way of a restore, which tells whose fault it is.
 */
import { countOf } from '../../../contract/wording.ts';
import { createTemporaryFolder, removeRestoredFolder } from '../../base/tool/temporary-folder.ts';
import type { BackupContext } from '../core/context.ts';
import type { RestoredFiles } from '../core/restored-files.ts';
import { queryFolder } from '../contents/folder-query.ts';
import type { FilePass } from '../core/file-pass.ts';
import { StreamedFiles } from './streamed-files.ts';
import { judgeRestored, type ProofInProgress } from '../core/judge-restored.ts';
import { levelProven } from '../core/ladder.ts';
import { hasRoom, withFreeSpace } from '../core/with-free-space.ts';

/** @param bytes what a restore would write, where that is known. Without room for it, only a check with `full_size` insists on it */
export function shouldStream({ spec, context, ladder }: ProofInProgress, bytes?: number): boolean {
  if (!ladder.wants('restored') || spec.full_size !== undefined || context.keepsFiles === true) return false;
  return context.streamsFiles === true || (bytes !== undefined && !hasRoom(context, bytes));
}

/** @param judge runs while the files take queries @returns false if the pass failed, and nothing was judged */
export async function withStreamedFiles<Result>(
  pass: FilePass<Result>,
  context: BackupContext,
  judge: (files: RestoredFiles, result: Result) => Promise<void>,
): Promise<boolean> {
  const folder = createTemporaryFolder(context.scratchDir);
  try {
    const read = await withFreeSpace(context, 0, async () => {
      try {
        const passed = await StreamedFiles.read(pass, folder, context);
        passed.files.requirePlain();
        return passed;
      } catch {
        context.signal.throwIfAborted();
        return null;
      }
    });
    if (read !== null) await judge(read.files, read.result);
    return read !== null;
  } finally {
    await removeRestoredFolder(folder);
  }
}

/** No time is recorded: reading says nothing of how long a restore takes. @param by what has read the files */
export async function judgeStreamed(proof: ProofInProgress, files: RestoredFiles, by: string): Promise<void> {
  proof.evidence['streamed'] = true;
  proof.ladder.set(
    'restored',
    levelProven(by, `${countOf(files.list.length, 'file', 'files')} read in full and counted, without a restore`),
  );
  await judgeRestored(proof, (question) => queryFolder(files, question), files);
}
