/**
 * Restores a step's folder with the target's own restic or Borg. Its files are then judged like streamed ones. After any
 * obstacle, the backup passes through the laptop, so only the laptop's own read can call it corrupt.
 */
import { savedPathsOf } from '../../open/origin-of.ts';
import { folderRulesOf } from '../send-files.ts';
import { type Fetch, readFetched, verifyStaged } from './read-point.ts';
import type { OpenedPoint, Restored } from './route.ts';
import { createTemporaryFolder } from '../../../base/tool/temporary-folder.ts';
import { listSome } from '../../../backups/contents/list-some.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import type { DataReceiver } from '../../../backups/core/data-receiver.ts';
import type { JointRead } from '../../../backups/core/joint-read.ts';
import type { RepositorySource, TargetPolicy } from '../../../backups/core/repository-source.ts';
import { type InspectedFolder, inspectFolders } from '../../../backups/target-restore/inspect-folders.ts';
import { indexListing, type ListingIndex } from '../../../backups/target-restore/listing-index.ts';
import { requireConsent, takeTurn } from '../../../backups/target-restore/restore-folders.ts';
import { TargetCommands, TargetUnable } from '../../../backups/target-restore/target-commands.ts';
import { TargetFiles } from '../../../backups/target-restore/target-files.ts';
import type { FetchedFolder } from '../../staging/file-delivery.ts';
import {
  type FolderRules,
  ContentTotals,
  createOwnerRule,
  findMainOwner,
  isInside,
  type OwnerRule,
  relativeTo,
} from '../plan-content.ts';
import { createOmittedLister, selectOtherFolders, selectOwnFolder } from '../select-folders.ts';
import { TargetFolder } from '../target-folder.ts';
import type { StageRequest } from '../../../../contract/stage-request.ts';
import { CAPABILITY_ATTRIBUTE } from '../../../base/files/attribute-rules.ts';
import { toDisplayName } from '../../../backups/contents/count-tables.ts';
import type { FileOwner } from '../../../backups/core/restored-files.ts';
import type { TargetEntry, TargetTree } from '../../../backups/target-restore/target-tree.ts';
import { translateAcls } from '../../../backups/target-restore/translate-ids.ts';
import type { ListedPath } from '../../../backups/transfer/file-listing.ts';
import { parseIdMap } from '../../staging/id-map.ts';
import type { PreparedInput } from '../../staging/prepared-input.ts';
import { type NewOwner, TargetShell } from '../target-shell.ts';
import { discardHeld, saveListing } from '../../../backups/target-restore/standby/fetch-changes.ts';
import type { BackupFolder } from '../../../backups/target-restore/folder-restore.ts';

interface StepOnTarget {
  rules: FolderRules;
  policy: TargetPolicy;
  receiver: DataReceiver;
  folder: TargetFolder;
}

const ROUTES = { direct: ', directly from the store', relay: ", through this laptop's read-only relay" };

/** What the first step has found out for the others, by the id of the folder. A retry starts afresh. */
const inspections = new WeakMap<JointRead, Map<string, InspectedFolder | TargetUnable>>();
/** The folders of each run that a step has got. They must not be restored again while its attempt runs. */
const claims = new WeakMap<object, Map<string, TargetPolicy>>();

export async function folderOnTarget(point: OpenedPoint, context: BackupContext): Promise<Restored> {
  const { folder, restore } = point;
  const { targetPolicy: policy, receiver } = restore;
  if (policy === undefined || !(folder instanceof TargetFolder)) throw new Error('the step has no host');
  const fetch: Fetch = (source, facts, reading) => {
    const rules = { ...folderRulesOf(point), savedPaths: savedPathsOf(facts) };
    return restoreAndInspect(source, { rules, policy, receiver, folder }, reading);
  };
  const staging = await readFetched(point, { fetch }, context);
  return verifyStaged(point, staging, context);
}

