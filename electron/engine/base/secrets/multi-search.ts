/**
 * Finds the leftmost-longest match of many byte patterns in a single pass.
 *
 * Every match starts with a window of several bytes, so it is enough to sample four bytes at regular intervals: each
 * window fully contains one sample. Patterns are compared only around samples that occur in some pattern, so a hundred
 * patterns cost little more than one. The stride is fixed, which lets the CPU pipeline the lookups.
 */

export const MAX_WINDOW = 12;
const SAMPLE_BYTES = 4;

export interface SearchPattern {
  /** Must be at least `SAMPLE_BYTES` long. */
  bytes: Uint8Array;
  /**
   * Whether a match may contain line breaks, as inserted by `base64` and `xxd`, after its first `MAX_WINDOW` bytes.
   */
  folds: boolean;
}

export interface SearchMatch {
  at: number;
  /** Length of the match in bytes, including any line breaks. */
  length: number;
  /** Index into the constructor's `patterns`. */
  pattern: number;
}

export class MultiPatternSearch {
  readonly #patterns: readonly SearchPattern[];
  /** Window size in bytes: the length of the shortest pattern, capped to allow for wrapped lines. */
  readonly #window: number;
  /** Indexed by `sampleAt`. The value is 1 if that sample occurs in the window of a pattern. */
  readonly #samples = new Uint8Array(65_536);
  /** Patterns indexed by their first two bytes, longest first. The flag arrays avoid most map lookups. */
  readonly #beginning = new Map<number, number[]>();
  readonly #begins = new Uint8Array(65_536);
  readonly #firstBytes = new Uint8Array(256);
  /** Maximum length of a match in bytes. */
  readonly #longest: number;

  /** @param patterns must not be empty */
  constructor(patterns: readonly SearchPattern[]) {
    this.#patterns = patterns;
    this.#window = Math.min(MAX_WINDOW, ...patterns.map((pattern) => pattern.bytes.length));
    this.#longest = Math.max(...patterns.map((pattern) => pattern.bytes.length * (pattern.folds ? 3 : 1)));
    if (this.#window < SAMPLE_BYTES) throw new RangeError(`a pattern must be at least ${SAMPLE_BYTES} bytes long`);
    for (const index of longestFirst(patterns)) this.#learn(index);
  }

  /** Returns the first match that is fully contained between `from` and `end`, or null if there is none. */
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

  /**
   * Returns the first position from `from` where the bytes up to `end` are a proper prefix of a pattern, or `end` if
   * there is none.
   */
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

  /** Zeroes the patterns. */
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

  /**
   * The window must not contain a line break. Otherwise matches would depend on sample positions, and therefore on
   * chunking.
   */
  #hasWindow(bytes: Uint8Array, at: number, index: number): boolean {
    const pattern = this.#patterns[index]?.bytes;
    for (let offset = 0; offset < this.#window; offset += 1) if (pattern?.[offset] !== bytes[at + offset]) return false;
    return true;
  }

  /**
   * Returns the match length at `at`, DIFFERENT on a mismatch, or CUT_OFF if the input matches up to `end` but is
   * incomplete.
   */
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

/** Returns -1 if there is none. This is the hot loop, and V8 optimises it best as a separate function. */
function nextKnownSample(known: Uint8Array, view: DataView, from: number, stride: number): number {
  const last = view.byteLength - SAMPLE_BYTES;
  for (let at = from; at <= last; at += stride) if (known[sampleAt(view, at)] === 1) return at;
  return -1;
}

/** Hashes the four bytes at `at` to 16 bits with Knuth's multiplicative hash. */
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

/** Returns the length of the line ending at `at`. A CR in the last available byte counts, because an LF may follow. */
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
