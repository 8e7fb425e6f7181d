/** Verifies an object's bytes against the checksums stored with it. */
import { levelFailed, levelVerified, levelUnverified, type LevelResult } from '../../core/ladder.ts';
import { type Algorithm, type Digests, startS3Digests } from './s3-digest.ts';
import type { ObjectHead, S3Store } from './s3-store.ts';
import { faultCorrupt } from '../../core/fault.ts';

const MIB = 1024 * 1024;
/** Default multipart sizes of common tools, in MiB. */
const USUAL_PARTS = [5, 6, 8, 10, 15, 16, 20, 25, 32, 50, 64, 100, 128, 200, 256, 512, 1024];

interface Comparison {
  update(bytes: Uint8Array): void;
  judge(): LevelResult;
}

/** Returns a function that starts the comparison for one pass. It computes only the digests that decide. */
export async function prepareComparison(head: ObjectHead, store: S3Store): Promise<() => Comparison> {
  const algorithms: Algorithm[] = head.checksums.map(({ algorithm }) => algorithm);
  const multipart = algorithms.length === 0 ? /^[0-9a-f]{32}-(\d+)$/iu.exec(head.etag) : null;
  const parts = multipart === null ? null : await partSizes(head, Number(multipart[1]), store);
  if (algorithms.length === 0 && multipart === null) algorithms.push('MD5');
  return () => {
    const digests = startS3Digests(algorithms, parts?.sizes ?? []);
    return { update: digests.update, judge: () => judgeDigests(head, digests.end(), parts?.certain ?? false) };
  };
}

function judgeDigests(head: ObjectHead, digests: Digests, certain: boolean): LevelResult {
  const [first] = head.checksums;
  if (first !== undefined) {
    const wrong = head.checksums.find(({ algorithm, value }) => digests.whole[algorithm] !== value);
    return wrong === undefined
      ? levelVerified(`S3 ${first.algorithm}`, 'the object matches the checksum recorded at upload')
      : levelFailed(
          `S3 ${wrong.algorithm}`,
          faultCorrupt(`the object is corrupt: its ${wrong.algorithm} does not match the stored checksum`),
        );
  }
  return judgeEtag(head, digests, certain);
}

/** An ETag is only the MD5 of the content if the object is unencrypted or uses SSE-S3. */
function judgeEtag(head: ObjectHead, digests: Digests, certain: boolean): LevelResult {
  const etag = head.etag.toLowerCase();
  const mismatch = (why: string): LevelResult => levelUnverified('S3 etag', why);
  if (head.encryption !== null && head.encryption !== 'AES256')
    return mismatch(`the store has no content checksum (encryption ${head.encryption})`);
  if (etag.includes('-')) {
    if (digests.etags.includes(etag)) return levelVerified('S3 etag', 'the MD5 of the parts matches the ETag');
    return certain && head.encryption === null
      ? levelFailed('S3 etag', faultCorrupt('the object is corrupt: the MD5 of its parts does not match the ETag'))
      : mismatch('the store only has a multipart checksum and does not report the part size');
  }
  if (!/^[0-9a-f]{32}$/u.test(etag)) return mismatch('the store has no content checksum');
  if (digests.whole['MD5'] === etag)
    return levelVerified('S3 etag (MD5)', 'the object matches the checksum recorded at upload');
  return head.encryption === null
    ? levelFailed('S3 etag (MD5)', faultCorrupt('the object is corrupt: its MD5 does not match the ETag'))
    : mismatch('the ETag is not the MD5 of the content, which is normal with encryption');
}

/**
 * `certain` is true if the store reported the sizes. Otherwise, they are the common part sizes that result in `count`
 * parts.
 */
export async function partSizes(
  head: ObjectHead,
  count: number,
  store: S3Store,
): Promise<{ sizes: number[]; certain: boolean }> {
  const listed = await store.parts(head.key, count);
  if (listed !== null && listed.first > 0 && listed.first * (count - 1) + listed.last === head.size)
    return { sizes: [listed.first], certain: true };
  return {
    sizes: USUAL_PARTS.map((mib) => mib * MIB)
      .filter((size) => Math.ceil(head.size / size) === count)
      .slice(0, 4),
    certain: false,
  };
}
