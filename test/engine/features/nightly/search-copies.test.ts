import { describe, expect, it } from 'vitest';
import { searchRestorePoints } from '../../../../electron/engine/features/nightly/search-restore-points.ts';

/**
 * @param days one character per backup, oldest first: `+` good, `-` bad, `?` unknown. Each backup is named after its
 * zero-based day.
 */
function search(days: string, crossChecks?: number, engine: 'tar' | 'pgbackrest' = 'tar') {
  const copies = Array.from(days, (_, day) => ({
    name: String(day),
    size: 1,
    made_at: new Date(day * 86_400_000).toISOString(),
  }));
  return searchRestorePoints({
    copies: copies.reverse(),
    crossChecks,
    engine,
    prove: async ({ name }) => {
      const sign = days[Number(name)];
      return { id: name, summary: '', outcome: sign === '+' ? 'pass' : sign === '-' ? 'fail' : 'unknown' };
    },
  });
}

describe('the search for the first bad backup', () => {
  it('finds any day among 90 in seven restores, and accounts for every other backup', async () => {
    for (let day = 0; day <= 90; day += 1) {
      const found = await search('+'.repeat(day).padEnd(90, '-'), 0);
      expect(found.first_bad?.name).toBe(day === 90 ? undefined : String(day));
      expect(found.checked.length).toBeLessThanOrEqual(7);
      expect(found.not_checked.reduce((sum, { count }) => sum + count, found.checked.length)).toBe(90);
    }
  });

  it('treats an unknown result as neither good nor bad', async () => {
    const found = await search('+++??---');
    expect(found).toMatchObject({ answer: 'broken', last_good: { name: '2' }, first_bad: { name: '5' } });
    expect(found.summary).toContain('2 backups in between have no result');
    expect((await search('++++?')).answer).toBe('unknown');
  });

  it('gives up if this laptop cannot test any backup', async () => {
    const found = await search('?'.repeat(90));
    expect(found).toMatchObject({ answer: 'unknown', first_bad: null, last_good: null });
    expect(found.checked.length).toBeLessThanOrEqual(10);
  });

  it('reports a backup that was broken and has recovered', async () => {
    expect(await search('++-----+')).toMatchObject({ answer: 'not-broken', is_monotonic: false });
  });

  it('finds the recent good backups if the old ones are too small for the checks', async () => {
    const found = await search(`${'-'.repeat(80)}+++++++---`);
    expect(found).toMatchObject({ first_bad: { name: '87' }, is_monotonic: false });
  });

  it('reports that pgBackRest backups do not show the data as of their own date', async () => {
    expect((await search('---', 0, 'pgbackrest')).summary).toContain('not when data was lost');
    expect((await search('---', 0)).summary).not.toContain('pgBackRest');
  });

  it('checks every backup on request', async () => {
    expect(await search('-+++++++--', 10)).toMatchObject({ is_monotonic: false, not_checked: [] });
  });
});
