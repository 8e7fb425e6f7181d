import { expect, it } from 'vitest';
import { type ListedEntry, planExtraction } from '../../../electron/engine/backups/formats/plan-extraction.ts';

function rootsOf(names: string[], only: string): string[] | undefined {
  const entries = names.map((name): ListedEntry => ({ name, type: 'file', size: 1 }));
  return planExtraction(entries, only)?.roots;
}

it.each(['mnt/l2', 'srv/knowledge-base', 'home/acme-inc'])('extracts only the selected folder below /%s', (above) => {
  const names = [`${above}/app/media/a.jpg`, `${above}/app/cache/b`];
  expect(rootsOf(names, 'media')).toEqual([`${above}/app/media`]);
});

it.each([
  ['inc1', ['backups/inc1/ibdata1.delta', 'backups/full/ibdata1']],
  ['tuesday', ['srv/incremental/tuesday/ibdata1.delta', 'srv/incremental/first/ibdata1']],
  ['second.tar', ['incremental/www/second.tar', 'incremental/www/first.tar']],
])('extracts everything for %s, which may build on another backup', (only, names) => {
  expect(rootsOf(names, only)).toBeUndefined();
});

it("extracts a server's folder without those of the same name in its images", () => {
  const files = ['home/a', 'var/lib/docker/overlay2/1/diff/home/b'].map((name): ListedEntry => ({
    name,
    type: 'file',
    size: 1,
  }));
  expect(planExtraction([{ name: 'home', type: 'folder', size: 0 }, ...files], 'home')?.roots).toEqual(['home']);
});
