import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { AnnualSummary } from '../../electron/contract/annual-summary.ts';
import { accountName } from '../../electron/engine/base/platform/account-name.ts';
import { commandFolder, wikiRunbook, wikiStep } from '../support/command-folder.ts';

function place() {
  const here = commandFolder();
  onTestFinished(() => here.remove());
  const year = async (...argv: string[]) =>
    AnnualSummary.parse(JSON.parse((await here.run('report', 'year', '--json', '--runbooks', '.', ...argv)).stdout));
  const page = async (): Promise<string> => {
    await year('-o', 'year.html');
    return readFileSync(join(here.folder, 'year.html'), 'utf8').replaceAll(/(?:<[^>]+>)+/gu, ' ');
  };
  const archive = (): void => {
    here.write('note.txt', 'hello');
    execFileSync('tar', ['-czf', 'site.tgz', 'note.txt'], { cwd: here.folder });
  };
  return { ...here, year, page, archive };
}

const LOOK = wikiStep('look', 'kind: manual\nconfirm: Seen.');

test('a rehearsal of an emulation or a draft closes no gap, also after the runbook is edited', async () => {
  const { run, write, year } = place();
  const step = wikiStep('restore', "kind: run\nrun: ['true']\nmodes: { rehearsal: run }");
  const rehearse = async (more: string) => {
    expect(await run('rehearse', write('wiki.runbook.md', wikiRunbook(step, more)), '--runbooks', '.')).toMatchObject({
      status: 0,
    });
  };
  await rehearse('rehearsal_emulates: AWS\n');
  await rehearse('draft: true\n');
  expect((await year()).gaps.map(({ kind }) => kind)).toEqual(['restore', 'recovery', 'exercise']);
  await rehearse('drills: [{ kind: rehearsal, title: Quarterly, every: 90d }]\n');
  const { tests, gaps } = await year();
  expect(tests).toMatchObject([
    { not_counted: 'emulated' },
    { not_counted: 'draft runbook' },
    { not_counted: null, result: 'passed' },
  ]);
  expect(gaps.filter(({ kind }) => kind === 'recovery').map(({ text }) => text.slice(0, 28))).toEqual([
    '“Quarterly” is due every 90d',
  ]);
});

test('the test of a backup counts for every system that shares it', async () => {
  const { run, year, archive } = place();
  archive();
  for (const name of ['blog', 'shop'])
    expect((await run('prove', 'site.tgz', '--save', '--name', name, '--full-size', '1MB')).status).toBe(0);
  const { systems, gaps } = await year();
  expect(systems).toEqual(['blog', 'shop']);
  expect(gaps.filter(({ kind }) => kind === 'restore')).toEqual([]);
});

