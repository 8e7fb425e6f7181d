/** The files of a streamed backup that are on disk. */
import { attempt } from '../../base/platform/attempt.ts';
import type { ContentSink, PassedEntry } from '../core/file-pass.ts';
import type { ReadTask } from '../core/reading.ts';
import { plainPath } from './entry-tree.ts';
import { FileWriter } from './file-writer.ts';
import { diskBytesOf, extractsOnTheWay, KeepPolicy } from './keep-policy.ts';

export class KeptFiles {
  readonly writer: FileWriter;
  readonly policy: KeepPolicy;
  /** The sizes of the files that were only written to measure the restore time. Null if they do not all fit. */
  #extracted: Map<string, number> | null;

  constructor(folder: string, task: ReadTask) {
    this.writer = new FileWriter(folder);
    this.policy = new KeepPolicy(folder, task);
    this.#extracted = extractsOnTheWay(task) && this.policy.fits(task.reading.facts.size ?? 0) ? new Map() : null;
  }

  /** Returns null if the entry's content is not kept. */
  offer(name: string, entry: PassedEntry, isPart: boolean): ContentSink | null {
    this.writer.remove(name);
    if (entry.type === 'link') this.#link(name, plainPath(entry.target) ?? '');
    if (entry.type !== 'file') return null;
    if (!this.policy.fits(entry.stored)) this.trim();
    if (!this.policy.keeps(name, entry.stored, isPart)) {
      if (this.#extracted === null || !this.policy.reserve('extracted', entry.stored)) return null;
      this.#extracted.set(name, entry.stored);
    }
    // A name that this file system rejects only matters if a check asks for the file.
    return attempt(() => this.writer.begin([name], entry));
  }

  /** Removes the files that no check is expected to open. */
  trim(): void {
    for (const [name, size] of this.#extracted ?? []) {
      this.writer.remove(name);
      this.policy.count(-diskBytesOf(size));
    }
    this.#extracted = null;
  }

  /** Exempts files from `trim`, because the next test will ask for them too. */
  pin(names: readonly string[]): void {
    for (const name of names) this.#extracted?.delete(name);
  }

  #link(name: string, target: string): void {
    if (!this.writer.written.has(target)) return;
    attempt(() => this.writer.link(name, target));
    if (this.#extracted?.has(target) === true) this.#extracted.set(name, 0);
  }
}
