import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { ExportedPack, PackVerification } from '../../electron/contract/audit-pack.ts';
import { systemClock } from '../../electron/engine/base/platform/clock.ts';
import { openJournal } from '../../electron/engine/audit-log/journal/open-journal.ts';
import { inspectFile } from '../../electron/verifier/inspect-file.ts';
import { decideVerdict } from '../../electron/verifier/verdict.ts';
import { FINGERPRINT, unzip } from '../support/audit-pack.ts';
import { commandFolder, errorOf, wikiRunbook, wikiStep } from '../support/command-folder.ts';
import { PYTHON } from '../support/python.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { prepareLedger } from '../support/ledger.ts';

useCheapScryptStandIn();

const PASSPHRASE = 'four quiet words here';
const here = commandFolder({ PASS: PASSPHRASE });
const auditor = commandFolder();
const run = (...argv: string[]) => here.run(...argv, '--runbooks', '.');
const textOf = (html: Buffer | undefined): string => String(html).replaceAll(/(?:<[^>]+>)+/gu, ' ');
let pack: ExportedPack;
let files: Map<string, Buffer>;
let appended: string[];

async function exportPack(...argv: string[]): Promise<ExportedPack> {
  const result = await run('report', 'pack', '--json', ...argv);
  expect(result).toMatchObject({ status: 0 });
  return ExportedPack.parse(result.json());
}

function readEvents() {
  const journal = openJournal({ dataDir: here.data, clock: systemClock() });
  try {
    return [...journal.events({})];
  } finally {
    journal.close();
  }
}

async function verify(path: string, ...argv: string[]) {
  const result = await auditor.run('report', 'verify', path, '--json', ...argv);
  return { status: result.status, ...PackVerification.parse(result.json()) };
}

beforeAll(async () => {
  here.write(
    'wiki.runbook.md',
    wikiRunbook(wikiStep('restore', "kind: run\nrun: ['true']\nmodes: { rehearsal: run }")),
  );
  execFileSync('tar', ['-czf', 'site.tgz', 'wiki.runbook.md'], { cwd: here.folder });
  await run('prove', 'site.tgz', '--by', 'Kim', '--full-size', '1MB');
  here.write('site.tgz', '');
  await run('prove', 'site.tgz', '--by', 'Kim');
  await run('prove', resolve('docs/examples/wiki/backup'));
  await run('people', 'enroll', 'Kim Lee', '--role', 'operator', '--passphrase-env', 'PASS');
  const rehearse = () => run('rehearse', 'wiki.runbook.md', '--operator', 'kim-lee');
  await rehearse();
  await run('report', 'sign', 'last', '--as', 'kim-lee', '--passphrase-env', 'PASS');
  await rehearse();
  const item = ['--runbook', 'wiki-restore', '--severity', 'medium', '--by', 'Kim'];
  await run('action-items', 'add', ...item, '--title', 'Buy a <b>safe</b>');
  const before = readEvents().length;
  pack = await exportPack();
  appended = readEvents()
    .slice(before)
    .map(({ type }) => type);
  files = await unzip(pack.path);
});
afterAll(() => {
  here.remove();
  auditor.remove();
});

test('a pack has the plan, the summary, passes and failures, and an index that links each file', () => {
  expect([...files.keys()].map((path) => path.replace(/\d{4}-\d\d-\d\d-/u, '')).sort()).toEqual([
    'MANIFEST',
    'action-items.html',
    'findings.html',
    'index.html',
    'recoveries/passed-wiki-2.html',
    'recoveries/passed-wiki.html',
    'recovery-plan.html',
    'restore-tests/failed-site.html',
    'restore-tests/passed-site.html',
    'summary.csv',
    'summary.html',
  ]);
  const links = [...String(files.get('index.html')).matchAll(/href="([^#"]+)"/gu)].map(([, path]) => path);
  expect([...links, 'MANIFEST', 'index.html'].sort()).toEqual([...files.keys()].sort());
  expect(textOf(files.get('index.html'))).toMatch(
    /✓ 1 passed × 1 failed.*Signed by Kim Lee\..*No person signed it\./su,
  );
  expect(String(files.get('action-items.html'))).toContain('Buy a &#x3C;b>safe');
  expect(Buffer.concat([...files.values()]).includes(PASSPHRASE)).toBe(false);
});

