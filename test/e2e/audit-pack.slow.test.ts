/** Exports an audit pack from the window, and verifies it in a plain browser window from `file://`. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { ROOT } from '../../scripts/places.mjs';
import { SEARCH } from '../../renderer/src/app/texts.ts';
import { AUDIT_PACK, RESTORE_TESTS, SUMMARY } from '../../renderer/src/screens/reports/texts.ts';
import { FORGER, signPack, unzip, zipOf, type ZipEntry } from '../support/audit-pack.ts';
import { commandFolder, wikiRunbook, wikiStep } from '../support/command-folder.ts';
import { goAnywhere } from '../support/drive-console.ts';
import { answerSaveDialogs, launchConsole } from '../support/electron.ts';
import { expectAccessible, takePictures } from '../support/look.ts';

const PICTURES = join(ROOT, 'screenshots');
const here = commandFolder();
afterAll(() => here.remove());
let handedOver = { zip: '', verifier: '', fingerprint: '' };

it('exports the pack with one button, and opens the summary', async () => {
  here.write(
    'wiki.runbook.md',
    wikiRunbook(wikiStep('restore', "kind: run\nrun: ['true']\nmodes: { rehearsal: run }")),
  );
  execFileSync('tar', ['-czf', 'site.tgz', 'wiki.runbook.md'], { cwd: here.folder });
  await here.run('prove', 'site.tgz', '--full-size', '1MB');
  await here.run('runbook', 'add', 'wiki.runbook.md', '--by', 'Kim');
  await here.run('rehearse', 'wiki.runbook.md');
  const opened = await launchConsole({ dataDir: here.data });
  onTestFinished(() => opened.close());
  const { page, app } = opened;
  await answerSaveDialogs(app, here.folder);
  await page.getByRole('heading', { level: 1 }).waitFor();
  await goAnywhere(page, 'audit p', SEARCH.auditPack);
  await page.getByRole('region', { name: RESTORE_TESTS.title }).getByText('site.tgz', { exact: true }).waitFor();
  await page.getByRole('region', { name: RESTORE_TESTS.title }).scrollIntoViewIfNeeded();
  await takePictures(opened, PICTURES, 'reports-all');
  await page.getByRole('button', { name: AUDIT_PACK.export }).press('Enter');
  const result = page.getByRole('region', { name: AUDIT_PACK.title }).getByRole('status');
  await result.getByText(AUDIT_PACK.sendSeparately).waitFor();
  handedOver = {
    zip: await result
      .getByText(/\.zip$/u)
      .last()
      .innerText(),
    verifier: await result.getByText(/verifier\.html$/u).innerText(),
    fingerprint: await result.locator('dd b').innerText(),
  };
  await expectAccessible(page, 'audit pack');
  await takePictures(opened, PICTURES, 'reports-audit-pack');
  await goAnywhere(page, 'year', SEARCH.summary);
  await page.frameLocator('iframe').getByText('Requirements and tests').waitFor();
  await page.getByRole('button', { name: SUMMARY.back }).waitFor();
  await takePictures(opened, PICTURES, 'reports-summary');
  expect(opened.complaints).toEqual([]);
});

it('verifies that pack offline, and names what was changed, removed or added', async () => {
  const { zip, verifier, fingerprint } = handedOver;
  const app = join(here.folder, 'browser');
  mkdirSync(app);
  writeFileSync(
    join(app, 'index.js'),
    `const { app, BrowserWindow } = require('electron');
    app.setPath('userData', __dirname);
    app.whenReady().then(() => new BrowserWindow().loadFile(${JSON.stringify(verifier)}));`,
  );
  writeFileSync(join(app, 'package.json'), '{ "main": "index.js" }');
  const browser = await launchConsole({ dataDir: here.data, app });
  onTestFinished(() => browser.close());
  const { page } = browser;
  const result = page.getByRole('status');
  const select = async (path: string, input = '#file'): Promise<string> => {
    await page.locator(input).setInputFiles(path);
    await result.getByText(`Selected: ${path.split(/[\\/]/u).at(-1)}`, { exact: true }).waitFor();
    return result.innerText();
  };
  const selectZip = async (name: string, entries: readonly ZipEntry[]): Promise<string> => {
    writeFileSync(join(here.folder, name), await zipOf(entries));
    return select(join(here.folder, name));
  };
  const look = async (name: string): Promise<void> => {
    await expectAccessible(page, name);
    await takePictures(browser, PICTURES, `verifier-${name}`);
  };

  expect(await select(zip)).toMatch(/^\? Not verified/u);
  await look('unconfirmed');
  await page.getByLabel('Enter the device key fingerprint').fill(fingerprint.toUpperCase().replaceAll(' ', '\n'));
  expect(await result.innerText()).toMatch(/^✓ Verified/u);
  await look('verified');

  const files = await unzip(zip);
  const folder = join(here.folder, 'extracted');
  for (const [path, bytes] of files) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), bytes);
  }
  expect(await select(folder, '#folder')).toMatch(/^✓ Verified: the audit pack/u);
  expect(await select(join(folder, 'summary.html'))).toMatch(/^✓ Verified: the report/u);

  const altered = Buffer.from(String(files.get('summary.html')).replace('2 passed', '9 passed'));
  writeFileSync(join(here.folder, 'altered.html'), altered);
  expect(await select(join(here.folder, 'altered.html'))).toMatch(/^× Failed.*altered\.html was changed/su);
  files.set('summary.html', altered);
  expect(await selectZip('forged.zip', signPack([...files], FORGER))).toMatch(/^× Failed.*does not match/su);
  files.delete('action-items.html');
  await selectZip('tampered.zip', [...files, ['<img src=x>\u202Elmth.txt', '']]);
  expect(await result.getByRole('listitem').allInnerTexts()).toEqual([
    'summary.html was changed.',
    'action-items.html is missing.',
    '<img src=x>‹U+202E›lmth.txt was added.',
  ]);
  await look('failed');
  expect(browser.complaints).toEqual([]);
});
