/** Decides from a backup's listing which paths a step restores, and their owners and attributes. No side effects. */
import { posix } from 'node:path';
import type { StageRequest } from '../../../contract/stage-request.ts';
import { countOf, formatBytes } from '../../../contract/wording.ts';
import { listSome } from '../../backups/contents/list-some.ts';
import { CAPABILITY, type FileAttributes, withAclIds } from '../../backups/core/file-attributes.ts';
import type { FileOwner, FileOwners } from '../../backups/core/restored-files.ts';
import { parentOf } from '../../backups/streamed/entry-tree.ts';
import type { FileListing, ListedPath } from '../../backups/transfer/file-listing.ts';
import type { FilePlan, PlannedPath } from '../../backups/transfer/staging-folder.ts';
import { parseIdMap } from '../staging/id-map.ts';
import type { PreparedInput } from '../staging/prepared-input.ts';
import { matchOwners } from './match-owners.ts';
import { type BackupTree, selectContent, type SelectedContent } from '../../backups/streamed/select-content.ts';
import type { StepRestore } from './step-restore.ts';
import { EngineError } from '../../../contract/errors.ts';
import type { NamespaceIds } from '../../../contract/snapshot.ts';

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

/** What applies once the folder is known. */
export type FolderRules = Omit<ContentRules, 'isWanted' | 'selected'>;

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

/** The owners that the backup has. */
interface RecordedOwners {
  of: (listed: ListedPath) => FileOwner | undefined;
  /** Takes a path relative to the restored folder. It is only asked for those that production's listing has. */
  at: (name: string) => FileOwner | undefined;
  main: FileOwner | undefined;
  hasUnreadAttributes?: () => boolean;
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
  const totals = new ContentTotals({ top, names });
  for (const [path, listed] of listing.paths) {
    if (path !== top && !isSelected(path)) continue;
    totals.add(path, listed);
    if (listed.type !== 'special') plan.set(path, { listed, owner: owners.onTarget(path, listed) });
  }
  return { top, plan, input: totals.describe(owners) };
}

/** Counts what a step restores. */
export class ContentTotals {
  readonly #selected: SelectedContent;
  readonly #specials: string[] = [];
  #files = 0;
  #bytes = 0;

  constructor(selected: SelectedContent) {
    this.#selected = selected;
  }

  add(path: string, { type, size }: ListedPath): void {
    if (type === 'special') this.#specials.push(relativeTo(this.#selected.top, path));
    if (type !== 'file') return;
    this.#files += 1;
    this.#bytes += size;
  }

  /** @param owners It must have seen each path. */
  describe(owners: OwnerRule): PreparedInput {
    const { top, names } = this.#selected;
    const ofOwners = owners.describe();
    const facts = {
      ...ofOwners.facts,
      form: names === null ? 'folder' : 'files',
      amount: `${countOf(this.#files, 'file', 'files')} (${formatBytes(this.#bytes)})`,
      files: String(this.#files),
    };
    const what = names === null ? 'The folder is restored' : `The restore is limited to ${listSome(names)}`;
    const notes = [`${what} from /${top} in the backup.`, ...ofOwners.notes];
    if (this.#specials.length > 0)
      notes.push(`Named pipes, sockets and devices are not restored: ${listSome(this.#specials)}.`);
    return { facts, notes };
  }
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
  const unshift = findUnshift(ownersIn(listing, ''), rules.namespaces);
  const of = (listed: ListedPath | undefined): FileOwner | undefined => listed?.recorded && unshift(listed.recorded);
  const at = (name: string): FileOwner | undefined => of(listing.paths.get(name === '' ? top : posix.join(top, name)));
  const main = findMainOwner(ownersIn(listing, top).map(unshift));
  return createOwnerRule(top, { of, at, main, hasUnreadAttributes: () => listing.hasUnreadAttributes }, rules);
}

export function createOwnerRule(top: string, owners: RecordedOwners, { request, production }: FolderRules): OwnerRule {
  const { of: recordedOf, at: recordedAt, main } = owners;
  const { users, groups } = parseNewIds(request);
  // The folder alone says too little about its content.
  const match = production != null && production.size > 1 ? matchOwners(production, recordedAt) : null;
  const seen: Seen = { reassigned: 0, attributed: 0, capable: [] };
  function modeOfTop(): number | undefined {
    const recorded = recordedAt('');
    // The top of an archive is often the private folder in which the job has collected the files.
    if (recorded === undefined || top === '' || match === null) return (production?.get('') ?? recorded)?.mode;
    return match('', recorded, { mode: recorded.mode, isFolder: true }).mode;
  }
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
        mode: modeOfTop()?.toString(8) ?? '',
        main_owner: String(main?.uid ?? 0),
        owners: match === null ? withoutProduction : 'production',
        attributes: String(seen.attributed > 0),
        acl_option: 'acls',
      };
      const unowned = main === undefined ? ['The backup does not record file ownership.'] : [];
      return { facts, notes: [...unowned, ...describeAccess(seen, owners.hasUnreadAttributes?.() === true)] };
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

function describeAccess({ reassigned, capable }: Seen, hasUnreadAttributes: boolean): string[] {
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

/** Returns the first owner with the most common user id. */
export function findMainOwner(owners: Iterable<FileOwner>): FileOwner | undefined {
  const users = new Map<number, { owner: FileOwner; count: number }>();
  for (const owner of owners) {
    const user = users.get(owner.uid) ?? { owner, count: 0 };
    user.count += 1;
    users.set(owner.uid, user);
  }
  return [...users.values()].toSorted((a, b) => b.count - a.count)[0]?.owner;
}

type Ranges = NamespaceIds['users'];

function toInner(ranges: Ranges, id: number): number {
  const range = ranges.find(({ outer, count }) => id >= outer && id < outer + count);
  return range === undefined ? id : range.inner + id - range.outer;
}

/** The account's own id, such as 1000, usually exists in containers too, so it does not show where a backup was made. */
const isOnlyOuter = (ranges: Ranges, id: number): boolean =>
  toInner(ranges, id) !== id && !ranges.some(({ inner, count }) => id >= inner && id < inner + count);

/**
 * Gives the files of a rootless engine the owners that its containers see, if the backup has the host's ids.
 * @param namespaces Those that production has had, the most likely first.
 */
export function findUnshift(
  owners: readonly FileOwner[],
  namespaces: readonly NamespaceIds[] = [],
): (owner: FileOwner) => FileOwner {
  const namespace = namespaces.find(({ users, groups }) =>
    owners.some(({ uid, gid }) => isOnlyOuter(users, uid) || isOnlyOuter(groups, gid)),
  );
  if (namespace === undefined) return (owner) => owner;
  const userOf = (id: number): number => toInner(namespace.users, id);
  const groupOf = (id: number): number => toInner(namespace.groups, id);
  return (owner) => {
    const uid = userOf(owner.uid);
    const gid = groupOf(owner.gid);
    const attributes = owner.attributes && withAclIds(owner.attributes, userOf, groupOf);
    return { ...owner, uid, gid, ...(attributes && { attributes }) };
  };
}
