/** Tests how `resume` and the report treat a run that has ended. */
import { afterEach, beforeEach, expect, it } from 'vitest';
import { Report } from '../../electron/contract/report.ts';
import { commandFolder, wikiRunbook, wikiStep, type CommandFolder } from '../support/command-folder.ts';

let here: CommandFolder;
beforeEach(() => {
  here = commandFolder();
});
afterEach(() => here.remove());

function rehearse(id: string, ...more: string[]) {
  const text = wikiRunbook(wikiStep('look', 'kind: manual\nconfirm: It is back.')).replaceAll('wiki', id);
  return here.run('rehearse', here.write(`${id}.runbook.md`, text), '--operator', 'Kim Lee', ...more);
}
const answers = (): string[] => ['--answers', here.write('answers.yaml', 'confirmations: { look: {} }\n')];
const markdown = async (): Promise<string> => (await here.run('report', 'last', '--format', 'md')).stdout;

it('resumes the latest unfinished run if a later one has ended', async () => {
  expect((await rehearse('shop')).status).toBe(5);
  expect((await rehearse('wiki', ...answers())).status).toBe(0);
  const resumed = await here.run('resume', 'last', ...answers(), '--json');
  expect(resumed.status, resumed.stderr).toBe(0);
  expect(resumed.json()).toMatchObject({ run: { runbook: { id: 'shop-restore' }, state: 'succeeded' } });
  expect((await here.run('resume', 'last')).status).toBe(4);
});

it('names who ended a run only if a person did', async () => {
  await rehearse('wiki', ...answers());
  expect(await markdown()).toContain('| Ended |');
  expect(await markdown()).not.toContain('Ended by');
  await rehearse('shop');
  await here.run('abort', 'last', '--reason', 'Enough', '--by', 'Ola Berg');
  expect(await markdown()).toContain('| Ended by | Ola Berg |');
  const report = Report.parse((await here.run('report', 'last', '--format', 'json')).json());
  expect(report.activation.deactivated_by).toBe('Ola Berg');
});
