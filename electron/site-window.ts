/** The viewer's window. The site is a separate view inside it, so it can change neither the frame nor the title. */
import { BrowserWindow, session, type Session, type WebContents, WebContentsView } from 'electron';
import type { ViewerRequest } from './contract/rebuilt-site.ts';
import { restrictSession } from './security.ts';
import { FRAME, framePage } from './site-frame.ts';
import { confinePage, isWebUrl, loadPage } from './site-session.ts';
import { WEB_PREFERENCES } from './windows.ts';

/** Chromium's error for a load that another has replaced. */
const ABORTED = -3;

export async function openSiteWindow(request: ViewerRequest, siteSession: Session): Promise<BrowserWindow> {
  const frameSession = session.fromPartition('site-frame');
  restrictSession(frameSession, null);
  const window = new BrowserWindow({
    width: 1280,
    height: 800,
    minWidth: 800,
    minHeight: 600,
    useContentSize: true,
    show: false,
    autoHideMenuBar: true,
    webPreferences: { ...WEB_PREFERENCES, session: frameSession },
  });
  await window.loadURL(`data:text/html,${encodeURIComponent(framePage(request))}`);

  const view = new WebContentsView({ webPreferences: { ...WEB_PREFERENCES, session: siteSession, safeDialogs: true } });
  const page = view.webContents;
  const layOut = (): void => {
    const { width, height } = window.contentView.getBounds();
    const { top, side } = FRAME;
    view.setBounds({ x: side, y: top, width: width - 2 * side, height: height - top - side });
  };
  view.setBackgroundColor('white');
  window.contentView.addChildView(view);
  window.contentView.on('bounds-changed', layOut);
  layOut();
  confinePage(page, request.proxy);
  showProgress(window, page);
  serveCommands(window, page, request.urls[0]);
  serveFocusKeys(window, page);
  page.once('destroyed', () => window.isDestroyed() || window.close());
  loadPage(page, request.urls[0]);
  window.show();
  page.focus();
  return window;
}

function runInFrame(window: BrowserWindow, script: string): void {
  if (!window.isDestroyed()) window.webContents.mainFrame.executeJavaScript(script).catch(() => undefined);
}

function updateFrame(window: BrowserWindow, id: string, properties: Record<string, string | boolean>): void {
  runInFrame(
    window,
    `void Object.assign(document.getElementById(${JSON.stringify(id)}), ${JSON.stringify(properties)})`,
  );
}

function focusField(window: BrowserWindow, id: 'address' | 'user'): void {
  window.webContents.focus();
  runInFrame(window, `document.getElementById('${id}').focus(); document.activeElement.select()`);
}

/** A page can trap the Tab key, so F6 and Ctrl+L work as in a browser. */
function serveFocusKeys(window: BrowserWindow, page: WebContents): void {
  for (const contents of [page, window.webContents]) {
    contents.on('before-input-event', (event, { type, key, control, meta }) => {
      const isAddressKey = (control || meta) && key === 'l';
      if (type !== 'keyDown' || (key !== 'F6' && !isAddressKey)) return;
      event.preventDefault();
      if (isAddressKey || contents === page) focusField(window, 'address');
      else page.focus();
    });
  }
}

function showProgress(window: BrowserWindow, page: WebContents): void {
  const showStatus = (textContent: string): void => updateFrame(window, 'status', { textContent });
  const showAddress = (): void => updateFrame(window, 'address', { value: page.getURL() });
  page.on('did-navigate-in-page', showAddress);
  page.on('did-navigate', () => {
    showAddress();
    showStatus('');
    updateFrame(window, 'login', { hidden: true });
  });
  page.on('did-fail-load', (_event, code, description, _url, isMainFrame) => {
    if (isMainFrame && code !== ABORTED) showStatus(`The page did not load (${description}).`);
  });
  page.on('render-process-gone', () => showStatus('The page has crashed. Reload it.'));
  page.session.on('will-download', () => showStatus('Downloads are blocked.'));
}

function serveCommands(window: BrowserWindow, page: WebContents, firstUrl: string): void {
  const waitingLogins: ((user: string, password: string) => void)[] = [];
  // Electron has no dialog for HTTP authentication.
  page.on('login', (event, _details, { isProxy }, answer) => {
    if (isProxy) return;
    event.preventDefault();
    waitingLogins.push(answer);
    updateFrame(window, 'login', { hidden: false });
    updateFrame(window, 'status', { textContent: 'The site asks for a user and password.' });
    if (waitingLogins.length === 1) focusField(window, 'user');
  });
  const execute = ({ pathname, searchParams }: URL): void => {
    const field = (name: string): string => searchParams.get(name) ?? '';
    switch (pathname) {
      case '/back':
        return page.navigationHistory.goBack();
      case '/reload':
        return page.reload();
      case '/go':
        return goTo(page, field('url').trim(), firstUrl);
      case '/login':
        page.focus();
        return waitingLogins.splice(0).forEach((answer) => answer(field('user'), field('password')));
      case '/close':
        return window.close();
      default:
        return undefined;
    }
  };
  window.webContents.setWindowOpenHandler(({ url }) => {
    setImmediate(execute, new URL(url));
    return { action: 'deny' };
  });
}

/** @param typed A URL with or without its scheme, or a path. */
function goTo(page: WebContents, typed: string, firstUrl: string): void {
  const base = isWebUrl(page.getURL()) ? page.getURL() : firstUrl;
  const url = URL.parse(/^(?:\/|\w+:\/\/)/u.test(typed) ? typed : `//${typed}`, base);
  if (url === null || !isWebUrl(url.href)) return;
  loadPage(page, url.href);
  page.focus();
}
