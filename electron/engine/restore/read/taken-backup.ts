/** A backup selected for a restore test, and how to read it from its location. */
import { join } from 'node:path';
import type { BackupContext } from '../../backups/core/context.ts';
import type { FoundRestorePoint } from '../../detection/restore-points/find-restore-points.ts';
import type { SplitFile } from '../../detection/restore-points/split-file.ts';
import { levelFailed, type LevelResult } from '../../backups/core/levels.ts';
import type { CheckVerdict } from '../../backups/core/outcome.ts';
import type { BackupLocation } from '../../backups/sources/location.ts';
import type { BackupFacts } from '../../../contract/backup-facts.ts';
import { localFile, type StoredFile } from '../../backups/sources/stored-file.ts';
import { prefixFault } from '../../backups/core/fault.ts';
import type { StoredFolder } from '../../backups/sources/stored-folder.ts';

export interface FetchedFolder {
  path: string; // Local path.
  /** Integrity result from the storage location, such as an object store's checksums. */
  proof: LevelResult | null;
  /** Transfer statistics. */
  facts?: BackupFacts;
}

interface Taken {
  facts: BackupFacts;
  /** True if the backup can be read where it is. Any other needs a temporary folder, which the caller removes. */
  isInPlace?: boolean;
}

export interface TakenFile extends Taken {
  kind: 'file';
  /** Downloads only the small files that accompany the backup. */
  open(folder: string, context: BackupContext): Promise<StoredFile>;
}

export interface TakenFolder extends Taken {
  kind: 'folder';
  fetch(folder: string, context: BackupContext): Promise<FetchedFolder>;
  /** For plain files that are not on this laptop, which need not be fetched first. */
  open?(context: BackupContext): Promise<StoredFolder>;
}

export type TakenBackup = TakenFile | TakenFolder;

/** Where a backup was found. Its dependencies are looked up in the same location. */
export interface CopyLocation {
  copy: FoundRestorePoint;
  place: BackupLocation;
  /** True if the backup is nested in another backup. */
  isPart: boolean;
  /** Returns a verdict if the location cannot provide this backup. */
  take(copy: FoundRestorePoint): TakenBackup | Promise<TakenBackup | CheckVerdict>;
}

export function takeLocalBackup({ at, size, folder, split }: FoundRestorePoint): TakenBackup {
  const facts = { path: at, size };
  if (folder !== undefined)
    return { kind: 'folder', facts, isInPlace: true, fetch: async () => ({ path: at, proof: null }) };
  if (split === undefined) return { kind: 'file', facts, isInPlace: true, open: async () => localFile(at) };
  const openPieces = (): StoredFile[] => split.pieces.map((piece) => localFile(piece.at));
  return { kind: 'file', facts, open: async (into) => joinPieces(split, openPieces(), into) };
}

/** Valid checksums for the pieces do not rule out a missing last piece, so only a failure counts. */
export function joinPieces(
  { name, mtimeMs, fault }: SplitFile,
  pieces: readonly StoredFile[],
  folder: string,
): StoredFile {
  let failed = fault && levelFailed('split file pieces', fault);
  return {
    name,
    mtimeMs,
    size: pieces.reduce((sum, { size }) => sum + size, 0),
    path: join(folder, name),
    isRemote: pieces.some(({ isRemote }) => isRemote === true),
    proof: () => failed,
    async *read(context) {
      for (const piece of pieces) {
        yield* piece.read(context);
        const proof = piece.proof?.();
        if (proof?.ok === false) failed = levelFailed(proof.by, prefixFault(piece.name, proof));
      }
    },
  };
}
