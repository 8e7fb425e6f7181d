/** The proposal of an import: what it guesses, what a correction changes, and that it loses nothing. */
import { buffer } from 'node:stream/consumers';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, describe, expect, it } from 'vitest';
import { ZipFile } from 'yazl';
import { type ImportChoices, ROLES_OF } from '../../../../electron/contract/plan-import.ts';
import { listUnsafeRehearsals } from '../../../../electron/engine/runbooks/format/drafts/unsafe-rehearsals.ts';
import { commandFolder } from '../../../support/command-folder.ts';
import { importPlan, sh } from '../../../support/import-plan.ts';

const here = commandFolder();
afterAll(() => here.remove());

const PLAN = `Mill recovery plan

Objectives

Tier RTO RPO Covers
Orders 90 min 10 min the database
Site 8 h 1 h a whole region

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

describe('a plan in plain text', () => {
  it('has its objectives, prerequisites, approval, contacts, times and scenarios', async () => {
    const { facts, contacts, parsed, runbook } = await importPlan({ text: PLAN });
    expect([facts, contacts]).toMatchObject([
      { title: 'Mill recovery plan', rto: '90m', rpo: '10m', drill_every: '6mo' },
      1,
    ]);
    expect(parsed.map((one) => one?.front.targets?.rto)).toEqual(['90m', '8h']);
    expect(parsed.map((one) => one?.steps.map(({ block }) => block.kind))).toEqual([
      ['approve', 'run', 'manual', 'run'],
      ['manual', 'manual'],
    ]);
    expect(runbook?.steps.slice(0, 2)).toMatchObject([
      { block: { by: ['head-of-operations'] } },
      { block: { budget: '10m' } },
    ]);
    expect(runbook?.checks.map(({ block }) => block.kind)).toEqual(['backup', 'attest']);
    expect(runbook?.injects).toHaveLength(3);
  });

  it('is one runbook once its scenarios are called stages', async () => {
    const headings = (await importPlan({ text: PLAN })).rows.filter(({ role }) => role === 'scenario');
    const { runbooks } = await importPlan(
      { text: PLAN },
      { roles: Object.fromEntries(headings.map(({ id }) => [id, 'stage'])) },
    );
    expect(runbooks).toMatchObject([{ steps: 6 }]);
  });
});

describe('a rehearsal', () => {
  const values = [{ production: 'production', sandbox: 'practice' }];
  const rehearsed = async (code: string, chosen = values) => {
    const { blocks, runbook } = await importPlan({ text: sh(code) }, { values: chosen });
    expect(runbook && listUnsafeRehearsals(runbook)).toEqual([]);
    return blocks.filter(({ kind }) => kind === 'run').map(({ modes }) => modes === undefined);
  };

  it.each([
    ['millctl --account mill-production retire', [true]],
    ['ENV=production\nmillctl --account $ENV retire', [true]],
    [`millctl --account 'mill-production' list | tee /dev/null > /dev/null`, [false]],
    ['millctl retire', [false]],
    ['millctl --account production --db prod retire', [false]],
    ['./retire-production.sh production', [false]],
    ['ID=$(millctl list)\nmillctl --account production retire "$ID"', [false, false]],
    ['DAY=$(date +%F)\nmillctl --account production restore "$DAY"', [true, true]],
  ])('of %j runs %j', async (code, expected) => expect(await rehearsed(code)).toEqual(expected));

  it('runs nothing without a sandbox value', async () =>
    expect(await rehearsed('millctl --account production list\nls', [])).toEqual([false, false]));

  it('passes a value to a script as a variable', async () => {
    const { blocks } = await importPlan(
      { text: sh(`millctl 'a-production' "b-production" c-production > /dev/null`) },
      { values },
    );
    const script = `millctl 'a-'"\${VALUE_PRODUCTION}"'' "b-\${VALUE_PRODUCTION}" c-"\${VALUE_PRODUCTION}" > /dev/null`;
    expect(blocks).toMatchObject([{ run: ['bash', '-c', script], env: { VALUE_PRODUCTION: '{{production}}' } }]);
  });
});

it('leaves a command that prints a secret to a person, unless the user insists', async () => {
  const text = sh('aws secretsmanager get-secret-value --secret-id key');
  expect((await importPlan({ text })).blocks).toMatchObject([{ kind: 'manual' }]);
  expect((await importPlan({ text }, { roles: { 0: 'command' } })).blocks).toMatchObject([{ kind: 'run' }]);
});

it('restores the line breaks of Markdown that has lost them', async () => {
  const text =
    '# Mill ## Goals **RTO**: < 2 hours ## Restore ```bash # Stop it kubectl scale deploy mill --replicas=0 # Load it psql -f /all.sql mill ``` ## Finish 1. Call Kim 2. Open the shop';
  const { facts, runbook } = await importPlan({ text });
  expect([facts.rto, runbook?.steps.map(({ title }) => title)]).toEqual([
    '2h',
    ['Stop it', 'Load it', 'Call Kim', 'Open the shop'],
  ]);
});

