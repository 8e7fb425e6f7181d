/**
 * Tests how approval signatures are verified in the audit log, a bundle, the bundle's script, an import and a report.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { AuditLogVerification } from '../../electron/contract/audit-log.ts';
import { Report } from '../../electron/contract/report.ts';
import { ReportVerification } from '../../electron/contract/report-signature.ts';
import { systemClock } from '../../electron/engine/base/platform/clock.ts';
import type { EventData, Journal } from '../../electron/engine/audit-log/journal/journal.ts';
import { openJournal } from '../../electron/engine/audit-log/journal/open-journal.ts';
import { createPeople, signApproval, type ApprovalStatement } from '../../electron/engine/audit-log/people/people.ts';
import { renderReport } from '../../electron/engine/reports/run-report/render-report.ts';
import { commandFolder, wikiRunbook, wikiStep, type CommandFolder } from '../support/command-folder.ts';
import { PYTHON } from '../support/python.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { START_COMMAND } from '../support/start-command.ts';
import type { Mode } from '../../electron/contract/vocabulary.ts';
import { generateSigner } from '../support/generate-signer.ts';

useCheapScryptStandIn();

const PASS = 'four quiet words here';
const BOOK = wikiRunbook(
  `## Work\n${wikiStep('gate', 'kind: approve\nby: [vp]')}${wikiStep('look', 'kind: manual\nconfirm: The wiki is up')}`,
  'roles:\n  vp: { approves: true }\n',
);

let here: CommandFolder;
let other: CommandFolder;
const enrol = async (name: string, role: string) =>
  here.run('people', 'enroll', name, '--role', role, '--passphrase-env', 'PASS');
const start = async (mode: Mode, ...more: string[]) =>
  here.run(START_COMMAND[mode], 'wiki.runbook.md', '--operator', 'kim-lee', ...more);
const reportOf = async (laptop: CommandFolder): Promise<Report> =>
  Report.parse((await laptop.run('report', 'last', '--format', 'json')).json());
const statesOf = ({ execution }: Report) => execution[0]?.approvers.map(({ signature }) => signature?.state);

beforeEach(async () => {
  [here, other] = [commandFolder({ PASS }), commandFolder()];
  here.write('wiki.runbook.md', BOOK);
  here.write('answers.yaml', 'approvals: { gate: [{ by: vera-vice, credential_env: PASS }] }\n');
  await enrol('Kim Lee', 'operator');
  await enrol('Vera Vice', 'vp');
});
afterEach(() => [here, other].forEach((laptop) => laptop.remove()));

/** Returns each verifier's result for the last run. */
async function verifyEverywhere() {
  const kindsOf = async (...argv: string[]): Promise<string[]> =>
    AuditLogVerification.parse((await here.run('audit-log', ...argv, '--json')).json()).problems.map(
      ({ kind }) => kind,
    );
  await here.run('audit-log', 'export', 'last', '-o', 'run.zip');
  execFileSync(PYTHON, ['-m', 'zipfile', '-e', 'run.zip', 'unpacked'], { cwd: here.folder });
  const { stdout } = spawnSync(PYTHON, ['unpacked/verify.py'], { cwd: here.folder, encoding: 'utf8' });
  return {
    record: await kindsOf('verify'),
    bundle: await kindsOf('verify-bundle', 'run.zip'),
    script: /PROBLEM: .*approval in entry/u.test(stdout) ? 'bad approval' : stdout.trim().split('\n').at(-1),
    imported: (await other.run('audit-log', 'import', join(here.folder, 'run.zip'))).status,
  };
}
const GOOD = { record: [], bundle: [], script: 'VERIFIED', imported: 0 };
const BAD = { record: ['approval.signature'], bundle: ['approval.signature'], script: 'bad approval', imported: 4 };

async function verifySignedReport(): Promise<string[]> {
  await here.run('abort', 'last', '--reason', 'Enough', '--by', 'Kim Lee');
  await here.run('report', 'sign', 'last', '--as', 'kim-lee', '--passphrase-env', 'PASS');
  await here.run('report', 'last', '-o', 'report.html');
  const said = await here.run('report', 'verify', 'report.html', '--json');
  return ReportVerification.parse(said.json()).problems.map(({ kind }) => kind);
}

interface Forgery {
  statement?: Partial<ApprovalStatement>;
  data?: EventData;
  withOtherKey?: boolean;
  afterRevocation?: boolean;
  twice?: boolean;
}

