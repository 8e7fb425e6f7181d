/**
 * Tests an unprivileged user's schedule under Debian's cron and systemd. Results are sent to a real ntfy server and
 * through a real sendmail.
 */
import { writeFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { ensureSystemPackages } from '../../scripts/system-packages.mjs';
import { canMakeRoots, type CleanRoot, installWithApt, makeCleanRoot } from '../install/clean-root.ts';
import { ENDLESS_QUERY, nightlyRunbook } from '../support/nightly-runbook.ts';
import { installBlackstart, type NightlyRun, prepareNight, SLOWLY, startNtfy } from './nights.ts';
import { type RunningRoot, startRoot } from './running-root.ts';

let root: CleanRoot;
let laptop: RunningRoot;

const prepare = (name: string, query?: string): NightlyRun => prepareNight(laptop, name, query);

/** Returns a time (HH:MM) that is at least 30 seconds away. */
const soon = (): string => laptop.must("date -d '90 seconds' +%H:%M").trim();
const muchLater = (): string => laptop.must("date -d '12 hours' +%H:%M").trim();

describe.runIf(canMakeRoots)('the timer', () => {
  beforeAll(async () => {
    ensureSystemPackages(['debootstrap', 'iproute2']);
    root = makeCleanRoot('trixie');
    installWithApt(
      root,
      'libatomic1 cron systemd ntfy dma curl sqlite3 procps dbus-user-session gnome-keyring openssl',
    );
    installBlackstart(root);
    laptop = await startRoot(root);
    await startNtfy(laptop);
  });
  afterAll(async () => {
    await laptop.stop();
    root.remove();
  });

  describe('with cron', () => {
    const OWN_JOB = '0 2 1 1 * true\n';

    it('warns that cron is not running, keeps other jobs, and detects a manually deleted line', () => {
      const night = prepare('table');
      expect(night.setTimer('03:30')).toContain('No running cron');
      laptop.must(`printf '${OWN_JOB}' | crontab -`);
      expect(night.run('timer status || true')).toContain('no longer active');
      for (const at of ['03:30', '04:15']) night.setTimer(at);
      expect(() => night.setTimer('05:00', '--system systemd')).toThrow('ended with 4');
      expect(laptop.must('crontab -l')).toMatch(/^0 2 .*\n15 4 \* \* \* .*\n$/u);
      night.run('timer remove');
      expect(laptop.must('crontab -l')).toBe(OWN_JOB);
    });

    it('reports nightly runs that pass, fail, time out and hang', async () => {
      laptop.must('cron', 'root');
      const good = prepare('good');
      const bad = prepare('bad', 'SELECT 0');
      const slow = prepare('slow', ENDLESS_QUERY);
      const killed = prepare('killed', ENDLESS_QUERY);
      expect(good.setTimer(soon(), '--mail kim')).toContain('The scheduled job can find all backups');
      bad.setTimer(soon());
      slow.setTimer(soon(), '--time-limit 5s');
      killed.setTimer(soon());
      laptop.must("sed -i 's/KILL 79500/KILL 20/' killed/Kim*/nightly.sh");
      await killed.signal('STOP');
      expect(await killed.delivered()).toMatch(/^4 Backups NOT verified.*was killed/u);
      expect(await good.delivered()).toMatch(/^2 Backups verified.*1 of 1 backup verified/u);
      expect(await bad.delivered()).toMatch(/^4 Backup FAILED/u);
      expect(await slow.delivered()).toMatch(/^4 Backups NOT verified.*timed out after/u);
      const mail = () => expect.poll(() => laptop.must('cat /var/mail/kim'), SLOWLY);
      await mail().toContain('Subject: Backups verified');
      await mail().toContain('Not all backups were verified');
      expect(good.run('timer status')).toContain('The webhook accepted');
      for (const night of [good, bad, slow, killed]) expect(night.messages()).toHaveLength(1);
    });
  });

  describe('with systemd', () => {
    const systemctl = (words: string): string => laptop.must(`systemctl --user ${words}`);
    const unitOf = (set: string): string => /blackstart-prove-\w+/u.exec(set)?.[0] ?? '';

    // Only start the user manager, without logind. The system manager would change kernel settings; lingering.slow.test.ts
    // covers it.
    beforeAll(async () => {
      laptop.must(
        'mkdir -p /run/systemd/system /sys/fs/cgroup/kim; chown -R kim /sys/fs/cgroup; install -d -m 700 -o kim /run/user/1000',
        'root',
      );
      laptop.must('echo $$ >/sys/fs/cgroup/kim/cgroup.procs; /usr/lib/systemd/systemd --user >systemd.log 2>&1 &');
      await vi.waitFor(() => systemctl('is-active default.target || ! cat systemd.log'), SLOWLY);
    });

    it('reports a nightly run, catches up on missed ones, and is removed', async () => {
      const night = prepare('unit');
      const unit = unitOf(night.setTimer(soon(), '--mail kim --json'));
      laptop.must(': >/var/mail/kim', 'root');
      expect(systemctl(`show -P TimeoutStartUSec ${unit}`)).toBe('22h 5min\n');
      expect(await night.delivered()).toMatch(/^2 Backups verified/u);
      await expect.poll(() => systemctl(`show -P ActiveState ${unit}`), SLOWLY).toBe('inactive\n');
      await expect.poll(() => laptop.must('cat /var/mail/kim'), SLOWLY).toContain('Subject: Backups verified');
      expect(night.run('timer status')).toMatch(/^Scheduled daily at \S+ \(systemd\)/u);
      systemctl(`stop ${unit}.timer`);
      laptop.must(`touch -d '30 days ago' .local/share/systemd/timers/stamp-${unit}.timer`);
      systemctl(`start ${unit}.timer`);
      await expect.poll(night.messages, SLOWLY).toMatchObject([{ priority: 2 }, { priority: 2 }]);
      night.run('timer remove');
      expect(systemctl('list-timers') + laptop.must('ls -R .config/systemd')).not.toContain(unit);
    });

    it("reports a nightly run that reaches the unit's limit", async () => {
      const night = prepare('unit-slow', ENDLESS_QUERY);
      const unit = unitOf(night.setTimer(muchLater(), '--json'));
      laptop.must(`sed -i 's/^TimeoutStartSec=.*/TimeoutStartSec=15/' .config/systemd/user/${unit}.service`);
      systemctl('daemon-reload');
      expect(() => systemctl(`start ${unit}`)).toThrow('timeout');
      expect(await night.delivered()).toMatch(/^4 Backups NOT verified.*stopped before it finished/u);
      expect(night.messages()).toHaveLength(1);
    });

    it('reports a nightly run that is killed', async () => {
      const night = prepare('unit-killed', ENDLESS_QUERY);
      systemctl(`start --no-block ${unitOf(night.setTimer(muchLater(), '--json'))}`);
      await night.signal('KILL');
      expect(await night.delivered()).toMatch(/^4 Backups NOT verified.*was killed/u);
    });

    it('warns about a key that needs the unlocked keyring, and verifies the backup after the fix', async () => {
      const night = prepare('keyring');
      laptop.must(`cd keyring; echo 'four words of a kind' >key; echo 'another five words for it' >phrase
        openssl enc -aes-256-cbc -pbkdf2 -pass file:key -in wiki.db -out closed; mv closed wiki.db
        printf login | gnome-keyring-daemon --unlock --components=secrets >keyring.log 2>&1`);
      writeFileSync(root.path('/home/kim/keyring/own/wiki.runbook.md'), nightlyRunbook({ key: 'keychain: wiki/key' }));
      night.run('credentials set wiki/key --value-file key --in keyring');
      expect(night.run('prove --all --dry-run')).toContain('all keys are available');
      expect(night.setTimer(muchLater())).toContain('credentials set wiki/key --in vault');
      night.run('credentials remove wiki/key');
      night.run('credentials set wiki/key --value-file key --in vault --vault-passphrase-file phrase');
      const set = night.setTimer(muchLater(), '--vault-passphrase-file phrase --json');
      expect(JSON.parse(set)).toMatchObject({ warnings: [expect.stringContaining('enable-linger')] });
      systemctl(`start ${unitOf(set)}`);
      expect(await night.delivered()).toMatch(/^2 Backups verified/u);
    });
  });
});
