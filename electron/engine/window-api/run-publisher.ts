/** Publishes updates for active runs: output immediately, views once per frame, and forecasts periodically. */
import type { RunView } from '../../contract/run.ts';
import type { DataFolder } from '../data-folder/open/open-data-folder.ts';
import type { EventPublisher } from './serve-page.ts';

/** View updates are coalesced to one per frame. */
const VIEW_MS = 16;
/** The home view takes far longer to build than a run's. Rebuilding it for every event would slow down transfers. */
const HOME_MS = 500;
/** Maximum delay before the view shows the time of the latest output. */
const HEARD_MS = 1_000;
/** Refresh interval for the views of active runs, which keeps their forecasts current. */
const REFRESH_MS = 10_000;

export interface RunPublisherDeps {
  view(run: string): RunView;
  /** Returns the runs whose views need periodic refreshing. */
  activeRunIds(): readonly string[];
  publisher: EventPublisher;
}

export class RunPublisher {
  readonly #host: RunPublisherDeps;
  readonly #stale = new Set<string>();
  readonly #talking = new Map<string, NodeJS.Timeout>();
  readonly #refresh: NodeJS.Timeout;
  #timer: NodeJS.Timeout | undefined;
  #homeTimer: NodeJS.Timeout | undefined;
  #isHomeStale = false;
  #isClosed = false;

  constructor(host: RunPublisherDeps) {
    this.#host = host;
    this.#refresh = setInterval(() => {
      for (const run of host.activeRunIds()) this.#markStale(run);
    }, REFRESH_MS).unref();
  }

  watch({ runs }: DataFolder): void {
    runs.subscribe((news) => {
      if (news.kind === 'output') {
        this.#host.publisher.emit({
          event: 'run.output',
          run: news.run,
          step: news.step,
          offset: news.offset,
          bytes: Uint8Array.from(news.bytes),
        });
        this.#heard(news.run);
      }
      if (news.kind === 'fault') this.#host.publisher.emit({ event: 'notice', level: 'alarm', text: news.message });
      if (news.kind !== 'output') this.#markStale(news.run); // Errors are also part of the view.
    });
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    clearTimeout(this.#homeTimer);
    for (const timer of this.#talking.values()) clearTimeout(timer);
    clearInterval(this.#refresh);
  }

  /** The view shows when a tool last produced output. Continuous output refreshes it at most once per second. */
  #heard(run: string): void {
    if (this.#talking.has(run)) return;
    this.#talking.set(
      run,
      setTimeout(() => {
        this.#talking.delete(run);
        // The home view shows no output, and rebuilding it every second would slow down the run's own transfers.
        this.#markStale(run, false);
      }, HEARD_MS).unref(),
    );
  }

  #markStale(run: string, affectsHome = true): void {
    if (this.#isClosed) return; // Runs are parked during shutdown, when no window is left to notify.
    this.#stale.add(run);
    this.#isHomeStale ||= affectsHome;
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined;
      const { publisher } = this.#host;
      for (const stale of this.#stale)
        publisher.emit({ event: 'run.changed', run: stale, view: this.#host.view(stale) });
      this.#stale.clear();
      this.#publishHome();
    }, VIEW_MS);
  }

  #publishHome(): void {
    if (!this.#isHomeStale || this.#homeTimer !== undefined) return;
    this.#isHomeStale = false;
    this.#host.publisher.emit({ event: 'home.changed' });
    this.#homeTimer = setTimeout(() => {
      this.#homeTimer = undefined;
      this.#publishHome();
    }, HOME_MS).unref();
  }
}