async function restoreAndInspect(
  source: RepositorySource,
  step: StepOnTarget,
  context: BackupContext,
): Promise<FetchedFolder> {
  const { rules, policy } = step;
  const own = selectOwnFolder(source, rules);
  const inspected = await takeTurn(policy.name, () => claimFolder(source, own, step, context), context.signal);
  // Each name of the file would translate its ids again.
  if (listChangedIds(rules.request).some((id) => inspected.samples.tree.linkedIds.has(id))) {
    await (await openCommands(step)).remove([own.id]);
    throw new TargetUnable('the ids in the ACL of a hard link must be translated');
  }
  const listOmitted = createOmittedLister(source, own, rules.request.backup.holds ?? []);
  const files = new TargetFiles(inspected.samples, listOmitted, createTemporaryFolder(context.scratchDir));
  const finish = () => arrangeRestored(inspected, source, step);
  return { files, delivered: { paths: [own.path], finish }, describe: () => describeRestore(source, inspected, files) };
}

async function claimFolder(
  source: RepositorySource,
  own: BackupFolder,
  step: StepOnTarget,
  context: BackupContext,
): Promise<InspectedFolder> {
  const { policy, rules } = step;
  const { joint } = context;
  const known = (joint && inspections.get(joint)) ?? new Map<string, InspectedFolder | TargetUnable>();
  if (joint !== undefined) inspections.set(joint, known);
  const claimed = claims.get(policy.run) ?? new Map<string, TargetPolicy>();
  claims.set(policy.run, claimed);
  // Steps on several hosts can restore the same folder.
  const keyOf = (id: string): string => `${policy.name} ${id}`;
  if (!known.has(keyOf(own.id))) {
    await requireConsent(source, policy);
    const others = selectOtherFolders(source, own, policy.listNeighbours(), rules.savedPaths);
    const open = others.filter(({ id }) => !known.has(keyOf(id)) && claimed.get(keyOf(id))?.isRunning() !== true);
    for (const [id, result] of await inspect(source, [own, ...open], step, context)) known.set(keyOf(id), result);
  }
  const result = known.get(keyOf(own.id));
  known.delete(keyOf(own.id));
  claimed.set(keyOf(own.id), policy);
  if (result === undefined) throw new Error("the step's own folder was not inspected");
  if (result instanceof TargetUnable) throw result;
  return result;
}

async function inspect(
  source: RepositorySource,
  [own, ...others]: readonly [BackupFolder, ...BackupFolder[]],
  step: StepOnTarget,
  context: BackupContext,
): Promise<Map<string, InspectedFolder | TargetUnable>> {
  const { policy, folder } = step;
  const commands = await openCommands(step);
  if (folder.hasLeftovers) throw new TargetUnable('an earlier attempt has already sent some of the files');
  try {
    return await inspectFolders({ source, policy, commands, own, others, isShared: others.length > 0 }, context);
  } catch (thrown) {
    // If a link has failed, the files are kept for the next attempt.
    if (!(thrown instanceof TargetUnable)) throw thrown;
    const ids = [own, ...others].map(({ id }) => id);
    await commands.remove(ids);
    // The program would fail for each of the other steps too.
    return new Map(ids.map((id) => [id, thrown]));
  }
}

/** The step's first actions refuse a folder that must be empty, and select the file system. */
async function openCommands({ policy, receiver, folder }: StepOnTarget): Promise<TargetCommands> {
  await folder.open();
  return new TargetCommands(receiver, folder.shell.staging, policy.workName);
}

function describeRestore({ program }: RepositorySource, { outcome }: InspectedFolder, files: TargetFiles): string {
  const notes = [`The target restored the files with ${program}${ROUTES[outcome.route]}.`];
  const unchecked = files.listUnchecked();
  if (unchecked.length > 0)
    notes.push(`This laptop read only samples, so it did not check the file format of ${listSome(unchecked)}.`);
  return notes.join(' ');
}

// Applies a step's rules for owners to the folder that the target has restored, and hands it to the step's actions.

const LOST_ATTRIBUTES = 'Warning: the target could not set some extended attributes or ACLs.';

/** Returns production's ids that the host has replaced, in the form of `TargetTree.linkedIds`. */
function listChangedIds({ new_ids: ids }: StageRequest): string[] {
  return (['users', 'groups'] as const).flatMap((kind) =>
    [...parseIdMap(ids?.[kind] ?? '')].flatMap(([from, to]) => (from === to ? [] : `${kind} ${from}`)),
  );
}

