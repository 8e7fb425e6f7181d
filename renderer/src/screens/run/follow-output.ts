/**
 * Streams the output of one step attempt: the stored tail first, then live output, without duplicates. No output may be
 * missed, even if responses and events arrive out of order or a response is lost.
 */
import type { EngineClient } from '../../engine-client.ts';
import { CONTENT } from '../../components/texts.ts';

/** Merges stored and live output in order and without duplicates, and inserts a notice wherever bytes were omitted. */
export class OutputJoiner {
  readonly #write: (bytes: Uint8Array) => void;
  readonly #early: { offset: number; bytes: Uint8Array }[] = [];
  #next: number | null = null;

  constructor(write: (bytes: Uint8Array) => void) {
    this.#write = write;
  }

  /** Offset of the next expected byte, or null before `begin` is called. */
  get next(): number | null {
    return this.#next;
  }

  /** Writes the stored output, then any live chunks that were buffered in the meantime. */
  begin(offset: number, stored: Uint8Array): void {
    this.#next = offset;
    this.#put(offset, stored);
    for (const piece of this.#early.splice(0)) this.#put(piece.offset, piece.bytes);
  }

  /** Adds a live chunk. `offset` is the position of its first byte in the full output. */
  live(offset: number, bytes: Uint8Array): void {
    if (this.#next === null) this.#early.push({ offset, bytes });
    else this.#put(offset, bytes);
  }

  #put(offset: number, bytes: Uint8Array): void {
    if (this.#next === null) return;
    const known = this.#next - offset;
    if (known >= bytes.length) return;
    if (known < 0) this.#write(new TextEncoder().encode(CONTENT.bytesLeftOut(-known)));
    this.#next = offset + bytes.length;
    this.#write(bytes.subarray(Math.max(0, known)));
  }
}

/** Amount of existing output to show initially. The rest is available in the full output dialog. */
const TAIL_BYTES = 256 * 1024;

export interface FollowedOutput {
  /** Calls `write` with the existing output and then with new output, in order. Returns an unsubscribe function. */
  follow(write: (bytes: Uint8Array) => void): () => void;
  /** Reports the stored output size from a run view, whether it came from an event, a response or a late render. */
  know(size: number): void;
}

export function followOutput(client: EngineClient, run: string, step: string): FollowedOutput {
  const followers = new Set<Follower>();
  let known = 0;
  return {
    follow(write) {
      const follower = new Follower(client, run, step, write);
      followers.add(follower);
      follower.know(known);
      return () => {
        followers.delete(follower);
        follower.end();
      };
    },
    know(size) {
      known = size;
      for (const follower of followers) follower.know(size);
    },
  };
}

class Follower {
  readonly #client: EngineClient;
  readonly #of: { run: string; step: string };
  readonly #joiner: OutputJoiner;
  readonly #stops: (() => void)[];
  #ended = false;
  #reading = false;
  /** Last known size of the stored output, in bytes. */
  #whole = 0;

  constructor(client: EngineClient, run: string, step: string, write: (bytes: Uint8Array) => void) {
    this.#client = client;
    this.#of = { run, step };
    this.#joiner = new OutputJoiner((bytes) => {
      if (!this.#ended) write(bytes);
    });
    this.#stops = [
      client.onEvent((event) => {
        if (event.event === 'run.output' && event.run === run && event.step === step) this.#hear(event);
        if (event.event === 'run.changed' && event.run === run)
          this.know(event.view.steps.find(({ id }) => id === step)?.output?.size ?? 0);
      }),
      client.onChange(() => this.#read()), // Retry when the engine reconnects.
    ];
    this.#read();
  }

  know(size: number): void {
    this.#whole = size;
    this.#read();
  }

  end(): void {
    this.#ended = true;
    for (const stop of this.#stops) stop();
  }

  #hear({ offset, bytes }: { offset: number; bytes: Uint8Array }): void {
    this.#joiner.live(offset, bytes);
    this.#read();
  }

  /** True if there may be output that has not been received in a response or an event. */
  get #lacks(): boolean {
    return this.#joiner.next === null || this.#joiner.next < this.#whole;
  }

  /** Keeps one request in flight at a time. A failed read is retried on the next event, view or reconnect. */
  #read(): void {
    if (this.#ended || this.#reading || !this.#lacks || this.#client.state !== 'connected') return;
    this.#reading = true;
    this.#readOn().then(
      () => {
        this.#reading = false;
        this.#read();
      },
      () => {
        this.#reading = false;
      },
    );
  }

  async #readOn(): Promise<void> {
    const size =
      this.#joiner.next === null
        ? (await this.#client.call('run.output', { ...this.#of, offset: 0, length: 0 })).size
        : this.#whole;
    const from = Math.max(this.#joiner.next ?? 0, size - TAIL_BYTES);
    const { offset, bytes } = await this.#client.call('run.output', { ...this.#of, offset: from, length: TAIL_BYTES });
    if (this.#joiner.next === null) this.#joiner.begin(offset, bytes);
    else if (bytes.length > 0) this.#joiner.live(offset, bytes);
    else this.#whole = Math.min(this.#whole, this.#joiner.next); // The engine has no more output.
  }
}
