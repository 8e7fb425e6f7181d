/**
 * The staging folder on a step's target. Files arrive as tar archives, in an inner folder that is
 * named after the restore point. So the staging folder stays private, and a later attempt finds what has arrived.
 */
import { createHash, randomBytes } from 'node:crypto';
import type { DataReceiver } from '../../backups/core/data-receiver.ts';
import type { FileOwner } from '../../backups/core/restored-files.ts';
import {
  type FileOutput,
  type PlannedPath,
  StagedTree,
  type StagingFolder,
  type StructureEntry,
} from '../../backups/transfer/staging-folder.ts';
import { KEPT_BLOCK_BYTES, type Leftover, TargetShell } from './target-shell.ts';
import { Upload } from './upload.ts';
import { bytesOfName } from '../../backups/transfer/exact-names.ts';
import { tarHeaders, tarOfFiles, tarPadding } from '../../backups/transfer/write-tar.ts';

/** No file has this mode, so its owner and mode are always set afterwards. */
const UNKNOWN_MODE = -1;
const MIN_HOLE_BYTES = 1024 ** 2;

export class TargetFolder implements StagingFolder {
  readonly tree = new StagedTree();
  readonly #receiver: DataReceiver;
  readonly #inner: string;
  readonly #nowMs: number;
  #opened: TargetShell | null = null;
  #tar: TarOutput | null = null;
  /** The rest of a partial file. */
  #rest: Upload | null = null;
  #leftovers = new Map<string, Leftover>();
  /** The digests that the files must have whose content was not sent in full. */
  readonly #unverified = new Map<string, string>();
  readonly #markers: string[] = [];
  /** The files whose holes were sent as zeros. */
  readonly #filled = new Set<string>();

  /**
   * @param source Identifies the restore point. Files of any other are removed.
   * @param nowMs The time of the paths that have none.
   */
  constructor(receiver: DataReceiver, source: string, nowMs: number) {
    this.#receiver = receiver;
    this.#inner = createHash('sha256').update(source).digest('hex').slice(0, 10);
    this.#nowMs = nowMs;
  }

