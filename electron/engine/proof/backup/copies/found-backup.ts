/** A backup that was found and not yet read, wherever it lies. */
import { basename, join } from 'node:path';
import type { Evidence } from '../../../../contract/readiness.ts';
import { ageSeconds } from '../../examine/age.ts';
import type { ProbeContext } from '../../examine/probe.ts';
import { levelFailed, type LevelResult } from '../levels/ladder.ts';
import type { BackupTime } from './made-at.ts';
import { findBackupCopies } from './pick-backup.ts';
import { findSplitFile, writeJoined } from './split-file.ts';
import type { BackupReader } from '../format.ts';

export interface FetchedBackup {
  path: string; // on this laptop
  folder: boolean;
  /** What the place that it came from proves of its bytes, such as a checksum of the object store. */
  proof: LevelResult | null;
  sha256: string | null;
}

export interface FoundBackup {
  name: string;
  size: number;
  mtimeMs: number;
  /** By its name or its file; reading it may tell better. */
  madeAt: BackupTime;
  /** When the other copies were made. */
  others: number[];
  evidence: Evidence;
  /** Called at most once, when more than its presence is asked for. @param folder for what has to be fetched; is removed afterwards */
  fetch(folder: string, context: ProbeContext): Promise<FetchedBackup>;
  /** Bytes that are fetched before anything is read. */
  toFetch: number;
}

/** Those on this laptop, newest first. */
export function findLocalBackups(at: string, reader: BackupReader, now: number): FoundBackup[] {
  const copies = findBackupCopies(at, reader);
  return copies.map((copy) => ({
    name: basename(copy.path),
    size: copy.size,
    mtimeMs: copy.mtimeMs,
    madeAt: copy.madeAt,
    // only for the copy that is judged: for each of 10,000 it would take a gigabyte
    get others() {
      return copies.filter((other) => other !== copy).map(({ madeAt }) => madeAt.at);
    },
    get toFetch() {
      return findSplitFile(copy.path)?.size ?? 0;
    },
    evidence: { path: copy.path, size: copy.size, age_s: ageSeconds(copy.madeAt.at, now) },
    async fetch(folder, { signal }) {
      const split = findSplitFile(copy.path);
      if (split === null || split.size === 0)
        return { path: copy.path, folder: copy.folder, proof: null, sha256: null };
      const path = join(folder, split.name);
      await writeJoined(split, path, signal);
      return { path, folder: false, proof: split.fault && levelFailed('its pieces', split.fault), sha256: null };
    },
  }));
}
