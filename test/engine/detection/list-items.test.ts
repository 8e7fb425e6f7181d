import { expect, it } from 'vitest';
import { listItems } from '../../../electron/engine/detection/parts/find-parts.ts';
import { joinFolders } from '../../../electron/engine/detection/restore-points/join-folders.ts';

const ROOT = '/nonexistent/restored';
const LARGEST = 20;

it('leaves out only ordinary files, and keeps the ranks of the largest items', () => {
  const letters = Array.from({ length: 500 }, (_, n) => ({ name: `letters/${n}.eml`, size: n % 7 }));
  const others = [
    { name: 'dumps/shop/toc.dat', size: 1 },
    { name: 'dumps/shop/blobs/notes', size: 1 },
    { name: 'site/.git/HEAD', size: 1 },
    { name: 'site/.git/packed-refs', size: 900 },
    { name: 'tiny.sql', size: 0 },
  ];
  const list = [...letters, ...others].map((file) => ({ ...file, mtimeMs: 0 }));
  const placed = list.map(({ name, size }) => ({ at: `${ROOT}/${name}`, size, mtimeMs: 0 }));
  const all = joinFolders(placed, ROOT, { isInsideBackup: true }).toSorted((a, b) => b.size - a.size);

  const items = listItems(list, { root: ROOT, isNamed: (name) => name.endsWith('.sql'), largest: LARGEST });
  const withoutLetters = (some: typeof items) => some.filter(({ at }) => !at.endsWith('.eml'));
  expect(items.slice(0, LARGEST)).toEqual(all.slice(0, LARGEST));
  expect(withoutLetters(items)).toEqual(withoutLetters(all));
  expect(items.some(({ folder }) => folder !== undefined)).toBe(true);
  expect(items.length).toBeLessThan(2 * LARGEST);
});
