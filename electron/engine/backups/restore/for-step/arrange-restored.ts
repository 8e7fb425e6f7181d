/** Applies a step's rules for owners to the folder that the target has restored. */
import type { StageRequest } from '../../../../contract/stage-request.ts';
import { CAPABILITY_ATTRIBUTE } from '../../../base/files/attribute-rules.ts';
import { toDisplayName } from '../../contents/count-tables.ts';
import type { FileOwner } from '../../core/restored-files.ts';
import type { RestoreOutcome } from '../../target-restore/restore-folders.ts';
import { type TargetCommands, TargetUnable } from '../../target-restore/target-commands.ts';
import type { TargetEntry, TargetTree } from '../../target-restore/target-tree.ts';
import { FileListing } from '../../transfer/file-listing.ts';
import type { FilePlan } from '../../transfer/staging-folder.ts';
import type { DeliveredFiles } from '../file-delivery.ts';
import { parseIdMap } from '../id-map.ts';
import { type ContentRules, isInside, planContent } from './plan-content.ts';
import type { OwnFolder } from './select-folders.ts';
import type { TargetShell } from './target-shell.ts';

const OWN_LINKS = '[ "$(id -u)" != 0 ] || chown -h "$@"';
const LOST_ATTRIBUTES = 'Warning: the target could not set some extended attributes or ACLs.';

interface RestoredFolder {
  tree: TargetTree;
  own: OwnFolder;
  outcome: RestoreOutcome;
  rules: ContentRules;
}

const idsOf = ({ uid, gid }: FileOwner): string => `${uid}:${gid}`;

/** @throws TargetUnable */
export async function arrangeRestored(
  { tree, own, outcome, rules }: RestoredFolder,
  commands: TargetCommands,
  shell: TargetShell,
): Promise<DeliveredFiles> {
  if (tree.hasAcls && changesIds(rules.request)) throw new TargetUnable('the ids in the ACLs must be translated');
  const entries = tree.entries.filter(({ path }) => path === own.path || isInside(path, own.path));
  const listing = new FileListing();
  for (const [place, entry] of entries.entries())
    if (entry.type !== 'folder' || own.isRecorded(entry.name))
      listing.add({ ...entry, name: entry.path, stored: entry.size }, place);
  const { plan, input } = planContent(listing, { ...rules, selected: { top: own.path, names: null } });
  await correctOwners(entries, plan, commands, shell);
  const lost = outcome.hasLostAttributes ? [LOST_ATTRIBUTES] : [];
  return {
    paths: [own.path],
    async finish() {
      await shell.promote(own.path, []);
      return {
        facts: { ...input.facts, attributes: String(tree.hasAttributes) },
        notes: [...input.notes, ...describeRemoved(tree), ...lost],
      };
    },
  };
}

function describeRemoved({ removed }: TargetTree): string[] {
  return [...removed].map(([name, path]) => {
    const example = toDisplayName(path);
    return name === CAPABILITY_ATTRIBUTE
      ? `Warning: file capabilities are not restored from a backup. Check files such as ${example} with getcap.`
      : `The attribute ${toDisplayName(name)} is not restored from a backup. Files such as ${example} had it.`;
  });
}

function changesIds({ new_ids: ids }: StageRequest): boolean {
  return [...parseIdMap(ids?.users ?? ''), ...parseIdMap(ids?.groups ?? '')].some(([from, to]) => from !== to);
}

async function correctOwners(
  entries: readonly TargetEntry[],
  plan: FilePlan,
  commands: TargetCommands,
  shell: TargetShell,
): Promise<void> {
  const changed = new Map<string, FileOwner>();
  const links: { path: string; ids: string }[] = [];
  for (const { type, path, owner } of entries) {
    const wanted = plan.get(path)?.owner ?? owner;
    const ids = idsOf(wanted);
    if (ids === idsOf(owner) && (type === 'symlink' || wanted.mode === owner.mode)) continue;
    if (type === 'symlink') links.push({ path: `./${path}`, ids });
    else changed.set(path, wanted);
  }
  if (changed.size > 0) await shell.setOwners(changed);
  for (const [ids, group] of Map.groupBy(links, (link) => link.ids)) {
    const paths = group.map(({ path }) => path);
    await commands.xargs('Set the owners of the symlinks', ['sh', '-c', OWN_LINKS, 'sh', ids], paths);
  }
}
