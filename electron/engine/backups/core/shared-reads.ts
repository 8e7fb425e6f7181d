/** Keeps restore points open, so that the tests of several systems read their shared backup once. */
import type { BackupFacts } from '../../../contract/backup-facts.ts';
import { freeBytes } from '../../base/files/file-access.ts';

/** Kept files must leave this many times their size free for other work. */
const HEADROOM = 4;

export interface KeptRead {
  /** The number of tests that are using it. */
  readonly users: number;
  readonly facts: BackupFacts;
  /** Stops its programs and removes its files. Never rejects. */
  release(): Promise<void>;
}

/** It does not notice later corruption, so it must not outlive one addition, night or round of checks. */
export class SharedReads {
  /** The addresses of the repositories in which all data has been verified. */
  readonly intact = new Set<string>();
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

  /** Returns true if this much data can be extracted and kept. */
  hasRoomFor(bytes: number): boolean {
    return bytes * (HEADROOM + 1) <= freeBytes(this.#dataDir);
  }

  /** Releases the reads that no test is using, if the disk is filling up. */
  async makeRoom(): Promise<void> {
    const bytes = [...this.#kept.values()].reduce(
      (sum, { facts }) => sum + Math.max(facts.size ?? 0, facts.restored_bytes ?? 0),
      0,
    );
    if (bytes * HEADROOM <= freeBytes(this.#dataDir)) return;
    for (const [key, read] of this.#kept) {
      if (read.users > 0) continue;
      this.#kept.delete(key);
      await read.release();
    }
  }

  async close(): Promise<void> {
    const reads = [...this.#kept.values()];
    this.#kept.clear();
    this.intact.clear();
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
