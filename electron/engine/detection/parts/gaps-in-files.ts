/** Finds evidence in a backup's files that data is missing from it. Individual files are reported by count only. */
import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { countOf } from '../../../contract/wording.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { selectNames } from '../../backups/core/file-list.ts';
import { asLoss, asWarning, type Caveats } from '../../backups/core/caveats.ts';
import { isLog } from '../../backups/names/transient-data.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import {
  type RestoredFile,
  type RestoredFiles,
  commonFolder,
  isAvailable,
  listWholeBackup,
} from '../../backups/core/restored-files.ts';
import { matchesChecksum, readChecksumFile } from '../../backups/core/sums.ts';
import { isChecksumList } from '../../backups/core/sums-beside.ts';
import { toDisplayName } from '../../backups/contents/count-tables.ts';
import { listSome } from '../../backups/contents/list-some.ts';
import type { PathFilter } from '../../backups/core/restore-scope.ts';
import { listAbsentMounts } from './absent-mounts.ts';

const DATA_FOLDER =
  /(?:^|\/)(?:uploads?|attachments?|filestore|media|documents|storage|files|data|wp-content|photos)$/iu;
const VAULT_CORE = /(?:^|\/)core\/_(?:keyring|seal-config|master|mounts|local-mounts|auth|local-auth|audit)$/u;
const MIN_OF_VAULT = 3;
const DEEPEST_LINK = 4;
const PCT_CONF = /(?<=^(?:[^/]+\/)?)etc\/vzdump\/pct\.conf$/u;
const MAX_PCT_BYTES = 1024 * 1024;
/** A streamed backup must write files to disk to verify them against a checksum list. A restore cannot wait for more. */
const MAX_CHECKED_BYTES = 256 * 1024 * 1024;

export async function findGapsInFiles(
  files: RestoredFiles,
  context: BackupContext,
  isJudged: PathFilter,
): Promise<Caveats[]> {
  const common = commonFolder(listWholeBackup(files));
  const mismatches = await verifyChecksumLists(files, common, context, isJudged);
  const mounts = await findAbsentMounts(files, isJudged);
  const warnings = [...mounts, ...findUnrestored(files, isJudged), ...findLinksOut(files, common, isJudged)];
  return [...warnings.map(asWarning), ...mismatches, ...findLockedVaults(files, isJudged).map(asLoss)];
}

/** An fstab is no evidence here, because a backup that includes /etc need not be one of the whole server. */
async function findAbsentMounts(files: RestoredFiles, isJudged: PathFilter): Promise<string[]> {
  const config = files.list.find(({ name, size }) => PCT_CONF.test(name) && size <= MAX_PCT_BYTES);
  if (config === undefined || !isAvailable(files, config.name)) return [];
  const folder = await files.onDisk([config.name]);
  const pctConf = attempt(() => readFileSync(join(folder, config.name), 'utf8'));
  const root = config.name.replace(PCT_CONF, '');
  const all = listWholeBackup(files);
  const hasFiles = (path: string): boolean => all.some(({ name }) => `${name}/`.startsWith(`${root}${path.slice(1)}/`));
  const names = listAbsentMounts({ pctConf }, hasFiles)
    .filter(({ path }) => isJudged(`${root}${path.slice(1)}`))
    .map(({ path, source }) => `${toDisplayName(path)} (from ${toDisplayName(source)})`);
  if (names.length === 0) return [];
  return [
    `The container mounts ${names.join(', ')}, but the backup has no files there. vzdump skips bind mounts, and volumes without backup=1. Back up those files separately`,
  ];
}

/** Docker keeps a device file next to its volumes, and creates it again on a new host. */
function findUnrestored({ needsRoot = [] }: RestoredFiles, isJudged: PathFilter): string[] {
  const [first, ...others] = needsRoot.filter((path) => isJudged(path) && !path.endsWith('/backingFsBlockDev'));
  if (first === undefined) return [];
  const more = others.length === 0 ? '' : ` and ${others.length} more`;
  return [`Restoring ${first}${more} requires root (device files, for example). Run as root to test these files`];
}

/** Vault's file storage keeps each entry in a file whose name starts with an underscore. */
function findLockedVaults(files: RestoredFiles, isJudged: PathFilter): string[] {
  const core = selectNames(files.list, ({ name, size }) => size > 0 && VAULT_CORE.test(name));
  return [...Map.groupBy(core.filter(isJudged), (name) => posix.dirname(name))].flatMap(([folder, names]) => {
    const absent = ['_keyring', '_seal-config'].filter((needed) => !names.includes(`${folder}/${needed}`));
    if (absent.length === 0 || names.length < MIN_OF_VAULT) return [];
    return `Vault's file storage has no ${absent.join(' or ')} in ${toDisplayName(folder)}, so it cannot be unsealed`;
  });
}

