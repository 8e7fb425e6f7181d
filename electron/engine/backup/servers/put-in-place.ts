/** A folder of programs that is whole or absent, also after a power cut. */
import { existsSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { createPrivateFolder, renamePatiently, syncFolder, toDiskError } from '../../base/files/durable-file.ts';
import { createTemporaryFolder, removeAfter, removeLeftoverFolders } from '../../base/tool/temporary-folder.ts';

/** @param fill writes and syncs the files below `into`, and may use `work`; when it throws, nothing has changed */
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
      if (existsSync(folder)) renamePatiently(folder, join(work, 'old'));
      renamePatiently(into, folder);
      syncFolder(parent);
    });
  } catch (thrown) {
    throw toDiskError(thrown, `writing ${folder}`);
  }
}
