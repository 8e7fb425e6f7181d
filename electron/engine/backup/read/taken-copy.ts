/** A copy that was chosen for a proof, and how its bytes come to this laptop. */
import { basename, join } from 'node:path';
import type { BackupContext } from '../core/context.ts';
import type { FoundCopy } from '../copies/find-copies.ts';
import { type SplitFile, writeJoined } from '../copies/split-file.ts';
import { levelFailed, type LevelResult } from '../core/ladder.ts';
import type { Verdict } from '../core/outcome.ts';
import type { Place } from '../sources/place.ts';
import type { BackupFacts } from '../../../contract/backup-facts.ts';

export interface FetchedBackup {
  path: string; // on this laptop
  folder: boolean;
  /** What the place that it came from proves of its bytes, such as a checksum of the object store. */
  proof: LevelResult | null;
  sha256: string | null;
  /** Of the transfer. */
  facts?: BackupFacts;
}

export interface TakenCopy {
  facts: BackupFacts;
  /** Called at most once, when more than its presence is asked for. @param folder for what has to be fetched; is removed afterwards */
  fetch(folder: string, context: BackupContext): Promise<FetchedBackup>;
  /** Bytes that are written before anything is read. */
  toFetch: number;
}

/** Where a backup was found. The files that it depends on are searched there. */
export interface CopyLocation {
  copy: FoundCopy;
  place: Place;
  /** It was found among the files of another backup. */
  isPart: boolean;
  /** @returns a verdict if the location cannot provide this backup */
  take(copy: FoundCopy): TakenCopy | Promise<TakenCopy | Verdict>;
}

export function takeLocalCopy({ at, size, folder, split }: FoundCopy): TakenCopy {
  return {
    facts: { path: at, size },
    toFetch: split?.size ?? 0,
    fetch: async (into, { signal }) =>
      split === undefined
        ? { path: at, folder: folder !== undefined, proof: null, sha256: null }
        : joinPieces(split, into, signal),
  };
}

/** @param from the folder that the pieces were fetched into, if they were */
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
  return { path, folder: false, proof: split.fault && levelFailed('its pieces', split.fault), sha256: null };
}
