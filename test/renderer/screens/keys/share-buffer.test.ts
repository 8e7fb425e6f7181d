import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { ShareBuffer } from '../../../../renderer/src/screens/keys/ceremony/share-buffer.ts';

const text = (bytes: Uint8Array): string => new TextDecoder().decode(bytes);

describe('a share while it is typed', () => {
  it('stores the input without the spaces between groups', () => {
    const buffer = new ShareBuffer('characters');
    for (const key of 'AdIL b/14\tH7AX') buffer.type(key);
    expect(buffer.length).toBe(12);
    expect(text(buffer.take())).toBe('AdILb/14H7AX');
  });

  it('keeps pasted line breaks so that the engine can detect a title, and does not count spaces', () => {
    const buffer = new ShareBuffer('characters');
    buffer.type('Key 3 of 5\nAdIL b/14\n');
    expect(buffer.length).toBe(15);
    buffer.deleteLast();
    expect(text(buffer.take())).toBe('Key 3 of 5\nAdIL b/1');
  });

  it('is empty after it is read, and overwrites cleared bytes', () => {
    const buffer = new ShareBuffer('characters');
    buffer.type('secret');
    const taken = buffer.take();
    expect(taken.length).toBe(6);
    expect(buffer.isEmpty).toBe(true);
    expect(buffer.take().length).toBe(0);
    buffer.type('again');
    buffer.wipe();
    expect(buffer.length).toBe(0);
    buffer.type('x');
    expect(text(buffer.take())).toBe('x');
  });

  it('clears the last group, even a partial one', () => {
    const buffer = new ShareBuffer('characters');
    buffer.type('12345678ab');
    buffer.clearGroup();
    expect(buffer.length).toBe(8);
    buffer.clearGroup();
    expect(text(buffer.take())).toBe('1234');
    buffer.clearGroup();
    expect(buffer.isEmpty).toBe(true);
  });

  it('shows one group, and lets it be corrected without the others', () => {
    const buffer = new ShareBuffer('characters');
    buffer.type('1234 5x78 abcd');
    buffer.moveToPart(1);
    expect(buffer.parts().map((part) => buffer.show(part))[buffer.position.part]).toBe('5x78');
    buffer.moveBy(-1);
    buffer.moveBy(-1);
    buffer.deleteLast();
    buffer.type('6');
    buffer.moveToPart(0);
    buffer.clearGroup();
    buffer.type('wxyz');
    expect(text(buffer.copy())).toBe('wxyz 5678 abcd');
    expect(buffer.length).toBe(12);
  });

  it('detects printout lines by their numbers, and stops at an empty line', () => {
    const buffer = new ShareBuffer('lines');
    buffer.type('id: 2 / ab\n 1: 00 04');
    expect(buffer.parts().map((part) => buffer.printedNumber(part))).toEqual(['id', '1']);
    expect(buffer.takesEnter).toBe(true);
    buffer.type('\n');
    expect(buffer.takesEnter).toBe(false);
  });

  it('counts and clears words', () => {
    const buffer = new ShareBuffer('words');
    buffer.type('  duckling enlarge  acad');
    expect(buffer.length).toBe(3);
    buffer.clearGroup();
    expect(buffer.length).toBe(2);
    expect(text(buffer.take()).trim()).toBe('duckling enlarge');
  });

  it('deletes complete characters, for any input', async () => {
    await fc.assert(
      fc.property(
        fc.string({ unit: 'grapheme', maxLength: 40 }),
        fc.string({ unit: fc.constantFrom('a', 'Z', '7', '/', 'é', '界', '🔑'), maxLength: 5 }),
        (before, after) => {
          const buffer = new ShareBuffer('characters');
          buffer.type(before);
          const kept = buffer.length;
          buffer.type(after);
          for (let count = [...after].length; count > 0; count -= 1) buffer.deleteLast();
          expect(buffer.length).toBe(kept);
        },
      ),
    );
  });

  it('is limited to the maximum share length', () => {
    const buffer = new ShareBuffer('characters');
    buffer.type('x'.repeat(10_000));
    expect(buffer.length).toBe(4_096);
  });
});

describe('an unsplit key while it is typed or pasted', () => {
  it('keeps every character, including spaces and newlines, and clears the last four', () => {
    const buffer = new ShareBuffer('text');
    buffer.type(' seven grey\n');
    buffer.type('herons ');
    expect(buffer.length).toBe(19);
    buffer.clearGroup();
    expect(text(buffer.take())).toBe(' seven grey\nhero');
  });

  it('may be longer than any share', () => {
    const buffer = new ShareBuffer('text');
    buffer.type('x'.repeat(20_000));
    expect(buffer.take().length).toBe(20_000);
  });
});
