/** Recognises links to a backup and copies of it, so that it is listed and tested once. */
import { openSync, statSync } from 'node:fs';
import { readAt, withFile } from '../../base/files/file-access.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { hasLatestName, rotationOf } from '../../backups/names/rotation.ts';
import { isDated } from '../../backups/names/series.ts';
import type { BackupLocation, ListedFile } from '../../backups/sources/location.ts';

/** A listing must stay fast, so larger files are compared in this many blocks, from the first to the last. */
const BLOCKS = 16;
const BLOCK_BYTES = 64 * 1024;
/** The number of latest backups of the same size that an alias is compared with. */
const MAX_COMPARED = 20;

/** Remote files are not downloaded for this, so their names and sizes decide. */
export function isSameBackup(a: ListedFile, b: ListedFile, place: BackupLocation): boolean {
  if (a.size !== b.size) return false;
  if (!place.isLocal) return rotationOf(a.at) === rotationOf(b.at);
  return attempt(() => isSameFile(a, b) || sampleOf(a).equals(sampleOf(b))) === true;
}

function isSameFile(a: ListedFile, b: ListedFile): boolean {
  const first = statSync(a.at, { bigint: true });
  const second = statSync(b.at, { bigint: true });
  // Some network file systems report 0 for every file.
  return first.ino !== 0n && first.ino === second.ino && first.dev === second.dev;
}

function sampleOf({ at, size }: ListedFile): Buffer {
  const count = Math.min(BLOCKS, Math.ceil(size / BLOCK_BYTES));
  const step = count > 1 ? (size - BLOCK_BYTES) / (count - 1) : 0;
  return withFile(openSync(at, 'r'), (file) =>
    Buffer.concat(Array.from({ length: count }, (_, index) => readAt(file, Math.round(index * step), BLOCK_BYTES))),
  );
}

/** Returns the files such as shop-latest.sql that only repeat another of these backups. */
export function findAliases<StoredBackup extends ListedFile & { name: string }>(
  copies: readonly StoredBackup[],
  place: BackupLocation,
): StoredBackup[] {
  const { aliases = [], originals = [] } = Object.groupBy(copies, ({ name }) =>
    hasLatestName(name) && !isDated(name) ? 'aliases' : 'originals',
  );
  const bySize = Map.groupBy(originals, ({ size }) => size);
  return aliases.filter(
    (alias) =>
      alias.size > 0 &&
      bySize
        .get(alias.size)
        ?.slice(0, MAX_COMPARED)
        .some((one) => isSameBackup(alias, one, place)) === true,
  );
}
