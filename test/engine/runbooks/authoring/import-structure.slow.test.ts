/** The steps and facts that an import proposes from a document's structure, and that it loses no text. */
import { buffer } from 'node:stream/consumers';
import * as fc from 'fast-check';
import { afterAll, describe, expect, it } from 'vitest';
import { ZipFile } from 'yazl';
import { documentFolder, importPlan, sh } from '../../../support/import-plan.ts';

const here = documentFolder();
afterAll(() => here.remove());

const PLAN = `Mill recovery plan

Objectives

RTO: 90 min
RPO: 10 min

We hold a drill twice a year.

What you need

  • Last night's dump in s3://mill-backups/db
  • The hardware token

Contacts

Kim Lee: +44 1632 960201

Scenario 1: Database lost

The head of operations must agree first.

Find the snapshot (10 min):

$ millctl --account mill-production snapshots
NAME        STATE
snap-0412   done

$ millctl --account mill-production restore <the snapshot from above>

Scenario 2: Region lost

  1. Call the provider.
  2. Switch the name servers.
`;

const titlesOf = async (text: string): Promise<string[]> => (await importPlan({ text })).titles;

it('reads the facts and steps of a plan in plain text', async () => {
  const { facts, contacts, steps } = await importPlan({ text: PLAN });
  expect(facts).toMatchObject({ title: 'Mill recovery plan', rto: '90m', rpo: '10m', every: '6mo' });
  expect(contacts).toEqual([{ name: 'Kim Lee', phone: '+44 1632 960201' }]);
  expect(steps).toMatchObject([
    { title: 'Find the snapshot (10 min)', kind: 'command', planned: '10m' },
    { command: 'millctl --account mill-production restore <the snapshot from above>' },
    { title: 'Call the provider' },
    { title: 'Switch the name servers' },
  ]);
});

it.each([
  [
    '## Recovery objective\n\nOutages below 30 minutes do not count. Our goal is to be back in three hours.',
    { rto: '3h' },
  ],
  ['RTO: 2,5 hours\n\nRPO: 15\u00a0minutes', { rto: '150m', rpo: '15m' }],
  ['RTO: 3/4 hour\n\nRPO: 2,880 minutes', { rto: null, rpo: null }],
  ['The goal is to restore the mill within 2.5 hours.', { rto: '150m' }],
  ['\u001B[1mRTO:\u001B[0m \u001B[32m3 hours\u001B[0m', { rto: '3h' }],
  ['| System | RTO | RPO |\n|-|-|-|\n| Mill | 2 h | 5 min |', { rto: '2h', rpo: '5m' }],
  ['## Restore test\n\nRun quarterly.', { every: '3mo' }],
  ['## Backups\n\nWe copy them monthly. The measured RTO was 9 hours.', { rto: null, rpo: null, every: null }],
])('proposes only the facts that %j states', async (text, facts) => {
  expect((await importPlan({ text })).facts).toMatchObject(facts);
});

it.each([
  ['Mill\n\n1. Stop it\n\n   $ systemctl stop mill\n\n2. Tell the farmers', ['Stop it', 'Tell the farmers']],
  ['## Go\n- [ ] Gates shut\n- [x] Power off\n  - also the pump', ['Gates shut', 'Power off']],
  ['## Go\nThe miller will:\n- Shut the gates\n- Migrate the ledger', ['Shut the gates', 'Migrate the ledger']],
  ['## Go\nThe miller must notify these people:\n- Kim\n- Lee', ['The miller must notify these people']],
  ['## Go\n- Shut the gates\n- `millctl stop`', ['Shut the gates', 'millctl stop']],
  ['## Step 1: Shut\nAll gates.\n## Step 2: Wait\nAn hour.', ['Step 1: Shut', 'Step 2: Wait']],
  ['## Procedure\n### 1. Shut\nAll gates.\n### 2. Wait\nAn hour.', ['Shut', 'Wait']],
  ['Load it:\n```\n/opt/load.sh all\n```', ['Load it']],
  ['## Go\n- Shut it\n- Wait', ['Shut it', 'Wait']],
  ['## Parts\n- Gates\n- Pumps\n\nRestore the ledger.\n\n- Wheels', []],
  ['## 1. The mill\nIt is old.\n## 2. The river\nIt is wide.', []],
  ['1. [Gates](#gates)\n2. Pumps\n## Gates\n## Pumps', []],
  ['## Revision history\n1. Added the pumps', []],
  ['| Role | Description |\n|-|-|\n| Miller | Runs the mill |', []],
  ['| Risk | Action |\n|-|-|\n| Flood | Raise the dam |', []],
])('proposes the steps of %j', async (text, titles) => expect(await titlesOf(text)).toEqual(titles));

it('lists each passage that stayed text', async () => {
  const { notes } = await importPlan({ text: '## Go\n\nKim calls the bank.\n\n- Gates\n- Pumps\n\n1. Wait.' });
  expect(notes).toMatchObject([3, 5, 6].map((line) => ({ kind: 'text', line })));
});

it('takes the time of a step from a timeline, and not from a deadline', async () => {
  const { steps } = await importPlan({ text: '1. Look (0-15 min)\n2. Shut (15-20 min)\n3. Report (within 48 hours)' });
  expect(steps.map(({ planned }) => planned)).toEqual(['15m', '5m', null]);
});

it('has a command at the end of an item, which a condition makes manual', async () => {
  const { steps } = await importPlan({
    text: '1. Stop it: `systemctl stop mill`\n2. Only for an upgrade:\n   - `millctl migrate`',
  });
  expect(steps).toMatchObject([
    { kind: 'command', title: 'Stop it', command: 'systemctl stop mill' },
    { kind: 'manual', title: 'Only for an upgrade', command: 'millctl migrate' },
  ]);
});

