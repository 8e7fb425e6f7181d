/** Tests the status and the live start of a system that is only a plan. */
import { afterEach, beforeEach, expect, it } from 'vitest';
import type { RunCoverage } from '../../electron/contract/recovery-time.ts';
import type { RunView } from '../../electron/contract/run.ts';
import type { RunSummary } from '../../electron/contract/run/summary.ts';
import { findPlanGap, viewPlan } from '../../electron/engine/features/status/judge-plan.ts';
import { toRunSummary } from '../../electron/engine/recovery/run/state/run-document.ts';
import { commandFolder, type CommandFolder } from '../support/command-folder.ts';
import { runView, stepView } from '../support/run-view.ts';
import { checkText, runbookText, systemText } from '../support/system-folder.ts';
import { REBUILT } from '../support/system-row.ts';
import { USES } from '../../electron/contract/uses.ts';

let here: CommandFolder;
beforeEach(() => {
  here = commandFolder();
});
afterEach(() => here.remove());

async function addPlan(checks = ''): Promise<void> {
  const drills = [{ kind: 'rehearsal', title: 'Drill', every: '10y' }];
  const steps = [{ id: 'list', kind: 'run', run: ['true'] }];
  here.write('system.yaml', systemText({ targets: { rto: '4h' } }));
  const path = here.write('plan.runbook.md', runbookText('plan', steps, { drills }, checks));
  const added = await here.run('runbook', 'add', path);
  expect(added.status, added.stderr).toBe(0);
}

it('offers the three uses and the demo at the first start, and not once a plan is added', async () => {
  const { stdout } = await here.run('status');
  for (const { title, args } of Object.values(USES))
    expect(stdout).toMatch(new RegExp(`${title}.*\\n.*${args.join(' ')}`, 'u'));
  expect(stdout).toMatch(/see it work first.*\n.* demo /u);
  await addPlan();
  expect((await here.run('status')).stdout).not.toContain(USES.plan.title);
});

it('shows the rehearsals in place of the prerequisites, and keeps those in JSON', async () => {
  await addPlan();
  for (const args of [[], ['shop']]) {
    const { stdout } = await here.run('status', ...args);
    expect(stdout).toContain('Plan only');
    expect(stdout).toContain('The next rehearsal is due on 2036-10-01.');
    expect(stdout).not.toMatch(/TLS|blocker/u);
  }
  expect((await here.run('status', 'shop', '--json')).json()).toMatchObject({
    system: {
      verdict: 'not-checked',
      prerequisites: { tls: { state: 'not-checked' } },
      plan_only: { last_rehearsal: null },
    },
  });
});

it('includes an imported runbook without a system file', async () => {
  const source = { document: 'plan.docx', imported: true };
  const path = here.write(
    'plan.runbook.md',
    runbookText('plan', [{ id: 'list', kind: 'run', run: ['true'] }], {
      source,
      owner: 'ops',
      reviewed: '2026-10-01',
      targets: { rto: '4h', rpo: '1h' },
    }),
  );
  const added = await here.run('runbook', 'add', path);
  expect(added.status, added.stderr).toBe(0);
  expect((await here.run('status')).stdout).toContain('Plan only');
});

it('is not ready after a rehearsal', async () => {
  await addPlan();
  await here.run('rehearse', 'plan', '--by', 'Kim Lee');
  expect((await here.run('status', 'shop', '--json')).json()).toMatchObject({
    system: { verdict: 'not-checked', plan_only: { last_rehearsal: { result: 'completed' } } },
  });
});

it.each([
  ['', false],
  [checkText({ id: 'access', kind: 'attest', statement: 'We can log in' }), true],
])('needs a reason for a live start only if a check of its own has no result', async (checks, needsReason) => {
  await addPlan(checks);
  const { stderr } = await here.run('recover', 'plan', '--incident-start', 'now', '--operator', 'Kim');
  expect(stderr).toContain('Kim');
  expect(stderr.includes('--proceed-not-ready'), stderr).toBe(needsReason);
});

function rehearsal(day: number, coverage: Partial<RunCoverage>, more: Partial<RunView> = {}): RunSummary {
  const ended = { finished_at: `2026-10-0${day}T08:00:00.000Z`, steps: [stepView({ id: 'open', number: 1 })] };
  return toRunSummary(runView({ ...ended, coverage: { ...REBUILT, ...coverage }, ...more }));
}

it.each([
  [rehearsal(2, {}), 'completed', undefined],
  [rehearsal(2, { scope: 'attended', untested_steps: 3 }), 'confirmed', undefined],
  [rehearsal(2, { scope: 'partial', untested_steps: 1 }), 'incomplete', 'not-rehearsed'],
  [rehearsal(2, {}, { rto: { target_s: 60, achieved_s: 90, met: false } }), 'late', 'at-risk'],
  [rehearsal(2, { not_restored: ['Folder scans'] }), 'failed', 'at-risk'],
  [rehearsal(2, { failed_step: 'Switch DNS' }, { state: 'aborted' }), 'failed', 'at-risk'],
  [rehearsal(2, { scope: 'partial' }, { state: 'aborted' }), 'completed', undefined],
])('judges the latest rehearsal that shows something: %#', (latest, result, level) => {
  const plan = viewPlan([latest, rehearsal(1, {})], []);
  expect(plan.last_rehearsal?.result).toBe(result);
  expect(findPlanGap('shop', plan)?.level).toBe(level);
});
