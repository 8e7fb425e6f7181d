/** Tests that names can use any writing system and that two spellings of a name resolve to the same person. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { Report } from '../../electron/contract/report.ts';
import { personId } from '../../electron/engine/audit-log/people/person-name.ts';
import {
  attendanceOf,
  isTabletopReport,
} from '../../electron/engine/reports/run-report/after-action/tabletop-report.ts';
import { commandFolder, errorOf, wikiRunbook, wikiStep } from '../support/command-folder.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

const here = commandFolder({ PASS: 'four words of a kind' });
afterAll(() => here.remove());

async function good(...argv: string[]): Promise<string> {
  const { status, stdout, stderr } = await here.run(...argv);
  expect(status, `${argv.join(' ')}\n${stdout}${stderr}`).toBe(0);
  return stdout;
}
const enroll = (name: string) =>
  here.run('people', 'enroll', name, '--role', 'operator', '--passphrase-env', 'PASS', '--json');
const countRuns = async (): Promise<number> =>
  z.object({ runs: z.array(z.unknown()) }).parse(JSON.parse(await good('runs', '--json'))).runs.length;
const answersWith = (names: readonly string[]): string =>
  here.write('table.yaml', JSON.stringify({ exercise: { participants: names.map((name) => ({ name, role: 'IT' })) } }));

describe("a person's ID", () => {
  it.each([
    ['Олег  Бойко', 'олег-бойко'],
    ['山田\u3000花子', '山田-花子'],
    ['김민준', '김민준'],
    ['प्रिया शर्मा', 'प्रिया-शर्मा'],
    ['علی\u200cرضا', 'علیرضا'],
    ['Søren Strauß', 's-ren-strau'],
    ['Ада Lovelace', 'lovelace'],
  ])('of %s is %s', (name, id) => {
    expect([personId(name), personId(name.normalize('NFD')), personId(id)]).toEqual([id, id, id]);
  });
});

describe('people enroll', () => {
  it('enrols a person who can then operate, approve and sign', async () => {
    expect((await enroll('Олег\u00a0Бойко')).json()).toMatchObject({
      person: { id: 'олег-бойко', name: 'Олег Бойко' },
    });
    await enroll('山田 花子');
    const runbook = here.write(
      'wiki.runbook.md',
      wikiRunbook(wikiStep('go', 'kind: approve\nby: [operator]'), 'roles: { operator: { approves: true } }\n'),
    );
    const answers = here.write('go.yaml', 'approvals: { go: [{ by: 山田 花子, credential_env: PASS }] }\n');
    await good('rehearse', runbook, '--operator', 'Олег Бойко', '--answers', answers);
    await good('action-items', 'add', '--run', 'last', '--title', 'Slow', '--severity', 'low', '--by', '김민준');
    await good('report', 'sign', 'last', '--as', 'олег-бойко', '--passphrase-env', 'PASS');
    await good('report', 'last', '-o', 'report.html');
    await good('report', 'verify', 'report.html');
    await good('audit-log', 'verify');
  });

  it('tells apart names that differ only in another script', async () => {
    expect((await enroll('李 Wei')).json()).toMatchObject({ person: { id: 'wei' } });
    expect((await enroll('张 Wei')).json()).toMatchObject({ person: { id: '张-wei' } });
    expect(errorOf(await enroll('张 wei')).message).toContain('张-wei');
  });

  it.each(['Kim\nLee', 'Kim\u001b[2J', 'Kim \u202eeeL'])('refuses %j', async (name) => {
    expect(errorOf(await enroll(name)).code).toBe('refused');
  });
});

describe('a tabletop', () => {
  it('lists each person once', async () => {
    const names = ['Ким Ли', '李 Wei', '张 Wei', 'علی\u200cرضا'];
    const answers = answersWith([...names, 'Kim\u00a0Lee']);
    await good('tabletop', 'run', 'ransomware', '--answers', answers, '--facilitator', 'Kim\u202fLee');
    const report = Report.parse(JSON.parse(await good('report', 'last', '--format', 'json')));
    expect(isTabletopReport(report) && attendanceOf(report).map(({ name }) => name)).toEqual([...names, 'Kim Lee']);
    await good('report', 'last', '-o', 'table.html');
    expect(readFileSync(join(here.folder, 'table.html'), 'utf8')).toContain('علی\u200cرضا');
  });

  it('is not recorded with a name that is refused, or with empty answers', async () => {
    const before = await countRuns();
    const runbook = here.write('talk.runbook.md', wikiRunbook(wikiStep('look', 'kind: run\nrun: ["true"]')));
    const empty = ['', '# To do\n'];
    for (const file of [answersWith(['???']), ...empty.map((text, index) => here.write(`${index}.yaml`, text))]) {
      expect((await here.run('tabletop', 'run', 'ransomware', '--answers', file)).status).toBe(4);
      expect((await here.run('tabletop', 'run', runbook, '--answers', file)).status).toBe(4);
    }
    const unfilled = here.write('unfilled.yaml', 'exercise: { participants: [] }');
    expect((await here.run('tabletop', 'run', 'ransomware', '--answers', unfilled)).status).toBe(4);
    expect(await countRuns()).toBe(before);
  });
});
