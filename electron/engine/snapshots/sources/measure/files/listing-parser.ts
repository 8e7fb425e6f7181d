/** Parses the answer to `tree` as it arrives. It avoids patterns and splitting, because it runs for every file. */
import { StringDecoder } from 'node:string_decoder';
import type { TreeEntry } from '../../../../baselines/files/measured.ts';

export interface ListingHeader {
  at: number;
  ids: number;
}

const TYPES: Readonly<Record<string, TreeEntry['type']>> = { f: 'file', d: 'folder', l: 'link' };
const MAX_RECORD = 1024 ** 2;
const ZERO = 48;
/** File times come from a clock that lags by a few milliseconds. */
const TICK_MS = 10;

export class ListingParser {
  header: ListingHeader | undefined;
  readonly #onEntry: (entry: TreeEntry, header: ListingHeader) => void;
  readonly #decoder = new StringDecoder();
  /** The folders above the current entry, by depth. */
  readonly #folders: TreeEntry[] = [];
  #text = '';
  #at = 0;

  constructor(onEntry: (entry: TreeEntry, header: ListingHeader) => void) {
    this.#onEntry = onEntry;
  }

  take(chunk: Buffer): void {
    const text = this.#text.slice(this.#at, this.#at + MAX_RECORD) + this.#decoder.write(chunk);
    this.#text = text;
    this.#at = 0;
    for (let end = text.indexOf('\0'); end >= 0; end = text.indexOf('\0', this.#at)) {
      if (this.header === undefined) this.header = parseHeader(text.slice(this.#at, end));
      else this.#readEntry(end, this.header);
      this.#at = end + 1;
    }
  }

  #readEntry(end: number, header: ListingHeader): void {
    const type = TYPES[this.#text.charAt(this.#at)];
    this.#at += 1;
    const depth = this.#readNumber(10);
    const size = this.#readNumber(10);
    const mtime = this.#readTime();
    const ctime = this.#readTime();
    const uid = this.#readNumber(10);
    const gid = this.#readNumber(10);
    const mode = this.#readNumber(8);
    if (type === undefined || this.#at > end || depth > this.#folders.length) return;
    const parent = depth === 0 ? undefined : this.#folders[depth - 1];
    const since = parent === undefined ? 0 : existsSince(ctime, parent, header);
    const path = this.#text.slice(this.#at, end);
    const entry = { path, type, size: type === 'file' ? size : 0, mtime, ctime, since, uid, gid, mode };
    if (type === 'folder') this.#folders[depth] = entry;
    this.#onEntry(entry, header);
  }

  /** Also skips the character after the number. */
  #readNumber(base: number): number {
    const text = this.#text;
    let at = this.#at;
    let value = 0;
    for (let digit = text.charCodeAt(at) - ZERO; digit >= 0 && digit <= 9; digit = text.charCodeAt(at) - ZERO) {
      value = value * base + digit;
      at += 1;
    }
    this.#at = at + 1;
    return Math.min(value, Number.MAX_SAFE_INTEGER);
  }

  /** find prints ten decimals. */
  #readTime(): number {
    const isNegative = this.#text[this.#at] === '-';
    if (isNegative) this.#at += 1;
    const seconds = this.#readNumber(10);
    const fraction = this.#text[this.#at - 1] === '.' ? this.#readNumber(10) : 0;
    return (isNegative ? -seconds : seconds) * 1000 + Math.floor(fraction / 1e7);
  }
}

function parseHeader(record: string): ListingHeader | undefined {
  const [, seconds, ids] = /^(\d{1,11}(?:\.\d+)?)\S* (\d{0,10})$/u.exec(record) ?? [];
  return seconds === undefined ? undefined : { at: Math.floor(Number(seconds) * 1000), ids: Number(ids) || 2 ** 32 };
}

/** Creating or renaming an entry sets both its ctime and its folder's, so that happened no later than either. */
function existsSince(ctime: number, parent: TreeEntry, { at }: ListingHeader): number {
  // The folder's ctime was read before its entries.
  const mayBeCreatedMeanwhile = ctime >= at - TICK_MS;
  return Math.max(parent.since, mayBeCreatedMeanwhile ? ctime : Math.min(ctime, parent.ctime));
}
