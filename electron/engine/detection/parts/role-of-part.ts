/**
 * Assigns each part a role, which determines the severity of a fault in it. The file type itself is determined by
 * content. Pure.
 */
import { BACKUP_WORD, hasSourceName } from '../../backups/names/part-names.ts';
import { inFolderOf } from '../../backups/names/folders.ts';
import { isDated } from '../../backups/names/series.ts';
import type { Sniffed } from './sniff-part.ts';
import { endsIn } from '../../backups/names/extensions.ts';

/**
 * - `main`: produced by the backup job, or the reason for the backup. A fault fails the backup.
 * - `side`: a fault causes a warning.
 * - `listed`: a dump among user files. It is listed but not opened, and does not affect the verdict.
 */
export type PartRole = 'main' | 'side' | 'listed';

export interface PartSigns {
  /** Path relative to the common folder. */
  path: string;
  sniffed: Sniffed;
  named: 'dump' | 'database' | 'archive' | null;
  /** Fraction of all restored bytes, from 0 to 1. */
  share: number;
  /** True if the file is inside a source code project. */
  isInSourceTree: boolean;
  /** True if the file is next to other SQL files that are not dumps. */
  isAmongSql: boolean;
  /**
   * `bundle`: dumps and archives near the top make up most of the backup. `collection`: the top-level folder contains
   * user files.
   */
  top: 'bundle' | 'collection' | 'other';
}

/** Maximum depth below the common folder. */
const NEAR_TOP = 3;
/** A part with this fraction of the total size is significant regardless of its location. */
export const LARGE_SHARE = 0.1;
export const MAX_SHARE = 0.5;

const OF_USERS = inFolderOf('users');
const OF_PROGRAMS = inFolderOf('programs');
const OF_STATE = inFolderOf('state');
/** These archives are usually created manually. Server jobs create tar archives. */
const HANDMADE = endsIn('zip');

const depthOf = (path: string): number => path.split('/').length;
const isInBackupFolder = (path: string): boolean => BACKUP_WORD.test(path.replace(/[^/]*$/u, ''));
export const isNearTop = (path: string): boolean => depthOf(path) <= NEAR_TOP || BACKUP_WORD.test(path);

/** Returns null if the file is not a part. */
export function roleOfPart(signs: PartSigns): PartRole | null {
  const { sniffed, named } = signs;
  const kind = sniffed === 'dump' || sniffed === 'database' || sniffed === 'archive' ? sniffed : named;
  if (kind === 'database') return roleOfDatabase(signs);
  if (kind === 'archive') return roleOfArchive(signs);
  if (sniffed === 'dump' || (kind === 'dump' && sniffed === 'hidden')) return roleOfDump(signs);
  if (kind === 'dump') return roleOfNamedDump(signs);
  // The file must be opened to tell whether it is a dump. If it is not, it is dropped later.
  const mayMatter = sniffed === 'hidden' && (signs.share >= LARGE_SHARE || BACKUP_WORD.test(signs.path));
  const role = mayMatter ? roleOfDump(signs) : null;
  return role === 'listed' ? null : role;
}

function roleOfDump({ path, share }: PartSigns): PartRole {
  if (share > MAX_SHARE) return 'main';
  if (OF_PROGRAMS.test(path) || OF_STATE.test(path)) return 'listed';
  if (OF_USERS.test(path)) return !isInBackupFolder(path) ? 'listed' : share >= LARGE_SHARE ? 'main' : 'side';
  return isNearTop(path) || share >= LARGE_SHARE ? 'main' : 'side';
}

/**
 * Handles a file that is named like a dump but contains something else, such as the output of a failed job or
 * handwritten SQL.
 */
function roleOfNamedDump(signs: PartSigns): PartRole | null {
  const { path, sniffed, share, isInSourceTree, isAmongSql } = signs;
  const role = roleOfDump(signs);
  if (role === 'listed') return null;
  const isOfJob = BACKUP_WORD.test(path) || isDated(path);
  if (!isOfJob && (hasSourceName(path) || isAmongSql)) return null;
  if (sniffed === 'failed-job') return role;
  if (sniffed !== 'text') return role === 'main' ? role : null;
  if (isOfJob || (share > MAX_SHARE && !isInSourceTree)) return role;
  // Short text may be an error message from an unknown dump tool.
  return isInSourceTree || !isNearTop(path) ? null : role;
}

function roleOfDatabase({ path, share, sniffed }: PartSigns): PartRole | null {
  if (share > MAX_SHARE && !OF_STATE.test(path)) return 'main';
  if (OF_PROGRAMS.test(path) || OF_STATE.test(path) || (OF_USERS.test(path) && !isInBackupFolder(path))) return null;
  if (isNearTop(path)) return 'main';
  return sniffed === 'database' || sniffed === 'hidden' ? 'side' : null;
}

function roleOfArchive({ path, share, named, top }: PartSigns): PartRole | null {
  const isForeign = OF_PROGRAMS.test(path) || OF_STATE.test(path) || OF_USERS.test(path);
  if (isForeign) return isInBackupFolder(path) && share >= LARGE_SHARE ? 'main' : null;
  if (named === null) return share > MAX_SHARE || BACKUP_WORD.test(path) ? 'main' : null;
  const isOfJob = top === 'bundle' || share >= LARGE_SHARE || !HANDMADE.test(path);
  if (BACKUP_WORD.test(path)) return isOfJob ? 'main' : null;
  return depthOf(path) === 1 && top !== 'collection' && isOfJob ? 'main' : null;
}

/**
 * Returns true if a database or dump may legitimately have no rows, such as an unused file in a project, an idle cache
 * or an application schema. If it had rows in the previous backup, the comparison still reports the loss.
 */
export function mayBeUnused({ path, sniffed, named, share, isInSourceTree }: PartSigns): boolean {
  if (sniffed === 'dump') return hasSourceName(path) && (isInSourceTree || share <= MAX_SHARE);
  if (sniffed !== 'database' && named !== 'database') return false;
  if (isInBackupFolder(path) && !/\.rdb$/iu.test(path)) return false;
  if (isInSourceTree) return !/prod/iu.test(path);
  return share <= MAX_SHARE && (depthOf(path) > 2 || /\.rdb$/iu.test(path));
}
