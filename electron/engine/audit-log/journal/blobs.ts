/** Content-addressed storage for output and attachments: `blobs/AB/SHA256`. */
import { EngineError } from '../../../contract/errors.ts';
import { createHash, hash, randomUUID } from 'node:crypto';
import {
  closeSync,
  existsSync,
  fdatasync,
  fstatSync,
  openSync,
  rmSync,
  statSync,
  write as writeCallback,
} from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { readAt, withFile } from '../../base/files/file-access.ts';
import { errorCode } from '../../base/platform/attempt.ts';
import type { OutputSink, StoredOutput } from '../../base/tool/tool.ts';
import {
  toDiskError,
  syncFolder,
  createPrivateFolder,
  withDiskErrors,
  writeFileDurably,
  renameWithRetry,
} from '../../base/files/durable-file.ts';
import type { BlobStore } from './journal.ts';

const write = promisify(writeCallback);
const sync = promisify(fdatasync);

/** Size of the write buffer. */
const CHUNK_BYTES = 1024 * 1024;
/** `ready` waits while this many chunks are being written. */
const CHUNKS_IN_FLIGHT = 8;
/** Fsync after this many bytes. Otherwise the OS would start flushing only at the end, while the step is waiting. */
const SYNC_BYTES = 32 * 1024 * 1024;

/** @param folder the `blobs` folder in the data folder; created if missing */
export function openBlobStore(folder: string): BlobStore {
  const temporary = join(folder, 'tmp');
  return {
    ...openBlobReader(folder),
    put: (bytes) => withDiskErrors('storing an attachment', () => putBlob(folder, temporary, bytes)),
    sink: () => withDiskErrors('storing output', () => new BlobSink(folder, temporary)),
  };
}

/** Removes partial blobs left by a crash. The caller must hold the data folder lock. */
export function removeUnfinishedBlobs(folder: string): void {
  rmSync(join(folder, 'tmp'), { recursive: true, force: true });
}

export function openBlobReader(folder: string): Pick<BlobStore, 'read' | 'size' | 'path'> {
  return {
    read: (sha256, offset = 0, length) => readBlob(folder, sha256, offset, length),
    size: (sha256) => {
      const path = blobPath(folder, sha256);
      return onBlob(sha256, () => statSync(path).size);
    },
    path: (sha256) => blobPath(folder, sha256),
  };
}

function blobPath(folder: string, sha256: string): string {
  if (!/^[0-9a-f]{64}$/u.test(sha256))
    throw new EngineError('usage', `"${sha256.slice(0, 80)}" is not a SHA-256 digest.`, {
      hint: 'Provide a digest of 64 hex digits.',
    });
  return join(folder, sha256.slice(0, 2), sha256);
}

function onBlob<T>(sha256: string, act: () => T): T {
  try {
    return act();
  } catch (thrown) {
    if (errorCode(thrown) === 'ENOENT') {
      throw new EngineError('not-found', `The stored output ${sha256} was not found.`, {
        hint: 'To check the audit log, run: blackstart audit-log verify',
        cause: thrown,
      });
    }
    throw toDiskError(thrown, 'reading stored output');
  }
}

function readBlob(folder: string, sha256: string, offset: number, length: number | undefined): Uint8Array {
  const path = blobPath(folder, sha256);
  return onBlob(sha256, () => {
    return withFile(openSync(path, 'r'), (handle) => {
      const rest = Math.max(0, fstatSync(handle).size - offset);
      return readAt(handle, offset, Math.min(length ?? rest, rest));
    });
  });
}

function putBlob(folder: string, temporary: string, bytes: Uint8Array): StoredOutput {
  const sha256 = hash('sha256', bytes, 'hex');
  const path = blobPath(folder, sha256);
  createPrivateFolder(join(folder, sha256.slice(0, 2)));
  if (existsSync(path) && statSync(path).size === bytes.length) return { sha256, size: bytes.length };
  createPrivateFolder(temporary);
  writeFileDurably(path, bytes, 0o600, temporary);
  return { sha256, size: bytes.length };
}

