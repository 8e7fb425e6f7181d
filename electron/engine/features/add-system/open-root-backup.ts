/** Unlocks the backup of a lost server, selects its restore point, and starts it. */
import { requireOneBackup, requireOneSeries } from '../../detection/recognise/require-one.ts';
import { report } from './report-progress.ts';
import { type RunningCopy, startServerCopy } from '../lost-server/server-copy.ts';
import type { BackupSource } from '../../../contract/restore-test.ts';
import { type BackupSearch, unlockerOf } from './found-backups.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import type { RootBackup } from '../../../contract/add-system.ts';
import { chooseRestorePoint } from '../../checks/restore-test/run-restore-test.ts';

export interface LostServer {
  copy: RunningCopy;
  source: BackupSource;
  passphrase: Uint8Array | undefined;
}

export async function openRootBackup(folder: DataFolder, root: RootBackup, search: BackupSearch): Promise<LostServer> {
  const { source, time, sandbox = null } = root;
  const { by, signal } = search;
  report(search, 'boot', `Looking for backups in ${source.at}`);
  const { backup, passphrase } = await unlockerOf(folder, search)(source, search.passphrase, () => {});
  if (backup.source.at !== backup.pattern) requireOneBackup(backup);
  if (source.stanza === undefined) requireOneSeries(backup);
  const opened = { backup, passphrase, by, signal };
  const point = time === undefined ? chooseRestorePoint(opened) : await folder.proofs.selectForTime(opened, time);
  const copy = await startServerCopy(folder, {
    ...opened,
    copy: point,
    sandbox,
    onProgress: (progress) => search.onProgress({ ...progress, doing: `Restoring ${point.name} into a sandbox` }),
    onStage: (doing) => report(search, 'boot', doing),
  });
  return { copy, source: { ...backup.source, at: backup.pattern }, passphrase };
}
