// @needs root, ssss
/** Simulates an eight-hour recovery with the real engine and real programs. Only the waiting is skipped. */
import { hash } from 'node:crypto';
import { beforeAll, describe, expect, it } from 'vitest';
import type { Report } from '../../electron/contract/report.ts';
import { renderReport } from '../../electron/engine/reports/run-report/render-report.ts';
import type { Usage } from '../support/day/messages.ts';
import {
  JUMPS_MS,
  simulateDay,
  MINUTE,
  SLEEP_MS,
  SYSTEMS,
  UNPLANNED_BYTES,
  type DayPlan,
  type DayResult,
  type Trouble,
} from '../support/day/recovery-day.ts';
import { mayMount } from '../support/small-disk.ts';
import { isLongRun } from '../support/property-seed.ts';

const TIMEOUT_MS = (isLongRun ? 120 : 9) * MINUTE;
const MIB = 2 ** 20;
const DAY_MINUTES = 8 * 60;

const HOURS: readonly Trouble[] = [
  'none',
  'window-closed',
  'sleep',
  'full-disk',
  'clock-back',
  'window-closed',
  'clock-forward',
  'none',
];
/** `test:long` runs six rounds per hour and closes the window in two of the extra rounds. */
const troubles = HOURS.flatMap((trouble): Trouble[] =>
  isLongRun ? [trouble, 'none', 'window-closed', 'none', 'window-closed', 'none'] : [trouble],
);
const PLAN: DayPlan = {
  troubles,
  roundMinutes: DAY_MINUTES / troubles.length,
  floodBytes: (isLongRun ? 64 : 4) * MIB,
  hasLeak: false,
  giveUpMs: TIMEOUT_MS - MINUTE,
};
const FULL_ROUND = troubles.indexOf('full-disk');

/** A day of 24 rounds grows by less than 2 MiB, from step state and compiled code. */
const MAX_GROWTH = 12 * MIB;

/** Uses the end of the first round as the baseline, when everything has been loaded and used once. */
function findGrowth([first, ...later]: readonly Usage[]): string[] {
  if (first === undefined) throw new Error('Nothing was measured.');
  return later.flatMap(({ bytes, openFiles }, index) => [
    ...(bytes - first.bytes > MAX_GROWTH ? [`round ${index + 1}: ${bytes - first.bytes} more bytes`] : []),
    // Allow a few transient files. One more per round would be a leak.
    ...(openFiles - first.openFiles > 5 ? [`round ${index + 1}: ${openFiles - first.openFiles} more open files`] : []),
  ]);
}

/** Strips the embedded fonts, which would flood a failure message. */
const pageOf = (report: Report): string => renderReport(report, 'html').replace(/<style>.*<\/style>/su, '');
const stored = (bytes: Buffer) => ({ sha256: hash('sha256', bytes), size: bytes.length });

