/** Installs a directory atomically, so it is either complete or absent, even after a power failure. */
import { existsSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { createPrivateFolder, renameWithRetry, syncFolder, toDiskError } from '../../base/files/durable-file.ts';
import { createTemporaryFolder, removeAfter, removeLeftoverFolders } from '../../base/tool/temporary-folder.ts';

/**
 * @param fill Writes and fsyncs the files in `into`, and can use `work` for temporary files. If it throws, nothing is
 * changed.
 */
export async function putInPlace(folder: string, fill: (into: string, work: string) => Promise<void>): Promise<void> {
  const parent = dirname(folder);
  try {
    createPrivateFolder(parent);
    removeLeftoverFolders(parent);
    await removeAfter(createTemporaryFolder(parent), async (work) => {
      const into = join(work, 'new');
      await fill(into, work);
      syncFolder(into);
      for (const entry of readdirSync(into, { recursive: true, withFileTypes: true }))
        if (entry.isDirectory()) syncFolder(join(entry.parentPath, entry.name));
      if (existsSync(folder)) renameWithRetry(folder, join(work, 'old'));
      renameWithRetry(into, folder);
      syncFolder(parent);
    });
  } catch (thrown) {
    throw toDiskError(thrown, `writing ${folder}`);
  }
}
