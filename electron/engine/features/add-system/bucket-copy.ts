/** Records where the copy of an outside bucket is. Blackstart contacts no bucket that has no such entry. */
import { type BucketCopy, OtherSource } from '../../../contract/check.ts';
import { EngineError } from '../../../contract/errors.ts';
import { type Need, needsOf } from '../../../contract/links.ts';
import type { BackupSource } from '../../../contract/restore-test.ts';
import type { Deployment } from '../../../contract/snapshot.ts';
import { seriesPattern } from '../../backups/names/series.ts';
import { normalizeAddress } from '../../detection/restore-points/with-location.ts';
import { isS3Address, readS3Address } from '../../backups/sources/s3/s3-address.ts';
import { isFile } from '../../base/files/file-access.ts';
import { exclusionOf } from '../../snapshots/links/describe-need.ts';

export type Bucket = Pick<Need, 'name' | 's3'> & { id: string };

/** Returns the buckets that can be listed. */
export const listBuckets = (deployment: Deployment): Bucket[] =>
  needsOf(deployment).flatMap((need) =>
    need.s3 === undefined ? [] : { id: exclusionOf(need), name: need.name, s3: need.s3 },
  );

/**
 * The endpoint is written down, so that a later change in production cannot redirect this laptop's requests.
 * @param source Null stands for the system's own backups. The S3 options of a local copy apply to the bucket.
 * @throws EngineError `refused`
 */
export function planCopy({ name, s3 }: Bucket, source: BackupSource | null, earlier?: BucketCopy): BucketCopy {
  const bucket = earlier?.bucket ?? { at: `s3://${name}`, ...s3 };
  if (source === null) return { bucket };
  if (/:\/\/[^\s/:]*:[^\s/]*@/u.test(`${source.at} ${source.endpoint ?? ''}`))
    throw new EngineError('refused', 'The location contains a password.', {
      hint: 'Remove it, because the system file is not encrypted.',
    });
  const { at: typed, ...options } = OtherSource.strip().parse(JSON.parse(JSON.stringify(source)));
  const address = normalizeAddress(typed);
  const at = isFile(address) ? address.replace(/[^/]+$/u, (file) => seriesPattern(file)) : address;
  if (!at.includes('://')) return { bucket: { ...bucket, ...options }, copy: { at } };
  if (!isS3Address(at)) return { bucket, copy: { at, ...options } };
  const hostOf = (endpoint = ''): string | undefined => URL.parse(endpoint)?.host;
  if (options.endpoint !== undefined && hostOf(options.endpoint) !== hostOf(bucket.endpoint))
    return { bucket, copy: { at, ...options } };
  if (readS3Address(at).bucket === name)
    throw new EngineError('refused', `The bucket ${name} cannot be its own copy.`, {
      hint: 'Enter another location, or the endpoint of the store that has the copy.',
    });
  return { bucket: { ...bucket, ...options }, copy: { ...bucket, at, ...options } };
}
