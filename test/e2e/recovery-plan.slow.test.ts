// @needs ssss, poppler
/** Prints the recovery plan to PDF, on the command line without a display and in the window. */
import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { CHECKLIST } from '../../renderer/src/screens/home/texts.ts';
import { PLAN, PLAN_LABELS } from '../../renderer/src/screens/recovery-plan/texts.ts';
import { ensureElectron } from '../../scripts/electron-runtime.mjs';
import { ROOT } from '../../scripts/places.mjs';
import { commandFolder } from '../support/command-folder.ts';
import { answerSaveDialogs, launchConsole } from '../support/electron.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { addCompany, CONTACTS, linkSystem, PLANTED, runWell } from '../support/planned-company.ts';

const cli = commandFolder({ ELECTRON_OVERRIDE_DIST_PATH: (await ensureElectron()).dist });
const pictures = join(ROOT, 'screenshots', 'recovery-plan');

const pagesOf = (name: string): string[] =>
  execFileSync('pdftotext', ['-layout', join(cli.folder, name), '-'], { encoding: 'utf8' })
    .split('\f')
    .slice(0, -1);

beforeAll(async () => {
  await addCompany(cli);
  cli.write('snapshot.key', `${PLANTED.snapshotKey}\n`);
  await runWell(
    cli,
    'keys',
    'create',
    '--key',
    'snapshots',
    '--secret-file',
    'snapshot.key',
    '--unused-key',
    '--folder',
    'sheets',
    '--people',
    'Nina Berg,Tomas Öberg,Aylin Kaya',
    '--threshold',
    '2',
    '--organisation',
    'Acme Ltd',
  );
}, 120_000);
afterAll(() => cli.remove());

it('the command line prints numbered pages, without gaps or repeated custodians', async () => {
  await runWell(cli, 'plan', '-o', 'plan.pdf');
  mkdirSync(pictures, { recursive: true });
  copyFileSync(join(cli.folder, 'plan.pdf'), join(pictures, 'plan.pdf'));
  const pages = pagesOf('plan.pdf');
  expect(pages[0]).toMatch(/Acme Ltd.*What to do first.*any 2 of 3 shares.*Contents.*fingerprint/su);
  for (const [index, page] of pages.entries()) expect(page).toContain(`Page ${index + 1} of ${pages.length}`);
  for (const page of pages.slice(0, -1)) expect(page.match(/^.*\S/gmu)?.length).toBeGreaterThan(25);
  expect(pages.join('').match(/Share 3 +Aylin Kaya/gu)).toHaveLength(1);
  expect(pages.length).toBeLessThanOrEqual(6);
});

it('the start page reports an outdated plan, and the kit page saves a new one', async () => {
  cli.write('shop/contacts.yaml', CONTACTS.replace('960201', '960999'));
  await linkSystem(cli, 'shop');
  const opened = await launchConsole({ dataDir: cli.data });
  onTestFinished(() => opened.close());
  const { page, app } = opened;
  const look = async (name: string): Promise<void> => {
    await takePictures(opened, pictures, name);
    await expectAccessible(page, name);
  };
  await page.getByText('The contacts changed.').waitFor();
  await look('home');
  await page.getByRole('button', { name: CHECKLIST.kit.action }).click();
  const card = page.getByRole('region', { name: PLAN.title });
  await card.getByText(PLAN_LABELS.outdated.word, { exact: true }).waitFor();
  await app.evaluate(({ dialog }) => {
    dialog.showSaveDialog = () => Promise.resolve({ canceled: true, filePath: '' });
  });
  await card.getByRole('button', { name: PLAN.savePdf }).click();
  await card.getByRole('button', { name: PLAN.savePdf, disabled: false }).waitFor();
  expect((await cli.run('plan', '--check')).status).toBe(1);
  await answerSaveDialogs(app, cli.folder);
  await card.getByRole('button', { name: PLAN.rename }).click();
  await card.getByLabel(PLAN.organisation.label).fill('Acme Group');
  await look('outdated');
  await card.getByRole('button', { name: PLAN.savePdf }).click();
  await card.getByText(PLAN.pdfName).waitFor();
  await look('current');
  expect(pagesOf(PLAN.pdfName)[0]).toMatch(/Acme Group.*960999/su);
  expect((await cli.run('plan', '--check')).status).toBe(0);
  await card.getByRole('button', { name: PLAN.saveHtml }).click();
  await card.getByText(PLAN.htmlFile.name).waitFor();
  expect(readFileSync(join(cli.folder, PLAN.htmlFile.name), 'utf8')).toContain('Acme Group');
  await runWell(cli, 'report', 'verify', PLAN.htmlFile.name);
});
