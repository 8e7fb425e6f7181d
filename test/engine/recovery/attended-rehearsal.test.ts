import { expect, it } from 'vitest';
import type { RunView } from '../../../electron/contract/run.ts';
import { isComplete } from '../../../electron/contract/recovery-time.ts';
import { projectRehearsal } from '../../../electron/contract/run/checklist.ts';
import { judgeRun } from '../../../electron/contract/run/outcome.ts';
import type { WalkAnswer } from '../../../electron/contract/run/walk.ts';
import { listDueExercises } from '../../../electron/engine/data-folder/exercises/due-exercises.ts';
import { toRunSummary } from '../../../electron/engine/recovery/run/state/run-document.ts';
import { readReport } from '../../../electron/engine/reports/run-report/read-report.ts';
import { renderReport } from '../../../electron/engine/reports/run-report/render-report.ts';
import { LEDGER_FRONT, LEDGER_STEPS } from '../../support/ledger-plan.ts';
import { loadRunbook } from '../../support/load-runbook.ts';
import { openLab, step } from '../../support/run-lab.ts';
import { steppedClock } from '../../support/stepped-clock.ts';
import { judgeHealth } from '../../../electron/contract/run/health.ts';
import { describeLastRehearsal } from '../../../electron/contract/plan-only.ts';
import { viewPlan } from '../../../electron/engine/features/status/judge-plan.ts';
import type { Grade } from '../../../electron/contract/results.ts';

type Answers = Record<string, { answer: WalkAnswer; note?: string; is_action_item?: boolean }>;

function openPlan(steps = LEDGER_STEPS, front = LEDGER_FRONT) {
  const clock = steppedClock();
  const lab = openLab({ clock });
  const path = lab.write(steps, front);
  const start = () => lab.runs.start({ id: path, mode: 'rehearsal', params: {}, isAttended: true }, 'step');
  /** Each step takes `minutes`, and is done unless `answers` says otherwise. */
  const walk = async (answers: Answers = {}, minutes = 2): Promise<RunView> => {
    const live = await start();
    const open = () => live.runState.order.find(({ waitingFor }) => waitingFor === 'walk');
    for (;;) {
      await expect.poll(() => open() ?? live.runState.finished, { interval: 2 }).toBeTruthy();
      const id = open()?.plan.path;
      if (id === undefined) return lab.runs.view(live.id);
      await clock.pass(minutes * 60_000);
      await lab.runs.executeCommand(live.id, {
        do: 'walk',
        step: id,
        answer: 'done',
        option: 'standby',
        ...answers[id],
      });
    }
  };
  const report = (view: RunView) =>
    readReport({ reader: lab.journal, dataDir: lab.dataDir, clock, device: null }, view);
  const lastExercise = (view: RunView) =>
    listDueExercises([loadRunbook(path)], [toRunSummary(view)], clock.now())[0]?.last;
  return { lab, start, walk, report, lastExercise };
}

it('waits at every step, and counts a step that was talked through with its planned time', async () => {
  const { lab, walk, lastExercise } = openPlan();
  const view = await walk({ restore: { answer: 'talked' } });
  expect(view.steps.map(({ walked }) => walked?.answer)).toEqual(['done', 'done', 'done', 'talked', 'done', 'done']);
  expect(lab.events(view.id, 'step.intent')).toEqual([]);
  expect(view.rto).toMatchObject({ achieved_s: (5 * 2 + 45) * 60, met: true });
  expect(view.coverage).toMatchObject({ scope: 'attended', walk: { planned_s: 2700, discussed_s: 120 } });
  expect(judgeRun(view)).toMatchObject({ ok: true, title: 'Rehearsal not verified' }); // Nobody stated the data loss.
  expect(lastExercise(view)).toBe(view.finished_at);
});

it('is no measured restore if people only confirm its steps', async () => {
  const { coverage } = await openPlan(step('only', 'kind: manual\nconfirm: Restored'), '').walk();
  expect(coverage && isComplete(coverage)).toBe(false);
});

it('does not meet the RTO if a step without a planned time was only talked through', async () => {
  const view = await openPlan().walk({ select: { answer: 'talked' } });
  expect(view.rto).toMatchObject({ achieved_s: 12 * 60, met: null });
  expect(judgeRun(view)?.ok).toBe(true);
});

it('continues after a step that could not be done, and does not pass', async () => {
  const { walk, report, lastExercise } = openPlan();
  const view = await walk({ agree: { answer: 'failed', note: 'Find a deputy for the CTO', is_action_item: true } });
  expect(view.steps.at(-1)?.walked?.answer).toBe('done');
  expect(judgeRun(view)).toMatchObject({ ok: false, grade: 'failed', title: 'Rehearsal failed' });
  expect(view.rto.met).toBeNull();
  expect(lastExercise(view)).toBeNull();
  expect(report(view).findings).toMatchObject([{ title: 'Find a deputy for the CTO', owner: 'CTO', status: 'open' }]);
});

