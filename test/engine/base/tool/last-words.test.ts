import { expect, it } from 'vitest';
import { lastWords } from '../../../../electron/engine/base/tool/last-words.ts';

it.each([
  ['no such unit\nUsage:\n  a\n  b\n', 'no such unit … a b'],
  ['Starting\nERROR: disk full\nDETAIL: a\nHINT: b\n', 'ERROR: disk full … DETAIL: a HINT: b'],
  ['Warning: old option\nStarting\ndenied.\n', 'Starting denied'],
])('keeps the reason in %j', (stderr, expected) => {
  expect(lastWords(stderr)).toBe(expected);
});

it('keeps both ends of a long line', () => {
  expect(lastWords(`denied ${'x'.repeat(900)} retry`)).toMatch(/^denied x{1,150}…x{1,150} retry$/u);
});
