/** Applies what this laptop already knows to a backup that was named by its location. */
import { isVerified } from '../../../contract/nightly.ts';
import { hasWalArchive } from '../../../contract/point-in-time.ts';
import type { DatedRestorePoint, RecognisedBackup } from '../../../contract/restore-test.ts';
import type { BackupRestore } from '../../../contract/restore.ts';
import { describeSuspicion, findSuspicion } from '../../../contract/suspicion.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { findKnownLoss, readKnownResults, summarizeLosses } from '../../recovery/point-selection/point-findings.ts';
import { findOwnBackup } from '../nightly/own-backups.ts';

interface NamedPoint {
  backup: RecognisedBackup;
  time?: string | undefined;
}

function findEndOfReplay({ backup, time }: NamedPoint): number | null {
  if (!hasWalArchive(backup.engine, backup.source.wal)) return null;
  return time === undefined ? Infinity : Date.parse(time);
}

/** Only the backups of a saved system have a known host. */
export function warnOfSuspicion(folder: DataFolder, named: NamedPoint, copy: DatedRestorePoint): string[] {
  const suspicions = folder.suspicions();
  const own = suspicions.size === 0 ? null : findOwnBackup(folder, named.backup, undefined);
  const at = findEndOfReplay(named) ?? Date.parse(copy.made_at);
  const suspicion = findSuspicion(suspicions.get(own?.runbook.front.system ?? '') ?? [], at);
  return suspicion === undefined ? [] : [`Backup ${copy.name} is suspect. ${describeSuspicion(suspicion)}`];
}

/** A restore runs no queries and no comparisons, so it does not find what they have found. */
export function withKnownLoss(
  { journal }: DataFolder,
  named: NamedPoint,
  copy: DatedRestorePoint,
  result: Pick<BackupRestore, 'outcome' | 'summary'>,
): Pick<BackupRestore, 'outcome' | 'summary'> {
  if (!isVerified(result.outcome)) return result;
  const use = { place: { at: named.backup.source.at, check: null }, replayedTo: findEndOfReplay(named) };
  const loss = summarizeLosses(findKnownLoss(readKnownResults(journal), use, copy));
  if (loss === undefined) return result;
  const summary = `${result.summary} However, an earlier test has failed. ${loss} If that is fixed, test it again.`;
  return { outcome: 'fail', summary };
}
