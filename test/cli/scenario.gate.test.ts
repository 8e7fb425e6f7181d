/** Tests scenario-based tabletop exercises through both the CLI and the window's API. */
import { existsSync, mkdirSync, readFileSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { z } from 'zod';
import { Facts } from '../../electron/contract/scenario/facts.ts';
import { ExercisePlan } from '../../electron/contract/tabletop/plan.ts';
import { systemClock } from '../../electron/engine/base/platform/clock.ts';
import { findInstallation } from '../../electron/engine/base/tool/installation.ts';
import { openConsoleEngine } from '../../electron/engine/window-api/page-engine.ts';
import { ROOT } from '../../scripts/places.mjs';
import { callEngine } from '../support/call-engine.ts';
import { type CommandFolder, commandFolder, errorOf, wikiRunbook, wikiStep } from '../support/command-folder.ts';
import { useCheapCommitmentsStandIn, useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();
useCheapCommitmentsStandIn();

const ANSWERS = join(ROOT, 'docs', 'examples', 'ransomware.yaml');
const Shown = z.object({ plan: ExercisePlan, facts: Facts, unknown: z.array(z.string()) });

let here: CommandFolder;
beforeEach(() => {
  here = commandFolder();
});
afterEach(() => here.remove());

async function succeed(...argv: string[]) {
  const result = await here.run(...argv);
  expect(result.status, result.stderr).toBe(0);
  return result;
}
const show = async (...argv: string[]) => Shown.parse((await succeed('tabletop', 'show', ...argv, '--json')).json());

function addSystem(system: string, more = '', severity = 'high'): void {
  mkdirSync(join(here.data, 'runbooks'), { recursive: true });
  const body = `## Work\n${wikiStep('restore', 'kind: run\nrun: ["true"]\nrestores_service: true\nmodes: { rehearsal: run }')}`;
  const text = wikiRunbook(body, more).replaceAll('wiki', system).replace('severity: high', `severity: ${severity}`);
  here.write(`data/runbooks/${system}.runbook.md`, text);
}
const rehearse = (system: string, by: string) => succeed('rehearse', `${system}-restore`, '--operator', by);

it('uses no facts from the examples on a new laptop, and prints the handouts', async () => {
  await show('ransomware');
  expect(existsSync(join(here.data, 'journal.sqlite'))).toBe(false);
  const { facts, unknown } = await show('ransomware', '--handout', 'h.html', '--sheet', 's.html');
  expect(facts).toEqual({});
  expect(unknown).toContain('copy_age');
  const [handout, sheet] = ['h.html', 's.html'].map((name) => readFileSync(join(here.folder, name), 'utf8'));
  expect(handout).toContain('A reporter calls');
  expect(handout).not.toContain('Article 33');
  expect(sheet).toContain('Article 33');
  expect((await here.run('tabletop', 'show', 'ransomware', '--fact', 'copy_age=1 h')).status).toBe(2);
});

it('reads systems, times and the only person from the audit log, never from another system', async () => {
  addSystem('accounts', 'rehearsal_emulates: AWS\n');
  addSystem('shop', '', 'critical');
  await rehearse('shop', 'Nina Vogt');
  await rehearse('accounts', 'Nina Vogt');
  const { facts, plan } = await show('administrator-gone');
  expect(facts).toMatchObject({
    system: 'Shop',
    systems: 'Shop and Accounts',
    recovery_target: '1 h',
    administrator: 'Nina Vogt',
  });
  expect(facts.restore_time).toMatch(/^\d+ s in a rehearsal$/u);
  expect(plan.systems).toEqual(['shop']);
  expect((await show('ransomware')).plan.systems).toEqual(['shop', 'accounts']);
  expect(plan.story).toContain('Nina Vogt is the only person on record who has restored Shop.');
  expect((await show('ransomware', '--fact', 'system=accounts')).unknown).toContain('restore_time');
  expect((await show('ransomware', '--fact', 'system=Payroll')).unknown).toContain('recovery_target');
  await rehearse('shop', 'Tomas Berg');
  expect((await show('administrator-gone')).plan.story).not.toContain('only person');
});

it('uses the age and location of the verified backup, and the key custodian', async () => {
  mkdirSync(join(here.folder, 'nas'));
  const copy = join(here.folder, 'nas', 'shop.db');
  const db = new DatabaseSync(copy);
  db.exec("CREATE TABLE orders (name TEXT); INSERT INTO orders VALUES ('a')");
  db.close();
  const made = new Date(Date.now() - 9.5 * 3_600_000);
  utimesSync(copy, made, made);
  await succeed('prove', 'nas', '--save');
  here.write('key', 'copper lantern harbour tide');
  await succeed('keys', 'enroll', '--key', 'nas', '--title', 'NAS', '--scheme', 'passphrase', '--secret-file', 'key');
  await succeed('keys', 'custodian', 'set', '--key', 'nas', '--share', '1', '--name', 'Mira Sandoval');
  const { facts, plan, unknown } = await show('ransomware');
  expect(plan.story).toMatch(/The latest verified backup of Shop is 9 h 3\d min old\./u);
  expect(facts).toMatchObject({ key: 'NAS', key_holders: 'Mira Sandoval' });
  expect(facts.backup_place).toContain(join(here.folder, 'nas'));
  expect(unknown).toEqual(expect.arrayContaining(['key_quorum', 'only_person']));
});

it('runs a scenario saved on Windows, and carries its open action item into the next exercise', async () => {
  await succeed('tabletop', 'copy', 'ransomware', 'ours.md');
  expect((await here.run('tabletop', 'copy', 'ransomware', 'ours.md')).status).toBe(4);
  const text = readFileSync(join(here.folder, 'ours.md'), 'utf8');
  here.write('ours.md', `\ufeff${text.replace('Monday', 'Sunday').replaceAll('\n', '\r\n')}`);
  expect((await show('ours.md')).plan.story).toMatch(/^Sunday, 07:30\. A ransom note/u);
  await succeed('tabletop', 'run', 'ours.md', '--answers', ANSWERS, '--facilitator', 'Jonas Reuter');
  await succeed('exercises', 'score', 'last');
  await succeed('audit-log', 'verify');
  await succeed(
    'action-items',
    'add',
    '--run',
    'last',
    '--title',
    'Print {{system}}',
    '--severity',
    'low',
    '--by',
    'Kim',
  );
  expect((await succeed('tabletop', 'show', 'region-lost')).stdout).toMatch(
    /still open when .*“Print \{\{system\}\}”/u,
  );

  const path = here.write('ours.md', text.replace('{{copy_age}}', '{{copy_ag}}'));
  const line = text.split('\n').findIndex((one) => one.includes('{{copy_age}}')) + 1;
  expect(errorOf(await here.run('tabletop', 'show', 'ours.md', '--json')).at).toEqual({ file: path, line });
});

it.each(['ratings: { backups: { rating: P } }', 'scores: { other: [] }', 'reuse: last'])(
  'records nothing when the answers say %s',
  async (entry) => {
    const answers = here.write('answers.yaml', `exercise: { ${entry} }\n`);
    expect((await here.run('tabletop', 'run', 'ransomware', '--answers', answers)).status).toBe(4);
    expect((await succeed('runs', '--json')).json()).toMatchObject({ runs: [] });
  },
);

it('records nothing while it is prepared, and keeps the story of a run whose file is deleted', async () => {
  const { node, launcher, runbooks } = findInstallation();
  const options = {
    dataDir: here.data,
    clock: systemClock(),
    nodePath: node,
    launcher,
    env: {},
    runbookDirs: [runbooks],
  };
  const first = openConsoleEngine(options);
  const participants = [{ name: 'Kim Lee', role: 'legal' }];
  const request = { id: 'ransomware', title: 'Q4', facilitator: 'Jonas Reuter', participants };
  let run: string;
  try {
    const ready = (await callEngine(first, 'scenario.list', {})).scenarios[0]?.scenario;
    if (ready == null) throw new Error('the first scenario is invalid');
    await callEngine(first, 'scenario.prepare', { given: { insurer: 'Harbour Mutual' }, participants });
    await callEngine(first, 'scenario.save', {
      id: 'ransomware',
      scenario: { ...ready, story: 'Call {{insurer}}. Now.' },
    });
    const original = join(runbooks, 'scenarios', 'ransomware.scenario.md');
    expect(await callEngine(first, 'scenario.import', { path: original })).toEqual({ id: 'ransomware-2' });
    expect(await callEngine(first, 'scenario.import', { path: original })).toEqual({ id: 'ransomware-2' });
    await expect(
      callEngine(first, 'scenario.start', { ...request, participants: [{ name: '???', role: 'IT' }] }),
    ).rejects.toMatchObject({ code: 'refused' });
    expect((await callEngine(first, 'run.list', {})).runs).toEqual([]);
    ({ run } = await callEngine(first, 'scenario.start', request));
    const view = await callEngine(first, 'run.view', { run });
    expect(view).toMatchObject({ title: 'Q4', steps: [], exercise: { clock: { state: 'running' } } });
    expect(view.edited).toBeUndefined();
    await callEngine(first, 'scenario.remove', { id: 'ransomware' });
  } finally {
    await first.close();
  }
  const second = openConsoleEngine(options);
  try {
    await callEngine(second, 'run.command', { run, command: { do: 'exercise', act: { act: 'end' } } });
    await expect.poll(async () => (await callEngine(second, 'run.view', { run })).state).toBe('succeeded');
    expect((await callEngine(second, 'run.view', { run })).exercise?.plan.story).toBe('Call Harbour Mutual. Now.');
    const company = await callEngine(second, 'scenario.company', {});
    expect(company).toMatchObject({
      people: [...participants, { name: 'Jonas Reuter' }],
      preparation: { participants: [] },
    });
    expect(company.last_tabletop_at).toBeNull(); // Its objectives were never rated.
  } finally {
    await second.close();
  }
});