test('proofs stand under each requirement, a failure stays a gap, and an example does not count', async () => {
  const { run, write, year, archive } = place();
  expect((await year()).gaps).toHaveLength(3);
  archive();
  await run('prove', 'site.tgz', '--by', '=Kim', '--full-size', '1MB');
  write('site.tgz', '');
  await run('prove', 'site.tgz');
  await run('ready', resolve('docs/examples/wiki/wiki.runbook.md'));
  const { tests, systems } = await year('-o', 'year.html');
  expect(systems).toEqual(['site']);
  expect(tests).toMatchObject([{ result: 'passed' }, { result: 'failed' }, { not_counted: 'example' }]);
  expect((await run('report', 'verify', 'year.html')).status).toBe(0);
  const { stdout } = await run('report', 'year', '--format', 'csv');
  expect(stdout).toMatch(/^DORA,Art\. 12\(2\),.*,'=Kim,passed,/mu);
  expect(stdout).toMatch(/^ISO 27001,A\.8\.13,.*,gap,.*did not pass a later test/mu);
  expect((await year('2020')).tests).toEqual([]);
});

test('a read is not a restore, and a repeated test counts once', async () => {
  const { run, year, page, archive } = place();
  archive();
  await run('prove', 'site.tgz');
  expect((await year()).gaps[0]?.text).toBe('No restore test passed. The backup was only read.');
  await run('prove', 'site.tgz', '--full-size', '1MB', '--by', 'Kim');
  await run('prove', 'site.tgz', '--full-size', '1MB', '--by', 'Kim');
  const { tests, gaps } = await year();
  expect(tests).toMatchObject([
    { title: 'Read of site.tgz', not_counted: 'read, not restored', by: `${accountName()} (login name)` },
    { title: 'Restore of site.tgz', not_counted: 'repeated' },
    { title: 'Restore of site.tgz', not_counted: null, result: 'passed', by: 'Kim' },
  ]);
  expect(gaps.map(({ kind }) => kind)).toEqual(['recovery', 'exercise']);
  expect(await page()).toMatch(/1 test of 1 system: 1 passed.*1 of 1 passed 1 more read, not restored/su);
});

test('a night that could not be tested is listed once, and is a gap until the backup is tested', async () => {
  const { folder, run, write, year, page, archive } = place();
  const check = (more: string): string =>
    `## Before\n\n\`\`\`yaml check\nid: files\ntitle: The uploads\nkind: backup\nengine: tar\nat: site.tgz\nlevel: restored\nseverity: blocker\nexpires: 7d\n${more}\`\`\`\n\n## Restore\n${LOOK}`;
  const night = (...more: string[]) => run('prove', '--all', '--runbooks', '.', ...more);
  archive();
  const secret = 'secrets:\n  key: { sources: [{ env: WIKI_KEY }] }\n';
  write('wiki.runbook.md', wikiRunbook(check('cipher: { secret: key, answer: { kind: age } }\n'), secret));
  mkdirSync(join(folder, 'shop'));
  write('shop/shop.runbook.md', 'half a file');
  await night();
  await night('--report-killed');
  const { tests, gaps, systems } = await year();
  expect(systems).toEqual(['wiki']);
  expect(tests).toMatchObject([
    { title: 'Backup check: The uploads', result: 'inconclusive', detail: expect.stringContaining('key') },
    { title: 'Nightly test of shop.runbook.md', result: 'inconclusive' },
    { title: 'Nightly run', result: 'inconclusive', detail: expect.stringContaining('was killed') },
  ]);
  expect(gaps.at(-1)?.text).toContain('“Backup check: The uploads” could not be completed on 1 day');
  expect(await page()).toMatch(/0 of 3 passed 3 not verified.* Wiki Backup check: .*Blackstart \(automated\)/su);
  write('wiki.runbook.md', wikiRunbook(check('')));
  await night();
  expect((await year()).gaps.filter(({ kind }) => kind === 'restore')).toEqual([]);
});

test('an action item is listed if it was overdue on the last day, even if it was closed later', async () => {
  const { run, write, year, page } = place();
  onTestFinished(() => void vi.useRealTimers());
  write('wiki.runbook.md', wikiRunbook(LOOK));
  const item = async (...argv: string[]) =>
    expect(await run('action-items', ...argv, '--by', 'Kim', '--runbooks', '.')).toMatchObject({ status: 0 });
  const add = (title: string, due: string) =>
    item('add', '--runbook', 'wiki-restore', '--title', title, '--severity', 'medium', '--due', due);
  vi.useFakeTimers({ now: Date.parse('2031-06-01'), toFake: ['Date'] });
  await add('Print the plan', '2031-07-01');
  await add('Buy a safe', '2032-06-01');
  vi.setSystemTime(Date.parse('2032-01-05'));
  expect(await page()).toMatch(/1 overdue action item\..*2031-07-01 Wiki Print the plan medium/su);
  await item('change', 'print-the-plan', '--status', 'done', '--reason', 'Printed');
  expect((await year()).overdue).toEqual([]);
  expect((await year('2031')).overdue).toMatchObject([{ system: 'wiki', title: 'Print the plan' }]);
  expect((await run('report', 'year', '2031', '--format', 'csv')).stdout).toMatch(/Print the plan,.*,overdue,/u);
});
