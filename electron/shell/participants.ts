/**
 * The participants' window, shown on a projector. It is receive-only: its preload script exposes no way to send, and
 * the engine sends it the state of one run and ignores any incoming frames.
 */
import { join } from 'node:path';
import {
  app,
  BrowserWindow,
  MessageChannelMain,
  ipcMain,
  screen,
  type IpcMainInvokeEvent,
  type MessagePortMain,
  type Session,
} from 'electron';
import { OpenParticipantsRequest, type ParticipantsWindowState } from '../contract/bridge.ts';
import { bringToFront, showWhenReady, WEB_PREFERENCES, WINDOW_COLOUR } from './windows.ts';

export interface ParticipantsConnector {
  /** Connects a receive-only page. Returns null if the engine is not ready. */
  connect(port: MessagePortMain, run: string): number | null;
  disconnect(page: number): void;
}

export class ParticipantsWindow {
  readonly #engine: ParticipantsConnector;
  readonly #session: Session;
  readonly #address: string;
  readonly #tell: (state: ParticipantsWindowState) => void;
  #window: BrowserWindow | undefined;
  #run: string | null = null;
  #page: number | null = null;
  #greeted = false;

  /** @param tell called whenever the displayed state changes */
  constructor(
    engine: ParticipantsConnector,
    session: Session,
    address: string,
    tell: (state: ParticipantsWindowState) => void,
  ) {
    this.#engine = engine;
    this.#session = session;
    this.#address = address;
    this.#tell = tell;
  }

  /** @param isOurs returns true if a call is from the console's own page */
  serve(isOurs: (event: IpcMainInvokeEvent) => boolean): void {
    ipcMain.handle('open-participants', (event, given: unknown) => {
      if (!isOurs(event)) throw new Error('This page is not allowed to make this request.');
      this.show(OpenParticipantsRequest.parse(given).run);
    });
    ipcMain.on('participants-ready', (event) => {
      const frame = event.senderFrame;
      if (
        this.#window === undefined ||
        event.sender !== this.#window.webContents ||
        frame === null ||
        frame.parent !== null ||
        !frame.url.startsWith(this.#address)
      )
        return;
      this.#drop();
      this.#greeted = true;
      this.connect();
    });
  }

  show(run: string): void {
    const again = this.#run === run;
    this.#run = run;
    this.#tell({ run });
    if (this.#window !== undefined) {
      bringToFront(this.#window);
      if (!again) this.#load(this.#window);
      return;
    }
    this.#window = this.#open();
    this.#load(this.#window);
  }

  close(): void {
    this.#window?.close();
  }

  /** Connects once the engine is ready and the page has requested a connection. */
  connect(): void {
    if (this.#window === undefined || this.#run === null || !this.#greeted || this.#page !== null) return;
    const { port1, port2 } = new MessageChannelMain();
    this.#page = this.#engine.connect(port1, this.#run);
    if (this.#page !== null) this.#window.webContents.postMessage('engine-port', null, [port2]);
  }

  /** Notifies the page that the engine has exited and the display is stale. */
  lose(): void {
    this.#page = null;
    this.#window?.webContents.send('engine-lost');
  }

  /**
   * Opens full screen on the second display if there is one, and next to the console otherwise. On Wayland, an app
   * cannot position its windows and full screen would cover the console, so the title asks the user to move the window.
   */
  #open(): BrowserWindow {
    const isWayland = app.commandLine.getSwitchValue('ozone-platform') === 'wayland';
    const second = screen.getAllDisplays().find(({ id }) => id !== screen.getPrimaryDisplay().id);
    const window = new BrowserWindow({
      width: 1280,
      height: 800,
      minWidth: 640,
      minHeight: 400,
      useContentSize: true,
      show: false,
      title:
        isWayland && second !== undefined ? 'EXERCISE: move this window to the projector, then press F11' : 'EXERCISE',
      autoHideMenuBar: true,
      backgroundColor: WINDOW_COLOUR.dark,
      ...(second === undefined || isWayland ? {} : { x: second.bounds.x, y: second.bounds.y, fullscreen: true }),
      webPreferences: {
        ...WEB_PREFERENCES,
        preload: join(__dirname, 'participants-preload.cjs'),
        session: this.#session,
      },
    });
    window.on('page-title-updated', (event) => event.preventDefault());
    showWhenReady(window, isWayland ? 'show' : 'showInactive');
    window.on('closed', () => this.#forget(window));
    return window;
  }

  #load(window: BrowserWindow): void {
    this.#drop();
    window.loadURL(this.#address).catch(() => undefined); // A superseded load rejects.
  }

  #drop(): void {
    if (this.#page !== null) this.#engine.disconnect(this.#page);
    this.#page = null;
    this.#greeted = false;
  }

  #forget(window: BrowserWindow): void {
    if (this.#window !== window) return;
    this.#drop();
    this.#window = undefined;
    this.#run = null;
    this.#tell({ run: null });
  }
}
