/** Tests the outputs of a tabletop exercise: the report, the result in every view, and the action items. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { ActionItem } from '../../electron/contract/after-action.ts';
import { ExerciseEntry } from '../../electron/contract/exercises.ts';
import { Report } from '../../electron/contract/report.ts';
import { AnnualSummary } from '../../electron/contract/annual-summary.ts';
import { ROOT } from '../../scripts/places.mjs';
import { commandFolder, wikiRunbook, wikiStep, type CommandFolder } from '../support/command-folder.ts';

const inject = (id: string, at: string): string =>
  `\n\`\`\`yaml inject\n{ id: ${id}, at: '${at}', title: The ${id} arrives, expect: { action: Answer the ${id}, score: 10 } }\n\`\`\`\n`;
const BOOK = wikiRunbook(
  `## Work\n${wikiStep('restore', 'kind: manual\nconfirm: It is back.\nrestores_service: true')}${inject('reporter', 'H+0:45')}${inject('ransom', 'H+0:15')}`,
  'drills: [{ kind: tabletop, title: Yearly table, every: 1y }]\n',
);
const PEOPLE = ['Aylin Kaya', 'Jonas Reuter', 'Nina Vogt', 'Tomas Berg', 'Mira Sandoval', 'Paul Okafor'];
const LESSON = { kind: 'lesson', text: 'Print the phone list', owner: 'Nina Vogt', due: '2040-01-31' };
const TABLE = {
  plan: { title: 'Q4 ransomware', objectives: [{ id: 'pay', text: 'Decide about paying' }] },
  participants: PEOPLE.map((name) => ({ name, role: 'staff' })),
  scores: { ransom: [{ verdict: 'met' }], reporter: [{ verdict: 'met', at: 'H+0:48' }] },
  ratings: { pay: { rating: 'P' } },
  notes: [
    LESSON,
    { kind: 'lesson', text: 'Nobody knew the insurer' },
    { kind: 'decision', text: 'Do not pay', who: 'Aylin Kaya' },
    { kind: 'strength', text: 'One person led' },
  ],
};
const PASSPHRASE = ['--passphrase-env', 'PHRASE'];

let here: CommandFolder;
beforeEach(() => {
  here = commandFolder({ PHRASE: 'three wet gulls on a post' });
});
afterEach(() => here.remove());

async function good(...argv: string[]) {
  const said = await here.run(...argv);
  expect(said.status, `${argv.join(' ')}\n${said.stdout}${said.stderr}`).toBe(0);
  return said;
}
const answers = (exercise: object): string[] => ['--answers', here.write('table.yaml', JSON.stringify({ exercise }))];
const addRunbook = () => good('runbook', 'add', here.write('wiki.runbook.md', BOOK), '--sign', '--by', 'Kim Lee');
async function hold(changes: object = {}) {
  await addRunbook();
  return good('tabletop', 'run', 'wiki-restore', '--operator', 'Kim Lee', ...answers({ ...TABLE, ...changes }));
}
/** Returns the text of the first page and the text of the remaining pages. */
async function pages(): Promise<[string, string]> {
  await good('report', 'last', '-o', 'report.html');
  const body = readFileSync(join(here.folder, 'report.html'), 'utf8').split('<body>')[1] ?? '';
  const end = body.indexOf('<h2 id="timeline"');
  const textOf = (html: string): string => html.replace(/<[^>]*>/gu, ' ').replace(/\s+/gu, ' ');
  return [textOf(body.slice(0, end)), textOf(body.slice(end))];
}
const items = async () =>
  z
    .object({ findings: z.array(ActionItem) })
    .parse((await good('action-items', 'list', '--all', '--json')).json())
    .findings.filter(({ run }) => run !== null);
const year = async () => AnnualSummary.parse((await good('report', 'year', '--json')).json());
const Schedule = z.object({
  schedule: z.array(z.object({ last: z.string().nullable() })),
  results: z.array(ExerciseEntry),
});
const schedule = async () =>
  Schedule.parse((await good('exercises', 'schedule', '--days', '3650', '--json', '--runbooks', '.')).json());

