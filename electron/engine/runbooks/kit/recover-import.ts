/** After a crash: an import that was cut off is brought to its end, and what it left behind is removed. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { withDiskErrors } from '../../base/files/durable-file.ts';
import type { Journal, NewEvent } from '../../record/journal/journal.ts';
import { KIT_IMPORT_FAILED, KIT_IMPORTED, readKitState } from './kit-state.ts';
import { kitsFolder, leftoverKits, activeKitName, activateKit, removeKit } from '../../base/files/kit-place.ts';

/** Only the holder of the data folder's lock may. The link decides: it is made when the whole kit is on the disk. */
export function recoverImport(journal: Journal, dataDir: string): void {
  const { open, inPlace } = readKitState(journal);
  withDiskErrors('clearing up after an import', () => {
    if (activeKitName(dataDir) === null && inPlace !== null && existsSync(join(kitsFolder(dataDir), inPlace.name)))
      activateKit(dataDir, inPlace.name);
    if (open !== null) {
      const { name, root } = open;
      const end: Pick<NewEvent, 'type' | 'data'> =
        activeKitName(dataDir) === name
          ? { type: KIT_IMPORTED, data: { name, root, after_crash: true } }
          : { type: KIT_IMPORT_FAILED, data: { name, root, reason: 'It was cut off before the kit was in place.' } };
      journal.append({ ...end, run: null, actor: 'engine' });
    }
    for (const name of leftoverKits(dataDir)) removeKit(dataDir, name);
  });
}
