import { describe, expect, it } from 'vitest';
import type { RunView, StepView } from '../../../electron/contract/run.ts';
import { type HealthCheckAnswer, NOTHING_SAID } from '../../../electron/contract/closing.ts';
import type { ComparisonRow } from '../../../electron/contract/production-comparison.ts';
import { judgeRun, servicesStillDown } from '../../../electron/contract/run/outcome.ts';
import { type HealthResult, summariseHealth } from '../../../electron/contract/health-results.ts';
import { proposed } from '../../support/health-rows.ts';
import { withStatedLoss } from '../../../electron/contract/run/stated-loss.ts';
import { FULL_REHEARSAL, runView, stepView } from '../../support/run-view.ts';
import { ROWS, sampleComparison, summaryOf } from '../../support/sample-comparison.ts';

const steps = (restore: Partial<StepView> = {}, health: Partial<StepView> = {}): StepView[] => [
  stepView({ id: 'restore', number: 1, ...restore }),
  stepView({ id: 'health', number: 2, restores_service: true, ...health }),
];
const UNKNOWN_LOSS = { target_s: 60, achieved_s: null, met: null, newest_at: null };
const live = (view: Partial<RunView> = {}): RunView => runView({ mode: 'live', steps: steps(), ...view });

describe('the outcome of a run', () => {
  it('is a success, named after the mode, if every step succeeded within the objectives', () => {
    expect(judgeRun(live())).toMatchObject({ result: 'success', title: 'Recovery complete', warnings: [] });
    expect(judgeRun(live({ mode: 'rehearsal' }))).toMatchObject({ result: 'success', title: 'Rehearsal passed' });
    expect(judgeRun(live({ finished_at: null }))).toBeNull();
  });

  it.each<Partial<StepView>>([{ attempts: 2 }, { state: 'skipped', off_path: true }])(
    'stays a success with a step that has %j',
    (step) => expect(judgeRun(live({ steps: steps(step) }))?.result).toBe('success'),
  );

  it.each<[Partial<RunView>, string]>([
    [{ steps: steps({ state: 'failed' }) }, '1 step failed.'],
    [{ steps: steps({ state: 'unknown' }) }, '1 step had an unknown outcome.'],
    [{ steps: steps({ state: 'skipped' }) }, '1 step was skipped.'],
    [{ steps: steps({ state: 'overridden', title: 'Ping' }) }, '“Ping” was overridden.'],
    [{ steps: steps({ state: 'not_executed' }) }, '1 step was not run.'],
    [{ steps: steps({ simulated: true }) }, '1 step was simulated.'],
    [{ steps: steps({ substituted: true }) }, '1 step was run with a substitute command.'],
    [{ steps: steps({ by_hand: true }) }, '1 step was completed manually.'],
    [{ rto: { target_s: 60, achieved_s: 60.2, met: false } }, 'The recovery time exceeded the RTO by 1 s.'],
    [
      { rpo: { target_s: 60, achieved_s: 180, met: false, newest_at: null } },
      'The data loss exceeded the RPO by 2 min.',
    ],
    [{ rpo: { target_s: 60, achieved_s: null, met: null, newest_at: null } }, 'The data loss was not measured.'],
    [{ open_warnings: ['The port does not match.'] }, 'The port does not match.'],
  ])('has a warning: %#', (view, warning) => {
    expect(judgeRun(live(view))).toMatchObject({
      result: 'warning',
      title: 'Recovery complete with warnings',
      warnings: [warning],
    });
  });

  it.each<[Partial<RunView>, string, string, number]>([
    [{ steps: steps({ by_hand: true }) }, 'Rehearsal passed with warnings', 'passed', 0],
    [{ rto: { target_s: 60, achieved_s: 61, met: false } }, 'Rehearsal failed to meet an objective', 'failed', 1],
    [{ rpo: { ...UNKNOWN_LOSS, achieved_s: 61, met: false } }, 'Rehearsal failed to meet an objective', 'failed', 1],
    [{ rpo: UNKNOWN_LOSS }, 'Rehearsal not verified', 'inconclusive', 0],
    [{ steps: steps({}, { simulated: true }) }, 'Rehearsal not verified', 'inconclusive', 1],
    [{ steps: steps({}, { state: 'overridden' }) }, 'Rehearsal failed', 'failed', 1],
    [{ coverage: { ...FULL_REHEARSAL, not_restored: ['uploads'] } }, 'Rehearsal failed', 'failed', 1],
  ])('names a rehearsal by the grade that the audit pack counts: %#', (changes, title, grade, exit) => {
    const view = runView({ steps: steps(), ...changes });
    expect(judgeRun(view)).toMatchObject({ title, grade, verdict: grade, exit });
  });

  it('counts a step of a called runbook once', () => {
    const called = [
      stepView({ id: 'db', number: 3, kind: 'call', state: 'skipped' }),
      stepView({ id: 'db/load', number: 4, state: 'skipped' }),
    ];
    expect(judgeRun(live({ steps: [...steps(), ...called] }))?.warnings).toEqual(['1 step was skipped.']);
  });

  it('claims no recovery if the health check did not really pass', () => {
    expect(judgeRun(live({ steps: steps({}, { state: 'overridden' }) }))?.title).toBe('Recovery not verified');
    expect(judgeRun(runView({ steps: steps({}, { simulated: true }) }))?.title).toBe('Rehearsal not verified');
    const withoutCheck = steps({ state: 'skipped' }, { restores_service: false });
    expect(judgeRun(live({ steps: withoutCheck }))?.title).toBe('Recovery not verified');
  });

  it('judges a rehearsal by its restores if only people do the rest', () => {
    const rehearse = (restore: Partial<StepView>, kind: StepView['kind']) =>
      judgeRun(
        runView({
          steps: steps({ is_restore: true, ...restore }, { kind, simulated: true }),
          coverage: { ...FULL_REHEARSAL, scope: 'data' },
        }),
      );
    expect(rehearse({}, 'manual')).toMatchObject({ result: 'warning', title: 'Data restore passed', ok: true });
    expect(rehearse({}, 'run')).toMatchObject({ title: 'Rehearsal not verified', grade: 'inconclusive', exit: 1 });
    expect(rehearse({ simulated: true }, 'manual')?.ok).toBe(false);
    expect(rehearse({ state: 'overridden' }, 'manual')?.ok).toBe(false);
  });

  it('is a failure after an abort or an incomplete cleanup', () => {
    expect(judgeRun(live({ state: 'aborted' }))).toMatchObject({ result: 'failure', title: 'Recovery aborted' });
    expect(judgeRun(runView({ steps: steps(), left_behind: ['db: not removed'] }))?.result).toBe('failure');
  });
});

