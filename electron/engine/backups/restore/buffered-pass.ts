/** Reads the start of a dump before the target is touched, and then sends all of it. */
import type { RestoredQuery } from '../contents/count-tables.ts';
import type { DataReceiver } from '../core/data-receiver.ts';
import { DumpRejected } from '../core/inspection.ts';
import { drain, type DumpPass } from '../formats/dump-pass.ts';

/** A dump up to this size is verified before anything is sent. */
const HEAD_BYTES = 4 * 1024 * 1024;
/** The limit while the definitions, which name the owners and extensions, have not ended. */
const MAX_HEAD_BYTES = 64 * 1024 * 1024;

export class BufferedPass {
  readonly pass: DumpPass;
  hasEnded = false;
  readonly #head: Buffer[] = [];
  #failure: { thrown: unknown } | null = null;

  constructor(pass: DumpPass) {
    this.pass = pass;
  }

  async readHead(): Promise<void> {
    for (let size = 0; !this.hasEnded && size < (this.pass.hasReachedRows() ? HEAD_BYTES : MAX_HEAD_BYTES);) {
      const next = await this.pass.data.next();
      if (next.done === true) this.hasEnded = true;
      else if (next.value.length > 0) {
        this.#head.push(next.value);
        size += next.value.length;
      }
    }
  }

  /** @param complaint Extracts the error from the client's output, without row values. */
  async send(receiver: DataReceiver, query: RestoredQuery, complaint: (printed: string) => string): Promise<void> {
    const all = this.#all();
    const explain = async (printed: string): Promise<void> => {
      const blamed = this.pass.blame(printed);
      if (blamed === 'dump') throw new DumpRejected(`the server rejected the dump: ${complaint(printed)}`);
      if (blamed === 'unclear') await drain(all);
      // A read that the client had requested may have received the error.
      if (this.#failure !== null) throw this.#failure.thrown;
    };
    await receiver.send({ stream: (await this.pass.adapt?.(all, query)) ?? all, explain });
  }

  /** Does not wait, because the source may be stalled. */
  close(): void {
    this.pass.data.return(undefined).catch(() => {});
  }

  async *#all(): AsyncGenerator<Buffer> {
    try {
      yield* this.#head.splice(0);
      for await (const chunk of this.pass.data) if (chunk.length > 0) yield chunk;
    } catch (thrown) {
      this.#failure = { thrown };
      throw thrown;
    }
  }
}
