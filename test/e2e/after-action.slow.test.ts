// @needs poppler
/**
 * Tests the tabletop report in the real window: it is listed, a new facilitator can sign it, and its first page fits on
 * one sheet.
 */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from 'playwright';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { TABLETOPS } from '../../renderer/src/screens/exercises/texts.ts';
import { ENROL } from '../../renderer/src/screens/people/texts.ts';
import { REPORT, SIGN_REPORT } from '../../renderer/src/screens/audit-log/texts.ts';
import { ROOT } from '../../scripts/places.mjs';
import { commandFolder } from '../support/command-folder.ts';
import { launchConsole, type LaunchedConsole } from '../support/electron.ts';
import { goTo } from '../support/go-to.ts';
import { expectAccessible, takePictures } from '../support/look.ts';

const pictures = join(ROOT, 'screenshots', 'after-action');
const many = <T>(length: number, make: (number: number) => T): T[] =>
  Array.from({ length }, (_, index) => make(index + 1));
const words = (length: number): string =>
  'Whoever manages the Warehouse must know where the spare keys are. '.repeat(40).slice(0, length);
const ROLES = ['managing director', 'IT', 'legal', 'finance and press', 'security'];
const NAMES = ['Aylin Kaya', 'Nina Vogt', 'Paul Okafor', 'Mira Sandoval', 'Tomas Berg'];
const USUAL = {
  plan: { title: 'Usual', organisation: 'Nordkai Supplies' },
  participants: NAMES.map((name, index) => ({
    name,
    role: ROLES[index],
    absent: index === 2 ? 'on a plane' : undefined,
  })),
  ratings: {
    'objective-1': { rating: 'P', reason: 'Aylin Kaya took charge after 6 min.' },
    'objective-2': { rating: 'M', reason: 'The offline disk was found, but all five key sheets were in one safe.' },
    'objective-3': { rating: 'S', reason: 'Decided in 4 min, with the reasons written down.' },
    'objective-4': { rating: 'U', reason: 'Nobody knew the authority’s deadline or the insurer’s number.' },
  },
  notes: [
    { kind: 'decision', text: 'Take every server off the network', who: 'Nina Vogt' },
    { kind: 'decision', text: 'Restore Shop first, from the offline disk', who: 'Tomas Berg' },
    { kind: 'decision', text: 'Do not pay', who: 'Aylin Kaya' },
    { kind: 'strength', text: 'One person led from the first minutes' },
    { kind: 'lesson', text: 'Nobody had the number of the police' },
    { kind: 'lesson', text: 'Write down who must be told about stolen data', owner: 'Paul Okafor', due: '2040-10-20' },
    { kind: 'lesson', text: 'Keep the five key sheets in five places', owner: 'Tomas Berg', due: '2040-10-09' },
  ],
};
const CROWDED = {
  ...USUAL,
  plan: { title: 'Crowded' },
  participants: many(20, (number) => ({ name: `${NAMES[number % 5]} ${number}`, role: ROLES[number % 5] })),
  notes: [
    ...USUAL.notes,
    ...many(30, (number) => ({ kind: 'decision', text: words(20 + 3 * number), who: 'Aylin Kaya' })),
  ],
};
const MAX_LENGTH = {
  plan: {
    title: `Longest ${words(190)}`,
    organisation: words(200),
    story: words(2000),
    objectives: many(20, (number) => ({ id: `goal-${number}`, text: words(300) })),
  },
  participants: many(100, (number) => ({ name: `P${number} ${words(100)}`, role: words(100) })),
  ratings: Object.fromEntries(many(20, (number) => [`goal-${number}`, { rating: 'M', reason: words(900) }])),
  notes: many(12, () => [
    ...['decision', 'strength', 'lesson'].map((kind) => ({ kind, text: words(900), who: words(150) })),
    { kind: 'lesson', text: words(900), owner: words(150) },
  ]).flat(),
};

describe('the report of a tabletop', { timeout: 600_000 }, () => {
  const here = commandFolder();
  let opened: LaunchedConsole;
  let page: Page;
  async function look(name: string): Promise<void> {
    await takePictures(opened, pictures, name);
    await expectAccessible(page, name, { iframes: false });
  }

  beforeAll(async () => {
    mkdirSync(pictures, { recursive: true });
    for (const [name, exercise] of Object.entries({ longest: MAX_LENGTH, crowded: CROWDED, usual: USUAL })) {
      const answers = here.write('table.yaml', JSON.stringify({ exercise }));
      const held = await here.run(
        'tabletop',
        'run',
        'ransomware',
        '--answers',
        answers,
        '--facilitator',
        'Jonas Reuter',
      );
      expect(held.status, held.stderr).toBe(0);
      await here.run('report', 'last', '-o', `${name}.html`);
    }
    opened = await launchConsole({ dataDir: here.data });
    page = opened.page;
  });
  afterAll(async () => {
    await opened.close();
    here.remove();
  });

  it.each(['usual', 'crowded', 'longest'])('fits its summary on one page: %s', async (name) => {
    const pdf = await opened.app.evaluate(
      async ({ BrowserWindow }, html) => {
        const window = new BrowserWindow({ show: false, webPreferences: { partition: 'a-browser' } });
        await window.loadURL(`data:text/html;base64,${html}`);
        const bytes = await window.webContents.printToPDF({ preferCSSPageSize: true, printBackground: true });
        window.destroy();
        return bytes.toString('base64');
      },
      readFileSync(join(here.folder, `${name}.html`), 'base64'),
    );
    const path = join(pictures, `${name}.pdf`);
    writeFileSync(path, pdf, 'base64');
    const [first = '', second = ''] = execFileSync('pdftotext', ['-layout', path, '-'], { encoding: 'utf8' }).split(
      '\f',
    );
    expect(first).toContain('Draft of revision 1');
    expect(second.trim()).toMatch(/^Timeline/u);
    if (name === 'crowded') for (const person of CROWDED.participants) expect(first).toContain(`${person.name} `);
  });

  it('is listed with its result, and signed by a facilitator who was not enrolled', async () => {
    await goTo(page, 'Reports');
    await page.getByRole('row', { name: /^Usual .*Failed .*2 of 4 objectives met/u }).waitFor();
    await look('reports');
    await goTo(page, 'Exercises');
    const row = page.getByRole('row', { name: /Usual Failed/u });
    await row.getByText(TABLETOPS.toDo(4, 4)).scrollIntoViewIfNeeded();
    await look('exercises');
    await row.getByRole('button').click();
    await page.getByRole('button', { name: REPORT.enrolToSign }).waitFor();
    expect(await page.getByText(REPORT.noDebrief).count()).toBe(0);
    await page.frameLocator('iframe').getByText('Facilitator, not signed').waitFor();
    await look('report');
    await page.getByRole('button', { name: REPORT.enrolToSign }).click();
    const passphrases = page.getByRole('dialog').locator('input[type=password]');
    for (const index of [0, 1]) await passphrases.nth(index).fill('three wet gulls on a post');
    await page.getByRole('button', { name: ENROL.submit('Jonas Reuter') }).click();
    await page.getByRole('button', { name: REPORT.enrolToSign }).waitFor({ state: 'hidden' });
    await page.getByRole('button', { name: REPORT.sign }).click();
    await passphrases.fill('three wet gulls on a post');
    await page.getByRole('button', { name: SIGN_REPORT.dialog.label }).click();
    await page.frameLocator('iframe').getByText('Facilitator, signed').waitFor();
  });
});
