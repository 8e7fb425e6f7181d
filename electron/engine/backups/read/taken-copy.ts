/** A backup selected for a restore test, and how to transfer it to this laptop. */
import { basename, join } from 'node:path';
import type { BackupContext } from '../core/context.ts';
import type { FoundRestorePoint } from '../restore-points/find-restore-points.ts';
import { type SplitFile, writeJoined } from '../restore-points/split-file.ts';
import { levelFailed, type LevelResult } from '../core/ladder.ts';
import type { Verdict } from '../core/outcome.ts';
import type { BackupLocation } from '../sources/location.ts';
import type { BackupFacts } from '../../../contract/backup-facts.ts';

export interface FetchedBackup {
  path: string; // Local path.
  folder: boolean;
  /** Integrity result from the storage location, such as an object store checksum. */
  proof: LevelResult | null;
  sha256: string | null;
  /** Transfer statistics. */
  facts?: BackupFacts;
}

export interface TakenCopy {
  facts: BackupFacts;
  /**
   * Called at most once, and only if more than an existence check is requested.
   * @param folder download folder, which is removed afterwards
   */
  fetch(folder: string, context: BackupContext): Promise<FetchedBackup>;
  /** Number of bytes written to disk before reading can start. */
  toFetch: number;
}

/** Where a backup was found. Its dependencies are looked up in the same location. */
export interface CopyLocation {
  copy: FoundRestorePoint;
  place: BackupLocation;
  /** True if the backup is nested in another backup. */
  isPart: boolean;
  /** Returns a verdict if the location cannot provide this backup. */
  take(copy: FoundRestorePoint): TakenCopy | Promise<TakenCopy | Verdict>;
}

export function takeLocalCopy({ at, size, folder, split }: FoundRestorePoint): TakenCopy {
  return {
    facts: { path: at, size },
    toFetch: split?.size ?? 0,
    fetch: async (into, { signal }) =>
      split === undefined
        ? { path: at, folder: folder !== undefined, proof: null, sha256: null }
        : joinPieces(split, into, signal),
  };
}

/** @param from folder that the pieces were downloaded to, if any */
export async function joinPieces(
  split: SplitFile,
  into: string,
  signal: AbortSignal,
  from?: string,
): Promise<FetchedBackup> {
  const path = join(into, split.name);
  const pieces = split.pieces.map((piece) =>
    from === undefined ? piece : { ...piece, at: join(from, basename(piece.at)) },
  );
  await writeJoined({ pieces }, path, signal);
  return { path, folder: false, proof: split.fault && levelFailed('split file pieces', split.fault), sha256: null };
}
