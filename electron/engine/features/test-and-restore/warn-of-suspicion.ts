/** Warns if a backup that was named by its location is suspect. */
import { hasWalArchive } from '../../../contract/point-in-time.ts';
import type { DatedRestorePoint, RecognisedBackup } from '../../../contract/restore-test.ts';
import { describeSuspicion, findSuspicion } from '../../../contract/suspicion.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { findOwnBackup } from '../nightly/own-backups.ts';

/** Only the backups of a saved system have a known host. */
export function warnOfSuspicion(
  folder: DataFolder,
  { backup, time }: { backup: RecognisedBackup; time?: string | undefined },
  copy: DatedRestorePoint,
): string[] {
  const suspicions = folder.suspicions();
  const system = suspicions.size === 0 ? undefined : findOwnBackup(folder, backup, undefined)?.runbook.front.system;
  const replayedTo = time === undefined ? Infinity : Date.parse(time);
  const at = hasWalArchive(backup.engine, backup.source.wal) ? replayedTo : Date.parse(copy.made_at);
  const suspicion = findSuspicion(suspicions.get(system ?? '') ?? [], at);
  return suspicion === undefined ? [] : [`Backup ${copy.name} is suspect. ${describeSuspicion(suspicion)}`];
}
