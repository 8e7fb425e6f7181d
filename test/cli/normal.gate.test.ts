/** Works through "Return to normal" for a system whose server is this machine. The host tests release over SSH. */
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { EXIT } from '../../electron/contract/exit-codes.ts';
import { isOpenDifference } from '../../electron/contract/production-comparison.ts';
import { recordDecision } from '../../electron/engine/findings/acceptances.ts';
import type { DataFolder } from '../../electron/engine/data-folder/open/open-data-folder.ts';
import { recordNewSite, recordSiteEvent } from '../../electron/engine/recovery/incident/new-sites.ts';
import { rebuiltNotes } from '../support/rebuilt-notes.ts';
import { ROWS } from '../support/sample-comparison.ts';
import { filesWith } from '../support/secret-traces.ts';
import { judgeIncident } from '../../electron/contract/incident-outcome.ts';
import { readIncidentSummary } from '../../electron/engine/reports/run-report/read-incident.ts';
import { testReboot } from '../../electron/engine/features/return-to-normal/test-reboot.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

const { cli, at, site, record, states, backUp, recover } = rebuiltNotes();
const row = isOpenDifference(ROWS.folder) ? ROWS.folder : expect.fail('not a difference');
const SECRET = 'a-password-from-the-env-file';
let summary = '';

const recordRefresh = (outcome: string): Promise<void> =>
  record((journal) => {
    const data = { system: 'notes', outcome, error: null };
    journal.append({ type: 'snapshot.refreshed', run: null, actor: 'unattended', data });
  });

beforeAll(async () => {
  await recover();
  const paused = [
    { name: 'backup', release: `echo backup >>${at('log')}`, backup: { destination: '/mnt/nas/restic' } },
    {
      name: 'mailer',
      release: `cat ${cli.write('.env', SECRET)} >&2; printf '\\nblackstart: The %s is new.\\n' spool >&2; cd ${at('spool')} && echo mailer >>../log`,
    },
  ];
  const comparison = { differences: [{ id: row.difference.id, item: row.item }], is_complete: true };
  await record((journal) => recordNewSite(journal, site, { dns: [], paused, comparison }));
  summary = (await cli.run('incident', 'show')).stdout;
}, 60_000);
afterAll(() => cli.remove());

it('ends a closed incident with the reasons of its override, and with the list', async () => {
  expect(summary).toMatch(/closed.*with warnings.*Failure: .*code 1.*ICMP is blocked.*0 of 5 done/su);
  expect((await cli.run('status')).stdout).toContain('Return to normal: 0 of 5 done');
  await cli.run('incident', 'report', '-o', 'report.html');
  expect(readFileSync(at('report.html'), 'utf8')).toMatch(/ICMP is blocked.*Release 2 paused jobs/su);
});

it('says where a backup job writes, and releases nothing without consent or with a wrong name', async () => {
  const { status, stderr } = await cli.run('normal', 'release', '--all');
  expect(status).toBe(EXIT.waiting);
  expect(stderr).toContain('It writes to /mnt/nas/restic, and may prune');
  for (const wrong of ['notes/other', 'refresh'])
    expect((await cli.run('normal', 'release', 'notes/backup', wrong, '--yes')).status).not.toBe(0);
  expect(existsSync(at('log'))).toBe(false);
});

it('counts only a stored refresh of the new site, and a release only with its result', async () => {
  const { rebuild } = site;
  await recordRefresh('stored');
  const moved = { rebuild, cutover_at: null, needs_key: false };
  await record((journal) => recordSiteEvent(journal, { type: 'normal.moved', data: moved }));
  await recordRefresh('drifted');
  expect(await states()).toMatchObject({ refresh: 'open' });
  await recordRefresh('stored');
  expect(await states()).toMatchObject({ refresh: 'done' });
  const intent = { rebuild, item: 'notes/backup' };
  await record((journal) => recordSiteEvent(journal, { type: 'normal.releasing', data: intent }));
  expect(await states()).toMatchObject({ refresh: 'open', 'notes/backup': 'failed' });
});

it('continues after a failed release, keeps its output secret, and repeats only that one', async () => {
  const { status, stdout, stderr } = await cli.run('normal', 'release', '--all', '--yes');
  expect(status).toBe(EXIT.bad);
  expect(stdout).toContain('The spool is new.');
  expect(`${stdout}${stderr}`).not.toContain(SECRET);
  expect(filesWith(cli.data, SECRET)).toEqual([]);
  expect(await states()).toMatchObject({ 'notes/mailer': 'failed', 'notes/backup': 'done' });
  mkdirSync(at('spool'));
  expect(await cli.run('normal', 'release', '--all', '--yes')).toMatchObject({ status: 0 });
  expect(readFileSync(at('log'), 'utf8')).toBe('backup\nmailer\n');
});

