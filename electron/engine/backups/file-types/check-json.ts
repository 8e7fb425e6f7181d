/**
 * Validates JSON structure in constant memory. Unlike `JSON.parse`, it accepts comments, trailing commas and JSON
 * Lines.
 */
import type { RangeReader, Structure } from './structure.ts';

const CHUNK_BYTES = 64 * 1024;
const MAX_DEPTH = 100_000;
const [QUOTE, APOSTROPHE, BACKSLASH, SLASH, STAR, NEWLINE, SPACE, COMMA] = Buffer.from(`"'\\/*\n ,`);
const [OPEN_OBJECT, CLOSE_OBJECT, OPEN_ARRAY, CLOSE_ARRAY] = Buffer.from('{}[]');
const LITERAL = /^\s*(?:true|false|null|-?\d[\d.e+-]*)\s*$/iu;

type State = 'value' | 'string' | 'escape' | 'slash' | 'line-comment' | 'comment' | 'comment-star';

class JsonScanner {
  isMalformed = false;
  hasValue = false;
  #state: State = 'value';
  #quote = QUOTE;
  /** Stack of expected closing brackets. */
  readonly #open: (number | undefined)[] = [];

  get isOpen(): boolean {
    return this.#open.length > 0 || (this.#state !== 'value' && this.#state !== 'line-comment');
  }

  take(chunk: Buffer): void {
    for (let at = 0; at < chunk.length && !this.isMalformed; at += 1) {
      const byte = chunk[at] ?? 0;
      if (byte < 9) this.isMalformed = true;
      else if (this.#state === 'string') {
        if (byte === this.#quote) this.#state = 'value';
        else if (byte === BACKSLASH) this.#state = 'escape';
      } else if (this.#state === 'value') this.#takeValue(byte);
      else this.#state = this.#after(byte);
    }
  }

  #takeValue(byte: number): void {
    if (byte <= (SPACE ?? 0) || byte === COMMA) return;
    if (byte === SLASH) this.#state = 'slash';
    else if (byte === QUOTE || (byte === APOSTROPHE && this.#open.length > 0)) {
      this.#state = 'string';
      this.#quote = byte;
      this.hasValue = true;
    } else if (byte === OPEN_OBJECT || byte === OPEN_ARRAY) {
      this.isMalformed = this.#open.push(byte === OPEN_OBJECT ? CLOSE_OBJECT : CLOSE_ARRAY) > MAX_DEPTH;
      this.hasValue = true;
    } else if (byte === CLOSE_OBJECT || byte === CLOSE_ARRAY) this.isMalformed = this.#open.pop() !== byte;
    else if (this.#open.length === 0) this.isMalformed = true;
  }

  #after(byte: number): State {
    switch (this.#state) {
      case 'slash':
        return byte === SLASH ? 'line-comment' : byte === STAR ? 'comment' : 'value';
      case 'line-comment':
        return byte === NEWLINE ? 'value' : 'line-comment';
      case 'comment':
        return byte === STAR ? 'comment-star' : 'comment';
      case 'comment-star':
        return byte === SLASH ? 'value' : byte === STAR ? 'comment-star' : 'comment';
      default:
        return 'string';
    }
  }
}

export function* checkJson(head: Buffer): RangeReader<Structure> {
  const isUtf16 = /^(?:fffe|feff)/u.test(head.toString('hex', 0, 2));
  if (isUtf16 || LITERAL.test(head.toString('latin1', 0, 64))) return { flaw: null };
  const scanner = new JsonScanner();
  scanner.take(head.subarray(head.toString('hex', 0, 3) === 'efbbbf' ? 3 : 0));
  for (let at = head.length; !scanner.isMalformed; at += CHUNK_BYTES) {
    const chunk = yield { at, length: CHUNK_BYTES };
    if (chunk === null) return { flaw: null };
    scanner.take(chunk);
    if (chunk.length < CHUNK_BYTES) break;
  }
  if (scanner.isMalformed || !scanner.hasValue) return { flaw: 'malformed' };
  return { flaw: scanner.isOpen ? 'truncated' : null };
}
