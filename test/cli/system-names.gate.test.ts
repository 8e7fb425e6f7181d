/** Commands that accept the name of a system. */
import { existsSync, mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { z } from 'zod';
import { ReadinessReport } from '../../electron/contract/readiness.ts';
import { spawnInTerminal } from '../support/at-terminal.ts';
import { commandFolder, type CommandFolder, errorOf, wikiRunbook, wikiStep } from '../support/command-folder.ts';

const GREET = wikiStep('greet', 'kind: run\nrun: [echo, hello]\nverify:\n  - { stdout: { equals: hello } }');
const CHOOSE = wikiStep('choose', 'kind: decide\nquestion: Go?\nas: go\noptions: { a: { label: A }, b: { label: B } }');
const RESTORE = wikiRunbook(`## Work\n${GREET}`);
const withId = (id: string, text = RESTORE): string => text.replace('id: wiki-restore', `id: ${id}`);
const fileCheck = (id: string, path: string): string =>
  `\`\`\`yaml check\n{ id: ${id}, title: ${id}, kind: file, path: '${path}', severity: blocker, expires: 1d, remedy: Fetch it. }\n\`\`\`\n\n`;

let here: CommandFolder;
beforeEach(() => {
  here = commandFolder();
  mkdirSync(join(here.folder, 'books'));
  add('restore', RESTORE);
});
afterEach(() => here.remove());

const add = (name: string, text: string): string => here.write(`books/${name}.runbook.md`, text);
const run = (...argv: string[]) => here.run(...argv, '--runbooks', 'books');
const inTerminal = (...argv: string[]) =>
  spawnInTerminal([...argv, '--runbooks', 'books', '--data-dir', here.data], {
    cwd: here.folder,
    env: { PATH: process.env['PATH'] ?? '' },
  });

it('rehearses a system by its name in any case, shows it, and names the report file', async () => {
  expect((await run('rehearse', 'WIKI', '--json')).json()).toMatchObject({
    run: { mode: 'rehearsal', state: 'succeeded', runbook: { id: 'wiki-restore' } },
  });
  const shown = (await run('status', 'Wiki', '--json')).json();
  expect(shown).toMatchObject({
    system: { system: 'wiki', last_drill: { kind: 'rehearsal', status: 'met' } },
    runbooks: [{ id: 'wiki-restore' }],
  });
  expect((await run('status', 'wiki', '--json')).json()).toEqual(shown);
  expect((await run('system', 'list', '--json')).json()).toMatchObject({ systems: [{ system: 'wiki' }], examples: [] });
  const report = async () => z.object({ path: z.string() }).parse((await run('report', 'last', '--json')).json()).path;
  const first = await report();
  const second = await report();
  expect(first).toMatch(/report-[\w-]+\.html$/u);
  expect(second).toBe(first.replace('.html', '-2.html'));
  expect(existsSync(first)).toBe(true);
  expect((await run('report', 'nothing')).status).toBe(3);
  expect(readdirSync(here.folder).filter((name) => name.startsWith('report-'))).toHaveLength(2);
});

it('starts a live run with "recover", and a tabletop exercise with "tabletop"', async () => {
  expect((await run('recover', 'wiki')).stderr).toMatch(/wiki-restore.*--operator NAME/su);
  const answers = here.write('answers.yaml', '{}');
  expect((await run('tabletop', 'wiki', '--answers', answers, '--json')).json()).toMatchObject({
    run: { mode: 'tabletop', runbook: { id: 'wiki-restore' } },
  });
  expect((await run('tabletop', 'wiki', '--fact', 'insurer=X')).stderr).toContain('--fact cannot be used');
  expect((await run('tabletop', 'ransomware')).stderr).toContain('--answers is required');
});

it('prefers a runbook ID to a system name, and suggests a system for a typo', async () => {
  add('other', withId('wiki'));
  expect((await run('ready', 'wiki', '--json')).json()).toMatchObject({ runbook: { id: 'wiki' } });
  expect(errorOf(await run('status', 'wikki', '--json'))).toMatchObject({
    code: 'not-found',
    hint: 'Did you mean wiki?',
  });
});

it.each([
  ['valid', withId('wiki-failover')],
  ['invalid', withId('wiki-failover').replace('kind: run', 'kind: runs')],
])('starts nothing if the system has a second, %s runbook', async (_, text) => {
  add('failover', text);
  const refused = await run('rehearse', 'wiki', '--json');
  expect(refused.status).toBe(2);
  expect(errorOf(refused).hint).toContain('wiki-failover, wiki-restore');
  expect((await run('runs', '--json')).json()).toEqual({ runs: [] });
});

it('asks for the runbook in a terminal', async () => {
  add('failover', withId('wiki-failover'));
  const terminal = inTerminal('ready', 'wiki');
  await terminal.at('Runbook (number or ID): ', '2');
  await terminal.at('wiki-restore: Not verified');
  expect((await terminal.end()).status).toBe(1);
});

it('exits with 5 if a prompt is cancelled', async () => {
  add('restore', wikiRunbook(`## Work\n${CHOOSE}${GREET}`));
  expect((await run('rehearse', 'wiki')).status).toBe(5);
  add('restore', wikiRunbook(`## Work\n${CHOOSE}${GREET.replaceAll('hello', 'hi')}`));
  const terminal = inTerminal('resume', 'last');
  await terminal.at('[y/N] ', '\u0003');
  await terminal.at('The prompt was cancelled.');
  expect((await terminal.end()).status).toBe(5);
});

it('runs the checks that need no missing parameter, and names every missing one at the start of a run', async () => {
  const params = 'params:\n  dump: { type: string, required: true }\n  host: { type: string, required: true }\n';
  const known = here.write('dump.sql', 'SELECT 1;');
  add('restore', wikiRunbook(`${fileCheck('known', known)}${fileCheck('asked', '{{dump}}')}## Work\n${GREET}`, params));
  expect((await run('ready', 'wiki', '--param', `dump=${known}`)).status).toBe(0);
  const ready = await run('ready', 'wiki', '--json');
  expect(ready.status).toBe(1);
  expect(ReadinessReport.parse(ready.json())).toMatchObject({
    state: 'NEEDS_VERIFICATION',
    checks: [{ outcome: 'pass' }, { outcome: 'unknown' }],
  });
  expect((await run('ready', 'wiki')).stdout).toMatch(/\? asked\n +Not checked\..*--param dump=VALUE/su);
  const started = await run('rehearse', 'wiki');
  expect(started.status).toBe(2);
  expect(started.stderr).toContain('--param dump=VALUE --param host=VALUE');
});
