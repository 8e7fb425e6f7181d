/**
 * Reads a backup from an object store. The latest backup is streamed on demand and verified against the store's
 * checksums.
 */
import { mkdirSync } from 'node:fs';
import { basename, dirname, join, posix } from 'node:path';
import { isCompanionFile } from '../../base/files/is-companion-file.ts';
import { hasUnfinishedName } from '../../base/files/unfinished.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { requireStorableName } from '../../backups/core/system-limits.ts';
import { companionNames } from '../../detection/restore-points/companion-files.ts';
import { findRestorePoints, type FoundRestorePoint } from '../../detection/restore-points/find-restore-points.ts';
import { backupFailed } from '../../backups/core/fault.ts';
import type { FileFormat, Marks } from '../../backups/formats/format.ts';
import { readLatest } from './read-latest.ts';
import { joinPieces, type TakenBackup } from './taken-backup.ts';
import { type S3Address, readS3Address, writeS3Address } from '../../backups/sources/s3/s3-address.ts';
import { archiveStateNow, describeArchived, findArchived } from '../../backups/sources/s3/s3-archive.ts';
import { headOfListed, storedObject } from '../../backups/sources/s3/s3-stored-file.ts';
import { fetchObject } from '../../backups/sources/s3/s3-fetch.ts';
import { listDeletedObjects } from '../../backups/sources/s3/s3-listing.ts';
import { listObjectsBelow, mirrorObjects } from '../../backups/sources/s3/s3-mirror.ts';
import { placeInStore } from '../../backups/sources/s3/s3-location.ts';
import type { S3Store } from '../../backups/sources/s3/s3-store.ts';
import { withS3 } from '../../backups/sources/s3/with-s3.ts';
import { emptyBackupFacts } from '../../backups/core/spec.ts';
import type { BackupFacts } from '../../../contract/backup-facts.ts';
import type { CheckVerdict } from '../../backups/core/outcome.ts';
import type { ReadTask } from '../../backups/core/reading.ts';
import { factsOfFetch, type StoredFile } from '../../backups/sources/stored-file.ts';
import { withFreeSpace } from '../../backups/core/with-free-space.ts';
import type { SplitFile } from '../../detection/restore-points/split-file.ts';
import { folderInStore } from '../../backups/sources/s3/s3-stored-folder.ts';

interface Taking {
  store: S3Store;
  /** Evidence to report if the backup cannot be downloaded. */
  unproven: BackupFacts;
  context: BackupContext;
}

/** Returns a verdict if there is nothing to read, or null otherwise. */
export async function readInS3(task: ReadTask, format: FileFormat): Promise<CheckVerdict | null> {
  const { spec, context, reading } = task;
  const address = readS3Address(spec.at);
  const unproven = emptyBackupFacts(spec);
  return withS3(spec, address, context, reading.facts, async (store) => {
    const place = placeInStore(store, context);
    const found = await findRestorePoints(writeS3Address(address), place, spec);
    const gone = await deletedSince(store, address, found.copies[0], format.marks);
    if (gone !== null) return backupFailed('deleted', gone, unproven);
    const taking = { store, unproven, context };
    const take = (copy: FoundRestorePoint): Promise<TakenBackup | CheckVerdict> =>
      (copy.folder ?? copy.split) === undefined
        ? takeObject(copy, format.beside ?? [], taking)
        : takeObjects(copy, taking);
    return readLatest(task, { place, found, take }, format);
  });
}

/**
 * Retention only removes the oldest backups. A newer one behind a delete marker was deleted for another reason, and can
 * be recovered.
 */
async function deletedSince(
  store: S3Store,
  address: S3Address,
  newest: FoundRestorePoint | undefined,
  marks: Marks,
): Promise<string | null> {
  const mark = marks.folderOfCheck ?? marks.folder;
  const isOfCopy = (key: string): boolean =>
    mark?.test(`/${key}`) === true || (marks.within === undefined && !isCompanionFile(key) && !hasUnfinishedName(key));
  const deleted = (await listDeletedObjects(store, address, isOfCopy))?.newest ?? null;
  if (deleted === null || (newest !== undefined && newest.mtimeMs >= deleted.writtenMs)) return null;
  const name = basename(mark === undefined ? deleted.key : `/${store.bucket}/${deleted.key}`.replace(mark, ''));
  const what = `${name} was deleted on ${new Date(deleted.deletedMs).toISOString().slice(0, 10)}, but is still stored behind a delete marker`;
  return newest === undefined
    ? `No backup found at ${writeS3Address(address)}: ${what}.`
    : `${basename(newest.at)} is not the latest backup: ${what}.`;
}

