/**
 * Reports every file at the requested location that is not tested, with the reason, so that nothing is skipped
 * silently.
 */
import { posix } from 'node:path';
import { SkippedFiles } from '../../../contract/restore-test.ts';
import { toDisplayName } from '../../backups/contents/count-tables.ts';
import type { FoundRestorePoint } from './find-restore-points.ts';
import { isDated, seriesPattern } from '../../backups/names/series.ts';
import { endsIn, hasBackupName } from '../../backups/names/extensions.ts';

export type PassedFiles = Partial<Record<SkippedFiles['reason'], readonly FoundRestorePoint[]>>;

const NAMES_SHOWN = 3;
const FOREIGN_ENDING = endsIn('foreign');
const SILENT_ENDING = /(?:^[^.]*|\.(?:bin|dat|data|raw|\d+))$/iu;

export function listPassedOver(files: PassedFiles): SkippedFiles[] {
  return SkippedFiles.shape.reason.options.flatMap((reason) => {
    const all = files[reason] ?? [];
    const names = all.slice(0, NAMES_SHOWN).map(({ name }) => toDisplayName(name));
    return all.length === 0 ? [] : [{ reason, names, count: all.length }];
  });
}

/** For example, `shop-2026-10-02.sql.gz.part` is an incomplete file in the series of `shop-2026-10-01.sql.gz`. */
export function isUnfinishedOf(file: FoundRestorePoint, copy: FoundRestorePoint): boolean {
  const stemOf = ({ name }: FoundRestorePoint): string => seriesPattern(name).replace(/\.[^/]*$/u, '');
  return stemOf(file) === stemOf(copy);
}

/** An unreadable folder could contain a newer backup. Returns warnings as full sentences. */
export function warnOfUnreadable(files: readonly FoundRestorePoint[]): string[] {
  const closed = files.filter((file) => file.closed === 'unreadable');
  if (closed.length === 0) return [];
  return [`Permission denied reading ${nameSome(closed)}, which may contain a newer backup.`];
}

/**
 * @param proven the latest backup of each tested series
 * @returns warnings as full sentences
 */
export function warnOfUnverifiedBackups(files: PassedFiles, proven: readonly FoundRestorePoint[]): string[] {
  const { unfinished = [], unreadable = [], 'too-many': unseen = [], 'unknown-kind': odd = [] } = files;
  const suspects = [
    ...unfinished.filter((file) => beginsWithBackupName(file) && !proven.some((copy) => isUnfinishedOf(file, copy))),
    ...[...odd, ...unreadable].filter((file) => file.closed === undefined && looksLikeBackup(file)),
  ];
  const verbs = suspects.length === 1 ? 'looks like a backup but was' : 'look like backups but were';
  return [
    ...warnOfUnreadable(unreadable),
    ...(suspects.length === 0 ? [] : [`${nameSome(suspects)} ${verbs} not tested.`]),
    ...(unseen.length === 0
      ? []
      : ['The location has too many files to inspect them all. Specify the folder of each backup.']),
  ];
}

export function looksLikeBackup({ name }: FoundRestorePoint): boolean {
  const own = posix.basename(name);
  return FOREIGN_ENDING.test(own) || (SILENT_ENDING.test(own) && (isDated(own) || /backup.|dump/iu.test(own)));
}

const beginsWithBackupName = ({ name }: FoundRestorePoint): boolean =>
  hasBackupName(name) || hasBackupName(name.replace(/\.[^./]*(?:\.\d+)?$/u, ''));

function nameSome(files: readonly FoundRestorePoint[]): string {
  return `${toDisplayName(files[0]?.name ?? '')}${files.length > 1 ? ` and ${files.length - 1} more` : ''}`;
}
