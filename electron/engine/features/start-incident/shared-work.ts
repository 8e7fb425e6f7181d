/** Runs a script that several systems of an incident have only once, because two runs of it could disturb each other. */

interface SharedRun<Result> {
  result: Promise<Result>;
  /** The runs that have received the result. */
  receivers: Set<string>;
}

export class SharedWork<Result> {
  readonly #runs = new Map<string, SharedRun<Result>>();

  /** A run that has had a result gets a new one, so a retry repeats the work once for all systems. */
  async run(key: string, receiver: string, work: () => Promise<Result>): Promise<Result> {
    const earlier = this.#runs.get(key);
    if (earlier !== undefined && !earlier.receivers.has(receiver)) {
      earlier.receivers.add(receiver);
      // The run that started it may have been stopped.
      const [outcome] = await Promise.allSettled([earlier.result]);
      if (outcome.status === 'fulfilled') return outcome.value;
    }
    const result = work();
    this.#runs.set(key, { result, receivers: new Set([receiver]) });
    return result;
  }
}
