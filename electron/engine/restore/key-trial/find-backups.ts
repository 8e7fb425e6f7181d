/** Finds the backups at a location for key verification. Nothing is decrypted here. */
import type { BackupFormatId } from '../../../contract/check.ts';
import { EngineError } from '../../../contract/errors.ts';
import type { BackupInSet } from '../../../contract/key-register.ts';
import type { StoredLocation } from '../../keys/register/backup-access.ts';
import { listSome } from '../../backups/contents/list-some.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { findAtAnyDepth, type FoundRestorePoint } from '../../detection/restore-points/find-restore-points.ts';
import { type RestorePointSeries, groupSeries } from '../../detection/restore-points/group-series.ts';
import { warnOfMissingBackups } from '../../detection/restore-points/missing-backups.ts';
import { isUnfinishedOf } from '../../detection/restore-points/passed-over.ts';
import type { RepositoryFormat } from '../../backups/formats/format.ts';
import { FORMATS } from '../../detection/formats/registry.ts';
import { withoutGrowingCopies } from '../../detection/recognise/recognise.ts';
import type { BackupLocation } from '../../backups/sources/location.ts';
import { nameEncryption } from './try-file.ts';
import { hasBackupName } from '../../backups/names/extensions.ts';

export interface FoundBackup extends RestorePointSeries {
  oldest: FoundRestorePoint;
  encryption: string | null;
  repository: { engine: BackupFormatId; format: RepositoryFormat } | null;
}

export interface FoundBackups {
  backups: FoundBackup[];
  /** Reasons why the list may be incomplete, without a trailing full stop. */
  obstacles: string[];
  /** Warnings that a newer backup may be missing. */
  warnings: string[];
}

/**
 * Notes and scripts are skipped.
 * @throws EngineError `not-found` if there is no backup
 */
export async function findBackups(
  { at, isOneBackup }: StoredLocation,
  place: BackupLocation,
  context: BackupContext,
): Promise<FoundBackups> {
  const found = await withoutGrowingCopies(await findAtAnyDepth(at, place), place);
  const [newest] = found.copies;
  const all =
    isOneBackup === true && newest !== undefined && !found.isNamedAlone
      ? [{ pattern: at, newest, copies: found.copies }]
      : await groupSeries(found, place);
  const closed = found.others.filter((file) => file.closed !== undefined).map(({ name }) => name);
  const obstacles = closed.length === 0 ? [] : [`Blackstart could not read ${listSome(closed)}`];
  const backups = new Array<FoundBackup>();
  const warnings = new Array<string>();
  for (const series of found.isNamedAlone ? all.slice(0, 1) : all) {
    context.signal.throwIfAborted();
    const backup = await lookAtSeries(series, place, context);
    if (!found.isNamedAlone && isOneBackup !== true && !isBackup(backup)) continue;
    backups.push(backup);
    const unfinished = found.unfinished.filter((file) => isUnfinishedOf(file, series.newest));
    if (!found.isNamedAlone) warnings.push(...(await warnOfMissingBackups(series, unfinished, [], place)));
  }
  if (backups.length === 0 && obstacles.length === 0)
    throw new EngineError('not-found', `No backup found at ${at}.`, {
      hint: 'Check the path and make sure that the disk or share is mounted.',
    });
  return { backups, obstacles, warnings };
}

const isBackup = ({ encryption, newest, copies }: FoundBackup): boolean =>
  encryption !== null || newest.folder !== undefined || copies.length > 1 || hasBackupName(newest.name);

async function lookAtSeries(
  series: RestorePointSeries,
  place: BackupLocation,
  context: BackupContext,
): Promise<FoundBackup> {
  const { newest, copies } = series;
  const oldest = copies.at(-1) ?? newest;
  const engine = newest.folder?.engine ?? null;
  const format = engine === null ? null : FORMATS[engine];
  if (engine !== null && format !== null && 'repository' in format)
    return { ...series, oldest, encryption: format.repository.title, repository: { engine, format } };
  return { ...series, oldest, encryption: await nameEncryption(newest, place, context), repository: null };
}

export function viewBackup({ encryption, repository, copies, oldest, newest }: FoundBackup): BackupInSet {
  const view = ({ name, at, size, madeMs }: FoundRestorePoint): BackupInSet['newest'] => ({
    name,
    at,
    size,
    made_at: new Date(madeMs).toISOString(),
  });
  return {
    encryption,
    is_repository: repository !== null,
    copies: copies.length,
    oldest: view(oldest),
    newest: view(newest),
  };
}
