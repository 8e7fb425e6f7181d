import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { Draft, Item } from '../../../../electron/contract/editor/draft.ts';
import { addStep, changeStep, isStep, moveStep, removeItem } from '../../../../electron/contract/editor/edits.ts';
import { toPassage } from '../../../../electron/contract/editor/passages.ts';
import { newDraft, openSaved, planIn, saveIn, stepOf, temporaryFolder } from '../../../support/drafts.ts';
import { parseRunbook } from '../../../../electron/engine/runbooks/format/parse.ts';

const parse = (path: string) => parseRunbook(readFileSync(path), path).runbook;
const blocksOf = (path: string) =>
  Object.fromEntries(parse(path)?.steps.map((one) => [one.id, one.written ?? one.block]) ?? []);
const edit = (draft: Draft, change: (items: Item[]) => readonly Item[]): Draft => ({
  ...draft,
  items: [...change(draft.items)],
});

const STEPS = [
  stepOf('Declare', { owner: 'Duty manager', planned: '10m' }),
  stepOf('Agree', { kind: 'approval', owner: 'Head of IT' }),
  stepOf('Choose', {
    kind: 'decision',
    answers: [
      { label: 'Restore', goto: null },
      { label: 'Wait', goto: 'Tell' },
    ],
  }),
  stepOf('Look', { kind: 'command', command: 'kubectl get pods -n shop' }),
  stepOf('List', {
    kind: 'command',
    command: 'dbctl list',
    host: 'root@db1.example.com:2222',
    rehearsal: 'dbctl list --staging',
  }),
  stepOf('Restore', {
    kind: 'command',
    command: 'dbctl restore <id>',
    rehearsal: 'dbctl try <id>',
    isIrreversible: true,
  }),
  stepOf('Sign in', { kind: 'health-check', restoresService: true }),
  stepOf('Tell', { kind: 'notification', audience: 'The customers' }),
];

it('writes each kind of step, and reads the same forms back', () => {
  const { path, errors, readOnlyCommands } = saveIn(temporaryFolder(), newDraft(STEPS));
  expect(errors).toEqual([]);
  expect(readOnlyCommands).toEqual(['Look']);
  const blocks = blocksOf(path);
  expect(blocks).toMatchObject({
    declare: { kind: 'manual', role: 'Duty manager', budget: '10m' },
    agree: { kind: 'approve', by: ['head-of-it'] },
    choose: { options: { wait: { goto: 'tell' } } },
    look: { modes: { rehearsal: 'simulate' } },
    list: {
      on: 'db1',
      confirm_first: true,
      modes: { rehearsal: { run: ['dbctl', 'list', '--staging'], on: 'laptop' } },
    },
    restore: { run: ['dbctl', 'restore', '{{id}}'], point_of_no_return: true },
    'sign-in': { is_health_check: true, restores_service: true },
    tell: { kind: 'notify', audience: 'the-customers' },
  });
  expect(blocks['look']).not.toHaveProperty('confirm_first');
  expect(parse(path)?.system?.definition.places).toEqual({ db1: { ssh: 'root@db1.example.com', port: 2222 } });
  const formOf = ({ title, kind, owner, command, rehearsal, audience, isIrreversible }: (typeof STEPS)[number]) =>
    [title, kind, owner, command, rehearsal, audience, isIrreversible] as const;
  expect(openSaved(path).items.filter(isStep).map(formOf)).toEqual(STEPS.map(formOf));
});

it('gives each runbook of a document the steps outside their sections', () => {
  const heading = (text: string): Item => ({ type: 'heading', key: text, depth: 2, text, line: null, isRunbook: true });
  const items = [stepOf('Declare'), heading('Fire'), stepOf('Leave'), heading('Flood'), stepOf('Pump')];
  const { plan, errors } = saveIn(temporaryFolder(), newDraft(items));
  expect(errors).toEqual([]);
  expect(plan.runbooks.map(({ path }) => Object.keys(blocksOf(path)))).toEqual([
    ['declare', 'leave'],
    ['declare', 'pump'],
  ]);
});