it('does not take a backup from before the rebuild for the first new one', async () => {
  const verify = () => cli.run('normal', 'verify', '--runbooks', at('books'));
  expect(await verify()).toMatchObject({ status: EXIT.bad, stdout: expect.stringContaining('before the rebuild') });
  backUp('files-2.tar', new Date());
  const { status, stdout } = await verify();
  expect(status, stdout).toBe(0);
});

it('tests the latest backup again once the item is done', async () => {
  const corrupt = cli.write('files-2b.tar', 'not an archive');
  const { status, stderr } = await cli.run('normal', 'verify', '--runbooks', at('books'));
  rmSync(corrupt);
  expect([status, stderr]).toEqual([EXIT.bad, expect.stringContaining('did not pass')]);
  expect(await states()).toMatchObject({ backup: 'done' });
  expect(await cli.run('normal', 'verify', '--runbooks', at('books'))).toMatchObject({ status: 0 });
});

it('leaves the status when all is done, and starts again after another rebuild', async () => {
  await record((journal) =>
    recordDecision(journal, { systems: ['notes'], id: row.difference.id }, { by: 'Kim', reason: 'A cache' }),
  );
  const { stdout } = await cli.run('normal', 'confirm', 'refresh', '--by', 'Kim', '--reason', 'It is retired');
  expect(stdout).toMatch(/5 of 5 done.*by Kim, not verified: It is retired/su);
  expect((await cli.run('status')).stdout).not.toContain('Return to normal');
  const work = { dns: [], paused: [], comparison: null };
  await record((journal) => recordNewSite(journal, { ...site, rebuild: 'another' }, work));
  expect(await states()).toEqual({ refresh: 'open', backup: 'open' });
  expect(await cli.run('audit-log', 'verify')).toMatchObject({ status: 0 });
});

it('releases the routine jobs with one command, and makes the first backup only after its job is released', async () => {
  const run = `tar -cf ${at('files-3.tar')} -C ${cli.folder} note.txt`;
  const paused = [
    ...['digest', 'index'].map((name) => ({ name, release: `touch ${at(name)}`, is_routine: true as const })),
    { name: 'keeper', release: 'false' },
    { name: 'outgoing-mail', release: 'false', effect: 'mail' as const },
    { name: 'save', release: 'true', backup: { destination: null, run: `sleep 1; ${run}` } },
  ];
  await record((journal) => recordNewSite(journal, site, { dns: [], paused, comparison: null }));
  const { stdout } = await cli.run('normal');
  expect(stdout).toMatch(/Release 2 routine jobs.*release --routine.*Release outgoing-mail.*verify --back-up/su);
  expect(await cli.run('normal', 'release', '--routine')).toMatchObject({ status: EXIT.waiting });
  expect(existsSync(at('digest'))).toBe(false);
  expect(await cli.run('normal', 'release', '--routine', '--yes')).toMatchObject({ status: 0 });
  expect(await states()).toMatchObject({ 'notes/index': 'done', 'notes/outgoing-mail': 'open', 'notes/save': 'open' });
  expect(await states()).toMatchObject({ 'notes/keeper': 'open' });
  expect((await cli.run('normal', 'release', '--routine', '--yes')).stderr).toContain('Nothing was released');
  expect(stdout).toMatch(/Release keeper.*prunes\s+no\s+backups/su);

  const backUpNow = () => cli.run('normal', 'verify', '--back-up', '--yes', '--runbooks', at('books'));
  expect((await backUpNow()).stderr).toContain('the paused notes/save');
  await cli.run('normal', 'release', 'notes/save', '--yes');
  expect(await backUpNow()).toMatchObject({ status: 0 });
  expect(await states()).toMatchObject({ backup: 'done' });
});

