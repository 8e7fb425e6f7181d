/** Active Record Encryption stores JSON with an AES-GCM payload. Its key is derived from the primary key and a salt. */
import { pbkdf2Sync } from 'node:crypto';
import { z } from 'zod';
import { parseJson } from '../../../base/platform/attempt.ts';
import { opensGcm } from './guessed.ts';
import type { MasterKeyValue, Scheme } from './scheme.ts';

const Message = z.object({ p: z.string(), h: z.object({ iv: z.string(), at: z.string(), k: z.unknown().optional() }) });
const PRIMARY_KEY = /ENCRYPTION_PRIMARY_KEY$/u;
const ROUNDS = 2 ** 16;

const secretLike = ({ secrets }: MasterKeyValue, name: RegExp): string | undefined =>
  Object.entries(secrets).find(([one]) => name.test(one))?.[1];
const saltOf = (key: MasterKeyValue): string | undefined => secretLike(key, /KEY_DERIVATION_SALT$/u);

export const RAILS: Scheme = {
  name: 'Rails',
  start: '{"p":',
  shape: /^\{"p":"[^"]*","h":\{/u,
  // RAILS_MASTER_KEY only decrypts the credentials file that has these keys.
  isCertain: (key) => PRIMARY_KEY.test(key.name) && saltOf(key) !== undefined,
  prepare(key) {
    // Rails 7.0 derives keys with SHA-1, and later versions with SHA-256.
    const derive = (secret: string | undefined): Buffer[] =>
      secret === undefined
        ? []
        : ['sha256', 'sha1'].map((digest) => pbkdf2Sync(secret, saltOf(key) ?? '', ROUNDS, 32, digest));
    const primary = derive(key.value);
    const deterministic = derive(secretLike(key, /DETERMINISTIC_KEY$/u));
    return (value) => {
      const message = Message.safeParse(parseJson(value)).data;
      // With envelope encryption, `k` holds a separate key for each value.
      if (message === undefined || message.h.k !== undefined) return null;
      const opens = (one: Buffer): boolean => opensGcm(one, message.h.iv, message.p, message.h.at);
      if (primary.some(opens)) return true;
      return deterministic.some(opens) ? null : false;
    };
  },
};
