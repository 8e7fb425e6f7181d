/** Tests what the laptop keeps of the listings when a target restores the folders. */
import { expect, it } from 'vitest';
import type { ListedEntry } from '../../../electron/engine/backups/core/repository-source.ts';
import { createFileFilter, examineTree } from '../../../electron/engine/backups/target-restore/examined-files.ts';
import { ListingIndex } from '../../../electron/engine/backups/target-restore/listing-index.ts';
import { TargetTree } from '../../../electron/engine/backups/target-restore/target-tree.ts';

const file = (name: string, size = 10): ListedEntry => ({ name, type: 'file', size });
const letters = (count: number): string[] => Array.from({ length: count }, (_, index) => `${index % 40}/${index}.eml`);

it('totals each folder, and keeps the archives and all bytes in the summary of a large backup', () => {
  const index = new ListingIndex([
    ...letters(5000).map((name) => file(`srv/mail/${name}`)),
    file('srv/mail/7/old.tar', 3),
  ]);
  expect(index.folders.get('srv')).toMatchObject({ files: 5001, bytes: 50_003, isRecorded: false });
  expect(index.listMatches('*.tar')).toEqual([file('srv/mail/7/old.tar', 3)]);
  const summary = index.summarize();
  expect(summary).toHaveLength(41);
  expect(summary.map(({ name }) => name)).toContain('srv/mail/7/old.tar');
  expect(summary.reduce((sum, { size }) => sum + size, 0)).toBe(50_003);
});

it.each<[string, ListedEntry[]]>([
  ['a file', [file('a'), { name: 'a', type: 'symlink', size: 0 }]],
  ['a folder', [file('a/b'), { name: 'a', type: 'symlink', size: 0 }]],
])('notices a symlink that has the name of %s', (_, entries) => {
  expect(new ListingIndex(entries).isAmbiguous).toBe(true);
});

it('thins a huge folder, but keeps its large files, its dumps and those that are compared', () => {
  const count = 250_000;
  const tree = new TargetTree({ id: 'a', path: 'srv', destination: '/srv', files: count + 2, bytes: 10 * count + 1e6 });
  tree.add('f 0 0 644 1000000 1 film.mkv', '');
  tree.add('f 0 0 644 10 1 shop.sql', '');
  for (const name of letters(count)) tree.add(`f 0 0 644 10 1 ${name}`, '');
  tree.add('end', '');
  const isCompared = (name: string): boolean => name === 'srv/1/1.eml';
  const names = examineTree(tree, isCompared).list.map(({ name }) => name);
  expect(names.length).toBeLessThan(31_000);
  expect(names).toEqual(expect.arrayContaining(['srv/film.mkv', 'srv/shop.sql', 'srv/1/1.eml']));
  const isExamined = createFileFilter(tree, isCompared);
  let unlisted = 0;
  for (const entry of tree.entries()) if (!isExamined(entry)) unlisted += 1;
  expect(names.length + unlisted).toBe(count + 2);
});
