// @needs sqlite3
/** Tests the five prerequisites of a system on the command line and in the nightly result. */
import { execFileSync } from 'node:child_process';
import { appendFileSync, readFileSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { isUnfinished, NightlyResult } from '../../electron/contract/nightly.ts';
import { DAY_MS } from '../../electron/contract/wording.ts';
import {
  formatMessage,
  formatSubject,
  toWebhookDocument,
} from '../../electron/engine/features/nightly/format-result.ts';
import { editSystem } from '../../electron/engine/features/editing/edit-system.ts';
import { SnapshotCatalog } from '../../electron/engine/snapshots/store/catalog.ts';
import { readSystems } from '../../electron/engine/data-folder/open/systems-reader.ts';
import { loadHome } from '../../electron/engine/features/status/collect-home.ts';
import { viewSystem } from '../../electron/engine/features/status/system-view.ts';
import { recordNightlyRehearsal } from '../../electron/engine/rebuild/nightly-rehearsals.ts';
import type { CommandFolder } from '../support/command-folder.ts';
import { sampleReading, storeSnapshot } from '../support/snapshots.ts';
import { REBUILT } from '../support/system-row.ts';
import { addTill, openFolder } from '../support/till.ts';
import { forEachPrerequisite } from '../../electron/contract/prerequisites.ts';
import { LOG_LINE, recordSampleComparison, sampleComparison, summaryOf } from '../support/sample-comparison.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { addSmallSystem } from '../support/small-systems.ts';

useCheapScryptStandIn();

const systemFile = (cli: CommandFolder): string => join(cli.folder, 'till', 'system.yaml');

async function extend(cli: CommandFolder, yaml: string, markdown = ''): Promise<void> {
  appendFileSync(systemFile(cli), yaml);
  appendFileSync(join(cli.folder, 'till', 'till-restore.runbook.md'), markdown);
  const added = await cli.run('runbook', 'add', join(cli.folder, 'till'), '--link', '--sign', '--by', 'Kim Lee');
  expect(added.status, added.stdout + added.stderr).toBe(0);
}

async function night(cli: CommandFolder) {
  const { status, stdout } = await cli.run(
    'prove',
    '--all',
    '--older-every',
    '0',
    '--json',
    '--prometheus',
    'night.prom',
  );
  const metrics = readFileSync(join(cli.folder, 'night.prom'), 'utf8');
  return { status, metrics, result: NightlyResult.parse(JSON.parse(stdout)) };
}

async function pageOf(cli: CommandFolder) {
  const folder = openFolder(cli);
  const reader = readSystems(folder.options);
  const [row] = (await loadHome(reader, Date.now())).systems;
  reader.close();
  if (row === undefined) throw new Error('The system is missing.');
  const view = viewSystem(folder, row);
  await folder.close();
  return view;
}

it('a system without snapshots is "Data only" in the nightly result, which still succeeds', async () => {
  const { status, metrics, result } = await night(await addTill());
  expect([status, result.outcome]).toEqual([0, 'pass']);
  expect(metrics).toContain('blackstart_system_verdict{system="till",verdict="data-only"} 1');
  expect(metrics).toContain('blackstart_system_prerequisite{system="till",prerequisite="tls",state="ok"} 0');
  expect(formatMessage(result)).toContain('New:\n- Till: Data only. Backups restore, but only to an existing server.');
  expect(JSON.stringify(toWebhookDocument(result))).not.toContain(result.systems?.[0]?.prerequisites.backups.summary);
});

it('a nightly message says which findings are new, and a finding keeps its start', async () => {
  const cli = await addTill();
  const [first] = (await night(cli)).result.findings ?? [];
  const { result } = await night(cli);
  expect([first?.is_new, result.findings]).toMatchObject([true, [{ id: first?.id, is_new: false }]]);
  expect(formatMessage(result)).toMatch(/Still open:\n- Till: Data only since \d.*\n- Till: To do: Run the checks/u);
  const refused = await cli.run('system', 'accept', 'till', first?.id ?? '', '--reason', 'No time', '--by', 'Kim Lee');
  expect(refused.stderr).toContain('cannot be accepted');
});

it('--not-needed records and withdraws a reason, and changes nothing else', async () => {
  const cli = await addTill();
  const before = readFileSync(systemFile(cli), 'utf8');
  const notNeeded = (value: string) =>
    cli.run('system', 'set', 'Till', '--not-needed', value, '--by', 'Kim Lee', '--json');
  for (const wrong of ['tls', 'dns=None']) expect((await notNeeded(wrong)).status).toBe(2);
  expect((await notNeeded('TLS=Ends at: the "balancer" # 2')).json()).toMatchObject({ signed: true });
  expect((await cli.run('status', 'till')).stdout).toMatch(/TLS +Not needed +Ends at: the "balancer" # 2\./u);
  await notNeeded('tls=none');
  expect(readFileSync(systemFile(cli), 'utf8')).toBe(before);
});

it('the system page names the contacts, omits an empty port, and warns of a key that only this laptop has', async () => {
  const cli = await addTill();
  cli.write('till/key.txt', 'a stand-in key');
  const yaml = `  pg: { postgres: till, port: '{{port}}' }
values: { port: '' }
secrets: { backup_key: { sources: [{ file: key.txt }] } }
`;
  const step = '{ id: open, kind: run, on: pg, run: [psql], env: { KEY: { secret: backup_key } }, budget: 1m }';
  const audience = '{ id: team, title: The boss, channels: [phone] }';
  await extend(
    cli,
    yaml,
    `\n### Open\n\n\`\`\`yaml step\n${step}\n\`\`\`\n\n\`\`\`yaml audience\n${audience}\n\`\`\`\n`,
  );
  const { notify, places, row } = await pageOf(cli);
  expect([notify, places.at(-1)?.title]).toEqual([['The boss'], 'the database till']);
  expect(row.findings.find(({ code }) => code === 'key-on-laptop')?.evidence).toContain('secret backup_key');
});

it('data without a backup is a nightly alarm until it is excluded, and old snapshots go with their backups', async () => {
  const cli = await addTill();
  // The Compose file does not exist, so the refresh fails without contacting a host.
  const settings = 'snapshot: { compose: till, file: gone.yaml, on: server }\n';
  const rebuild = '\n### Install\n\n```yaml step\n{ id: install, kind: rebuild, do: check-target }\n```\n';
  await extend(cli, `  server: laptop\n${settings}not_needed: { tls: None }\n`, rebuild);
  const cache = { kind: 'volume', path: null, workloads: ['web'], owner: null, size: 1, files_of: null } as const;
  const data = [{ ...cache, workloads: ['web'], id: 'volume:cache', name: 'cache' }];
  for (const days of [9, 6, 3]) {
    const reading = await sampleReading({ deployment: { data }, secrets: { APP_KEY: `stand-in-key-${days}` } });
    await storeSnapshot(cli.data, reading, { system: 'till', now: Date.now() - days * DAY_MS });
  }
  const catalog = new SnapshotCatalog(cli.data);
  const ids = catalog.ids('till');
  const made = new Date(Date.now() - DAY_MS / 2);
  utimesSync(join(cli.folder, 'backups/till.sqlite'), made, made);

  const { status, metrics, result } = await night(cli);
  expect([status, result.backups[0]?.outcome, formatSubject(result)]).toEqual([
    1,
    'pass',
    expect.stringMatching(/^NOT READY: Till/u),
  ]);
  expect(metrics).toContain('blackstart_system_prerequisite{system="till",prerequisite="backups",state="failed"} 1');
  expect(result.systems).toMatchObject([{ verdict: 'not-ready', refresh: { outcome: 'failed' }, problems: [] }]);
  expect(metrics).not.toContain('blackstart_snapshot_changes{');
  // The key is locked, so its check is inconclusive. It must still be offered.
  expect((await pageOf(cli)).checks.map(({ id }) => id)).toContain('snapshot-keys');
  expect(catalog.ids('till')).toEqual(ids.slice(-1));

  const folder = openFolder(cli);
  await editSystem(folder, 'till', { exclude: { 'volume:cache': 'A cache' }, master_key: { none: 'None' } }, 'Kim Lee');
  await folder.close();
  expect((await night(cli)).result.systems?.[0]?.prerequisites.backups.state).not.toBe('failed');
});

/** The Compose file does not exist, so a refresh fails without contacting a host. The snapshot key is not available. */
async function addTillWithSnapshots(): Promise<{ cli: CommandFolder; ids: string[] }> {
  const cli = await addTill();
  const settings = 'snapshot: { compose: till, file: gone.yaml, on: server }\nnot_needed: { tls: None }\n';
  const rebuild = '\n### Install\n\n```yaml step\n{ id: install, kind: rebuild, do: check-target }\n```\n';
  await extend(cli, `  server: laptop\n${settings}`, rebuild);
  for (const days of [2, 1]) {
    const reading = await sampleReading({ secrets: { APP_KEY: `stand-in-key-${days}` } });
    await storeSnapshot(cli.data, reading, { system: 'till', now: Date.now() - days * DAY_MS });
  }
  return { cli, ids: new SnapshotCatalog(cli.data).ids('till') };
}

it('a new snapshot that the nightly run cannot rehearse puts the system at risk, until it is rehearsed', async () => {
  const { cli, ids } = await addTillWithSnapshots();
  const pass = async (snapshot = ''): Promise<void> => {
    const folder = openFolder(cli);
    const coverage = { ...REBUILT, snapshot };
    recordNightlyRehearsal(folder.journal, { system: 'till', outcome: 'pass', coverage, seconds: 9 });
    await folder.close();
  };
  await pass(ids[0]);
  const { result } = await night(cli);
  const [till = expect.fail()] = result.systems ?? [];
  expect(till).toMatchObject({ verdict: 'at-risk', rehearsal: { outcome: 'unknown' } });
  expect(till.because).toContain(`${ids[1]}. The snapshot key is locked or missing. Unlock`);
  expect(formatSubject(result)).toMatch(/^At risk: Till/u);
  expect((await pageOf(cli)).row).toMatchObject({ because: till.because, fix: { action: 'rehearse' } });
  await pass(ids[1]);
  expect((await pageOf(cli)).row.verdict).not.toBe('at-risk');
});

it('a refresh records its failure, and runs the snapshot checks that have no current result', async () => {
  const { cli, ids } = await addTillWithSnapshots();
  const refresh = (...options: string[]) => cli.run('system', 'refresh', 'till', ...options);
  const images = async () => (await pageOf(cli)).row.prerequisites.images.state;
  const failed = (await refresh('--skip-checks', '--json')).json();
  const { last } = new SnapshotCatalog(cli.data).history('till');
  expect([failed, last]).toMatchObject([{ systems: [last] }, { outcome: 'failed', snapshot: { id: ids[1] } }]);
  expect(await images()).toBe('not-checked');
  const { stdout, stderr } = await refresh();
  expect(stderr).toContain('Checking the prerequisites');
  expect([await images(), stdout]).toEqual(['ok', expect.stringContaining('\n  Not checked: ')]);
  expect((await refresh()).stderr).not.toContain('Checking the prerequisites');
});

it('a failed measurement of production raises a warning, and its cause stays on the laptop', async () => {
  const { cli } = await addTillWithSnapshots();
  const { result } = await night(cli);
  const [till = expect.fail()] = result.systems ?? [];
  const refresh = { ...(till.refresh ?? expect.fail()), error: null };
  const prerequisites = forEachPrerequisite((one) => ({ ...till.prerequisites[one], state: 'ok' as const }));
  const measured = { ...till, verdict: 'ready' as const, prerequisites, refresh, rehearsal: null, problems: [] };
  const unmeasured = { ...measured, refresh: { ...refresh, baseline_error: 'Cannot list /srv/payroll.' } };
  expect([measured, unmeasured].map(isUnfinished)).toEqual([false, true]);
  expect([result.outcome, formatSubject(result)]).toEqual(['warn', expect.stringMatching(/^Server unreachable/u)]);
  const sent = JSON.stringify(toWebhookDocument({ ...result, systems: [unmeasured] }));
  expect(sent).toContain('Production was not measured.');
  expect(sent).not.toContain('payroll');
});

it('a difference is listed, raises the nightly alarm without its log, and counts until it is accepted', async () => {
  const { cli } = await addTillWithSnapshots();
  const show = () => cli.run('system', 'comparison', 'Till');
  const accept = (...args: string[]) => cli.run('system', 'accept', 'till', ...args, '--by', 'Kim Lee', '--json');
  expect((await show()).stdout).toContain('Not compared: To compare this system, refresh its snapshot');
  await recordSampleComparison(cli, 'till');
  const { not_ready: failed, at_risk: risky } = summaryOf(sampleComparison());
  const listed = await show();
  expect(listed.status).toBe(1);
  expect(listed.stdout).toContain(`system accept till ${failed[0]} --reason REASON`);
  expect(listed.stdout).toContain(`| ${LOG_LINE}`);
  for (const control of ['\u001b', '\u202e', '\nlong']) expect(listed.stdout).not.toContain(control);

  const { status, result } = await night(cli);
  expect([status, formatMessage(result)]).toEqual([1, expect.stringContaining('- Till: Not ready. Service resizer')]);
  expect(JSON.stringify(result)).toContain(LOG_LINE);
  expect(JSON.stringify(toWebhookDocument(result))).not.toContain(LOG_LINE);

  for (const wrong of [[], ['--reason', ' '], ['--undo'], ['000000000000', '--reason', 'Unused']])
    expect((await accept(...failed, ...wrong)).status).toBeGreaterThan(1);
  expect((await show()).stdout).not.toContain('Accepted by');
  expect((await accept(...failed, '--reason', 'Unused')).json()).toMatchObject({ verdict: 'at-risk' });
  await accept(...risky, '--reason', 'Harmless');
  expect(await show()).toMatchObject({
    status: 0,
    stdout: expect.stringMatching(/Accepted by Kim Lee on .*: Unused/u),
  });
  expect((await accept(...failed, '--undo')).json()).toMatchObject({ verdict: 'not-ready' });

  await cli.run('report', 'pack', '-o', 'pack.zip');
  execFileSync('python3', ['-m', 'zipfile', '-e', 'pack.zip', 'pack'], { cwd: cli.folder });
  expect(readFileSync(join(cli.folder, 'pack/comparisons.html'), 'utf8')).toContain('Harmless');
  expect(readFileSync(join(cli.folder, 'pack/findings.html'), 'utf8')).toMatch(/ open, 1 accepted[^]*Harmless/u);
});

it('a system is not ready while the runbook of its dependency is invalid', async () => {
  const { cli } = await addTillWithSnapshots();
  const login = await addSmallSystem(cli, 'login');
  await extend(cli, 'depends_on: [login]\n');
  appendFileSync(join(login, 'login.runbook.md'), '\n### Broken\n\n```yaml step\n{ id: broken }\n```\n');
  expect((await pageOf(cli)).row).toMatchObject({
    verdict: 'not-ready',
    because: expect.stringContaining('A runbook of Login is invalid.'),
  });
});