it('runs the other backup jobs after one has failed, except those that may prune', async () => {
  const job = (name: string, run: string, may_prune: boolean) => ({
    name,
    release: 'true',
    backup: { destination: null, run, may_prune },
  });
  const paused = [
    job('dump', 'echo Fatal: the disk is full >&2; exit 3', false),
    job('prune', `touch ${at('pruned')}`, true),
    job('copy', `touch ${at('copied')}`, false),
  ];
  await record((journal) => recordNewSite(journal, site, { dns: [], paused, comparison: null }));
  await cli.run('normal', 'release', '--all', '--yes');
  const { status, stderr } = await cli.run('normal', 'verify', '--back-up', '--yes', '--runbooks', at('books'));
  expect([status, existsSync(at('copied')), existsSync(at('pruned'))]).toEqual([EXIT.bad, true, false]);
  expect(stderr).toMatch(/dump failed.*code 3.*prune was not run.*the disk is full/su);
  expect(await states()).toMatchObject({ backup: 'failed' });
  expect((await cli.run('normal')).stdout).not.toContain('the disk is full');
});

it('asks only for a lookup of the records that the recovery has switched', async () => {
  const dns = [{ name: 'notes.example.com', type: 'A' as const, old: '192.0.2.1', new: '192.0.2.2' }];
  const listAfter = async (has_switched_dns: boolean): Promise<string> => {
    const moved = { cutover_at: new Date().toISOString(), needs_key: false, awaits_dns: true, has_switched_dns };
    await record((journal) => {
      recordNewSite(journal, site, { dns, paused: [], comparison: null });
      recordSiteEvent(journal, { type: 'normal.moved', data: { rebuild: site.rebuild, ...moved } });
    });
    return (await cli.run('normal')).stdout;
  };
  expect(await listAfter(false)).toMatch(/DNS records to change:\s+notes.example.com/u);
  expect(await listAfter(true)).toMatch(/DNS records to verify:\s+notes.example.com/u);
  expect(await states()).toMatchObject({ dns: 'open' });
});

const asServer = { address: 'new', is_server: true };
const NO_WORK = { dns: [], paused: [], comparison: null };

it('ends with a reboot test that needs consent, nightly tests and a new kit', async () => {
  // No run has this ID, so no command could reach a machine.
  await record((journal) => recordNewSite(journal, { ...site, ...asServer, rebuild: 'unknown' }, NO_WORK));
  const { stdout } = await cli.run('normal');
  expect(stdout).toMatch(/0 of 3 done.*normal reboot new.*has no nightly run.*timer set.*kit pack/su);
  expect(await states()).toEqual({ refresh: 'open', backup: 'open' });
  expect(await cli.run('normal', 'reboot', 'new')).toMatchObject({ status: EXIT.waiting });
  const confirmed = await cli.run('normal', 'confirm', 'reboot:new', '--reason', 'At the console');
  expect(confirmed.stdout).toMatch(/1 of 3 done.*not verified: At the console/su);
});

it('passes the reboot test only after a new boot, with all that ran before any attempt', async () => {
  await record((journal) => recordNewSite(journal, { ...site, ...asServer }, NO_WORK));
  const state = (boot: number, ...running: string[]): string => [`${'a'.repeat(36)} ${boot}`, ...running].join('\n');
  const reboot = async (before: string, after: string): Promise<string> => {
    const answers = [before];
    const request = {
      incident: site.incident,
      server: 'new',
      by: 'Kim',
      signal: new AbortController().signal,
      waitMs: 0,
    };
    await record((_, folder) => {
      // The server is this machine, so each command is replaced by its answer.
      const runTool: DataFolder['runTool'] = (tool) =>
        folder.runTool({ ...tool, stages: [['cat']], stdin: { bytes: Buffer.from(answers.shift() ?? after) } });
      return testReboot({ ...folder, runTool }, request);
    });
    return (await cli.run('normal')).stdout;
  };
  const listWarnings = async (): Promise<string[]> => {
    const warnings: string[] = [];
    await record((reader, { options, runs }) => {
      const summary = readIncidentSummary({ reader, clock: options.clock }, site.incident, (run) => runs.view(run));
      warnings.push(...judgeIncident(summary).warnings.filter((text) => text.includes('reboot')));
    });
    return warnings;
  };
  expect(await reboot(state(1, 'container web'), state(1, 'container web'))).toContain('has not rebooted');
  expect(await reboot(state(1), state(2))).toContain('Down since the reboot: container web.');
  expect(await listWarnings()).toEqual([expect.stringContaining('container web')]);
  expect(await reboot(state(2), state(3, 'container web'))).toContain('✓ Test a reboot of new');
  expect(await listWarnings()).toEqual([]);
  expect(await cli.run('audit-log', 'verify')).toMatchObject({ status: 0 });
});