test('the index says what the pack lacks', () => {
  expect(pack.absent).toEqual([
    'Tabletop exercises: none are recorded in this period.',
    'Key ceremonies and verifications: none are recorded in this period.',
    '1 run report lacks personal signatures. Like the test reports, each is signed only by the device key.',
    '1 test of a built-in example is not included.',
  ]);
  for (const text of pack.absent) expect(textOf(files.get('index.html'))).toContain(text);
});

test('the audit log gains one entry for the pack, and none for each page', () => {
  expect(appended.filter((type) => !type.includes('checkpoint'))).toEqual(['pack.exported']);
});

test('the verifier and the fingerprint are handed over outside the zip', async () => {
  expect(readFileSync(pack.verifier, 'utf8')).toContain('<title>Verify an audit pack</title>');
  expect(readFileSync(pack.verifier, 'utf8'), 'not every browser has it').not.toContain('Temporal');
  expect((await run('audit-log', 'key')).stdout).toContain(pack.fingerprint);
  const { stdout } = await run('report', 'pack');
  expect(stdout).toMatch(/-2\.zip\n.*another channel.*blackstart-verifier\.html\n/su);
  expect(stdout).toContain(pack.fingerprint);
});

test('another computer verifies the pack only with its fingerprint', async () => {
  expect(await verify(pack.path)).toMatchObject({ status: 1, verdict: 'unconfirmed' });
  expect(await verify(pack.path, '--trust', pack.fingerprint.toUpperCase())).toMatchObject({ status: 0, ok: true });
  expect(await verify(pack.path, '--trust', join(here.data, 'keys/device.vkey'))).toMatchObject({ status: 0 });
  expect(errorOf(await auditor.run('report', 'verify', pack.path, '--trust', 'zoo zoo', '--json')).code).toBe('usage');
  expect((await run('report', 'verify', pack.path)).status).toBe(0);
  expect((await run('report', 'verify', pack.path, '--trust', FINGERPRINT)).status).toBe(1);
});

test('each page has its own signature, and a changed, missing or added file in the folder is named', async () => {
  const folder = join(auditor.folder, 'pack');
  const trust = ['--trust', pack.fingerprint];
  execFileSync(PYTHON, ['-m', 'zipfile', '-e', pack.path, folder]);
  for (const path of [...files.keys()].filter((name) => name.endsWith('.html'))) {
    const { stdout } = await auditor.run('report', 'verify', join(folder, path), ...trust);
    expect(stdout, path).toMatch(/^The (?:report is valid|draft is intact, but NO person)/u);
  }
  execFileSync(PYTHON, ['-m', 'zipfile', '-c', join(auditor.folder, 'again.zip'), folder]);
  for (const path of [folder, 'again.zip']) expect(await verify(path, ...trust)).toMatchObject({ status: 0 });
  writeFileSync(join(folder, 'summary.html'), String(files.get('summary.html')).replace('1 failed', '0 failed'));
  rmSync(join(folder, 'action-items.html'));
  symlinkSync('index.html', join(folder, 'start.html'));
  expect(await verify(folder, ...trust)).toMatchObject({
    status: 1,
    problems: [
      { kind: 'file.changed', path: 'summary.html' },
      { kind: 'file.missing', path: 'action-items.html' },
      { kind: 'file.added', path: 'start.html' },
    ],
  });
});

test('the browser does not call a report forged that has only personal signatures, as early releases wrote', async () => {
  const signed = [...files.values()].map(String).find((html) => /Operator, signed/iu.test(html)) ?? '';
  const verdictOf = async (html: string) =>
    decideVerdict(await inspectFile(new Blob([html]), 'report.html'), [pack.fingerprint]);
  expect(await verdictOf(signed.slice(0, signed.lastIndexOf('<!--')))).toMatchObject({
    verdict: 'unconfirmed',
    headline: expect.stringContaining('older format'),
  });
  expect((await verdictOf(`${signed}<p>Approved</p>`)).verdict).toBe('failed');
});

