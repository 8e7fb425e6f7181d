/** Runs the checks in `file-types.ts` on a stream of chunks, a plain file or a compressed file. */
import { openSync } from 'node:fs';
import { readAt, withFile } from '../../base/files/file-access.ts';
import type { BackupContext } from '../core/context.ts';
import type { FoundFault } from '../core/fault.ts';
import type { FileScan } from '../core/file-scan.ts';
import { type CompressionFacts, readCompressed, readOrDescribeFault } from '../layers/read-compressed.ts';
import { scanFile } from './file-types.ts';
import type { ByteRange, RangeReader } from './structure.ts';
import { withoutWrapping } from '../names/extensions.ts';
import type { BackupInput } from '../core/backup-input.ts';

export class StreamScan {
  readonly #reader: RangeReader<FileScan>;
  readonly #size: number | null;
  #step: IteratorResult<ByteRange, FileScan>;
  #bytes: Buffer;
  #end = 0;

  constructor(name: string, size: number | null) {
    this.#size = size;
    this.#reader = scanFile(name, size);
    this.#step = this.#reader.next();
    this.#bytes = this.#allocate();
  }

  /** Chunks must arrive in ascending order. Ranges not covered by any chunk are holes. */
  take(chunk: Buffer, at: number = this.#end): void {
    const passed = this.#end;
    this.#end = at + chunk.length;
    while (this.#step.done !== true) {
      const { at: from, length } = this.#step.value;
      if (from < this.#end && from + this.#bytes.length > at)
        chunk.copy(this.#bytes, Math.max(0, at - from), Math.max(0, from - at));
      if (from + length > this.#end) return;
      this.#answer(this.#bytes, passed);
    }
  }

  finish(): FileScan {
    const size = this.#size ?? this.#end;
    while (this.#step.done !== true)
      this.#answer(this.#bytes.subarray(0, Math.max(0, size - this.#step.value.at)), this.#end);
    return this.#step.value;
  }

  #answer(bytes: Buffer, passed: number): void {
    this.#step = this.#reader.next(bytes);
    while (this.#step.done !== true && this.#step.value.at < passed) this.#step = this.#reader.next(null);
    this.#bytes = this.#allocate();
  }

  #allocate(): Buffer {
    if (this.#step.done === true) return this.#bytes;
    const { at, length } = this.#step.value;
    return Buffer.alloc(Math.max(0, Math.min(length, (this.#size ?? Infinity) - at)));
  }
}

export function scanOnDisk(path: string, name: string, size: number): FileScan {
  return withFile(openSync(path, 'r'), (file) => {
    const reader = scanFile(name, size);
    let step = reader.next();
    while (step.done !== true) {
      const { at, length } = step.value;
      step = reader.next(at < 0 ? null : at >= size ? Buffer.alloc(0) : readAt(file, at, Math.min(length, size - at)));
    }
    return step.value;
  });
}

/** Decompresses the whole file and checks the content against the type implied by its name without `.gz`. */
export function scanCompressed(
  input: BackupInput,
  name: string,
  context: BackupContext,
): Promise<(FileScan & CompressionFacts) | FoundFault> {
  const scan = new StreamScan(withoutWrapping(name), null);
  const read = async (): Promise<FileScan & CompressionFacts> => {
    const facts = await readCompressed(input, { take: (chunk) => scan.take(chunk), keepsArchive: true }, context);
    return { ...facts, ...scan.finish() };
  };
  return readOrDescribeFault(read, context.signal, 'file');
}
