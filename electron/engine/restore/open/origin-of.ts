/** Locates and dates a backup that is being opened. No side effects. */
import { posix } from 'node:path';
import type { BackupFacts } from '../../../contract/backup-facts.ts';
import type { ContentOrigin } from '../../backups/core/content-origin.ts';
import type { BackupTiming } from '../../backups/core/reading.ts';
import { timeOfPart } from '../../detection/parts/date-parts.ts';
import { type FoundPart, isEssential } from '../../detection/parts/find-parts.ts';

export interface Enclosure {
  outer: ContentOrigin;
  /** The part as it was found in the outer backup. */
  found: FoundPart;
}

export const savedPathsOf = ({ paths = [] }: BackupFacts): string[] => [paths].flat();

export function originOf(
  { timing, facts }: { timing: BackupTiming | null; facts: BackupFacts },
  enclosure: Enclosure | undefined,
  now: number,
): ContentOrigin {
  const savedPaths = savedPathsOf(facts);
  if (enclosure === undefined) {
    const time = timing ?? { at: now, atLatest: now, source: 'file' };
    return { path: '', depth: 0, successor: undefined, isEssential: true, time, savedPaths };
  }
  const { outer, found } = enclosure;
  const own = timeOfPart(found, timing);
  return {
    path: posix.join(outer.path, found.name),
    depth: outer.depth + 1,
    successor: found.rank > 0 ? posix.join(outer.path, found.series) : outer.successor,
    isEssential: isEssential(found),
    time: own === undefined || own.at > outer.time.atLatest ? outer.time : own,
    savedPaths,
  };
}
