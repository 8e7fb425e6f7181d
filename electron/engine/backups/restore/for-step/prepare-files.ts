/** Packs staged files into a single archive of the folder's content, with the owners recorded in the backup. */
import { lstatSync, readdirSync } from 'node:fs';
import { join, posix } from 'node:path';
import { parseIdMap } from '../id-map.ts';
import type { StageRequest } from '../../../../contract/stage-request.ts';
import { countOf, formatBytes } from '../../../../contract/wording.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import type { FileOwner, FileOwners } from '../../core/restored-files.ts';
import { listSome } from '../../contents/list-some.ts';
import { parentOf } from '../../streamed/entry-tree.ts';
import type { Staged } from '../staged.ts';
import type { PreparedInput } from '../prepared-input.ts';
import { STAGED } from '../../../databases/core/load-target.ts';
import { writeTar } from '../write-tar.ts';
import { savedPathsOf } from '../../open/origin-of.ts';
import { type BackupTree, selectContent, type SelectedContent } from './select-content.ts';

export async function prepareFiles(
  staged: Staged,
  request: StageRequest,
  into: string,
  signal: AbortSignal,
): Promise<PreparedInput> {
  const { top, names } = chooseContent(staged, request);
  const owners: FileOwners = (staged.kind === 'files' ? staged.owners : undefined) ?? new Map();
  const main = mainOwnerOf(owners, top);
  const users = parseIdMap(request.new_ids?.users ?? '');
  const groups = parseIdMap(request.new_ids?.groups ?? '');
  // A backup that only root owns has usually lost its owners.
  const isTranslated = main !== undefined && main.uid !== 0 && users.has(main.uid);
  const ownerOf = (name: string, mode: number): FileOwner => {
    const old = owners.get(name === '' ? top : posix.join(top, name)) ?? { uid: 0, gid: 0, ...main, mode };
    const own = { ...old, uid: users.get(old.uid) ?? old.uid, gid: groups.get(old.gid) ?? old.gid };
    // The top-level folder must be writable, so that the new files can be moved out of it.
    return name === '' ? { ...own, mode: own.mode | 0o700 } : own;
  };
  const { files, bytes } = await writeTar(
    { top: join(staged.folder, top), names, ownerOf },
    join(into, STAGED.data),
    signal,
  );
  const what =
    names === null
      ? `The folder is restored from /${top}`
      : `The restore is limited to ${listSome(names)} from /${top}`;
  return {
    facts: {
      form: names === null ? 'folder' : 'files',
      amount: `${countOf(files, 'file', 'files')} (${formatBytes(bytes)})`,
      files: String(files),
      // PostgreSQL rejects a world-readable data folder.
      mode: staged.kind === 'plain' && staged.file === null ? '700' : (owners.get(top)?.mode.toString(8) ?? ''),
      main_owner: String(main?.uid ?? 0),
      owners: request.owner === '' || isTranslated ? (main === undefined ? 'present' : 'backup') : 'place',
    },
    notes: [`${what} in the backup.`, ...(main === undefined ? ['The backup does not record file ownership.'] : [])],
  };
}

function mainOwnerOf(owners: FileOwners, top: string): FileOwner | undefined {
  const inside = [...owners].filter(([name]) => top === '' || name.startsWith(`${top}/`)).map(([, owner]) => owner);
  const groups = [...Map.groupBy(inside, ({ uid }) => uid).values()];
  return groups.toSorted((a, b) => b.length - a.length)[0]?.[0];
}

/** Symlinks are never followed, because they could point to a folder on this laptop. */
function isFolderIn(folder: string, path: string): boolean {
  const isOne = attempt(() => lstatSync(join(folder, path)).isDirectory()) === true;
  return isOne && (path === '' || isFolderIn(folder, parentOf(path)));
}

function chooseContent(staged: Staged, { backup: { only }, known_as: path }: StageRequest): SelectedContent {
  if (staged.kind !== 'files') return { top: '', names: staged.file === null ? null : [staged.file] };
  const tree: BackupTree = {
    matches: staged.paths,
    savedPaths: savedPathsOf(staged.way.at(-1)?.evidence ?? {}),
    isFolder: (inner) => isFolderIn(staged.folder, inner),
    namesIn: (inner) => readdirSync(join(staged.folder, inner)),
  };
  return selectContent(tree, only, path);
}
