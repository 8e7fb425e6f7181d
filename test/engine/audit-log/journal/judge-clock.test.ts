import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { DAY_MS, HOUR_MS, iso } from '../../../../electron/contract/wording.ts';
import { judgeClock, recordClockComparison } from '../../../../electron/engine/audit-log/journal/judge-clock.ts';
import { openJournal } from '../../../../electron/engine/audit-log/journal/open-journal.ts';
import { setClock } from '../../../support/set-clock.ts';

const YEAR = 365 * DAY_MS;

function openLaptop() {
  const dataDir = mkdtempSync(join(tmpdir(), 'clock-'));
  const clock = setClock();
  const journal = openJournal({ dataDir, clock });
  onTestFinished(() => {
    journal.close();
    rmSync(dataDir, { recursive: true });
  });
  const firstBackup = clock.now() - HOUR_MS;
  const testBackup = (madeAt = firstBackup) =>
    journal.append({ type: 'check.result', run: null, actor: 'engine', data: { evidence: { made_at: iso(madeAt) } } });
  testBackup();
  return {
    clock,
    testBackup,
    move: (ms: number, restarts = false) => {
      clock.setWall(clock.now() + ms);
      if (restarts) clock.reboot(`${clock.bootId()}1`);
    },
    compare: (host: string, ms: number) => recordClockComparison(journal, host, ms),
    offset: () => judgeClock(journal, clock).wrong?.offsetMs ?? null,
  };
}

it.each([
  { ms: -YEAR, restarts: false },
  { ms: -YEAR, restarts: true },
  { ms: -3 * HOUR_MS, restarts: true },
  { ms: YEAR, restarts: false },
])('names a change until it is corrected, also after new entries: %j', ({ ms, restarts }) => {
  const { move, offset, testBackup } = openLaptop();
  move(ms, restarts);
  expect(offset()).toBe(ms);
  testBackup();
  expect(offset()).toBe(ms);
  move(-ms, restarts);
  expect(offset()).toBeNull();
  testBackup();
  expect(offset()).toBeNull();
});

it('trusts a laptop that was off or suspended for a year, and a small adjustment', () => {
  const { clock, move, offset, testBackup } = openLaptop();
  for (const change of [() => move(YEAR, true), () => clock.pass(YEAR), () => move(-60_000), () => move(900_000)]) {
    change();
    testBackup();
    expect(offset()).toBeNull();
  }
});

it.each([true, false])('accepts the correction of a clock that started a year ahead (host asked: %s)', (isAsked) => {
  const { clock, compare, move, offset, testBackup } = openLaptop();
  move(YEAR + DAY_MS, true);
  testBackup();
  if (isAsked) compare('db1', YEAR);
  expect(offset()).toBe(isAsked ? YEAR : null);
  clock.pass(HOUR_MS);
  move(-YEAR);
  expect(offset()).toBeNull();
});

it('accepts a change that a host or a new backup confirms', () => {
  const { clock, compare, move, offset, testBackup } = openLaptop();
  move(YEAR);
  compare('db1', 800);
  expect(offset()).toBeNull();
  move(YEAR);
  testBackup(clock.now() - HOUR_MS);
  expect(offset()).toBeNull();
});

it("does not trust one host while another agrees with this laptop's clock", () => {
  const { compare, offset } = openLaptop();
  compare('db1', 0);
  compare('db2', DAY_MS);
  expect(offset()).toBeNull();
});
