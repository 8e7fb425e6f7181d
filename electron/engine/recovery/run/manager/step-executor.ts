/**
 * Tracks a run's effects in progress. Each step has at most one, each can be cancelled, and every outcome is journaled.
 */
import { describeError } from '../../../../contract/errors.ts';
import type { RunEventBody } from '../../../../contract/run/events.ts';
import { requireStep } from '../state/state.ts';
import type { StepLaunch } from '../rules/next-actions.ts';
import type { DiskRetry } from './disk-retry.ts';
import type { RunContext } from '../steps/run-context.ts';
import { executeStep } from '../steps/execute-step.ts';
import { emptyResult } from '../rules/common-events.ts';
import { createSshEvent } from '../steps/ssh-problems.ts';

export interface StepExecutorContext extends RunContext {
  /** Whether this process still owns the run. */
  readonly isOwned: boolean;
  /** True once the run has stopped starting new work. */
  readonly isStopping: boolean;
  readonly disk: DiskRetry;
}

export class StepExecutor {
  readonly #host: StepExecutorContext;
  readonly #ended: () => void;
  readonly #running = new Map<string, { stop: AbortController; done: Promise<void> }>();

  /** @param ended Called after each effect, regardless of its outcome. */
  constructor(host: StepExecutorContext, ended: () => void) {
    this.#host = host;
    this.#ended = ended;
  }

  get size(): number {
    return this.#running.size;
  }

  /** Does nothing if the step already has an effect in progress. */
  start(wanted: StepLaunch): void {
    if (this.#running.has(wanted.step)) return;
    const stop = new AbortController();
    const done = this.#execute(wanted, stop.signal).finally(() => {
      this.#running.delete(wanted.step);
      this.#ended();
    });
    this.#running.set(wanted.step, { stop, done });
  }

  stop(step: string): void {
    this.#running.get(step)?.stop.abort();
  }

  stopAll(): void {
    for (const { stop } of this.#running.values()) stop.abort();
  }

  /** Returns one promise per effect. The promises never reject. */
  completions(): Promise<void>[] {
    return [...this.#running.values()].map(({ done }) => done);
  }

  async #execute(wanted: StepLaunch, signal: AbortSignal): Promise<void> {
    await Promise.resolve(); // Yield so that the effect is registered before it can finish.
    const host = this.#host;
    const step = requireStep(host.runState, wanted.step);
    try {
      if (wanted.delayMs > 0) await host.clock.sleep(this.#leftOfDelay(wanted), signal);
      if (signal.aborted || !host.isOwned) return;
      await executeStep(host, { step, signal }, wanted.purpose);
    } catch (thrown) {
      await this.#recordFailure(wanted, thrown);
    }
  }

  #leftOfDelay(wanted: StepLaunch): number {
    const { retrying } = requireStep(this.#host.runState, wanted.step);
    const now = this.#host.now();
    return retrying === null || retrying.since.boot !== now.boot
      ? wanted.delayMs
      : Math.max(0, retrying.since.up + wanted.delayMs - now.up);
  }

  /** Fails the step after its effect has thrown. Retries until the failure is journaled. */
  async #recordFailure({ step: path, purpose }: StepLaunch, thrown: unknown): Promise<void> {
    const host = this.#host;
    if (!host.isOwned) return;
    const isDisk = host.disk.noteDiskError(thrown);
    if (isDisk && host.isStopping) return; // Stop journaling and let the next resume handle the step.
    const ofSsh = createSshEvent(host, path, thrown);
    if (!isDisk && ofSsh === null) host.fault(thrown);
    const reason = host.redactor().text(describeError(thrown)).slice(0, 2000);
    const event = (): RunEventBody => {
      const step = requireStep(host.runState, path);
      if (step.effect === null) return { type: 'step.halted', data: { step: path, reason } };
      const result = emptyResult(
        step,
        step.effect.attempt,
        purpose === 'verify' || purpose === 'undo' ? purpose : 'work',
      );
      return { type: 'step.result', data: { ...result, ok: false, how: 'refused', reason } };
    };
    await host
      .record(() => [ofSsh ?? event()])
      .catch((again: unknown) => {
        if (host.isOwned && !host.disk.noteDiskError(again)) host.fault(again);
      });
  }
}
