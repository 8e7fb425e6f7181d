/** Runs one restore at a time for the window, independently of the current screen. */
import { EngineError, toEnvelope } from '../../contract/errors.ts';
import type { ProveActivity } from '../../contract/prove-methods.ts';
import type { RestoreTestProgress, RecognisedBackup } from '../../contract/prove.ts';
import type { Clock } from '../base/platform/clock.ts';
import type { BackupOpener } from './backup-opener.ts';
import type { EventPublisher } from './serve-page.ts';

export interface ProveTask {
  backup: RecognisedBackup;
  passphrase: Uint8Array | undefined;
  signal: AbortSignal;
  onProgress(progress: RestoreTestProgress): void;
  onStage(stage: string): void;
}

const PROGRESS_INTERVAL_MS = 250;

export class ProveWorker {
  readonly #opener: BackupOpener;
  readonly #clock: Clock;
  readonly #publisher: EventPublisher;
  #activity: ProveActivity | null = null;
  #stop = new AbortController();
  #ended: Promise<void> = Promise.resolve();
  #timer: NodeJS.Timeout | undefined;

  constructor(opener: BackupOpener, clock: Clock, publisher: EventPublisher) {
    this.#opener = opener;
    this.#clock = clock;
    this.#publisher = publisher;
  }

  get activity(): ProveActivity | null {
    return this.#activity;
  }

  /** @param work Resolves to the id of the restore test to show. */
  start(
    about: Pick<ProveActivity, 'task' | 'name' | 'source' | 'proof'>,
    work: (task: ProveTask) => Promise<string>,
  ): void {
    if (this.#activity !== null && this.#activity.state !== 'ended')
      throw new EngineError('refused', `${this.#activity.name} is still being restored.`, {
        hint: 'Wait for the restore to finish, or cancel it.',
      });
    this.#stop = new AbortController();
    const { signal } = this.#stop;
    this.#activity = {
      ...about,
      started_at: this.#clock.now(),
      state: 'running',
      stage: null,
      progress: null,
      was_stopped: false,
      error: null,
    };
    this.#ended = this.#opener
      .withBackup(about.source, signal, async (opened) =>
        work({
          ...opened,
          signal,
          onProgress: (progress) => this.#update({ progress }),
          onStage: (stage) => this.#update({ stage, progress: null }),
        }),
      )
      .then(
        (proof) => this.#update({ state: 'ended', proof }),
        (thrown: unknown) => this.#update({ state: 'ended', error: signal.aborted ? null : toEnvelope(thrown) }),
      )
      .finally(() => this.#publisher.emitWithHomeChange({ event: 'prove.changed' }));
  }

  /** Resolves after the temporary data has been removed. */
  async stop(): Promise<void> {
    if (this.#activity?.state === 'running') this.#update({ state: 'stopping', was_stopped: true });
    this.#stop.abort();
    await this.#ended;
  }

  dismiss(): void {
    if (this.#activity?.state === 'ended') this.#activity = null;
  }

  #update(change: Partial<ProveActivity>): void {
    if (this.#activity === null) return;
    this.#activity = { ...this.#activity, ...change };
    if (this.#timer !== undefined) return;
    this.#timer = setTimeout(() => {
      this.#timer = undefined;
      this.#publisher.emit({ event: 'prove.changed' });
    }, PROGRESS_INTERVAL_MS).unref();
  }
}