it('stores no suspected secret in clear, unless it was declared harmless', () => {
  const note: Item = { type: 'text', key: 'note', passage: toPassage('We still use Tr0ub4dor-x9 everywhere.') };
  const items = [
    stepOf('Dump', { kind: 'command', command: 'PGPASSWORD=Tr0ub4dor-x9 pg_dump shop' }),
    stepOf('Load', { kind: 'command', command: 'mysql -pTr0ub4dor-x9 shop' }),
    note,
  ];
  const { path, text, secrets, errors } = saveIn(temporaryFolder(), newDraft(items));
  expect(errors).toEqual([]);
  expect(secrets).toMatchObject([{ value: 'Tr0ub4dor-x9', key: 'Dump', before: 'PGPASSWORD=' }]);
  expect(text).not.toContain('Tr0ub4dor');
  expect(blocksOf(path)).toMatchObject({
    dump: { env: { PGPASSWORD: { secret: 'pgpassword' } } },
    load: { kind: 'manual' },
  });
  expect(text).toContain('mysql -pREMOVED_SECRET shop');
  expect(saveIn(temporaryFolder(), newDraft(items, { harmless: ['Tr0ub4dor-x9'] })).text).toContain('use Tr0ub4dor-x9');
});

const WRITTEN = `---
blackstart: 1
id: wiki
title: Wiki # for the board
system: wiki
owner: platform
reviewed: 2026-10-01
severity: high
scenario: It is lost.
---

## Restore

### Fetch \`both\` parts

\`\`\`yaml step
id: fetch
kind: manual
confirm: Both are here. # ask twice
\`\`\`

### Load the pages

\`\`\`yaml step
id: pages
kind: wait
for: 1s
needs: [fetch]
\`\`\`

### Load the files

\`\`\`yaml step
id: files
kind: manual
confirm: Loaded.
needs: [fetch]
\`\`\`

\`\`\`yaml findings
- { id: slow, title: The NAS is slow }
\`\`\`
`;

function openWritten(text = WRITTEN) {
  const folder = temporaryFolder();
  writeFileSync(join(folder, 'wiki.runbook.md'), text);
  return { folder, draft: openSaved(join(folder, 'wiki.runbook.md')) };
}

it('changes only what the user has changed in a written runbook', () => {
  const { folder, draft } = openWritten();
  expect(planIn(folder, draft).runbooks[0]?.text).toBe(WRITTEN);
  const { text } = saveIn(
    folder,
    edit(draft, (items) => changeStep(items, 'step:fetch', { owner: 'Kim' })),
  );
  expect(text).toBe(WRITTEN.replace('# ask twice\n', '# ask twice\nrole: Kim\n'));
});

it.each([
  [
    'added',
    (items: Item[]) => addStep(items, 'step:pages', 'new', 'Wait'),
    { pages: ['fetch'], wait: ['fetch'], files: ['wait'] },
  ],
  ['added last', (items: Item[]) => addStep(items, null, 'new', 'Wait'), { wait: ['pages', 'files'] }],
  ['removed', (items: Item[]) => removeItem(items, 'step:fetch'), { pages: [], files: [] }],
  [
    'moved',
    (items: Item[]) => moveStep(items, 'step:fetch', 'down'),
    { pages: [], fetch: ['pages'], files: ['fetch'] },
  ],
])('runs the steps in their new order if one is %s among parallel ones', (_, change, needs) => {
  const { folder, draft } = openWritten();
  const { path, errors } = saveIn(folder, edit(draft, change));
  expect(errors).toEqual([]);
  expect(Object.fromEntries(parse(path)?.steps.map((step) => [step.id, step.needs]) ?? [])).toMatchObject(needs);
});

it('opens a runbook with an error, keeps it, and points at its step', () => {
  const broken = WRITTEN.replace('for: 1s', 'for: [1s');
  const { folder, draft } = openWritten(broken);
  const { text, problems } = saveIn(folder, draft);
  expect(text).toBe(broken);
  expect(problems).toMatchObject([{ severity: 'error', key: draft.items.filter(isStep)[1]?.key }]);
});

it('refuses to save over a change that the user has not seen', () => {
  const { folder, draft } = openWritten();
  writeFileSync(join(folder, 'wiki.runbook.md'), `${WRITTEN}\nA colleague was here.\n`);
  expect(() => planIn(folder, draft)).toThrow('has changed since you opened it');
});
