import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { type CoveredRange } from '../../../../electron/contract/point-in-time.ts';
import { parseWalSegment } from '../../../../electron/engine/databases/postgres/replay/wal-records.ts';
import { selectTimeline } from '../../../../electron/engine/databases/postgres/replay/recovery-path.ts';
import { selectForTime } from '../../../../electron/engine/detection/recognise/select-for-time.ts';

const at = (time: string): string => `2026-04-25T${time}:00.000Z`;

describe('a WAL segment', () => {
  const read = (): Buffer =>
    gunzipSync(readFileSync(join(import.meta.dirname, '../../../fixtures/wal/postgres-15.gz')));

  // The expected values are from pg_waldump, pg_control_checkpoint() and clock_timestamp().
  it('has the times of its commit, checkpoint and restore point', () => {
    expect(parseWalSegment(read())).toEqual({
      size: 2 ** 20,
      lastLsn: 0x7065b0,
      previousLsn: 0x601898,
      lastDropLsn: null,
      transactions: [{ lsn: 0x706470, at: Date.parse('2026-12-29T07:22:43.452Z') }],
      times: [
        { lsn: 0x706470, at: Date.parse('2026-12-29T07:22:43.452Z') },
        { lsn: 0x7064d0, at: Date.parse('2026-12-29T07:22:44Z') },
        { lsn: 0x706548, at: expect.closeTo(Date.parse('2026-12-29T07:22:44.665Z'), -2) },
      ],
    });
  });

  it('has no time from a corrupt record, and none if it is truncated', () => {
    const bytes = read();
    expect(parseWalSegment(bytes.subarray(0, 65_536))).toBeNull();
    expect(parseWalSegment(bytes.fill(0x7f, 0x6548 + 30, 0x6548 + 31))?.times).toHaveLength(2);
  });
});

describe('the restore point for a time', () => {
  const copies = [
    { name: 'late', size: 1, made_at: at('12:00') },
    { name: 'early', size: 1, made_at: at('10:00') },
  ];
  const range = (copy: string, timeline: number, from: string, to: string): CoveredRange => ({
    copy,
    timeline,
    from: at(from),
    to: at(to),
    end_lsn: 1,
    ends_at_gap: false,
  });
  // Timeline 2 was recovered from the early backup, and promoted at 14:00.
  const coverage = [
    range('late', 1, '12:00', '13:00'),
    range('early', 1, '10:00', '13:00'),
    range('early', 2, '14:00', '15:00'),
  ];
  const select = (time: string, isCutoff = false) =>
    selectForTime({ copies, coverage }, copies, { at: Date.parse(at(time)), isCutoff });

  it.each([
    ['11:00', ['early']],
    ['12:30', ['late', 'early']],
    ['14:30', ['early']],
  ])('at %s is %j', (time, names) => {
    expect(select(time)).toMatchObject({ copies: names.map((name) => ({ name })), time: at(time) });
  });

  it.each([
    ['09:00', 'before the first consistent point'],
    ['13:30', 'has a gap'],
    ['16:00', 'after the last archived WAL record'],
  ])('does not exist at %s', (time, why) => {
    const spans = '10:00:00 UTC to 2026-04-25 13:00:00 UTC, and 2026-04-25 14:00:00 UTC to 2026-04-25 15:00:00 UTC';
    expect(select(time)).toEqual({ problem: expect.stringMatching(`${why}.*${spans}`) });
  });

  it('is the end of the archive for a later cutoff', () => {
    expect(select('16:00', true)).toMatchObject({ time: at('15:00') });
  });
});

describe("production's timeline", () => {
  const timeline = (number: number, from: string, to: string, isReachable = true) => ({
    timeline: number,
    startMs: Date.parse(at(from)),
    endMs: Date.parse(at(to)),
    isReachable,
  });
  // The base backup ended at 10:00, and its timeline at 13:00.
  it.each([
    ['a test restore', [timeline(2, '11:00', '11:10')], 1, null],
    ['a failover', [timeline(2, '13:00', '15:00')], 2, null],
    ['a failover that has only just happened', [timeline(2, '13:00', '13:00')], 2, null],
    ['a failover and a test restore', [timeline(2, '13:00', '15:00'), timeline(3, '14:00', '14:10')], 2, null],
    ['a clone from before the backup that still runs', [timeline(2, '09:00', '15:00', false)], 1, null],
    ['a recovery to a time before the backup', [timeline(2, '14:00', '15:00', false)], 1, 2],
    ['a test restore to a time before the backup', [timeline(2, '11:00', '11:10', false)], 1, null],
  ])('is found after %s', (_, higher, expected, movedTo) => {
    const selected = selectTimeline(timeline(1, '08:00', '13:00'), higher, Date.parse(at('10:00')));
    expect(selected).toEqual({ timeline: expected, movedTo });
  });
});
