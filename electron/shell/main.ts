/**
 * Electron entry point. Each data folder has one app instance, one engine process and one window that can be closed and
 * reopened.
 */
import { mkdirSync, mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  app,
  ipcMain,
  MessageChannelMain,
  Notification,
  powerSaveBlocker,
  protocol,
  session,
  type BrowserWindow,
  type IpcMainEvent,
  type IpcMainInvokeEvent,
  type Session,
} from 'electron';
import { RememberedName, Theme } from '../contract/preferences.ts';
import { configureChromium } from './configure-chromium.ts';
import { dataDirFromCommandLine, EngineSupervisor, type EngineStatus } from './engine-process.ts';
import { FAILURE_PAGE_URL, failurePage, RETRY_URL } from './failure-page.ts';
import { commandLine, handOverToChosenVersion } from './installed-program.ts';
import { servePageCalls } from './page-calls.ts';
import { ParticipantsWindow } from './participants.ts';
import { printOnly } from './print-only.ts';
import { savePreferences, readPreferences } from './preferences.ts';
import {
  restrictNavigation,
  restrictSession,
  ORIGIN,
  CONSOLE_PAGE_URL,
  PARTICIPANTS_PAGE_URL,
  SESSION_PARTITION,
  servePageFiles,
} from './security.ts';
import { viewSite } from './site-viewer.ts';
import { bringToFront, openConsoleWindow, printTargetOf, setMenu, windowPreferences } from './windows.ts';
import { guardUnsavedChanges } from './unsaved-changes.ts';

/** Live-reload server for development. Release builds ignore the variable. */
const devServer = __UNPACKAGED__ ? (process.env['BLACKSTART_DEV_SERVER'] ?? null) : null;

/** Electron's user data is stored in the data folder, so the single-instance lock applies per data folder. */
function settleUserData(dataDir: string): void {
  const folder = join(dataDir, 'window');
  try {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    app.setPath('userData', folder);
  } catch {
    // The engine reports what is wrong with the data folder, but the window must open to display the error.
    app.setPath('userData', mkdtempSync(join(tmpdir(), 'blackstart-window-')));
  }
}

/** Returns index.html with the light theme preset, which avoids a flash of the dark theme. */
function lightThemeHtml(): string {
  return readFileSync(join(__dirname, '..', 'renderer', 'index.html'), 'utf8').replace(
    'data-theme="dark"',
    'data-theme="light"',
  );
}

class Console {
  readonly #dataDir: string;
  readonly #engine: EngineSupervisor;
  #session: Session | undefined;
  #window: BrowserWindow | undefined;
  /** ID of the page's engine connection. Each new document gets a new one. */
  #page: number | null = null;
  /** True if the current document has requested a connection, possibly before the engine was ready. */
  #greeted = false;
  #blocker: number | null = null;
  #quitting = false;
  #wall: ParticipantsWindow | undefined;

  constructor(dataDir: string, engine: EngineSupervisor) {
    this.#dataDir = dataDir;
    this.#engine = engine;
  }