describe('a Word file', () => {
  const paragraph = (text: string, style = '', run = ''): string =>
    `<w:p><w:pPr>${style && `<w:pStyle w:val="${style}"/>`}</w:pPr><w:r><w:rPr>${run}</w:rPr><w:t>${text}</w:t></w:r></w:p>`;
  async function writeZip(name: string, parts: Record<string, string>): Promise<{ path: string }> {
    const zip = new ZipFile();
    for (const [part, text] of Object.entries(parts)) zip.addBuffer(Buffer.from(text), part);
    zip.end();
    writeFileSync(join(here.folder, name), await buffer(zip.outputStream));
    return { path: join(here.folder, name) };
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
    const { format, facts, blocks } = await importPlan(await writeWord('plan.txt', body.join('')));
    expect([format, facts.title, facts.rpo]).toEqual(['Word file', 'Mill', '5m']);
    expect(blocks).toMatchObject([{ run: ['systemctl', 'start', 'mill'], cwd: '/srv' }]);
  });

  it.each([
    ['is too large', () => writeWord('bomb.docx', ' '.repeat(40_000_000))],
    ['is corrupt', () => writeWord('broken.docx', '<w:p')],
    ['is corrupt', () => ({ path: here.write('cut.docx', 'PK\u0003\u0004 and no more') })],
    ['not a Word file', () => writeZip('sheet.docx', { 'xl/workbook.xml': '' })],
    ['is a PDF', () => ({ path: here.write('plan.docx', '%PDF-1.7') })],
  ])('is refused if it %s', async (message, write) => expect(importPlan(await write())).rejects.toThrow(message));
});

it('loses no line, whatever the document and the choices', { timeout: 120_000 }, () => {
  const shapes = [
    '# §',
    '## §',
    '### Scenario 1: § lost',
    '## What you need §',
    '## Overview §',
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
    fc.property(parts, fc.array(fc.option(fc.nat(5)), { maxLength: 20 }), async (lines, picks) => {
      const words: string[] = [];
      const text = `${lines.flat().join('')}\n\n1. Call Kim.\n`.replaceAll(
        '§',
        () => `w${words.push(`w${words.length + 1}x`)}x`,
      );
      const chosen = (await importPlan({ text })).rows.flatMap(({ id, kind }) => {
        const role = ROLES_OF[kind][picks[id] ?? -1];
        return role === undefined ? [] : [[id, role]];
      });
      const { drafts } = await importPlan({ text }, { roles: Object.fromEntries(chosen) });
      const written = drafts.map((draft) => draft.text).join('');
      expect(words.filter((word) => !written.includes(word))).toEqual([]);
    }),
    { numRuns: 200 },
  );
});

