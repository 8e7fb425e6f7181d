/** Refreshes the snapshot of a system from the source that its file names. */
import { dirname } from 'node:path';
import { describeError, EngineError } from '../../../contract/errors.ts';
import type { RefreshResult } from '../../../contract/snapshot.ts';
import { iso } from '../../../contract/wording.ts';
import type { DataFolder } from '../../console/data-folder/open-data-folder.ts';
import type { OwnSystemFile } from '../../console/data-folder/own-system-files.ts';
import { SnapshotCatalog } from '../snapshot/catalog.ts';
import { openSource } from '../sources/open-source.ts';
import { ensureSnapshotKey } from './snapshot-key.ts';
import { type RefreshOptions, takeSnapshot } from './take-snapshot.ts';

/**
 * If production cannot be read or copied, the result has an `error`.
 * @throws EngineError `refused` if the system has no `snapshot` field
 */
export async function refreshSystem(
  folder: DataFolder,
  { path, definition }: Pick<OwnSystemFile, 'path' | 'definition'>,
  options: RefreshOptions,
): Promise<RefreshResult> {
  const { system, snapshot: settings } = definition;
  if (settings === undefined)
    throw new EngineError('refused', `System ${system} has no snapshots.`, {
      hint: `To take the first one, run: blackstart system add ${system} --from ssh://USER@HOST`,
    });
  const at = iso(folder.options.clock.now());
  try {
    if (options.by !== null && options.checkOnly !== true) await ensureSnapshotKey(folder, options.by);
    const source = openSource(folder, { settings, definition, baseDir: dirname(path) });
    return await takeSnapshot(folder, { ...options, system, source });
  } catch (thrown) {
    if (!(thrown instanceof EngineError)) throw thrown;
    const { last } = new SnapshotCatalog(folder.dataDir).history(system);
    if (last !== null && last.at >= at) return last;
    const snapshot = last?.snapshot ?? null;
    return { system, at, outcome: 'failed', snapshot, changes: [], stored_bytes: 0, error: describeError(thrown) };
  }
}
