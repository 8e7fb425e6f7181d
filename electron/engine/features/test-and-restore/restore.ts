/** Restores a backup to a permanent target. The request is recorded in the audit log before anything is written. */
import { randomBytes } from 'node:crypto';
import { toEnvelope } from '../../../contract/errors.ts';
import { BackupRestore } from '../../../contract/restore.ts';
import { chooseRestorePoint } from '../../checks/restore-test/run-restore-test.ts';
import { checkTarget, type RestoreRequest, restoreToTarget } from '../../checks/restore-test/restore-to-target.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { describeNearest } from '../../detection/recognise/select-for-time.ts';
import { hasWalArchive } from '../../../contract/point-in-time.ts';
import { warnOfSuspicion, withKnownLoss } from './known-faults.ts';

/**
 * A corrupt backup, a server that rejects the data and a cancelled restore are returned as results.
 * @throws EngineError if the request is rejected before anything is written: the target is in use, a password is
 * required or a table does not exist.
 */
export async function restoreBackup(folder: DataFolder, request: RestoreRequest): Promise<BackupRestore> {
  const { proofs, journal } = folder;
  const { backup, target, only = null, by, time } = request;
  const copy = time === undefined ? chooseRestorePoint(request) : await proofs.selectForTime(request, time);
  const about = { id: randomBytes(6).toString('hex'), name: backup.name, to: target.at, only };
  const record = (type: 'restore.started' | 'restore.ended', data: Record<string, string>): void => {
    journal.append({ type, run: null, actor: 'engine', data: { ...about, copy: copy.name, ...data } });
  };
  return proofs.withContext(backup.source, request, async (context, env) => {
    const free = await checkTarget(request, env, context);
    record('restore.started', { at: backup.pattern, by, ...(time === undefined ? {} : { time }) });
    const result = await restoreToTarget(request, copy, free, context).catch((thrown: unknown) => {
      record('restore.ended', { outcome: 'unknown', error: toEnvelope(thrown).code });
      throw thrown;
    });
    // A missing newer backup matters for a restore just as it does for a restore test.
    const missing = copy === backup.copies[0] ? (backup.warnings ?? []) : [];
    const warnings = [...warnOfSuspicion(folder, request, copy), ...missing];
    const warned = warnings.length > 0 && result.outcome === 'pass' ? 'warn' : result.outcome;
    const { outcome, summary } = withKnownLoss(folder, request, copy, { ...result, outcome: warned });
    record('restore.ended', { outcome, written: result.written });
    const notes = [...warnings, ...(time === undefined ? [] : describeNearest(backup, copy, time)), ...result.notes];
    const recovered =
      time !== undefined && result.written !== 'nothing' && hasWalArchive(backup.engine, backup.source.wal);
    return BackupRestore.parse({
      ...about,
      ...result,
      copy,
      outcome,
      summary,
      notes,
      ...(recovered ? { recovered_to: time } : {}),
    });
  });
}
