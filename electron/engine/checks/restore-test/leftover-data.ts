import { join } from 'node:path';
import { namesInFolder } from '../../base/files/file-access.ts';
import { removeLeftoverServerFolders } from '../../backups/contents/temp-folder.ts';
import { removeLeftoverHosts } from '../../base/tool/subordinate-ids.ts';
import { removeLeftoverTemporaryFolders } from '../../base/tool/temporary-folder.ts';

/** Removes restored data left behind by a killed process or a power failure. */
export function removeLeftoverData(dataDir: string): void {
  const scratchDir = join(dataDir, 'scratch');
  if (namesInFolder(scratchDir).length === 0) return;
  removeLeftoverServerFolders(scratchDir);
  removeLeftoverTemporaryFolders(scratchDir);
  removeLeftoverHosts(scratchDir);
}
