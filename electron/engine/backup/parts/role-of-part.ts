/** Content decides what a file is. Its role in the backup decides how much a fault in it counts. Pure. */
import { BACKUP_WORD, hasSourceName } from '../names/part-names.ts';
import { inFolderOf } from '../names/folders.ts';
import { isDated } from '../names/series.ts';
import type { Sniffed } from './sniff-part.ts';
import { endsIn } from '../names/endings.ts';

/**
 * - `main`: the backup job produced it, or it is the point of the backup. If it is broken, the backup fails.
 * - `side`: if it is broken, the backup gets a warning.
 * - `listed`: a dump that belongs to somebody's files. It is named, but not opened, and has no effect on the verdict.
 */
export type PartRole = 'main' | 'side' | 'listed';

export interface PartSigns {
  /** Below the folder that all files have in common. */
  path: string;
  sniffed: Sniffed;
  named: 'dump' | 'database' | 'archive' | null;
  /** Of all restored bytes, from 0 to 1. */
  share: number;
  /** It is in a project with source code. */
  isInSourceTree: boolean;
  /** It is beside other SQL files that are not dumps. */
  isAmongSql: boolean;
  /** `bundle`: dumps and archives near the top are most of the backup. `collection`: the top folder has somebody's files. */
  top: 'bundle' | 'collection' | 'other';
}

/** Levels below the common folder. */
const NEAR_TOP = 3;
/** A part with this share of the bytes matters wherever it is. */
export const LARGE_SHARE = 0.1;
export const MOST_SHARE = 0.5;

const [OF_USERS, OF_PROGRAMS, OF_STATE] = [inFolderOf('users'), inFolderOf('programs'), inFolderOf('state')];
/** People make these by hand. A job on a server makes tar archives. */
const HANDMADE = endsIn('zip');

const depthOf = (path: string): number => path.split('/').length;
const isInBackupFolder = (path: string): boolean => BACKUP_WORD.test(path.replace(/[^/]*$/u, ''));
export const isNearTop = (path: string): boolean => depthOf(path) <= NEAR_TOP || BACKUP_WORD.test(path);

/** @returns null for a file that is not a part */
export function roleOfPart(signs: PartSigns): PartRole | null {
  const { sniffed, named } = signs;
  const kind = sniffed === 'dump' || sniffed === 'database' || sniffed === 'archive' ? sniffed : named;
  if (kind === 'database') return roleOfDatabase(signs);
  if (kind === 'archive') return roleOfArchive(signs);
  if (sniffed === 'dump' || (kind === 'dump' && sniffed === 'hidden')) return roleOfDump(signs);
  if (kind === 'dump') return roleOfNamedDump(signs);
  // Only opening it shows whether it is a dump. If it is not, it is dropped.
  const mayMatter = sniffed === 'hidden' && (signs.share >= LARGE_SHARE || BACKUP_WORD.test(signs.path));
  const role = mayMatter ? roleOfDump(signs) : null;
  return role === 'listed' ? null : role;
}

function roleOfDump({ path, share }: PartSigns): PartRole {
  if (share > MOST_SHARE) return 'main';
  if (OF_PROGRAMS.test(path) || OF_STATE.test(path)) return 'listed';
  if (OF_USERS.test(path)) return !isInBackupFolder(path) ? 'listed' : share >= LARGE_SHARE ? 'main' : 'side';
  return isNearTop(path) || share >= LARGE_SHARE ? 'main' : 'side';
}

/** It has the name of a dump, and other content: what a failed job leaves, or SQL that somebody wrote. */
function roleOfNamedDump(signs: PartSigns): PartRole | null {
  const { path, sniffed, share, isInSourceTree, isAmongSql } = signs;
  const role = roleOfDump(signs);
  if (role === 'listed') return null;
  const isOfJob = BACKUP_WORD.test(path) || isDated(path);
  if (!isOfJob && (hasSourceName(path) || isAmongSql)) return null;
  if (sniffed === 'failed-job') return role;
  if (sniffed !== 'text') return role === 'main' ? role : null;
  if (isOfJob || (share > MOST_SHARE && !isInSourceTree)) return role;
  // A short text may be the error message of a program that we do not know.
  return isInSourceTree || !isNearTop(path) ? null : role;
}

function roleOfDatabase({ path, share, sniffed }: PartSigns): PartRole | null {
  if (share > MOST_SHARE && !OF_STATE.test(path)) return 'main';
  if (OF_PROGRAMS.test(path) || OF_STATE.test(path) || (OF_USERS.test(path) && !isInBackupFolder(path))) return null;
  if (isNearTop(path)) return 'main';
  return sniffed === 'database' || sniffed === 'hidden' ? 'side' : null;
}

function roleOfArchive({ path, share, named, top }: PartSigns): PartRole | null {
  const isForeign = OF_PROGRAMS.test(path) || OF_STATE.test(path) || OF_USERS.test(path);
  if (isForeign) return isInBackupFolder(path) && share >= LARGE_SHARE ? 'main' : null;
  if (named === null) return share > MOST_SHARE || BACKUP_WORD.test(path) ? 'main' : null;
  const isOfJob = top === 'bundle' || share >= LARGE_SHARE || !HANDMADE.test(path);
  if (BACKUP_WORD.test(path)) return isOfJob ? 'main' : null;
  return depthOf(path) === 1 && top !== 'collection' && isOfJob ? 'main' : null;
}

/**
 * Whether a database or a dump may have no rows without being a fault: an unused file in a project, an idle cache, the schema
 * of a program. If it had rows in the previous backup, the comparison reports that.
 */
export function mayBeUnused({ path, sniffed, named, share, isInSourceTree }: PartSigns): boolean {
  if (sniffed === 'dump') return hasSourceName(path) && (isInSourceTree || share <= MOST_SHARE);
  if (sniffed !== 'database' && named !== 'database') return false;
  if (isInBackupFolder(path) && !/\.rdb$/iu.test(path)) return false;
  if (isInSourceTree) return !/prod/iu.test(path);
  return share <= MOST_SHARE && (depthOf(path) > 2 || /\.rdb$/iu.test(path));
}
