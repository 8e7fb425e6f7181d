import { expect, it } from 'vitest';
import { runWithAnswers } from '../../../../../electron/engine/recovery/run/manager/run-with-answers.ts';
import { openLab, step } from '../../../../support/run-lab.ts';

it('shows a step the same way as the full run view, after every event', async () => {
  const { runs, people, folder, write } = openLab();
  const id = write(
    [
      step('first', 'kind: run\nrun: [echo, rope]\ncapture: {word: {regex: "(r.pe)", type: string}}'),
      step('never', 'kind: run\nrun: ["true"]\nwhen: word == "lamp"'),
      step('last', 'kind: run\nrun: ["false", "{{word}}"]'),
    ].join('\n'),
  );
  const pairs: [whole: unknown, one: object][] = [];
  runs.subscribe(({ run }) => {
    for (const whole of runs.view(run).steps) {
      // Ignore the clocks, which advance between the two reads.
      const { tool_s: _tool, human_s: _human, ...one } = runs.stepProgress(run, whole.id) ?? whole;
      pairs.push([whole, one]);
    }
  });
  const live = await runs.start({ id, mode: 'rehearsal', params: {} }, 'auto');
  expect(await runWithAnswers(live, {}, { people, env: {}, folder })).toMatchObject({ state: 'failed' });
  for (const [whole, one] of pairs) expect(whole).toMatchObject(one);
  expect(pairs.map(([, one]) => one)).toContainEqual(
    expect.objectContaining({ id: 'last', state: 'running', commands: [['false', 'rope']] }),
  );
  expect(runs.stepProgress(live.id, 'no-such-step')).toBeNull();
});
