/** Decompresses the files that may be a backup's main content while it is streamed, so that they need no disk space. */
import type { BackupStream } from '../core/backup-input.ts';
import type { FoundFault } from '../core/fault.ts';
import type { ContentSink, PassedEntry } from '../core/file-pass.ts';
import type { FileScan } from '../core/file-scan.ts';
import type { ReadTask } from '../core/reading.ts';
import { claimedType } from '../file-types/file-types.ts';
import { scanCompressed } from '../file-types/run-scan.ts';
import { withoutWrapping } from '../names/extensions.ts';
import { NOT_OWN_DATA } from '../names/folders.ts';
import { ContentPipe } from './content-pipe.ts';
import { readsOnce } from './keep-policy.ts';

/** Only this many of the largest compressed files are checked. */
export const MAX_DECOMPRESSED = 200;
const SMALLEST_LIKELY_BYTES = 1024 ** 2;
/** Only a pass without back-pressure gets this far ahead. */
const MAX_QUEUED_BYTES = 64 * 1024 ** 2;

export class PassDecompression {
  readonly results = new Map<string, FileScan | FoundFault>();
  readonly #task: ReadTask;
  /** The largest sizes so far, in descending order. */
  #sizes: number[] = [];
  #pipe: ContentPipe | undefined;
  #scans: Promise<void> = Promise.resolve();

  constructor(task: ReadTask) {
    this.#task = task;
  }

  /** Returns null if the file is not checked. */
  begin(name: string, { size, stored, mtimeMs }: PassedEntry): ContentSink | null {
    if (size === 0 || stored !== size || !this.#takes(name, size)) return null;
    const pipe = new ContentPipe();
    const onDisk = () => Promise.reject(new Error('a scan reads sequentially'));
    const input = { name, size, mtimeMs, open: () => pipe.content, onDisk };
    const earlier = this.#scans;
    this.#pipe = pipe;
    this.#scans = earlier.then(() => this.#scan(name, input)).finally(() => pipe.content.destroy());
    return (chunk, at) => {
      pipe.push(chunk);
      if (pipe.content.readableLength > MAX_QUEUED_BYTES) pipe.content.destroy();
      if (at + chunk.length < size) return;
      pipe.end();
      this.#pipe = undefined;
    };
  }

  /** Between files, the pass waits until the last scan has ended. */
  ready(): Promise<void> | undefined {
    return this.#pipe === undefined ? this.#scans : this.#pipe.ready();
  }

  /** A file whose content has not ended gets no result. */
  async finish(): Promise<void> {
    this.#pipe?.content.destroy();
    await this.#scans;
  }

  #takes(name: string, size: number): boolean {
    if (claimedType(name)?.family !== 'compressed' || size <= (this.#sizes[MAX_DECOMPRESSED - 1] ?? 0)) return false;
    const isLikely = size >= SMALLEST_LIKELY_BYTES || claimedType(withoutWrapping(name)) !== undefined;
    if (!readsOnce(this.#task) && (!isLikely || NOT_OWN_DATA.test(name))) return false;
    this.#sizes = [...this.#sizes, size].sort((a, b) => b - a).slice(0, MAX_DECOMPRESSED);
    return true;
  }

  async #scan(name: string, input: BackupStream): Promise<void> {
    // An error means that this laptop cannot decompress the file, or that the pass has failed.
    const scan = await scanCompressed(input, name, { ...this.#task.context, progress: () => {} }).catch(() => null);
    if (scan !== null) this.results.set(name, scan);
  }
}
