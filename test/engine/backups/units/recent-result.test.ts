import { expect, it } from 'vitest';
import { RecentResult } from '../../../../electron/engine/backups/formats/recent-result.ts';

it('lists each snapshot once', async () => {
  const recent = new RecentResult<number>();
  let reads = 0;
  const read = async () => (reads += 1);
  expect(await Promise.all(['a', 'a', 'b'].map((key) => recent.of(key, read)))).toEqual([1, 1, 2]);
});

it('does not fail a step because another was cancelled', async () => {
  const recent = new RecentResult<string>();
  const cancelled = recent.of('a', () => Promise.reject(new Error('cancelled')));
  const other = recent.of('a', async () => 'listing');
  await expect(cancelled).rejects.toThrow('cancelled');
  expect(await other).toBe('listing');
});
