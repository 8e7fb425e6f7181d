/** Applies a step's rules for owners to the folder that the target has restored, and hands it to the step's actions. */
import type { StageRequest } from '../../../contract/stage-request.ts';
import { CAPABILITY_ATTRIBUTE } from '../../base/files/attribute-rules.ts';
import { toDisplayName } from '../../backups/contents/count-tables.ts';
import type { DataReceiver } from '../../backups/core/data-receiver.ts';
import type { FileOwner } from '../../backups/core/restored-files.ts';
import type { InspectedFolder } from '../../backups/target-restore/inspect-folders.ts';
import type { ListingIndex } from '../../backups/target-restore/listing-index.ts';
import type { TargetEntry, TargetTree } from '../../backups/target-restore/target-tree.ts';
import { translateAcls } from '../../backups/target-restore/translate-acls.ts';
import type { ListedPath } from '../../backups/transfer/file-listing.ts';
import { parseIdMap } from '../staging/id-map.ts';
import type { PreparedInput } from '../staging/prepared-input.ts';
import {
  type ContentRules,
  ContentTotals,
  createOwnerRule,
  findMainOwner,
  isInside,
  type OwnerRule,
  relativeTo,
} from './plan-content.ts';
import { type NewOwner, TargetShell } from './target-shell.ts';

const LOST_ATTRIBUTES = 'Warning: the target could not set some extended attributes or ACLs.';

/** Returns production's ids that the host has replaced, in the form of `TargetTree.linkedIds`. */
export function listChangedIds({ new_ids: ids }: StageRequest): string[] {
  return (['users', 'groups'] as const).flatMap((kind) =>
    [...parseIdMap(ids?.[kind] ?? '')].flatMap(([from, to]) => (from === to ? [] : `${kind} ${from}`)),
  );
}

/** Call this once the backup has been verified. Until then, the files stay in the private work folder. */
export async function arrangeRestored(
  { outcome, samples: { tree } }: InspectedFolder,
  index: ListingIndex,
  rules: ContentRules,
  receiver: DataReceiver,
): Promise<PreparedInput> {
  const { id, path: top } = tree.folder;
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
  if (hasChanges) await shell.setOwners(listChanges(tree, index, createRule()), name);
  const restored = `${shell.staging}/${name}`;
  if (changesAcls) await shell.run(translateAcls(restored, rules.request.new_ids));
  const facts = { ...input.facts, attributes: String(tree.hasAttributes), restored };
  await receiver.open(facts);
  const lost = outcome.hasLostAttributes ? [LOST_ATTRIBUTES] : [];
  return { facts, notes: [...input.notes, ...describeRemoved(tree), ...lost] };
}

function toListed({ type, name, size, mtimeMs, target, owner }: TargetEntry, { folders }: ListingIndex): ListedPath {
  const isImplied = type === 'folder' && folders.get(name)?.isRecorded !== true;
  const mode = isImplied ? (name === '' ? 0o700 : 0o755) : owner.mode;
  return { type, place: -1, size, mtimeMs, target, mode, recorded: isImplied ? undefined : owner };
}

function prepareOwnerRule(tree: TargetTree, index: ListingIndex, rules: ContentRules): () => OwnerRule {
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