it('walks through an earlier import, which then counts as the exercise', async () => {
  const simulated = step('call', 'kind: manual\nconfirm: Called\nmodes: { rehearsal: simulate }');
  const { lab, walk, lastExercise } = openPlan(simulated, `${LEDGER_FRONT}\nrehearsal_emulates: the imported steps`);
  const view = await walk();
  expect(judgeRun(view)?.ok).toBe(true);
  expect(lastExercise(view)).toBe(view.finished_at);
  const unattended = await lab.drive(simulated, { front: `${LEDGER_FRONT}\nrehearsal_emulates: the imported steps` });
  expect(unattended.exit).toBe(1);
  expect(lastExercise(lab.runs.view(unattended.run.id))).toBeNull();
});

it('compares each step with its planned time and with the last rehearsal', async () => {
  const { walk, report } = openPlan();
  const first = await walk({ restore: { answer: 'talked' } }, 7);
  const second = report(await walk({ tell: { answer: 'talked', note: 'The number is only in the wiki.' } }));
  expect(report(first).walk?.last).toBeNull();
  expect(second.walk?.last).toMatchObject({ run: first.id, recovery_s: (5 * 7 + 45) * 60 });
  expect(second.walk?.steps).toMatchObject([
    { owner: 'On-call engineer', result: 'done', measured_s: 120, planned_s: 300, last: { measured_s: 420 } },
    { result: 'done' },
    { option: 'Standby' },
    { measured_s: 120, last: { result: 'talked', measured_s: null } },
    { result: 'talked', measured_s: null, planned_s: 600 },
    { result: 'done' },
  ]);
  const text = renderReport(second, 'md');
  expect(text).toContain('10 min measured in this rehearsal, plus 10 min planned');
  expect(text).toContain('The number is only in the wiki');
});

it('has no health check if its last step is only a plain Done', async () => {
  const last = 'kind: manual\nconfirm: Back\nrestores_service: true';
  expect(judgeHealth(await openPlan(step('last', last), '').walk()).state).toBe('none');
  expect(judgeHealth(await openPlan(step('last', last), '').walk({ last: { answer: 'talked' } })).state).toBe('none');
  expect(judgeHealth(await openPlan(step('last', `${last}\nis_health_check: true`), '').walk()).state).toBe('manual');
});

it('reports the answers of people, without a severity or a system ID', async () => {
  const { walk, report } = openPlan();
  const reported = report(await walk({ restore: { answer: 'talked' } }));
  const text = renderReport({ ...reported, identity: { ...reported.identity, system: 'tea-shop' } }, 'md');
  expect(text).not.toMatch(/simulated|severity \| (?:high|low|medium|critical)|System \| tea-shop/iu);
  expect(text).toMatch(/System\W+Tea Shop/u);
});

it.each<[Grade, string, WalkAnswer, string]>([
  ['passed', 'passed', 'done', 'targets: { rto: 1h }'],
  ['inconclusive', 'not verified', 'done', 'targets: { rto: 1h, rpo: 1h }'],
  ['failed', 'failed', 'failed', 'targets: { rto: 1h }'],
])('is %s in its headline, the list of runs and the start page', async (grade, word, answer, front) => {
  const { lab, walk } = openPlan(step('only', 'kind: manual\nconfirm: Restored'), front);
  const view = await walk({ only: { answer } });
  const summaries = lab.runs.summaries();
  expect(judgeRun(view)?.title).toContain(`Rehearsal ${word}`);
  expect(summaries.map(({ result }) => result)).toEqual([grade]);
  expect(describeLastRehearsal(viewPlan(summaries, []))).toContain(`: ${word}`);
});

it('forecasts nothing for an earlier import whose steps have no planned time', async () => {
  const untimed = step('call', 'kind: manual\nconfirm: Called\nrestores_service: true');
  const forecastOf = async (front: string) => {
    const { lab, start } = openPlan(untimed, front);
    return lab.runs.view((await start()).id).forecast_finish;
  };
  expect(await forecastOf('rehearsal_emulates: the imported steps')).toBeNull();
  expect(await forecastOf('')).not.toBeNull();
});

it('refuses an action item without a note, and projects the step that waits', async () => {
  const { lab, start } = openPlan();
  const { id } = await start();
  await expect.poll(() => lab.runs.view(id).steps[0]?.waiting_for).toBe('walk');
  const refused = lab.runs.executeCommand(id, { do: 'walk', step: 'declare', answer: 'done', is_action_item: true });
  await expect(refused).rejects.toMatchObject({ code: 'refused' });
  expect(projectRehearsal(lab.runs.view(id)).checklist.current).toMatchObject({ number: 1, planned_s: 300 });
});

it.each([
  ['', true],
  ['\nis_health_check: true', false],
])('only lets a failed health check undo a live recovery (%j)', async (field, isVerified) => {
  const lab = openLab();
  await lab.people.enroll({ name: 'Kim', roles: ['operator'], passphrase: 'amber buoys drift slowly' });
  const steps =
    step('start', 'kind: run\nrun: ["true"]\nrestores_service: true') +
    step('probe', `kind: run\nrun: ["false"]${field}`);
  const answers = { failures: { probe: [{ do: 'override', reason: 'No time', by: 'Kim' }] } };
  const request = { mode: 'live', operator: 'Kim', isAuthenticated: true, outage_at: '5 min ago' } as const;
  const { run } = await lab.drive(steps, { ...request, answers });
  expect(judgeRun(lab.runs.view(run.id))?.ok).toBe(isVerified);
});
