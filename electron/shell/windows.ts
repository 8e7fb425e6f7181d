/** Creates the console window, prints documents, and holds the settings that all windows share. */
import { randomUUID } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { BrowserWindow, Menu, screen, type Session, WebContentsView } from 'electron';
import type { Preferences } from '../contract/preferences.ts';
import { ORIGIN } from './security.ts';

/** Background colour before the page has rendered. */
export const WINDOW_COLOUR = { dark: '#0f1216', light: '#f6f7f9' } as const;

/** Applied to every window. Background throttling is disabled, so countdowns stay accurate in a covered window. */
export const WEB_PREFERENCES = {
  contextIsolation: true,
  sandbox: true,
  nodeIntegration: false,
  webviewTag: false,
  navigateOnDragDrop: false,
  spellcheck: false,
  backgroundThrottling: false,
} as const;

export function openConsoleWindow(
  session: Session,
  { theme, zoom, width = 1280, height = 800 }: Preferences,
): BrowserWindow {
  const { workAreaSize } = screen.getPrimaryDisplay(); // The display may have changed since the last launch.
  const window = new BrowserWindow({
    width: Math.min(width, Math.max(workAreaSize.width, 1280)),
    height: Math.min(height, Math.max(workAreaSize.height, 800)),
    minWidth: 800,
    minHeight: 600,
    useContentSize: true,
    show: false,
    title: 'Blackstart',
    autoHideMenuBar: true,
    backgroundColor: WINDOW_COLOUR[theme ?? 'dark'],
    webPreferences: { ...WEB_PREFERENCES, preload: join(__dirname, 'preload.cjs'), session },
  });
  showWhenReady(window, 'show');
  if (zoom !== undefined) window.webContents.on('did-finish-load', () => window.webContents.setZoomLevel(zoom));
  return window;
}

/** On Wayland, `ready-to-show` may never fire for a hidden window, so it is also shown once it has loaded. */
export function showWhenReady(window: BrowserWindow, how: 'show' | 'showInactive'): void {
  const show = (): void => void (window.isDestroyed() || window.isVisible() || window[how]());
  window.once('ready-to-show', show);
  window.webContents.once('did-finish-load', show);
}

/** Returns the window state to persist. The size is not saved while maximised, so the previous size is restored. */
export function windowPreferences(window: BrowserWindow): Preferences {
  const zoom = window.webContents.getZoomLevel();
  if (window.isMaximized() || window.isFullScreen() || window.isMinimized()) return { zoom };
  const [width = 0, height = 0] = window.getContentSize();
  return width < 800 || height < 600 ? { zoom } : { zoom, width, height };
}

export function bringToFront(window: BrowserWindow): void {
  if (window.isMinimized()) window.restore();
  window.show();
  window.focus();
}

/** Provides only editing and zoom shortcuts. Reload and developer tools are available only in development. */
export function setMenu(development: boolean): void {
  Menu.setApplicationMenu(
    Menu.buildFromTemplate([
      ...(process.platform === 'darwin' ? [{ role: 'appMenu' as const }] : []),
      { role: 'editMenu' },
      {
        label: 'View',
        submenu: [
          { role: 'zoomIn' },
          { role: 'zoomIn', accelerator: 'CommandOrControl+=', visible: false },
          { role: 'zoomOut' },
          { role: 'resetZoom' },
          { role: 'togglefullscreen' },
          ...(development ? [{ role: 'reload' as const }, { role: 'toggleDevTools' as const }] : []),
        ],
      },
      { role: 'windowMenu' },
    ]),
  );
}

/** Documents queued for printing, keyed by URL path. */
const toPrint = new Map<string, string>();

export function printTargetOf(path: string): string | null {
  return toPrint.get(path) ?? null;
}

/** Prints a self-contained document to a file, with no scripts or network access. It opens no window, so it needs no display. */
export async function printToFile(html: string, file: string, session: Session, isSecret = false): Promise<void> {
  const path = `/print/${randomUUID()}`;
  // Creating a BrowserWindow crashes Electron on Linux if there is no display.
  const view = new WebContentsView({
    webPreferences: { session, sandbox: true, contextIsolation: true, javascript: false },
  });
  toPrint.set(path, html);
  try {
    await view.webContents.loadURL(`${ORIGIN}${path}`);
    await writeFile(
      file,
      await view.webContents.printToPDF({ pageSize: 'A4', printBackground: true, preferCSSPageSize: true }),
      { flush: true, mode: isSecret ? 0o600 : 0o666 }, // All accounts can list the RAM disk.
    );
  } finally {
    toPrint.delete(path);
    view.webContents.close();
  }
}
