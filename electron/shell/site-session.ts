/** Confines the untrusted pages of a rebuilt site to the proxy of their rehearsal. */
import { app, session, type Session, type WebContents } from 'electron';
import type { ViewerRequest } from '../contract/rebuilt-site.ts';
import { denyPermissions } from './security.ts';

const LOADABLE = /^(?:https?|wss?|blob|data|about):/u;
const CERTIFICATE = { trusted: 0, rejected: -2 };

export const isWebUrl = (url: string): boolean => /^https?:\/\//u.test(url);

/** Must be called before the `ready` event. It also covers what would bypass a proxy, such as DNS prefetching. */
export function disableDirectNetwork(): void {
  app.commandLine.appendSwitch('host-resolver-rules', 'MAP * ~NOTFOUND, EXCLUDE 127.0.0.1');
  app.commandLine.appendSwitch('disable-quic');
}

/** The session is in memory, so a login does not outlive the viewer. */
export async function createSiteSession({ port, certificate }: ViewerRequest['proxy']): Promise<Session> {
  const site = session.fromPartition('rebuilt-site');
  const compact = (pem: string): string => pem.replace(/\s/gu, '');
  denyPermissions(site);
  site.setSpellCheckerEnabled(false);
  site.webRequest.onBeforeRequest(({ url }, answer) => answer({ cancel: !LOADABLE.test(url) }));
  site.setCertificateVerifyProc((request, answer) =>
    answer(compact(request.certificate.data) === compact(certificate) ? CERTIFICATE.trusted : CERTIFICATE.rejected),
  );
  // By default, Chromium connects directly to loopback and link-local addresses.
  await site.setProxy({ proxyRules: `http://127.0.0.1:${port}`, proxyBypassRules: '<-loopback>' });
  return site;
}

export function confinePage(page: WebContents, { user, password }: ViewerRequest['proxy']): void {
  page.setWebRTCIPHandlingPolicy('disable_non_proxied_udp');
  page.on('login', (event, _details, { isProxy }, answer) => {
    if (!isProxy) return;
    event.preventDefault();
    answer(user, password);
  });
  // A second window would lack the rehearsal's frame.
  page.setWindowOpenHandler(({ url }) => {
    if (isWebUrl(url)) loadPage(page, url);
    return { action: 'deny' };
  });
  page.on('will-frame-navigate', (event) => {
    if (!LOADABLE.test(event.url)) event.preventDefault();
  });
  page.on('will-prevent-unload', (event) => event.preventDefault());
  page.on('content-bounds-updated', (event) => event.preventDefault());
  page.on('select-bluetooth-device', (event, _devices, answer) => {
    event.preventDefault();
    answer('');
  });
}

/** A load rejects if a newer one supersedes it. Real failures arrive as `did-fail-load`. */
export function loadPage(page: WebContents, url: string): void {
  page.loadURL(url).catch(() => undefined);
}