/** Call this once the backup has been verified. Until then, the files stay in the private work folder. */
async function arrangeRestored(
  { outcome, samples: { tree } }: InspectedFolder,
  source: RepositorySource,
  step: StepOnTarget,
): Promise<PreparedInput> {
  const { rules, receiver, policy } = step;
  const { id, prefix, path: top } = tree.folder;
  const index = indexListing(source);
  const createRule = prepareOwnerRule(tree, index, rules);
  const rule = createRule();
  const totals = new ContentTotals({ top, names: null });
  const changesAcls = tree.hasAcls && listChangedIds(rules.request).length > 0;
  let hasChanges = changesAcls;
  for (const entry of tree.entries()) {
    const listed = toListed(entry, index);
    totals.add(entry.path, listed);
    if (findChange(entry, listed, rule) !== null) hasChanges = true;
  }
  const input = totals.describe(rule);

  // Another attempt must not find the changed owners, and translate them again.
  const name = hasChanges ? `${id}.changed` : id;
  const shell = new TargetShell(receiver, `${outcome.work}/ready`, id);
  // The new owners would also reach the standby's own names of these files.
  if (hasChanges && policy.standby?.next === null) await shell.run(discardHeld(`${policy.standby.held}/${prefix}`));
  if (hasChanges) await shell.setOwners(listChanges(tree, index, createRule()), name);
  const restored = `${shell.staging}/${name}`;
  if (changesAcls) await shell.run(translateAcls(restored, rules.request.new_ids));
  const facts = { ...input.facts, attributes: String(tree.hasAttributes), restored };
  await receiver.open(facts);
  const isExact = !hasChanges && ['backup', 'production'].includes(facts.owners ?? '');
  if (isExact && policy.standby?.next != null)
    await shell.run(saveListing(`${policy.standby.next}/${prefix}`, source, top));
  const lost = outcome.hasLostAttributes ? [LOST_ATTRIBUTES] : [];
  return { facts, notes: [...input.notes, ...describeRemoved(tree), ...lost] };
}

function toListed({ type, name, size, mtimeMs, target, owner }: TargetEntry, { folders }: ListingIndex): ListedPath {
  const isImplied = type === 'folder' && folders.get(name)?.isRecorded !== true;
  const mode = isImplied ? (name === '' ? 0o700 : 0o755) : owner.mode;
  return { type, place: -1, size, mtimeMs, target, mode, recorded: isImplied ? undefined : owner };
}

function prepareOwnerRule(tree: TargetTree, index: ListingIndex, rules: FolderRules): () => OwnerRule {
  const top = tree.folder.path;
  const sampled = new Map<string, FileOwner>();
  function* listOwners(): Generator<FileOwner> {
    for (const entry of tree.entries()) {
      const { recorded } = toListed(entry, index);
      if (recorded === undefined) continue;
      const name = relativeTo(top, entry.path);
      if (name === '' || rules.production?.has(name) === true) sampled.set(structuredClone(name), recorded);
      if (isInside(entry.path, top)) yield recorded;
    }
  }
  const main = findMainOwner(listOwners());
  return () => createOwnerRule(top, { main, at: (name) => sampled.get(name), of: ({ recorded }) => recorded }, rules);
}

function findChange({ type, path, owner }: TargetEntry, listed: ListedPath, rule: OwnerRule): NewOwner | null {
  if (type === 'special') return null;
  const { uid, gid, mode } = rule.onTarget(path, listed);
  const hasIds = uid === owner.uid && gid === owner.gid;
  if (type === 'symlink') return hasIds ? null : { uid, gid };
  return hasIds && mode === owner.mode ? null : { uid, gid, mode };
}

function* listChanges(tree: TargetTree, index: ListingIndex, rule: OwnerRule): Generator<[string, NewOwner]> {
  for (const entry of tree.entries()) {
    const change = findChange(entry, toListed(entry, index), rule);
    if (change !== null) yield [relativeTo(tree.folder.path, entry.path), change];
  }
}

function describeRemoved({ removed }: TargetTree): string[] {
  return [...removed].map(([name, path]) => {
    const example = toDisplayName(path);
    return name === CAPABILITY_ATTRIBUTE
      ? `Warning: file capabilities are not restored from a backup. Check files such as ${example} with getcap.`
      : `The attribute ${toDisplayName(name)} is not restored from a backup. Files such as ${example} had it.`;
  });
}
