import { execFileSync } from 'node:child_process';
import { resolve } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { YearReport } from '../../electron/contract/year.ts';
import { commandFolder, wikiRunbook, wikiStep } from '../support/command-folder.ts';

function place() {
  const here = commandFolder();
  onTestFinished(() => here.remove());
  const year = async (...argv: string[]) =>
    YearReport.parse(JSON.parse((await here.run('report', 'year', '--json', '--runbooks', '.', ...argv)).stdout));
  return { ...here, year };
}

test('a rehearsal of an emulation or a draft closes no gap, also after the runbook is edited', async () => {
  const { run, write, year } = place();
  const step = wikiStep('restore', "kind: run\nrun: ['true']\nmodes: { rehearsal: run }");
  const rehearse = async (more: string) => {
    expect(
      await run('run', write('wiki.runbook.md', wikiRunbook(step, more)), '--mode', 'rehearsal', '--runbooks', '.'),
    ).toMatchObject({ status: 0 });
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

test('proofs stand under each requirement, a failure stays a gap, and an example does not count', async () => {
  const { folder, run, write, year } = place();
  expect((await year()).gaps).toHaveLength(3);
  write('note.txt', 'hello');
  execFileSync('tar', ['-czf', 'site.tgz', 'note.txt'], { cwd: folder });
  await run('prove', 'site.tgz', '--by', '=Kim');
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
