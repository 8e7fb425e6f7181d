/** Laravel stores base64 of a JSON object. With AES-CBC it has an HMAC of the IV and the value, and with AES-GCM a tag. */
import { createHmac } from 'node:crypto';
import { z } from 'zod';
import { parseJson } from '../../../base/platform/attempt.ts';
import { opensGcm } from './guessed.ts';
import type { Scheme } from './scheme.ts';

const Payload = z.object({ iv: z.string(), value: z.string(), mac: z.string(), tag: z.string().nullish() });

const PREVIOUS_KEYS = 'APP_PREVIOUS_KEYS';

const toKey = (secret: string): Buffer =>
  secret.startsWith('base64:') ? Buffer.from(secret.slice('base64:'.length), 'base64') : Buffer.from(secret);

export const LARAVEL: Scheme = {
  name: 'Laravel',
  // This is how base64 writes {"iv":
  start: 'eyJpdiI6',
  shape: /^eyJpdiI6[A-Za-z\d+/]+={0,2}$/u,
  isCertain: () => true,
  prepare({ name, value: secret, secrets }) {
    // After a rotation, Laravel also decrypts with the keys in APP_PREVIOUS_KEYS.
    const lists = [name.replace(/APP_KEY$/u, PREVIOUS_KEYS), PREVIOUS_KEYS].map((one) => secrets[one]);
    const keys = [secret, ...(lists.find(Boolean)?.split(',') ?? [])].map(toKey);
    return (stored) => {
      const payload = Payload.safeParse(parseJson(Buffer.from(stored, 'base64').toString('utf8'))).data;
      if (payload === undefined) return null;
      const { iv, value, mac, tag } = payload;
      return keys.some((key) =>
        mac === ''
          ? opensGcm(key, iv, value, tag ?? '')
          : createHmac('sha256', key)
              .update(iv + value)
              .digest('hex') === mac,
      );
    };
  },
};
