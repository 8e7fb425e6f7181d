/** The folders of a restic snapshot. Their tree objects have the attributes and link targets that the listing lacks. */
import { text } from 'node:stream/consumers';
import { z } from 'zod';
import { parseJson } from '../../../base/platform/attempt.ts';
import { FaultError } from '../../core/fault.ts';
import { escapeName, XATTR } from '../../core/file-attributes.ts';
import type { PassedEntry } from '../../core/file-pass.ts';
import { InconclusiveError } from '../../core/outcome.ts';
import { parentOf } from '../../streamed/entry-tree.ts';
import { notUnderstood, type ResticNode } from './list-nodes.ts';
import type { Repository } from './repository.ts';
import type { Snapshot } from './snapshots.ts';

const Bytes = z.string().transform((value) => Buffer.from(value, 'base64'));
const TreeNode = z.object({
  subtree: z.string().nullish(),
  linktarget: z.string().default(''),
  linktarget_raw: Bytes.optional(),
  extended_attributes: z.array(z.object({ name: z.string(), value: Bytes.nullable() })).nullish(),
});
type TreeNode = z.infer<typeof TreeNode>;
const Tree = z.object({ nodes: z.array(TreeNode) });

export class SnapshotTree {
  readonly #repository: Repository;
  readonly #snapshot: Snapshot;
  readonly #children: ReadonlyMap<string, ResticNode[]>;
  readonly #trees = new Map<string, TreeNode[]>();
  #readsByPath = true;

  constructor(repository: Repository, snapshot: Snapshot, nodes: readonly ResticNode[]) {
    this.#repository = repository;
    this.#snapshot = snapshot;
    this.#children = Map.groupBy(nodes, ({ name }) => parentOf(name));
  }

  childrenOf(folder: string): readonly ResticNode[] {
    return this.#children.get(folder) ?? [];
  }

  async detailsOf(path: string): Promise<Pick<PassedEntry, 'target' | 'rawTarget' | 'records'>> {
    const node = await this.#find(path);
    const records = new Map<string, string>();
    for (const { name, value } of node.extended_attributes ?? [])
      records.set(XATTR + escapeName(name), value?.toString('latin1') ?? '');
    return { target: node.linktarget, rawTarget: node.linktarget_raw, records };
  }

  /** A tree quotes its names as Go does, so a node is found by its position. */
  async #find(path: string): Promise<TreeNode> {
    const folder = parentOf(path);
    const nodes = this.#trees.get(folder) ?? Tree.safeParse(parseJson(await this.#readTree(folder))).data?.nodes ?? [];
    this.#trees.set(folder, nodes);
    const children = this.childrenOf(folder);
    const node = nodes[children.findIndex(({ name }) => name === path)];
    if (node === undefined || nodes.length !== children.length) throw notUnderstood();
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
