/**
 * Streams selected files of a restic snapshot. A local one is read with `restic dump`, which needs no disk space, and
 * what that leaves out is added from the metadata.
 */
import type { EntryVisitor, FilePass } from '../../core/file-pass.ts';
import type { PathFilter } from '../../core/restore-scope.ts';
import { plainPath } from '../../streamed/entry-tree.ts';
import type { SelectableSnapshot } from '../stream-selection.ts';
import { batchedPass, passFile } from './batched-pass.ts';
import { CachedTrees } from './cached-trees.ts';
import { corruptFileFinder } from './find-corrupt-files.ts';
import { findLinkCandidates, withHardLinks } from './hard-links.ts';
import { notAsListed, type ResticNode, type ResticNodes } from './list-nodes.ts';
import type { Repository } from './repository.ts';
import { SnapshotTree } from './snapshot-tree.ts';
import type { Snapshot } from './snapshots.ts';

interface OpenSnapshot {
  repository: Repository;
  id: string;
  tree: SnapshotTree;
  nodes: ResticNodes;
}

export function openSelectable(repository: Repository, snapshot: Snapshot, nodes: ResticNodes): SelectableSnapshot {
  const listed = {
    entries: nodes,
    findCorruptFiles: corruptFileFinder(repository, snapshot.id, nodes),
  };
  if (repository.cache !== null) {
    const remote = { repository, snapshot, nodes, trees: new CachedTrees(repository, repository.cache) };
    return { ...listed, pass: (isWanted, isComplete) => batchedPass(remote, isWanted, isComplete) };
  }
  const open = { repository, id: snapshot.id, nodes, tree: new SnapshotTree(repository, snapshot, nodes) };
  return {
    ...listed,
    pass: (isWanted, isComplete) => async (visit, context, isRepeated) => {
      const linkable = isComplete ? nodes.filter(({ name }) => isWanted(name)) : [];
      const candidates = await findLinkCandidates(repository, snapshot.id, linkable);
      const pass = withHardLinks((filter) => passOf(open, filter, isComplete), isWanted, candidates);
      await pass(visit, context, isRepeated);
    },
  };
}

/** Up to this many calls, no other file is read, so a fault in another system's data cannot stop the restore. */
const FEW_CALLS = 3;
/** restic derives its key for half a second at each start, which is as long as reading this much. */
const CALL_BYTES = 48 * 1024 ** 2;

/** Either the content of a folder, or a single entry. `isAbove` marks a folder that only leads to the selection. */
type DumpStep = { folder: string } | { node: ResticNode; isAbove: boolean };

/** What has been planned for the content of a folder so far. */
interface FolderPlan {
  /** Null for the top. */
  node: ResticNode | null;
  prefix: string;
  steps: DumpStep[];
  unwantedBytes: number;
  /** A name that is not UTF-8 cannot be passed as an argument. */
  hasOddName: boolean;
}

function beginPlan(node: ResticNode | null): FolderPlan {
  return { node, prefix: node === null ? '' : `${node.name}/`, steps: [], unwantedBytes: 0, hasOddName: false };
}

function finishPlan({ node, steps, unwantedBytes, hasOddName }: FolderPlan): DumpStep[] {
  const calls = steps.filter((step) => 'folder' in step || step.node.size > 0).length;
  const isWhole = hasOddName || unwantedBytes === 0 || (calls > FEW_CALLS && unwantedBytes < calls * CALL_BYTES);
  return isWhole && steps.length > 0 ? [{ folder: node?.name ?? '' }] : steps;
}

/** `restic dump` outputs one file or one whole folder. This covers a selection with few such calls. No side effects. */
function planDumps(nodes: ResticNodes, isWanted: PathFilter): DumpStep[] {
  const above: FolderPlan[] = [];
  let plan = beginPlan(null);
  const add = (node: ResticNode, inner?: FolderPlan): void => {
    const before = plan.steps.length;
    if (isWanted(node.name)) plan.steps.push({ node, isAbove: inner !== undefined && inner.unwantedBytes > 0 });
    else plan.unwantedBytes += node.size;
    if (inner !== undefined) for (const step of finishPlan(inner)) plan.steps.push(step);
    plan.unwantedBytes += inner?.unwantedBytes ?? 0;
    plan.hasOddName ||= plan.steps.length > before && node.name.includes('\uFFFD');
  };
  const leaveFoldersFor = (name: string): void => {
    for (let inner = plan; inner.node !== null && !name.startsWith(inner.prefix); inner = plan) {
      plan = above.pop() ?? beginPlan(null);
      add(inner.node, inner);
    }
  };
  for (const node of nodes) {
    leaveFoldersFor(node.name);
    if (node.name.includes('/', plan.prefix.length)) continue;
    if (node.type === 'folder') {
      above.push(plan);
      plan = beginPlan(node);
    } else add(node);
  }
  leaveFoldersFor('');
  return finishPlan(plan);
}

function passOf(open: OpenSnapshot, isWanted: PathFilter, needsAttributes: boolean): FilePass {
  const { repository, id, tree, nodes } = open;
  return async (visit, context, isRepeated) => {
    // restic outputs some devices and pipes as empty files.
    const specials = new Set<string>();
    let filesLeft = 0;
    for (const { name, type } of nodes)
      if (type === 'special') specials.add(name);
      else if (type === 'file' && isWanted(name)) filesLeft += 1;
    const selecting: EntryVisitor = (entry) => {
      const name = plainPath(entry.name) ?? entry.name;
      if (!isWanted(name) || specials.has(name)) return null;
      if (entry.type === 'file') filesLeft -= 1;
      return visit(entry);
    };
    selecting.ready = visit.ready;
    for (const step of planDumps(nodes, isWanted)) {
      if ('folder' in step) await repository.passOver(id, step.folder)(selecting, context, isRepeated);
      else {
        const { node, isAbove } = step;
        const needsDetails = node.type === 'symlink' || (needsAttributes && !isAbove);
        const details = needsDetails ? await tree.detailsOf(node.name) : { target: '' };
        const content = node.size === 0 ? [] : repository.print(context, 'dump', id, `/${node.name}`);
        await passFile({ ...node, ...details, stored: node.size }, content, selecting);
      }
    }
    if (filesLeft !== 0) throw notAsListed();
  };
}
