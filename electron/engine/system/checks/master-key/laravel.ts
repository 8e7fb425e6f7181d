/** Laravel stores base64 of a JSON object. With AES-CBC it has an HMAC of the IV and the value, and with AES-GCM a tag. */
import { createHmac } from 'node:crypto';
import { z } from 'zod';
import { parseJson } from '../../../base/platform/attempt.ts';
import { opensGcm } from './guessed.ts';
import type { Scheme } from './scheme.ts';

const Payload = z.object({ iv: z.string(), value: z.string(), mac: z.string(), tag: z.string().nullish() });

export const LARAVEL: Scheme = {
  name: 'Laravel',
  secretNames: [/(?<![A-Za-z\d])APP_KEY$/u],
  // This is how base64 writes {"iv":
  shape: /^eyJpdiI6[A-Za-z\d+/]+={0,2}$/u,
  isCertain: () => true,
  prepare({ value: secret }) {
    const key = secret.startsWith('base64:')
      ? Buffer.from(secret.slice('base64:'.length), 'base64')
      : Buffer.from(secret);
    return (stored) => {
      const payload = Payload.safeParse(parseJson(Buffer.from(stored, 'base64').toString('utf8'))).data;
      if (payload === undefined) return null;
      const { iv, value, mac, tag } = payload;
      return mac === ''
        ? opensGcm(key, iv, value, tag ?? '')
        : createHmac('sha256', key)
            .update(iv + value)
            .digest('hex') === mac;
    };
  },
};
