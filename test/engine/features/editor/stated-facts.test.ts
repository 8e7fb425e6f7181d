import { describe, expect, it } from 'vitest';
import type { Item } from '../../../../electron/contract/editor/draft.ts';
import { changeKind, isStep, makeSectionSteps } from '../../../../electron/contract/editor/edits.ts';
import { toPassage } from '../../../../electron/contract/editor/passages.ts';
import { proposeStep } from '../../../../electron/contract/editor/propose-step.ts';
import {
  findDefaultRestoring,
  listRunbooks,
  makeRunbooks,
  objectivesOf,
} from '../../../../electron/contract/editor/runbook-parts.ts';
import { importDocument } from '../../../../electron/engine/runbooks/authoring/import/import-document.ts';

const stepOf = (text: string) => proposeStep('one', [toPassage(text)]);
const draftOf = async (text: string) => (await importDocument({ text })).draft;
const keyOf = (items: readonly Item[], title: string): string =>
  items.find((item) => item.type === 'heading' && item.text.startsWith(title))?.key ?? '';

describe('what a passage states', () => {
  it.each([
    ['The Duty Manager calls the landlord.', 'Duty Manager'],
    ['If the office is closed, the CTO declares a disaster.', 'CTO'],
    ['The **Recovery Coordinator** (RC) then opens a log.', 'Recovery Coordinator'],
    ['Team members will meet at the second site.', 'Team members'],
    ['Our network team must reroute the lines, and tell the IC.', 'Network team'],
    ['The first responder is to call the CTO.', 'First responder'],
    ['Order a server. Owner: Facilities', 'Facilities'],
    ['Notify team leads of the outage.', ''],
    ['Call the team leads.', ''],
    ['The Database must be stopped.', ''],
    ['The team must be told.', ''],
    ['The API returns 200.', ''],
  ])('has an owner: %s', (text, owner) => {
    expect(stepOf(text).owner).toBe(owner);
  });

  it.each([
    ['Create the queue. This takes about twenty minutes.', '20m'],
    ['Copy the files. Estimated time: 1-2 hours', '2h'],
    ['Build a new room. This takes two weeks.', '336h'],
    ['Take a snapshot every 5 minutes.', null],
    ['Order disks. That takes twenty-four hours.', null],
  ])('has a planned time: %s', (text, planned) => {
    expect(stepOf(text).planned).toBe(planned);
  });
});

it.each([
  ['Actor', 'Kim'],
  ['Performed by', 'Kim'],
  ['Responsible party', 'Kim'],
  ['Factor', ''],
  ['Performance', ''],
  ['Implementation', ''],
  ['Lead time', ''],
])('reads the owner from the column %s: %j', async (column, owner) => {
  const { items } = await draftOf(
    `## Recovery\n\n| Action | ${column} |\n|---|---|\n| Restart the database | Kim |\n| Check the site | Kim |`,
  );
  expect(items.filter(isStep).map((step) => step.owner)).toEqual([owner, owner]);
});

it('proposes the audience of a notification from its title', () => {
  const [step] = changeKind([stepOf('Notify the landlord about the damage.')], 'one', 'notification');
  expect(step).toMatchObject({ audience: 'landlord' });
});

describe('a page of commands', () => {
  const PAGE = [
    '## Recovery objective',
    'An outage of over two hours is too long. Our objective is to stay below that.',
    '## Queue',
    'Login',
    '```\nqctl login -u USERNAME\n```',
    'The queue usually heals itself. If it stays red, drain and refill all its workers:',
    '```\nqctl drain workers\n```',
  ].join('\n\n');

  it('has titles that say what each command does, and treats the commands of one program alike', async () => {
    const { items, facts } = await draftOf(PAGE);
    expect(facts.rto).toBe('2h');
    expect(items.filter(isStep)).toMatchObject([
      { title: 'Login', kind: 'command', command: 'qctl login -u <USERNAME>' },
      { title: 'If it stays red, drain and refill all its workers', kind: 'command' },
    ]);
  });
});

describe('a policy', () => {
  const POLICY = [
    'This plan has these objectives:',
    '1. Protect the staff.\n2. Limit the loss.',
    'The goal is to restore all services within 12 hours.',
    '## Recovery',
    '1. Rent a rack - Facilities\n2. Cable it - Network Team\n3. Update DNS. - Network Team',
    '## Data',
    '| Step | Action | Expected RTO |\n|---|---|---|\n| 1 | Load the tapes | 1-2 hours |\n| | **Total** | 2 hours |',
    'On the VPS:',
    '```sh\nmillctl load /tapes/full-20260302.tar\n```',
  ].join('\n\n');

  it('has only its instructions as steps, with their owners and times, and no example date', async () => {
    const { items, facts } = await draftOf(POLICY);
    expect(facts.rto).toBe('12h');
    expect(items.filter(isStep)).toMatchObject([
      { title: 'Rent a rack', owner: 'Facilities' },
      { title: 'Cable it', owner: 'Network Team' },
      { title: 'Update DNS', owner: 'Network Team' },
      { title: 'Load the tapes', planned: '2h' },
      { kind: 'manual', command: 'millctl load /tapes/full-<date such as 20260302>.tar' },
    ]);
  });
});

describe('the sections of a plan', () => {
  const PLAN = [
    '# Mail plan',
    'The RTO is 8 hours, and the RPO is 1 day.',
    '## Procedures',
    '### Relay down (RTO: 20 minutes)',
    '| Step | Action |\n|---|---|\n| 1 | Restart it: `systemctl restart postfix` |\n| 2 | Send a test message |',
    '### Notes',
    'Tell these people:',
    '- the office\n- the help desk',
    'Keep a log.',
    '### Store lost',
    '1. Order disks.',
    'Total RTO: 3 days',
    '## Post-recovery',
    '- ☐ Write the review',
    '- ☐ Return the loaned disks',
  ].join('\n\n');

  it('become runbooks in one edit, each with its own objectives', async () => {
    const { items, facts } = await draftOf(PLAN);
    const parts = listRunbooks(makeRunbooks(items, keyOf(items, 'Store')));
    expect(parts.map(({ heading }) => objectivesOf(heading, facts))).toEqual([
      { rto: '20m', rpo: '24h' },
      { rto: '72h', rpo: '24h' },
    ]);
  });

  it('end their recovery time before the checklist that follows', async () => {
    const { items } = await draftOf(PLAN);
    const restoring = (all: readonly Item[]) => listRunbooks(all).map((part) => findDefaultRestoring(part)?.title);
    expect(items.findLast(isStep)?.title).toBe('Return the loaned disks');
    expect(restoring(items)).toEqual(['Order disks']);
    expect(restoring(makeRunbooks(items, keyOf(items, 'Store')))).toEqual(['Send a test message', 'Order disks']);
  });

  it('keep a list with the sentence that introduces it', async () => {
    const { items } = await draftOf(PLAN);
    const steps = makeSectionSteps(items, keyOf(items, 'Notes')).filter(isStep);
    expect(steps.slice(2, 4).map(({ title, passages }) => [title, passages.length])).toEqual([
      ['Tell these people', 3],
      ['Keep a log', 1],
    ]);
  });

  it('have the command at the end of a table cell', async () => {
    const [first] = (await draftOf(PLAN)).items.filter(isStep);
    expect(first).toMatchObject({ kind: 'command', command: 'systemctl restart postfix' });
  });
});
