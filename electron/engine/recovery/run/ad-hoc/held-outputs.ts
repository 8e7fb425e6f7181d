/**
 * Buffers the output of ad-hoc commands. It may contain secrets, so it stays in memory until the operator chooses to
 * store it.
 */
import { createHash } from 'node:crypto';
import type { OutputSink } from '../../../base/tool/tool.ts';

/** The buffer limit for one output, and for all earlier outputs combined. Above it, only the tail is kept. */
const HELD_BYTES = 1024 * 1024;
const END_BYTES = 16 * 1024;

class HeldOutput implements OutputSink {
  #bytes = Buffer.alloc(0);
  #size = 0;
  readonly #hash = createHash('sha256');

  get whole(): Buffer | null {
    return this.#bytes.length === this.#size ? this.#bytes : null;
  }

  get end(): Buffer {
    return this.#bytes.subarray(-END_BYTES);
  }

  /** Copies the tail, because a subarray would keep the whole buffer in memory. */
  cutToEnd(): void {
    if (this.#bytes.length > END_BYTES) this.#bytes = Buffer.from(this.end);
  }

  write(more: Uint8Array): void {
    this.#hash.update(more);
    this.#size += more.length;
    this.#bytes = Buffer.concat([this.#bytes, more]);
    if (this.#size > HELD_BYTES) this.cutToEnd();
  }

  ready(): Promise<void> {
    return Promise.resolve();
  }

  finish(): Promise<{ sha256: string; size: number }> {
    return Promise.resolve({ sha256: this.#hash.copy().digest('hex'), size: this.#size });
  }
}

/** Buffered outputs, keyed by command number. */
export class HeldOutputs {
  readonly #outputs = new Map<number, HeldOutput>();

  get(number: number): HeldOutput | undefined {
    return this.#outputs.get(number);
  }

  begin(number: number): HeldOutput {
    let held = 0;
    for (const earlier of [...this.#outputs.values()].toReversed()) {
      held += earlier.whole?.length ?? 0;
      if (held > HELD_BYTES) earlier.cutToEnd();
    }
    const output = new HeldOutput();
    this.#outputs.set(number, output);
    return output;
  }
}
