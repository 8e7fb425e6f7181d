import { describe, expect, it } from 'vitest';
import { wrapWords } from '../../electron/cli/wrap-words.ts';

describe('text on a narrow terminal', () => {
  it('breaks between words and keeps the indentation', () => {
    expect(wrapWords('  one two three\nfour', 10)).toBe('  one two\n  three\nfour');
  });

  it('does not break a word that is longer than the line', () => {
    expect(wrapWords('see /a/very/long/path now', 8)).toBe('see\n/a/very/long/path\nnow');
  });

  it('ignores colour codes, and does not wrap if the width is unknown', () => {
    expect(wrapWords('\u001b[31mred\u001b[0m ink', 7)).toBe('\u001b[31mred\u001b[0m ink');
    expect(wrapWords('a b c')).toBe('a b c');
  });
});
