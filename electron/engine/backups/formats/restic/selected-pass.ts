/**
 * Streams selected files of a restic snapshot. A local one is read with `restic dump`, which needs no disk space, and
 * what that leaves out is added from the metadata.
 */
import { createHash, type Hash } from 'node:crypto';
import type { EntryVisitor, FilePass, PassedEntry } from '../../core/file-pass.ts';
import type { PathFilter } from '../../core/restore-scope.ts';
import { plainPath } from '../../streamed/entry-tree.ts';
import type { SelectableSnapshot } from '../stream-selection.ts';
import { batchedPass, passFile } from './batched-pass.ts';
import { CachedTrees } from './cached-trees.ts';
import { notAsListed, type ResticNode, type ResticNodes } from './list-nodes.ts';
import type { Repository } from './repository.ts';
import { SnapshotTree } from './snapshot-tree.ts';
import type { Snapshot } from './snapshots.ts';
import { createTemporaryFolder, removeAfter } from '../../../base/tool/temporary-folder.ts';
import type { BackupContext } from '../../core/context.ts';
import { FaultError } from '../../core/fault.ts';
import type { FindCorruptFiles } from '../corrupt-files.ts';
import { type Batch, hasContent, isStreamed, planBatches } from './plan-batches.ts';
import { maxBatchBytes, restoreBatch } from './restore-batch.ts';
import { parseJson } from '../../../base/platform/attempt.ts';
import { splitOutput } from '../split-output.ts';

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

/** `restic dump` stops at the first corrupt blob, whereas `restic restore` continues and names each affected file. */
function corruptFileFinder(repository: Repository, snapshot: string, nodes: ResticNodes): FindCorruptFiles {
  const read = async (batch: Batch<ResticNode>, context: BackupContext): Promise<string[] | null> => {
    const names = batch.files.map(({ name }) => name);
    if (isStreamed(batch))
      return (await isIntact(repository.print(context, 'dump', snapshot, `/${names[0]}`))) ? [] : names;
    const restore = (folder: string) => restoreBatch(repository, { snapshot, batch, folder }, context);
    const fault = await removeAfter(createTemporaryFolder(repository.scratch), restore);
    return fault === null ? [] : fault.files;
  };
  return async (isWanted, context) => {
    const corrupt = new Set<string>();
    let files = nodes.filter((node) => hasContent(node) && isWanted(node.name));
    while (files.length > 0) {
      for (const batch of planBatches(nodes, files, maxBatchBytes(repository))) {
        const found = await read(batch, context);
        if (found === null) return null;
        for (const name of found) corrupt.add(name);
      }
      // restic only reports the first name of a file with hard links.
      const identities = new Set(
        Array.from(
          files.filter(({ name }) => corrupt.has(name)),
          ({ identity }) => identity,
        ),
      );
      files = files.filter(({ name, identity }) => identities.has(identity) && !corrupt.has(name));
    }
    return [...corrupt];
  };
}

async function isIntact(content: AsyncIterable<Buffer>): Promise<boolean> {
  try {
    for await (const _ of content);
    return true;
  } catch (thrown) {
    if (thrown instanceof FaultError) return false;
    throw thrown;
  }
}

// `restic dump` outputs every name of a file as a copy. This turns the later ones back into hard links.

/** Maps each name that may be a hard link to a key that all names of its file have. */
type LinkCandidates = ReadonlyMap<string, string>;

async function findLinkCandidates(
  { print, context }: Repository,
  snapshot: string,
  nodes: ResticNodes,
): Promise<LinkCandidates> {
  const files = nodes.filter(({ name, type }) => type === 'file' && !name.includes('\uFFFD'));
  const alike = [...Map.groupBy(files, ({ identity }) => identity).values()].filter(({ length }) => length > 1);
  const identities = new Map(alike.flat().map(({ name, identity }) => [name, identity]));
  const candidates = new Map<string, string>();
  if (identities.size === 0) return candidates;
  // Only `find` prints the number of links. Its output is a single line.
  await splitOutput(print(context, 'find', '--json', '--snapshot', snapshot, '*'), '{"path":', (match) => {
    const links = Number(/,"links":(\d+)/u.exec(match)?.[1] ?? 1);
    if (links < 2) return;
    const name = String(parseJson(/^"(?:[^"\\]|\\.)*"/u.exec(match)?.[0] ?? '')).slice(1);
    const identity = identities.get(name);
    if (identity !== undefined) candidates.set(name, `${links},${identity}`);
  });
  return candidates;
}

interface Candidate {
  entry: PassedEntry;
  hash: Hash;
}

/**
 * Without inode numbers, different files can look alike. So a candidate only becomes a link once its content has matched.
 * The others are read again, and the links come last.
 */
function withHardLinks(
  passOf: (isWanted: PathFilter) => FilePass,
  isWanted: PathFilter,
  candidates: LinkCandidates,
): FilePass {
  return async (visit, context, isRepeated) => {
    const groups = new Map<string, Candidate[]>();
    const holdingBack: EntryVisitor = (entry) => {
      const key = candidates.get(entry.name);
      if (key === undefined) return visit(entry);
      const group = groups.get(key) ?? [];
      const sink = group.length === 0 ? visit(entry) : null;
      const hash = createHash('sha256');
      group.push({ entry, hash });
      groups.set(key, group);
      return (chunk, at) => {
        hash.update(chunk);
        sink?.(chunk, at);
      };
    };
    holdingBack.ready = visit.ready;
    await passOf(isWanted)(holdingBack, context, isRepeated);
    const { unsent, links } = resolveLinks(groups.values());
    if (unsent.size > 0) await passOf((name) => unsent.has(name))(visit, context, isRepeated);
    for (const link of links) {
      visit(link);
      await visit.ready?.();
    }
  };
}

function resolveLinks(groups: Iterable<readonly Candidate[]>): { unsent: Set<string>; links: PassedEntry[] } {
  const unsent = new Set<string>();
  const links: PassedEntry[] = [];
  for (const group of groups) {
    const firstNames = new Map<string, string>();
    for (const { entry, hash } of group) {
      const digest = hash.digest('hex');
      const target = firstNames.get(digest);
      if (target !== undefined) links.push({ ...entry, type: 'link', target, size: 0, stored: 0 });
      else if (firstNames.set(digest, entry.name).size > 1) unsent.add(entry.name);
    }
  }
  return { unsent, links };
}
