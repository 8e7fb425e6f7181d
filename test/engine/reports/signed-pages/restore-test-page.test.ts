import { execFileSync } from 'node:child_process';
import { afterAll, expect, test } from 'vitest';
import type { RestoreTest } from '../../../../electron/contract/restore-test.ts';
import { openJournal } from '../../../../electron/engine/audit-log/journal/open-journal.ts';
import { signPaper } from '../../../../electron/engine/reports/signed-pages/paper.ts';
import { restoreTestPaper } from '../../../../electron/engine/reports/signed-pages/restore-test-page.ts';
import { systemClock } from '../../../../electron/engine/base/platform/clock.ts';
import { commandFolder } from '../../../support/command-folder.ts';
import { smallRunbook } from '../../../support/run-view.ts';
import { SHOP_PROOF } from './shop-restore-test.ts';

const here = commandFolder();
const auditor = commandFolder();
const journal = openJournal({ dataDir: here.data, clock: systemClock() });
const pageOf = (changed: Partial<RestoreTest> = {}): string =>
  signPaper(journal, restoreTestPaper({ library: { runbooks: () => [] }, journal }, { ...SHOP_PROOF, ...changed }));
const verify = async (page: string) => here.run('report', 'verify', here.write('page.html', page));
afterAll(() => {
  journal.close();
  here.remove();
  auditor.remove();
});

test('the page says what was restored and who chose it, and verifies', async () => {
  const page = pageOf();
  for (const text of [
    '3 min 40 s',
    '1,342',
    '2 min before the backup',
    'from 42 restore points',
    'copper &#x3C;b>meadow',
  ])
    expect(page).toContain(text);
  expect((await verify(page)).stdout).toContain('The report is valid: "The shop backup can be restored"');
});

test.each<[string, (page: string) => string]>([
  ['a changed number', (page) => page.replace('1,342', '1,343')],
  ['text after the signature', (page) => `${page}<p>Approved</p>`],
  ['no signature', (page) => page.slice(0, page.lastIndexOf('<!--'))],
  ['a damaged signature', (page) => page.replace(/.{8}(.{12} -->\n)$/u, 'AAAAAAAA$1')],
])('a page with %s is refused', async (_, change) => {
  expect((await verify(change(pageOf()))).status).toBe(1);
});

test('another laptop needs the key', async () => {
  const file = auditor.write('page.html', pageOf());
  expect((await auditor.run('report', 'verify', file)).stdout).toMatch(/NOT verified.*--trust/su);
  expect((await auditor.run('report', 'verify', file, '--trust', journal.device.vkey)).status).toBe(0);
});

test.each<[Partial<RestoreTest>, string]>([
  [{ outcome: 'fail' }, 'failed its restore test'],
  [{ outcome: 'unknown' }, 'is not verified'],
  [{ level: 'intact' }, 'is not verified'],
])('%o is no success', (changed, words) => {
  expect(pageOf(changed)).toContain(`<h1>The shop backup ${words}</h1>`);
});

test('a backup that was only read is not called restored', () => {
  expect(pageOf({ level: 'restored', evidence: { streamed: true } })).toContain('level reached: read in full');
});

test('the restore time alone does not meet the RTO', () => {
  const runbook = smallRunbook();
  const library = { runbooks: () => [runbook] };
  const page = signPaper(journal, restoreTestPaper({ library, journal }, { ...SHOP_PROOF, runbook: runbook.front.id }));
  expect(page).toContain('Data only; RTO 4 h');
});

test('a failed check is never among those that are left out', () => {
  const checks = Array.from({ length: 30 }, (_, index) => ({ title: `Check ${index}`, ok: index < 29, found: '0' }));
  expect(pageOf({ checks })).toContain('Check 29');
});

test('prove writes the page, and never over a backup', async () => {
  auditor.write('note.txt', 'hello');
  execFileSync('tar', ['-czf', 'site.tgz', 'note.txt'], { cwd: auditor.folder });
  expect((await auditor.run('prove', '--report', 'site.tgz', 'site.tgz')).stderr).toContain('must end in .html');
  const [, written = ''] = /Test report: (.*)/u.exec((await auditor.run('prove', 'site.tgz')).stdout) ?? [];
  await auditor.run('report', 'restore-test', 'last', '-o', 'again.html');
  for (const file of [written, 'again.html'])
    expect((await auditor.run('report', 'verify', file)).stdout).toContain('valid: "The site backup was read in full"');
});