/** Appends an approval the way anyone with access to the laptop could. An empty `forgery` produces a valid approval. */
async function appendApproval(journal: Journal, forgery: Forgery): Promise<void> {
  const store = (text: string): EventData => {
    const { sha256, size } = journal.blobs.put(Buffer.from(text));
    return { sha256, size };
  };
  const run = [...journal.events({ types: ['run.created'] })][0]?.run ?? '';
  const people = createPeople(journal);
  const signer = forgery.withOtherKey ? generateSigner('person/vera-vice') : await people.unlock('vera-vice', PASS);
  if (forgery.afterRevocation) await people.revoke('vera-vice');
  const said = { run, step: 'gate', person: 'vera-vice', role: 'vp', shown: '-', at: new Date().toISOString() };
  const signature = store(signApproval({ ...said, ...forgery.statement }, signer));
  const who = { step: 'gate', by: 'vera-vice', name: 'Vera Vice', role: 'vp', unattended: false };
  const data = { ...who, statement: store('[]'), signature, ...forgery.data };
  const event = { type: 'step.approved', run, actor: 'person/vera-vice', data } as const;
  journal.appendAll(forgery.twice ? [event, event] : [event]);
}

async function startAndAppend(forgery: Forgery): Promise<void> {
  expect((await start('rehearsal')).status).toBe(5);
  const journal = openJournal({ dataDir: here.data, clock: systemClock() });
  await appendApproval(journal, forgery).finally(() => journal.close());
}

it('a genuine approval still verifies after the approver is revoked and re-enrolled', async () => {
  await start('rehearsal', '--answers', 'answers.yaml');
  await here.run('people', 'revoke', 'vera-vice');
  expect((await enrol('Vera Vice', 'vp')).status).toBe(0);
  expect(statesOf(await reportOf(here))).toEqual(['valid']);
  expect(await verifyEverywhere()).toEqual(GOOD);
  expect(await verifySignedReport()).toEqual([]);
});

it('an approval from before a takeover is not shown as verified, and the new audit log verifies', async () => {
  await start('rehearsal', '--answers', 'answers.yaml');
  await here.run('audit-log', 'export', 'last', '-o', 'run.zip');
  const reasons = ['--reason', '--use-bundle-runbook', '--accept-unknown-laptop'].flatMap((flag) => [flag, 'Ours']);
  await other.run('takeover', join(here.folder, 'run.zip'), '--operator', 'Ola Berg', ...reasons);
  expect(statesOf(await reportOf(other))).toEqual(['other-laptop']);
  expect((await other.run('audit-log', 'verify')).status).toBe(0);
});

it('an approval needs no signature in a tabletop exercise', async () => {
  await here.run('tabletop', 'run', 'wiki.runbook.md', '--answers', here.write('none.yaml', '{}'));
  const journal = openJournal({ dataDir: here.data, clock: systemClock() });
  await appendApproval(journal, { data: { statement: null, signature: null } }).finally(() => journal.close());
  expect(statesOf(await reportOf(here))).toEqual(['simulated']);
  expect(await verifyEverywhere()).toEqual(GOOD);
});

it('control: the entry that the forgeries are based on verifies', async () => {
  await startAndAppend({});
  expect(await verifyEverywhere()).toEqual(GOOD);
});

it.each<[string, Forgery]>([
  ['signed with another key', { withOtherKey: true }],
  ['moved from another step', { statement: { step: 'look' } }],
  ['moved from another run', { statement: { run: 'another-run' } }],
  ['given for another command', { statement: { shown: 'ab'.repeat(32) } }],
  ['given in a role that the person does not have', { statement: { role: 'ceo' }, data: { role: 'ceo' } }],
  ['shown under another name', { data: { name: 'The Director' } }],
  ['stripped of its signature', { data: { statement: null, signature: null } }],
  ['given after a revocation', { afterRevocation: true }],
  ['used twice', { twice: true }],
])('an approval that was %s fails every verifier', async (_, forgery) => {
  await startAndAppend(forgery);
  expect(await verifyEverywhere()).toEqual(BAD);
  const report = await reportOf(here);
  expect(statesOf(report)).toContain('invalid');
  expect(report.deviations.map(({ step }) => step)).toContain('1 gate');
  for (const format of ['html', 'md'] as const) expect(renderReport(report, format)).not.toContain('approved by');
  expect(await verifySignedReport()).toContain('approval.signature');
});

it('detects a report that shows a moved signature as valid', async () => {
  await start('rehearsal', '--answers', 'answers.yaml');
  const report = await reportOf(here);
  const kindsOf = async (): Promise<string[]> => {
    const said = await other.run('report', 'verify', other.write('r.json', renderReport(report, 'json')), '--json');
    return ReportVerification.parse(said.json()).problems.map(({ kind }) => kind);
  };
  expect(await kindsOf()).toEqual(['report.unsigned']);
  report.execution[1]?.approvers.push(...(report.execution[0]?.approvers ?? []));
  expect(await kindsOf()).toEqual(['report.unsigned', 'approval.signature']);
});
