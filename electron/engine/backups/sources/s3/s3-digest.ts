/** Computes all digests that a store may have recorded for a file in a single pass. */
import { createHash } from 'node:crypto';
import { crc32 } from 'node:zlib';
import { checksumToBase64, Crc32c, Crc64, CRC64_NVME_POLYNOMIAL } from '../../core/crc.ts';
import type { StoredChecksum } from './s3-store.ts';

export type Algorithm = StoredChecksum['algorithm'] | 'MD5';

export interface Digests {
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

export function startS3Digests(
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
