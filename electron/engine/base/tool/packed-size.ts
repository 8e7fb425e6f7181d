/** Estimates from samples how many bytes of a stream would cross a slow SSH link, which compresses them. */
import { deflateRawSync } from 'node:zlib';

const SAMPLE_BYTES = 64 * 1024;
const LEAST_GAP_BYTES = 512 * 1024;
/** The gap grows with the stream, so that gigabytes need only a few hundred samples. */
const GAP_SHARE = 1 / 100;

export class PackedSize {
  #read = 0;
  #packed = 0;
  #ratio = 1;
  #nextSampleAt = 0;

  get bytes(): number {
    return Math.round(this.#packed);
  }

  add(chunk: Uint8Array): void {
    this.#read += chunk.length;
    // A short chunk is often a header, which says nothing about the data.
    if (this.#read >= this.#nextSampleAt && chunk.length >= SAMPLE_BYTES / 8) {
      const sample = chunk.subarray(-SAMPLE_BYTES);
      this.#ratio = Math.min(1, deflateRawSync(sample, { level: 4 }).length / sample.length);
      this.#nextSampleAt = this.#read + Math.max(LEAST_GAP_BYTES, this.#read * GAP_SHARE);
    }
    this.#packed += chunk.length * this.#ratio;
  }
}
