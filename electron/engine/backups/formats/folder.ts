/**
 * The `folder` format: plain files, as written by rsync or rsnapshot. They are read in place, and a restore copies
 * them.
 */
import { relative } from 'node:path';
import { countOf, formatBytes } from '../../../contract/wording.ts';
import { isFolder, listFiles } from '../../base/files/file-access.ts';
import { toSlashes } from '../../base/platform/paths.ts';
import { FILES } from '../contents/content.ts';
import { readAttributes } from './tar/folder-attributes.ts';
import { copyFiles } from '../contents/copy-files.ts';
import { restoreIntoFolder } from '../contents/restore-into-folder.ts';
import type { Caveats } from '../core/caveats.ts';
import { toDisplayName } from '../contents/count-tables.ts';
import { faultCorrupt } from '../core/fault.ts';
import { type BackupInspection, type FileFormat, notListed } from './format.ts';
import { levelVerified, levelUnverified } from '../core/levels.ts';
import { copyFolder } from '../commands/stock-command.ts';
import type { BackupContext } from '../core/context.ts';
import type { FilePass, PassedEntry } from '../core/file-pass.ts';
import { outlineOnDisk, type RestoredFile } from '../core/restored-files.ts';
import { listTree, readEntries, topEntry } from '../transfer/pass-over-tree.ts';

const NOT_A_FOLDER = faultCorrupt('expected a folder but found a file');

/** rsync receives a file as `.NAME.XXXXXX`. Unlike a word, its random letters have a capital after the first. */
const RSYNC_TEMPORARY = /(?<=^|\/)\.([^/]+)\.(?=.+[A-Z]|.*[A-Za-z]\d+[A-Za-z])[A-Za-z\d]{6}$/u;
const SAME_MOMENT_MS = 60_000;

export const folder: FileFormat = {
  title: () => 'folder',
  // A folder has no signature. The files in `restore-points/` detect it by exclusion.
  marks: {},
  content: FILES,
  stockCommands: ({ input, folder: to }) => [copyFolder(input.file, to)],
  async inspect(path) {
    if (!isFolder(path)) return notListed(NOT_A_FOLDER);
    return inspectFiles(listRegularFiles(path));
  },
  stream: (path) => Object.assign(passOverFolder(path), { outline: () => outlineOnDisk(path) }),
  async restore(path, context) {
    const restored = await restoreIntoFolder(context, (target) => copyFiles(path, target, context.signal));
    // The copy for a restore test has neither links nor empty folders.
    if (restored.files !== undefined) restored.files.outline = () => outlineOnDisk(path);
    return restored;
  },
};

export function inspectFiles(files: readonly RestoredFile[]): BackupInspection {
  const bytes = files.reduce((sum, { size }) => sum + size, 0);
  return {
    listed: {
      ...levelVerified('listing', `${countOf(files.length, 'file', 'files')}, ${formatBytes(bytes)}`),
      ...findInterruption(files),
    },
    intact: levelUnverified(
      'the format',
      'plain files have no checksums, so a modified or missing file would not be detected; set `sums`',
    ),
    facts: { files: files.length },
  };
}

/** rsync sets a file's time when it is complete, so a temporary file that is older than others came from the source. */
function findInterruption(files: readonly RestoredFile[]): Caveats {
  const latestMs = files.reduce((latest, { mtimeMs }) => Math.max(latest, mtimeMs), 0);
  const temporary = files.find(
    ({ name, mtimeMs }) => latestMs - mtimeMs < SAME_MOMENT_MS && RSYNC_TEMPORARY.test(name),
  );
  if (temporary === undefined) return {};
  const text = `The latest file, ${toDisplayName(temporary.name)}, is a temporary file of rsync. The backup job was interrupted, or is still running`;
  // An application may also replace a file in this way.
  const finished = temporary.name.replace(RSYNC_TEMPORARY, '$1');
  return files.some(({ name }) => name === finished) ? { warning: text } : { loss: text };
}

/** The first pass caches the file list for all later passes. */
function passOverFolder(top: string): FilePass<BackupInspection> {
  let entries: PassedEntry[] | null = null;
  const listForRestore = async (context: BackupContext): Promise<PassedEntry[]> => {
    const all = listTree(top, false);
    const attributed = await readAttributes(top, context);
    pass.hasUnreadAttributes = attributed.hasUnreadAttributes === true;
    for (const entry of all) entry.owner = attributed.get(entry.name) ?? entry.owner;
    return [topEntry(attributed.get('')), ...all];
  };
  const pass: FilePass<BackupInspection> = async (visit, context, isRepeated) => {
    if (!isRepeated && !isFolder(top)) return notListed(NOT_A_FOLDER);
    const isRestore = context.keepsFiles === true;
    entries ??= isRestore ? await listForRestore(context) : listRegularFiles(top);
    await readEntries({ top, entries, readsAll: !isRepeated && !isRestore }, visit, context);
    return inspectFiles(entries.filter(({ type }) => type === 'file'));
  };
  pass.listing = () => entries ?? [];
  return pass;
}

function listRegularFiles(top: string): PassedEntry[] {
  return listFiles(top).map(({ path, size, mtimeMs }) => {
    const name = toSlashes(relative(top, path));
    return { name, type: 'file', target: '', size, stored: size, mtimeMs };
  });
}