/** Most backup tools store a symlink itself rather than its target. */
function findLinksOut(files: RestoredFiles, common: string, isJudged: PathFilter): string[] {
  const isHeld = (name: string, target: string): boolean => {
    if (!posix.isAbsolute(target)) return !posix.join(posix.dirname(name), target).startsWith('..');
    // The backup may not include the leading folders of an absolute path.
    const end = `/${target.split('/').filter(Boolean).slice(-2).join('/')}`;
    return listWholeBackup(files).some((file) => `/${file.name}/`.includes(`${end}/`));
  };
  const names = [...files.links()]
    .filter(([name]) => DATA_FOLDER.test(name) && name.slice(common.length).split('/').length <= DEEPEST_LINK)
    .filter(([name, target]) => isJudged(name) && !isHeld(name, target))
    .map(([name]) => toDisplayName(name));
  if (names.length === 0) return [];
  return [`The backup contains only a symlink, not the files, for ${listSome(names)}. Back up the link target`];
}

/**
 * A top-level checksum list is assumed to come from the backup job. A list that matches none of the files is ignored.
 */
async function verifyChecksumLists(
  files: RestoredFiles,
  common: string,
  { signal, keepsFiles }: BackupContext,
  isJudged: PathFilter,
): Promise<Caveats[]> {
  const lists = selectNames(
    files.list,
    ({ name }) => !name.includes('/', common.length) && isChecksumList(name) && isAvailable(files, name),
  );
  if (lists.length === 0) return [];
  const folder = await files.onDisk(lists);
  const caveats: Caveats[] = [];
  for (const name of lists) {
    const entries = (attempt(() => readChecksumFile(join(folder, name))) ?? []).filter(({ path }) => path !== null);
    const pathsOf = (listed: string): string[] => [posix.join(common, listed), `${common}${posix.basename(listed)}`];
    const wanted = new Set(entries.flatMap((entry) => pathsOf(entry.name)));
    const byName = Map.groupBy(
      files.list.filter((file) => wanted.has(file.name)),
      (file) => file.name,
    );
    const held = entries.flatMap((entry) => {
      const [file] = pathsOf(entry.name).flatMap((path) => byName.get(path) ?? []);
      return file === undefined ? [] : [{ entry, file }];
    });
    if (held.length === 0) continue;
    // A job may still write to its log after it has listed the checksums.
    const others = held.filter(({ file }) => file.name !== name && isJudged(file.name) && !isLog(file.name));
    const { checked, leftOut } = selectChecked(others, files, keepsFiles === true);
    await files.onDisk(checked.map(({ file }) => file.name));
    let differing = 0;
    for (const { entry, file } of checked)
      if (!(await matchesChecksum(entry, join(folder, file.name), { signal, size: file.size }))) differing += 1;
    const list = toDisplayName(name);
    const present = new Set(held.map(({ entry }) => entry));
    const absent = entries.filter(
      (entry) => !present.has(entry) && isJudged(posix.join(common, entry.name)) && !isLog(entry.name),
    ).length;
    // A list that came with a download names few of the backup's files, and others that were never downloaded.
    const isForeign = held.length * 2 < files.list.length - lists.length && absent > held.length;
    const missing = `The backup is missing ${countOf(absent, 'file', 'files')} listed in ${list}`;
    if (absent > 0) caveats.push(isForeign ? asWarning(missing) : asLoss(missing));
    if (leftOut > 0)
      caveats.push(
        asWarning(
          `This laptop has too little free space to compare ${countOf(leftOut, 'file', 'files')} with ${list}. Free up space, and test the backup again`,
        ),
      );
    if (differing > 0)
      caveats.push(asLoss(`Checksum mismatch for ${countOf(differing, 'file', 'files')} listed in ${list}`));
  }
  return caveats;
}

/** @returns `leftOut` counts what a restore test cannot compare. A restore leaves the comparison to the test. */
function selectChecked<T extends { file: RestoredFile }>(
  listed: readonly T[],
  files: RestoredFiles,
  keepsFiles: boolean,
): { checked: readonly T[]; leftOut: number } {
  const { streamed } = files;
  if (streamed === undefined) return { checked: listed, leftOut: 0 };
  const fit = (some: readonly T[]): boolean => streamed.canFetch(some.map(({ file }) => file.name));
  const isSmall = listed.reduce((sum, { file }) => sum + file.size, 0) <= MAX_CHECKED_BYTES;
  const onDisk = listed.filter(({ file }) => streamed.isOnDisk(file.name));
  if (streamed.isRestore) return { checked: isSmall && keepsFiles && fit(listed) ? listed : onDisk, leftOut: 0 };
  if (isSmall) return { checked: listed, leftOut: 0 };
  // A large part is compared with the list while it is read.
  const wanted = listed.filter(({ file }) => streamed.largePart(file.name) === undefined);
  return fit(wanted) ? { checked: wanted, leftOut: 0 } : { checked: onDisk, leftOut: wanted.length - onDisk.length };
}
