/** The folders of a restic snapshot. Their tree objects have the attributes and link targets that the listing lacks. */
import { text } from 'node:stream/consumers';
import { z } from 'zod';
import { parseJson } from '../../../base/platform/attempt.ts';
import { selectNames } from '../../core/file-list.ts';
import { FaultError } from '../../core/fault.ts';
import { escapeName, XATTR } from '../../core/file-attributes.ts';
import type { PassedEntry } from '../../core/file-pass.ts';
import { InconclusiveError } from '../../core/outcome.ts';
import { parentOf } from '../../streamed/entry-tree.ts';
import { nameOfBytes } from '../../transfer/exact-names.ts';
import type { CachedTrees } from './cached-trees.ts';
import { notAsListed, notUnderstood, type ResticNode, type ResticNodes } from './list-nodes.ts';
import type { Repository } from './repository.ts';
import type { Snapshot } from './snapshots.ts';

const Bytes = z.string().transform((value) => Buffer.from(value, 'base64'));
const TreeNode = z.object({
  name: z.string(),
  links: z.number().default(1),
  inode: z.number().default(0),
  device_id: z.number().default(0),
  content: z.array(z.string()).nullish(),
  subtree: z.string().nullish(),
  linktarget: z.string().default(''),
  linktarget_raw: Bytes.optional(),
  extended_attributes: z.array(z.object({ name: z.string(), value: Bytes.nullable() })).nullish(),
});
type TreeNode = z.infer<typeof TreeNode>;
const Tree = z.object({ nodes: z.array(TreeNode) });

type NodeDetails = Pick<PassedEntry, 'target' | 'rawTarget' | 'records'>;

export function detailsOfNode(node: TreeNode): NodeDetails {
  const records = new Map<string, string>();
  for (const { name, value } of node.extended_attributes ?? [])
    records.set(XATTR + escapeName(name), value?.toString('latin1') ?? '');
  return { target: node.linktarget, rawTarget: node.linktarget_raw, records };
}

const GO_ESCAPE = /(\\(?:x..|u.{4}|U.{8}|.))/u;
const GO_LETTERS: Record<string, string> = { a: '\x07', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v' };

/** A tree quotes its names as Go does. */
function unquoteName(quoted: string): string {
  if (!quoted.includes('\\')) return quoted;
  const toBytes = (piece: string): Buffer => {
    if (!piece.startsWith('\\')) return Buffer.from(piece);
    const letter = piece.charAt(1);
    if (piece.length === 2) return Buffer.from(GO_LETTERS[letter] ?? letter);
    const code = Number.parseInt(piece.slice(2), 16);
    return letter === 'x' ? Buffer.of(code) : Buffer.from(String.fromCodePoint(code));
  };
  return nameOfBytes(Buffer.concat(quoted.split(GO_ESCAPE).map(toBytes)));
}

interface WalkedNode {
  listed: ResticNode;
  stored: TreeNode;
  /** Exact, as in `exact-names.ts`. */
  path: string;
}

/** Pairs the listing with the trees, which have the same order. It only enters these folders. */
export async function* walkTrees(
  root: string,
  nodes: ResticNodes,
  trees: CachedTrees,
  folders: ReadonlySet<string>,
): AsyncGenerator<WalkedNode> {
  let next = 0;
  async function* walk(id: string, folder: string, above: string): AsyncGenerator<WalkedNode> {
    const tree = Tree.safeParse(parseJson(await trees.read(id))).data;
    if (tree === undefined) throw notUnderstood();
    for (const stored of tree.nodes) {
      const listed = nodes.at(next++);
      const name = unquoteName(stored.name);
      if (listed === undefined || parentOf(listed.name) !== folder || /^\.{0,2}$|\//u.test(name)) throw notAsListed();
      yield { listed, stored, path: above + name };
      if (listed.type !== 'folder') continue;
      if (folders.has(listed.name)) yield* walk(stored.subtree ?? '', listed.name, `${above}${name}/`);
      else while (nodes.at(next)?.name.startsWith(`${listed.name}/`) === true) next += 1;
    }
  }
  yield* walk(root, '', '');
  if (next !== nodes.length) throw notAsListed();
}

/** Asks restic for single trees, which suits a pass that needs few of them. */
export class SnapshotTree {
  readonly #repository: Repository;
  readonly #snapshot: Snapshot;
  readonly #nodes: ResticNodes;
  /** By folder. `names` are the paths that the listing has for the same nodes. */
  readonly #trees = new Map<string, { nodes: TreeNode[]; names: string[] }>();
  #readsByPath = true;

  constructor(repository: Repository, snapshot: Snapshot, nodes: ResticNodes) {
    this.#repository = repository;
    this.#snapshot = snapshot;
    this.#nodes = nodes;
  }

  async detailsOf(path: string): Promise<NodeDetails> {
    return detailsOfNode(await this.#find(path));
  }

  /** A tree quotes its names as Go does, so a node is found by its position. */
  async #find(path: string): Promise<TreeNode> {
    const folder = parentOf(path);
    const { nodes, names } = this.#trees.get(folder) ?? {
      nodes: Tree.safeParse(parseJson(await this.#readTree(folder))).data?.nodes ?? [],
      names: selectNames(this.#nodes, ({ name }) => name.startsWith(folder) && parentOf(name) === folder),
    };
    this.#trees.set(folder, { nodes, names });
    const node = nodes[names.indexOf(path)];
    if (node === undefined || nodes.length !== names.length) throw notUnderstood();
    return node;
  }

  async #readTree(folder: string): Promise<string> {
    const { print, context } = this.#repository;
    if (this.#readsByPath && folder !== '') {
      try {
        return await text(print(context, 'cat', 'tree', `${this.#snapshot.id}:/${folder}`));
      } catch (thrown) {
        // Older versions need one call for each folder on the way. A real fault shows there again.
        const isLocked = thrown instanceof InconclusiveError && thrown.reason === 'locked';
        if (!(thrown instanceof FaultError) && !isLocked) throw thrown;
        this.#readsByPath = false;
      }
    }
    const id = folder === '' ? this.#snapshot.tree : (await this.#find(folder)).subtree;
    if (id == null || !/^[\da-f]{64}$/u.test(id)) throw notUnderstood();
    return text(print(context, 'cat', 'blob', id));
  }
}
