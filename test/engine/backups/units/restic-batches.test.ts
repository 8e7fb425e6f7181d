import { hash } from 'node:crypto';
import { expect, it } from 'vitest';
import { planBatches } from '../../../../electron/engine/backups/formats/restic/plan-batches.ts';

const file = (name: string, size = 1000) => ({ name, size, type: 'file' }) as const;

function isIncluded(name: string, options: readonly string[]): boolean {
  const patterns = options.map((option) => option.replace('--include=/', ''));
  return patterns.some((pattern) => (pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : name === pattern));
}

it('selects exactly the files of each batch, with few patterns for a large folder', () => {
  const names = Array.from({ length: 3000 }, (_, id) => `srv/mail/${hash('md5', String(id))}`).toSorted();
  const wanted = names.map((name) => file(name));
  const entries = [file('srv/log'), ...wanted, file('srv/mail.old'), file('srv/mailman/list')];
  const batches = planBatches(entries, wanted, 4_000_000).toArray();
  expect(batches).toHaveLength(4);
  for (const { files, options } of batches) {
    expect(entries.filter(({ name }) => isIncluded(name, options))).toEqual(files);
    expect(options.length).toBeLessThan(100);
  }
});

it('gives a large file its own batch, and splits one whose command would be too long', () => {
  const large = [file('a'), file('b', 9e9), file('c')];
  expect(
    planBatches(large, large, 1e6)
      .toArray()
      .map(({ files }) => files.length),
  ).toEqual([1, 1, 1]);
  const entries = Array.from({ length: 4000 }, (_, id) => file(`uploads/${10_000 + id}`));
  const scattered = entries.filter((_, id) => id % 2 === 0);
  const batches = planBatches(entries, scattered, 1e9).toArray();
  expect(batches.flatMap(({ files }) => files)).toEqual(scattered);
  expect(Math.max(...batches.map(({ options }) => options.join(' ').length))).toBeLessThan(30_000);
});

it('writes no character of a name as a wildcard that could miss it', () => {
  const entries = [file('a[1]\\'), file('a[1]\\b')];
  expect(planBatches(entries, entries.slice(0, 1), 1e6).toArray()[0]?.options).toEqual(['--include=/a?1]?']);
});
