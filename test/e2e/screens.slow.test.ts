/**
 * Visits every screen in the real window: screenshots at both sizes and in both themes, axe checks, and disruptive key
 * presses and window closes.
 */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Locator, Page } from 'playwright';
import decodeQR from 'qr/decode.js';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ROOT } from '../../scripts/places.mjs';
import {
  goAnywhere,
  driveRun,
  DEMO_DRIVE_OPTIONS,
  primaryLabel,
  stepHeading,
  tabTo,
  typeHere,
} from '../support/drive-console.ts';
import { launchConsole, type LaunchedConsole } from '../support/electron.ts';
import { expectAccessible, resize, takePictures } from '../support/look.ts';
import { makeStick } from '../support/kit-stick.ts';
import { TEXTS } from '../support/texts.ts';
import { DRIVE } from '../../renderer/src/screens/kit/texts.ts';
import { FROM_KIT, NEEDS, SIGNER } from '../../renderer/src/screens/recover-from-kit/texts.ts';
import { SERVICES } from '../../renderer/src/screens/services/texts.ts';
import { PEOPLE, ENDORSE } from '../../renderer/src/screens/people/texts.ts';
import { READINESS } from '../../renderer/src/screens/readiness/texts.ts';
import { MODES, PICKER, START } from '../../renderer/src/screens/start/texts.ts';
import { FORM } from '../../renderer/src/components/texts.ts';
import { FAILED_SCREEN } from '../../renderer/src/app/texts.ts';
import { showExamples } from '../support/start-run.ts';
import { goTo, goToChecks, goToRunbook, goToTab } from '../support/go-to.ts';
import { LINES } from '../../renderer/src/screens/run/stages/texts.ts';
import { press, write } from '../support/fill-in.ts';
import { awaitEnterReady, enterToHide, enterToShow, pressEnter } from '../support/press-once.ts';

const dataDir = mkdtempSync(join(tmpdir(), 'blackstart-screens-'));
const pictures = join(ROOT, 'screenshots', 'screens');
let opened: LaunchedConsole;
let page: Page;

beforeAll(async () => {
  mkdirSync(pictures, { recursive: true });
  opened = await launchConsole({ dataDir });
  page = opened.page;
  await page.getByRole('heading', { name: TEXTS.nothingSetUp }).waitFor();
});
afterAll(async () => {
  await opened.close();
  rmSync(dataDir, { recursive: true, force: true });
});

/** Takes a screenshot of the current screen for each size and theme, and runs axe in both themes. */
async function look(name: string): Promise<void> {
  await takePictures({ app: opened.app, page }, pictures, name);
  await expectAccessible(page, name);
}

/** Decodes the QR code from a screenshot, as a camera would. */
async function readQr(code: Locator): Promise<string> {
  const png = (await code.screenshot()).toString('base64');
  const picture = await opened.app.evaluate(({ nativeImage }, data) => {
    const image = nativeImage.createFromDataURL(`data:image/png;base64,${data}`);
    return { ...image.getSize(), pixels: image.toBitmap().toString('base64') };
  }, png);
  return decodeQR({ width: picture.width, height: picture.height, data: Buffer.from(picture.pixels, 'base64') });
}

