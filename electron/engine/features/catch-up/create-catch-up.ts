import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import type { CatchUp } from '../../rebuild/catch-up.ts';

/** Loads the readers only when a rebuild needs them. */
export function createCatchUp(getFolder: () => DataFolder): CatchUp {
  return async (request) => (await import('./catch-up.ts')).catchUp(getFolder(), request);
}
