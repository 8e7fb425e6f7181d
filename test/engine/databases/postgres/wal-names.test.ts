import { describe, expect, it } from 'vitest';
import { findWalGap, segmentOf } from '../../../../electron/engine/databases/postgres/replay/wal-names.ts';

/** "1/0/FE" means timeline 1, log 0, segment FE. */
const named = (short: string): string =>
  short
    .split('/')
    .map((part) => part.padStart(8, '0'))
    .join('');
const own = { first: named('1/0/FD'), last: named('1/0/FE') };

describe('a gap in WAL segment names', () => {
  it.each([
    ['nothing is missing', '1/0/FD 1/0/FE 1/0/FF 1/1/0', true, false],
    ['only what came before the backup is missing', '1/0/3 1/0/FD 1/0/FE', true, false],
    ['the last segment of a log is missing', '1/0/FD 1/0/FE 1/1/0', true, true],
    ['the first segment of a log is missing', '1/0/FD 1/0/FE 1/0/FF 1/1/1', true, true],
    ['a later segment is missing, and is not needed', '1/0/FD 1/0/FE 1/1/4', false, false],
    ['the end of the backup is missing', '1/0/FD 1/0/FF', false, true],
    ['an abandoned timeline has a gap', '1/0/FD 1/0/FE 1/1/7 2/0/FF 2/1/0', true, false],
    ['the newest timeline has a gap', '1/0/FD 1/0/FE 2/0/FF 2/1/1', true, true],
  ])('%s', (_, segments, isToTheEnd, isGap) => {
    expect(findWalGap(segments.split(' ').map(named), own, isToTheEnd) !== null).toBe(isGap);
  });

  it('is not filled by a backup label or a partial segment', () => {
    const endings = ['', '.gz', '-3f1a.zst', '.00000028.backup', '.partial', '.partial-3f1a.gz'];
    expect(endings.map((ending) => segmentOf(`${own.first}${ending}`) !== null)).toEqual([
      true,
      true,
      true,
      false,
      false,
      false,
    ]);
  });
});
