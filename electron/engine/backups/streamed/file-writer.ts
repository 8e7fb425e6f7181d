/** Writes selected files from a pass to a private folder, one at a time. */
import { closeSync, ftruncateSync, futimesSync, linkSync, mkdirSync, openSync, rmSync, writeSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { requireStorableName } from '../core/system-limits.ts';
import type { ContentSink, PassedEntry } from '../core/file-pass.ts';

interface OpenFile {
  name: string;
  handle: number;
  entry: PassedEntry;
}

export class FileWriter {
  /** Names of the completely written files. */
  readonly written = new Set<string>();
  readonly #folder: string;
  #open: OpenFile[] = [];

  constructor(folder: string) {
    this.#folder = folder;
  }

  /**
   * Never overwrites a file, so that name collisions on this file system are detected.
   * @param names paths that all receive this content
   */
  begin(names: readonly string[], entry: PassedEntry): ContentSink {
    for (const name of names) {
      const path = join(this.#folder, requireStorableName(name));
      mkdirSync(dirname(path), { recursive: true });
      this.#open.push({ name, handle: openSync(path, 'wx', 0o600), entry });
    }
    return (chunk, at) => {
      for (const { handle } of this.#open)
        for (let done = 0; done < chunk.length;) done += writeSync(handle, chunk, done, chunk.length - done, at + done);
    };
  }

  link(name: string, target: string): void {
    const path = join(this.#folder, requireStorableName(name));
    mkdirSync(dirname(path), { recursive: true });
    linkSync(join(this.#folder, target), path);
    this.written.add(name);
  }

  /** Call this once all content of the current entry has been received. */
  finish(): void {
    for (let file = this.#open.at(-1); file !== undefined; file = this.#open.at(-1)) {
      const { name, handle, entry } = file;
      ftruncateSync(handle, entry.size);
      if (Number.isFinite(entry.mtimeMs)) futimesSync(handle, entry.mtimeMs / 1000, entry.mtimeMs / 1000);
      this.#open.pop();
      closeSync(handle);
      this.written.add(name);
    }
  }

  /** Removes partially written files. */
  abandon(): void {
    for (const { name, handle } of this.#open.splice(0)) {
      closeSync(handle);
      rmSync(join(this.#folder, name), { force: true });
    }
  }

  /** Removes a file that a later entry with the same name replaces. */
  remove(name: string): void {
    if (this.written.delete(name)) rmSync(join(this.#folder, name), { force: true });
  }
}
