/** Follows one unattended recovery through the terminal, the JSON output, the report and the annual summary. */
import { afterEach, beforeEach, expect, it } from 'vitest';
import { formatDuration } from '../../electron/contract/wording.ts';
import { AnnualSummary } from '../../electron/contract/annual-summary.ts';
import { RunAnswer } from '../integration/command-line.ts';
import { commandFolder, errorOf, wikiRunbook, wikiStep, type CommandFolder } from '../support/command-folder.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

const START = '2026-03-04 05:00';
const BY = ['--by', 'Ines Roth'];
const ANYWAY = ['--acknowledge-unsigned', 'a test', '--proceed-not-ready', 'a test'];

let here: CommandFolder;
beforeEach(async () => {
  here = commandFolder({ WORDS: 'four words of a kind' });
  await here.run('people', 'enroll', 'Ines Roth', '--role', 'operator', '--passphrase-env', 'WORDS');
});
afterEach(() => here.remove());

/** An unattended run would close an incident that it has opened itself. */
async function recover(step: string, answers = '{}') {
  const front = 'drills: [{ kind: tabletop, title: Quarterly, every: 90d }]\n';
  const runbook = wikiRunbook(`## Restore\n${wikiStep('load', step)}`, front);
  here.write('wiki.runbook.md', runbook.replace('rto: 1h', 'rto: 3650d, rpo: 1h'));
  const plan = ['--runbook', 'wiki-restore', '--runbooks', '.'];
  await here.run('incident', 'open', 'The wiki is lost', '--incident-start', START, ...plan, ...BY);
  const options = ['--incident', 'last', '--answers', here.write('answers.yaml', answers), ...ANYWAY];
  return here.run('recover', 'wiki.runbook.md', '--operator', 'ines-roth', ...options);
}

const pageOne = async () => (await here.run('report', 'last', '--format', 'md')).stdout.split('# Annex')[0] ?? '';
const lastRun = async () => RunAnswer.parse((await here.run('status', 'last', '--json')).json()).run;
const year = async () => AnnualSummary.parse((await here.run('report', 'year', '--json')).json());

it('keeps the recovery time of a run without a decisive step when its incident is closed', async () => {
  const ended = await recover('kind: run\nrun: [echo, loaded]');
  expect(ended.status, ended.stderr).toBe(0);
  const { rto } = await lastRun();
  const close = ['incident', 'close', ...BY, '--recovered', 'yes', '--json'];
  for (const time of ['2026-03-04 05:01 UTC', '2999-01-01 00:00 UTC'])
    expect(errorOf(await here.run(...close, '--recovered-at', time)).code).toBe('usage');
  const closed = await here.run(...close);
  expect(closed.json()).toMatchObject({
    incident: { members: [{ achieved_s: Math.round(rto.achieved_s ?? 0) }] },
    outcome: { ok: true },
  });
  expect((await here.run('report', 'last', '--format', 'json')).json()).toMatchObject({
    outage: { systems: [{ down_s: rto.achieved_s }] },
    results: { rto },
    activation: { restored_at: expect.any(String) },
  });
  const page = await pageOne();
  expect(page).toContain(`was down for ${formatDuration(rto.achieved_s ?? 0)}.`);
  expect(page).toContain('Ines Roth (not authenticated) started');
  expect((await year()).tests).toMatchObject([{ by: 'Ines Roth (not authenticated)' }]);
});

it('takes the time of the restored data from a person, and says so', async () => {
  await recover('kind: run\nrun: [echo, loaded]');
  const close = (time: string) => here.run('incident', 'close', ...BY, '--data-as-of', time, '--json');
  expect(errorOf(await close('2026-03-04 05:01')).message).toContain('later than the incident start');
  await close('2026-03-04 04:40');
  expect((await lastRun()).rpo).toMatchObject({ achieved_s: 1200, met: null });
  expect((await year()).tests).toMatchObject([
    { result: 'inconclusive', detail: expect.stringContaining('as stated') },
  ]);
  expect(await pageOne()).toContain('Ines Roth stated that the data was restored as of 04:40 UTC.');
  await here.run('incident', 'correct', 'last', ...BY, '--data-as-of', '2026-03-04 03:00', '--reason', 'Orders');
  expect((await here.run('runs', '--json')).json()).toMatchObject({
    runs: [{ rpo: { achieved_s: 7200, met: false, stated_by: 'Ines Roth' } }],
  });
  expect((await here.run('audit-log', 'verify')).status).toBe(0);
});

it('exits with 1 after an overridden decisive step, and page one starts with that', async () => {
  const override = 'failures: { load: [{ do: override, reason: It is late, by: Ines Roth }] }';
  const ended = await recover('kind: run\nrun: ["false"]\nrestores_service: true', override);
  expect([ended.status, ended.stdout]).toEqual([1, expect.stringContaining('Recovery not verified')]);
  await here.run('incident', 'close', ...BY, '--recovered', 'yes');
  expect(await pageOne()).toMatch(/Recovery not verified[^]*It is late[^]*## Timeline[^]*failed or was interrupted/u);
});

it('finds no missed exercise for a runbook that was added today', async () => {
  await recover('kind: run\nrun: [echo, loaded]');
  await here.run('runbook', 'add', 'wiki.runbook.md', ...BY);
  const { systems, gaps } = await year();
  expect([systems, gaps.filter(({ text }) => text.includes('Quarterly'))]).toEqual([['wiki'], []]);
});
