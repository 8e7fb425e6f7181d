/** After a crash, records whether the interrupted kit import succeeded or failed, and removes its leftover files. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { withDiskErrors } from '../../base/files/durable-file.ts';
import type { Journal, NewEvent } from '../../audit-log/journal/journal.ts';
import { KIT_IMPORT_FAILED, KIT_IMPORTED, readKitState } from './kit-state.ts';
import { kitsFolder, leftoverKits, activeKitName, activateKit, removeKit } from '../../base/files/kit-folder.ts';

/**
 * The caller must hold the data folder lock. The symlink is the commit point, and is only created once the whole kit is
 * on disk.
 */
export function recoverImport(journal: Journal, dataDir: string): void {
  const { open, inPlace } = readKitState(journal);
  withDiskErrors('cleaning up after an import', () => {
    if (activeKitName(dataDir) === null && inPlace !== null && existsSync(join(kitsFolder(dataDir), inPlace.name)))
      activateKit(dataDir, inPlace.name);
    if (open !== null) {
      const { name, root } = open;
      const end: Pick<NewEvent, 'type' | 'data'> =
        activeKitName(dataDir) === name
          ? { type: KIT_IMPORTED, data: { name, root, after_crash: true } }
          : {
              type: KIT_IMPORT_FAILED,
              data: { name, root, reason: 'The import was interrupted before the kit was installed.' },
            };
      journal.append({ ...end, run: null, actor: 'engine' });
    }
    for (const name of leftoverKits(dataDir)) removeKit(dataDir, name);
  });
}