test('a signed revision is kept beside its later draft, and an incident without a run is included', async () => {
  for (const argv of [
    ['report', 'sign', 'last', '--as', 'kim-lee', '--passphrase-env', 'PASS'],
    ['report', 'complete', 'last', '--by', 'Kim Lee', '--answers', here.write('facts.yaml', 'retention: 7 years\n')],
    [
      'incident',
      'open',
      'Fire',
      '--incident-start',
      new Date().toISOString(),
      '--runbook',
      'wiki-restore',
      '--by',
      'Kim Lee',
    ],
  ]) {
    const { status, stderr } = await run(...argv);
    expect(status, stderr).toBe(0);
  }
  const later = await unzip((await exportPack('-o', 'later.zip')).path);
  expect(textOf(later.get('index.html'))).toMatch(
    /✓ 2 passed \(4 entries below\).*\(revision 1\).*\(with later entries\).*Incident: Fire No recovery was started/su,
  );
  expect([...later.keys()].filter((path) => path.startsWith('recoveries/'))).toHaveLength(4);
});

test('an earlier period has nothing that happened later', async () => {
  const earlier = await unzip((await exportPack('2020', '-o', '2020.zip')).path);
  expect([...earlier.keys()].filter((path) => path.includes('/'))).toEqual([]);
  expect(textOf(earlier.get('action-items.html'))).toContain('No action items were open.');
});

test('a wrong period or file name is refused', async () => {
  for (const argv of [['26'], ['--from', '2026-02-30'], ['--from', '2999-01-01'], ['-o', 'wiki.runbook.md']])
    expect(errorOf(await run('report', 'pack', '--json', ...argv)).code).toBe('usage');
  expect(errorOf(await run('report', 'pack', '--json', '-o', 'gone/pack.zip')).code).toBe('disk');
});

test('a test whose result is gone, and a laptop without a plan, are stated', async () => {
  const other = commandFolder();
  onTestFinished(() => other.remove());
  await other.run('prove', other.write('site.tgz', ''));
  for (const name of readdirSync(other.data, { recursive: true, encoding: 'utf8' }))
    if (/^blobs.*[0-9a-f]{60}$/u.test(name)) rmSync(join(other.data, name));
  const { absent, path } = ExportedPack.parse((await other.run('report', 'pack', '--json')).json());
  expect(absent).toContain('Recovery plan: not included. This laptop has no systems to recover.');
  expect(textOf((await unzip(path)).get('index.html'))).toContain('No report. The audit log has no result');
});

test('a test from before a system was saved counts for it, and its backup check has a report', async () => {
  const ledger = prepareLedger();
  execFileSync('tar', ['-czf', 'unrelated.tgz', 'accounts.csv'], { cwd: ledger.folder });
  for (const at of [ledger.backups, 'unrelated.tgz']) await ledger.run('prove', at);
  await ledger.add();
  const year = async () => (await ledger.run('report', 'year', '--json')).json();
  const before = [{ system: 'ledger' }, { system: 'unrelated', systems: [] }];
  expect(await year()).toMatchObject({ systems: ['ledger'], tests: before });
  await ledger.run('ready', 'ledger');
  await ledger.add({ backups: { books: { at: join(ledger.folder, 'moved') } } });
  expect(await year()).toMatchObject({ systems: ['ledger'], tests: [...before, { is_check: true }] });
  const { path } = ExportedPack.parse((await ledger.run('report', 'pack', '--json')).json());
  const pages = await unzip(path);
  expect(textOf(pages.get('index.html'))).not.toContain('No report');
  const report = [...pages.values()].find((page) => page.includes('A backup of Ledger was'));
  expect(textOf(report)).toContain(ledger.archive);
  expect(await ledger.run('report', 'verify', path)).toMatchObject({ status: 0 });
});
