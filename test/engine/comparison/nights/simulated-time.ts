/**
 * Spreads a few seconds of real work over weeks. Mtimes are set on disk, so that backups record them. No program can set
 * a ctime or a birth time, so those and the database server's times are translated in each measurement.
 */
import { lstatSync, lutimesSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Measurement } from '../../../../electron/engine/comparison/measurement.ts';

/** Outlasts a tick of the clock that stamps files. */
const TICK_MS = 12;
const TIME_FIELDS = ['at', 'ctime', 'since', 'born', 'created_by'];

export class SimulatedTime {
  readonly #folders: readonly string[];
  readonly #realStart = Date.now() - 600_000;
  readonly #events: { realEnd: number; time: number }[] = [];

  constructor(folders: readonly string[]) {
    this.#folders = folders;
  }

  /** @param time In the past, and later than in the previous call. */
  async at(time: number, work: (time: number) => void): Promise<void> {
    work(time);
    for (const folder of this.#folders)
      for (const name of ['', ...readdirSync(folder, { recursive: true, encoding: 'utf8' })]) {
        const path = join(folder, name);
        if (lstatSync(path).mtimeMs > this.#realStart) lutimesSync(path, time / 1000, time / 1000);
      }
    this.#events.push({ realEnd: Date.now(), time });
    await sleep(TICK_MS);
  }

  /** @param now The simulated time of the measurement. */
  translate(measurement: Measurement, now: number): Measurement {
    const revive = (name: string, value: unknown): unknown => {
      if (!TIME_FIELDS.includes(name) || Number(value) < this.#realStart) return value;
      return this.#events.find(({ realEnd }) => Number(value) <= realEnd)?.time ?? now;
    };
    return Measurement.parse(JSON.parse(JSON.stringify(measurement), revive));
  }
}
