/** Keeps restore points open, so that the tests of several systems read their shared backup once. */
import { createHmac, randomBytes } from 'node:crypto';
import { freeBytes } from '../../base/files/file-access.ts';
import type { ToolOutcome } from '../../base/tool/tool.ts';

/** Kept files must leave this many times their size free for other work. */
const HEADROOM = 4;

const SALT = randomBytes(32);

/** Only tests with the same secret may share a read, so its key has this digest. */
export const digestSecret = (secret: Uint8Array): string => createHmac('sha256', SALT).update(secret).digest('hex');

export interface KeptRead {
  /** The number of tests that are using it. */
  readonly users: number;
  readonly diskBytes: number;
  /** Frees the disk space that it can do without. */
  trim?(): void;
  /** Stops its programs and removes its files. Never rejects. */
  release(): Promise<void>;
}

/** A repository of this size or more is read in rotation. */
export const ROTATED_FROM_BYTES = 1e9;

/** What one step of an addition's rehearsal has restored. */
export interface RehearsedPart {
  /** The address of the backup. */
  source: string;
  /** The name of the restore point. */
  copy: string;
  only: string;
  kind: 'folder' | 'dump';
}

/** With it, a large repository is read in one pass that writes only the files that the checks open. */
export interface Rotation {
  fromBytes: number;
  /** A night skips what earlier tests have read. An addition reads all files, and leaves the rest to the nights. */
  purpose: 'night' | 'addition';
  /** While it is true, an addition reads only samples. See `DeferredRead`. */
  awaitsRehearsal?: boolean;
  rehearsed?: readonly RehearsedPart[];
  /** Selects the files whose digests the later tests of a shared read will need. */
  digestsFile?: ((name: string, size: number) => boolean) | undefined;
}

/** It does not notice later corruption, so it must not outlive one addition, night or round of checks. */
export class SharedReads {
  rotation: Rotation | undefined;
  /** The addresses of the repositories in which all data has been verified, or those of their parts. */
  readonly intact = new Set<string>();
  /** What a repository's program has printed. The key has everything that the output depends on. */
  readonly outputs = new Map<string, ToolOutcome>();
  /** How many dumps have been left in their temporary servers. */
  loadedDumps = 0;
  readonly #dataDir: string;
  readonly #kept = new Map<string, KeptRead>();

  constructor(dataDir: string) {
    this.#dataDir = dataDir;
  }

  find(key: string): KeptRead | undefined {
    return this.#kept.get(key);
  }

  keep(key: string, read: KeptRead): void {
    this.#kept.set(key, read);
  }

  /** If the disk is filling up, trims the reads that no test is using, and then releases the largest. */
  async makeRoom(): Promise<void> {
    const bySize = [...this.#kept].toSorted(([, a], [, b]) => b.diskBytes - a.diskBytes);
    for (const [, read] of bySize) if (read.users === 0 && !this.hasRoomFor(0)) read.trim?.();
    for (const [key, read] of bySize.toSorted(([, a], [, b]) => b.diskBytes - a.diskBytes)) {
      if (read.users > 0 || this.hasRoomFor(0)) continue;
      this.#kept.delete(key);
      await read.release();
    }
  }

  /** Returns true if this much more can be kept. */
  hasRoomFor(bytes: number): boolean {
    return (this.#keptBytes() + bytes) * HEADROOM + bytes <= freeBytes(this.#dataDir);
  }

  #keptBytes(): number {
    return [...this.#kept.values()].reduce((sum, { diskBytes }) => sum + diskBytes, 0);
  }

  async close(): Promise<void> {
    const reads = [...this.#kept.values()];
    this.#kept.clear();
    this.loadedDumps = 0;
    this.intact.clear();
    this.outputs.clear();
    await Promise.all(reads.map((read) => read.release()));
  }
}

export async function withSharedReads<T>(dataDir: string, work: (reads: SharedReads) => Promise<T>): Promise<T> {
  const reads = new SharedReads(dataDir);
  try {
    return await work(reads);
  } finally {
    await reads.close();
  }
}
