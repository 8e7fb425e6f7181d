/** Lists the objects that match an address: their count, their modification times and the latest object. */
import type { BackupContext } from '../../core/context.ts';
import { type S3Address, matchesAddress, listedPrefix } from './s3-address.ts';
import type { S3Store, StoredObject } from './s3-store.ts';

export interface ObjectListing {
  newest: StoredObject | null;
  /** Modification times of all objects, in epoch milliseconds. */
  times: number[];
}

/**
 * An exact key match excludes all other keys. Otherwise, every matching key counts. Within the same second, the name
 * that sorts last wins.
 */
export async function listMatchingObjects(
  store: S3Store,
  address: S3Address,
  context: BackupContext,
): Promise<ObjectListing> {
  const times: number[] = [];
  let newest: StoredObject | null = null;
  const isNewer = (one: StoredObject, other: StoredObject): boolean =>
    one.modifiedMs > other.modifiedMs || (one.modifiedMs === other.modifiedMs && one.key > other.key);
  for await (const object of store.list(listedPrefix(address.key))) {
    if (!matchesAddress(address, object.key)) continue;
    if (object.key === address.key) return { newest: object, times: [object.modifiedMs] };
    times.push(object.modifiedMs);
    if (newest === null || isNewer(object, newest)) newest = object;
    context.progress('listing objects', times.length, undefined, 'items');
  }
  return { newest, times };
}

export interface DeletedObjects {
  /** Number of keys that are currently hidden by a delete marker. */
  deleted: number;
  /** The deleted key with the latest hidden version, which can still be recovered. */
  newest: { key: string; writtenMs: number; deletedMs: number } | null;
}

/** Returns null if the store denies or does not support version listing. */
export async function listDeletedObjects(
  store: S3Store,
  address: S3Address,
  wanted: (key: string) => boolean = () => true,
): Promise<DeletedObjects | null> {
  const versions = await store.versions(listedPrefix(address.key));
  if (versions === null) return null;
  const markers = new Map(
    versions
      .filter(({ marker, latest, key }) => marker && latest && wanted(key) && matchesAddress(address, key))
      .map(({ key, modifiedMs }) => [key, modifiedMs]),
  );
  const hidden = versions
    .filter(({ marker, key }) => !marker && markers.has(key))
    .toSorted((a, b) => b.modifiedMs - a.modifiedMs)[0];
  return {
    deleted: markers.size,
    newest:
      hidden === undefined
        ? null
        : { key: hidden.key, writtenMs: hidden.modifiedMs, deletedMs: markers.get(hidden.key) ?? 0 },
  };
}
