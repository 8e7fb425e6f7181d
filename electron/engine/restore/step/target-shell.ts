/** The commands that inspect and correct a staging folder on the target. They also work with BusyBox. */
import { constants } from 'node:fs';
import { shellText } from '../../../contract/quoting.ts';
import { scriptFile } from '../../base/shell/script-file.ts';
import type { DataReceiver, ReceiverCommand } from '../../backups/core/data-receiver.ts';
import type { FileOwner } from '../../backups/core/restored-files.ts';
import { plainPath } from '../../backups/streamed/entry-tree.ts';
import { bytesOfName, nameOfBytes } from '../../backups/transfer/exact-names.ts';

const LIST = scriptFile(new URL('./list-staged.sh', import.meta.url));
const CONTINUE = scriptFile(new URL('./continue-file.sh', import.meta.url));
const SET_OWNER = scriptFile(new URL('./set-owner.sh', import.meta.url));
const PROMOTE = scriptFile(new URL('./promote-staged.sh', import.meta.url));
/** The paths would exceed the size limit of arguments, and do not belong in the journal. */
const RUN_INPUT = 'cd -- "$1" && LC_ALL=C exec sh -e';
const DIG_HOLES = 'time=$(stat -c %Y "$file") && fallocate -d "$file" && touch -d "@$time" "$file" || :';
const MAX_LINE_LENGTH = 24_000;
const MAX_GROUPED = 50_000;
/** `sha256sum` prints these characters differently in each implementation. */
const ESCAPED_IN_SUMS = /[\\\n\r]/u;

/** A partial file continues at a multiple of this size. */
export const KEPT_BLOCK_BYTES = 65_536;

export interface Leftover extends FileOwner {
  isFolder: boolean;
  size: number;
  /** In seconds. */
  mtime: number;
}

/** A symlink must not have a mode, because chmod would follow it. */
export interface NewOwner {
  uid: number;
  gid: number;
  mode?: number;
}

const wordOf = (path: string): string => shellText(`./${path}`);

/** An argument must be valid UTF-8, but a path need not be. */
const printfFormatOf = (path: string): string =>
  bytesOfName(path)
    .toString('latin1')
    .replace(/[^\w./-]/gu, (sign) => `\\${sign.charCodeAt(0).toString(8).padStart(3, '0')}`);

/** All paths are relative to the folder `inner` in `staging`, and must not lead through a symlink. */
export class TargetShell {
  readonly #receiver: DataReceiver;
  readonly staging: string;
  readonly #inner: string;

  constructor(receiver: DataReceiver, staging: string, inner: string) {
    this.#receiver = receiver;
    this.staging = staging;
    this.#inner = inner;
  }

  get folder(): string {
    return `${this.staging}/${this.#inner}`;
  }

  /** Removes all links. */
  async listLeftovers(): Promise<Map<string, Leftover>> {
    const found = new Map<string, Leftover>();
    const onOutput = splitRecords('//\n', (record) => {
      const [, bits = '', uid, gid, size, mtime, name = ''] =
        /^(\w+) (\d+) (\d+) (\d+) (\S+) (.*)$/msu.exec(record) ?? [];
      const path = plainPath(name);
      if (path === null || path === '') return;
      const mode = Number.parseInt(bits, 16);
      const isFolder = (mode & constants.S_IFMT) === constants.S_IFDIR;
      const owner = { uid: Number(uid), gid: Number(gid), mode: mode & 0o7777 };
      found.set(path, { ...owner, isFolder, size: Number(size), mtime: Number(mtime) });
    });
    await this.run({ title: 'List the files of the earlier attempt', script: LIST, args: [this.folder], onOutput });
    return found;
  }

  /** The caller must check the result with `findDifferent`. */
  continueFile(path: string, from: number, hasAttributes: boolean, stream: AsyncIterable<Buffer>): Promise<void> {
    const file = printfFormatOf(`${this.#inner}/${path}`);
    const args = [this.staging, file, String(from / KEPT_BLOCK_BYTES), String(hasAttributes)];
    const input = { stream, isSelfChecking: true };
    return this.run({ title: 'Resume the partial file', script: CONTINUE, args, input });
  }

