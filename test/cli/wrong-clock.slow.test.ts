/** Only `Date` is changed, so the uptime shows that the clock was set, as it does on a real laptop. */
import { truncateSync } from 'node:fs';
import { afterEach, expect, it, vi } from 'vitest';
import { FUTURE_BACKUP, LATE_BACKUP } from '../../electron/contract/restore-points.ts';
import { DAY_MS } from '../../electron/contract/wording.ts';
import { prepareLedger } from '../support/ledger.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { EXIT } from '../../electron/contract/exit-codes.ts';

useCheapScryptStandIn();
afterEach(() => vi.useRealTimers());

const WARNING = "This laptop's clock may be wrong";

async function testThenSetClock(days: number) {
  const ledger = prepareLedger();
  await ledger.add();
  await ledger.enroll();
  await ledger.run('ready', 'ledger');
  vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + days * DAY_MS, shouldAdvanceTime: true });
  return ledger;
}

it.each([-400, 400])('names a clock that is off by %d days, and its correction', async (days) => {
  const ledger = await testThenSetClock(days);
  const unknown = { verdict: 'not-checked', lost_s: null, wrong_clock: expect.stringContaining('400 d') };
  expect(await ledger.status()).toMatchObject(unknown);
  for (const command of [['status'], ['ready', 'ledger'], ['prove', '--all'], ['status', 'ledger']]) {
    const { stdout } = await ledger.run(...command);
    expect(stdout).toContain(WARNING);
    expect(stdout).not.toMatch(/backup job|has expired|d old|No backup has been tested/u);
  }
  expect(await ledger.status()).toMatchObject(unknown);
  vi.useRealTimers();
  const corrected = await ledger.status();
  expect(corrected.wrong_clock).toBeUndefined();
  expect(corrected.because).toContain('clock was in doubt. Run the checks again.');
  await ledger.run('ready', 'ledger');
  expect((await ledger.status()).verdict).toBe('data-only');
});

it.each([
  { days: -400, isRetested: false },
  { days: -400, isRetested: true },
  { days: 400, isRetested: false },
  { days: 400, isRetested: true },
])('recovers without a reason: %j', async ({ days, isRetested }) => {
  const ledger = await testThenSetClock(days);
  if (isRetested) await ledger.run('prove', '--all');
  const { status, stdout, stderr } = await ledger.recover();
  const output = stdout + stderr;
  expect(status, output).toBe(0);
  const report = await ledger.run('report', 'last', '--format', 'md');
  for (const text of [stdout, stderr, report.stdout]) expect(text).toContain('clock may be wrong: it');
  expect(output).not.toContain(LATE_BACKUP.warning);
  expect(output.includes(FUTURE_BACKUP.warning)).toBe(days < 0);
});

it('still fails a corrupt backup, and refuses to start with it', async () => {
  const ledger = await testThenSetClock(400);
  truncateSync(ledger.archive, 40);
  await ledger.run('ready', 'ledger');
  expect((await ledger.status()).verdict).toBe('not-ready');
  expect((await ledger.recover()).status).toBe(EXIT.waiting);
  vi.useRealTimers();
  expect((await ledger.status()).verdict).toBe('not-ready');
});
