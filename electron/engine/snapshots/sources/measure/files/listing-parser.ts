/** Parses the answer to `tree` as it arrives. It reads bytes and only decodes the paths, because it runs for every file. */
import { type Account, FILE_LIMITS, type TreeEntry } from '../../../../comparison/files/measured.ts';

export interface ListingHeader {
  at: number;
  ids: number;
  isInMemory?: true;
  account?: Account;
}

const codeOf = (character: string): number => character.charCodeAt(0);
const TYPES: Readonly<Record<number, TreeEntry['type']>> = {
  [codeOf('f')]: 'file',
  [codeOf('d')]: 'folder',
  [codeOf('l')]: 'link',
};
const MAX_RECORD = 1024 ** 2;
const PIPE = codeOf('p');
const ZERO = codeOf('0');
const MINUS = codeOf('-');
const POINT = codeOf('.');
/** find prints this many decimals of a time. */
const DECIMALS = 10;
/** File times come from a clock that lags by a few milliseconds. */
const TICK_MS = 10;

export class ListingParser {
  header: ListingHeader | undefined;
  readonly pipes: string[] = [];
  readonly #onEntry: (entry: TreeEntry, header: ListingHeader) => void;
  /** The folders above the current entry, by depth. */
  readonly #folders: TreeEntry[] = [];
  /** The start of a record that the next chunk continues. */
  #rest: Buffer = Buffer.of();
  #bytes: Buffer = Buffer.of();
  #at = 0;

  constructor(onEntry: (entry: TreeEntry, header: ListingHeader) => void) {
    this.#onEntry = onEntry;
  }

  take(chunk: Buffer): void {
    const first = chunk.indexOf(0) + 1;
    const last = chunk.lastIndexOf(0) + 1;
    if (first > 0) {
      this.#readRecords(Buffer.concat([this.#rest, chunk.subarray(0, first)]));
      this.#readRecords(chunk.subarray(first, last));
      this.#rest = Buffer.of();
    }
    if (this.#rest.length < MAX_RECORD) this.#rest = Buffer.concat([this.#rest, chunk.subarray(last)]);
  }

  /** @param bytes Complete records. */
  #readRecords(bytes: Buffer): void {
    this.#bytes = bytes;
    this.#at = 0;
    while (this.#at < bytes.length) {
      const end = bytes.indexOf(0, this.#at);
      if (this.header === undefined) this.header = parseHeader(bytes.toString('utf8', this.#at, end));
      else this.#readEntry(end, this.header);
      this.#at = end + 1;
    }
  }

  #readEntry(end: number, header: ListingHeader): void {
    const code = this.#bytes[this.#at] ?? 0;
    const type = TYPES[code];
    this.#at += 1;
    const depth = this.#readNumber(10);
    const size = this.#readNumber(10);
    const mtime = this.#readTime();
    const ctime = this.#readTime();
    const uid = this.#readNumber(10);
    const gid = this.#readNumber(10);
    const mode = this.#readNumber(8);
    if (code === PIPE && this.pipes.length < FILE_LIMITS.list)
      this.pipes.push(this.#bytes.toString(undefined, this.#at, end).slice(0, FILE_LIMITS.path));
    if (type === undefined || this.#at > end || depth > this.#folders.length) return;
    const parent = depth === 0 ? undefined : this.#folders[depth - 1];
    const since = parent === undefined ? 0 : existsSince(ctime, parent, header);
    const path = this.#bytes.toString(undefined, this.#at, end);
    const entry = { path, type, size: type === 'file' ? size : 0, mtime, ctime, since, uid, gid, mode };
    if (type === 'folder') this.#folders[depth] = entry;
    this.#onEntry(entry, header);
  }

  /** Also skips the character after the number. */
  #readNumber(base: number): number {
    const bytes = this.#bytes;
    let at = this.#at;
    let value = 0;
    for (let digit = (bytes[at] ?? 0) - ZERO; digit >= 0 && digit <= 9; digit = (bytes[at] ?? 0) - ZERO) {
      value = value * base + digit;
      at += 1;
    }
    this.#at = at + 1;
    return Math.min(value, Number.MAX_SAFE_INTEGER);
  }

  #readTime(): number {
    const isNegative = this.#bytes[this.#at] === MINUS;
    if (isNegative) this.#at += 1;
    const seconds = this.#readNumber(10);
    const milliseconds = this.#bytes[this.#at - 1] === POINT ? this.#readMilliseconds() : 0;
    return (isNegative ? -seconds : seconds) * 1000 + milliseconds;
  }

  #readMilliseconds(): number {
    let value = 0;
    for (let place = 0; place < 3; place += 1) value = value * 10 + (this.#bytes[this.#at + place] ?? ZERO) - ZERO;
    this.#at += DECIMALS + 1;
    return value;
  }
}

function parseHeader(record: string): ListingHeader | undefined {
  const [, seconds, ids, memory] = /^(\d{1,11}(?:\.\d+)?)\S* (\d{0,10})( memory)?$/u.exec(record) ?? [];
  if (seconds === undefined) return undefined;
  const header = { at: Math.floor(Number(seconds) * 1000), ids: Number(ids) || 2 ** 32 };
  return memory === undefined ? header : { ...header, isInMemory: true };
}

/** Creating or renaming an entry sets both its ctime and its folder's, so that happened no later than either. */
export function existsSince(ctime: number, parent: TreeEntry, { at }: ListingHeader): number {
  // The folder's ctime was read before its entries.
  const mayBeCreatedMeanwhile = ctime >= at - TICK_MS;
  return Math.max(parent.since, mayBeCreatedMeanwhile ? ctime : Math.min(ctime, parent.ctime));
}
