/** The application of a rehearsal that has ended, until its throwaway host is removed. It needs no folder lock. */
import { describeError, EngineError } from '../../../contract/errors.ts';
import type { ViewerRequest } from '../../../contract/rebuilt-site.ts';
import type { EventData } from '../../audit-log/journal/journal.ts';
import { attempt } from '../../base/platform/attempt.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import type { KeptHost } from '../../recovery/run/manager/kept-host.ts';
import type { SiteRoutes } from './find-routes.ts';
import type { SiteProxy } from './site-proxy.ts';
import { startViewer, type Viewer } from './viewer.ts';

export class RebuiltSite {
  readonly run: string;
  readonly runbook: string;
  readonly system: string;
  readonly urls: ViewerRequest['urls'];
  readonly #folder: DataFolder;
  readonly #host: KeptHost;
  readonly #routes: SiteRoutes;
  readonly #viewers = new Set<Viewer>();
  #proxy: Promise<SiteProxy> | undefined;
  #removal: Promise<void> | undefined;

  constructor(folder: DataFolder, host: KeptHost, routes: SiteRoutes) {
    const { id, created } = host.runState;
    const [first, ...others] = routes.sites;
    this.run = id;
    this.runbook = created.runbook.id;
    this.system = created.system;
    this.urls = [first.url.href, ...others.map(({ url }) => url.href)];
    this.#folder = folder;
    this.#host = host;
    this.#routes = routes;
  }

  /** Resolves when the window is shown. */
  async openViewer(): Promise<Viewer> {
    this.#record('site.opened', { through: 'viewer' });
    const viewer = await this.#startViewer('browse');
    await viewer.answer;
    return viewer;
  }

  /** For a client of the user's own. */
  openProxy(): Promise<SiteProxy['access']> {
    this.#record('site.opened', { through: 'proxy' });
    return this.#proxyAccess();
  }

  /** Journals the first page as an anonymous visitor sees it, or why that failed. Never rejects. */
  async takeScreenshot(): Promise<void> {
    const [url] = this.urls;
    try {
      const viewer = await this.#startViewer('screenshot');
      const jpeg = await viewer.answer.finally(() => viewer.close());
      const { sha256, size } = this.#folder.journal.blobs.put(jpeg);
      this.#record('site.screenshot', { url, image: { sha256, size } });
    } catch (thrown) {
      attempt(() => this.#record('site.screenshot', { url, problem: describeError(thrown).slice(0, 500) }));
    }
  }

  /** @throws EngineError if anything is left. */
  remove(): Promise<void> {
    return (this.#removal ??= this.#remove());
  }

  async #remove(): Promise<void> {
    // The viewers end first, because another user could take over the proxy's port.
    for (const viewer of this.#viewers) viewer.close();
    await Promise.all([...this.#viewers].map(({ ended }) => ended));
    const proxy = await this.#proxy?.catch(() => undefined);
    proxy?.close();
    let checked = false;
    try {
      await this.#host.stop();
      checked = true;
    } finally {
      if (this.#host.isShared !== true) this.#record('site.removed', { checked });
    }
  }

  async #proxyAccess(): Promise<SiteProxy['access']> {
    if (this.#removal === undefined)
      this.#proxy ??= import('./site-proxy.ts').then(({ startSiteProxy }) =>
        startSiteProxy(this.#host.connect, this.#routes),
      );
    const proxy = await this.#proxy;
    if (proxy === undefined || this.#removal !== undefined)
      throw new EngineError('refused', 'The rebuilt site has been removed.');
    return proxy.access;
  }

  async #startViewer(purpose: ViewerRequest['purpose']): Promise<Viewer> {
    const proxy = await this.#proxyAccess();
    const viewer = startViewer(this.#folder.options, { purpose, system: this.system, urls: this.urls, proxy });
    this.#viewers.add(viewer);
    return viewer;
  }

  #record(type: 'site.opened' | 'site.screenshot' | 'site.removed', data: EventData): void {
    this.#folder.journal.append({ type, run: this.run, actor: 'engine', data });
  }
}
