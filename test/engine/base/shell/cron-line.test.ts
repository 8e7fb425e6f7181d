import { expect, it } from 'vitest';
import { isCrontab } from '../../../../electron/engine/features/coverage/read-crontab.ts';
import { parseCrontab } from '../../../../electron/engine/platforms/jobs/crontab.ts';
import { findDoubt } from '../../../../electron/engine/runbooks/authoring/import/shell/terminal.ts';

it.each(['15 2 * * mon-fri', '-0 3 * * *', '~ 0~5 * * 1~5', '0 4 * * 5#2', '@yearly'])(
  'a snapshot, cover and the importer all recognise the schedule %s',
  (times) => {
    const text = `MAILTO=ops\n${times} /opt/export.sh\n`;
    expect(parseCrontab('/var/spool/cron/ada', text)).toMatchObject([{ command: '/opt/export.sh' }]);
    expect(isCrontab(text)).toBe(true);
    expect(findDoubt(text)).toContain('crontab entry');
  },
);

it.each(['@echo off', '1\n2\n3\n4\n5\nls'])('the importer does not take %j for a job', (text) => {
  expect(findDoubt(text)).toBeNull();
});
