/**
 * The participants' window, for the projector. It only listens: its preload exposes nothing to send with, and the engine
 * serves its port with one run's situation and reads no frame that comes back.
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
import { OpenParticipantsRequest, type ParticipantsWindowState } from './contract/bridge.ts';
import { bringToFront, showWhenReady, WEB_PREFERENCES, WINDOW_COLOUR } from './windows.ts';

export interface ParticipantsConnector {
  /** Connects a listening page. Null when no engine serves pages now. */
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

  /** @param tell hears of every change of what is shown */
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

  /** @param isOurs whether a call comes from the console's own page */
  serve(isOurs: (event: IpcMainInvokeEvent) => boolean): void {
    ipcMain.handle('open-participants', (event, given: unknown) => {
      if (!isOurs(event)) throw new Error('This page may not ask for that.');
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

  /** When the engine serves pages, and the page has asked. */
  connect(): void {
    if (this.#window === undefined || this.#run === null || !this.#greeted || this.#page !== null) return;
    const { port1, port2 } = new MessageChannelMain();
    this.#page = this.#engine.connect(port1, this.#run);
    if (this.#page !== null) this.#window.webContents.postMessage('engine-port', null, [port2]);
  }

  /** The engine is gone; what is on the wall is from before. */
  lose(): void {
    this.#page = null;
    this.#window?.webContents.send('engine-lost');
  }

  /**
   * On the second screen where there is one, full screen; else beside the console. On Wayland a program cannot place its
   * windows, and a full screen would cover the console. There the title asks the person to move the window.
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
    window.loadURL(this.#address).catch(() => undefined); // a load that another one overtakes rejects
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
