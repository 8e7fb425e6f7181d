/** Prints the bytes, the rate and the time left of a transfer. */
import { formatTransfer } from '../../../contract/transfer-progress.ts';
import type { Clock } from '../platform/clock.ts';

const SAMPLE_MS = 2_000;
const KEPT_SAMPLES = 150;
/** The lines are stored, so they become rarer as the transfer continues. */
const LONGEST_PAUSE_MS = 30_000;
const PAUSE_SHARE = 1 / 30;
/** A rate that stays this many times higher or lower has changed, and is not noise. */
const CHANGE = 1.3;

interface MeterContext {
  clock: Pick<Clock, 'uptime'>;
  print(line: string): void;
}

type Chunks = AsyncIterable<Uint8Array> | Iterable<Uint8Array>;

interface Sample {
  bytes: number;
  ms: number;
}

/** A transfer that ends before its first line is due prints nothing. */
export class TransferMeter {
  readonly total: number;
  done: number;
  readonly #context: MeterContext;
  readonly #begun: number;
  #samples: Sample[] = [];
  #sampled: { at: number; done: number };
  #shownAt: number | null = null;

  constructor(context: MeterContext, total: number, done = 0) {
    this.total = total;
    this.done = done;
    this.#context = context;
    this.#begun = context.clock.uptime();
    this.#sampled = { at: this.#begun, done };
  }

  report(done: number): void {
    if (this.done >= this.total) return;
    this.done = done;
    const now = this.#context.clock.uptime();
    if (done >= this.total && this.#shownAt !== null) return this.#show(now);
    if (now - this.#sampled.at < SAMPLE_MS) return;
    const sample = { bytes: done - this.#sampled.done, ms: now - this.#sampled.at };
    this.#samples = [...this.#samples.slice(1 - KEPT_SAMPLES), sample];
    this.#sampled = { at: now, done };
    const pause = Math.min((now - this.#begun) * PAUSE_SHARE, LONGEST_PAUSE_MS);
    if (now - (this.#shownAt ?? this.#begun) >= pause) this.#show(now);
  }

  async *count(stream: Chunks): AsyncGenerator<Uint8Array> {
    for await (const chunk of stream) {
      yield chunk;
      this.report(this.done + chunk.length);
    }
  }

  #show(now: number): void {
    this.#shownAt = now;
    // The first sample includes the time to connect, and the bytes that only filled buffers.
    const steady = this.#samples.slice(1);
    const isSteady = steady.length > 0;
    const rate = recentRate(isSteady ? steady : this.#samples);
    this.#context.print(formatTransfer(this.done, this.total, rate, isSteady));
  }
}

function rateOf(samples: readonly Sample[]): number {
  const bytes = samples.reduce((sum, sample) => sum + sample.bytes, 0);
  return (1000 * bytes) / samples.reduce((sum, { ms }) => sum + ms, 0);
}

/** Returns the rate since it last changed, as it does when a resumed transfer has skipped what the target has. */
function recentRate(samples: readonly Sample[]): number {
  const rates = samples.map((sample) => rateOf([sample]));
  const fewest = Math.max(2, samples.length / 20);
  for (let start = 1; start <= samples.length - fewest; start += 1) {
    const before = rateOf(samples.slice(0, start));
    const since = rates.slice(start);
    const hasChanged = Math.max(...since) * CHANGE < before || Math.min(...since) > before * CHANGE;
    if (hasChanged) return recentRate(samples.slice(start));
  }
  return rateOf(samples);
}

export async function* withProgress(context: MeterContext, total: number, stream: Chunks): AsyncGenerator<Uint8Array> {
  const meter = new TransferMeter(context, total);
  yield* meter.count(stream);
  meter.report(total);
}
