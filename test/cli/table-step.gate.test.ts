/** Tests `for_each` with real programs. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { RunAnswer } from '../integration/command-line.ts';
import { type CommandFolder, commandFolder, wikiRunbook, wikiStep } from '../support/command-folder.ts';

let here: CommandFolder;
beforeEach(() => {
  here = commandFolder();
  // The "users" row fails on the first attempt.
  here.write(
    'load.sh',
    'echo "$1" >> log\n[ "$1" != users ] || [ -e again ] || { touch again; exit 3; }\ntouch "$1"; echo "loaded $1"\n',
  );
});
afterEach(() => here.remove());

const TABLE = `kind: run
for_each: [{ name: pages }, { name: '{{second}}' }, { name: files }]
cwd: '{{runbook_dir}}'
run: [sh, load.sh, '{{row.name}}']
verify:
  - { title: Loaded, stdout: { equals: 'loaded {{row.name}}' } }
  - { title: There, file: '{{row.name}}', exists: true }`;

function rehearse(step: string, ...failures: object[]) {
  const file = here.write(
    'wiki.runbook.md',
    wikiRunbook(wikiStep('load', step), 'params: { second: { type: string, default: users } }\n'),
  );
  const load = failures.map((answer) => ({ by: 'Kim Lee', reason: 'Looked at it', ...answer }));
  return here.run(
    'rehearse',
    file,
    '--json',
    '--answers',
    here.write('answers.yaml', JSON.stringify({ failures: { load } })),
  );
}
const stepAfter = async (...failures: object[]) =>
  RunAnswer.parse((await rehearse(TABLE, ...failures)).json()).run.steps[0];
const started = (): string[] => readFileSync(join(here.folder, 'log'), 'utf8').trim().split('\n');

it('stops at the row that fails, and names it', async () => {
  const step = await stepAfter();
  expect([step?.state, step?.reason]).toEqual(['failed', expect.stringMatching(/^users: /u)]);
  expect(started()).toEqual(['pages', 'users']);
  await here.run('report', 'last', '--format', 'html', '-o', 'report.html');
  const report = readFileSync(join(here.folder, 'report.html'), 'utf8').replace(/(?:<[^>]*>|\s)+/gu, ' ');
  expect(report).toContain('pages yes users no files no');
});

it('resumes at that row without repeating completed ones', async () => {
  const step = await stepAfter({ do: 'retry' });
  expect(step?.state).toBe('succeeded');
  expect(step?.assertions.map(({ actual }) => actual).join()).toMatch(/earlier attempt.*loaded users.*loaded files/su);
  expect(started()).toEqual(['pages', 'users', 'users', 'files']);
  expect((await here.run('audit-log', 'verify')).status).toBe(0);
});

it('begins with the first row in a resumed rehearsal, whose work may have been cleaned up', async () => {
  await stepAfter();
  const resumed = await here.run('resume', 'last', '--retry');
  expect(resumed.status, resumed.stderr).toBe(0);
  expect(started()).toEqual(['pages', 'users', 'pages', 'users', 'files']);
});

it('checks every row if the step was done manually', async () => {
  here.write('users', '');
  const step = await stepAfter({ do: 'done' });
  expect([step?.state, step?.reason]).toEqual(['failed', expect.stringMatching(/verification failed: files: There/u)]);
});

it.each([
  ['columns of this row do not match', TABLE.replace('{ name: files }', '{ file: files }')],
  ['empty or a duplicate', TABLE.replace('name: files', 'name: pages')],
  ['Unknown variable: row.nam', TABLE.replace("'{{row.name}}']", "'{{row.nam}}']")],
  [
    'This step could affect production in a rehearsal',
    "kind: run\nfor_each: [{ path: '{{run_dir}}/old' }, { path: wiki-pages }]\nrun: [rm, -rf, '{{row.path}}']",
  ],
])('refuses a runbook: %s', async (why, step) => {
  expect((await rehearse(step)).stderr).toContain(why);
});
