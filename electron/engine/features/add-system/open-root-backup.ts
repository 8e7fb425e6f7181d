/** Unlocks the backup of a lost server, selects its restore point, and starts it. */
import { EngineError } from '../../../contract/errors.ts';
import { report } from './report-progress.ts';
import { type RunningCopy, startServerCopy } from '../lost-server/server-copy.ts';
import type { BackupSource, RecognisedBackup } from '../../../contract/prove.ts';
import type { BackupSearch } from './found-backups.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import type { RootBackup } from '../../../contract/add-system.ts';
import { chooseRestorePoint } from '../../checks/restore-test/proofs.ts';

export interface LostServer {
  copy: RunningCopy;
  source: BackupSource;
  /** What the search for the server's data needs in order to open the same restore point. */
  access: Pick<BackupSearch, 'passphrase' | 'time'>;
}

function requireOneBackup(
  { source, pattern, others, other_stanzas: series = [] }: RecognisedBackup,
  asked: BackupSource,
): void {
  if (others.length > 0 && source.at !== pattern)
    throw new EngineError('usage', `There are several backups at ${source.at}.`, {
      hint: `Name that of the server's root first: ${[pattern, ...others].join(', ')}`,
    });
  if (series.length > 0 && asked.stanza === undefined)
    throw new EngineError('usage', 'The repository has several series of backups.', {
      hint: `Name that of the server's root (--stanza): ${[source.stanza ?? [], series].flat().join(', ')}`,
    });
}

export async function openRootBackup(folder: DataFolder, root: RootBackup, search: BackupSearch): Promise<LostServer> {
  const { source, time, sandbox = null } = root;
  const { by, signal, unlock } = search;
  report(search, `Looking for backups in ${source.at}`);
  const { backup, passphrase } = (await unlock?.(source, search.passphrase, () => {})) ?? {
    backup: await folder.proofs.recognise(source, search),
    passphrase: search.passphrase,
  };
  requireOneBackup(backup, source);
  const opened = { backup, passphrase, by, signal };
  const point = time === undefined ? chooseRestorePoint(opened) : await folder.proofs.selectForTime(opened, time);
  const copy = await startServerCopy(folder, {
    ...opened,
    copy: point,
    sandbox,
    onProgress: (progress) => search.onProgress({ ...progress, doing: `Restoring ${point.name} into a sandbox` }),
    onStage: (doing) => report(search, doing),
  });
  return { copy, source: { ...backup.source, at: backup.pattern }, access: { passphrase, time } };
}
