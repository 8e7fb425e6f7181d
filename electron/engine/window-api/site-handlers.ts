/** Keeps the sites of the window's rehearsals. Every screen lists them until they are removed. */
import { describeError, EngineError } from '../../contract/errors.ts';
import { UNOPENED_SITE_MINUTES } from '../../contract/rebuilt-site.ts';
import type { DataFolder } from '../data-folder/open/open-data-folder.ts';
import { explainMissingSite, keepSites, requireSite } from '../features/rebuilt-site/keep-sites.ts';
import type { RebuiltSite } from '../features/rebuilt-site/rebuilt-site.ts';
import type { Viewer } from '../features/rebuilt-site/viewer.ts';
import type { EventPublisher, Handlers } from './serve-page.ts';
import type { IncidentConductor } from '../features/start-incident/conductor.ts';
import { startsDependencies } from '../features/start-incident/select-systems.ts';
import { LATEST } from '../../contract/incident-start.ts';

interface KeptSite {
  site: RebuiltSite;
  expiry: NodeJS.Timeout;
  screenshot: Promise<void> | null;
  viewer: Promise<Viewer> | null;
  isShown: boolean;
}

export class SiteHandlers {
  readonly #folder: DataFolder;
  readonly #publisher: EventPublisher;
  readonly #conductor: IncidentConductor;
  readonly #sites = new Set<KeptSite>();
  readonly #previews = new Set<Viewer>();
  /** The runbooks that were started in order to open their site. */
  readonly #requested = new Set<string>();

  readonly handlers = {
    'site.list': () => ({
      sites: [...this.#sites].map(({ site: { run, runbook, system }, isShown }) => ({
        run,
        runbook,
        system,
        is_open: isShown,
      })),
    }),
    'site.open': async ({ run }) => {
      const kept = this.#find(run);
      if (kept === undefined)
        throw new EngineError('not-found', 'The rebuilt site has been removed.', { hint: 'Rehearse again.' });
      await this.#open(kept);
      return {};
    },
    'site.preview': async ({ run, name }) => {
      const { previewSite } = await import('../features/rebuilt-site/preview-site.ts');
      const viewer = await previewSite(this.#folder, run, name);
      this.#previews.add(viewer);
      void viewer.ended.then(() => this.#previews.delete(viewer));
      return {};
    },
    'site.rehearse': ({ runbook }) => this.#rehearse(runbook),
    'site.remove': async ({ run }) => {
      const kept = this.#find(run);
      if (kept !== undefined) await this.#removeAfterScreenshot(kept);
      return {};
    },
  } satisfies Partial<Handlers>;

  constructor(folder: DataFolder, publisher: EventPublisher, conductor: IncidentConductor) {
    this.#conductor = conductor;
    this.#folder = folder;
    this.#publisher = publisher;
    // Without Electron, nobody could open a site.
    if (folder.options.electronCommand !== undefined) keepSites(folder, (site) => this.#add(site));
    folder.runs.subscribe((update) => {
      if (update.kind !== 'event') return;
      const { type } = update.event;
      if (type === 'run.created') this.#makeRoomFor(update.run);
      if (type === 'run.finished' || type === 'run.parked') this.#onRunEnded(update.run);
    });
  }

  /** A report waits for this, because the screenshot is taken after the run has ended. */
  async whenScreenshotsTaken(): Promise<void> {
    for (const { screenshot } of this.#sites) await screenshot;
  }

  async close(): Promise<void> {
    this.#folder.runs.keepHostsWith(null);
    for (const viewer of this.#previews) viewer.close();
    await Promise.all([...this.#sites].map((kept) => this.#remove(kept)));
  }

  #find(run: string): KeptSite | undefined {
    return [...this.#sites].findLast(({ site }) => site.run === run);
  }

  async #rehearse(id: string): Promise<{ run: string } | { incident: string }> {
    const { library, runs } = this.#folder;
    requireSite(this.#folder, library.find(id).runbook);
    const request = { id, mode: 'rehearsal', params: {} } as const;
    const active = runs
      .liveRuns()
      .find(({ runState }) => runState.mode === 'rehearsal' && runState.created.runbook.id === id);
    if (active === undefined && (await runs.prepare(request)).is_unisolated === true)
      throw new EngineError('refused', 'This laptop cannot isolate the rehearsal.', {
        hint: 'Start a rehearsal yourself to review the risk, or name a sandbox server under "rehearsal.places".',
      });
    this.#requested.add(id);
    try {
      if (active !== undefined) return { run: active.id };
      const joint = { systems: [id], mode: request.mode, restore_point: LATEST };
      if (!startsDependencies(this.#folder, id)) return { run: (await runs.start(request, 'auto')).id };
      return { incident: (await this.#conductor.start(joint)).id };
    } catch (thrown) {
      this.#requested.delete(id);
      throw thrown;
    }
  }

  /** The next run may need the memory and the disk space, unless it is part of the same rehearsal. */
  #makeRoomFor(run: string): void {
    const incidentOf = (id: string): string => this.#folder.runs.stateOf(id).created.incident?.id ?? id;
    for (const kept of this.#sites) if (incidentOf(kept.site.run) !== incidentOf(run)) this.#removeUnopened(kept);
  }

  #add(site: RebuiltSite): void {
    const expiry = setTimeout(() => this.#removeUnopened(kept), UNOPENED_SITE_MINUTES * 60_000);
    const kept: KeptSite = { site, expiry, screenshot: null, viewer: null, isShown: false };
    this.#sites.add(kept);
    this.#publisher.emit({ event: 'sites.changed' });
  }

  #onRunEnded(run: string): void {
    const kept = this.#find(run);
    if (kept !== undefined) kept.screenshot ??= kept.site.takeScreenshot();
    if (!this.#requested.delete(this.#folder.runs.stateOf(run).created.runbook.id)) return;
    if (kept === undefined) this.#warn(explainMissingSite(this.#folder.runs.view(run)));
    else this.#open(kept).catch((thrown: unknown) => this.#warn(describeError(thrown)));
  }

  async #open(kept: KeptSite): Promise<void> {
    if (kept.viewer !== null) return (await kept.viewer).focus();
    // The screenshot must not show anything that the user has changed.
    kept.viewer = Promise.resolve(kept.screenshot).then(() => kept.site.openViewer());
    try {
      const { ended } = await kept.viewer;
      kept.isShown = true;
      void ended.then(() => this.#remove(kept));
    } catch (thrown) {
      kept.viewer = null;
      kept.expiry.refresh();
      throw thrown;
    } finally {
      this.#publisher.emit({ event: 'sites.changed' });
    }
  }

  #removeUnopened(kept: KeptSite): void {
    if (kept.viewer === null) void this.#removeAfterScreenshot(kept);
  }

  async #removeAfterScreenshot(kept: KeptSite): Promise<void> {
    await kept.screenshot;
    await this.#remove(kept);
  }

  async #remove(kept: KeptSite): Promise<void> {
    clearTimeout(kept.expiry);
    await kept.site.remove().catch((thrown: unknown) => this.#warn(describeError(thrown)));
    this.#sites.delete(kept);
    this.#publisher.emit({ event: 'sites.changed' });
  }

  #warn(text: string): void {
    this.#publisher.emit({ event: 'notice', level: 'attention', text });
  }
}
