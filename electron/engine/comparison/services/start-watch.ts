/** Follows services over repeated measurements, to tell one that has failed from one that waits for another. */
import { isCrashLooping } from './judge-state.ts';
import type { MeasuredService } from './measured.ts';

export class StartWatch {
  /** The restart count by which an attempt has failed that began after the other services were up. */
  readonly #lastChance = new Map<string, number>();
  readonly #exitedAt = new Map<string, number>();

  /** Call it for each measurement. A failure takes at least two, because Podman reports "exited" between attempts. */
  hasFailed(service: MeasuredService, areOthersStarting: boolean): boolean {
    const { name, state, restarts } = service;
    const isDown = ['exited', 'stopped', 'missing'].includes(state);
    if (isDown && this.#exitedAt.get(name) === restarts) return true;
    if (isDown) this.#exitedAt.set(name, restarts);
    if (areOthersStarting || !this.#lastChance.has(name)) this.#lastChance.set(name, restarts + 2);
    // The attempt that is running may be the one that succeeds.
    const allowance = state === 'running' ? 1 : 0;
    return isCrashLooping(service) && restarts >= (this.#lastChance.get(name) ?? 0) + allowance;
  }
}
