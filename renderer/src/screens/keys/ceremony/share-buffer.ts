/**
 * Holds a share as bytes while it is typed, so it can be zeroed. Only the part that the user reveals is converted to a
 * string.
 */
import {
  type ShareFormat,
  FORMATS_IN_LINES,
  isWholeKeyFormat,
} from '../../../../../electron/contract/recovery-keys.ts';

/** Larger than any typed share or key. Files bypass this buffer. */
const CAPACITY = { characters: 4_096, words: 4_096, text: 262_144, lines: 262_144 } as const;
export const GROUP_LENGTH = 4;
const NEWLINE = 0x0a;

/** In `text` and `lines`, every character is significant, including whitespace. */
export type ShareInputForm = keyof typeof CAPACITY;

export function inputFormOf(scheme: ShareFormat): ShareInputForm {
  if (scheme === 'slip39') return 'words';
  return FORMATS_IN_LINES.has(scheme) ? 'lines' : isWholeKeyFormat(scheme) ? 'text' : 'characters';
}

/** The byte range of a group, word or line. */
export interface SharePart {
  start: number;
  end: number;
  characters: number;
}

export class ShareBuffer {
  /** How the input is segmented: into groups of four characters ignoring whitespace, into words, or not at all. */
  readonly form: ShareInputForm;
  readonly #bytes: Uint8Array<ArrayBuffer>;
  #length = 0;
  /** The insertion point as a byte offset. */
  #cursor = 0;

  constructor(form: ShareInputForm) {
    this.form = form;
    this.#bytes = new Uint8Array(CAPACITY[form]);
  }

  /** Number of non-whitespace characters, or number of words including a partial one. */
  get length(): number {
    const parts = this.parts();
    return this.form === 'words' ? parts.length : parts.reduce((sum, { characters }) => sum + characters, 0);
  }

  get isEmpty(): boolean {
    return this.#length === 0;
  }

  get isAtEnd(): boolean {
    return this.#cursor === this.#length;
  }

  /** True if Enter starts a new line. After an empty line, or while editing an earlier line, Enter submits instead. */
  get takesEnter(): boolean {
    return this.form === 'lines' && this.isAtEnd && !this.isEmpty && this.#bytes[this.#length - 1] !== NEWLINE;
  }

  parts(): SharePart[] {
    const parts: SharePart[] = [];
    let open: SharePart | null = null;
    for (const [at, byte] of this.#bytes.subarray(0, this.#length).entries()) {
      if (this.#divides(byte)) {
        if (this.form !== 'characters') open = null;
        continue;
      }
      const begins = !isContinuation(byte);
      const isGrouped = this.form === 'characters' || this.form === 'text';
      if (open === null || (begins && isGrouped && open.characters === GROUP_LENGTH)) {
        open = { start: at, end: at, characters: 0 };
        parts.push(open);
      }
      open.end = at + 1;
      if (begins) open.characters += 1;
    }
    return parts;
  }

  #divides(byte: number): boolean {
    return this.form === 'lines' ? byte === NEWLINE || byte === 0x0d : this.form !== 'text' && isBlank(byte);
  }

  /** The part that contains the character before the cursor, and the cursor's offset within that part. */
  get position(): { part: number; offset: number } {
    const parts = this.parts();
    const part = Math.max(
      0,
      parts.findLastIndex(({ start }) => start < this.#cursor),
    );
    const { start = 0, end = 0 } = parts[part] ?? {};
    const before = this.#bytes.subarray(start, Math.min(end, this.#cursor));
    return { part, offset: before.reduce((count, byte) => (isContinuation(byte) ? count : count + 1), 0) };
  }

  /** Returns one part as a string. Call this only when the user asks to reveal it. */
  show({ start, end }: SharePart): string {
    const text = new TextDecoder().decode(this.#bytes.subarray(start, end));
    return this.form === 'characters'
      ? text.replace(/\s/gu, '')
      : text.replace(/\s/gu, this.form === 'text' ? '␣' : ' ');
  }

  /** Returns the printed line number, which is not secret. */
  printedNumber({ start, end }: SharePart): string | null {
    const head = this.#bytes.subarray(start, Math.min(end, start + 6));
    const colon = head.indexOf(0x3a);
    const number = new TextDecoder().decode(head.subarray(0, Math.max(0, colon))).trim();
    return /^(?:\d+|id)$/u.test(number) ? number : null;
  }

  /** Moves the cursor to the end of a part, or to the end of the input if `index` is past the last part. */
  moveToPart(index: number): void {
    this.#cursor = index < 0 ? 0 : (this.parts()[index]?.end ?? this.#length);
  }

  moveBy(characters: 1 | -1): void {
    do this.#cursor = Math.min(this.#length, Math.max(0, this.#cursor + characters));
    while (this.#cursor > 0 && !this.isAtEnd && isContinuation(this.#bytes[this.#cursor]));
  }

  /**
   * Inserts a keystroke or pasted text. Pasted line breaks are kept so the engine can separate a title from the share.
   * Input beyond the capacity is dropped, because no share is that long.
   */
  type(text: string): void {
    const typed = new TextEncoder().encode(text);
    const isKey = typed.length === 1;
    const keepsBlanks = this.form === 'text' || this.form === 'lines';
    for (const byte of typed) {
      if (isBlank(byte) && !keepsBlanks && ((this.form === 'characters' && isKey) || this.#length === 0)) continue;
      if (this.#length === this.#bytes.length) break;
      this.#bytes.copyWithin(this.#cursor + 1, this.#cursor, this.#length++);
      this.#bytes[this.#cursor++] = byte;
    }
    typed.fill(0);
  }

  /** Deletes the character before the cursor, which may span several bytes. */
  deleteLast(): void {
    let start = this.#cursor;
    if (this.form === 'characters') while (start > 0 && isBlank(this.#bytes[start - 1])) start -= 1;
    do start -= 1;
    while (start > 0 && isContinuation(this.#bytes[start]));
    this.#remove(Math.max(0, start), this.#cursor);
  }

  /** Clears the group, word or line at the cursor, even if it is incomplete. */
  clearGroup(): void {
    const part = this.parts()[this.position.part];
    if (part !== undefined) this.#remove(part.start, Math.max(part.end, this.#cursor));
  }

  #remove(start: number, end: number): void {
    this.#bytes.copyWithin(start, end, this.#length);
    this.#bytes.fill(0, this.#length - (end - start), this.#length);
    this.#length -= end - start;
    this.#cursor = start;
  }

  equals(other: ShareBuffer): boolean {
    return this.#length === other.#length && this.#bytes.every((byte, at) => byte === other.#bytes[at]);
  }

  /** Returns a copy that the caller must zero. The buffer keeps its content for corrections. */
  copy(): Uint8Array<ArrayBuffer> {
    return this.#bytes.slice(0, this.#length);
  }

  /** Returns a copy that the caller must zero, and wipes the buffer. */
  take(): Uint8Array<ArrayBuffer> {
    const taken = this.copy();
    this.wipe();
    return taken;
  }

  wipe(): void {
    this.#bytes.fill(0);
    this.#length = 0;
    this.#cursor = 0;
  }
}

const isBlank = (byte = 0): boolean => byte === 0x20 || byte === 0x09 || byte === NEWLINE || byte === 0x0d;
const isContinuation = (byte = 0): boolean => (byte & 0xc0) === 0x80;
