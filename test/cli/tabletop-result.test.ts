/** Tests that the result and the report of a tabletop exercise state only what happened. */
import { afterEach, beforeEach, expect, it } from 'vitest';
import { Report } from '../../electron/contract/report.ts';
import { commandFolder, type CommandFolder } from '../support/command-folder.ts';

const inject = (minute: number, title: string): string =>
  `## ${minute} min: ${title}\n\nIt happens.\n\n### Expected actions\n\n- Tell the staff\n- Call the insurer\n\n`;
const SCENARIO = `# Flood\n\n## Story\n\nThe cellar is flooded.\n\n## Objectives\n\n- Find the key\n\n${inject(10, 'Power')}${inject(20, 'Press')}`;

let here: CommandFolder;
beforeEach(() => {
  here = commandFolder();
});
afterEach(() => here.remove());

async function hold(rating: object, more: object) {
  const answers = here.write(
    'table.yaml',
    JSON.stringify({ exercise: { ratings: { 'objective-1': rating }, ...more } }),
  );
  const held = await here.run('tabletop', 'run', here.write('flood.scenario.md', SCENARIO), '--answers', answers);
  expect(held.status, held.stderr).toBe(0);
  return here.run('exercises', 'score', 'last', '--json');
}

it('does not pass an exercise in which no inject was played', async () => {
  const score = await hold({ rating: 'P' }, { end: 'H+0:01' });
  expect(score.status).toBe(1);
  expect(score.json()).toMatchObject({ outcome: 'not-judged', score: { passed: false } });
  expect((await here.run('report', 'last', '--format', 'md')).stdout).toContain('Not evaluated. No inject was played.');
});

it('applies the pass mark to the scored actions, and counts the injects that were played', async () => {
  const score = await hold({ rating: 'P' }, { end: 'H+0:15', scores: { power: [{ verdict: 'met' }] } });
  expect(score.json()).toMatchObject({
    outcome: 'passed',
    summary:
      '1 of 1 objective met. 1 of 2 injects played. The scored actions earned 10 of 10 points (8 required to pass); 1 action was not scored.',
    score: { points: 10, scored: 10, possible: 20, pass: 8, open: 1 },
  });
});

it('lists an unmet objective as the first gap, with an action item that can be assigned', async () => {
  await hold({ rating: 'U', reason: 'It is only\nin the vault' }, { notes: [{ kind: 'lesson', text: 'No torch' }] });
  const title = 'Objective not met: Find the key';
  expect((await here.run('report', 'last', '--format', 'md')).stdout).toMatch(
    /## Gaps[^#]*Objective not met: Find the key[^#]*No torch/u,
  );
  const plan = async () => Report.parse((await here.run('report', 'last', '--format', 'json')).json()).improvement_plan;
  const items = await plan();
  expect(items).toMatchObject([{ title, description: 'It is only in the vault', owner: null, status: 'open' }]);
  await here.run('action-items', 'change', items?.[0]?.id ?? '', '--owner', 'Kim', '--by', 'Kim', '--reason', 'Agreed');
  expect(await plan()).toMatchObject([{ title, owner: 'Kim' }]);
});

it('raises an action item for an objective that was only partly met', async () => {
  await hold({ rating: 'M' }, {});
  const report = Report.parse((await here.run('report', 'last', '--format', 'json')).json());
  expect(report.improvement_plan).toMatchObject([{ title: 'Objective partly met: Find the key' }]);
});