async function takeObject(
  { at }: FoundRestorePoint,
  beside: readonly string[],
  { store, unproven, context }: Taking,
): Promise<TakenBackup | CheckVerdict> {
  const head = await store.head(readS3Address(at).key);
  if (head === null) return backupFailed('missing', `No backup found at ${at}.`, unproven);
  const archived = archiveStateNow(head, context.clock.now());
  if (archived !== null)
    return backupFailed(
      'archived',
      describeArchived(basename(head.key), archived, { bucket: store.bucket, key: head.key }),
      { ...unproven, level: 'seen', archive: archived.tier, storage_class: head.storageClass },
    );
  const { size, etag, versionId, storageClass } = head;
  return {
    facts: { path: at, size, etag, version_id: versionId, storage_class: storageClass },
    kind: 'file',
    open: async (folder, guarded) => {
      const path = join(folder, 'fetched', requireStorableName(basename(head.key))); // Checksum files refer to it by name.
      mkdirSync(dirname(path), { mode: 0o700 });
      for (const suffix of beside) await fetchCompanion(store, head.key, suffix, dirname(path), guarded);
      return storedObject(store, head, path);
    },
  };
}

async function fetchCompanion(
  store: S3Store,
  key: string,
  suffix: string,
  folder: string,
  context: BackupContext,
): Promise<void> {
  for (const name of companionNames(basename(key), suffix)) {
    const head = await store.head(posix.join(posix.dirname(key), name));
    if (head === null) continue;
    await fetchObject(store, head, join(folder, name), context);
    return;
  }
}

/** Takes a folder or the pieces of a split file. */
async function takeObjects(
  { at, split }: FoundRestorePoint,
  { store, unproven, context }: Taking,
): Promise<TakenBackup | CheckVerdict> {
  const prefix = readS3Address(split === undefined ? at : posix.dirname(at)).key;
  const pieces = new Set(split?.pieces.map((piece) => readS3Address(piece.at).key));
  const objects = (await listObjectsBelow(store, prefix, context)).filter(({ key }) => !split || pieces.has(key));
  const found = await findArchived(store, objects, context.clock.now());
  if (found !== null)
    return backupFailed(
      'archived',
      describeArchived(basename(at), found.archived, { bucket: store.bucket, key: found.key }),
      { ...unproven, level: 'seen', archive: found.archived.tier },
    );
  const size = objects.reduce((sum, object) => sum + object.size, 0);
  const facts = { path: at, size, objects: objects.length };
  if (split !== undefined) return { kind: 'file', facts, open: (folder) => openPieces(store, split, folder) };
  return {
    kind: 'folder',
    facts,
    open: async () => folderInStore(store, prefix, objects),
    fetch: async (folder, own) => {
      const path = join(folder, basename(at));
      mkdirSync(path, { mode: 0o700 });
      const start = context.clock.uptime();
      const proof = await withFreeSpace(own, size, (guarded) =>
        mirrorObjects(store, prefix, objects, path, guarded, { open: false, choose: () => 'fetch' }),
      );
      return { path, proof, facts: factsOfFetch(size, context.clock.uptime() - start) };
    },
  };
}

/** All pieces are pinned to their versions before the first is read. */
async function openPieces(store: S3Store, split: SplitFile, folder: string): Promise<StoredFile> {
  const pieces: StoredFile[] = [];
  for (const { at, size } of split.pieces) {
    const head = await headOfListed(store, { key: readS3Address(at).key, size });
    pieces.push(await storedObject(store, head, join(folder, basename(at))));
  }
  return joinPieces(split, pieces, folder);
}
