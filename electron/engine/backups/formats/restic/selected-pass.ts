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
import { notAsListed, type ResticNode } from './list-nodes.ts';
import type { Repository } from './repository.ts';
import { SnapshotTree } from './snapshot-tree.ts';
import type { Snapshot } from './snapshots.ts';

interface OpenSnapshot {
  repository: Repository;
  id: string;
  tree: SnapshotTree;
  nodes: readonly ResticNode[];
}

export function openSelectable(
  repository: Repository,
  snapshot: Snapshot,
  nodes: readonly ResticNode[],
): SelectableSnapshot {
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

interface Plan {
  steps: DumpStep[];
  unwantedBytes: number;
}

/** `restic dump` outputs one file or one whole folder. This covers a selection with few such calls. No side effects. */
function planDumps(tree: SnapshotTree, isWanted: PathFilter, folder = ''): Plan {
  const steps: DumpStep[] = [];
  let unwantedBytes = 0;
  let hasOddName = false;
  for (const node of tree.childrenOf(folder)) {
    const before = steps.length;
    const inner = node.type === 'folder' && node.name !== folder ? planDumps(tree, isWanted, node.name) : null;
    if (isWanted(node.name)) steps.push({ node, isAbove: inner !== null && inner.unwantedBytes > 0 });
    else unwantedBytes += node.size;
    for (const step of inner?.steps ?? []) steps.push(step);
    unwantedBytes += inner?.unwantedBytes ?? 0;
    // A name that is not UTF-8 cannot be passed as an argument.
    hasOddName ||= steps.length > before && node.name.includes('\uFFFD');
  }
  const calls = steps.filter((step) => 'folder' in step || step.node.size > 0).length;
  const isWhole = hasOddName || unwantedBytes === 0 || (calls > FEW_CALLS && unwantedBytes < calls * CALL_BYTES);
  return { steps: isWhole && steps.length > 0 ? [{ folder }] : steps, unwantedBytes };
}

function passOf(open: OpenSnapshot, isWanted: PathFilter, needsAttributes: boolean): FilePass {
  const { repository, id, tree, nodes } = open;
  // restic outputs some devices and pipes as empty files.
  const specials = new Set(nodes.filter(({ type }) => type === 'special').map(({ name }) => name));
  return async (visit, context, isRepeated) => {
    let filesLeft = nodes.filter(({ name, type }) => type === 'file' && isWanted(name)).length;
    const selecting: EntryVisitor = (entry) => {
      const name = plainPath(entry.name) ?? entry.name;
      if (!isWanted(name) || specials.has(name)) return null;
      if (entry.type === 'file') filesLeft -= 1;
      return visit(entry);
    };
    selecting.ready = visit.ready;
    for (const step of planDumps(tree, isWanted).steps) {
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
