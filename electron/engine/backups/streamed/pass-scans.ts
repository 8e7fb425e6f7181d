/** Runs the checks in `file-types/` while a backup is streamed, to avoid a second pass. */
import type { PassedEntry } from '../core/file-pass.ts';
import type { FileScan } from '../core/file-scan.ts';
import { StreamScan } from '../file-types/run-scan.ts';
import { ScanSample } from '../file-types/scan-sample.ts';
import { plainPath } from './entry-tree.ts';

export class PassScans {
  readonly results = new Map<string, FileScan>();
  readonly #sample = new ScanSample();
  #running: { name: string; scan: StreamScan } | null = null;

  /** Returns the scan to feed the content to, or null if the entry is not scanned. */
  begin(name: string, { type, size, target }: PassedEntry): StreamScan | null {
    this.finish();
    const linked = type === 'link' ? this.results.get(plainPath(target) ?? '') : undefined;
    if (linked === undefined) this.results.delete(name);
    else this.results.set(name, linked);
    if (type !== 'file' || !this.#sample.takes(name, size)) return null;
    this.#running = { name, scan: new StreamScan(name, size) };
    return this.#running.scan;
  }

  /** Call this once all content of the current entry has been received. */
  finish(): void {
    if (this.#running !== null) this.results.set(this.#running.name, this.#running.scan.finish());
    this.#running = null;
  }
}
