/** Dumps and archives that are too large to keep. Their start identifies them, and they are opened as streams. */
import { appendFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { crc32 } from 'node:zlib';
import type { BackupContext } from '../core/context.ts';
import type { ContentSink, FilePass, PassedEntry } from '../core/file-pass.ts';
import type { LargePart } from '../core/restored-files.ts';
import { ContentPipe } from './content-pipe.ts';
import type { StreamedFile } from './entry-tree.ts';
import type { KeepPolicy } from './keep-policy.ts';
import { notReadAgain, readAgain } from './read-again.ts';

/** More than one block of the file's compression. */
export const beginningBytesOf = (name: string): number => (name.includes('.lz4') ? 5 : 1) * 1024 ** 2;

export class LargeParts {
  readonly #pass: FilePass<unknown>;
  readonly #folder: string;
  readonly #policy: KeepPolicy;
  readonly #context: BackupContext;
  /** By the file's place in the pass. A later pass ends with the file, so the archive's checksum does not cover it. */
  readonly #checksums = new Map<number, number>();

  constructor(pass: FilePass<unknown>, folder: string, policy: KeepPolicy, context: BackupContext) {
    this.#pass = pass;
    this.#folder = folder;
    this.#policy = policy;
    this.#context = context;
  }

  begin(place: number, { name, size, stored }: PassedEntry): ContentSink | null {
    const length = beginningBytesOf(name);
    if (size <= length || size !== stored || !this.#policy.reserve('beginning', length)) return null;
    this.#checksums.set(place, 0);
    return (chunk, at) => {
      if (at < length) appendFileSync(this.#pathOf(place), chunk.subarray(0, length - at), { mode: 0o600 });
      if (this.#pass.select === undefined) this.#checksums.set(place, crc32(chunk, this.#checksums.get(place)));
    };
  }

  find(file: StreamedFile | undefined): LargePart | undefined {
    if (file === undefined || !this.#checksums.has(file.place)) return undefined;
    const { name, size, mtimeMs, place } = file;
    return {
      beginning: this.#pathOf(place),
      stored: { name: posix.basename(name), size, mtimeMs, read: ({ signal }) => this.#read(file, signal) },
    };
  }

  #pathOf(place: number): string {
    return join(this.#folder, String(place));
  }

  async *#read(file: StreamedFile, ofReader: AbortSignal): AsyncGenerator<Buffer> {
    const pipe = new ContentPipe();
    const stop = new AbortController();
    const signal = AbortSignal.any([ofReader, stop.signal]);
    const take: ContentSink = (chunk) => {
      signal.throwIfAborted();
      pipe.push(chunk);
    };
    const reader = { begin: () => take, ready: () => pipe.ready() };
    const reading = readAgain(this.#pass, [file], reader, { ...this.#context, signal, progress: () => {} });
    const ended = Promise.allSettled([reading]).then(() => pipe.end());
    const content: AsyncIterable<Buffer> = pipe.content;
    let checksum = 0;
    try {
      for await (const chunk of content) {
        if (this.#pass.select === undefined) checksum = crc32(chunk, checksum);
        yield chunk;
      }
      await reading;
      if (checksum !== this.#checksums.get(file.place)) throw notReadAgain();
    } finally {
      stop.abort();
      await ended;
    }
  }
}
