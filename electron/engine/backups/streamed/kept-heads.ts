/** Caches the first bytes of files that may be needed later. The cache size does not grow with the backup. */
import { FileSample, type SampledFile } from '../core/file-sample.ts';
import { HEAD_BYTES } from '../core/restored-files.ts';

/** Well above the number of files that part detection inspects. */
const MAX_LARGEST = 2000;

interface Head {
  place: number;
  size: number;
  bytes: Buffer;
}

class LargestFiles {
  heads: Head[] = [];
  #smallest = 0;

  wants(size: number): boolean {
    return size > this.#smallest;
  }

  add(head: Head): void {
    if (this.heads.push(head) < 2 * MAX_LARGEST) return;
    this.heads = this.heads.toSorted((a, b) => b.size - a.size).slice(0, MAX_LARGEST);
    this.#smallest = this.heads.at(-1)?.size ?? 0;
  }
}

export class KeptHeads {
  readonly #any = new LargestFiles();
  readonly #named = new LargestFiles();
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
    if (largest.wants(size)) largest.add(head);
    return head.bytes;
  }

  byPlace(): Map<number, Buffer> {
    return new Map([...this.#any.heads, ...this.#named.heads].map(({ place, bytes }) => [place, bytes]));
  }

  sample(): SampledFile[] {
    return this.#sample.items();
  }
}
