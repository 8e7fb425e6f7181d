/** Objects that a store keeps where they cannot be read at once: they have to be asked for, and come back hours later for some days. */
import type { ObjectHead, S3Store, StoredObject } from './s3-store.ts';

/** Classes of AWS, and of others that follow its protocol. GLACIER_IR is none: it is read at once. */
const ARCHIVES: ReadonlySet<string> = new Set([
  'GLACIER',
  'DEEP_ARCHIVE',
  'ARCHIVE',
  'COLD_ARCHIVE',
  'DEEP_COLD_ARCHIVE',
]);
/** Of many objects, those that are asked for one by one. */
const MOST_ASKED = 50;

export interface ArchivedObject {
  /** The class, or the tier of Intelligent-Tiering: ARCHIVE_ACCESS, DEEP_ARCHIVE_ACCESS. */
  tier: string;
  /** It was asked for, and is on its way. */
  isComing: boolean;
}

/** Null for an object that can be read now, also for as long as a copy of an archived one lies ready. */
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

/** When the copy goes that was brought back; milliseconds since 1970. */
export function restoredUntil(retrieved: string | null): number | null {
  const until = Date.parse(/expiry-date="([^"]+)"/u.exec(retrieved ?? '')?.[1] ?? '');
  return Number.isNaN(until) ? null : until;
}

/** What is wrong, and what to do. @param name of the object, or of the backup that it belongs to */
export function describeArchived(
  name: string,
  { tier, isComing }: ArchivedObject,
  { bucket, key }: { bucket: string; key: string },
): string {
  if (isComing)
    return `${name} cannot be restored now: it is being retrieved from the archive (${tier}), which takes hours. Check again later.`;
  const request = tier.endsWith('_ACCESS') ? '{}' : "'Days=7'";
  return `${name} cannot be restored now: it is in an archive (${tier}), and retrieving it takes hours. Request it with: aws s3api restore-object --bucket ${bucket} --key ${quoted(key)} --restore-request ${request}`;
}

/** As one word of a shell. */
const quoted = (word: string): string => (/^[\w./=-]+$/u.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);

/** The first of many objects that cannot be read now. Their list names the class, but not whether they were brought back. */
export async function findArchived(
  store: S3Store,
  objects: readonly StoredObject[],
  now: number,
): Promise<{ key: string; archived: ArchivedObject } | null> {
  for (const { key } of objects.filter(({ storageClass }) => ARCHIVES.has(storageClass)).slice(0, MOST_ASKED)) {
    const head = await store.head(key);
    const archived = head === null ? null : archiveStateNow(head, now);
    if (archived !== null) return { key, archived };
  }
  return null;
}
