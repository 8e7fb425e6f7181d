/** Lists a restic snapshot, which reads no file contents. */
import { z } from 'zod';
import { parseJson } from '../../../base/platform/attempt.ts';
import { PackedList, type Packing, type ReadonlyList } from '../../core/packed-list.ts';
import { ENTRY_TYPES } from '../../core/file-pass.ts';
import { InconclusiveError } from '../../core/outcome.ts';
import type { FileOwner } from '../../core/restored-files.ts';
import { NotStreamable } from '../../streamed/entry-tree.ts';
import { shortDigestOf } from '../../streamed/file-versions.ts';
import type { ListedEntry } from '../plan-extraction.ts';
import { splitOutput } from '../split-output.ts';
import type { Repository } from './repository.ts';

const Node = z.object({
  path: z.string().startsWith('/'),
  type: z.string(),
  size: z.number().default(0),
  uid: z.number().default(0),
  gid: z.number().default(0),
  mode: z.number().default(0),
  mtime: z.string().default(''),
  ctime: z.string().default(''),
  // Older versions, such as 0.14, do not print it.
  inode: z.number().default(0),
});

const TYPES = new Map<string, ListedEntry['type']>([
  ['file', 'file'],
  ['dir', 'folder'],
  ['symlink', 'symlink'],
]);

export interface ResticNode extends ListedEntry {
  owner: FileOwner;
  mtimeMs: number;
  /** All names of one file have the same value. Different files may have it too. */
  identity: number;
}

export type ResticNodes = ReadonlyList<ResticNode>;

const PACKING: Packing<ResticNode> = {
  write({ name, type, size, owner, mtimeMs, identity }, texts, numbers) {
    texts.push(name);
    numbers.push(ENTRY_TYPES.indexOf(type), size, owner.uid, owner.gid, owner.mode, mtimeMs, identity);
  },
  read: (fields) => ({
    name: fields.text(),
    type: ENTRY_TYPES[fields.number()] ?? 'other',
    size: fields.number(),
    owner: { uid: fields.number(), gid: fields.number(), mode: fields.number() },
    mtimeMs: fields.number(),
    identity: fields.number(),
  }),
};

/** Go keeps setuid, setgid and the sticky bit in bits 23, 22 and 20. */
const posixMode = (mode: number): number => (mode & 0o777) | ((mode >>> 12) & 0o6000) | ((mode >>> 11) & 0o1000);

export const notUnderstood = (): InconclusiveError =>
  new InconclusiveError(
    'not-understood',
    "Blackstart cannot parse the output of this restic version. Add a different restic version to the kit's toolbox.",
  );

export const notAsListed = (): Error => new NotStreamable('restic did not output the files that it has listed.');

/** Returns the nodes in storage order, each folder before its content. */
export async function listNodes({ print, context }: Repository, snapshot: string): Promise<ResticNodes> {
  const nodes = new PackedList(PACKING);
  let otherLines = 0;
  await splitOutput(print(context, 'ls', '--json', snapshot), '\n', (line) => {
    const node = parseNode(line);
    if (node === null) otherLines += 1;
    else nodes.push(node);
  });
  // The first line describes the snapshot.
  if (otherLines !== 1) throw notUnderstood();
  return nodes;
}

export function parseNode(line: string): ResticNode | null {
  const node = Node.safeParse(parseJson(line)).data;
  return node === undefined ? null : describe(node);
}

function describe({ path, type, size, uid, gid, mode, mtime, ctime, inode }: z.infer<typeof Node>): ResticNode {
  return {
    name: path.slice(1),
    type: TYPES.get(type) ?? 'special',
    size: type === 'file' ? size : 0,
    owner: { uid, gid, mode: posixMode(mode) },
    mtimeMs: Date.parse(mtime) || 0,
    identity: shortDigestOf([inode, size, uid, gid, mode, mtime, ctime].join()),
  };
}
