/** Finds the backups whose file or folder is gone now, whatever their last test found. */
import type { PrerequisiteResult } from '../../../contract/prerequisites.ts';
import { type Absence, findAbsence, type Mount } from '../../base/files/mount-table.ts';
import type { SystemBackup } from '../../recovery/point-selection/backup-series.ts';
import { type FilledRunbook, isUrl } from './filled-runbook.ts';
import { sealedFolderOf } from '../../backups/sources/kit/copy-index.ts';
import { fullAddress, type LocatedCopy } from '../../detection/recognise/located-copies.ts';
import { siteOfBackup } from '../../runbooks/system-file/site-of.ts';

export type MissingBackup = PrerequisiteResult & { path: string };

interface Storage {
  mounts: readonly Mount[];
  copies: readonly LocatedCopy[];
}

interface Location {
  path: string;
  absence: Absence;
}

const ABSENCES: Readonly<Record<Absence['kind'], (path: string) => string>> = {
  missing: (path) => `${path} does not exist`,
  empty: (path) => `the folder ${path} is empty`,
  'no-match': (path) => `nothing matches ${path}`,
};

/** Returns one entry for each location of the backup. It is null if the backup may be there. */
function inspectLocations(
  { runbook, check }: SystemBackup,
  runbooks: readonly FilledRunbook[],
  mounts: readonly Mount[],
): (Location | null)[] {
  const filled = runbooks.find((one) => one.runbook.front.id === runbook);
  const block = filled?.runbook.checks.find(({ id }) => id === check)?.block;
  if (filled === undefined || block?.kind !== 'backup') return [];
  return [block.at, block.or_at?.at ?? '']
    .map((written) => filled.fill(written))
    .filter((at) => at !== '')
    .map((at) => {
      if (at.includes('{{') || isUrl(at) || siteOfBackup(at) !== null) return null;
      const path = filled.pathOf(at);
      const absence = findAbsence(path, mounts);
      return absence && { path, absence };
    });
}

/** A kit that was packed on this laptop does not stand in for the backup. */
function isInImportedKit(path: string, { copies, mounts }: Storage): boolean {
  const address = fullAddress(path, { resolve: () => path });
  return copies
    .filter(({ of, is_in_kit, is_packed_here }) => of === address && is_in_kit && is_packed_here !== true)
    .some(({ at }) => findAbsence(sealedFolderOf(at) ?? at, mounts) === null);
}

/** A laptop that has never tested the backup there, such as one that was just set up from a kit, has not lost it. */
function stateOf({ marks }: SystemBackup, absence: Absence, blocksRecovery: boolean): PrerequisiteResult['state'] {
  const [prefix = ''] = absence.path.split(/[*?[{]/u);
  if (!marks.some(({ path }) => path?.startsWith(prefix) ?? true)) return 'not-checked';
  return blocksRecovery ? 'failed' : 'warning';
}

/** @param runbooks The runbooks of one system. */
export function judgeMissingBackups(
  backups: readonly SystemBackup[],
  runbooks: readonly FilledRunbook[],
  storage: Storage,
): MissingBackup[] {
  return backups.flatMap((backup) => {
    const locations = inspectLocations(backup, runbooks, storage.mounts);
    const [first] = locations;
    // The second location is only a fallback, and may be a drive that is kept in a safe.
    if (first == null) return [];
    const { absence } = first;
    const isInKit = isInImportedKit(first.path, storage);
    const isGone = !isInKit && !locations.includes(null);
    const state = stateOf(backup, absence, isGone && (backup.isNeeded || backups.length === 1));
    // A laptop that only knows the backup from its kit tests the kit's copy.
    if (isInKit && state === 'not-checked') return [];
    const where = isGone ? '' : ' from its first location';
    return {
      path: absence.path,
      state,
      summary: `Backup “${backup.title}” is missing${where}: ${ABSENCES[absence.kind](absence.path)}. Mount its drive or share, or correct its location.`,
    };
  });
}
