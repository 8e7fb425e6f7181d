/** Finds the backups whose file or folder is gone now, whatever their last test found. */
import type { PrerequisiteResult } from '../../../contract/prerequisites.ts';
import { type Absence, findAbsence, type Mount } from '../../base/files/mount-table.ts';
import type { SystemBackup } from '../../recovery/point-selection/backup-series.ts';
import { type FilledRunbook, isUrl } from './filled-runbook.ts';
import { siteOfBackup } from '../../runbooks/system-file/site-of.ts';

export type MissingBackup = PrerequisiteResult & { path: string };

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
): (Absence | null)[] {
  const filled = runbooks.find((one) => one.runbook.front.id === runbook);
  const block = filled?.runbook.checks.find(({ id }) => id === check)?.block;
  if (filled === undefined || block?.kind !== 'backup') return [];
  return [block.at, block.or_at?.at ?? '']
    .map((written) => filled.fill(written))
    .filter((at) => at !== '')
    .map((at) =>
      at.includes('{{') || isUrl(at) || siteOfBackup(at) !== null ? null : findAbsence(filled.pathOf(at), mounts),
    );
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
  mounts: readonly Mount[],
): MissingBackup[] {
  return backups.flatMap((backup) => {
    const locations = inspectLocations(backup, runbooks, mounts);
    const [first] = locations;
    // The second location is only a fallback, and may be a drive that is kept in a safe.
    if (first == null) return [];
    const isGone = !locations.includes(null);
    const where = isGone ? '' : ' from its first location';
    return {
      path: first.path,
      state: stateOf(backup, first, isGone && (backup.isNeeded || backups.length === 1)),
      summary: `Backup “${backup.title}” is missing${where}: ${ABSENCES[first.kind](first.path)}. Mount its drive or share, or correct its location.`,
    };
  });
}