describe('a plan as teams write it', () => {
  const section = (title: string): string => `## ${title}\n${sh('millctl run')}`;
  const titlesOf = async (text: string, roles = {}) =>
    (await importPlan({ text: `# Mill\n${text}` }, { roles })).runbooks.map(({ title }) => title);

  it('has a runbook for each alternative, and none for its other sections', async () => {
    const alternatives = ['Restore the mill from a dump', 'Restore the mill from a disk', 'Export a ledger'];
    expect(await titlesOf(alternatives.map(section).join(''))).toEqual(alternatives);
    expect(await titlesOf(['Restore the database', 'Restore the files'].map(section).join(''))).toEqual(['Mill']);
    const grouped = `## Scenarios\n#${section('Fire')}#${section('Flood')}${section('Taking a backup')}`;
    expect(await titlesOf(grouped)).toEqual(['Fire', 'Flood']);
  });

  it('makes scenarios of the other sections once the user has chosen one', async () => {
    expect(await titlesOf(['Tape', 'Disk'].map(section).join(''), { 1: 'scenario' })).toEqual(['Tape', 'Disk']);
  });

  it('has commands as items of a list, which a condition above them makes manual', async () => {
    const text = '# Mill\n\nTake the latest dump.\n\n- `millctl stop`\n- Only for an upgrade:\n  - `millctl migrate`\n';
    const { rows, runbook } = await importPlan({ text });
    expect(rows.map(({ role }) => role)).toEqual(['stage', 'manual', 'command', 'text', 'manual']);
    expect(runbook?.steps.map(({ title }) => title)).toEqual([
      'Take the latest dump',
      'millctl stop',
      'Only for an upgrade',
    ]);
    expect(runbook?.steps.at(-1)?.prose).toContain('millctl migrate');
  });

  it('has placeholders without brackets, and output with tabs', async () => {
    const code = 'millctl list\nname\tsize\nsnap_1\t2G\nmillctl restore --from NAME_OF_SNAPSHOT snap_00...';
    const { rows, blocks } = await importPlan({ text: `# Mill\n${sh(code)}` });
    expect(rows.map(({ role }) => role)).toEqual(['stage', 'command', 'output', 'command']);
    expect(blocks.at(-1)).toMatchObject({
      run: ['millctl', 'restore', '--from', '{{name_of_snapshot}}', '{{snap_00}}'],
    });
    expect(blocks.filter(({ restores_service: isProof }) => isProof)).toEqual([]);
  });

  it('rehearses a change only if each of its paths and targets has been decided', async () => {
    const text = `# Mill\n${sh('millctl --profile mill fetch /srv/mill/data')}`;
    const rehearsed = async (...values: ImportChoices['values']) =>
      (await importPlan({ text }, { values })).runbooks[0]?.rehearsed;
    const folder = { production: '/srv/mill/data', sandbox: '/srv/practice' };
    expect(await rehearsed(folder)).toBe(0);
    expect(await rehearsed({ production: 'mill', sandbox: 'practice' })).toBe(1);
    expect(await rehearsed(folder, { production: 'mill', sandbox: 'mill' })).toBe(1);
  });

  it.each([
    ['pg_restore --clean -d postgresql://db7/mill /backups/mill.dump', 'db7'],
    ['PGHOST=db7 pg_restore --clean -d mill /backups/mill.dump', 'db7'],
    ['rsync --delete /backups/mill.dump web2:/srv', 'web2'],
    ['aws s3 cp /backups/mill.dump s3://grain', 'grain'],
  ])('rehearses %s only with a sandbox value for its server', async (line, server) => {
    const text = `# Mill\n${sh(line)}`;
    const dump = { production: '/backups/mill.dump', sandbox: '/samples/mill.dump' };
    const modesWith = async (...values: ImportChoices['values']) => {
      const { runbook } = await importPlan({ text }, { values });
      const commands = runbook?.steps.filter(({ block }) => block.kind === 'run');
      return commands?.map(({ rehearsed, block }) => (rehearsed ?? block).modes?.rehearsal);
    };
    expect(await modesWith(dump)).toEqual(['simulate']);
    expect(await modesWith(dump, { production: server, sandbox: 'spare' })).toEqual([undefined]);
    expect(await modesWith(dump, { production: server, sandbox: server })).toEqual(['run']);
  });
});
