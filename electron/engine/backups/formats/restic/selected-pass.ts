/** Streams selected files of a restic snapshot, and adds what `restic dump` leaves out from the metadata. */
import type { BackupContext } from '../../core/context.ts';
import type { EntryVisitor, FilePass, PassedEntry } from '../../core/file-pass.ts';
import type { PathFilter } from '../../core/restore-scope.ts';
import { NotStreamable, plainPath } from '../../streamed/entry-tree.ts';
import type { SelectableSnapshot } from '../stream-selection.ts';
import { findLinkCandidates, withHardLinks } from './hard-links.ts';
import type { ResticNode } from './list-nodes.ts';
import type { Repository } from './repository.ts';
import { SnapshotTree } from './snapshot-tree.ts';
import type { Snapshot } from './snapshots.ts';

interface OpenSnapshot {
  repository: Repository;
  id: string;
  tree: SnapshotTree;
  nodes: readonly ResticNode[];
}

const notAsListed = (): Error => new NotStreamable('restic did not output the files that it has listed.');

export function openSelectable(
  repository: Repository,
  snapshot: Snapshot,
  nodes: readonly ResticNode[],
): SelectableSnapshot {
  const open = { repository, id: snapshot.id, nodes, tree: new SnapshotTree(repository, snapshot, nodes) };
  return {
    id: snapshot.id,
    entries: nodes,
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
        await passEntry(open, { ...node, ...details, stored: node.size }, selecting, context);
      }
    }
    if (filesLeft !== 0) throw notAsListed();
  };
}

async function passEntry(
  { repository, id }: OpenSnapshot,
  entry: PassedEntry,
  visit: EntryVisitor,
  context: BackupContext,
): Promise<void> {
  const sink = visit(entry);
  await visit.ready?.();
  if (entry.size === 0) return;
  let at = 0;
  for await (const chunk of repository.print(context, 'dump', id, `/${entry.name}`)) {
    if (at + chunk.length > entry.size) throw notAsListed();
    sink?.(chunk, at);
    at += chunk.length;
    await visit.ready?.();
  }
  if (at < entry.size) throw notAsListed();
}
