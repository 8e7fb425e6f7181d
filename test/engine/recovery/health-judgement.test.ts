/** Whatever the operator decides at a health check, no view of the run is better than the check's result. */
import { expect, it } from 'vitest';
import { judgeHealth } from '../../../electron/contract/run/health.ts';
import { judgeRun } from '../../../electron/contract/run/outcome.ts';
import { systemClock } from '../../../electron/engine/base/platform/clock.ts';
import { readReport } from '../../../electron/engine/reports/run-report/read-report.ts';
import { listAttempts } from '../../../electron/engine/features/status/rehearsals.ts';
import { needsOldBackups } from '../../../electron/engine/recovery/incident/carried-findings.ts';
import { toRunSummary } from '../../../electron/engine/recovery/run/state/run-document.ts';
import { openLab, step } from '../../support/run-lab.ts';
import { useCheapScryptStandIn } from '../../support/scrypt.ts';

useCheapScryptStandIn();

const FAILING = 'run: [echo, "0"]\nverify: [{ stdout: { contains: "7" } }]';
const LACKING = 'run: [no-such-client]';
const pasted = { output: '7\n', exit_code: 0 };

async function run(mode: 'live' | 'rehearsal', check: string, decision: object, rest = '') {
  const lab = openLab();
  await lab.people.enroll({ name: 'Kim', roles: ['operator'], passphrase: 'amber buoys drift slowly' });
  const steps = [
    step('probe', `kind: run\n${check}\nis_health_check: true`),
    rest,
    step('switch', 'kind: run\nrun: ["true"]\nrestores_service: true'),
  ];
  const answers = { failures: { probe: [{ ...decision, reason: 'No time', by: 'Kim' }] } };
  const live = mode === 'live' && { isAuthenticated: true, outage_at: '5 min ago' };
  const done = await lab.drive(steps.join(''), { mode, operator: 'Kim', ...live, answers });
  const view = lab.runs.view(done.run.id);
  const sources = { reader: lab.journal, dataDir: lab.dataDir, clock: systemClock(), device: null };
  return { ...view, report: () => readReport(sources, view) };
}

const second = (program: string) => step('second', `kind: run\nrun: ["${program}"]\nis_health_check: true`);
const EXPECTED = {
  failed: { live: 'inconclusive', rehearsal: 'failed', card: 'failed', level: 'not-ready' },
  unknown: { live: 'inconclusive', rehearsal: 'inconclusive', card: 'incomplete', level: 'at-risk' },
  passed: { live: 'complete', rehearsal: 'passed', card: expect.stringMatching(/passed|manual/u), level: undefined },
};

it.each<[string, keyof typeof EXPECTED, string, object, string?]>([
  ['failed and overridden', 'failed', FAILING, { do: 'override' }],
  ['failed and skipped', 'failed', FAILING, { do: 'skip' }],
  ['failed and completed manually', 'failed', FAILING, { do: 'done' }],
  ['failed and left', 'failed', FAILING, { do: 'goto', to: 'switch' }],
  ['overridden before another that passes', 'failed', FAILING, { do: 'override' }, second('true')],
  ['not started and overridden', 'unknown', LACKING, { do: 'override' }],
  ['not started and completed manually', 'unknown', LACKING, { do: 'done' }],
  ['verified from pasted output', 'passed', FAILING, { do: 'done', pasted }],
  ['left for a fallback that passes', 'passed', FAILING, { do: 'goto', to: 'second' }, second('true')],
])('a check that is %s counts as %s everywhere', async (_, result, check, decision, rest) => {
  const expected = EXPECTED[result];
  const [live, rehearsal] = await Promise.all([
    run('live', check, decision, rest),
    run('rehearsal', check, decision, rest),
  ]);
  expect([judgeRun(live)?.verdict, judgeRun(rehearsal)?.verdict]).toEqual([expected.live, expected.rehearsal]);
  expect(judgeHealth(live).state).toEqual(expected.card);
  expect(live.findings?.map(({ level }) => level)[0]).toBe(expected.level);
  expect(live.findings?.some(needsOldBackups) ?? false).toBe(result === 'failed');
  expect(live.steps[0]?.is_verified ?? false).toBe('pasted' in decision);
  if (result !== 'passed') expect(live.report().execution[0]?.verdict).not.toBe('pass');
  const attempts = listAttempts([live, rehearsal].map(toRunSummary), [], false, []);
  expect(attempts.filter((one) => one.result === 'failed')).toHaveLength(result === 'failed' ? 2 : 0);
});