describe('the screens outside a run', () => {
  it('shows the systems, and the examples when asked', async () => {
    await look('home');
    await showExamples(page, dataDir);
    await look('home-examples');
  });

  it('opens a runbook for reading', async () => {
    await goToRunbook(page, 'Demo: recover a web shop');
    await look('runbook');
  });

  it('checks everything and shows what was found', async () => {
    await goToTab(page, 'overview');
    await page.getByRole('heading', { level: 1, name: 'Demo Shop' }).waitFor();
    await page.getByRole('button', { name: /Run all checks/u }).click();
    // The demo has to create its sample service first.
    await page.getByRole('button', { name: 'Cancel' }).waitFor({ timeout: 90_000 });
    await page.locator('.task').waitFor({ state: 'detached', timeout: 90_000 });
    await page.getByText('Checks passed', { exact: true }).first().waitFor();
    await look('readiness');
    expect(await page.locator('.rungs .counts').count()).toBeGreaterThan(0);
  }, 180_000);

  it('tests a backup with one press, and estimates the full-size restore time', async () => {
    await tabTo(page, page.getByRole('button', { name: 'The backup is intact' }));
    await page.keyboard.press('Enter');
    await page.getByRole('button', { name: /^Run restore test/u }).waitFor();
    await page.keyboard.press('p');
    await expect.poll(() => page.locator('.restore-rate').isVisible(), { timeout: 60_000 }).toBe(true);
    expect(await page.locator('.restore-rate').innerText()).toMatch(
      /Restored .* in .* \(.*\/s\)\..*At this rate, .* would take .*of the .* RTO/su,
    );
    await look('readiness-proven');
  });

  it('marks a service as down, and shows what fails as a result', async () => {
    await goTo(page, 'Service status');
    await page.getByRole('heading', { level: 1, name: TEXTS.nothingDown }).waitFor();
    // Select by name, because the order of services depends on the runbooks.
    await page.getByRole('button', { name: SERVICES.markNamed(false, 'cluster'), exact: true }).click();
    await page.locator('[data-primary]').focus();
    await page.getByText(SERVICES.notSavedYet).waitFor();
    await enterToShow(page, page.getByRole('dialog'));
    await typeHere(page, 'Jonas Weidmann');
    await look('outage-mark');
    await enterToHide(page, page.getByRole('dialog'));
    await page.getByRole('heading', { level: 1, name: '1 service is down' }).waitFor();
    await look('outage');
    await goToChecks(page, 'Verification commands and quarterly drill checklist');
    await page.getByRole('region', { name: READINESS.servicesDown }).getByText('cluster', { exact: true }).click();
    await look('readiness-outage');
    await page.getByRole('button', { name: READINESS.openServiceStatus }).click();
    await page.getByRole('heading', { level: 1, name: '1 service is down' }).waitFor();
    await page.keyboard.press('d');
    await enterToShow(page, page.getByRole('dialog'));
    await typeHere(page, 'Jonas Weidmann');
    await enterToHide(page, page.getByRole('dialog'));
    await page.getByRole('heading', { level: 1, name: TEXTS.nothingDown }).waitFor();
  });

  it('shows due exercises and past results, and starts one with one press', async () => {
    await goTo(page, 'Exercises');
    await page.getByRole('region', { name: 'Exercise schedule' }).waitFor();
    expect(
      await page
        .getByRole('region', { name: /^Results: / })
        .first()
        .innerText(),
    ).toMatch(/from runbook history/u);
    await look('drills');
    await page
      .getByRole('region', { name: 'Exercise schedule' })
      .getByRole('button', { name: /^Start: /u })
      .first()
      .click();
    await page.getByRole('button', { name: /^Start (?:rehearsal|tabletop)/u }).waitFor();
    await page.keyboard.press('Escape');
    await page.getByRole('region', { name: 'Exercise schedule' }).waitFor();
  });

  it('enrols a person, and says when the passphrases differ', async () => {
    await goTo(page, 'Settings');
    await enterToShow(page, page.getByRole('dialog'));
    const dialog = page.getByRole('dialog');
    await typeHere(page, 'Jonas Weidmann');
    const first = dialog.getByLabel(TEXTS.newPassphrase);
    const second = dialog.getByLabel(TEXTS.repeatPassphrase);
    await tabTo(page, first);
    await page.keyboard.type('copper lantern harbour tide');
    await tabTo(page, second);
    await page.keyboard.type('copper lantern harbour tid');
    await look('enrol');
    await enterToShow(page, dialog.getByText(TEXTS.passphrasesDiffer));
    expect(await first.inputValue()).toBe('');
    await tabTo(page, first);
    await page.keyboard.type('copper lantern harbour tide');
    await tabTo(page, second);
    await page.keyboard.type('copper lantern harbour tide');
    await enterToHide(page, dialog);
    await page.getByRole('cell', { name: 'Jonas Weidmann', exact: true }).waitFor();
    await look('people');
  });

  it('shows the kit page', async () => {
    await goTo(page, 'Recovery kit');
    await page.getByRole('region', { name: DRIVE.title }).waitFor();
    await look('kit');
    await goTo(page, 'Settings');
    await page.getByRole('cell', { name: 'Jonas Weidmann', exact: true }).waitFor();
  });

  it('updates the kit from a USB drive with preview, progress and result; a downgrade needs a reason', async () => {
    const stick = makeStick(mkdtempSync(join(dataDir, 'stick-')));
    stick.put('wiki/backups/big.dump', Buffer.alloc(30_000_000, 'dump'));
    await stick.sign(7);
    await opened.app.evaluate(({ dialog }, path) => {
      dialog.showOpenDialog = () => Promise.resolve({ canceled: false, filePaths: [path] });
    }, stick.folder);
    const selectKit = async (): Promise<void> => {
      await goTo(page, 'Recovery kit');
      await page.getByRole('button', { name: FROM_KIT.button }).click();
      await page.getByText(TEXTS.noKnownKey).waitFor();
      await write(page, page.getByLabel(SIGNER.key.label), stick.signer.vkey);
      await page.keyboard.press('Tab');
      await page.getByText(SIGNER.trusted(['kit-maker'])).waitFor();
      await write(page, page.getByLabel('Your name'), 'Jonas Weidmann');
    };
    await selectKit();
    await look('kit-plan');
    await page.getByRole('button', { name: FROM_KIT.submit.import }).click();
    await page.getByText('Kit 7 is imported').waitFor();
    await goToRunbook(page, 'Bring the wiki back');
    stick.take('MANIFEST');
    stick.take('toolbox');
    await stick.sign(6);
    await selectKit();
    for (const text of ['Kit 6 is older than the installed kit', 'toolbox/bell', NEEDS.reason])
      await page.getByText(text).first().waitFor();
    await look('kit-older');
    await goTo(page, 'Settings');
    await page.getByRole('cell', { name: 'Jonas Weidmann', exact: true }).waitFor();
  }, 240_000);

  it('lets a person confirm the identity of one who was enrolled later', async () => {
    const dialog = page.getByRole('dialog');
    await enterToShow(page, dialog);
    await typeHere(page, 'Mira Holt');
    for (const field of [dialog.getByLabel(TEXTS.newPassphrase), dialog.getByLabel(TEXTS.repeatPassphrase)]) {
      await tabTo(page, field);
      await page.keyboard.type('wide amber ferry gate');
    }
    await enterToHide(page, dialog);
    await tabTo(page, page.getByRole('button', { name: PEOPLE.endorseNamed('Mira Holt') }));
    await page.keyboard.press('Enter');
    await dialog.getByLabel(ENDORSE.whoEndorses).selectOption('jonas-weidmann');
    await tabTo(page, dialog.getByLabel(FORM.passphrase));
    await page.keyboard.type('copper lantern harbour tid');
    await look('endorse');
    await enterToShow(page, dialog.getByText(`${TEXTS.notThePassphrase} for Jonas Weidmann`));
    await tabTo(page, dialog.getByLabel(FORM.passphrase));
    await page.keyboard.type('copper lantern harbour tide');
    await enterToHide(page, dialog);
    await page.getByText(PEOPLE.endorsed('Mira Holt')).waitFor();
    expect(await page.getByRole('button', { name: PEOPLE.endorseNamed('Jonas Weidmann') }).count()).toBe(0);
  });

  it('verifies the audit log, and shows a checkpoint as words and as a QR code', async () => {
    await goTo(page, 'Settings');
    await page.getByRole('heading', { level: 1 }).waitFor();
    await page.getByRole('button', { name: 'Verify audit log' }).press('Enter');
    await page.getByText(TEXTS.recordIntact).waitFor();
    await look('record');
    await tabTo(page, page.getByRole('button', { name: 'Create checkpoint…', exact: true }));
    await page.keyboard.press('Enter');
    await page.locator('.words-big').waitFor();
    await look('checkpoint');
    expect(await readQr(page.locator('.qr'))).toBe(await page.getByLabel('Signed note', { exact: true }).textContent());
    await page.keyboard.press('Escape');
  });

  it('reports a screen that fails to render, and renders it again', async () => {
    await page.evaluate(
      'globalThis.sound = Date.prototype.getUTCDate; Date.prototype.getUTCDate = () => { throw new Error("no such day"); }',
    );
    // The clock re-renders every second, which calls the broken date method.
    await page.getByRole('heading', { name: FAILED_SCREEN.head.title }).waitFor();
    await page.screenshot({ path: join(pictures, 'not-drawn.png') });
    await page.evaluate('Date.prototype.getUTCDate = globalThis.sound');
    await enterToHide(page, page.getByRole('heading', { name: FAILED_SCREEN.head.title }));
    opened.complaints.length = 0;
  });

  it('lists the keyboard shortcuts, and opens any screen by name', async () => {
    await page.keyboard.press('?');
    await page.getByRole('heading', { name: 'Keyboard shortcuts' }).waitFor();
    await look('keys');
    await page.keyboard.press('Escape');
    await page.keyboard.press('Control+k');
    await page.getByPlaceholder('Search screens').waitFor();
    await look('palette');
    await page.keyboard.type('exercises');
    await page.keyboard.press('ArrowDown');
    await page.keyboard.press('Enter');
    await page.getByRole('heading', { level: 1 }).waitFor();
    expect(await page.locator('.rail [aria-current=page]').textContent()).toContain('Exercises');
  });
});

