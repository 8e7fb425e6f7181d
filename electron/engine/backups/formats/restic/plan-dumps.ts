/** `restic dump` outputs one file or one whole folder. This covers a selection with few such calls. No side effects. */
import type { PathFilter } from '../../core/restore-scope.ts';
import type { ResticNode } from './list-nodes.ts';
import type { SnapshotTree } from './snapshot-tree.ts';

/** Up to this many calls, no other file is read, so a fault in another system's data cannot stop the restore. */
const FEW_CALLS = 3;
/** Starting restic takes at least as long as reading this much. */
const CALL_BYTES = 4 * 1024 ** 2;

/** Either the content of a folder, or a single entry. `isAbove` marks a folder that only leads to the selection. */
export type DumpStep = { folder: string } | { node: ResticNode; isAbove: boolean };

interface Plan {
  steps: DumpStep[];
  unwantedBytes: number;
}

export function planDumps(tree: SnapshotTree, isWanted: PathFilter, folder = ''): Plan {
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
