/**
 * `restic init` tunes its key derivation to half a second, which every later command then costs. This writes the two
 * files of an empty repository with a cheap key. Everything else in it is written by restic.
 */
import { createCipheriv, hash, randomBytes, scryptSync } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { poly1305 } from '@noble/ciphers/_poly1305.js';

const COST = { N: 128, r: 1, p: 1 };
const IRREDUCIBLE_POLYNOMIAL = '3da3358b4dc173';

const splitKey = (key: Buffer) => ({ encrypt: key.subarray(0, 32), k: key.subarray(32, 48), r: key.subarray(48) });

/** AES-256-CTR with Poly1305-AES. */
function seal(key: Buffer, document: object): Buffer {
  const { encrypt, k, r } = splitKey(key);
  const nonce = randomBytes(16);
  const ciphertext = createCipheriv('aes-256-ctr', encrypt, nonce).update(JSON.stringify(document));
  const pad = createCipheriv('aes-128-ecb', k, null).update(nonce);
  return Buffer.concat([nonce, ciphertext, poly1305(ciphertext, Buffer.concat([r, pad]))]);
}

function keyFile(masterKey: Buffer, password: string): string {
  const { encrypt, k, r } = splitKey(masterKey);
  const keys = { encrypt: encrypt.toString('base64'), mac: { k: k.toString('base64'), r: r.toString('base64') } };
  const salt = randomBytes(64);
  return JSON.stringify({
    created: new Date(),
    username: 'backup',
    hostname: 'server',
    kdf: 'scrypt',
    ...COST,
    salt: salt.toString('base64'),
    data: seal(scryptSync(password, salt, 64, COST), keys).toString('base64'),
  });
}

export function resticInitStandIn(repository: string, password: string): void {
  for (const name of ['data', 'index', 'keys', 'locks', 'snapshots'])
    mkdirSync(join(repository, name), { recursive: true });
  const masterKey = randomBytes(64);
  const key = keyFile(masterKey, password);
  const config = { version: 2, id: randomBytes(32).toString('hex'), chunker_polynomial: IRREDUCIBLE_POLYNOMIAL };
  writeFileSync(join(repository, 'keys', hash('sha256', key)), key);
  writeFileSync(join(repository, 'config'), seal(masterKey, config));
}