describe('the exit status and the count in the audit pack', () => {
  const cutover = stepView({ id: 'cutover', number: 9, restores_service: true });
  const before = (...given: Partial<StepView>[]): Partial<RunView> => ({
    steps: [...given.map((step, index) => stepView({ id: `s${index}`, number: index + 1, ...step })), cutover],
  });
  const compared = (row: ComparisonRow, uncompared: 'files'[] = []): Partial<RunView> => {
    const comparison = { ...summaryOf(sampleComparison({ rows: [row] })), uncompared };
    return { coverage: { ...FULL_REHEARSAL, scope: 'live', is_content_verified: false, comparison } };
  };
  const checked = (result: HealthResult): Partial<RunView> => ({
    coverage: { ...FULL_REHEARSAL, scope: 'live', health: summariseHealth([proposed('SMTP', result)]) },
  });
  const closedAs = (said: HealthCheckAnswer, works_at: string | null = null): Partial<RunView> => {
    const answers = { ...NOTHING_SAID, works: { ampora: said }, works_at };
    return { closing: { ...answers, by: 'Nina', at: '2026-09-15T02:00:00Z', unattended: false } };
  };
  const START = '2026-09-15T01:12:00.000Z';

  it.each<[string, Partial<RunView>, number, string]>([
    ['a rebuild without a health check', compared(ROWS.site), 0, 'passed'],
    ['a missed RTO', { rto: { target_s: 60, achieved_s: 61, met: false } }, 0, 'failed'],
    [
      'an unknown data loss',
      { rpo: { target_s: 60, achieved_s: null, met: null, newest_at: null } },
      0,
      'inconclusive',
    ],
    [
      'a stated data loss',
      { rpo: withStatedLoss(UNKNOWN_LOSS, START, { as_of: START, by: 'Lou' }) },
      0,
      'inconclusive',
    ],
    ['a stated recovery time before the measured one', closedAs('yes', '2026-09-15T01:30:00Z'), 0, 'inconclusive'],
    ['a stated recovery time after the measured one', closedAs('yes', '2026-09-15T01:50:00Z'), 0, 'passed'],
    ['data that was not compared', compared(ROWS.site, ['files']), 0, 'inconclusive'],
    ['a skipped step beside the decisive one', before({ state: 'skipped' }), 0, 'passed'],
    ['a check that does not apply', checked('skipped'), 0, 'passed'],
    ['a failed comparison', compared(ROWS.service), 1, 'failed'],
    ['an overridden comparison', before({ verb: 'compare', state: 'overridden' }), 1, 'failed'],
    ['a failed check, although every step succeeded', checked('failed'), 1, 'failed'],
    ['a check without a result', checked('unknown'), 1, 'inconclusive'],
    ['a simulated restore', before({ is_restore: true, simulated: true }), 1, 'inconclusive'],
    ['a simulated decisive step', { steps: steps({}, { simulated: true }) }, 1, 'inconclusive'],
    ['a system that was closed as partly working', closedAs('partly'), 1, 'inconclusive'],
    ['a system that was closed as down', closedAs('no'), 1, 'failed'],
    ['a failed check and a good word', { ...checked('failed'), ...closedAs('yes') }, 1, 'failed'],
  ])('with %s', (_, view, status, grade) => {
    const outcome = judgeRun(live(view));
    expect(outcome && [outcome.exit, outcome.grade]).toEqual([status, grade]);
  });
});

it('a recovery clears only the services that its runbook replaces', () => {
  const down = { dead: ['old-server', 'phone'], lost: ['old-server'] };
  expect(servicesStillDown(live(down))).toEqual(['phone']);
  expect(servicesStillDown(live({ ...down, steps: steps({}, { state: 'skipped' }) }))).toEqual(down.dead);
});
