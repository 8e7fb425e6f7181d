/** Holds the blobs of an unfinished snapshot in a temporary folder, named by their digest. */
import { createHash } from 'node:crypto';
import { closeSync, copyFileSync, linkSync, openSync, readFileSync, renameSync } from 'node:fs';
import { open as openFile } from 'node:fs/promises';
import { join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { SNAPSHOT_LIMITS } from '../../../contract/snapshot.ts';
import { formatBytes } from '../../../contract/wording.ts';
import { writeAll } from '../../base/files/durable-file.ts';
import { freeBytes } from '../../base/files/file-access.ts';
import { parseJson } from '../../base/platform/attempt.ts';
import { hexOf } from './paths.ts';
import { describeLaptopShortage, RESERVE } from '../../../contract/disk-space.ts';

export interface Blob {
  digest: string;
  size: number;
}

const LARGEST_JSON = 16 * 1024 * 1024;
const SPACE_CHECK_BYTES = 64 * 1024 * 1024;
/** A blob of this size is synced while the next one arrives. */
const EARLY_SYNC_BYTES = 4 * 1024 * 1024;

/** @throws EngineError `disk` unless `bytes` fit and leave space for the audit log */
export function requireFreeSpace(folder: string, bytes: number): void {
  const free = freeBytes(folder);
  if (free >= bytes + RESERVE) return;
  throw new EngineError('disk', describeLaptopShortage('the snapshot', bytes + RESERVE, free), {
    hint: 'Free up space and try again.',
  });
}

/** @throws EngineError `refused` */
export function requireWithinImageLimit(bytes: number): void {
  if (bytes <= SNAPSHOT_LIMITS.imageBytes) return;
  throw new EngineError('refused', `The images exceed the limit of ${formatBytes(SNAPSHOT_LIMITS.imageBytes)}.`, {
    hint: 'Exclude the services that do not belong to this system.',
  });
}

export class IncomingBlobs {
  readonly #folder: string;
  readonly #sizes = new Map<string, number>();
  readonly #syncs = new Map<string, Promise<void>>();
  readonly #onProgress: (bytes: number) => void;
  #open: { file: number; hash: ReturnType<typeof createHash>; size: number } | null = null;
  #total = 0;
  #checkedAt = 0;

  constructor(folder: string, onProgress: (bytes: number) => void) {
    this.#folder = folder;
    this.#onProgress = onProgress;
  }

  /** Appends to the current blob, and starts one if there is none. */
  write(chunk: Uint8Array): void {
    const open = (this.#open ??= { file: openSync(this.#partPath(), 'w', 0o600), hash: createHash('sha256'), size: 0 });
    open.hash.update(chunk);
    writeAll(open.file, chunk);
    open.size += chunk.length;
    this.#total += chunk.length;
    this.#onProgress(this.#total);
    if (this.#total - this.#checkedAt < SPACE_CHECK_BYTES) return;
    this.#checkedAt = this.#total;
    // Production reports the size of its images, and may be wrong.
    requireFreeSpace(this.#folder, SPACE_CHECK_BYTES);
    requireWithinImageLimit(this.#total);
  }

  finish(): Blob {
    if (this.#open === null) this.write(new Uint8Array());
    const blob = { digest: `sha256:${this.#open?.hash.digest('hex') ?? ''}`, size: this.#open?.size ?? 0 };
    this.close();
    renameSync(this.#partPath(), this.pathOf(blob.digest));
    this.#sizes.set(blob.digest, blob.size);
    // The rename may have replaced a synced file that had the same content.
    this.#syncs.delete(blob.digest);
    if (blob.size >= EARLY_SYNC_BYTES) this.sync(blob.digest).catch(() => {}); // The next call reports the error.
    return blob;
  }

  /** Resolves once the blob is on disk. */
  sync(digest: string): Promise<void> {
    const synced =
      this.#syncs.get(digest) ??
      openFile(this.pathOf(digest), 'r+').then((file) => file.sync().finally(() => file.close()));
    this.#syncs.set(digest, synced);
    return synced;
  }

  addJson(value: object): Blob {
    this.write(Buffer.from(JSON.stringify(value)));
    return this.finish();
  }

  /** Adds the blobs of another folder, which keeps them. */
  adopt(other: IncomingBlobs): void {
    for (const [digest, size] of other.#sizes) {
      if (this.has(digest)) continue;
      try {
        linkSync(other.pathOf(digest), this.pathOf(digest));
      } catch {
        // The file system of a USB drive may have no hard links.
        copyFileSync(other.pathOf(digest), this.pathOf(digest));
      }
      this.#sizes.set(digest, size);
    }
  }

  has(digest: string): boolean {
    return this.#sizes.has(digest);
  }

  sizeOf(digest: string): number {
    return this.#sizes.get(digest) ?? 0;
  }

  /** Returns undefined if the blob is missing, too large or not JSON. */
  readJson(digest: string): unknown {
    const size = this.#sizes.get(digest) ?? Infinity;
    return size > LARGEST_JSON ? undefined : parseJson(readFileSync(this.pathOf(digest), 'utf8'));
  }

  pathOf(digest: string): string {
    return join(this.#folder, hexOf(digest));
  }

  close(): void {
    if (this.#open !== null) closeSync(this.#open.file);
    this.#open = null;
  }

  #partPath(): string {
    return join(this.#folder, 'part');
  }
}
