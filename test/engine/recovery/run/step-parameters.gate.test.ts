/** Values that a step asks for, one-click confirmations and rehearsal forms, in real runs. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { Mode } from '../../../../electron/contract/vocabulary.ts';
import { listPendingInputs } from '../../../../electron/engine/recovery/run/manager/pending-inputs.ts';
import { finish, openLab, type RunLab, step } from '../../../support/run-lab.ts';
import { useCheapScryptStandIn } from '../../../support/scrypt.ts';
import { lintPaths } from '../../../../electron/engine/runbooks/format/lint.ts';

useCheapScryptStandIn();

const PARAMS = `params:
  sack: { type: string, prompt: Sack, at_step: true, required: true, example: '20240311' }
  bin: { type: string, at_step: true }`;
const logs = (words: string): string => `[sh, -c, 'echo ${words} >> "$0"', '{{runbook_dir}}/log', '{{sack}}']`;
const command = (id: string, more = ''): string =>
  step(id, `kind: run\nrun: ${logs(`${id} "$1"`)}\nmodes: { rehearsal: simulate }\n${more}`);
const logOf = (lab: RunLab): string => readFileSync(join(lab.folder, 'books/log'), 'utf8');

async function start(body: string, mode: Mode, params: Record<string, string> = {}) {
  const lab = openLab();
  await lab.people.enroll({ name: 'Olga', roles: ['operator'], passphrase: 'olga olga olga' });
  const live = await lab.runs.start({ id: lab.write(body, PARAMS), mode, params, operator: 'olga' }, 'auto');
  await live.whenIdle();
  return { lab, live };
}

it('asks once, at the step, and shows the value in the command before the confirmation', async () => {
  const list = step('list', 'kind: run\nrun: ["true"]');
  const { lab, live } = await start(list + command('load', 'confirm_first: true') + command('check'), 'live');
  const load = () => live.view().steps[1];
  const enter = (value: string, name = 'sack') =>
    lab.runs.executeCommand(live.id, { do: 'enter', step: 'load', name, value });
  expect(live.view().steps[0]?.state).toBe('succeeded');
  expect(load()).toMatchObject({ waiting_for: 'parameter', asks: { label: 'Sack', example: '20240311' } });
  expect(load()?.commands[0]?.at(-1)).toBe('‹sack›');
  for (const value of [' ', '--all', 'a\nb']) await expect(enter(value)).rejects.toMatchObject({ code: 'usage' });
  await expect(enter('7', 'bin')).rejects.toMatchObject({ code: 'refused' });
  await enter('77');
  await live.whenIdle();
  expect(load()).toMatchObject({ waiting_for: 'confirm-first', point_of_no_return: false });
  expect(load()?.commands[0]?.at(-1)).toBe('77');
  await lab.runs.executeCommand(live.id, { do: 'start', step: 'load' });
  await live.whenIdle();
  expect(logOf(lab)).toBe('load 77\ncheck 77\n');
  expect(lab.events(live.id, 'step.entered')).toMatchObject([{ data: { name: 'sack', value: '77', by: 'Olga' } }]);
  expect(live.view()).toMatchObject({ params: { sack: '77' }, changed_values: [] });
});

it.each([
  [{}, { params: { sack: '' } }],
  [{ params: { sack: '' } }, { params: { sack: '' } }],
  [{ params: { sack: '77' } }, { point_of_no_return: { load: 'load' } }],
  [{ params: { sack: '77' }, point_of_no_return: { load: 'no' } }, { point_of_no_return: { load: 'load' } }],
])('stops an unattended run with the answers %j', async (answers, lacking) => {
  const { lab, live } = await start(command('load', 'confirm_first: true'), 'live');
  expect((await finish(lab, live, answers)).exit).toBe(5);
  expect(listPendingInputs(lab.runs.view(live.id), { by: 'Olga', people: [] })[0]?.answers).toEqual(lacking);
});

it('takes the value from the start', async () => {
  const { lab, live } = await start(command('load', 'confirm_first: true'), 'live', { sack: '78' });
  await finish(lab, live, { point_of_no_return: { load: 'load' } });
  expect(logOf(lab)).toBe('load 78\n');
});

it('does not ask in a rehearsal that simulates the step', async () => {
  const lab = openLab();
  expect((await lab.drive(command('load'), { front: PARAMS })).state).toBe('succeeded');
});

it.each([
  ['on a host', 'on: db', 'on: laptop, ', ''],
  ['that is imported', '', '', 'source: { document: mill.md, imported: true }'],
])('rehearses only the form of a step %s', async (_, on, onLaptop, source) => {
  const lab = openLab();
  const places = 'places: { db: { ssh: db.invalid } }';
  if (on !== '')
    writeFileSync(join(lab.folder, 'books/system.yaml'), `blackstart: 1\nsystem: test\ntitle: T\n${places}\n`);
  const fields = `kind: run
${on}
run: [dropdb, '{{bin}}']
env: { PGHOST: db7, PGPASSWORD: { secret: password } }
point_of_no_return: true
budget: 1m
modes: { rehearsal: { ${onLaptop}run: ${logs('"$1" "$(env | grep -c ^PG[HP])"')} } }`;
  const body = step('drop', fields, 'Run this:\n\n```sh\ndropdb mill\n```\n');
  const front = `${PARAMS}\nsecrets: { password: { sources: [prompt] } }\n${source}`;
  const { live, state } = await lab.drive(body, { front, answers: { params: { sack: '5' } } });
  expect(state).toBe('succeeded');
  expect(logOf(lab)).toBe('5 0\n');
  const [view] = lab.runs.view(live.id).steps;
  expect(view).toMatchObject({ prose: 'Run this:', point_of_no_return: false });
  expect(JSON.stringify(view)).not.toMatch(/dropdb|db7/u);
  const { files } = lintPaths([lab.write(body, front)], { at: new Date(2026, 11) });
  expect(files[0]?.findings.map(({ rule }) => rule)).toEqual(['shell']);
});

it('keeps a secret that only the live command names out of its form', async () => {
  const fields = `kind: run
run: [sh, -c, 'millctl "$TOKEN"']
env: { TOKEN: { secret: token }, COLOUR: grey }
modes: { rehearsal: { run: ${logs('"$(env | grep -e ^TOKEN= -e ^COLOUR=)"')} } }`;
  const lab = openLab();
  const front = `${PARAMS}\nsecrets: { token: { sources: [prompt] } }`;
  await lab.drive(step('load', fields), { front, params: { sack: '5' } });
  expect(logOf(lab)).toBe('COLOUR=grey\n');
});

it('refuses a default for a value that is asked for', async () => {
  const front = 'params: { sack: { type: string, at_step: true, default: a } }';
  await expect(openLab().drive(command('load'), { front })).rejects.toThrow('has at_step and a default');
});
