/** No edit lets a rehearsal run a live command unconfined, or changes where a decision leads. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { StepItem } from '../../../../electron/contract/editor/draft.ts';
import * as edits from '../../../../electron/contract/editor/edits.ts';
import { reviewPlan } from '../../../../electron/engine/features/editor/save-draft.ts';
import { openSaved, planIn, temporaryFolder } from '../../../support/drafts.ts';
import { runbookText } from '../../../support/system-folder.ts';
import { parseRunbook } from '../../../../electron/engine/runbooks/format/parse.ts';

const OPTIONS = {
  purge: { label: 'Start afresh' },
  repair: { label: 'Repair', goto: 'reindex' },
  wait: { label: 'Wait', goto: 'announce' },
};
const PURGING = 'way == "purge"';
const command = (id: string, more: object = {}) => ({ id, kind: 'run', run: ['tool', `live-${id}`], ...more });
const STEPS = [
  command('probe', { modes: { rehearsal: 'run' } }),
  { id: 'choose', kind: 'decide', question: 'Which way?', as: 'way', options: OPTIONS },
  { id: 'purge', kind: 'run', run: ['bash', '-c', 'tool live-purge-a\ntool live-purge-b'], when: PURGING },
  command('load', { modes: { rehearsal: { run: ['tool', 'trial-load'] } } }),
  command('reindex', { modes: { rehearsal: { run: ['tool', 'live-reindex'] } } }),
  command('flush', { modes: { rehearsal: 'skip' } }),
  command('announce'),
];

function openRunbook() {
  const folder = temporaryFolder();
  const path = join(folder, 'stock.runbook.md');
  writeFileSync(path, runbookText('stock', STEPS, { owner: 'platform', reviewed: '2026-10-01' }));
  const draft = openSaved(path);
  const save = (items: edits.Items) => {
    const plan = planIn(folder, { ...draft, items: [...items] });
    const { problems } = reviewPlan(plan, new Date('2026-10-01'));
    const { runbook } = parseRunbook(Buffer.from(plan.runbooks[0]?.text ?? ''), path);
    const errors = problems.filter(({ severity }) => severity === 'error').map(({ key }) => key);
    return { errors, problems, blocks: runbook?.steps.map(({ block }) => block) ?? [] };
  };
  return { items: draft.items, save };
}

type Edit = (items: edits.Items, step: StepItem, number: number) => edits.Items;
const change =
  (fields: (step: StepItem, number: number) => Partial<StepItem>): Edit =>
  (items, step, number) =>
    edits.changeStep(items, step.key, fields(step, number));
const changeAnswers =
  (edit: (answers: StepItem['answers'], number: number) => StepItem['answers']): Edit =>
  (items, _, number) => {
    const { answers = [] } = items.filter(edits.isStep).find(({ key }) => key === 'step:choose') ?? {};
    return edits.changeStep(items, 'step:choose', { answers: edit(answers, number) });
  };

const EDITS: Edit[] = [
  change(({ isIrreversible }) => ({ isIrreversible: !isIrreversible })),
  change((step) => ({ command: `${step.command} --force` })),
  changeAnswers((answers, number) => answers.toSpliced(number % 3, 1)),
  changeAnswers((answers, number) => [...answers, { label: number % 2 === 0 ? 'Purge' : 'Keep', goto: null }]),
  (items, { key }) => edits.removeItem(items, key),
  (items, { key }) => edits.addStep(items, key, edits.createKeys(items)(), 'Call the vendor'),
  (items, { key }) => edits.splitStep(items, key),
  (items, { key }) => edits.joinWithPrevious(items, key),
  (items, { key }, number) => edits.moveStep(items, key, number % 2 === 0 ? 'up' : 'down'),
];

it('keeps the live commands out of forms, and each answer with its steps, or refuses to save', async () => {
  const { items: first, save } = openRunbook();
  let saved = 0;
  const someEdits = fc.array(fc.tuple(fc.constantFrom(...EDITS), fc.nat(41)), { minLength: 1, maxLength: 4 });
  const property = fc.property(someEdits, (round) => {
    const edited = round.reduce<edits.Items>((items, [edit, number]) => {
      const steps = items.filter(edits.isStep);
      const step = steps[number % steps.length];
      return step === undefined ? items : edit(items, step, number);
    }, first);
    const { errors, blocks } = save(edited);
    if (errors.length > 0) return;
    saved += 1;
    for (const block of blocks) {
      const run = block.kind === 'run' ? block.run?.join(' ') : undefined;
      const rule = block.modes?.rehearsal;
      if (rule === 'run') expect(run).toBe('tool live-probe');
      if (typeof rule === 'object' && JSON.stringify(rule).includes('live-'))
        expect([run, rule]).toEqual(['tool live-reindex', { run: ['tool', 'live-reindex'] }]);
      if (run?.includes('live-') === true) expect(block.when).toBe(run.includes('live-purge') ? PURGING : undefined);
      if (block.kind !== 'decide') continue;
      const kept = Object.entries(block.options).filter(([, { label }]) => label !== 'Purge' && label !== 'Keep');
      expect(OPTIONS).toEqual(expect.objectContaining(Object.fromEntries(kept)));
      expect(Object.keys(block.options).filter((id) => id in OPTIONS)).toEqual(kept.map(([id]) => id));
    }
  });
  await fc.assert(property, { numRuns: 60 });
  expect(saved).toBeGreaterThan(15);
});

it.each([
  ['announce', { command: 'tool other' }, undefined],
  ['announce', { isRehearsedAsLive: false }, { rehearsal: 'simulate' }],
  ['announce', { rehearsal: 'tool trial' }, { rehearsal: { run: ['tool', 'trial'] } }],
  ['probe', { command: 'tool other' }, undefined],
  ['reindex', { command: 'tool other' }, undefined],
  ['flush', { isIrreversible: true }, { rehearsal: 'skip' }],
])('gives step %s after the change %j the modes %j', (id, fields, modes) => {
  const { items, save } = openRunbook();
  const { errors, blocks } = save(edits.changeStep(items, `step:${id}`, fields));
  expect(errors).toEqual([]);
  expect(blocks.find((block) => block.id === id)?.modes).toEqual(modes);
});

it.each([
  ['removed', edits.removeItem],
  ['made text', edits.makeText],
  ['joined with the step before it', edits.joinWithPrevious],
])('refuses to save a decision whose target was %s', (_, edit) => {
  const { items, save } = openRunbook();
  expect(save(edit(items, 'step:announce')).errors).toEqual(['step:choose']);
});

it('does not let a new step take the jump to a removed one', () => {
  const { items, save } = openRunbook();
  const add = (to: edits.Items): edits.Items => edits.addStep(to, null, edits.createKeys(to)(), 'Call the vendor');
  const key = edits.createKeys(items)();
  const answers = [
    { id: 'purge', label: 'Start afresh', goto: null },
    { label: 'Give up', goto: key },
  ];
  const jumping = edits.changeStep(add(items), 'step:choose', { answers });
  expect(save(jumping).errors).toEqual([]);
  expect(save(add(edits.removeItem(jumping, key))).errors).toEqual(['step:choose']);
});

it('warns of a step whose answer was removed', () => {
  const { items, save } = openRunbook();
  const answers = ['Purge', 'Keep'].map((label) => ({ label, goto: null }));
  expect(save(edits.changeStep(items, 'step:choose', { answers })).problems).toMatchObject([
    { key: 'step:choose', severity: 'warning' },
  ]);
});