describe.skipIf(!mayMount)('a day with three recoveries, floods, a sleep, a full disk and a clock that jumps', () => {
  let day: DayResult;
  beforeAll(async () => {
    day = await simulateDay(PLAN);
    console.log(`MiB after each round: ${day.usage.map(({ bytes }) => (bytes / MIB).toFixed(1)).join(' ')}`);
    expect(day.runs.map(({ report }) => report.identity.state)).toEqual(SYSTEMS.map(() => 'succeeded'));
  }, TIMEOUT_MS);

  it('keeps memory and open files flat', () => {
    expect(day.usage).toHaveLength(troubles.length);
    expect(findGrowth(day.usage)).toEqual([]);
  });

  it('leaves an audit log that verifies, although the engine is killed at the end', () => {
    expect(day.record).toMatchObject({ ok: true, problems: [] });
  });

  it('has every note that was acknowledged, and none that the full disk refused', () => {
    for (const { report, notes } of day.runs) expect(report.notes.map(({ text }) => text)).toEqual(notes);
  });

  it('runs each step once, and stores all output except floods that hit the full disk', () => {
    for (const [index, system] of SYSTEMS.entries()) {
      const flood = stored(Buffer.alloc(PLAN.floodBytes, `${system}\n`));
      expect(day.runs[index]?.report.execution).toMatchObject(
        troubles
          .flatMap((_, round) => [
            { id: `flood-${round}`, output: round === FULL_ROUND ? { size: 0 } : flood },
            { id: `line-${round}`, output: stored(Buffer.from(`${system} ${round}\n`)) },
            { id: `wait-${round}`, output: null },
          ])
          .map((step) => ({ ...step, state: 'succeeded', attempts: 1 })),
      );
    }
  });

  it('reports the full disk in the window immediately, and in the report with the missing output', () => {
    expect(new Set(day.alarms.map((text) => text.split('.')[1]?.trim()))).toEqual(new Set(['The disk is full']));
    for (const { report } of day.runs) {
      const html = pageOf(report);
      expect(html).toMatch(/Writes to the audit log failed for \d+ s: Error while [^.]+\. The disk is full/u);
      expect(html).toContain(
        `The output of step flood-${FULL_ROUND} could not be stored: Error while storing output. The disk is full`,
      );
    }
  });

  it('reports both clock jumps, and does not mistake the sleep for one', () => {
    for (const { report } of day.runs) {
      const passed = DAY_MINUTES * MINUTE + SLEEP_MS;
      expect(report.integrity.clock).toMatchObject({
        monotonic_ms: passed,
        wall_ms: passed + JUMPS_MS['clock-back'] + JUMPS_MS['clock-forward'],
        events: [{ what: expect.stringContaining('back by 2 h') }, { what: expect.stringContaining('forward by 30') }],
      });
      expect(pageOf(report)).toMatch(/set back by 2 h.*set forward by 30 min/su);
    }
  });

  it('does not shorten the recovery time when the clock is set back', () => {
    for (const { report } of day.runs)
      expect(report.results.rto.achieved_s).toBeGreaterThanOrEqual((DAY_MINUTES * MINUTE + SLEEP_MS) / 1000);
  });

  it('logs every ad-hoc command with its output digest, and runs none refused on the full disk', () => {
    const commands = troubles.map((_, round) => ({
      state: 'succeeded',
      end: { output_sha256: stored(Buffer.alloc(UNPLANNED_BYTES, `${round}\n`)).sha256 },
    }));
    expect(day.runs[0]?.report.outage?.attempts).toMatchObject(SYSTEMS.map(() => ({ commands })));
    expect(day.hasUnrecordedEffect).toBe(false);
  });

  it("is one closed incident, in which each system's downtime matches its run", () => {
    for (const { outage, results } of day.runs.map(({ report }) => report))
      expect(outage).toMatchObject({
        closing: { what: 'The power failed' },
        systems: SYSTEMS.map(() => ({ state: 'back', down_s: results.rto.achieved_s })),
      });
  });

  it('saves the changed parameter in each system file', () => {
    for (const [index, system] of SYSTEMS.entries()) expect(day.systemFiles[index]).toContain(`word: ${system}`);
  });

  it('accepts a share sheet printed hours earlier, and reports the escrow as unfinished', () => {
    expect(day.escrow?.versions).toMatchObject([{ sheets: { unread: [2], is_proven: false } }]);
    expect(day.escrow?.alarms.map(({ kind }) => kind)).toContain('unfinished');
  });

  it('reports real step durations, including the sleep and excluding the clock jumps', () => {
    for (const { report } of day.runs) {
      const seconds = new Map(report.execution.map(({ id, measured_s }) => [id, measured_s]));
      const took = (trouble: Trouble) => seconds.get(`flood-${troubles.indexOf(trouble)}`);
      expect([took('none'), took('clock-back'), took('clock-forward')]).toEqual([120, 120, 120]);
      expect(took('sleep')).toBe(120 + SLEEP_MS / 1000);
    }
  });
});

describe.skipIf(!mayMount)('control: a day with tool output retained in memory', () => {
  it('shows memory growth', { timeout: TIMEOUT_MS }, async () => {
    const plan: DayPlan = { ...PLAN, troubles: ['none', 'none'], floodBytes: 8 * MIB, hasLeak: true };
    const { usage } = await simulateDay(plan);
    expect(findGrowth(usage)).toContainEqual(expect.stringContaining('more bytes'));
  });
});
