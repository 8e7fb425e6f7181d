/**
 * Implements age's passphrase recipient (https://c2sp.org/age#the-scrypt-recipient-type) with native scrypt. The
 * library's JavaScript version blocks the engine for seconds and takes the passphrase as a string, which cannot be
 * zeroed.
 */
import { chacha20poly1305 } from '@noble/ciphers/chacha.js';
import { Stanza, type Identity, type Recipient } from 'age-encryption';
import { randomBytes } from 'node:crypto';
import { shrinkLargeHeap } from '../../base/platform/free-buffers.ts';
import { scryptKey } from '../../base/secrets/seal.ts';

const LABEL = Buffer.from('age-encryption.org/v1/scrypt');
const SALT_BYTES = 16;
/** log2 of scrypt's N, the same as in the `age` CLI. Each guess costs about one second and 256 MB. */
const WORK_FACTOR = 18;
/** Blackstart never writes a higher work factor, and accepting one could exhaust memory. */
const HIGHEST_WORK_FACTOR = 20;
const FILE_KEY_BYTES = 16;
const NONCE = new Uint8Array(12);

/** @param passphrase remains owned by the caller */
export function passphraseRecipient(passphrase: Uint8Array, workFactor = WORK_FACTOR): Recipient {
  return {
    async wrapFileKey(fileKey) {
      const salt = randomBytes(SALT_BYTES);
      const key = await derive(passphrase, salt, workFactor);
      try {
        return [
          new Stanza(['scrypt', unpadded(salt), String(workFactor)], chacha20poly1305(key, NONCE).encrypt(fileKey)),
        ];
      } finally {
        key.fill(0);
      }
    },
  };
}

/** Unwrapping returns null for a wrong passphrase, and throws for a malformed header. */
export function passphraseIdentity(passphrase: Uint8Array): Identity {
  return {
    async unwrapFileKey(stanzas) {
      const [stanza] = stanzas;
      if (stanza === undefined || stanzas.length !== 1 || stanza.args[0] !== 'scrypt')
        throw new Error('it is not encrypted with only a passphrase');
      const [, encodedSalt = '', factor = ''] = stanza.args;
      const salt = Buffer.from(encodedSalt, 'base64');
      const wellFormed =
        stanza.args.length === 3 &&
        salt.length === SALT_BYTES &&
        unpadded(salt) === encodedSalt &&
        /^[1-9]\d?$/u.test(factor) &&
        stanza.body.length === FILE_KEY_BYTES + 16;
      if (!wellFormed) throw new Error('its header is corrupt');
      if (Number(factor) > HIGHEST_WORK_FACTOR)
        throw new Error(`its work factor (${factor}) exceeds the limit of ${HIGHEST_WORK_FACTOR}`);
      const key = await derive(passphrase, salt, Number(factor));
      try {
        return chacha20poly1305(key, NONCE).decrypt(stanza.body);
      } catch {
        return null;
      } finally {
        key.fill(0);
      }
    },
  };
}

async function derive(passphrase: Uint8Array, salt: Uint8Array, factor: number): Promise<Buffer> {
  const cost = { N: 2 ** factor, r: 8, p: 1, maxmem: 2 ** factor * 1024 + 64 * 1024 * 1024 };
  shrinkLargeHeap();
  return scryptKey(passphrase, Buffer.concat([LABEL, salt]), cost);
}

function unpadded(bytes: Buffer): string {
  return bytes.toString('base64').replace(/=+$/u, '');
}