describe('a run', () => {
  it('of the demo is a rehearsal, also when it is chosen for a recovery', async () => {
    await goAnywhere(page, 'Start recovery');
    // The imported wiki is the only system, so the screen opens with its form.
    await page.getByRole('region', { name: START.who }).waitFor();
    await press(page, page.getByRole('button', { name: MODES.live.change }));
    await page.getByRole('checkbox', { name: 'Bring the wiki back', checked: true }).press('Space');
    await write(page, page.getByLabel(PICKER.search), 'first-drill');
    await enterToHide(page, page.locator('.startpage'));
    await page.locator('body[data-mode=rehearsal] .clocks').waitFor({ timeout: 60_000 });
    await look('run-manual');
  });

  it('ignores single-letter shortcuts while a field has focus', async () => {
    await tabTo(page, page.getByLabel('Note (optional)'));
    await page.keyboard.type('snd');
    expect(await page.getByLabel('Note (optional)').inputValue()).toBe('snd');
    expect(await page.getByRole('dialog').count()).toBe(0);
  });

  it('keeps a draft that was dismissed with Esc', async () => {
    await page.locator('.now-step > .scroll').focus();
    await page.keyboard.press('s');
    await page.getByRole('dialog').waitFor();
    await typeHere(page, 'Nobody to ask');
    await look('skip');
    await page.keyboard.press('Escape');
    expect(await page.getByRole('dialog').count()).toBe(0);
    await page.keyboard.press('s');
    expect(await page.getByRole('dialog').getByRole('textbox').inputValue()).toBe('Nobody to ask');
    await page.keyboard.press('Escape');
    expect(await stepHeading(page)).toContain('Assess the impact');
  });

  it('requests an approval with its full context', async () => {
    await driveRun(page, { ...DEMO_DRIVE_OPTIONS, stopAt: /^Approve/u }, 90_000);
    await page.locator('.now-step input[type=password]').waitFor();
    await look('approval');
    expect(await stepHeading(page)).toContain('Get approval');
  });

  it('does not run two steps while Enter is held', async () => {
    await press(page, page.getByRole('button', { name: LINES.switchPace(true) }));
    await page.getByRole('button', { name: LINES.switchPace(false) }).waitFor();
    await driveRun(page, { ...DEMO_DRIVE_OPTIONS, stopAt: /^Run step 7/u }, 60_000);
    await look('run-start');
    const key = {
      key: 'Enter',
      code: 'Enter',
      windowsVirtualKeyCode: 13,
      nativeVirtualKeyCode: 13,
      text: '\r',
      unmodifiedText: '\r',
    };
    const client = await page.context().newCDPSession(page);
    const repeat = async (times: number): Promise<void> => {
      for (let count = 0; count < times; count += 1)
        await client.send('Input.dispatchKeyEvent', { type: 'keyDown', autoRepeat: true, ...key });
    };
    await awaitEnterReady(page, 'Run step 7');
    await client.send('Input.dispatchKeyEvent', { type: 'keyDown', ...key });
    await expect
      .poll(async () => {
        await repeat(20);
        const label = await primaryLabel(page);
        return label === 'Retry' ? page.locator('main').innerText() : label; // Show the on-screen error if this fails.
      })
      .toMatch(/^Run step 8/u);
    await repeat(300);
    expect(await primaryLabel(page)).toMatch(/^Run step 8/u);
    await client.send('Input.dispatchKeyEvent', { type: 'keyUp', ...key });
    await pressEnter(page, 'Run step 8');
  }, 150_000);

  it('continues while the window is closed, and is shown when it reopens', async () => {
    await expect.poll(() => primaryLabel(page)).toMatch(/^Run step 9/u);
    const heading = await stepHeading(page);
    const again = opened.app.waitForEvent('window');
    await opened.app.evaluate(({ BrowserWindow, app }) => {
      const window = BrowserWindow.getAllWindows()[0];
      window?.once('closed', () => {
        app.emit('activate');
      });
      window?.close();
    });
    page = await again;
    await page.locator('.clocks').waitFor();
    expect(await page.locator('body').getAttribute('data-mode')).toBe('rehearsal');
    expect(await stepHeading(page)).toBe(heading);
  });

  it('reflows to one column at 200 % zoom without losing content', async () => {
    await resize({ app: opened.app, page }, 1280, 800);
    await opened.app.evaluate(({ BrowserWindow }) => {
      BrowserWindow.getAllWindows()[0]?.webContents.setZoomFactor(2);
    });
    await expect.poll(() => page.evaluate('innerWidth')).toBe(640);
    await page.screenshot({ path: join(pictures, 'run-zoom-200.png') });
    expect(await page.evaluate('document.documentElement.scrollWidth <= innerWidth')).toBe(true);
    for (const part of ['.clocks', '.line-list', '.now-step', '.actions'])
      expect(await page.locator(part).isVisible()).toBe(true);
    await opened.app.evaluate(({ BrowserWindow }) => {
      BrowserWindow.getAllWindows()[0]?.webContents.setZoomFactor(1);
    });
  });
});
