/** The viewer's window. The site is a separate view inside it, so it can change neither the frame nor the title. */
import { BrowserWindow, session, type Session, type WebContents, WebContentsView } from 'electron';
import type { ViewerRequest } from '../contract/rebuilt-site.ts';
import { restrictSession } from './security.ts';
import { confinePage, isWebUrl, loadPage } from './site-session.ts';
import { WEB_PREFERENCES } from './windows.ts';
import { systemName } from '../contract/wording.ts';
import { escapeHtml } from './failure-page.ts';

/** Chromium's error for a load that another has replaced. */
const ABORTED = -3;

// The page around a rebuilt site. It has no scripts: its links and forms request new windows, which the viewer intercepts.

/** The space around the site, in pixels. */
const FRAME = { top: 82, side: 5 };
const COMMAND = 'https://viewer.invalid';

const STYLE = `
  :root { color-scheme: light dark; font: 14px/20px Inter, system-ui, sans-serif;
    --accent: light-dark(#5f3bbd, #b9a3ff); --back: light-dark(#eff1f3, #0b0d10); }
  [data-mode=Live] { --accent: light-dark(#b3261e, #ff9b93); }
  * { box-sizing: border-box; }
  body { position: fixed; inset: 0; margin: 0; background: var(--back); border: ${FRAME.side}px solid;
    border-image: repeating-linear-gradient(-45deg, var(--accent) 0 7px, var(--back) 7px 12px) 5; }
  header, nav, form { display: flex; align-items: center; gap: 8px; white-space: nowrap; }
  header { height: 32px; padding: 0 12px; gap: 16px; background: var(--accent); color: light-dark(#fff, #130a33); }
  header b { font-size: 12px; letter-spacing: .06em; text-transform: uppercase; }
  header span { overflow: hidden; text-overflow: ellipsis; }
  nav { height: 45px; padding: 0 8px; border-bottom: 1px solid GrayText; }
  form, input { flex: 1; min-width: 0; margin: 0; }
  :focus-visible { outline: 2px solid var(--accent); }
  form[hidden] { display: none; }
  a, input, button { padding: 4px 10px; border: 1px solid GrayText; border-radius: 5px; font: inherit; color: inherit;
    background: light-dark(#fff, #111418); text-decoration: none; }`;

function framePage({ system, urls, live_address: address }: ViewerRequest): string {
  const name = escapeHtml(systemName(system));
  const [mode, notice, close] =
    address === undefined
      ? ['Rehearsal', `This is a rebuild of ${name}, not production. Your changes are discarded.`, 'Close and remove']
      : [
          'Live',
          `This is ${name} on ${escapeHtml(address)}. Your changes are kept. This window does not verify the certificate.`,
          'Close',
        ];
  const options = urls.map((url) => `<option value="${escapeHtml(url)}">`);
  return `<!doctype html><html lang="en" data-mode="${mode}"><head><meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<base target="_blank"><title>${mode}: rebuilt site of ${name}</title><style>${STYLE}</style></head><body>
<header><b>${mode}</b><span>${notice}</span>
<span id="status" role="status"></span></header>
<nav><a href="${COMMAND}/back">Back</a><a href="${COMMAND}/reload">Reload</a>
<form action="${COMMAND}/go"><input id="address" name="url" aria-label="Address" list="sites"></form>
<form id="login" action="${COMMAND}/login" hidden><input id="user" name="user" aria-label="User" placeholder="User">
<input name="password" type="password" aria-label="Password" placeholder="Password"><button>Log in</button></form>
<a href="${COMMAND}/close">${close}</a></nav>
<datalist id="sites">${options.join('')}</datalist></body></html>`;
}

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
