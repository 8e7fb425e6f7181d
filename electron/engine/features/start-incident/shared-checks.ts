/** Runs a check that several systems of an incident have only once, because two runs of a script could disturb each other. */
import type { HealthRow } from '../../../contract/health-results.ts';

interface SharedRun {
  rows: Promise<HealthRow[]>;
  /** The runs that have received the result. */
  receivers: Set<string>;
}

export class SharedChecks {
  readonly #runs = new Map<string, SharedRun>();

  /** A run that has had a result gets a new one, so a retry repeats the check once for all systems. */
  async run(key: string, receiver: string, work: () => Promise<HealthRow[]>): Promise<HealthRow[]> {
    const earlier = this.#runs.get(key);
    if (earlier !== undefined && !earlier.receivers.has(receiver)) {
      earlier.receivers.add(receiver);
      // The run that started it may have been stopped.
      const rows = await earlier.rows.catch(() => null);
      if (rows !== null) return rows;
    }
    const rows = work();
    this.#runs.set(key, { rows, receivers: new Set([receiver]) });
    return rows;
  }
}
