import { readFileSync } from 'node:fs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { spawnInTerminal } from '../support/at-terminal.ts';
import { commandFolder, wikiRunbook, wikiStep } from '../support/command-folder.ts';
import { RunAnswer } from '../integration/command-line.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

const FRONT =
  'roles: { operator: {}, approver: {} }\nsecrets: { pw: { sources: [prompt], prompt: Password of the wiki } }\n';
const ENV = { PRIYA: 'priya opens the safe', RUTH: 'ruth opens the door' };

function place(body: string): ReturnType<typeof commandFolder> & { book: string } {
  const folder = commandFolder(ENV);
  onTestFinished(() => folder.remove());
  return { ...folder, book: folder.write('wiki.runbook.md', wikiRunbook(`## Work\n${body}`, FRONT)) };
}

describe('a live recovery in a terminal', () => {
  it('completes with a wrong secret, an approval, a decision and an interrupt along the way', async () => {
    const { folder, data, book, run, write } = place(
      wikiStep('fetch', "kind: run\nrun: [cat, '{{runbook_dir}}/wiki.dump']") +
        wikiStep(
          'choose',
          'kind: decide\nquestion: Which server?\nas: server\noptions: { old: { label: The old one }, new: { label: A new one } }',
        ) +
        wikiStep(
          'log-in',
          "kind: run\nrun: [cmp, '{{secret_file:pw}}', '{{runbook_dir}}/known']\napprove: { by: [approver] }",
        ) +
        wikiStep('told', 'kind: manual\nconfirm: The team knows.'),
    );
    await run('people', 'enroll', 'Priya Raman', '--role', 'operator', '--passphrase-env', 'PRIYA');
    await run('people', 'enroll', 'Ruth Adeyemi', '--role', 'approver', '--passphrase-env', 'RUTH');
    const env = { PATH: process.env['PATH'] ?? '' };
    const first = spawnInTerminal(['recover', book, '--data-dir', data], { env, cwd: folder });
    await first.at('Operator (number or name)', 'Priya Raman');
    await first.at('Passphrase for Priya Raman:', 'something else');
    await first.at('Passphrase for Priya Raman:', ENV.PRIYA);
    await first.at('Incident start (UTC)', '');
    await first.at('Incident start (UTC)', 'lunch');
    await first.at('Incident start (UTC)', '2999-01-01 10:00');
    await first.at('is in the future');
    await first.at('Incident start (UTC)', '2020-04-25 14:30');
    await first.at('Reason for starting anyway', 'a drill');
    await first.at('Reason for starting anyway', 'no checks yet');
    await first.at('No such file or directory');
    write('wiki.dump', 'pages');
    write('known', 'right-secret');
    await first.at('Select an action', 'a');
    await first.at('Type abort', 'a'); // Anything but the full word lets the run continue.
    await first.at('Select an action', 'r');
    await first.at('Select an option by number', '?');
    await first.at('Select an action', ''); // Return to the prompt.
    await first.at('Select an option by number', '7');
    await first.at('is not in the list');
    await first.at('Select an option by number', '2');
    await first.at('Approved by (number or name', '\u0003');
    const left = await first.end();
    expect(left.status).toBe(5);
    expect(left.shown).toMatch(/To resume, run:\s+npm .*run -s blackstart -- resume \S+ --data-dir/u);

    const second = spawnInTerminal(['resume', 'last', '--data-dir', data], { env, cwd: folder });
    await second.at('Passphrase for Priya Raman:', ENV.PRIYA);
    await second.at('Approved by (number or name', '1');
    await second.at('Passphrase for Ruth Adeyemi:', ENV.RUTH);
    await second.at('Password of the wiki', 'wrong-secret');
    await second.at('Select an action', 't');
    await second.at('Password of the wiki', 'right-secret');
    await second.at('The team knows.', 'yes');
    await second.at('Is Wiki working again?', '');
    const done = await second.end();
    expect(done.status, done.shown).toBe(0);
    expect(`${left.shown}${done.shown}`).not.toMatch(/(?:right|wrong)-secret|opens the/u); // Secrets are never echoed.
    const { steps, outage_at } = RunAnswer.parse((await run('status', 'last', '--json')).json()).run;
    expect(outage_at).toBe('2020-04-25T14:30:00.000Z');
    expect(steps.map(({ state }) => state)).toEqual(['succeeded', 'succeeded', 'succeeded', 'succeeded']);
  });

  it('does not prompt for the outage time when run from an answers file', async () => {
    const { folder, data, book, run, write } = place(wikiStep('told', 'kind: manual\nconfirm: The team knows.'));
    await run('people', 'enroll', 'Priya Raman', '--role', 'operator', '--passphrase-env', 'PRIYA');
    const answers = write('answers.yaml', 'confirmations: { told: { note: By phone } }');
    const given = ['--operator', 'priya-raman', '--acknowledge-unsigned', 'a drill', '--proceed-not-ready', 'a drill'];
    const typist = spawnInTerminal(['recover', book, '--data-dir', data, '--answers', answers, ...given], {
      env: { PATH: process.env['PATH'] ?? '' },
      cwd: folder,
    });
    await typist.at('Passphrase for Priya Raman:', ENV.PRIYA);
    await typist.at('Without --incident-start');
    expect((await typist.end()).status).toBe(0);
  });
});