  /** Returns the files that do not have these SHA-256 digests, or cannot be read. */
  async findDifferent(digests: ReadonlyMap<string, string>): Promise<Set<string>> {
    const different = new Set(digests.keys());
    const { plain = [], escaped = [] } = Object.groupBy(different, (path) =>
      ESCAPED_IN_SUMS.test(path) ? 'escaped' : 'plain',
    );
    const onOutput = splitRecords('\n', (line) => {
      const [, digest, name, index] = /^(\w{64}) [ *](?:\.\/(.*)|-(\d+))$/su.exec(line) ?? [];
      const path = name ?? escaped[Number(index)];
      if (path !== undefined && digests.get(path) === digest) different.delete(path);
    });
    function* lines(): Generator<string> {
      yield 'exec 2>/dev/null';
      for (const words of inLines(plain)) yield `sha256sum ${words} || :`;
      for (const [index, path] of escaped.entries()) yield `echo "$(sha256sum < ${wordOf(path)})${index}"`;
    }
    await this.#runLines('Verify the checksums of the files of the earlier attempt', lines(), onOutput);
    return different;
  }

  /** Frees the blocks that only have zeros. A target that cannot do so keeps them. */
  digHoles(paths: Iterable<string>): Promise<void> {
    const lines = Array.from(inLines(paths), (words) => `for file in ${words}; do ${DIG_HOLES}; done 2> /dev/null`);
    return this.#runLines('Restore the holes of sparse files', lines);
  }

  remove(paths: Iterable<string>): Promise<void> {
    const lines = Array.from(inLines(paths), (words) => `rm -rf ${words}`);
    return this.#runLines('Remove the staged files that are not needed', lines);
  }

  /**
   * As with tar, only root sets owners.
   * @param renamed The name that the folder gets first.
   */
  setOwners(owners: Iterable<[string, NewOwner]>, renamed?: string): Promise<void> {
    const inner = this.#inner;
    function* lines(): Generator<string> {
      if (renamed !== undefined) yield `mv -T ${shellText(`../${inner}`)} ${shellText(`../${renamed}`)}`;
      yield SET_OWNER;
      for (const groups of groupByAccess(owners))
        for (const [access, paths] of groups) for (const words of inLines(paths)) yield `own ${access} ${words}`;
    }
    return this.#runLines('Set the owners and modes of the staged files', lines());
  }

  /** Makes `top` the staging folder, if that has all the files `markers`. */
  promote(top: string, markers: readonly string[]): Promise<void> {
    const args = [this.staging, printfFormatOf(top === '' ? this.#inner : `${this.#inner}/${top}`), ...markers];
    return this.run({ title: 'Verify that the transfer is complete', script: PROMOTE, args });
  }

  #runLines(title: string, lines: Iterable<string>, onOutput?: ReceiverCommand['onOutput']): Promise<void> {
    async function* stream(): AsyncGenerator<Buffer> {
      for (const line of lines) yield bytesOfName(`${line}\n`);
    }
    return this.run({ title, script: RUN_INPUT, args: [this.folder], input: { stream: stream() }, onOutput });
  }

  async run(command: ReceiverCommand): Promise<void> {
    if (this.#receiver.run === undefined) throw new Error('the folder target has no shell');
    await this.#receiver.run(command);
  }
}

/** Yields the groups of a limited number of paths at a time. */
function* groupByAccess(owners: Iterable<[string, NewOwner]>): Generator<Map<string, string[]>> {
  let groups = new Map<string, string[]>();
  let count = 0;
  for (const [path, { uid, gid, mode }] of owners) {
    const access = `${uid}:${gid} ${mode?.toString(8) ?? '-'}`;
    const paths = groups.get(access) ?? [];
    paths.push(path);
    groups.set(access, paths);
    count += 1;
    if (count % MAX_GROUPED !== 0) continue;
    yield groups;
    groups = new Map();
  }
  yield groups;
}

function* inLines(paths: Iterable<string>): Generator<string> {
  let line = '';
  for (const path of paths) {
    line += ` ${wordOf(path)}`;
    if (line.length < MAX_LINE_LENGTH) continue;
    yield line;
    line = '';
  }
  if (line !== '') yield line;
}

function splitRecords(separator: string, take: (record: string) => void): (bytes: Uint8Array) => void {
  let rest = Buffer.alloc(0);
  return (bytes) => {
    rest = Buffer.concat([rest, bytes]);
    for (let end = rest.indexOf(separator); end >= 0; end = rest.indexOf(separator)) {
      take(nameOfBytes(rest.subarray(0, end)));
      rest = rest.subarray(end + separator.length);
    }
  };
}
