import { describe, expect, it } from 'vitest';
import { parseTimeInName } from '../../../../electron/engine/base/files/date-in-name.ts';
import { dateBackup } from '../../../../electron/engine/backups/names/made-at.ts';

const HOUR = 3_600_000;
/** Parses a time in the local time zone, which is the default for names without a zone. */
const local = (text: string): number => new Date(text).getTime();

describe('the time in a name', () => {
  it.each([
    ['20261217_0300', local('2026-12-17T03:00')],
    ['wiki-2026-12-17T03-00.sql.gz', local('2026-12-17T03:00')],
    ['wiki_20261217030059.sql', local('2026-12-17T03:00:59')],
    ['wiki 2026-12-17 at 03.00.12.sql', local('2026-12-17T03:00:12')],
    ['wiki-2026-12-17T03:00:00+0100.gz', Date.parse('2026-12-17T02:00:00Z')],
    ['wiki-20261217T030000Z.gz', Date.parse('2026-12-17T03:00:00Z')],
    ['1734400000_2024_12_17_17.6.0_gitlab_backup.tar', 1_734_400_000_000],
    ['wiki-2026-12-10_to_2026-12-17.sql', local('2026-12-17T00:00')],
    ['wiki-17.12.2026.sql', local('2026-12-17T00:00')],
    ['wiki_12-17-2026.sql', local('2026-12-17T00:00')],
    ['wiki-05-04-2026.sql', undefined], // Ambiguous: May or April.
    ['wiki-2026-02-31.sql', undefined],
    ['wiki-8.0.32.sql', undefined],
    ['wiki-120261217.sql', undefined],
  ])('%s', (name, at) => {
    expect(parseTimeInName(name)?.from).toBe(at);
  });
});

describe('a backup is dated', () => {
  const fileMs = Date.parse('2026-12-17T03:01:00Z');
  const stated = (hours: number, seconds = 0): { at: number; by: string; local: true } => ({
    at: fileMs + hours * HOUR + seconds * 1000,
    by: 'its last line',
    local: true,
  });

  it('by its embedded timestamp, regardless of its name and mtime', () => {
    const at = Date.parse('2025-02-03T02:00:01Z');
    expect(
      dateBackup({ name: 'wiki-2026-12-17.sql', fileMs, stated: { at, by: 'its last line', local: true } }),
    ).toMatchObject({ at, by: 'its last line', source: 'content', isOtherThanFile: true });
  });

  it('by its mtime as a fallback, which is reported', () => {
    expect(dateBackup({ name: '', fileMs, stated: stated(6) })).toMatchObject({
      at: fileMs,
      by: expect.stringMatching(/^its file's time/u),
    });
    expect(dateBackup({ name: 'wiki-2026-12-17.sql', fileMs: fileMs + 9 * HOUR }).by).toBe(
      "its name and its file's time",
    );
  });

  it('within the day in its name, so that a late copy does not sort after the next backup', () => {
    const copied = dateBackup({ name: 'wiki-2026-12-16.sql', fileMs: local('2026-12-17T04:30') });
    expect(copied.at).toBeLessThan(dateBackup({ name: 'wiki-2026-12-17.sql', fileMs: local('2026-12-17T00:10') }).at);
    expect(copied.atLatest).toBe(local('2026-12-17T04:30'));
  });

  it('by a timestamp without a zone, using its mtime to resolve it', () => {
    expect(dateBackup({ name: '', fileMs, stated: stated(0, -20) })).toMatchObject({
      at: fileMs - 20_000,
      atLatest: fileMs - 20_000,
    });
    // A server further east recorded a time that is still in the future locally.
    expect(dateBackup({ name: '', fileMs, stated: stated(9, -2) })).toMatchObject({ at: fileMs, atLatest: fileMs });
    // Ambiguous: either a server further west, or a file that was copied five hours later.
    expect(dateBackup({ name: '', fileMs, stated: stated(-5, -2) })).toMatchObject({
      at: fileMs - 5 * HOUR - 2_000,
      atLatest: fileMs,
    });
    // No time zone is 30 hours behind, so the file must have been copied later.
    expect(dateBackup({ name: '', fileMs, stated: stated(-30) })).toMatchObject({
      at: fileMs - 30 * HOUR,
      atLatest: expect.toSatisfy((at: number) => at <= fileMs - 4 * HOUR),
    });
  });

  it('otherwise by its name, unless its mtime is older', () => {
    const weekLater = local('2026-12-24T12:00');
    expect(dateBackup({ name: 'wiki-2026-12-17T03-00.sql', fileMs: weekLater })).toMatchObject({
      at: local('2026-12-17T03:00'),
      source: 'name',
    });
    expect(dateBackup({ name: 'wiki-2026-12-17.sql', fileMs: local('2026-12-17T23:50') })).toMatchObject({
      at: local('2026-12-17T23:50'),
      source: 'name',
    });
    expect(dateBackup({ name: 'keep-until-2027-12-31.sql', fileMs })).toMatchObject({ at: fileMs, source: 'file' });
    expect(dateBackup({ name: 'wiki.sql', fileMs })).toMatchObject({ at: fileMs, source: 'file' });
  });
});
