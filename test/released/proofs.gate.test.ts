// @needs sqlite3
/**
 * Tests that a release's restore test results, saved runbook, schedule, test reports and index still work. They were
 * recorded by `record-proofs.ts`.
 */
import { spawnSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { globSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { z } from 'zod';
import { Report } from '../../electron/contract/report.ts';
import { ROOT } from '../../scripts/places.mjs';
import { callCommand } from '../support/call-command.ts';
import { readRecorded, releasesWith, unpackHome } from './archives.ts';
import { backUpTill, INSTALLED, PROOF_VIEWS, PROOFS_ENV, PROOFS_HOME } from './proofs-home.ts';
import { whatIsGone } from './what-is-gone.ts';

/** Earlier releases added these to a saved system when they read it. Its files never had them. */
const FORMER_NAME = /\.(?:work|keyring): gone$|\.former\.removed: /u;

const RELEASES = releasesWith('proofs.json');
const Kept = z.object({ at: z.iso.datetime(), views: z.record(z.string(), z.unknown()) });
const installed = ROOT.replace(/\/$/u, '');
const inHome = (name: string): string => join(PROOFS_HOME, name);
const call = (...argv: string[]) => callCommand({ env: PROOFS_ENV, cwd: PROOFS_HOME }, ...argv);

it('has releases with restore tests', () => {
  expect(RELEASES).toEqual(expect.arrayContaining(['85f2703', 'f909ba3']));
});

describe.each(RELEASES)('restore tests of release %s', (release) => {
  const { at, views } = Kept.parse(readRecorded(release, 'proofs.json'));

  beforeAll(() => {
    unpackHome(release, 'proofs', PROOFS_HOME);
    for (const file of ['data/nightly.sh', 'data/timer.json'].map(inHome))
      writeFileSync(file, readFileSync(file, 'utf8').replaceAll(INSTALLED, installed));
  });
  afterAll(() => rmSync(PROOFS_HOME, { recursive: true, force: true }));
  afterEach(() => {
    vi.useRealTimers();
  });

  it.each(Object.entries(PROOF_VIEWS))('its data folder still returns the same information: %s', async (name, argv) => {
    vi.useFakeTimers({ now: Date.parse(at), toFake: ['Date'] });
    const { status, stdout, stderr } = await call(...argv, '--json');
    expect(status, stderr).toBe(0);
    const gone = whatIsGone(views[name], JSON.parse(stdout.replaceAll(installed, INSTALLED)));
    expect(gone.filter((line) => !FORMER_NAME.test(line))).toEqual([]);
  });

  it('an altered test report does not verify', async () => {
    const page = readFileSync(inHome('proof.html'), 'utf8');
    writeFileSync(inHome('altered.html'), page.replace('sales', 'wages'));
    expect((await call('report', 'verify', 'altered.html')).status).toBe(1);
  });

  it('its saved runbook is rehearsed, and the audit log verifies afterwards', async () => {
    expect((await call('rehearse', 'till-restore', '--by', 'Mara Lind')).status).toBe(0);
    expect((await call('audit-log', 'verify')).status).toBe(0);
  });

  it('the report of a live run of its saved runbook shows the restored backup and the data loss', async () => {
    const [older = ''] = globSync(inHome('backups/till-*.sqlite')).sort();
    const madeAt = Date.parse(basename(older).replace(/^till-(.*T\d\d)(\d\d)Z.*/u, '$1:$2Z'));
    const outageAt = new Date(madeAt + 86_400_000).toISOString();
    const enrolled = await callCommand(
      { env: { ...PROOFS_ENV, KIM: 'kim opens the till' }, cwd: PROOFS_HOME },
      'people',
      'enroll',
      'Kim Lee',
      '--role',
      'operator',
      '--passphrase-env',
      'KIM',
    );
    expect(enrolled.status, enrolled.stderr).toBe(0);
    const run = await call(
      'recover',
      'till-restore',
      '--operator',
      'Kim Lee',
      '--incident-start',
      outageAt,
      '--param',
      `backup=${older}`,
      '--param',
      `folder=${inHome('till-restored')}`,
      '--proceed-not-ready',
      'The newest copy is of no use',
      '--acknowledge-unsigned',
      'A draft',
    );
    expect(run.status, run.stderr).toBe(0);
    await call('report', 'last', '--format', 'json', '-o', 'night.json');
    const { data, execution, outage } = Report.parse(JSON.parse(readFileSync(inHome('night.json'), 'utf8')));
    const sha256 = hash('sha256', readFileSync(older));
    const step = execution.find(({ id }) => id === 'restore')?.number;
    expect(data.backups).toMatchObject([{ location: older, sha256, restored_by: step }]);
    expect(outage?.systems).toMatchObject([{ lost_s: 86_400, is_by_copy: true }]);
  });

  // This comes after the live run. On some days it also tests the older backup, whose loss is then measured from its rows.
  it('its timer script tests a new backup with the saved runbook', async () => {
    backUpTill(new Date());
    rmSync(inHome('night.prom'));
    const night = spawnSync('sh', [inHome('data/nightly.sh')], { env: PROOFS_ENV });
    expect(night.status, readFileSync(inHome('data/nightly.log'), 'utf8')).toBe(0);
    expect(readFileSync(inHome('night.prom'), 'utf8')).toMatch(/^blackstart_prove_success 1$/mu);
    expect((await call('timer', 'status')).status).toBe(0);
  });

  it('its timer can be removed', async () => {
    expect((await call('timer', 'remove')).status).toBe(0);
    expect(readFileSync(inHome('table'), 'utf8')).toBe('');
  });
});
