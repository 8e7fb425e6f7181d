/** The `s3-object` probe checks the latest object at a URL for existence, age, integrity, Object Lock and retention. */
import { createHash } from 'node:crypto';
import { basename } from 'node:path';
import type { ProbeOf } from '../../../../contract/check.ts';
import type { Evidence, ProbeResult } from '../../../../contract/readiness.ts';
import { addPeriod, sizeBytes } from '../../../../contract/scalars.ts';
import { formatBytes, formatDuration, iso } from '../../../../contract/wording.ts';
import { ageSeconds, judgeAge, formatPeriod, ageFault } from '../../../backups/core/age.ts';
import { type S3Address, readS3Address } from '../../../backups/sources/s3/s3-address.ts';
import { archiveStateNow, restoredUntil, describeArchived } from '../../../backups/sources/s3/s3-archive.ts';
import { throwS3Fault } from '../../../backups/sources/s3/s3-faults.ts';
import { type ObjectListing, listDeletedObjects, listMatchingObjects } from '../../../backups/sources/s3/s3-listing.ts';
import type { ObjectHead, S3Store } from '../../../backups/sources/s3/s3-store.ts';
import { withS3 } from '../../../backups/sources/s3/with-s3.ts';
import { judgeBackupSchedule } from '../../../backups/core/schedule.ts';
import { normalizeDigest } from '../../../backups/core/sums.ts';
import { InconclusiveError, warn, fail, unknown, pass } from '../../../backups/core/outcome.ts';
import type { ProbeContext, ProbeRunner } from '../probe.ts';

type S3Probe = ProbeOf<'s3-object'>;

/**
 * Fails on a problem with the object. Returns `unknown` if the store is unreachable, denies access or does not provide
 * the information.
 */
export const probeS3Object: ProbeRunner<'s3-object'> = async (probe, context) => {
  const address = readS3Address(probe.url);
  const evidence: Evidence = { url: probe.url };
  return withS3(probe, address, context, evidence, (store) => examine({ probe, address, store, context, evidence }));
};

interface Examination {
  probe: S3Probe;
  address: S3Address;
  store: S3Store;
  context: ProbeContext;
  evidence: Evidence;
}

async function examine(parts: Examination): Promise<ProbeResult> {
  const { probe, address, store, context, evidence } = parts;
  const listing = await listMatchingObjects(store, address, context);
  evidence['objects'] = listing.times.length;
  const head = listing.newest === null ? null : await store.head(listing.newest.key);
  if (listing.newest === null || head === null) return missing(parts);
  describe(head, evidence, context.clock.now());
  const fault =
    judgeSizeAndAge(probe, head, evidence, context.clock.now()) ??
    judgeStorage(probe, head, evidence) ??
    (await judgeLock(parts, head)) ??
    judgeArchive(parts, head) ??
    (await judgeContent(parts, head));
  return fault ?? (await judgeOtherCopies(parts, head, listing));
}

/** An empty listing never passes. Mentions objects hidden by delete markers, because they can be recovered. */
async function missing({ probe, address, store, evidence }: Examination): Promise<ProbeResult> {
  const deletions = await listDeletedObjects(store, address);
  if (deletions === null || deletions.newest === null) return fail(`No object was found at ${probe.url}.`, evidence);
  const { key, deletedMs } = deletions.newest;
  return fail(
    `No object was found at ${probe.url}: ${deletions.deleted === 1 ? `${basename(key)} was` : `${deletions.deleted} were`} deleted, most recently on ${day(deletedMs)}. The previous versions still exist behind delete markers.`,
    { ...evidence, deleted: deletions.deleted, newest_deleted: key },
  );
}

function describe(head: ObjectHead, evidence: Evidence, now: number): void {
  const [checksum] = head.checksums;
  Object.assign(evidence, {
    key: head.key,
    size: head.size,
    age_s: ageSeconds(head.modifiedMs, now),
    modified: iso(head.modifiedMs),
    etag: head.etag,
    version_id: head.versionId,
    storage_class: head.storageClass,
    encryption: head.encryption,
    legal_hold: head.legalHold,
    ...(checksum === undefined ? {} : { checksum: `${checksum.algorithm} ${checksum.value}` }),
    ...(head.retrieved === null ? {} : { retrieved: head.retrieved }),
  });
}

function judgeSizeAndAge(probe: S3Probe, head: ObjectHead, evidence: Evidence, now: number): ProbeResult | null {
  const name = basename(head.key);
  const least = probe.min_size === undefined ? 1 : sizeBytes(probe.min_size);
  if (head.size < least)
    return fail(
      head.size === 0
        ? `${name} is empty (0 bytes).`
        : `${name} is ${formatBytes(head.size)}; expected at least ${formatBytes(least)}.`,
      evidence,
    );
  const age = judgeAge(name, head.modifiedMs, now, probe.max_age);
  return age.ok ? null : ageFault(age, evidence);
}

function judgeStorage(probe: S3Probe, head: ObjectHead, evidence: Evidence): ProbeResult | null {
  const name = basename(head.key);
  if (probe.encryption !== undefined && head.encryption !== probe.encryption)
    return fail(
      `${name} is ${head.encryption === null ? 'not encrypted, according to the store' : `encrypted with ${head.encryption}`}; expected ${probe.encryption}.`,
      evidence,
    );
  if (probe.storage_class !== undefined && head.storageClass !== probe.storage_class)
    return fail(`${name} has storage class ${head.storageClass}; expected ${probe.storage_class}.`, evidence);
  return null;
}

