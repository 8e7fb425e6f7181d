/** Refreshes the snapshot of a system from the source that its file names. */
import { dirname } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import type { RefreshResult } from '../../../contract/snapshot.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import type { OwnSystemFile } from '../../data-folder/open/own-system-files.ts';
import { openSource } from '../../platforms/open-source.ts';
import type { Reading } from '../../snapshots/store/source.ts';
import { measureProduction } from './record-baseline.ts';
import { ensureSnapshotKey } from './snapshot-key.ts';
import { type RefreshOptions, trySnapshot } from './take-snapshot.ts';
import { createTimeRecorder } from './compare-clock.ts';
import type { SourceRequest } from '../../snapshots/sources/source-request.ts';
import { isLostAddress } from '../../../contract/lost-server.ts';
import { siteOfSystem } from '../../runbooks/system-file/site-of.ts';

/**
 * If production cannot be read or copied, or the refresh is stopped, the result has an `error`.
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
  const request: SourceRequest = {
    settings,
    definition,
    baseDir: dirname(path),
    onTime: createTimeRecorder(folder),
  };
  const measure = (reading: Reading) => measureProduction(folder, { system, request, reading, signal: options.signal });
  const { result } = await trySnapshot(
    folder,
    { ...options, system, settings, exclude: settings.exclude, measure },
    async () => {
      if (options.by !== null && options.checkOnly !== true) await ensureSnapshotKey(folder, options.by);
      return openSource(folder, request);
    },
  );
  return result;
}

/** A server that was added from a backup has none until it is rebuilt. */
export const hasProduction = ({ runbooks }: OwnSystemFile): boolean => !isLostAddress(siteOfSystem(runbooks));
