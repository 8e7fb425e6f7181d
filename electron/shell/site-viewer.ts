/** Shows a rebuilt site, or takes its screenshot. This is a process of its own, with no engine and no console page. */
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';
import { app, BrowserWindow, type Session } from 'electron';
import { errorMessage } from '../contract/error-message.ts';
import { SCREENSHOT_LIMITS, VIEWER_ANSWER, ViewerRequest } from '../contract/rebuilt-site.ts';
import { confinePage, createSiteSession, disableDirectNetwork, loadPage } from './site-session.ts';
import { openSiteWindow } from './site-window.ts';
import { bringToFront, setMenu, WEB_PREFERENCES } from './windows.ts';

const LOAD_TIMEOUT_MS = 15_000;
/** Many applications draw their first page with scripts, after it has loaded. */
const SETTLE_MS = 1_500;
const JPEG_QUALITIES = [80, 50, 20];

export async function viewSite(): Promise<void> {
  disableDirectNetwork();
  // Stdin also ends if Blackstart is killed.
  const input = createInterface({ input: process.stdin }).once('close', () => app.exit(0));
  try {
    const line = await new Promise<string>((resolve) => input.once('line', resolve));
    const request = ViewerRequest.parse(JSON.parse(line));
    await app.whenReady();
    setMenu(false);
    const session = await createSiteSession(request.proxy);
    if (request.purpose === 'screenshot') {
      const jpeg = await takeScreenshot(request, session);
      process.stdout.write(`\n${VIEWER_ANSWER}${jpeg.toString('base64')}\n`);
      return;
    }
    const window = await openSiteWindow(request, session);
    window.on('close', () => app.exit(0));
    input.on('line', () => bringToFront(window));
    process.stdout.write(`\n${VIEWER_ANSWER}\n`);
  } catch (thrown) {
    process.stderr.write(`${errorMessage(thrown)}\n`);
    app.exit(1);
  }
}

async function takeScreenshot({ urls, proxy }: ViewerRequest, session: Session): Promise<Buffer> {
  const { width, height, bytes } = SCREENSHOT_LIMITS;
  app.dock?.hide();
  const { webContents: page } = new BrowserWindow({
    width,
    height,
    show: false,
    frame: false,
    backgroundColor: 'white',
    webPreferences: { ...WEB_PREFERENCES, session, offscreen: true, disableDialogs: true },
  });
  confinePage(page, proxy);
  page.setAudioMuted(true);
  page.setFrameRate(5);
  let hasAnswered = false;
  page.once('did-navigate', () => (hasAnswered = true));
  const loaded = new Promise<void>((resolve) => page.once('did-stop-loading', () => resolve()));
  loadPage(page, urls[0]);
  await Promise.race([loaded, delay(LOAD_TIMEOUT_MS)]);
  await delay(SETTLE_MS);
  if (!hasAnswered) throw new Error('the page did not load');
  const image = (await page.capturePage()).resize({ width });
  for (const quality of JPEG_QUALITIES) {
    const jpeg = image.toJPEG(quality);
    if (jpeg.length > 0 && jpeg.length <= bytes) return jpeg;
  }
  throw new Error('the screenshot is empty or too large');
}
