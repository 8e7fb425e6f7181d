/** Packs staged files into a single archive of the folder's content, with their owners and attributes. */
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
import { type Packing, writeTar } from '../write-tar.ts';
import { savedPathsOf } from '../../open/origin-of.ts';
import { type BackupTree, selectContent, type SelectedContent } from './select-content.ts';
import type { BackupContext } from '../../core/context.ts';
import { CAPABILITY, type FileAttributes, withAclIds } from '../../core/file-attributes.ts';
import { matchOwners } from './match-owners.ts';
import { unshiftOwners } from './unshift-owners.ts';

interface Seen {
  reassigned: number;
  attributed: number;
  /** The files that have capabilities. */
  capable: string[];
}

type IdMap = ReadonlyMap<number, number>;

export async function prepareFiles(
  staged: Staged,
  request: StageRequest,
  {
    scratchDir,
    signal,
    productionOwners,
    namespaces,
  }: Pick<BackupContext, 'scratchDir' | 'signal' | 'productionOwners' | 'namespaces'>,
): Promise<PreparedInput> {
  const { top, names } = chooseContent(staged, request);
  const inBackup: FileOwners = (staged.kind === 'files' ? staged.owners : undefined) ?? new Map();
  const owners = unshiftOwners(inBackup, namespaces);
  const main = mainOwnerOf(owners, top);
  const { users, groups } = parseNewIds(request);
  // A backup that only root owns has usually lost its owners.
  const isTranslated = main !== undefined && main.uid !== 0 && users.has(main.uid);
  const recordedAt = (name: string): FileOwner | undefined => owners.get(name === '' ? top : posix.join(top, name));
  const production = request.owner === '' && staged.kind === 'files' ? productionOwners?.() : null;
  // The folder alone says too little about its content.
  const match = production != null && production.size > 1 ? matchOwners(production, recordedAt) : null;
  const seen: Seen = { reassigned: 0, attributed: 0, capable: [] };
  const ownerOf: Packing['ownerOf'] = (name, state) => {
    const recorded = recordedAt(name);
    const assumed = { uid: main?.uid ?? 0, gid: main?.gid ?? 0, mode: state.mode };
    const { uid, gid, mode } = match?.(name, recorded, state) ?? recorded ?? assumed;
    const attributes = recorded?.attributes && attributesOnTarget(recorded.attributes, users, groups);
    if (recorded !== undefined && (uid !== recorded.uid || gid !== recorded.gid)) seen.reassigned += 1;
    if (recorded?.attributes?.has(CAPABILITY) === true) seen.capable.push(name);
    if (attributes !== undefined) seen.attributed += 1;
    // The top-level folder must be writable, so that the new files can be moved out of it.
    return {
      uid: users.get(uid) ?? uid,
      gid: groups.get(gid) ?? gid,
      mode: name === '' ? mode | 0o700 : mode,
      attributes,
    };
  };
  const ofBackup = main === undefined ? 'present' : 'backup';
  const withoutProduction = request.owner === '' || isTranslated ? ofBackup : 'place';
  const ofTop = production?.get('') ?? recordedAt('');
  const { files, bytes } = await writeTar(
    { top: join(staged.folder, top), names, ownerOf },
    join(scratchDir, STAGED.data),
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
      mode: staged.kind === 'plain' && staged.file === null ? '700' : (ofTop?.mode.toString(8) ?? ''),
      main_owner: String(main?.uid ?? 0),
      owners: match === null ? withoutProduction : 'production',
      attributes: String(seen.attributed > 0),
      acl_option: 'acls',
    },
    notes: [
      `${what} in the backup.`,
      ...(main === undefined ? ['The backup does not record file ownership.'] : []),
      ...describeAccess(seen, inBackup),
    ],
  };
}

function parseNewIds({ new_ids: ids }: StageRequest): { users: IdMap; groups: IdMap } {
  return { users: parseIdMap(ids?.users ?? ''), groups: parseIdMap(ids?.groups ?? '') };
}

function attributesOnTarget(recorded: FileAttributes, users: IdMap, groups: IdMap): FileAttributes | undefined {
  const attributes = withAclIds(
    recorded,
    (id) => users.get(id) ?? id,
    (id) => groups.get(id) ?? id,
  );
  attributes.delete(CAPABILITY);
  return attributes.size === 0 ? undefined : attributes;
}

function describeAccess({ reassigned, capable }: Seen, { hasUnreadAttributes }: FileOwners): string[] {
  const notes: string[] = [];
  if (reassigned > 0)
    notes.push(`Production's owners replace the backup's for ${countOf(reassigned, 'path', 'paths')}.`);
  if (capable.length > 0)
    notes.push(`Warning: file capabilities are not restored. If you trust ${listSome(capable)}, use setcap.`);
  if (hasUnreadAttributes === true)
    notes.push(
      'Warning: this laptop could not read extended attributes and ACLs. Any that the backup has may be lost.',
    );
  return notes;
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