it('restores the line breaks of Markdown that has lost them', async () => {
  const text =
    '# Mill ## Goals **RTO**: < 2 hours ## Restore ```bash # Stop it kubectl scale deploy mill --replicas=0 # Load it psql -f /all.sql mill ``` ## Finish 1. Call Kim 2. Open the shop';
  const { facts, titles, commands } = await importPlan({ text });
  expect([facts.rto, titles]).toEqual(['2h', ['Stop it', 'Call Kim', 'Open the shop']]);
  expect(commands).toEqual(['kubectl scale deploy mill --replicas=0\npsql -f /all.sql mill']);
});

describe('a Word file', () => {
  const paragraph = (text: string, style = '', run = ''): string =>
    `<w:p><w:pPr>${style && `<w:pStyle w:val="${style}"/>`}</w:pPr><w:r><w:rPr>${run}</w:rPr><w:t>${text}</w:t></w:r></w:p>`;
  async function writeZip(name: string, parts: Record<string, string>): Promise<{ path: string }> {
    const zip = new ZipFile();
    for (const [part, text] of Object.entries(parts)) zip.addBuffer(Buffer.from(text), part);
    zip.end();
    return { path: here.write(name, await buffer(zip.outputStream)) };
  }
  const writeWord = (name: string, body: string) =>
    writeZip(name, {
      'word/document.xml': `<w:document xmlns:w="http://schemas.openxmlformats.org/wordprocessingml/2006/main"><w:body>${body}</w:body></w:document>`,
    });

  it('is read whatever its name, with its code in a monospace font', async () => {
    const code = (text: string): string => paragraph(text, '', '<w:rFonts w:ascii="Courier New"/>');
    const body = [
      paragraph('Mill', 'Heading1'),
      paragraph('RPO: 5 minutes'),
      code('cd /srv'),
      code('systemctl start mill'),
    ];
    const { format, facts, commands } = await importPlan(await writeWord('plan.txt', body.join('')));
    expect([format, facts.title, facts.rpo]).toEqual(['Word file', 'Mill', '5m']);
    expect(commands).toEqual(['cd /srv\nsystemctl start mill']);
  });

  it('has a step for each row of a table of actions', async () => {
    const row = (...cells: string[]): string => `<w:tr>${cells.map((cell) => `<w:tc>${cell}</w:tc>`).join('')}</w:tr>`;
    const plain = (...cells: string[]): string => row(...cells.map((cell) => paragraph(cell)));
    const rows = [
      plain('Step', 'Action', 'Owner', 'Time', 'Command'),
      row(
        paragraph('1'),
        paragraph('Shut the gates.') + paragraph('Both of them.'),
        paragraph('Miller'),
        paragraph('5 min'),
        paragraph('none'),
      ),
      row(
        ...['2', 'Start it', 'Kim', '1 h'].map((cell) => paragraph(cell)),
        paragraph('systemctl start mill', '', '<w:rFonts w:ascii="Consolas"/>'),
      ),
    ];
    const { steps } = await importPlan(await writeWord('table.docx', `<w:tbl>${rows.join('')}</w:tbl>`));
    expect(steps).toMatchObject([
      { kind: 'manual', title: 'Shut the gates', owner: 'Miller', planned: '5m' },
      { kind: 'command', title: 'Start it', owner: 'Kim', planned: '1h', command: 'systemctl start mill' },
    ]);
  });

  it.each([
    ['is too large', () => writeWord('bomb.docx', ' '.repeat(40_000_000))],
    ['is corrupt', () => writeWord('broken.docx', '<w:p')],
    ['is corrupt', () => ({ path: here.write('cut.docx', 'PK\u0003\u0004 and no more') })],
    ['not a Word file', () => writeZip('sheet.docx', { 'xl/workbook.xml': '' })],
    ['is a PDF', () => ({ path: here.write('plan.docx', '%PDF-1.7') })],
  ])('is refused if it %s', async (message, write) => expect(importPlan(await write())).rejects.toThrow(message));
});

it('loses no line, whatever the document', { timeout: 120_000 }, () => {
  const shapes = [
    '# §',
    '## §',
    '### Scenario 1: § lost',
    '## What you need §',
    '## Overview §',
    '## Step 1 §',
    '   - §',
    'They must call § people:',
    '| Action | § |\n|-|-|\n| Shut § | § |',
    '§',
    'Restore the §.',
    'If § fails:',
    '- §',
    '1. Stop § (5 min)',
    '  • § {{x}}',
    '> §',
    '| § | a |\n|-|-|\n| b | § |',
    'Log in to the § server.',
    '**§**',
    '<b>§</b>',
    ...[
      'millctl § <a name>',
      '$ ls §\nNAME  §',
      'cd /§',
      'export A=§',
      '# 1. §',
      'echo "== § =="',
      'ssh §',
      'echo "§',
      'cat <<E\n§\nE',
    ].flatMap((code) => [code, sh(code)]),
    '```yaml step\n§: 1\n```',
  ];
  const parts = fc.array(fc.tuple(fc.constantFrom(...shapes), fc.constantFrom('\n', '\n\n')), {
    minLength: 1,
    maxLength: 14,
  });
  return fc.assert(
    fc.asyncProperty(parts, async (lines) => {
      const words: string[] = [];
      const text = `${lines.flat().join('')}\n\n1. Call Kim.\n`.replaceAll(
        '§',
        () => `w${words.push(`w${words.length + 1}x`)}x`,
      );
      const { saved } = await importPlan({ text });
      expect(words.filter((word) => !saved.includes(word))).toEqual([]);
    }),
    { numRuns: 200 },
  );
});