  get shell(): TargetShell {
    if (this.#opened === null) throw new Error('the staging folder is not open');
    return this.#opened;
  }

  get hasLeftovers(): boolean {
    return this.#leftovers.size > 0;
  }

  async open(): Promise<void> {
    if (this.#opened !== null) return;
    // Any later file may have attributes.
    const captured = await this.#receiver.open({ transfer: this.#inner, attributes: 'true', acl_option: 'acls' });
    const { room, new: name, staging } = captured;
    if (!room || !name) throw new Error('the actions did not select a staging folder');
    this.#opened = new TargetShell(this.#receiver, room + name, this.#inner);
    if (staging !== 'resumed') return;
    this.#leftovers = await this.shell.listLeftovers();
    for (const [path, { isFolder }] of this.#leftovers)
      if (isFolder) this.tree.folders.add(path);
      else this.tree.add(path, null);
  }

  async create(path: string, file: PlannedPath): Promise<FileOutput> {
    const { size } = file.listed;
    const left = this.#leftovers.get(path);
    this.#leftovers.delete(path);
    this.#unverified.delete(path);
    const seconds = secondsOf(file);
    if (left?.size === size && (left.mtime === seconds || Number.isNaN(seconds))) return this.#skip(path, file, left);
    // Resuming takes two commands, which is too slow for all the files of a disk that rounds their times.
    if (left !== undefined && left.size < size && left.size >= KEPT_BLOCK_BYTES) return this.#resume(path, file, left);
    this.tree.add(path, file);
    return this.#notingHoles(path, size, await this.#archive().addFile(this.#nameOf(path), file));
  }

  async flush(): Promise<void> {
    await this.#endArchive();
    this.#leftovers.clear();
    if (this.#filled.size > 0) await this.shell.digHoles(this.#filled);
    this.#filled.clear();
    if (this.#unverified.size === 0) return;
    for (const path of await this.shell.findDifferent(this.#unverified)) this.tree.add(path, null);
    this.#unverified.clear();
  }

  remove(paths: readonly string[]): Promise<void> {
    this.#leftovers.clear();
    return this.shell.remove(paths);
  }

  setOwners(owners: ReadonlyMap<string, FileOwner>): Promise<void> {
    return this.shell.setOwners(owners);
  }

  async addStructure(entries: readonly StructureEntry[]): Promise<void> {
    await this.#archive().addStructure(entries, (path) => this.#nameOf(path));
    await this.#endArchive();
  }

  /** Leaves only the content of `top` in the staging folder, which gets its owner, mode and attributes. */
  promote(top: string): Promise<void> {
    return this.shell.promote(top, this.#markers);
  }

  async close(): Promise<void> {
    await this.#tar?.upload.abort();
    await this.#rest?.abort();
  }

  #skip(path: string, { listed, owner }: PlannedPath, { uid, gid, mode }: Leftover): FileOutput {
    this.tree.add(path, { listed, owner: { ...owner, uid, gid, mode } });
    return this.#withDigest(path, listed.size, { write() {}, end() {} });
  }

  /** tar cannot append, so the archive is interrupted for another command. */
  async #resume(path: string, file: PlannedPath, left: Leftover): Promise<FileOutput> {
    const { listed, owner } = file;
    await this.#archive().addFile('template', file, 0);
    await this.#endArchive();
    this.tree.add(path, { listed, owner: { ...owner, mode: UNKNOWN_MODE } });
    const from = left.size - (left.size % KEPT_BLOCK_BYTES);
    const rest = new Upload((stream) => this.shell.continueFile(path, from, owner.attributes !== undefined, stream));
    this.#rest = rest;
    return this.#withDigest(path, listed.size, {
      write: (chunk, at) => rest.write(chunk.subarray(Math.max(0, from - at))),
      end: () => rest.end(),
    });
  }

  #notingHoles(path: string, size: number, output: FileOutput): FileOutput {
    let holes = size;
    return {
      write: (chunk, at) => {
        holes -= chunk.length;
        return output.write(chunk, at);
      },
      end: () => {
        if (holes >= MIN_HOLE_BYTES) this.#filled.add(path);
        return output.end();
      },
    };
  }

  #withDigest(path: string, size: number, output: FileOutput): FileOutput {
    const hash = createHash('sha256');
    return withHolesFilled(size, {
      write: (chunk, at) => {
        hash.update(chunk);
        return output.write(chunk, at);
      },
      end: () => {
        this.#unverified.set(path, hash.digest('hex'));
        return output.end();
      },
    });
  }

  #archive(): TarOutput {
    if (this.#tar !== null) return this.#tar;
    const upload = new Upload((stream) => this.#receiver.send({ stream, isSelfChecking: true }));
    this.#tar = new TarOutput(upload, this.#nowMs);
    return this.#tar;
  }

  /** tar accepts input that is cut off between two members, so `promote` looks for the last one. */
  async #endArchive(): Promise<void> {
    if (this.#tar === null) return;
    const marker = `end-${randomBytes(6).toString('hex')}`;
    this.#markers.push(marker);
    await this.#tar.end(marker);
    this.#tar = null;
  }

  #nameOf(path: string): string {
    return `${this.#inner}/${path}`;
  }
}

// Writes planned paths to the target as a tar archive. No header of the backup is passed on.

const ZEROS = Buffer.alloc(256 * 1024);
const MAX_SECONDS = 2 ** 40;

/** Returns NaN if the path has no time. */
const secondsOf = ({ listed }: PlannedPath): number =>
  Math.min(Math.max(0, Math.floor(listed.mtimeMs / 1000)), MAX_SECONDS);

class TarOutput {
  readonly upload: Upload;
  readonly #now: number;

  /** @param nowMs The time of the paths that have none. */
  constructor(upload: Upload, nowMs: number) {
    this.upload = upload;
    this.#now = Math.floor(nowMs / 1000);
  }

  async addFile(name: string, file: PlannedPath, size = file.listed.size): Promise<FileOutput> {
    const { upload } = this;
    await this.#addHeaders(name, file, { flag: '0', size, target: '' });
    return withHolesFilled(size, { write: (chunk) => upload.write(chunk), end: () => upload.write(tarPadding(size)) });
  }

  async addStructure(entries: readonly StructureEntry[], nameOf: (path: string) => string): Promise<void> {
    for (const entry of entries) {
      const { path, listed, source } = entry;
      const flag = listed.type === 'folder' ? '5' : listed.type === 'symlink' ? '2' : '1';
      const target = source === undefined ? listed.target : nameOf(source);
      await this.#addHeaders(nameOf(path), entry, { flag, size: 0, target });
    }
  }

  /** @param markers Empty files that end the archive. */
  async end(...markers: string[]): Promise<void> {
    for (const bytes of tarOfFiles(markers.map((name) => ({ name, size: 0, content: [] }))))
      await this.upload.write(bytes);
    await this.upload.end();
  }

  #addHeaders(path: string, file: PlannedPath, member: { flag: string; size: number; target: string }): Promise<void> {
    const { flag, size } = member;
    const { uid, gid, mode, attributes } = file.owner;
    const seconds = secondsOf(file);
    const mtime = Number.isNaN(seconds) ? this.#now : seconds;
    const name = bytesOfName(path);
    const target = bytesOfName(member.target);
    return this.upload.write(tarHeaders({ uid, gid, mode, attributes, flag, size, mtime, name, target }));
  }
}

/** `output` gets exactly `size` bytes. With any other number, tar would read content as headers. */
function withHolesFilled(size: number, output: FileOutput): FileOutput {
  let length = 0;
  const append = (chunk: Buffer): Promise<void> | void => {
    length += chunk.length;
    return output.write(chunk, length - chunk.length);
  };
  const fillTo = async (end: number): Promise<void> => {
    while (length < end) await append(ZEROS.subarray(0, end - length));
  };
  return {
    write(chunk, at) {
      if (at < length || at + chunk.length > size) throw new Error('the content of a file does not match its size');
      return at === length ? append(chunk) : fillTo(at).then(() => append(chunk));
    },
    end: () => (length === size ? output.end() : fillTo(size).then(() => output.end())),
  };
}
