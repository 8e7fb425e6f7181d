/**
 * Verifies a replica: every object must exist, its first version must be unchanged and locked, and none may be hidden.
 */
import { createHash } from 'node:crypto';
import type { ObjectHead } from '../../backups/sources/s3/s3-store.ts';
import type { LockedBucket, StoredObjectVersion } from './locked-bucket.ts';
import { computeDigests, type PlannedObject } from './plan.ts';

export interface CopyVerdict {
  problems: string[];
  /** The earliest lock expiry in milliseconds since the epoch, or null if no object is locked. */
  lockedUntil: number | null;
}

/**
 * @param folder The key prefix of the replica.
 * @param each Called after each object.
 */
export async function verifyCopy(
  bucket: LockedBucket,
  folder: string,
  planned: readonly PlannedObject[],
  now: number,
  each: () => void,
): Promise<CopyVerdict> {
  const byKey = Map.groupBy(await bucket.versions(folder), ({ key }) => key);
  const verdicts = await mapInParallel(planned, async (object) => {
    const verdict = await judge(bucket, object, byKey.get(folder + object.key) ?? [], now);
    each();
    return verdict;
  });
  const locks = verdicts.flatMap(({ lockedUntil }) => lockedUntil ?? []);
  return {
    problems: verdicts.flatMap(({ problems }) => problems),
    lockedUntil: locks.length === 0 ? null : Math.min(...locks),
  };
}

/** Maximum number of concurrent requests. */
const MAX_CONCURRENCY = 8;

/**
 * Returns results in input order. After the first error, no new work starts, and the error is thrown once pending work
 * has settled.
 */
export async function mapInParallel<T, R>(items: readonly T[], work: (item: T) => Promise<R>): Promise<R[]> {
  const answers: R[] = [];
  const rest = items.entries();
  const faults: unknown[] = [];
  const worker = async (): Promise<void> => {
    for (const [index, item] of rest) {
      if (faults.length > 0) return;
      try {
        answers[index] = await work(item);
      } catch (thrown) {
        faults.push(thrown);
      }
    }
  };
  await Promise.all(Array.from({ length: MAX_CONCURRENCY }, worker));
  if (faults.length > 0) throw faults[0];
  return answers;
}

/** The first version is the authoritative one. Later versions can hide it but cannot change it. */
async function judge(
  bucket: LockedBucket,
  object: PlannedObject,
  versions: readonly StoredObjectVersion[],
  now: number,
): Promise<CopyVerdict> {
  const [first, ...later] = versions.filter(({ marker }) => !marker).toSorted((a, b) => a.modifiedMs - b.modifiedMs);
  if (first === undefined) return { problems: [`${object.key} is missing.`], lockedUntil: null };
  const heads = await Promise.all(
    [first, ...later].map((version) => bucket.look(version.key, version.versionId).then((head) => ({ version, head }))),
  );
  const others = [];
  for (const { version, head } of heads)
    if (!(await hasSameContent(bucket, object, version, head))) others.push(version);
  const lock = heads[0]?.head.lock ?? null;
  const problems = [
    ...(others.includes(first) ? [`${object.key} does not match the local audit log.`] : []),
    ...(others.some((version) => version !== first)
      ? [`${object.key} was overwritten with different content. The original version still exists.`]
      : []),
    ...(versions.some(({ marker }) => marker)
      ? [`${object.key} is hidden by a delete marker. The original version still exists.`]
      : []),
    ...lockProblems(object.key, lock, now),
  ];
  return { problems, lockedUntil: lock?.untilMs ?? null };
}

function lockProblems(key: string, lock: ObjectHead['lock'], now: number): string[] {
  if (lock === null) return [`${key} is not locked and can be deleted.`];
  if (lock.mode !== 'COMPLIANCE')
    return [`${key} is locked in ${lock.mode} mode, which a privileged account can bypass.`];
  return lock.untilMs > now
    ? []
    : [`The lock on ${key} expired at ${new Date(lock.untilMs).toISOString()}, so it can be deleted.`];
}

/** Compares the stored SHA-256 if there is one, then falls back to the MD5, and finally to downloading the object. */
async function hasSameContent(
  bucket: LockedBucket,
  object: PlannedObject,
  version: StoredObjectVersion,
  head: ObjectHead,
): Promise<boolean> {
  if (version.size !== object.size || head.size !== object.size) return false;
  const kept = head.checksums.find(({ algorithm }) => algorithm === 'SHA256');
  if (kept !== undefined && object.sha256 !== null)
    return Buffer.from(kept.value, 'base64').toString('hex') === object.sha256;
  const own = await computeDigests(object);
  if (kept !== undefined) return Buffer.from(kept.value, 'base64').toString('hex') === own.sha256;
  const md5IsEtag = (head.encryption === null || head.encryption === 'AES256') && /^[0-9a-f]{32}$/iu.test(head.etag);
  if (md5IsEtag && Buffer.from(head.etag, 'hex').toString('base64') === own.md5) return true;
  const digest = createHash('sha256');
  for await (const chunk of await bucket.read(version.key, version.versionId)) digest.update(Buffer.from(chunk));
  return digest.digest('hex') === own.sha256;
}
