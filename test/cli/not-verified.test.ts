/** Tests how the report of a real rehearsal lists its stages and gaps. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { Report } from '../../electron/contract/report.ts';
import { renderReport } from '../../electron/engine/reports/run-report/render-report.ts';
import { RunAnswer } from '../integration/command-line.ts';
import { countSteps } from '../lab/step-fidelity.ts';
import { commandFolder, wikiRunbook, wikiStep } from '../support/command-folder.ts';

const here = commandFolder();
const echo = (id: string, more = ''): string => wikiStep(id, `kind: run\nrun: [echo, hello]\n${more}`);
let report: Report;
const printed = new Map<string, string>();

async function rehearse(id: string): Promise<Report> {
  const { stdout, stderr } = await here.run('rehearse', id, '--operator', 'Kim', '--runbooks', '.');
  printed.set(id, stdout);
  expect(stderr).not.toContain('blackstart: ');
  return Report.parse((await here.run('report', 'last', '--format', 'json')).json());
}

beforeAll(async () => {
  const called = [echo('one'), echo('two', 'modes: { rehearsal: simulate }\nproven_by: Ask the bank.')];
  here.write('called.runbook.md', wikiRunbook(`## Work\n${called.join('')}`).replace('wiki-restore', 'called'));
  const body = [
    '## Restore\n\n```yaml phase\nbudget: 10m\n```\n',
    echo('real'),
    echo('other-way', `when: way == "tape"`),
    echo('other-way-live', `when: way == "tape"\nmodes: { rehearsal: skip }`),
    '\n## Switch\n',
    echo('skipped', 'modes: { rehearsal: skip }\nproven_by: Switch the staging zone.'),
    echo('replaced', 'modes: { rehearsal: { run: [echo, other] } }'),
    wikiStep('made', 'kind: call\nrunbook: called'),
    wikiStep('unmade', 'kind: call\nrunbook: called\nmodes: { rehearsal: skip }\nproven_by: The yearly drill.'),
    echo('clean', 'teardown: true\nverify: [{ file: left, exists: false }]\nmodes: { rehearsal: simulate }'),
  ];
  const params = 'params: { way: { type: enum, values: [disk, tape], default: disk, rehearsal: disk } }\n';
  here.write('wiki.runbook.md', wikiRunbook(body.join(''), params));
  report = await rehearse('wiki-restore');
});
afterAll(() => here.remove());

it('does not end as a plain success in the terminal', () => {
  expect(printed.get('wiki-restore')).toMatch(
    /RTO \(recovery time objective\).*Rehearsal not verified.*1 step was skipped.*2 steps were simulated.*1 step was run with a substitute.*2 steps were not run/su,
  );
});

it('lists each skipped step, including those of called runbooks, and how to verify it', () => {
  expect(report.not_proven?.map(({ id, why, proven_by }) => [id, why, proven_by])).toEqual([
    ['skipped', 'Skipped in rehearsals', 'Switch the staging zone.'],
    ['replaced', 'A substitute command was run', expect.stringContaining('Run the step as written')],
    ['made/two', 'Simulated only', 'Ask the bank.'],
    ['unmade/one', 'Skipped in rehearsals', 'The yearly drill.'],
    ['unmade/two', 'Skipped in rehearsals', 'The yearly drill.'],
  ]);
  expect(report.not_taken?.map(({ id }) => id)).toEqual(['other-way', 'other-way-live']);
  expect(report.results.verdict).toContain('5 steps were not verified');
  expect(renderReport(report, 'html')).toMatch(/Not verified.*Switch the staging zone.*Branches not taken/su);
});

it('shows each stage with its result, target and steps', () => {
  const log = renderReport(report, 'md').split('## 7 Execution')[1];
  expect(log).toMatch(/\| Stage 1 \| Restore \| ✓ done \| 10 min \|.*\n\| 1 \| real \|/u);
  expect(log).toMatch(/\| Stage 2 \| Switch \| \\! deviations \| none \|.*\n\| 4 \| skipped \|/u);
  expect(log).toMatch(/Notifications and cleanup.*\n\| \d+ \| clean \|/u);
});

it('the rehearsal table counts the same steps, and does not count a replaced command as real', async () => {
  const { count } = await countSteps(
    { runbook: 'wiki-restore', programs: { echo: 'real' } },
    RunAnswer.parse((await here.run('status', 'last', '--json')).json()).run.steps,
    (id) => here.run('runbook', 'show', id, '--json', '--runbooks', '.'),
    await here.run('report', 'last', '--format', 'json'),
  );
  expect(count).toMatchObject({ 'not proven': 5, 'other way': 2, real: 2 });
});

it('a failed rehearsal verifies neither the failed step nor later ones', async () => {
  const body = `## Work\n${wikiStep('fails', "kind: run\nrun: ['false']")}${echo('later')}`;
  here.write('broken.runbook.md', wikiRunbook(body).replace('wiki-restore', 'broken'));
  expect((await rehearse('broken')).not_proven?.map(({ why }) => why)).toEqual(['Failed', 'Not reached']);
});