/** If the check specifies a `retrieval` time, an archived object is expected. */
function judgeArchive({ probe, store, context, evidence }: Examination, head: ObjectHead): ProbeResult | null {
  const archived = archiveStateNow(head, context.clock.now());
  const until = restoredUntil(head.retrieved);
  if (archived !== null) evidence['archive'] = archived.tier;
  else if (until !== null) evidence['readable_until'] = new Date(until).toISOString();
  return archived === null || probe.retrieval !== undefined
    ? null
    : fail(describeArchived(basename(head.key), archived, { bucket: store.bucket, key: head.key }), evidence);
}

/** COMPLIANCE is stronger than GOVERNANCE, which a privileged account can bypass. */
async function judgeLock(
  { probe, store, context, evidence }: Examination,
  head: ObjectHead,
): Promise<ProbeResult | null> {
  const lock = head.lock ?? (probe.lock === undefined ? null : await store.lock(head.key));
  if (lock !== null && lock !== 'denied')
    Object.assign(evidence, { lock: { mode: lock.mode, until: iso(lock.untilMs) } });
  if (probe.lock === undefined) return null;
  const name = basename(head.key);
  if (lock === 'denied')
    return unknown(
      'denied',
      `Cannot read the Object Lock status of ${name}: the credentials lack the s3:GetObjectRetention permission.`,
      evidence,
    );
  if (lock === null) return fail(`${name} is not locked. Anyone with delete permission can delete it.`, evidence);
  if (probe.lock.mode === 'COMPLIANCE' && lock.mode !== 'COMPLIANCE')
    return fail(
      `${name} is locked in ${lock.mode} mode, which a privileged account can bypass; expected COMPLIANCE.`,
      evidence,
    );
  const now = context.clock.now();
  const least = probe.lock.min_left;
  const left = lock.untilMs - now;
  if (left <= 0) return fail(`The lock on ${name} expired ${formatDuration(-left / 1000)} ago.`, evidence);
  if (least === undefined || addPeriod(new Date(now), least).getTime() <= lock.untilMs) return null;
  return fail(
    `${name} is locked for another ${formatDuration(left / 1000)}; at least ${formatPeriod(least)} is required.`,
    evidence,
  );
}

/** Uses the store's checksum if there is one. Otherwise streams the entire object without saving it. */
async function judgeContent(
  { probe, store, context, evidence }: Examination,
  head: ObjectHead,
): Promise<ProbeResult | null> {
  if (probe.sha256 === undefined) return null;
  const recorded = head.checksums.find(({ algorithm }) => algorithm === 'SHA256');
  const found =
    recorded === undefined
      ? await readThrough(store, head, context)
      : Buffer.from(recorded.value, 'base64').toString('hex');
  evidence['sha256'] = found;
  return found === normalizeDigest(probe.sha256)
    ? null
    : fail(`${basename(head.key)} is corrupt or was modified: SHA-256 checksum mismatch.`, {
        ...evidence,
        expected: normalizeDigest(probe.sha256),
      });
}

async function readThrough(store: S3Store, head: ObjectHead, context: ProbeContext): Promise<string> {
  const hash = createHash('sha256');
  let done = 0;
  try {
    for await (const chunk of await store.read(head, context.signal)) {
      const bytes = Buffer.from(chunk);
      hash.update(bytes);
      done += bytes.length;
      context.progress(`reading ${basename(head.key)}`, done, head.size, 'bytes');
    }
  } catch (thrown) {
    context.signal.throwIfAborted();
    throwS3Fault(thrown, store.where, `s3://${store.bucket}/${head.key}`);
  }
  if (done !== head.size)
    throw new InconclusiveError(
      'unreachable',
      `${store.where} closed the connection before ${basename(head.key)} was fully downloaded.`,
    );
  return hash.digest('hex');
}

/**
 * Runs after the latest object has passed. Retention only deletes the oldest objects, so a deleted newer one is a
 * failure. Other problems are warnings.
 */
async function judgeOtherCopies(
  { probe, address, store, context, evidence }: Examination,
  head: ObjectHead,
  listing: ObjectListing,
): Promise<ProbeResult> {
  const now = context.clock.now();
  const copies = judgeBackupSchedule(probe, listing.times, now);
  const deletions = await listDeletedObjects(store, address);
  const newer = deletions?.newest ?? null;
  if (newer !== null && newer.writtenMs > head.modifiedMs)
    return fail(
      `${basename(head.key)} is not the latest object: ${basename(newer.key)} was deleted on ${day(newer.deletedMs)}. It still exists behind a delete marker.`,
      { ...evidence, deleted: deletions?.deleted ?? 0, newest_deleted: newer.key },
    );
  const archived = archiveStateNow(head, now) !== null;
  const found = {
    ...evidence,
    ...copies.evidence,
    ...(deletions === null ? {} : { deleted: deletions.deleted }),
    ...(probe.retrieval === undefined ? {} : { retrieval: probe.retrieval }),
  };
  const name = basename(head.key);
  if (copies.warnings.length > 0) return warn(`${name}: ${copies.warnings.join(' ')}`, found);
  return pass(
    `${name} exists: ${formatBytes(head.size)}, ${formatDuration(Math.max(0, ageSeconds(head.modifiedMs, now)))} old${probe.lock === undefined ? '' : ', locked'}${archived ? `; it must be retrieved from the archive first (${probe.retrieval ?? ''})` : ''}.`,
    found,
  );
}

function day(milliseconds: number): string {
  return new Date(milliseconds).toISOString().slice(0, 10);
}