describe('a runbook with stages in a terminal', () => {
  it('needs one Enter per stage, shows the output, and stops before destructive steps', async () => {
    const { folder, data, run, write } = place('');
    const print = (id: string): string => wikiStep(id, `kind: run\nrun: [printf, '%s pages', ${id}]`);
    const slow = wikiStep(
      'slow',
      `kind: run\nrun: [sh, -c, 'until [ -e ${folder}/go ]; do sleep 0.1; done; sleep 0.2']`,
    );
    const wipe = wikiStep(
      'wipe',
      `kind: run\nrun: [rm, -rf, '{{run_dir}}/old']\nmodes: { rehearsal: { run: [rm, -rf, '{{run_dir}}/old'] } }`,
    );
    const book = write(
      'wiki.runbook.md',
      wikiRunbook(
        `## Fetch\n${print('one')}${print('two')}${slow}\n## Restore\n${print('three')}${print('four')}${wipe}`,
        'pace: lines\n',
      ),
    );
    const typist = spawnInTerminal(['rehearse', book, '--data-dir', data], {
      env: { PATH: process.env['PATH'] ?? '' },
      cwd: folder,
    });
    await typist.at('Press Enter to start stage 1', '');
    await typist.at('│ two pages', ''); // An early Enter must not start a stage.
    write('go', '');
    await typist.at('Press Enter to start stage 2', 'l');
    await typist.at('Press Enter to run this step', '');
    await typist.at('Press Enter to run this step', 'l');
    await typist.at('Press Enter to continue stage 2', '');
    await typist.at('Type yes to start this step', '\u0003');
    expect((await typist.end()).status).toBe(5);
    expect((await run('status', 'last')).stdout).toMatch(
      /1 +Fetch +Done.*\n.*2 +Restore +Needs input[^]*wipe +waiting/u,
    );
    expect((await run('status', 'last', '--steps')).stdout).toMatch(/one +succeeded/u);
  });
});

describe('an unattended run', () => {
  it('reports the input it needs, and resumes with the suggested file and command', async () => {
    const { book, run } = place(
      wikiStep('told', 'kind: manual\nconfirm: The team knows.') +
        wikiStep('look', "kind: run\nrun: [ls, '{{runbook_dir}}/later']"),
    );
    const waiting = await run('rehearse', book);
    expect(waiting.status).toBe(5);
    expect(waiting.stderr).toContain('Step told requires confirmation: The team knows.');
    const file = /--answers (\S+)/u.exec(waiting.stderr)?.[1] ?? '';
    expect(readFileSync(file, 'utf8')).toBe('confirmations:\n  told: {}\n');
    const failed = await run('resume', 'last', '--answers', file);
    expect(failed.status).toBe(1);
    expect(failed.stderr).toMatch(/later'?: No such file[^]*resume \S+ --retry --answers /u);
    const ended = await run('abort', 'last', '--reason', 'only a test', '--by', 'Kim Lee', '--json');
    expect(ended.status, ended.stderr).toBe(0);
    expect(RunAnswer.parse(ended.json()).run.state).toBe('aborted');
  });
});
