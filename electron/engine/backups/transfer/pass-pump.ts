/** Connects the synchronous visitor of a pass to asynchronous outputs, and holds the pass back while they work. */
import type { ContentSink, EntryVisitor, PassedEntry } from '../core/file-pass.ts';
import type { FileOutput } from './staging-folder.ts';

/** Returns null to skip the entry. */
type SelectOutput = (entry: PassedEntry, place: number) => (() => Promise<FileOutput | null>) | null;

export class PassPump {
  readonly #select: SelectOutput;
  readonly #jobs: (() => Promise<void> | void)[] = [];
  #output: FileOutput | null = null;
  #place = 0;
  #failure: { thrown: unknown } | null = null;

  constructor(select: SelectOutput) {
    this.#select = select;
  }

  /** @param other Also receives every entry. */
  async run<Result>(pass: (visit: EntryVisitor) => Promise<Result>, other?: EntryVisitor): Promise<Result> {
    const visit: EntryVisitor = (entry) => both(other?.(entry) ?? null, this.#visit(entry));
    visit.ready = () => (this.#jobs.length === 0 ? other?.ready?.() : this.#work(other));
    const [passed] = await Promise.allSettled([pass(visit)]);
    // A reader may take an output's error for a fault of the backup.
    if (this.#failure !== null) throw this.#failure.thrown;
    if (passed.status === 'rejected') throw passed.reason;
    return passed.value;
  }

  /** Completes the last file. A truncated backup can end anywhere in it, so call this only for an intact one. */
  async end(): Promise<void> {
    this.#endFile();
    await this.#work();
  }

  #visit(entry: PassedEntry): ContentSink | null {
    this.#endFile();
    const open = this.#select(entry, this.#place++);
    if (open === null) return null;
    this.#jobs.push(async () => {
      this.#output = await open();
    });
    return (chunk, at) => void this.#jobs.push(() => this.#output?.write(chunk, at));
  }

  #endFile(): void {
    // The waiting chunks may have been overwritten.
    if (this.#jobs.length > 0) throw new Error('the pass did not wait for its visitor');
    const output = this.#output;
    this.#output = null;
    if (output !== null) this.#jobs.push(() => output.end());
  }

  async #work(other?: EntryVisitor): Promise<void> {
    try {
      for (const job of this.#jobs.splice(0)) await job();
    } catch (thrown) {
      this.#failure ??= { thrown };
      throw thrown;
    }
    await other?.ready?.();
  }
}

function both(first: ContentSink | null, second: ContentSink | null): ContentSink | null {
  if (first === null || second === null) return first ?? second;
  return (chunk, at) => {
    first(chunk, at);
    second(chunk, at);
  };
}
