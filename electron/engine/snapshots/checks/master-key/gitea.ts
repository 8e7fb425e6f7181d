/**
 * Gitea encrypts the base64 form of a value with AES-CFB, and puts the IV first. The cipher is not authenticated, but
 * a wrong key gives valid base64 with a chance of 1 in 4 for each character. Forgejo did the same until it changed
 * these columns to a binary format, which is not supported.
 */
import { hash } from 'node:crypto';
import { cfb } from '@noble/ciphers/aes.js';
import type { Scheme } from './scheme.ts';

const IV_BYTES = 16;
const SHORTEST_TEXT = 12;

function giteaScheme(digest: 'md5' | 'sha256', encoding: 'base64' | 'hex'): Scheme {
  return {
    name: 'Gitea',
    needsColumn: true,
    shape: encoding === 'hex' ? /^(?:[\da-f]{2})+$/u : /^[A-Za-z\d+/]+={0,2}$/u,
    isCertain: () => true,
    prepare: (key) => (value) => {
      const bytes = Buffer.from(value, encoding);
      if (bytes.length < IV_BYTES + SHORTEST_TEXT || bytes.length % 4 !== 0) return null;
      const cipher = cfb(hash(digest, key.value, 'buffer'), Uint8Array.from(bytes.subarray(0, IV_BYTES)));
      return /^[A-Za-z\d+/]+={0,2}$/u.test(
        Buffer.from(cipher.decrypt(Uint8Array.from(bytes.subarray(IV_BYTES)))).toString('latin1'),
      );
    },
  };
}

export const GITEA_MD5 = giteaScheme('md5', 'base64');
export const GITEA_SHA256 = giteaScheme('sha256', 'hex');
