/** Builds the spec for testing one restore point of a recognised backup series. */
import type { BackupFormatId } from '../../../contract/check.ts';
import type { DatedRestorePoint, RecognisedBackup } from '../../../contract/restore-test.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { checkUnopened } from '../restore-points/check-unopened.ts';
import { withWalArchive } from '../restore-points/detect-content.ts';
import { findRestorePoints } from '../restore-points/find-restore-points.ts';
import { identifyRestorePoint, resultOfUnopened } from '../restore-points/identify-restore-point.ts';
import { backupFailed } from '../../backups/core/fault.ts';
import { repositoryOf } from '../formats/registry.ts';
import { hasPassword } from './describe-backup.ts';
import { BACKUP_SECRET, specFor, type BackupSpec } from '../../backups/core/spec.ts';
import { withLocation } from '../restore-points/with-location.ts';
import { unknown, type CheckVerdict } from '../../backups/core/outcome.ts';
import { hasWalArchive } from '../../../contract/point-in-time.ts';

export interface SpecRequest {
  backup: RecognisedBackup;
  /** The point in time to which a WAL archive is replayed. Defaults to its end. */
  time?: string | undefined;
  /** Lets the archive end before that time. */
  isCutoff?: boolean | undefined;
  /** Its secret must be in the context's secrets. */
  key?: BackupSpec['key'];
  /** Additional fields from a runbook check. Paths must be absolute. */
  check?:
    | Partial<
        Pick<
          BackupSpec,
          | 'max_age'
          | 'rpo'
          | 'wal_rpo'
          | 'sums'
          | 'sha256'
          | 'restore'
          | 'cipher'
          | 'rows'
          | 'holds'
          | 'only'
          | 'restores'
        >
      >
    | undefined;
  /** Size of the production backup if this one is a sample, in bytes or as a string such as "300GB". */
  fullSize?: number | string | undefined;
}

/** An older backup may have a different format than the latest. Returns a verdict if there is nothing to restore. */
export async function buildSpec(
  request: SpecRequest,
  copy: DatedRestorePoint,
  context: BackupContext,
): Promise<BackupSpec | CheckVerdict> {
  const { backup, key, fullSize, check, time, isCutoff } = request;
  const isReplayed = time !== undefined && hasWalArchive(backup.engine, backup.source.wal);
  const restore = isReplayed ? { ...check?.restore, target: time } : check?.restore;
  const probeOf = (engine: BackupFormatId, at: string, answer: RecognisedBackup['cipher']): BackupSpec => ({
    ...specFor({ ...backup.source, at }, engine),
    ...check,
    wal: backup.source.wal ?? backup.unused_wal,
    restore,
    ...(isReplayed && { isCutoff }),
    listedAs: copy.name,
    level: key === undefined ? 'restored' : 'key-proven',
    key,
    full_size: typeof fullSize === 'number' ? `${fullSize}B` : fullSize,
    cipher:
      check?.cipher ??
      (answer === undefined && !hasPassword(engine, backup.is_encrypted)
        ? undefined
        : { secret: context.passwordSecret ?? BACKUP_SECRET, answer }),
  });
  if (backup.engine !== null && repositoryOf(backup.engine) !== null)
    return {
      ...probeOf(backup.engine, copy.at ?? backup.pattern, backup.cipher),
      restore: { ...restore, set: copy.name },
    };
  const at = copy.at ?? backup.source.at;
  // A folder of plain files has no header to detect.
  const isKnown = check?.cipher !== undefined || backup.engine === 'folder';
  if (isKnown && backup.engine !== null) return probeOf(backup.engine, at, undefined);
  const kind = await withLocation(backup.source, context, async (place) => {
    const [found] = (await findRestorePoints(at, place)).copies;
    if (found === undefined) return null;
    const identified = withWalArchive(await identifyRestorePoint(found, place, context), backup.source.wal);
    return identified.engine === null
      ? checkUnopened(identified, found, { place, context, isPart: false })
      : identified;
  });
  if (kind === null) return backupFailed('missing', `No backup found at ${at}.`, { path: at, level: null });
  // Otherwise an older backup in another format would be reported as recovered to the time.
  if (isReplayed && kind.engine !== null && kind.engine !== backup.engine)
    return unknown('refused', `${copy.name} is not a base backup, so the WAL cannot be replayed on it.`);
  if (kind.engine !== null) return probeOf(kind.engine, at, kind.cipher);
  return resultOfUnopened(kind, { ...copy, at }, backup.engine !== null);
}
