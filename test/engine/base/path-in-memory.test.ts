import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { suggestPathInMemory } from '../../../electron/engine/base/platform/path-in-memory.ts';

it('suggests the RAM disk only if it exists', () => {
  expect(suggestPathInMemory('sheets.pdf', tmpdir())).toBe(join(tmpdir(), 'sheets.pdf'));
  expect(suggestPathInMemory('sheets.pdf', join(tmpdir(), 'no-such-ram-disk'))).toBe('sheets.pdf');
});
