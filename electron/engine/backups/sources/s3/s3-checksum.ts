/** Verifies an object's bytes against the checksums stored with it. */
import { createHash } from 'node:crypto';
import { crc32 } from 'node:zlib';
import { levelFailed, levelVerified, levelUnverified, type LevelResult } from '../../core/levels.ts';
import type { ObjectHead, S3Store, StoredChecksum } from './s3-store.ts';
import { faultCorrupt } from '../../core/fault.ts';
import { checksumToBase64, Crc32c, Crc64, CRC64_NVME_POLYNOMIAL } from '../../core/crc.ts';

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

type Algorithm = StoredChecksum['algorithm'] | 'MD5';

interface Digests {
  /** MD5 is in hex. All others are in base64, as in S3. */
  whole: Record<string, string>;
  /** The multipart ETag (`MD5-COUNT`) for each part size. */
  etags: string[];
}

interface Digest {
  update(bytes: Uint8Array): void;
  end(): string;
}

const DIGESTS: Readonly<Record<Algorithm, () => Digest>> = {
  SHA256: () => ofNode('sha256', 'base64'),
  SHA1: () => ofNode('sha1', 'base64'),
  MD5: () => ofNode('md5', 'hex'),
  CRC32: ofCrc32,
  CRC32C: () => ofCrc(new Crc32c()),
  CRC64NVME: () => ofCrc(new Crc64(CRC64_NVME_POLYNOMIAL)),
};

function ofCrc(crc: Crc32c | Crc64): Digest {
  return { update: (bytes) => crc.update(bytes), end: () => crc.base64() };
}

function ofNode(name: string, encoding: 'hex' | 'base64'): Digest {
  const hash = createHash(name);
  return { update: (bytes) => hash.update(bytes), end: () => hash.digest(encoding) };
}

function ofCrc32(): Digest {
  let value = 0;
  return {
    update: (bytes) => {
      value = crc32(bytes, value);
    },
    end: () => checksumToBase64(value),
  };
}

/** Computes a multipart ETag: the MD5 of the part MD5s, followed by the part count. */
function ofParts(size: number): Digest {
  const parts: Buffer[] = [];
  let hash = createHash('md5');
  let filled = 0;
  const close = (): void => {
    parts.push(hash.digest());
    hash = createHash('md5');
    filled = 0;
  };
  return {
    update(bytes) {
      for (let at = 0; at < bytes.length;) {
        const taken = Math.min(bytes.length - at, size - filled);
        hash.update(bytes.subarray(at, at + taken));
        at = at + taken;
        filled = filled + taken;
        if (filled === size) close();
      }
    },
    end() {
      if (filled > 0) close();
      return `${createHash('md5').update(Buffer.concat(parts)).digest('hex')}-${parts.length}`;
    },
  };
}

/** Computes all digests that a store may have recorded for a file in a single pass. */
function startS3Digests(
  algorithms: readonly Algorithm[],
  partSizes: readonly number[],
): { update: (bytes: Uint8Array) => void; end(): Digests } {
  const whole = new Map(algorithms.map((algorithm) => [algorithm, DIGESTS[algorithm]()]));
  const parts = partSizes.map(ofParts);
  return {
    update(bytes) {
      for (const digest of [...whole.values(), ...parts]) digest.update(bytes);
    },
    end: () => ({
      whole: Object.fromEntries([...whole].map(([algorithm, digest]) => [algorithm, digest.end()])),
      etags: parts.map((digest) => digest.end()),
    }),
  };
}
