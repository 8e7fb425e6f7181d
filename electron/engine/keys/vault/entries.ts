/** Splits the `state.bin` of a snapshot into its entries. Each is a length, then a message with a path and a value. */
import { bytesOfField, readDelimited, readFields } from '../../base/files/protobuf.ts';

/** Far above Vault's limit for an entry. */
export const LARGEST_ENTRY_BYTES = 64 * 1024 * 1024;
const MAX_PREFIX_BYTES = 8;

export interface VaultEntry {
  path: string;
  value: Buffer;
}

export class EntrySplitter {
  #pending: Buffer[] = [];
  #pendingBytes = 0;
  /** The pending chunks are only joined once they have this many bytes. */
  #neededBytes = 1;
  #isMalformed = false;

  get isMalformed(): boolean {
    return this.#isMalformed;
  }

  /** True if the input so far ends with a complete entry. */
  get isWhole(): boolean {
    return !this.#isMalformed && this.#pendingBytes === 0;
  }

  /** Returns the entries that the chunk completes. After malformed input, there are none. */
  take(chunk: Buffer): VaultEntry[] {
    if (this.#isMalformed) return [];
    this.#pending.push(Buffer.from(chunk));
    this.#pendingBytes += chunk.length;
    if (this.#pendingBytes < this.#neededBytes) return [];

    const entries: VaultEntry[] = [];
    let rest: Buffer = Buffer.concat(this.#pending);
    let range = readDelimited(rest, 0);
    while (range !== null && range.end <= rest.length) {
      const entry = parseEntry(rest.subarray(range.start, range.end));
      this.#isMalformed = entry === null;
      if (entry === null) return entries;
      entries.push(entry);
      rest = rest.subarray(range.end);
      range = readDelimited(rest, 0);
    }
    this.#pending = [rest];
    this.#pendingBytes = rest.length;
    this.#neededBytes = range?.end ?? rest.length + 1;
    this.#isMalformed = this.#neededBytes > (range === null ? MAX_PREFIX_BYTES : LARGEST_ENTRY_BYTES);
    return entries;
  }
}

function parseEntry(message: Buffer): VaultEntry | null {
  const fields = readFields(message) ?? [];
  const path = bytesOfField(fields, 1);
  return path === undefined ? null : { path: path.toString(), value: bytesOfField(fields, 2) ?? Buffer.alloc(0) };
}
