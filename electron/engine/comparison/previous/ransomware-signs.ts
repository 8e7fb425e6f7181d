/**
 * Detects signs of ransomware in the files of a backup. High entropy alone is not enough, because new videos and files
 * that were always encrypted look the same. The signal is readable files disappearing while a similar number of
 * encrypted files appear.
 */
import { countOf } from '../../../contract/wording.ts';
import { NO_EXTENSION, OTHER_FILES } from '../../backups/names/file-groups.ts';
import { formatCount, type FoundChange } from './change.ts';
import type { ContentCounts, FileCounts } from './counts.ts';
import { sum } from '../../../contract/sum.ts';

/** Below this count, affected files are only reported if they make up most of the backup. */
const MIN_FILES = 5;
const MIN_OF_SMALL_BACKUP = 3;
/** This many affected files are reported regardless of backup size. */
const MANY_FILES = 20;
const LARGE_SHARE = 0.2;

const NO_FILES = { files: 0, leastNoise: 0, mostNoise: 0 };

const countFiles = ({ groups }: ContentCounts): number => sum(groups.map(({ files }) => files));
const isLargePart = (count: number, all: number): boolean => count >= Math.min(MANY_FILES, all * LARGE_SHARE);
const isEnough = (count: number, all: number): boolean =>
  count >= MIN_FILES || (count >= MIN_OF_SMALL_BACKUP && count * 2 > all);
const asSigns = (texts: readonly (string | false)[]): FoundChange[] =>
  texts.flatMap((text) => (text === false ? [] : [{ kind: 'ransomware', text }]));

const describeNotes = (count: number): string => `Found ${countOf(count, 'ransom note', 'ransom notes')}.`;
const describeLocked = (count: number): string =>
  `At least ${countOf(count, 'file is', 'files are')} encrypted and named with a known ransomware extension.`;

/** @param hasLostPart whether a dump or archive from the earlier backup is missing */
export function findSignsSince(before: FileCounts, now: FileCounts, hasLostPart: boolean): FoundChange[] {
  const had = before.content;
  const has = now.content;
  if (has === undefined) return [];
  if (had === undefined) return [...compareShareOfNoise(before, now), ...findSignsWithoutHistory(has)];
  const all = countFiles(had);
  const encrypted = countEncrypted(had, has);
  const renamed = Math.min(has.renamed - had.renamed, all - had.renamed - (countFiles(has) - has.renamed) + has.notes);
  const hasLocked = had.locked === 0 && has.locked >= (hasLostPart ? 1 : MIN_OF_SMALL_BACKUP);
  const [aboutFiles = false] = [
    isEnough(encrypted, all) && `At least ${formatCount(encrypted)} previously readable files are now encrypted.`,
    isEnough(renamed, all) &&
      isLargePart(renamed, all) &&
      `${formatCount(renamed)} files were renamed with an extension such as .locked.`,
    hasLocked && describeLocked(has.locked),
  ].filter((text) => text !== false);
  return asSigns([aboutFiles, has.notes > 2 * had.notes && describeNotes(has.notes)]);
}

function countEncrypted(had: ContentCounts, has: ContentCounts): number {
  const names = new Set([...had.groups, ...has.groups].map(({ name }) => name));
  const changes = [...names].map((name) => {
    const [before = NO_FILES, now = NO_FILES] = [had, has].map(({ groups }) => groups.find((one) => one.name === name));
    const readable = before.files - before.mostNoise;
    const gained = now.leastNoise - before.mostNoise;
    return {
      name,
      readable,
      lost: Math.max(0, readable - (now.files - now.leastNoise)),
      // If a group normally contains encrypted files, new ones are expected every day.
      gained: gained > before.mostNoise || now.leastNoise === now.files ? Math.max(0, gained) : 0,
    };
  });
  const inPlace = changes.map(({ readable, lost, gained }) =>
    isLargePart(Math.min(lost, gained), readable) ? Math.min(lost, gained) : 0,
  );
  // Some ransomware replaces the extension or the whole name.
  const moved = Math.min(
    sum(changes.map(({ readable, lost }) => (lost * 2 >= readable ? lost : 0))),
    sum(changes.map(({ name, gained }) => (name === OTHER_FILES || name === NO_EXTENSION ? gained : 0))),
  );
  return Math.max(sum(inPlace), isLargePart(moved, sum(changes.map(({ readable }) => readable))) ? moved : 0);
}

/** Fallback for counts from earlier versions, which stored only the fraction of high-entropy files. */
function compareShareOfNoise(before: FileCounts, now: FileCounts): FoundChange[] {
  if (Math.min(before.sampled, now.sampled) < MIN_FILES) return [];
  const [had = 0, has = 0] = [before, now].map(({ noise, sampled }) => Math.round((100 * noise) / sampled));
  return asSigns([has >= 50 && has - had >= 40 && `${has}% of the sampled files are encrypted (previously ${had}%).`]);
}

function findSignsWithoutHistory({ locked, notes, unreadable, renamed }: ContentCounts): FoundChange[] {
  const isLocked = locked >= MIN_OF_SMALL_BACKUP;
  const hasEncrypted = locked > 0 || Math.max(unreadable, renamed) >= MIN_OF_SMALL_BACKUP;
  return asSigns([isLocked && describeLocked(locked), notes > 0 && hasEncrypted && describeNotes(notes)]);
}

/**
 * Without a reference backup, unreadable documents raise no alarm, because some applications encrypt uploads and keep the
 * file names.
 */
export function findSignsInFirstBackup({ content }: FileCounts): FoundChange[] {
  if (content === undefined) return [];
  const signs = findSignsWithoutHistory(content);
  if (signs.length > 0) return signs;
  const { documents, unreadable, notes } = content;
  if (notes > 0) return [{ kind: 'noise', text: describeNotes(notes) }];
  if (unreadable < MIN_FILES || unreadable * 2 <= documents) return [];
  const text = `${unreadable} of ${documents} sampled documents and images contain random data. Unless the application encrypts them, this may indicate ransomware.`;
  return [{ kind: 'noise', text }];
}
