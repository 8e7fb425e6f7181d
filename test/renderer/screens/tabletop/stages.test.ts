import { expect, it } from 'vitest';
import { stagesOf } from '../../../../renderer/src/screens/tabletop/stages.ts';
import { describeSimulatedStep } from '../../../../renderer/src/screens/tabletop/texts.ts';
import { openLab, step } from '../../../support/run-lab.ts';
import { setClock } from '../../../support/set-clock.ts';

it('lists stages with untaken branches separately, and describes a step without a command', async () => {
  const body = [
    step('north', 'kind: run\nrun: [echo]\nwhen: site == "north"\nbudget: 1m'),
    step('south', 'kind: run\nrun: [echo]\nwhen: site == "south"\nbudget: 1m'),
    '## 2. Afterwards\n\n',
    step('room', 'kind: check\ncheck: { kind: disk, free: 1GiB }\nbudget: 1m'),
  ].join('');
  const front = 'params: { site: { type: string, default: north } }';
  const { live } = await openLab({ clock: setClock() }).drive(body, { mode: 'tabletop', front });
  const view = live.view();
  expect(stagesOf(view)).toMatchObject([
    { number: 1, taken: [{ id: 'north' }], notTaken: [{ id: 'south' }], done: 1 },
    { number: 2, title: 'Afterwards', taken: [{ id: 'room' }], notTaken: [] },
  ]);
  expect(view.steps.map(describeSimulatedStep)).toEqual(
    ['the command', 'the command', 'this check'].map((words) => expect.stringContaining(words)),
  );
});
