/** Tests when a user's timer fires, on one machine with real systemd and logind over three consecutive days. */
import { beforeAll, describe, expect, it } from 'vitest';
import { ensureSystemPackages } from '../../scripts/system-packages.mjs';
import { canMakeRoots, installWithApt, makeCleanRoot } from '../install/clean-root.ts';
import { installBlackstart, type NightlyRun, prepareNight, SLOWLY, startNtfy } from './nights.ts';
import { makeVirtualLaptop, type VirtualLaptop } from './virtual-laptop.ts';

const ADVICE = 'loginctl enable-linger';
const DAY_MS = 86_400_000;
const TODAY = Date.now();
let laptop: VirtualLaptop;
let night: NightlyRun;

/** Dates are relative to today, because systemd rejects a clock that is earlier than its own release. */
const onDay = (day: number, time: string): Date =>
  new Date(`${new Date(TODAY + day * DAY_MS).toISOString().slice(0, 10)}T${time}Z`);

async function restartAt(clock: Date): Promise<void> {
  await laptop.powerOff();
  laptop.boot(clock);
  await startNtfy(laptop);
}

/** Only Blackstart commands run in a login session. Checking for messages must not create one. */
const loginForBlackstart = (line: string): string =>
  line.includes('blackstart ') ? laptop.mustLoggedIn(line) : laptop.must(line);

const logins = (): string[] => laptop.must('journalctl -b -t su -o cat', 'root').match(/session opened/gu) ?? [];

describe.runIf(canMakeRoots && process.arch === 'x64')('the systemd timer', () => {
  beforeAll(() => {
    ensureSystemPackages(['debootstrap', 'iproute2']);
    const root = makeCleanRoot('trixie');
    try {
      installWithApt(root, 'libatomic1 ntfy curl sqlite3');
      installBlackstart(root);
      laptop = makeVirtualLaptop(root);
    } finally {
      root.remove();
    }
    return () => laptop.remove();
  });

  it('without lingering, it is installed with a warning', () => {
    laptop.boot(onDay(1, '12:00'));
    night = prepareNight({ must: loginForBlackstart }, 'wiki');
    const set = night.setTimer('03:30');
    expect(set).toContain('Scheduled this command to run daily at 03:30 (systemd)');
    expect(set).toMatch(new RegExp(`The nightly run may fail.*\\n.*${ADVICE}`, 'u'));
    expect(night.run('timer status || true')).toContain(ADVICE);
    expect(logins()).toHaveLength(2);
  });

  it('without lingering, the nightly run waits for the next login', async () => {
    await restartAt(onDay(2, '08:00'));
    expect(laptop.must('systemctl show -P ActiveState user@1000')).toBe('inactive\n');
    expect(night.messages()).toEqual([]);
    laptop.mustLoggedIn("timeout 480 sh -c 'until test -e wiki/Kim*/nightly.json; do sleep 1; done'");
    expect(await night.delivered()).toMatch(/^2 Backups verified/u);
  });

  it('once the advice is followed, the warning is gone', () => {
    laptop.mustLoggedIn(ADVICE);
    expect(night.run('timer status')).not.toContain(ADVICE);
    const set = night.setTimer('03:30');
    expect(set).toContain('The scheduled job can find all backups');
    expect(set).not.toContain(ADVICE);
  });

  it('with lingering, the nightly result is delivered after a reboot, with nobody logged in', async () => {
    await restartAt(onDay(3, '03:29'));
    await expect.poll(() => laptop.must('date +%H%M').trim() >= '0330', SLOWLY).toBe(true);
    expect(await night.delivered()).toMatch(/^2 Backups verified.*1 of 1 backup verified/u);
    expect(logins()).toEqual([]);
    await expect.poll(() => night.run('timer status'), SLOWLY).toContain(onDay(3, '03:30').toISOString().slice(0, 10));
  });
});
