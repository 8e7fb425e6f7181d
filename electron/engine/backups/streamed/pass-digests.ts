/** Computes the digests of selected files while a backup is streamed, to avoid a second pass. */
import { ContentDigest } from '../core/content-digest.ts';
import type { BackupContext } from '../core/context.ts';
import type { PassedEntry } from '../core/file-pass.ts';
import { plainPath } from './entry-tree.ts';

export class PassDigests {
  readonly results = new Map<string, string>();
  #running: { name: string; digest: ContentDigest } | null = null;

  /** Returns the digest to feed the content to, or null if the entry is not selected. */
  begin(
    name: string,
    { type, size, target }: PassedEntry,
    { digestsFile, reads }: BackupContext,
  ): ContentDigest | null {
    if (digestsFile === undefined) return null;
    this.finish();
    const linked = type === 'link' ? this.results.get(plainPath(target) ?? '') : undefined;
    if (linked === undefined) this.results.delete(name);
    else this.results.set(name, linked);
    // The other tests of a shared read have their own samples.
    if (type !== 'file' || (reads === undefined && !digestsFile(name, size))) return null;
    this.#running = { name, digest: new ContentDigest(size) };
    return this.#running.digest;
  }

  /** Call this once all content of the current entry has been received. */
  finish(): void {
    if (this.#running !== null) this.results.set(this.#running.name, this.#running.digest.finish());
    this.#running = null;
  }
}
