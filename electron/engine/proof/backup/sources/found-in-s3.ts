/** Backups in an object store: the newest is found there, fetched when it is to be read, and compared with the store's checksums. */
import { mkdirSync } from 'node:fs';
import { basename, dirname, join, posix } from 'node:path';
import type { Evidence, ProbeResult } from '../../../../contract/readiness.ts';
import { ageSeconds } from '../../examine/age.ts';
import { type ProbeContext, type BackupProbe } from '../../examine/probe.ts';
import { type S3Address, readS3Address, writeS3Address } from './s3/s3-address.ts';
import { archiveStateNow, findArchived, describeArchived } from './s3/s3-archive.ts';
import { compareWithStore } from './s3/s3-checksum.ts';
import { fetchObject } from './s3/s3-fetch.ts';
import { type ObjectListing, listDeletedObjects, listMatchingObjects } from './s3/s3-listing.ts';
import { listObjectsBelow, mirrorObjects } from './s3/s3-mirror.ts';
import type { ObjectHead, S3Store, StoredObject } from './s3/s3-store.ts';
import { withS3 } from './s3/with-s3.ts';
import { companionNames } from '../copies/companion-files.ts';
import type { FoundBackup } from '../copies/found-backup.ts';
import { nothingProven } from '../levels/ladder.ts';
import { dateBackup } from '../copies/made-at.ts';
import { isCompanionFile } from '../../../base/files/is-companion-file.ts';
import { proveBackupFile } from '../levels/prove-backup-file.ts';
import type { BackupReader } from '../format.ts';
import { hasUnfinishedName } from '../../../base/files/unfinished.ts';
import { requireStorableName } from '../../examine/system-limits.ts';
import { backupFailed } from '../fault.ts';

export async function proveS3Backup(
  probe: BackupProbe,
  reader: BackupReader,
  context: ProbeContext,
): Promise<ProbeResult> {
  const prove = async (found: FoundBackup) => (await proveBackupFile(probe, found, reader, context)).finding;
  const address = readS3Address(probe.at);
  const evidence = nothingProven(probe);
  const backupOf = reader.backupOf ?? ((key) => (isCompanionFile(key) || hasUnfinishedName(key) ? null : key));
  return withS3(probe, address, context, evidence, async (store) => {
    // what is one file may have its time in its name
    const timeOf = (object: StoredObject): number =>
      backupOf(object.key) === object.key ? madeAt(object) : object.modifiedMs;
    const listing = await listMatchingObjects(store, address, context, backupOf, timeOf);
    const gone = await deletedSince(store, address, listing, backupOf);
    if (gone !== null) return backupFailed('deleted', gone, evidence);
    if (listing.newest === null) return backupFailed('missing', `There is no backup at ${probe.at}.`, evidence);
    const prefix =
      listing.newest.key === address.key ? address.key : (backupOf(listing.newest.key) ?? listing.newest.key);
    const now = context.clock.now();
    if (prefix !== listing.newest.key) {
      const objects = await listObjectsBelow(store, prefix, context);
      const found = await findArchived(store, objects, now);
      if (found !== null)
        return backupFailed(
          'archived',
          describeArchived(basename(prefix) || store.bucket, found.archived, { bucket: store.bucket, key: found.key }),
          { ...evidence, level: 'seen', archive: found.archived.tier },
        );
      return prove(foundFolder(store, prefix, objects, listing, context));
    }
    const head = await store.head(listing.newest.key);
    if (head === null) return backupFailed('missing', `There is no backup at ${probe.at}.`, evidence);
    const archived = archiveStateNow(head, now);
    if (archived !== null)
      return backupFailed(
        'archived',
        describeArchived(basename(head.key), archived, { bucket: store.bucket, key: head.key }),
        {
          ...evidence,
          level: 'seen',
          archive: archived.tier,
          storage_class: head.storageClass,
        },
      );
    return prove(foundObject(store, head, listing.times, reader.beside ?? [], context));
  });
}

