import { expect, it } from 'vitest';
import { colouredPieces, searchOutput, wholeLines } from '../../../../renderer/src/screens/run/dialogs/output-text.ts';

const bytes = new TextEncoder().encode('first\nan Error here\nthird\nlast error');

it('trims a page to complete lines', () => {
  expect(wholeLines(bytes.subarray(2), { start: true, end: true })).toEqual([4, 24]);
});

it('finds matches across a page boundary, with their line numbers', async () => {
  const read = (at: number) => Promise.resolve({ bytes: bytes.subarray(at, at + 14), size: bytes.length });
  expect(await searchOutput(read, 'ERROR', new AbortController().signal)).toEqual([
    '2: an Error here',
    '4: last error',
  ]);
});

it('keeps colours, and no other escape sequence', () => {
  expect(colouredPieces('\u001b[1;31mFATAL\u001b[m\u001b[2J gone')).toEqual([
    { text: 'FATAL', tone: 'red' },
    { text: ' gone', tone: null },
  ]);
});
