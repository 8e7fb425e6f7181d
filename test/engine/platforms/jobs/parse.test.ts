import { expect, it } from 'vitest';
import { compareJob } from '../../../../electron/engine/comparison/services/compare.ts';
import { missingService } from '../../../../electron/engine/comparison/services/judge-state.ts';
import type { MeasuredService } from '../../../../electron/engine/comparison/services/measured.ts';
import { parseCrontab, withoutPauses, withPauses } from '../../../../electron/engine/platforms/jobs/crontab.ts';
import { withoutCredentials } from '../../../../electron/engine/base/secrets/without-credentials.ts';
import { describeCronTimes } from '../../../../electron/engine/platforms/jobs/read/describe-schedule.ts';
import { expandWord } from '../../../../electron/engine/platforms/jobs/read/expand-word.ts';
import { nameOfCommand } from '../../../../electron/engine/platforms/jobs/read/job-names.ts';

it("pauses every line but the distribution's own, and keeps the bytes of the file", () => {
  const own = '25 6\t* * *\troot\ttest -x /usr/sbin/anacron || { cd / && run-parts --report /etc/cron.daily; }';
  const lines = ['# Grüße', 'PATH=/bin', own, `${own}; /opt/extra`, 'H H * * * root /opt/unknown', ''];
  const content = Buffer.from(lines.join('\n'), 'latin1');
  const paused = withPauses('/etc/crontab', content, (line) => (line === 3 ? 'extra' : undefined));
  expect(paused.toString().match(/^[^#\n].*/gmu)).toEqual(['PATH=/bin', own]);
  expect(parseCrontab('/etc/crontab', paused.toString())).toMatchObject([{ line: 3, pausedAs: 'extra' }]);
  expect(withoutPauses(paused)).toEqual(content);
});

it("keeps an account's paused jobs below the three comments that the crontab command drops", () => {
  const path = '/var/spool/cron/crontabs/ida';
  const content = Buffer.from('# Plants\n0 7 * * * water\n');
  const pause = (text: Buffer): Buffer => withPauses(path, text, (line) => `job${line}`);
  const paused = pause(pause(content));
  expect(paused.toString().replace(/^(?:#.*\n){0,3}/u, '')).toBe('# Plants\n#blackstart-paused:job1 0 7 * * * water\n');
  expect(withoutPauses(paused)).toEqual(content);
});

it.each([
  ['5 6 * * *', 'daily at 06:05'],
  ['0 22 * * 7', 'every Sunday at 22:00'],
  ['0 8 * * mon-fri', 'on weekdays at 08:00'],
  ['*/15 * * * *', 'every 15 minutes'],
  ['10 */6 * * *', 'every 6 hours at minute 10'],
  ['*/45 * * * *', 'on the cron schedule */45 * * * *'],
  ['0 3 1 * 1', 'on the cron schedule 0 3 1 * 1'],
])('describes %s', (times, words) => expect(describeCronTimes(times)).toBe(words));

it.each([
  ['rest:https://ann:p@ss/w@nas.invalid:8000/shop', 'rest:https://nas.invalid:8000/shop'],
  ['rest:https://ann:hush@nas/ann@example.com/', 'rest:https://nas/ann@example.com/'],
  ['sftp:ann@nas.invalid:/shop', 'sftp:nas.invalid:/shop'],
  ['https://store.invalid/shop?sig=plum', 'https://store.invalid/shop'],
  [':s3,secret_access_key=plum:shop', null],
])('shows the destination %s without credentials', (address, shown) => expect(withoutCredentials(address)).toBe(shown));

it.each([
  ['cd /srv/desk && docker compose exec -T web node bin/digest.js', 'digest'],
  ['TOKEN=plum nice curl https://ping.invalid/plum', 'curl'],
  ['TOKEN=pear/plum; flock -n /run/x /opt/sync', 'sync'],
])('names the job %s', (command, name) => expect(nameOfCommand(command)).toBe(name));

it.each([
  ['$(dirname "$(readlink -f "$0")")', '/opt/desk/bin'],
  ['$(cd "$(dirname "$0")/.." && pwd)', '/opt/desk'],
  ['${CONFIG:-${0%/*}/env}', '/opt/desk/bin/env'],
  ['$(date)', '…'],
])('expands %s', (text, value) => expect(expandWord(text, new Map([['0', '/opt/desk/bin/run']]))).toBe(value));

it('expects a job to come back paused, with its schedule', () => {
  const production: MeasuredService = { ...missingService('digest'), state: 'running', schedule: 'daily' };
  const effectOf = (found: MeasuredService) => compareJob({ production, found, history: [] }).difference?.effect;
  expect(effectOf({ ...production, state: 'stopped' })).toBeUndefined();
  expect(effectOf(missingService('digest'))).toBe('not-ready');
  expect(effectOf(production)).toBe('at-risk');
});