  open(): void {
    const own = session.fromPartition(SESSION_PARTITION);
    this.#session = own;
    restrictSession(own, devServer);
    servePageFiles(own, join(__dirname, '..', 'renderer'), (path) => this.#answer(path));
    servePageCalls((event) => this.#isOurs(event), own);
    this.#wall = new ParticipantsWindow(
      this.#engine,
      own,
      devServer === null ? PARTICIPANTS_PAGE_URL : `${devServer}/participants.html`,
      (state) => this.#window?.webContents.send('participants', state),
    );
    this.#wall.serve((event) => this.#isOurs(event));
    ipcMain.on('page-ready', (event) => this.#greet(event));
    ipcMain.on('keep-theme', (event, given: unknown) => {
      const theme = Theme.safeParse(given);
      if (theme.success && this.#isOurs(event)) savePreferences(app.getPath('userData'), { theme: theme.data });
    });
    ipcMain.on('keep-name', (event, given: unknown) => {
      const name = RememberedName.safeParse(given);
      if (name.success && this.#isOurs(event)) savePreferences(app.getPath('userData'), { name: name.data });
    });
    ipcMain.handle('kept-name', (event) =>
      this.#isOurs(event) ? (readPreferences(app.getPath('userData')).name ?? '') : '',
    );
    this.#engine.onStatus((status) => this.#follow(status));
    this.#engine.onKeepAwake = (keep) => this.#keepAwake(keep);
    this.#engine.start();
    this.show();
  }

  /** Opens the window, or brings it to the front. */
  show(): void {
    if (this.#session === undefined) return;
    if (this.#window !== undefined) {
      bringToFront(this.#window);
      return;
    }
    const window = openConsoleWindow(this.#session, readPreferences(app.getPath('userData')));
    this.#window = window;
    window.on('close', () => savePreferences(app.getPath('userData'), windowPreferences(window)));
    guardUnsavedChanges(window, () => this.#quitting);
    window.on('closed', () => this.#forget(window));
    // The engine runs in its own process, so reloading the page loses no state.
    window.webContents.on('render-process-gone', (_event, { reason }) => {
      if (!this.#quitting && reason !== 'clean-exit' && reason !== 'launch-failed') this.#load();
    });
    this.#load();
  }

  /** Handles a navigation started by the page. Only the retry link is acted on. */
  follow(url: string): boolean {
    if (url === RETRY_URL) {
      this.#engine.retry();
      this.#load();
    }
    return false;
  }

  async quit(): Promise<void> {
    this.#quitting = true;
    await this.#engine.stop();
  }

  #load(): void {
    this.#dropPage();
    const failed = this.#engine.status.state === 'failed';
    const address = failed ? FAILURE_PAGE_URL : devServer === null ? CONSOLE_PAGE_URL : `${devServer}/index.html`;
    // A load rejects if a newer one supersedes it, which is expected.
    this.#window?.loadURL(address).catch(() => undefined);
  }

  #forget(window: BrowserWindow): void {
    if (this.#window !== window) return;
    this.#dropPage();
    this.#window = undefined;
    this.#wall?.close();
    if (!this.#engine.keepAwake) app.quit();
    else if (Notification.isSupported())
      new Notification({ title: 'The recovery is still running', body: 'Reopen Blackstart to view it.' }).show();
  }

  /** Accepts only the console's own page in the window's top frame. */
  #isOurs(event: IpcMainEvent | IpcMainInvokeEvent): boolean {
    const frame = event.senderFrame;
    if (
      this.#window === undefined ||
      event.sender !== this.#window.webContents ||
      frame === null ||
      frame.parent !== null
    )
      return false;
    return frame.url.startsWith(`${ORIGIN}/`) || (devServer !== null && frame.url.startsWith(`${devServer}/`));
  }

  #greet(event: IpcMainEvent): void {
    if (!this.#isOurs(event)) return;
    this.#dropPage();
    this.#greeted = true;
    this.#connect();
  }

  #connect(): void {
    const contents = this.#window?.webContents;
    if (contents === undefined || !this.#greeted || this.#page !== null) return;
    const { port1, port2 } = new MessageChannelMain();
    this.#page = this.#engine.connect(port1);
    if (this.#page !== null) contents.postMessage('engine-port', null, [port2]);
  }

  #dropPage(): void {
    if (this.#page !== null) this.#engine.disconnect(this.#page);
    this.#page = null;
    this.#greeted = false;
  }

  #follow(status: EngineStatus): void {
    switch (status.state) {
      case 'ready':
        if (this.#window?.webContents.getURL() === FAILURE_PAGE_URL) this.#load();
        else this.#connect();
        this.#wall?.connect();
        return;
      case 'starting':
        this.#page = null;
        this.#window?.webContents.send('engine-lost');
        this.#wall?.lose();
        return;
      case 'failed':
        this.#load();
        return;
      default:
        status satisfies never;
    }
  }

  #answer(path: string): { html: string; print: boolean } | null {
    const html = printTargetOf(path);
    if (html !== null) return { html, print: true };
    if (`${ORIGIN}${path}` === CONSOLE_PAGE_URL && readPreferences(app.getPath('userData')).theme === 'light')
      return { html: lightThemeHtml(), print: false };
    const { status } = this.#engine;
    if (`${ORIGIN}${path}` !== FAILURE_PAGE_URL || status.state !== 'failed') return null;
    return { html: failurePage(status.error, this.#dataDir, commandLine()), print: false };
  }

  #keepAwake(keep: boolean): void {
    if (keep && this.#blocker === null) this.#blocker = powerSaveBlocker.start('prevent-display-sleep');
    if (!keep && this.#blocker !== null) {
      powerSaveBlocker.stop(this.#blocker);
      this.#blocker = null;
    }
    if (!keep && this.#window === undefined && !this.#quitting) app.quit();
  }
}

/** Stops the engine before quitting, so it can close the journal. */
function quitInOrder(console: Console): void {
  let state: 'open' | 'ending' | 'ended' = 'open';
  app.on('before-quit', (event) => {
    if (state === 'ended') return;
    event.preventDefault();
    if (state === 'ending') return;
    state = 'ending';
    void console.quit().then(() => {
      state = 'ended';
      app.quit();
    });
  });
}

function start(dataDir: string): void {
  const engine = new EngineSupervisor(dataDir);
  const console = new Console(dataDir, engine);
  restrictNavigation(app, (_contents, url) => console.follow(url));
  app.on('second-instance', () => console.show());
  app.on('activate', () => console.show());
  // `Console` decides whether to quit when the window closes, because a run may be in progress.
  app.on('window-all-closed', () => undefined);
  quitInOrder(console);
  void app.whenReady().then(() => {
    console.open();
    setMenu(devServer !== null);
  });
}

const dataDir = dataDirFromCommandLine();
settleUserData(dataDir);
const isSiteViewer = app.commandLine.hasSwitch('view-site');
configureChromium(isSiteViewer);
if (!isSiteViewer)
  protocol.registerSchemesAsPrivileged([{ scheme: 'app', privileges: { standard: true, secure: true } }]);
const pageToPrint = app.commandLine.getSwitchValue('print-page');
if (isSiteViewer) void viewSite();
else if (pageToPrint !== '') void printOnly(pageToPrint, app.commandLine.getSwitchValue('print-to'));
else if (!handOverToChosenVersion(dataDir) && app.requestSingleInstanceLock()) start(dataDir);
else app.exit(0);
