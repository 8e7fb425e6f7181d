/** The request and response messages of the digest worker thread. */
import { z } from 'zod';

export const DigestRequest = z.object({
  path: z.string(),
  algorithms: z.array(z.enum(['SHA256', 'SHA1', 'MD5', 'CRC32', 'CRC32C', 'CRC64NVME'])),
  /** Part sizes in bytes. A multipart ETag is computed for each size. */
  parts: z.array(z.int().min(1)),
});
export type DigestRequest = z.infer<typeof DigestRequest>;

export const Digests = z.object({
  size: z.int(),
  /** MD5 and SHA256 are in hex. All others are in base64, as in S3. */
  whole: z.record(z.string(), z.string()),
  /** The multipart ETag (`MD5-COUNT`) for each part size. */
  etags: z.array(z.object({ size: z.int(), etag: z.string() })),
});
export type Digests = z.infer<typeof Digests>;

export const DigestMessage = z.union([z.object({ done: z.number() }), Digests]);