describe('the report of a tabletop', () => {
  it('lists all participants and findings on page one, then the timeline', async () => {
    await hold();
    const [first, rest] = await pages();
    for (const words of [
      'After-action report: Q4 ransomware',
      'no commands were run',
      'Passed 1 of 1 objective met.',
      'server is gone.',
      '7 people attended',
      ...PEOPLE,
      'Kim Lee facilitator',
      'Met Decide about paying',
      'Do not pay Aylin Kaya',
      'One person led',
      'Nobody knew the insurer (unassigned)',
      'Print the phone list Nina Vogt by 2040-01-31 open',
    ])
      expect(first).toContain(words);
    expect(rest).toMatch(
      /Exercise started.*15 min .* The ransom arrives.*45 min .* The reporter arrives.*48 min .* End/u,
    );
    const markdown = (await good('report', 'last', '--format', 'md')).stdout;
    expect([...markdown.matchAll(/^## (.*)/gmu)].map(([, title]) => title).join()).toMatch(
      /^Scenario,Attendance,Objectives,Decisions,Strengths,Gaps,Improvement plan,Timeline,/u,
    );
    expect(first + rest + markdown).not.toMatch(
      /service restored|recovery time|\bRTO\b|outage|incident start|not recorded/iu,
    );
    expect((await good('report', 'complete', 'last', '--json')).json()).toMatchObject({ open: [] });
  });

  it('counts the items that do not fit on page one, and escapes markup', async () => {
    const names = Array.from({ length: 20 }, (_, index) => `Person Number${index}`);
    const decisions = Array.from({ length: 40 }, (_, index) => ({ kind: 'decision', text: `<img> choice ${index}.` }));
    await hold({ participants: names.map((name) => ({ name, role: 'legal' })), notes: decisions });
    const [first, rest] = await pages();
    for (const name of names) expect(first).toContain(`${name} legal`);
    const shown = first.match(/&#x3C;img> choice \d+/gu)?.length ?? 0;
    expect(shown).toBeGreaterThan(3);
    expect(first).toContain(`${40 - shown} more under “Decisions”`);
    expect(rest).toMatch(/Decisions .*choice 39\./u);
  });

  it('is signed, shows added facts, and verifies in each format until it is changed', async () => {
    await good('people', 'enroll', 'Kim Lee', '--role', 'operator', ...PASSPHRASE);
    await hold();
    await good(
      'report',
      'complete',
      'last',
      '--by',
      'Kim Lee',
      '--answers',
      here.write('facts', 'third_parties: [Kistwerk]'),
    );
    await good('report', 'sign', 'last', '--as', 'kim-lee', ...PASSPHRASE);
    const [first, rest] = await pages();
    expect(first).toContain('Kim Lee Facilitator, signed');
    expect(rest).toContain('Third parties Kistwerk (reported by Kim Lee)');
    for (const format of ['html', 'json', 'md']) {
      await good('report', 'last', '--format', format, '-o', 'signed');
      await good('report', 'verify', 'signed');
      const changed = readFileSync(join(here.folder, 'signed'), 'utf8').replace('Do not pay', 'Pay');
      expect((await here.run('report', 'verify', here.write('changed', changed))).status, format).toBe(1);
    }
  });
});

describe('the result of a tabletop', () => {
  it.each([
    ['P', 'Passed. 1 of 1 objective met.', true, 'passed', 'met'],
    ['U', 'Failed. 0 of 1 objective met, 1 not met.', false, 'failed', 'missed'],
    [null, 'Not evaluated. The objectives were not rated.', null, 'inconclusive', 'unmeasured'],
  ])('with all points and the rating %s is the same everywhere', async (rating, words, met, result, status) => {
    const run = await hold({ ratings: rating === null ? {} : { pay: { rating } } });
    const line = rating === 'U' ? words : `${words} The expected actions scored 20 of 20 points (15 required to pass).`;
    expect(run.stdout).toContain(line);
    expect(run.stdout).toContain(', tabletop, finished: ');
    expect(run.stdout).not.toContain('Recovery time');
    const score = await here.run('exercises', 'score', 'last');
    expect([score.status, score.stdout.trim().split('\n').at(-1)]).toEqual([met === true ? 0 : 1, line]);
    expect((await here.run('exercises', 'score', 'last', '--json')).json()).toMatchObject({
      score: { passed: met === true },
    });
    expect((await good('report', 'last', '--format', 'md')).stdout).toContain(`\n**${line}**\n`);
    const report = Report.parse(JSON.parse((await good('report', 'last', '--format', 'json')).stdout));
    expect(report.results).toMatchObject({ met, verdict: line, rto: { achieved_s: null, met: null } });
    expect(report.approval.next_due !== null).toBe(met === true);
    expect((await good('runs')).stdout).toContain(`wiki-restore  ${words.split('.')[0]?.toLowerCase()}`);
    const calendar = await schedule();
    expect(calendar.results).toMatchObject([{ test: 'Q4 ransomware', status, rto_s: null }]);
    expect(calendar.schedule[0]?.last !== null).toBe(met === true);
    const { tests, gaps } = await year();
    expect(tests).toMatchObject([{ kind: 'exercise', result, detail: line }]);
    expect(gaps.some(({ text }) => text === 'No tabletop exercise passed.')).toBe(met !== true);
  });

  it('of a scenario counts for the systems that the scenario covers', async () => {
    await addRunbook();
    const ratings = Object.fromEntries([1, 2, 3, 4].map((number) => [`objective-${number}`, { rating: 'P' }]));
    await good('tabletop', 'run', 'ransomware', ...answers({ ratings, notes: [LESSON] }));
    await good('exercises', 'score', 'last');
    const [first, rest] = await pages();
    expect(first).toMatch(/After-action report: Ransomware .*Passed 4 of 4 objectives met\..*Print the phone list/u);
    expect(first + rest).not.toMatch(/Runbook|service restored/u);
    const calendar = await schedule();
    expect(calendar.results).toMatchObject([{ status: 'met', tabletop: { systems: ['wiki'] } }]);
    expect(calendar.schedule[0]?.last).toBe(calendar.results[0]?.at);
    const { systems, gaps } = await year();
    expect(systems).toEqual(['wiki']);
    expect(gaps.filter(({ kind }) => kind === 'exercise')).toEqual([]);
    const [item] = await items();
    await good(
      'action-items',
      'change',
      item?.id ?? '',
      '--status',
      'done',
      '--by',
      'Nina Vogt',
      '--reason',
      'Printed',
    );
  });
});

describe('a lesson with an owner', () => {
  it('is an action item until somebody closes it', async () => {
    await hold({ notes: [...TABLE.notes, { ...LESSON, text: `Two\nlines ${'long '.repeat(300)}`, due: undefined }] });
    const [long, item, ...others] = await items();
    expect(item).toMatchObject({ title: LESSON.text, owner: LESSON.owner, due: LESSON.due, closed: false });
    expect(long?.title).toMatch(/^Two lines long .*…$/u);
    expect(others).toEqual([]);
    await good(
      'action-items',
      'change',
      item?.id ?? '',
      '--status',
      'done',
      '--by',
      'Nina Vogt',
      '--reason',
      'Printed',
    );
    expect(await items()).toMatchObject([{ closed: false }, { id: item?.id, closed: true }]);
    expect((await pages())[0]).toContain('Print the phone list Nina Vogt by 2040-01-31 done');
  });

  it('is listed once when somebody enters it again', async () => {
    await hold();
    await good(
      'action-items',
      'add',
      '--run',
      'last',
      '--title',
      'print the phone list.',
      '--severity',
      'high',
      '--by',
      'Kim',
    );
    expect(await items()).toMatchObject([{ id: 'print-the-phone-list', severity: 'high', owner: LESSON.owner }]);
  });
});

describe('a tabletop that release 85f2703 signed as met, with an objective that was not performed', () => {
  it('still verifies, keeps its action item, does not pass, and accepts another signature', async () => {
    execFileSync('tar', ['-xzf', join(ROOT, 'test/released/signed-tabletop.tar.gz')], { cwd: here.folder });
    await good('report', 'verify', 'earlier.json');
    expect((await good('report', 'last', '--format', 'md')).stdout).toContain('**Met.');
    expect(await items()).toMatchObject([{ title: LESSON.text, owner: LESSON.owner, closed: false }]);
    expect((await here.run('exercises', 'score', 'last')).status).toBe(1);
    expect(AnnualSummary.parse((await good('report', 'year', '2026', '--json')).json()).tests).toMatchObject([
      { result: 'failed' },
    ]);
    await good('people', 'enroll', 'Ola Berg', '--role', 'witness', ...PASSPHRASE, '--device-passphrase-env', 'PHRASE');
    await good('report', 'sign', 'last', '--as', 'ola-berg', ...PASSPHRASE, '--device-passphrase-env', 'PHRASE');
    expect((await pages())[0]).toMatch(/Failed .*Print the phone list.*Ola Berg Witness, signed/u);
    await good('report', 'verify', 'report.html');
  });
});
