/** Moves staged files to a local folder or SQLite file, which needs no database client. */
import { constants, mkdirSync, rmSync } from 'node:fs';
import { chmod, copyFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { errorMessage } from '../../../contract/error-message.ts';
import { errorCode } from '../../base/platform/attempt.ts';
import { moveTree } from '../../backups/contents/copy-tree.ts';
import { partOf } from '../plan/opened-path.ts';
import type { Delivery } from './conclude-restore.ts';
import type { Staged } from './staged.ts';

const DONE: Delivery = { written: 'all', fault: null, notes: [] };

/**
 * The staging folders are on the same disk, so this is just a rename. Files from a nested archive are placed under that
 * archive's path.
 */
export function putInFolder(staged: readonly Staged[], target: string): Delivery {
  try {
    for (const { kind, folder, way } of staged)
      moveTree(folder, kind === 'files' ? join(target, partOf(way)) : target, () => true);
    const faults = staged.flatMap((one) => (one.kind === 'files' ? (one.fault ?? []) : []));
    return { ...DONE, fault: faults[0] ?? null };
  } catch (thrown) {
    const fault = `Some files could not be moved to the target: ${errorMessage(thrown)}. Delete ${target} and run the restore again.`;
    return { written: 'some', fault, notes: [] };
  }
}

export async function putInFile(staged: string, target: string): Promise<Delivery> {
  try {
    mkdirSync(dirname(target), { recursive: true });
    await chmod(staged, 0o600);
    await copyFile(staged, target, constants.COPYFILE_EXCL);
    return DONE;
  } catch (thrown) {
    if (errorCode(thrown) !== 'EEXIST') rmSync(target, { force: true, maxRetries: 0 });
    const why =
      errorCode(thrown) === 'ENOSPC' ? `the disk that contains ${dirname(target)} is full` : errorMessage(thrown);
    return { written: 'nothing', fault: `Failed to write the file: ${why}.`, notes: [] };
  }
}
