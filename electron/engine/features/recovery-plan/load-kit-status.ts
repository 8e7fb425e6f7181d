/** Tells whether the kit is still current. `status` loads this, so the steps are only imported if a kit was packed. */
import type { KitStatus } from '../../../contract/kit.ts';
import { readLastPacked } from '../../runbooks/kit/kit-events.ts';
import { readImportedKit, readKitStatus } from '../../data-folder/open/kit-status.ts';
import type { KitSources } from './current-systems.ts';

export async function loadKitStatus(folder: KitSources, now: number): Promise<KitStatus> {
  if (readLastPacked(folder.journal) === null) return { packed: null, imported: readImportedKit(folder, now) };
  const { readCurrentSystems } = await import('./current-systems.ts');
  return readKitStatus(folder, readCurrentSystems(folder, now), now);
}
