/** Decides from a backup's listing which paths a step restores, and their owners and attributes. No side effects. */
import { posix } from 'node:path';
import type { StageRequest } from '../../../../contract/stage-request.ts';
import { countOf, formatBytes } from '../../../../contract/wording.ts';
import { listSome } from '../../contents/list-some.ts';
import { CAPABILITY, type FileAttributes, withAclIds } from '../../core/file-attributes.ts';
import type { FileOwner, FileOwners } from '../../core/restored-files.ts';
import { parentOf } from '../../streamed/entry-tree.ts';
import type { FileListing, ListedPath } from '../../transfer/file-listing.ts';
import type { FilePlan, PlannedPath } from '../../transfer/staging-folder.ts';
import { parseIdMap } from '../id-map.ts';
import type { PreparedInput } from '../prepared-input.ts';
import { matchOwners } from './match-owners.ts';
import { type BackupTree, selectContent, type SelectedContent } from './select-content.ts';
import type { StepRestore } from './step-restore.ts';
import { findUnshift } from './unshift-owners.ts';
import { EngineError } from '../../../../contract/errors.ts';

export interface ContentRules {
  request: StageRequest;
  /** Whether `only` matches a path. */
  isWanted: (path: string) => boolean;
  savedPaths: readonly string[];
  /** Unset if the target has `owner`. */
  production?: FileOwners | null | undefined;
  namespaces?: StepRestore['namespaces'];
  rootGuard?: StepRestore['rootGuard'];
  /** Set if the selection does not depend on the listing. */
  selected?: SelectedContent;
}

export interface PlannedContent {
  /** The folder of the backup that stands for the target. */
  top: string;
  /** Its keys are paths in the backup, and include `top`. */
  plan: FilePlan;
  input: PreparedInput;
}

export interface OwnerRule {
  onTarget(path: string, listed: ListedPath): FileOwner;
  /** Describes the owners that `onTarget` has returned. */
  describe(): PreparedInput;
}

interface Seen {
  reassigned: number;
  attributed: number;
  /** The files that have capabilities. */
  capable: string[];
}

type IdMap = ReadonlyMap<number, number>;

export const isInside = (path: string, top: string): boolean => top === '' || path.startsWith(`${top}/`);
export const relativeTo = (top: string, path: string): string => (top === '' ? path : path.slice(top.length + 1));

/** @throws EngineError `usage` if `only` is ambiguous, or `refused` if it selects all of a shared backup */
export function planContent(listing: FileListing, rules: ContentRules): PlannedContent {
  const { top, names } = selectFromListing(listing, rules);
  const problem = top === '' ? rules.rootGuard?.findProblem(listing.paths.keys()) : null;
  if (problem != null) throw new EngineError('refused', problem);
  const named = names && new Set(names);
  const isSelected = (path: string): boolean =>
    isInside(path, top) && (named?.has(relativeTo(top, path).split('/', 1)[0] ?? '') ?? true);
  const owners = assignOwners(listing, top, rules);
  const plan = new Map<string, PlannedPath>();
  const specials: string[] = [];
  const total = { files: 0, bytes: 0 };
  for (const [path, listed] of listing.paths) {
    if (path !== top && !isSelected(path)) continue;
    if (listed.type === 'special') specials.push(relativeTo(top, path));
    else plan.set(path, { listed, owner: owners.onTarget(path, listed) });
    if (listed.type !== 'file') continue;
    total.files += 1;
    total.bytes += listed.size;
  }
  const ofOwners = owners.describe();
  const facts = {
    ...ofOwners.facts,
    form: names === null ? 'folder' : 'files',
    amount: `${countOf(total.files, 'file', 'files')} (${formatBytes(total.bytes)})`,
    files: String(total.files),
  };
  const what = names === null ? 'The folder is restored' : `The restore is limited to ${listSome(names)}`;
  const notes = [`${what} from /${top} in the backup.`, ...ofOwners.notes];
  if (specials.length > 0) notes.push(`Named pipes, sockets and devices are not restored: ${listSome(specials)}.`);
  return { top, plan, input: { facts, notes } };
}

