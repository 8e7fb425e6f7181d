/**
 * Locks down the renderer, so it can only render and communicate through the preload script. Anything else is blocked
 * silently.
 */
import { readFile } from 'node:fs/promises';
import { extname, resolve, sep } from 'node:path';
import type { App, Session, WebContents } from 'electron';

export const ORIGIN = 'app://blackstart';
export const CONSOLE_PAGE_URL = `${ORIGIN}/index.html`;
export const PARTICIPANTS_PAGE_URL = `${ORIGIN}/participants.html`;
/** Without the `persist:` prefix, the session is in memory. Cookies, storage and caches are discarded on exit. */
export const SESSION_PARTITION = 'blackstart';

/**
 * `unsafe-inline` is allowed only for styles, because the terminal sets its colours in a style element. `data:` fonts
 * are allowed because reports embed theirs. Scripts load only from the bundle.
 */
export const CONTENT_SECURITY_POLICY = [
  "default-src 'none'",
  "script-src 'self'",
  "style-src 'self' 'unsafe-inline'",
  "img-src 'self' data: blob:",
  "font-src 'self' data:",
  "media-src 'self'",
  "connect-src 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
  "base-uri 'none'",
].join('; ');
/** Policy for printed documents: no scripts and no external resources. */
const PRINT_POLICY = "default-src 'none'; style-src 'unsafe-inline'; img-src data:; font-src data:";

const TYPES: Record<string, string> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.json': 'application/json',
  '.svg': 'image/svg+xml',
  '.png': 'image/png',
  '.jpg': 'image/jpeg',
  '.woff2': 'font/woff2',
  '.ogg': 'audio/ogg',
  '.wav': 'audio/wav',
  '.txt': 'text/plain; charset=utf-8',
};

/** Resolves a URL to a file inside `folder`. Returns null if the URL is invalid or points outside it. */
export function resolvePageFile(folder: string, address: string): string | null {
  const url = new URL(address);
  if (`${url.protocol}//${url.host}` !== ORIGIN) return null;
  let path: string;
  try {
    path = decodeURIComponent(url.pathname);
  } catch {
    return null;
  }
  if (path.includes('\0') || path.includes('\\')) return null;
  const file = resolve(folder, `.${path}`);
  return file.startsWith(folder + sep) ? file : null;
}

/** Returns pages that the shell generates instead of reading them from a file. */
export type GeneratedPages = (path: string) => { html: string; print: boolean } | null;

function reply(data: string | Buffer<ArrayBuffer>, type: string, policy: string): Response {
  return new Response(data, {
    headers: {
      'content-type': type,
      'content-security-policy': policy,
      'x-content-type-options': 'nosniff',
      'cache-control': 'no-store',
      'referrer-policy': 'no-referrer',
    },
  });
}

const notThere = (): Response =>
  new Response('File not found.', {
    status: 404,
    headers: { 'content-type': 'text/plain', 'content-security-policy': "default-src 'none'" },
  });

async function find(folder: string, address: string, answers: GeneratedPages): Promise<Response> {
  const own = address.startsWith(`${ORIGIN}/`) ? answers(new URL(address).pathname) : null;
  if (own !== null)
    return reply(own.html, 'text/html; charset=utf-8', own.print ? PRINT_POLICY : CONTENT_SECURITY_POLICY);
  const file = resolvePageFile(folder, address);
  const type = file === null ? undefined : TYPES[extname(file)];
  if (file === null || type === undefined) return notThere();
  try {
    return reply(await readFile(file), type, CONTENT_SECURITY_POLICY);
  } catch {
    return notThere();
  }
}

/** Serves only the renderer bundle under `app://blackstart`. */
export function servePageFiles(session: Session, folder: string, answers: GeneratedPages): void {
  session.protocol.handle('app', (request) => find(folder, request.url, answers));
}

/** This includes downloads, full screen, and opening a link in another program. */
export function denyPermissions(session: Session): void {
  session.setPermissionRequestHandler((_contents, _permission, answer) => answer(false));
  session.setPermissionCheckHandler(() => false);
  session.setDevicePermissionHandler(() => false);
  session.on('will-download', (event) => event.preventDefault());
}

/**
 * Denies all permissions and blocks all external requests. `allowed` is the origin of the development server, if any.
 */
export function restrictSession(session: Session, allowed: string | null): void {
  denyPermissions(session);
  session.webRequest.onBeforeRequest((details, answer) => {
    const inside =
      details.url.startsWith(`${ORIGIN}/`) ||
      details.url.startsWith('devtools:') ||
      details.url.startsWith('blob:') ||
      details.url.startsWith('data:');
    const development = allowed !== null && details.url.replace(/^ws:/, 'http:').startsWith(allowed);
    answer({ cancel: !inside && !development });
  });
}

/** Blocks navigation. `mayGo` handles the few links that the shell itself provides. */
export function restrictNavigation(app: App, mayGo: (contents: WebContents, url: string) => boolean): void {
  app.on('web-contents-created', (_event, contents) => {
    contents.setWindowOpenHandler(() => ({ action: 'deny' }));
    contents.on('will-attach-webview', (event) => event.preventDefault());
    contents.on('will-navigate', (event) => {
      if (!mayGo(contents, event.url)) event.preventDefault();
    });
    contents.on('will-redirect', (event) => event.preventDefault());
    contents.on('will-frame-navigate', (event) => {
      if (!event.isMainFrame) event.preventDefault();
    });
  });
}

/** Variables that can inject code. They are never passed to the engine. */
const INJECTING =
  /^(NODE_(?!EXTRA_CA_CERTS$).*|LD_PRELOAD|LD_LIBRARY_PATH|LD_AUDIT|DYLD_.*|ELECTRON_.*|BLACKSTART_\w+_NODE)$/i;

export function withoutInjectingVariables(env: NodeJS.ProcessEnv): Record<string, string> {
  return Object.fromEntries(
    Object.entries(env).filter(
      (entry): entry is [string, string] => entry[1] !== undefined && !INJECTING.test(entry[0]),
    ),
  );
}
