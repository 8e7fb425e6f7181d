import { createHmac } from 'node:crypto';

/** Returns 40 bits of a keyed digest. That is enough to find a text again among a few thousand. */
export const shortDigest = (key: Buffer, text: string): string =>
  createHmac('sha256', key).update(text).digest('hex').slice(0, 10);
