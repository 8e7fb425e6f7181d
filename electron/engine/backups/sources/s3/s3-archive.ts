/**
 * Handles objects in archive storage classes. They must be retrieved first, which takes hours, and then stay readable
 * for some days.
 */
import { shellWord } from '../../../../contract/quoting.ts';
import type { ObjectHead, S3Store, StoredObject } from './s3-store.ts';

/** Archive classes of AWS and S3-compatible stores. GLACIER_IR is excluded, because it can be read immediately. */
const ARCHIVES: ReadonlySet<string> = new Set([
  'GLACIER',
  'DEEP_ARCHIVE',
  'ARCHIVE',
  'COLD_ARCHIVE',
  'DEEP_COLD_ARCHIVE',
]);
/** Maximum number of objects to query individually. */
const MAX_ASKED = 50;

export interface ArchivedObject {
  /** The storage class, or the Intelligent-Tiering tier (ARCHIVE_ACCESS or DEEP_ARCHIVE_ACCESS). */
  tier: string;
  /** True if a retrieval is in progress. */
  isComing: boolean;
}

/** Returns null if the object is readable now, which includes an archived object with a retrieved copy. */
export function archiveStateNow(
  { storageClass, archiveStatus, retrieved }: ObjectHead,
  now: number,
): ArchivedObject | null {
  const tier = archiveStatus ?? (ARCHIVES.has(storageClass) ? storageClass : null);
  if (tier === null) return null;
  const isComing = /ongoing-request="true"/u.test(retrieved ?? '');
  const until = restoredUntil(retrieved);
  return !isComing && until !== null && until > now ? null : { tier, isComing };
}

/** Returns the expiry time of the retrieved copy, in epoch milliseconds. */
export function restoredUntil(retrieved: string | null): number | null {
  const until = Date.parse(/expiry-date="([^"]+)"/u.exec(retrieved ?? '')?.[1] ?? '');
  return Number.isNaN(until) ? null : until;
}

/**
 * Describes the problem and the next step.
 * @param name Name of the object, or of the backup that it belongs to.
 */
export function describeArchived(
  name: string,
  { tier, isComing }: ArchivedObject,
  { bucket, key }: { bucket: string; key: string },
): string {
  if (isComing)
    return `${name} cannot be restored yet: it is being retrieved from archive storage (${tier}), which takes hours. Try again later.`;
  const request = tier.endsWith('_ACCESS') ? '{}' : "'Days=7'";
  return `${name} cannot be restored yet: it is in archive storage (${tier}), and retrieval takes hours. Request it with: aws s3api restore-object --bucket ${shellWord(bucket)} --key ${shellWord(key)} --restore-request ${request}`;
}

/**
 * Returns the first object that is not currently readable. A listing includes the storage class, but not the retrieval
 * status.
 */
export async function findArchived(
  store: S3Store,
  objects: readonly StoredObject[],
  now: number,
): Promise<{ key: string; archived: ArchivedObject } | null> {
  for (const { key } of objects.filter(({ storageClass }) => ARCHIVES.has(storageClass)).slice(0, MAX_ASKED)) {
    const head = await store.head(key);
    const archived = head === null ? null : archiveStateNow(head, now);
    if (archived !== null) return { key, archived };
  }
  return null;
}
