import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { toPlainLines } from '../../renderer/src/plain-lines.ts';
import { escapeInvisible } from '../../electron/contract/escape-invisible.ts';

const ESC = '\u001b';

describe('visible text', () => {
  it('escapes bidi, invisible and lookalike characters', () => {
    expect(escapeInvisible('rm \u202Efdp.tar')).toBe('rm ‹U+202E›fdp.tar');
    expect(escapeInvisible('admin\u200Bistrator')).toBe('admin‹U+200B›istrator');
    expect(escapeInvisible('a\u0000b\u009bc')).toBe('a‹U+0000›b‹U+009B›c');
    expect(escapeInvisible('\u{E0041}')).toBe('‹U+E0041›');
  });

  it('leaves ordinary text unchanged, in any script', () => {
    for (const text of ['Wiederherstellung, 1 250 Mandanten', 'Привет', '復旧', 'a\tb\nc', '👩'])
      expect(escapeInvisible(text)).toBe(text);
  });
});

describe('plain output', () => {
  it('strips colours, titles, links and control strings, and keeps the text', () => {
    expect(toPlainLines(`${ESC}[32mgreen${ESC}[0m`)).toBe('green');
    expect(toPlainLines(`${ESC}]0;owned\u0007text`)).toBe('text');
    expect(toPlainLines(`${ESC}]8;;https://example.invalid${ESC}\\click${ESC}]8;;${ESC}\\`)).toBe('click');
    expect(toPlainLines(`${ESC}P1;2qsixel${ESC}\\after`)).toBe('after');
    expect(toPlainLines('\u009b31mred')).toBe('red');
  });

  it('shows overwritten lines as separate lines', () => {
    expect(toPlainLines('10 %\r20 %\r\n30 %')).toBe('10 %\n20 %\n30 %');
  });

  it('never leaves an escape or another control character, whatever a tool prints', async () => {
    const nasty = fc.array(
      fc.oneof(fc.string(), fc.constantFrom(ESC, `${ESC}]`, `${ESC}[`, '\u009d', '\u0007', '\r', `${ESC}\\`, ';', 'm')),
      { maxLength: 40 },
    );
    await fc.assert(
      fc.property(nasty, (parts) => {
        expect(
          [...toPlainLines(parts.join(''))].every((character) => {
            const code = character.codePointAt(0) ?? 0;
            return code === 9 || code === 10 || (code >= 32 && !(code >= 127 && code <= 159));
          }),
        ).toBe(true);
      }),
    );
  });
});
