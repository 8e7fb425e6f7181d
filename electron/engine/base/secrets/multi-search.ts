/**
 * Finds the leftmost, longest of many byte strings in one pass.
 *
 * A match begins with a window of several bytes, so it is enough to take a sample of four bytes every so many places: one
 * sample lies wholly in each window. Only around a sample that some pattern has are the patterns compared, so a hundred
 * forms cost little more than one. The stride is fixed: the processor need not wait for one look-up to begin the next.
 */

export const LONGEST_WINDOW = 12;
const SAMPLE_BYTES = 4;

export interface SearchPattern {
  /** At least `SAMPLE_BYTES`. */
  bytes: Uint8Array;
  /** Whether line ends may stand inside of it, as `base64` and `xxd` put them; not within its first `LONGEST_WINDOW` bytes. */
  folds: boolean;
}

export interface SearchMatch {
  at: number;
  /** Bytes that the match takes up, line ends inside of it included. */
  length: number;
  /** Index of the pattern as given. */
  pattern: number;
}

export class MultiPatternSearch {
  readonly #patterns: readonly SearchPattern[];
  /** Bytes from which a match is known: the length of the shortest pattern, as far as folded lines allow. */
  readonly #window: number;
  /** By `sampleAt`: 1 where the window of a pattern has such a sample. */
  readonly #samples = new Uint8Array(65_536);
  /** By first two bytes: patterns that begin so, longest first; the flags spare most look-ups. */
  readonly #beginning = new Map<number, number[]>();
  readonly #begins = new Uint8Array(65_536);
  readonly #firstBytes = new Uint8Array(256);
  /** Bytes that the longest match can take up. */
  readonly #longest: number;

  /** @param patterns at least one */
  constructor(patterns: readonly SearchPattern[]) {
    this.#patterns = patterns;
    this.#window = Math.min(LONGEST_WINDOW, ...patterns.map((pattern) => pattern.bytes.length));
    this.#longest = Math.max(...patterns.map((pattern) => pattern.bytes.length * (pattern.folds ? 3 : 1)));
    if (this.#window < SAMPLE_BYTES) throw new RangeError(`a pattern is at least ${SAMPLE_BYTES} bytes long`);
    for (const index of longestFirst(patterns)) this.#learn(index);
  }

  /** The first match at `from` or later that lies wholly in the first `end` bytes; null when there is none. */
  find(bytes: Uint8Array, from: number, end: number): SearchMatch | null {
    const stride = this.#window - SAMPLE_BYTES + 1;
    const view = viewOf(bytes.subarray(0, end));
    const next = (after: number): number => nextKnownSample(this.#samples, view, after, stride);
    for (let sample = next(from + stride - 1); sample !== -1; sample = next(sample + stride)) {
      for (let at = sample - stride + 1; at <= sample; at += 1) {
        const found = this.#longestAt(bytes, at, end);
        if (found !== null) return found;
      }
    }
    return null;
  }

  /** The first position at `from` or later whose bytes, up to `end`, are the beginning of a pattern but not a whole one; `end` when there is none. */
  unfinished(bytes: Uint8Array, from: number, end: number): number {
    for (let at = Math.max(from, end - this.#longest + 1); at < end - 1; at += 1) {
      const block = blockAt(bytes, at);
      if (
        this.#begins[block] === 1 &&
        this.#beginning.get(block)?.some((index) => this.#compare(bytes, at, end, index) === CUT_OFF) === true
      )
        return at;
    }
    return end > from && this.#firstBytes[bytes[end - 1] ?? 0] === 1 ? end - 1 : end;
  }

  /** Overwrites the patterns. */
  forget(): void {
    for (const pattern of this.#patterns) pattern.bytes.fill(0);
    this.#samples.fill(0);
    this.#beginning.clear();
  }

  #learn(index: number): void {
    const pattern = this.#patterns[index]?.bytes ?? new Uint8Array();
    for (let at = 0; at + SAMPLE_BYTES <= this.#window; at += 1) this.#samples[sampleAt(viewOf(pattern), at)] = 1;
    enter(this.#beginning, blockAt(pattern, 0), index);
    this.#begins[blockAt(pattern, 0)] = 1;
    this.#firstBytes[pattern[0] ?? 0] = 1;
  }

  #longestAt(bytes: Uint8Array, at: number, end: number): SearchMatch | null {
    const block = blockAt(bytes, at);
    if (this.#begins[block] === 0) return null;
    let found: SearchMatch | null = null;
    for (const index of this.#beginning.get(block) ?? []) {
      if (!this.#hasWindow(bytes, at, index)) continue;
      const length = this.#compare(bytes, at, end, index);
      if (length > (found?.length ?? 0)) found = { at, length, pattern: index };
    }
    return found;
  }

  /** Without a line end in it: otherwise a match would depend on where the samples fall, and so on the chunks. */
  #hasWindow(bytes: Uint8Array, at: number, index: number): boolean {
    const pattern = this.#patterns[index]?.bytes;
    for (let offset = 0; offset < this.#window; offset += 1) if (pattern?.[offset] !== bytes[at + offset]) return false;
    return true;
  }

  /** The bytes that the pattern takes up at `at`, or DIFFERENT, or CUT_OFF when all agree up to `end`. */
  #compare(bytes: Uint8Array, at: number, end: number, index: number): number {
    const pattern = this.#patterns[index];
    if (pattern === undefined) return DIFFERENT;
    let position = at;
    for (let offset = 0; offset < pattern.bytes.length; offset += 1) {
      if (pattern.folds && offset > 0) position += lineEnd(bytes, position, end);
      if (position >= end) return CUT_OFF;
      if (pattern.bytes[offset] !== bytes[position]) return DIFFERENT;
      position += 1;
    }
    return position - at;
  }
}

/** -1 when there is none. Nearly all the time goes here, and V8 compiles the loop best where it stands alone. */
function nextKnownSample(known: Uint8Array, view: DataView, from: number, stride: number): number {
  const last = view.byteLength - SAMPLE_BYTES;
  for (let at = from; at <= last; at += stride) if (known[sampleAt(view, at)] === 1) return at;
  return -1;
}

/** Sixteen bits of the four bytes at a place, by Knuth's multiplicative hash. */
function sampleAt(view: DataView, at: number): number {
  return Math.imul(view.getInt32(at, true), 0x9e3779b1) >>> 16;
}

function blockAt(bytes: Uint8Array, at: number): number {
  return ((bytes[at] ?? 0) << 8) | (bytes[at + 1] ?? 0);
}

function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
}

const DIFFERENT = 0;
const CUT_OFF = -1;

/** Bytes of the line end at a place; a carriage return that is the last byte available counts as one, since more may come. */
function lineEnd(bytes: Uint8Array, at: number, end: number): 0 | 1 | 2 {
  if (bytes[at] === 0x0a && at < end) return 1;
  if (bytes[at] !== 0x0d || at >= end) return 0;
  if (at + 1 >= end) return 1;
  return bytes[at + 1] === 0x0a ? 2 : 0;
}

function longestFirst(patterns: readonly SearchPattern[]): number[] {
  return [...patterns.keys()].sort((a, b) => (patterns[b]?.bytes.length ?? 0) - (patterns[a]?.bytes.length ?? 0));
}

function enter(table: Map<number, number[]>, key: number, index: number): void {
  const entries = table.get(key);
  if (entries === undefined) table.set(key, [index]);
  else entries.push(index);
}
