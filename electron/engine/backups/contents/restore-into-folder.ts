/** Shared by all file-based formats: restores to a private, queryable folder that is always removed afterwards. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { countOf } from '../../../contract/wording.ts';
import {
  createTemporaryFolder,
  makeAccessibleToOwner,
  removeRestoredFolder,
} from '../../base/tool/temporary-folder.ts';
import type { BackupContext } from '../core/context.ts';
import { fileSystemLimit } from '../core/system-limits.ts';
import { queryFolder } from './folder-query.ts';
import { type FileOwners, filesInFolder } from '../core/restored-files.ts';
import { type RestoredBackup, RestoreFailed } from '../core/restored.ts';

/**
 * @param fill writes the files to `target` and may use `scratch` for working files
 * @param owners reads the file owners, for formats that record them
 */
export async function restoreIntoFolder(
  context: BackupContext,
  fill: (target: string, scratch: string) => Promise<void>,
  owners?: (target: string) => Promise<FileOwners>,
): Promise<RestoredBackup> {
  const scratch = createTemporaryFolder(context.scratchDir);
  const stop = (): Promise<void> => removeRestoredFolder(scratch);
  try {
    const target = join(scratch, 'restored');
    mkdirSync(target, { mode: 0o700 });
    context.progress('restoring to a folder');
    await fill(target, scratch);
    if (process.getuid?.() !== 0 && context.keepsFiles !== true) makeAccessibleToOwner(target);
    const files = { ...filesInFolder(target), ...(owners === undefined ? {} : { owners: () => owners(target) }) };
    return {
      query: (question) => queryFolder(files, question),
      stop,
      files,
      detail: `${countOf(files.list.length, 'file', 'files')} to a folder`,
    };
  } catch (thrown) {
    await stop();
    throw (thrown instanceof RestoreFailed ? fileSystemLimit(thrown.message) : null) ?? thrown;
  }
}
