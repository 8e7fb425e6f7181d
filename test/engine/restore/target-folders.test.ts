/** Tests what the laptop keeps of the listings when a target restores the folders. */
import { expect, it } from 'vitest';
import type { ListedEntry } from '../../../electron/engine/backups/core/repository-source.ts';
import { ListingIndex } from '../../../electron/engine/backups/target-restore/listing-index.ts';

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