/** Retention removes the oldest. A newer backup under a delete marker was removed by somebody, and can be brought back. */
async function deletedSince(
  store: S3Store,
  address: S3Address,
  { newest }: ObjectListing,
  backupOf: (key: string) => string | null,
): Promise<string | null> {
  const deletions = await listDeletedObjects(store, address, (key) => backupOf(key) !== null);
  const deleted = deletions?.newest ?? null;
  if (deleted === null || (newest !== null && newest.modifiedMs >= deleted.writtenMs)) return null;
  const what = `${basename(backupOf(deleted.key) ?? deleted.key)} was deleted on ${new Date(deleted.deletedMs).toISOString().slice(0, 10)}; the store still has it under a delete marker`;
  return newest === null
    ? `There is no backup at ${writeS3Address(address)}: ${what}.`
    : `${basename(newest.key)} is not the newest backup. A newer one is gone: ${what}.`;
}

function foundObject(
  store: S3Store,
  head: ObjectHead,
  copies: number[],
  beside: readonly string[],
  context: ProbeContext,
): FoundBackup {
  const evidence: Evidence = {
    path: writeS3Address({ bucket: store.bucket, key: head.key }),
    endpoint: store.endpoint,
    credentials: store.source,
    size: head.size,
    age_s: ageSeconds(head.modifiedMs, context.clock.now()),
    etag: head.etag,
    version_id: head.versionId,
    storage_class: head.storageClass,
  };
  const made = dateBackup({ name: basename(head.key), fileMs: head.modifiedMs });
  return {
    name: basename(head.key),
    size: head.size,
    mtimeMs: head.modifiedMs,
    madeAt: made,
    others: withoutOne(copies, made.at),
    evidence,
    toFetch: head.size,
    fetch: async (folder, guarded) => {
      const path = join(folder, 'fetched', requireStorableName(basename(head.key))); // under its own name, since sums list names
      mkdirSync(dirname(path), { mode: 0o700 });
      const { bytes, resumedAt, milliseconds } = await fetchObject(store, head, path, guarded);
      noteFetch(evidence, bytes - resumedAt, milliseconds);
      if (resumedAt > 0) evidence['resumed_at'] = resumedAt;
      const { proof, sha256 } = await compareWithStore(path, head, store, guarded);
      for (const suffix of beside) await fetchCompanion(store, head.key, suffix, dirname(path), guarded);
      return { path, folder: false, proof, sha256 };
    },
  };
}

async function fetchCompanion(
  store: S3Store,
  key: string,
  suffix: string,
  folder: string,
  context: ProbeContext,
): Promise<void> {
  for (const name of companionNames(basename(key), suffix)) {
    const head = await store.head(posix.join(posix.dirname(key), name));
    if (head === null) continue;
    await fetchObject(store, head, join(folder, name), context);
    return;
  }
}

function foundFolder(
  store: S3Store,
  prefix: string,
  objects: readonly StoredObject[],
  { newest, times }: ObjectListing,
  context: ProbeContext,
): FoundBackup {
  const size = objects.reduce((sum, object) => sum + object.size, 0);
  const mtimeMs = newest?.modifiedMs ?? 0;
  const name = basename(prefix) || store.bucket;
  const evidence: Evidence = {
    path: writeS3Address({ bucket: store.bucket, key: prefix }),
    endpoint: store.endpoint,
    credentials: store.source,
    size,
    objects: objects.length,
    age_s: ageSeconds(mtimeMs, context.clock.now()),
  };
  return {
    name,
    size,
    mtimeMs,
    madeAt: dateBackup({ name: '', fileMs: mtimeMs }),
    others: withoutOne(times, mtimeMs),
    evidence,
    toFetch: size,
    fetch: async (folder, guarded) => {
      const path = join(folder, name);
      mkdirSync(path, { mode: 0o700 });
      const start = context.clock.uptime();
      const proof = await mirrorObjects(store, prefix, objects, path, guarded, { open: false, choose: () => 'fetch' });
      noteFetch(evidence, size, context.clock.uptime() - start);
      return { path, folder: true, proof, sha256: null };
    },
  };
}

function madeAt({ key, modifiedMs }: StoredObject): number {
  return dateBackup({ name: basename(key), fileMs: modifiedMs }).at;
}

function withoutOne(times: readonly number[], time: number): number[] {
  const at = times.indexOf(time);
  return times.filter((_, index) => index !== at);
}

function noteFetch(evidence: Evidence, bytes: number, milliseconds: number): void {
  const took = Math.max(1, Math.round(milliseconds));
  Object.assign(evidence, { fetch_ms: took, fetch_rate: Math.round((bytes / took) * 1000) });
}