export function selectFromListing(listing: FileListing, rules: ContentRules): SelectedContent {
  const { request, isWanted, savedPaths, selected } = rules;
  if (selected !== undefined) return selected;
  const { only } = request.backup;
  const tree: BackupTree = {
    matches: only === undefined || only === '.' ? null : listing.matches(isWanted),
    savedPaths,
    isFolder: (path) => listing.isFolder(path),
    namesIn(folder) {
      const names: string[] = [];
      for (const [path, { type }] of listing.paths)
        if (path !== '' && type !== 'special' && parentOf(path) === folder) names.push(posix.basename(path));
      return names;
    },
  };
  return selectContent(tree, only, request.known_as);
}

export function assignOwners(listing: FileListing, top: string, rules: ContentRules): OwnerRule {
  const { request, production, namespaces } = rules;
  const unshift = findUnshift(ownersIn(listing, ''), namespaces);
  const recordedOf = (listed: ListedPath | undefined): FileOwner | undefined =>
    listed?.recorded && unshift(listed.recorded);
  const recordedAt = (name: string): FileOwner | undefined =>
    recordedOf(listing.paths.get(name === '' ? top : posix.join(top, name)));
  const main = mainOwnerOf(ownersIn(listing, top).map(unshift));
  const { users, groups } = parseNewIds(request);
  // The folder alone says too little about its content.
  const match = production != null && production.size > 1 ? matchOwners(production, recordedAt) : null;
  const seen: Seen = { reassigned: 0, attributed: 0, capable: [] };
  return {
    onTarget(path, listed) {
      const name = relativeTo(top, path);
      const recorded = recordedOf(listed);
      const state = { mode: listed.mode, isFolder: listed.type === 'folder' };
      const assumed = { uid: main?.uid ?? 0, gid: main?.gid ?? 0, mode: listed.mode };
      const { uid, gid, mode } = match?.(name, recorded, state) ?? recorded ?? assumed;
      const attributes = recorded?.attributes && attributesOnTarget(recorded.attributes, users, groups);
      if (recorded !== undefined && (uid !== recorded.uid || gid !== recorded.gid)) seen.reassigned += 1;
      if (recorded?.attributes?.has(CAPABILITY) === true) seen.capable.push(name);
      if (attributes !== undefined) seen.attributed += 1;
      // The top-level folder must be writable, so that the new files can be moved out of it.
      const usable = path === top ? mode | 0o700 : mode;
      return { uid: users.get(uid) ?? uid, gid: groups.get(gid) ?? gid, mode: usable, attributes };
    },
    describe() {
      // A backup that only root owns has usually lost its owners.
      const isTranslated = main !== undefined && main.uid !== 0 && users.has(main.uid);
      const ofBackup = main === undefined ? 'present' : 'backup';
      const withoutProduction = request.owner === '' || isTranslated ? ofBackup : 'place';
      const facts = {
        mode: (production?.get('') ?? recordedAt(''))?.mode.toString(8) ?? '',
        main_owner: String(main?.uid ?? 0),
        owners: match === null ? withoutProduction : 'production',
        attributes: String(seen.attributed > 0),
        acl_option: 'acls',
      };
      const unowned = main === undefined ? ['The backup does not record file ownership.'] : [];
      return { facts, notes: [...unowned, ...describeAccess(seen, listing)] };
    },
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

function describeAccess({ reassigned, capable }: Seen, { hasUnreadAttributes }: FileListing): string[] {
  const notes: string[] = [];
  if (reassigned > 0)
    notes.push(`Production's owners replace the backup's for ${countOf(reassigned, 'path', 'paths')}.`);
  if (capable.length > 0)
    notes.push(`Warning: file capabilities are not restored from a backup. Check ${listSome(capable)} with getcap.`);
  if (hasUnreadAttributes)
    notes.push(
      'Warning: this laptop could not read extended attributes and ACLs. Any that the backup has may be lost.',
    );
  return notes;
}

function ownersIn({ paths }: FileListing, top: string): FileOwner[] {
  const owners: FileOwner[] = [];
  for (const [path, { recorded }] of paths) if (recorded !== undefined && isInside(path, top)) owners.push(recorded);
  return owners;
}

function mainOwnerOf(owners: readonly FileOwner[]): FileOwner | undefined {
  const groups = [...Map.groupBy(owners, ({ uid }) => uid).values()];
  return groups.toSorted((a, b) => b.length - a.length)[0]?.[0];
}
