/** The WAL archive that `wal` names for a series of pg_basebackup backups. */
import type { CoveredRange } from '../../../../contract/point-in-time.ts';
import type { DatedRestorePoint } from '../../../../contract/restore-test.ts';
import { type BaseBackup, readCoverage } from '../replay/read-coverage.ts';
import { listWalFolder, openWalFolder, type WalPaths } from '../replay/wal-folder.ts';
import type { WalReader } from '../replay/wal-reader.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import { backupFailed } from '../../../backups/core/fault.ts';
import { InconclusiveError, type CheckVerdict } from '../../../backups/core/outcome.ts';
import type { BackupSpec } from '../../../backups/core/spec.ts';
import type { BackupLocation } from '../../../backups/sources/location.ts';
import { isS3Address } from '../../../backups/sources/s3/s3-address.ts';
import { withStoredCredentials } from '../../../backups/sources/s3/stored-credentials.ts';
import { withLocalMirror } from '../../../backups/sources/with-local-mirror.ts';
import { parseBackupLabel, readStoredLabel } from './backup-label.ts';

/** Files in a bucket are only downloaded when they are read. */
export async function withSeparateArchive<T>(
  spec: BackupSpec,
  context: BackupContext,
  work: (paths: WalPaths, context: BackupContext) => Promise<T>,
): Promise<T | CheckVerdict> {
  const archive: BackupSpec = { ...spec, at: spec.wal ?? '', level: 'listed' };
  const open = async ({ at }: BackupSpec, here: BackupContext): Promise<T | CheckVerdict> => {
    const paths = listWalFolder(here.resolve(at));
    return paths.size > 0 ? work(paths, here) : backupFailed('missing', `No WAL was found at ${archive.at}.`, {});
  };
  if (!archive.at.includes('://')) return open(archive, context);
  if (!isS3Address(archive.at))
    throw new InconclusiveError('unsupported', 'The WAL archive must be a folder or an s3:// URL. Mount it first.');
  const mirror = (withKeys: BackupContext) => withLocalMirror(archive, withKeys, { index: /\.history/u, work: open });
  return context.stored === undefined ? withStoredCredentials(archive, context, mirror) : mirror(context);
}

/**
 * The archive's own record of a backup gives its last segment. Its times lack a UTC offset, so the end of the backup
 * is the last timestamp in that segment.
 */
export async function describeBaseBackup(wal: WalReader, name: string, first: string): Promise<BaseBackup | null> {
  const history = wal.files.names.find((one) => one.startsWith(first) && one.endsWith('.backup'));
  const last = /^STOP WAL LOCATION: \S+ \(file ([0-9A-F]{24})\)/mu.exec(await wal.text(history ?? ''))?.[1] ?? first;
  const { at } = await wal.findEnd(wal.segments.filter((segment) => first <= segment && segment <= last));
  return at === -Infinity ? null : { name, endedMs: at, wal: { first, last } };
}

/** @param copies Latest first. */
export function readSeriesCoverage(
  spec: BackupSpec,
  copies: readonly DatedRestorePoint[],
  place: BackupLocation,
  context: BackupContext,
): Promise<CoveredRange[] | CheckVerdict> {
  return withSeparateArchive(spec, context, async (paths, here) => {
    const wal = openWalFolder(paths, here);
    const backups: BaseBackup[] = [];
    for (const { name, at = '' } of copies) {
      const first = parseBackupLabel(await readStoredLabel(at, place, context))?.firstSegment ?? null;
      backups.push(...(first === null ? [] : [(await describeBaseBackup(wal, name, first)) ?? []].flat()));
    }
    return readCoverage(wal, backups);
  });
}