/** Hashes on this thread while libuv's thread pool writes to disk. */
class BlobSink implements OutputSink {
  readonly #folder: string;
  readonly #path: string;
  readonly #handle: number;
  readonly #hash = createHash('sha256');
  readonly #full: Buffer[] = [];
  readonly #spare: Buffer[] = [];
  #chunk: Buffer = Buffer.allocUnsafe(64 * 1024);
  #filled = 0;
  #size = 0;
  #pump: Promise<void> | null = null;
  #syncing: Promise<void> | null = null;
  #unsynced = 0;
  #failure: Error | null = null;
  #waiting: (() => void)[] = [];

  constructor(folder: string, temporary: string) {
    createPrivateFolder(temporary);
    this.#folder = folder;
    this.#path = join(temporary, randomUUID());
    this.#handle = openSync(this.#path, 'wx', 0o600);
  }

  /** Copies the bytes, so the caller can reuse its buffer immediately. Never throws: `finish` reports disk errors. */
  write(bytes: Uint8Array): void {
    if (this.#failure !== null) return;
    this.#hash.update(bytes);
    this.#size += bytes.length;
    for (let from = 0; from < bytes.length;) {
      if (this.#filled === this.#chunk.length) this.#pass();
      const part = bytes.subarray(from, from + this.#chunk.length - this.#filled);
      this.#chunk.set(part, this.#filled);
      this.#filled += part.length;
      from += part.length;
    }
  }

  ready(): Promise<void> {
    if (this.#full.length < CHUNKS_IN_FLIGHT || this.#failure !== null) return Promise.resolve();
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  async finish(): Promise<StoredOutput> {
    try {
      this.#pass();
      await this.#pump;
      await this.#syncing;
      if (this.#failure !== null) throw this.#failure;
      await sync(this.#handle);
      return this.#publish();
    } catch (thrown) {
      rmSync(this.#path, { force: true });
      throw toDiskError(thrown, 'storing output');
    } finally {
      closeSync(this.#handle);
    }
  }

  #pass(): void {
    this.#full.push(this.#chunk.subarray(0, this.#filled));
    this.#chunk = this.#spare.pop() ?? Buffer.allocUnsafe(CHUNK_BYTES);
    this.#filled = 0;
    this.#pump ??= this.#drain();
  }

  async #drain(): Promise<void> {
    try {
      for (let chunk = this.#full[0]; chunk !== undefined; chunk = this.#full[0]) {
        for (let written = 0; written < chunk.length;)
          written += (await write(this.#handle, chunk, written)).bytesWritten;
        this.#full.shift();
        this.#syncAhead(chunk.length);
        if (chunk.length === CHUNK_BYTES) this.#spare.push(chunk);
        if (this.#full.length < CHUNKS_IN_FLIGHT) this.#release();
      }
    } catch (thrown) {
      this.#fail(thrown);
    }
    this.#pump = null;
    this.#release();
  }

  /** An error must be saved, because the kernel reports a failed write only once and the final fsync would succeed. */
  #syncAhead(written: number): void {
    this.#unsynced += written;
    if (this.#unsynced < SYNC_BYTES || this.#syncing !== null) return;
    this.#unsynced = 0;
    this.#syncing = sync(this.#handle)
      .catch((thrown: unknown) => this.#fail(thrown))
      .finally(() => {
        this.#syncing = null;
      });
  }

  #fail(thrown: unknown): void {
    this.#failure ??= thrown instanceof Error ? thrown : new Error(String(thrown));
  }

  #release(): void {
    for (const resume of this.#waiting.splice(0)) resume();
  }

  #publish(): StoredOutput {
    const sha256 = this.#hash.digest('hex');
    const path = blobPath(this.#folder, sha256);
    createPrivateFolder(join(this.#folder, sha256.slice(0, 2)));
    renameWithRetry(this.#path, path);
    syncFolder(join(this.#folder, sha256.slice(0, 2)));
    return { sha256, size: this.#size };
  }
}
