/** Shows a site of a live rebuild in the viewer. It connects directly, as users will, so a closed firewall shows. */
import { connect, type Socket } from 'node:net';
import { EngineError } from '../../../contract/errors.ts';
import { setAnswerTimeout } from '../../base/platform/answer-timeout.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { findLiveSite, type LiveSite } from './live-site.ts';
import { type SiteProxy, startSiteProxy } from './site-proxy.ts';
import { startViewer, type Viewer } from './viewer.ts';

const CONNECT_MS = 10_000;

function connectTo(host: string, port: number): Promise<Socket | null> {
  return new Promise((resolve) => {
    const socket = connect({ host, port });
    const timer = setAnswerTimeout(() => socket.destroy(), CONNECT_MS);
    const settle = (result: Socket | null): void => {
      clearTimeout(timer);
      resolve(result);
    };
    socket.once('connect', () => settle(socket));
    socket.on('error', () => settle(null)).once('close', () => settle(null));
  });
}

/** @throws EngineError `not-found` if the site's port does not answer */
export async function startPreviewProxy(site: LiveSite): Promise<SiteProxy> {
  const { address, url } = site;
  const probe = await connectTo(address, site.port);
  if (probe === null)
    throw new EngineError('not-found', `This laptop cannot reach ${url.hostname} on port ${site.port} of ${address}.`, {
      hint: 'Check the provider’s firewall. A site behind a tunnel can only be opened after the cutover.',
    });
  probe.destroy();
  return startSiteProxy(({ port }) => connectTo(address, port), { sites: [site], addresses: [address] });
}

/** Resolves when the window is shown. Closing it changes nothing on the new site. */
export async function previewSite(folder: DataFolder, run: string, name?: string): Promise<Viewer> {
  const site = findLiveSite(folder, run, name);
  if (site === null)
    throw new EngineError('not-found', `${name ?? 'The rebuilt site'} has no address to open.`, {
      hint: 'It needs a host name without a wildcard, and a new address from the hand-over step.',
    });
  const { system, address, url } = site;
  const proxy = await startPreviewProxy(site);
  try {
    const data = { through: 'viewer', rebuild: run, url: url.href, address };
    folder.journal.append({ type: 'site.opened', run: null, actor: 'engine', data });
    const viewer = startViewer(folder.options, {
      purpose: 'browse',
      system,
      urls: [url.href],
      proxy: proxy.access,
      live_address: address,
    });
    void viewer.ended.then(() => proxy.close());
    await viewer.answer;
    return viewer;
  } catch (thrown) {
    proxy.close();
    throw thrown;
  }
}
