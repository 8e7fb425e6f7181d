/**
 * Generates folder states that a power loss could leave behind. Synced data always survives. Each unsynced write may be
 * complete, missing or torn at 512-byte boundaries, in any order, and each directory entry may be old or new.
 *
 * The model is stricter than ext4: a directory entry is only durable after its folder is synced, and entries in one
 * folder may be persisted out of order. A rename may leave both names, but never neither.
 */
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { Random } from './random.ts';
import type { Operation } from './syscall-trace.ts';

const SECTOR = 512;

type Change = { offset: number; bytes: Buffer } | { size: number };
interface FileNode {
  kind: 'file';
  durable: Buffer;
  pending: Change[];
}
interface FolderNode {
  kind: 'folder';
  names: Map<string, Inode>;
  durable: Map<string, Inode>;
  pending: Naming[];
}
type Inode = FileNode | FolderNode | { kind: 'link'; target: string };
/** `movedTo` is the other half of a rename. */
type Naming = { put: string; inode: Inode } | { remove: string; movedTo?: Naming };

/** How much of the unsynced data survives. */
const FATES = ['none', 'all', 'each', 'prefix'] as const;
export type SurvivalMode = (typeof FATES)[number];

const newFolder = (): FolderNode => ({ kind: 'folder', names: new Map(), durable: new Map(), pending: [] });

/** Tracks durable data, pending writes and directory entries as operations are applied. */
class Disk {
  readonly root = newFolder();
  readonly folders = [this.root];
  readonly synced = new Set<Naming>();

  constructor(operations: readonly Operation[]) {
    for (const operation of operations) if (operation.kind !== 'said') this.#take(operation);
  }

  #take(operation: Exclude<Operation, { kind: 'said' }>): void {
    const { path } = operation;
    switch (operation.kind) {
      case 'create':
        this.#create(path);
        break;
      case 'mkdir':
        this.#mkdir(path);
        break;
      case 'symlink':
        this.#name(path, { kind: 'link', target: operation.target });
        break;
      case 'write':
        this.#write(this.#file(path), operation.offset, operation.bytes);
        break;
      case 'truncate':
        this.#create(path);
        this.#file(path).pending.push({ size: operation.size });
        break;
      case 'sync':
        this.#sync(path);
        break;
      case 'rename':
        this.#unname(path, this.#name(operation.to, this.#find(path) ?? neverMade(path)));
        break;
      case 'unlink':
        this.#unname(path);
        break;
    }
  }

  #write(file: FileNode, offset: number | null, bytes: Buffer): void {
    file.pending.push({ offset: offset ?? applyChanges(file.durable, file.pending).length, bytes });
  }

  #create(path: string): void {
    if (this.#find(path) === undefined) this.#name(path, { kind: 'file', durable: Buffer.alloc(0), pending: [] });
  }

  #mkdir(path: string): void {
    const folder = newFolder();
    this.folders.push(folder);
    this.#name(path, folder);
  }

  #name(path: string, inode: Inode): Naming {
    const folder = this.#parent(path);
    const naming = { put: basename(path), inode };
    folder.names.set(naming.put, inode);
    folder.pending.push(naming);
    return naming;
  }

  #unname(path: string, movedTo?: Naming): void {
    const folder = this.#parent(path);
    folder.names.delete(basename(path));
    folder.pending.push({ remove: basename(path), ...(movedTo === undefined ? {} : { movedTo }) });
  }

  #find(path: string): Inode | undefined {
    return path === '' || path === '.' ? this.root : this.#parent(path).names.get(basename(path));
  }

  #parent(path: string): FolderNode {
    const inode = this.#find(dirname(path));
    return inode?.kind === 'folder' ? inode : neverMade(dirname(path));
  }

  #file(path: string): FileNode {
    const inode = this.#find(path);
    return inode?.kind === 'file' ? inode : neverMade(path);
  }

  #sync(path: string): void {
    const inode = this.#find(path); // Not found if the file was unlinked while open.
    if (inode?.kind === 'file') {
      inode.durable = applyChanges(inode.durable, inode.pending);
      inode.pending = [];
    }
    if (inode?.kind === 'folder') {
      for (const naming of inode.pending) this.synced.add(naming);
      inode.pending = applyNamings(inode.durable, inode.pending, this.synced);
    }
  }
}

