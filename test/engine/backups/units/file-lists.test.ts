/** Tests the lists that hold the files of a large backup. Their lengths are above the limits from which they are packed. */
import { expect, it } from 'vitest';
import { FILES } from '../../../../electron/engine/backups/contents/content.ts';
import { queryFolder } from '../../../../electron/engine/backups/contents/folder-query.ts';
import { FILE_PACKING, filesWithPrefix, findFile } from '../../../../electron/engine/backups/core/file-list.ts';
import type { PassedEntry } from '../../../../electron/engine/backups/core/file-pass.ts';
import { PackedList } from '../../../../electron/engine/backups/core/packed-list.ts';
import type { RestoredFile } from '../../../../electron/engine/backups/core/restored-files.ts';
import { sortList } from '../../../../electron/engine/backups/core/sort-list.ts';
import { EntryTree, NotStreamable } from '../../../../electron/engine/backups/streamed/entry-tree.ts';
import { ExpectedEntries } from '../../../../electron/engine/backups/streamed/expected-entries.ts';
import { TargetFiles } from '../../../../electron/engine/backups/target-restore/target-files.ts';
import { TargetSamples } from '../../../../electron/engine/backups/target-restore/target-samples.ts';
import { TargetTree } from '../../../../electron/engine/backups/target-restore/target-tree.ts';

const file = (name: string, size = 1, mtimeMs = 0): RestoredFile => ({ name, size, mtimeMs });
const letters = (count: number): RestoredFile[] =>
  Array.from({ length: count }, (_, index) => file(`${index % 7}/${index}.eml`, index % 11, index));

it('returns every name and number as it was added', () => {
  const odd = [file('a"\\\n\0\uD83D é😀', 2 ** 52, Number.NaN), file('', 0, -1.5)];
  const files = [...letters(3), ...odd, ...letters(5000)];
  const list = new PackedList(FILE_PACKING, files);
  expect([...list]).toEqual(files);
  expect([list.length, list.at(2048), list.at(2049), list.at(-1), list.at(5005)]).toEqual([
    5005,
    files[2048],
    files[2049],
    files.at(-1),
    undefined,
  ]);
  expect([...list.filter(({ size }) => size > 0)]).toEqual(files.filter(({ size }) => size > 0));
});

it('finds files and folders at the borders of its blocks', () => {
  const files = letters(4096).sort((a, b) => (a.name < b.name ? -1 : 1));
  const list = new PackedList(FILE_PACKING, files);
  expect(files.map(({ name }) => findFile(list, name))).toEqual(files);
  expect(['', '3', 'z'].map((name) => findFile(list, name))).toEqual([undefined, undefined, undefined]);
  expect([...filesWithPrefix(list, '3/')]).toEqual(files.filter(({ name }) => name.startsWith('3/')));
});

it('sorts a long list in runs, and keeps the order of equal items', () => {
  const files = letters(330_000);
  const bySize = (a: RestoredFile, b: RestoredFile): number => a.size - b.size;
  const sorted = sortList(files, FILE_PACKING, bySize);
  expect(sorted).toBeInstanceOf(PackedList);
  const order = (list: Iterable<RestoredFile>): string => Array.from(list, ({ mtimeMs }) => mtimeMs).join();
  expect(order(sorted) === order(files.toSorted(bySize))).toBe(true);
});

function treeOf(...entries: [PassedEntry['type'], name: string, sizeOrTarget?: number | string][]): EntryTree {
  const tree = new EntryTree();
  for (const [place, [type, name, detail = 0]] of entries.entries()) {
    const size = typeof detail === 'number' ? detail : 0;
    tree.add({ type, name, target: typeof detail === 'string' ? detail : '', size, stored: size, mtimeMs: 0 }, place);
  }
  return tree;
}

it('keeps the last entry of a path, and gives a hard link the content that its target had before it', () => {
  const tree = treeOf(
    ['file', 'a', 1],
    ['link', 'b', 'a'],
    ['file', 'a', 2],
    ['link', 'c', 'b'],
    ['link', 'd', 'a'],
    ['file', 'd', 3],
    ['file', 'e', 4],
    ['folder', 'e'],
    ['file', 'f', 5],
    ['link', 'f', 'a'],
  );
  tree.requirePlain();
  expect(Array.from(tree.files, ({ name, size }) => `${name}${size}`)).toEqual(['a2', 'b1', 'c1', 'd3', 'f2']);
});

it.each([
  ['a hard link before its target', treeOf(['link', 'b', 'a'], ['file', 'a'])],
  ['an entry below a file', treeOf(['file', 'a/b'], ['file', 'a'])],
  ['an entry below a symlink', treeOf(['symlink', 'a', 'c'], ['folder', 'a/b'])],
])('refuses to stream %s', (_, tree) => {
  expect(() => tree.requirePlain()).toThrow(NotStreamable);
});

it('notices a listed file that a pass leaves out, or yields with another size', () => {
  const expected = new ExpectedEntries([file('a', 1), file('b', 2), file('a', 1)], 5);
  expect([expected.receive('a', { type: 'file', size: 1 }), expected.receive('c', { type: 'file', size: 1 })]).toEqual([
    true,
    false,
  ]);
  expect(() => expected.receive('b', { type: 'file', size: 1 })).toThrow(NotStreamable);
  expect(() => expected.requireAll()).toThrow(NotStreamable);
  expected.receive('b', { type: 'file', size: 2 });
  expect(() => expected.requireAll()).not.toThrow();
});

it('counts and finds every file of a folder that the target has restored', async () => {
  const count = 5001;
  const tree = new TargetTree({
    id: 'a',
    prefix: 'srv',
    path: 'srv',
    destination: '/srv',
    files: count,
    bytes: 10 * count,
  });
  for (const { name } of letters(count)) tree.add(`f 0 0 644 10 1 ${name}`, '');
  const files = new TargetFiles(new TargetSamples(tree, undefined), () => undefined, 'unused');
  const query = (question: string): Promise<string> => queryFolder(files, question);
  const counted: number[] = [];
  const { amount } = await FILES.count({ query, files, madeMs: 0, now: 0 }, ({ rows }) => counted.push(rows));
  expect(amount).toBe('5,001 files (50 kB)');
  expect(counted).toEqual([715, 715, 715, 714, 714, 714, 714]);
  expect(findFile(files.list, 'srv/1/8.eml')).toMatchObject({ size: 10, mtimeMs: 1000 });
});
