/** Detects missing or shrunken folders, empty or zero-filled files, and missing or modified config files. */
import { countOf, formatBytes } from '../../../contract/wording.ts';
import { toDisplayName } from '../../backups/contents/count-tables.ts';
import { seriesPattern } from '../../backups/names/series.ts';
import { formatCount, type FoundChange, isSignificantLoss } from './change.ts';
import type { FileCounts, FolderCount } from './counts.ts';

/** Above this count, top-level folders are probably per customer or per upload, so deleting one is normal. */
const MAX_MAIN_FOLDERS = 40;
/** Any other folder is compared only if it has at least this fraction of all files. */
const LARGE_SHARE = 0.1;
const MIN_LOST_BYTES = 100_000;
const MIN_SAMPLED = 4;
const NOTHING = { files: 0, bytes: 0, empty: 0 };

const levelOf = (folder: string): number => folder.split('/').length - 1;
const filesOf = (count: number): string => countOf(count, 'file', 'files');

/**
 * Returns a function that maps paths in the earlier backup to paths in the later one. A script may archive a folder
 * whose name changes every night.
 */
export function renamerOf(before: FileCounts, now: FileCounts): (name: string) => string {
  const from = before.common.split('/');
  const to = now.common.split('/');
  const renamed = from.slice(0, -1).findLastIndex((step, level) => level < to.length - 1 && step !== to[level]) + 1;
  // If only one folder is left, the common prefix gets longer. That is not a rename.
  return (name) => [...to.slice(0, renamed), ...name.split('/').slice(renamed)].join('/');
}

export function findChangesOfFiles(before: FileCounts, now: FileCounts): FoundChange[] {
  return [...findZeros(before, now), ...changesOfFolders(before, now), ...changesOfSettings(before, now)];
}

function findZeros(before: FileCounts, now: FileCounts): FoundChange[] {
  if (Math.min(before.sampled, now.sampled) < MIN_SAMPLED) return [];
  const [had = 0, has = 0] = [before, now].map(({ blank, sampled }) => Math.round((100 * blank) / sampled));
  const text = `${has}% of the sampled files are zero-filled (previously ${had}%).`;
  return has >= 50 && has - had >= 40 ? [{ kind: 'noise', text }] : [];
}

function changesOfFolders(before: FileCounts, now: FileCounts): FoundChange[] {
  const rename = renamerOf(before, now);
  const present = new Map(now.folders.map((folder) => [seriesPattern(folder.name), folder]));
  const counted = (name: string): Omit<FolderCount, 'name'> =>
    present.get(seriesPattern(now.common.startsWith(name) ? now.common : name)) ?? NOTHING;
  const top = levelOf(before.common);
  const hasFewAtTop = before.folders.filter(({ name }) => levelOf(name) === top + 1).length <= MAX_MAIN_FOLDERS;
  const all = before.folders[0]?.files ?? 0;
  const found = before.folders.flatMap((folder) => {
    const level = levelOf(folder.name);
    const isMain = level === top || (level === top + 1 && hasFewAtTop);
    const isLarge = folder.files >= all * LARGE_SHARE && isSignificantLoss(folder.files, 0);
    if ((!isMain && !isLarge) || level > levelOf(now.common) + now.levels) return [];
    const name = rename(folder.name);
    const change = changeOfFolder(folder, counted(name), level === top ? null : toDisplayName(name.slice(0, -1)));
    return change === null ? [] : [{ name, change, isTop: level === top }];
  });
  // Report each loss once, at the highest affected folder. Report the total only if no single folder is affected.
  const named = found.filter(({ isTop }) => !isTop);
  const highest = named.filter(
    ({ name }) => !named.some((above) => above.name !== name && name.startsWith(above.name)),
  );
  if (named.length === 0) return found.map(({ change }) => change);
  return highest.map(({ name, change }) => ({ ...change, file: name.slice(0, -1) }));
}

/** @param name folder name, or null for the whole backup */
function changeOfFolder(had: FolderCount, has: Omit<FolderCount, 'name'>, name: string | null): FoundChange | null {
  const [subject, within] = name === null ? ['The backup', ''] : [`The folder ${name}`, ` in ${name}`];
  const compared = (title: string, what: keyof typeof has): NonNullable<FoundChange['count']> => ({
    title: `${title}${within}`,
    before: had[what],
    now: has[what],
    is_bytes: what === 'bytes',
  });
  if (has.files === 0 && name !== null)
    return {
      kind: 'gone',
      count: compared('Files', 'files'),
      text: `${subject} is missing (previously ${filesOf(had.files)}).`,
    };
  if (isSignificantLoss(had.files, has.files) || (had.files >= 4 && has.files <= had.files / 4))
    return {
      kind: 'fewer',
      count: compared('Files', 'files'),
      text: `${subject} has ${filesOf(has.files)} (previously ${formatCount(had.files)}).`,
    };
  const emptied = has.empty - had.empty;
  if (emptied > 0 && (emptied >= has.files / 4 || emptied >= Math.min(100, Math.max(3, has.files / 20))))
    return {
      kind: 'emptied',
      count: compared('Empty files', 'empty'),
      text: `${subject} has ${countOf(has.empty, 'empty file', 'empty files')} (previously ${formatCount(had.empty)}).`,
    };
  if (had.bytes - has.bytes < Math.max(MIN_LOST_BYTES, had.bytes / 2)) return null;
  return {
    kind: 'smaller',
    count: compared('Total file size', 'bytes'),
    text: `${subject} has ${formatBytes(has.bytes)} of files (previously ${formatBytes(had.bytes)}).`,
  };
}

function changesOfSettings(before: FileCounts, now: FileCounts): FoundChange[] {
  const rename = renamerOf(before, now);
  const present = Map.groupBy(now.settings, ({ name }) => seriesPattern(name));
  return before.settings.flatMap(({ name: old, size, fingerprint }): FoundChange[] => {
    const name = rename(old);
    const subject = `The config or key file ${toDisplayName(name)}`;
    const alike = present.get(seriesPattern(name));
    if (alike === undefined) return [{ kind: 'gone', file: name, text: `${subject} is missing.` }];
    const same = alike.find((one) => one.name === name) ?? alike.at(-1);
    if (same === undefined || alike.some((one) => one.fingerprint === fingerprint)) return [];
    return same.size === 0
      ? [{ kind: 'emptied', file: name, text: `${subject} is empty (previously ${formatBytes(size)}).` }]
      : [{ kind: 'changed', file: name, text: `${subject} has changed.` }];
  });
}
