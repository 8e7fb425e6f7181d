/** Tests a scenario that is played with a runbook, and the owners and dates of its improvement plan. */
import { afterEach, beforeEach, expect, it } from 'vitest';
import { ImprovementPlan } from '../../electron/contract/after-action.ts';
import { Report } from '../../electron/contract/report.ts';
import { proposeDueDate } from '../../electron/contract/tabletop/plan.ts';
import { fitScenario } from '../../renderer/src/screens/exercises/plan/fit-scenario.ts';
import { commandFolder, type CommandFolder } from '../support/command-folder.ts';
import { runbookText, systemText } from '../support/system-folder.ts';

const SCENARIO =
  '# Flood\n\n## Story\n\n{{system|The office}} is under water.\n\n## Objectives\n\n- Find the key\n\n## 10 min: Power\n\n{{systems|The office}} has no power.\n';
const OWN_INJECT = '```yaml inject\n{ id: power, at: "H+0:20", title: The generator fails }\n```\n';
const UNMET = { 'objective-1': { rating: 'M' } };
const SIGN = ['report', 'sign', 'last', '--as', 'kim-lee', '--passphrase-env', 'PASS'];

let here: CommandFolder;
beforeEach(() => {
  here = commandFolder({ PASS: 'a long passphrase of Kim' });
});
afterEach(() => here.remove());

async function good(...args: string[]) {
  const result = await here.run(...args);
  expect(result.status, result.stderr).toBe(0);
  return result;
}

const hold = (answers: object, ...more: string[]) =>
  good(
    'tabletop',
    here.write('flood.scenario.md', SCENARIO),
    '--answers',
    here.write('table.yaml', JSON.stringify(answers)),
    ...more,
  );

const listItems = async () =>
  ImprovementPlan.pick({ findings: true }).parse((await good('action-items', 'list', '--json')).json()).findings;

it('has the story, objectives and injects of both, and takes the approval of a stand-in', async () => {
  const drills = [{ kind: 'tabletop', title: 'Talk', every: '1y', objective: 'Know the steps' }];
  const front = { drills, roles: { vp: { approves: true } } };
  here.write('system.yaml', systemText({}));
  const steps = [{ id: 'gate', kind: 'approve', by: ['vp'] }];
  await good('runbook', 'add', here.write('plan.runbook.md', runbookText('plan', steps, front, OWN_INJECT)));
  const exercise = { participants: [{ name: 'Ola Berg', role: 'IT' }] };
  await hold({ exercise, approvals: { gate: [{ by: 'Ola Berg', instead: true }] } }, '--runbook', 'shop');
  const report = Report.parse((await good('report', 'last', '--format', 'json')).json());
  expect(report.identity.runbook.id).toBe('plan');
  expect(report.exercise).toMatchObject({
    scenario: 'Shop is under water.',
    objectives: [{ text: 'Find the key' }, { text: 'Know the steps' }],
    injects: [
      { id: 'power', title: 'The generator fails', state: 'fired' },
      { id: 'scenario-power', text: 'Shop has no power.', state: 'fired' },
    ],
  });
  const text = (await good('report', 'last', '--format', 'md')).stdout;
  expect(text).toMatch(/Scenario.*flood[^]*Runbook.*\(plan\)/u);
  expect(text).toContain('stand-in for vp');
});

it('gives the action items of an answers file to the facilitator, and says so', async () => {
  const notes = [{ kind: 'lesson', text: 'Print the list', owner: 'Ola Berg' }];
  const { stderr } = await hold({ exercise: { ratings: UNMET, notes } }, '--facilitator', 'Kim Lee');
  const items = await listItems();
  expect(items.map(({ owner }) => owner).toSorted()).toEqual(['Kim Lee', 'Ola Berg']);
  for (const { due } of items) expect(due).toBe(proposeDueDate(Date.parse(items[0]?.raised_at ?? '')));
  expect(stderr).toContain('Objective partly met: Find the key (Kim Lee, due ');
});

it('is not signed while an action item lacks an owner', async () => {
  await good('people', 'enroll', 'Kim Lee', '--role', 'operator', '--passphrase-env', 'PASS');
  await hold({ exercise: { ratings: UNMET, action_items: { due: '2099-01-01' } } });
  const [item = expect.fail('No action item was raised.')] = await listItems();
  expect(item).toMatchObject({ owner: null, due: '2099-01-01' });
  expect(await here.run(...SIGN)).toMatchObject({ status: 4, stderr: expect.stringContaining(item.id) });
  await good('action-items', 'change', item.id, '--owner', 'Ola Berg', '--by', 'Kim Lee', '--reason', 'Agreed');
  await good(...SIGN);
});

it.each([
  ['Recover after a ransomware attack', 'ransomware'],
  ['Our vendor is gone', 'supplier-down'],
  ['Disaster recovery plan', 'region-lost'],
])('“%s” is offered with the scenario %s', (title, scenario) => {
  expect(fitScenario({ title })).toBe(scenario);
});