function neverMade(path: string): never {
  throw new Error(`The trace uses ${path}, which it never made.`);
}

/** Applies the directory changes that are in `onDisk`, and returns the rest. */
function applyNamings(names: Map<string, Inode>, namings: readonly Naming[], onDisk: ReadonlySet<Naming>): Naming[] {
  const others: Naming[] = [];
  for (const naming of namings) {
    if (!onDisk.has(naming)) others.push(naming);
    else if ('put' in naming) names.set(naming.put, naming.inode);
    else if (naming.movedTo === undefined || onDisk.has(naming.movedTo)) names.delete(naming.remove);
    else others.push(naming);
  }
  return others;
}

function applyChanges(content: Buffer, changes: readonly Change[]): Buffer {
  let bytes = content;
  for (const change of changes) {
    const size = 'size' in change ? change.size : Math.max(bytes.length, change.offset + change.bytes.length);
    if (size !== bytes.length || bytes === content) {
      const grown = Buffer.alloc(size);
      bytes.copy(grown, 0, 0, Math.min(size, bytes.length));
      bytes = grown;
    }
    if ('bytes' in change) change.bytes.copy(bytes, change.offset);
  }
  return bytes;
}

/** Returns the unsynced changes that reached the disk, in the order in which they were persisted. */
function survivors<T>(changes: readonly T[], fate: SurvivalMode, random: Random, tear: (change: T) => T[]): T[] {
  if (fate === 'none') return [];
  if (fate === 'all') return [...changes];
  if (fate === 'prefix') {
    const length = random.below(changes.length + 1);
    const next = changes[length];
    return [...changes.slice(0, length), ...(next === undefined ? [] : tear(next))];
  }
  return changes.flatMap((change) => (random.chance(1 / 3) ? [] : random.chance(1 / 2) ? [change] : tear(change)));
}

/** Returns a random subset of a write's sectors. */
function tearWrite(change: Change, random: Random): Change[] {
  if ('size' in change) return random.chance(0.5) ? [change] : [];
  const pieces: Change[] = [];
  for (let from = 0; from < change.bytes.length;) {
    const to = Math.min(change.bytes.length, from + SECTOR - ((change.offset + from) % SECTOR));
    if (random.chance(0.5)) pieces.push({ offset: change.offset + from, bytes: change.bytes.subarray(from, to) });
    from = to;
  }
  return pieces;
}

/**
 * Writes a disk state to `target` that a power loss after `count` operations could leave.
 * @param only survival mode for all data; by default it is chosen randomly for each file and folder
 */
export function writeImage(
  operations: readonly Operation[],
  count: number,
  random: Random,
  target: string,
  only?: SurvivalMode,
): void {
  const disk = new Disk(operations.slice(0, count));
  const fate = (): SurvivalMode => only ?? FATES[random.below(FATES.length)] ?? 'none';
  const tearNaming = (naming: Naming): Naming[] => (random.chance(0.5) ? [naming] : []);
  const onDisk = new Set([
    ...disk.synced,
    ...disk.folders.flatMap(({ pending }) => survivors(pending, fate(), random, tearNaming)),
  ]);
  const contents = new Map<Inode, Buffer>();
  // Write from the root down, so that entries in a lost folder are lost with it.
  const write = (inode: Inode, path: string): void => {
    if (inode.kind === 'link') return symlinkSync(inode.target, path);
    if (inode.kind === 'folder') {
      mkdirSync(path, { recursive: true });
      const names = new Map(inode.durable);
      applyNamings(names, inode.pending, onDisk);
      for (const [name, child] of names) write(child, join(path, name));
      return;
    }
    const content =
      contents.get(inode) ??
      applyChanges(
        inode.durable,
        survivors(inode.pending, fate(), random, (change) => tearWrite(change, random)),
      );
    contents.set(inode, content);
    writeFileSync(path, content);
  };
  write(disk.root, target);
}

/** Returns the lines printed before the power loss. */
export function linesPrintedBefore(operations: readonly Operation[], count: number): string[] {
  return operations
    .slice(0, count)
    .flatMap((operation) => (operation.kind === 'said' ? operation.line.split('\n') : []));
}
