/** Verifies a downloaded file against the checksums stored with its object. */
import { Worker } from 'node:worker_threads';
import { awaitDigest } from '../../../base/files/hash-file.ts';
import { levelFailed, levelVerified, levelUnverified, type LevelResult } from '../../core/ladder.ts';
import type { BackupContext } from '../../core/context.ts';
import { computeS3Digests } from './s3-digest.ts';
import { type Digests, type DigestRequest, DigestMessage } from './s3-digest-protocol.ts';
import type { ObjectHead, S3Store } from './s3-store.ts';
import { faultCorrupt } from '../../core/fault.ts';

const MIB = 1024 * 1024;
/** Below this size, starting a worker thread takes longer than hashing inline. */
const IN_PLACE_BYTES = MIB;
/** Default multipart sizes of common tools, in MiB. */
const USUAL_PARTS = [5, 6, 8, 10, 15, 16, 20, 25, 32, 50, 64, 100, 128, 200, 256, 512, 1024];

/** Returns the verification result and the file's SHA-256 in hex. */
export async function compareWithStore(
  path: string,
  head: ObjectHead,
  store: S3Store,
  context: BackupContext,
): Promise<{ proof: LevelResult; sha256: string }> {
  const multipart = /^[0-9a-f]{32}-(\d+)$/iu.exec(head.etag);
  const parts = multipart === null ? null : await partSizes(head, Number(multipart[1]), store);
  const recorded = head.checksums.map(({ algorithm }) => algorithm).filter((one) => one !== 'SHA256');
  const question: DigestRequest = { path, algorithms: ['SHA256', 'MD5', ...recorded], parts: parts?.sizes ?? [] };
  const digests = await digest(question, head.size, context);
  return { proof: judge(head, digests, parts?.certain ?? false), sha256: digests.whole['SHA256'] ?? '' };
}

function judge(head: ObjectHead, digests: Digests, certain: boolean): LevelResult {
  if (digests.size !== head.size)
    return levelFailed('size', faultCorrupt(`expected ${head.size} bytes but downloaded ${digests.size}`));
  const [first] = head.checksums;
  if (first !== undefined) {
    const wrong = head.checksums.find(
      ({ algorithm, value }) =>
        (algorithm === 'SHA256'
          ? Buffer.from(digests.whole['SHA256'] ?? '', 'hex').toString('base64')
          : digests.whole[algorithm]) !== value,
    );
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
    if (digests.etags.some((one) => one.etag === etag))
      return levelVerified('S3 etag', 'the MD5 of the parts matches the ETag');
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
async function partSizes(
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

async function digest(question: DigestRequest, total: number, context: BackupContext): Promise<Digests> {
  if (total <= IN_PLACE_BYTES) return computeS3Digests(question, () => {});
  context.signal.throwIfAborted();
  const worker = new Worker(new URL('./s3-digest-worker.ts', import.meta.url), { workerData: question });
  return awaitDigest(worker, context.signal, (value) => {
    const message = DigestMessage.parse(value);
    if ('whole' in message) return message;
    context.progress('verifying the object checksum', message.done, total, 'bytes');
    return null;
  });
}
