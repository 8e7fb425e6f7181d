/**
 * Strips terminal control sequences from tool output that is shown as plain text in reports, messages and the CLI. The
 * stored output is not modified.
 *
 * See ECMA-48 (control functions), xterm's ctlseqs (OSC 8 links, titles) and Unicode TR 9 (bidirectional controls).
 */

/** Returns text incrementally. Memory use does not depend on line length. */
export interface PlainTextStream {
  push(bytes: Uint8Array): string;
  end(): string;
}

type State = 'text' | 'escape' | 'sequence' | 'string' | 'string-escape' | 'return';

/**
 * A control string that is longer than this or spans a line break is considered unterminated, and the rest is treated
 * as text.
 */
const MAX_STRING_LENGTH = 4096;
/** Matches C0 controls except tab and newline, DEL, C1 controls and bidirectional controls. */
const NEEDS_CARE = /(?![\t\n])[\p{Cc}\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069]/u;

/**
 * Decodes invalid UTF-8 as U+FFFD and converts carriage returns to newlines. Escape sequences, titles and links are
 * stripped, but their visible text is kept.
 */
export function plainTextStream(): PlainTextStream {
  const decoder = new TextDecoder('utf-8', { ignoreBOM: true });
  const cleaner = new Cleaner();
  return {
    push: (bytes) => cleaner.clean(decoder.decode(bytes, { stream: true })),
    end: () => cleaner.clean(decoder.decode()),
  };
}

/** Non-streaming version of `plainTextStream`. */
export function plainText(text: string | Uint8Array): string {
  const stream = plainTextStream();
  return typeof text === 'string' ? new Cleaner().clean(text) : stream.push(text) + stream.end();
}

class Cleaner {
  #state: State = 'text';
  #length = 0; // Length of the current control string.

  clean(text: string): string {
    if (this.#state === 'text' && !NEEDS_CARE.test(text)) return text;
    let plain = '';
    for (const character of text) plain += this.#take(character, character.codePointAt(0) ?? 0);
    return plain;
  }

  #take(character: string, code: number): string {
    switch (this.#state) {
      case 'text':
        return this.#text(character, code);
      case 'return':
        this.#state = 'text';
        return code === 0x0a ? '' : this.#text(character, code);
      case 'escape':
        return this.#escape(character, code);
      case 'sequence':
        return this.#sequence(character, code);
      case 'string':
        return this.#string(character, code);
      case 'string-escape': // ESC \ ends the string. Any other ESC starts a new sequence.
        this.#state = 'escape';
        return code === 0x5c ? this.#become('text') : this.#escape(character, code);
    }
  }

  #text(character: string, code: number): string {
    if (code === 0x1b) return this.#become('escape');
    if (code === 0x9b) return this.#become('sequence');
    if (code === 0x90 || code === 0x98 || (code >= 0x9d && code <= 0x9f)) return this.#become('string');
    if (code === 0x0d) {
      this.#state = 'return';
      return '\n';
    }
    if (code === 0x2028 || code === 0x2029) return '\n';
    if (code > 0x9f && NEEDS_CARE.test(character)) return '\ufffd';
    return NEEDS_CARE.test(character) ? '' : character;
  }

  #escape(character: string, code: number): string {
    if (code >= 0x20 && code <= 0x2f) return ''; // An intermediate byte. The final byte follows.
    if (character === '[') return this.#become('sequence');
    if (character === ']' || character === 'P' || character === 'X' || character === '^' || character === '_')
      return this.#become('string');
    this.#state = 'text';
    return code >= 0x30 && code <= 0x7e ? '' : this.#text(character, code);
  }

  #sequence(character: string, code: number): string {
    this.#length += 1;
    if (code >= 0x20 && code <= 0x3f && this.#length < MAX_STRING_LENGTH) return '';
    this.#state = 'text';
    return code >= 0x40 && code <= 0x7e ? '' : this.#text(character, code);
  }

  #string(character: string, code: number): string {
    this.#length += 1;
    if (code === 0x07 || code === 0x9c) return this.#become('text');
    if (code === 0x1b) return this.#become('string-escape');
    if (code !== 0x0a && code !== 0x0d && this.#length < MAX_STRING_LENGTH) return '';
    this.#state = 'text';
    return this.#text(character, code);
  }

  #become(state: State): '' {
    this.#state = state;
    this.#length = 0;
    return '';
  }
}
