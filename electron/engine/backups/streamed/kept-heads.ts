/** Caches the first bytes of files that may be needed later. The cache size does not grow with the backup. */
import { FileSample, type SampledFile } from '../core/file-sample.ts';
import { LargestFiles } from '../core/largest-files.ts';
import { HEAD_BYTES } from '../core/restored-files.ts';

/** Well above the number of files that part detection inspects. */
const MAX_LARGEST = 2000;

interface Head {
  place: number;
  size: number;
  bytes: Buffer;
}

export class KeptHeads {
  readonly #any = new LargestFiles<Head>(MAX_LARGEST);
  readonly #named = new LargestFiles<Head>(MAX_LARGEST);
  readonly #sample = new FileSample<SampledFile>();

  /**
   * @param place index of the file in the pass
   * @param isNamed whether its name suggests a part
   * @returns the buffer to fill, or null if the file's first bytes are not cached
   */
  offer(place: number, name: string, size: number, isNamed: boolean): Buffer | null {
    const largest = isNamed ? this.#named : this.#any;
    const sampled = this.#sample.offer(name, size);
    if (sampled === null && !largest.wants(size)) return null;
    const head = { place, size, bytes: Buffer.alloc(Math.min(size, HEAD_BYTES)) };
    sampled?.push({ name, head: head.bytes });
    largest.offer(head);
    return head.bytes;
  }

  byPlace(): Map<number, Buffer> {
    return new Map([...this.#any.files, ...this.#named.files].map(({ place, bytes }) => [place, bytes]));
  }

  sample(): SampledFile[] {
    return this.#sample.items();
  }
}
