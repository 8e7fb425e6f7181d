/** Compares and creates the password hashes of PostgreSQL. */
import { createHmac, hash, pbkdf2, pbkdf2Sync } from 'node:crypto';
import { promisify } from 'node:util';
import { sqlName } from '../../../contract/quoting.ts';
import type { Logins } from '../server-engine.ts';
import { MAX_HASH_ROUNDS, MAX_HASHED_LENGTH } from '../core/hash-limits.ts';
import { createRoleIfMissing } from './parse.ts';

export const POSTGRES_LOGINS: Logins = {
  userOf: (account) => account,
  async fits(stored, user, password) {
    if (password.length > MAX_HASHED_LENGTH) return null;
    if (stored.startsWith('SCRAM-SHA-256$')) return fitsScram(stored, password);
    return /^md5[\da-f]{32}$/u.test(stored) ? stored === `md5${hash('md5', password + user)}` : null;
  },
  // A dump brings the grants of its tables.
  create: ({ user, password }, seed) => [
    createRoleIfMissing(user),
    `ALTER ROLE ${sqlName(user)} WITH LOGIN PASSWORD '${scramVerifier(password, `${seed}/${user}`)}'`,
  ],
  withoutPasswords: (accounts) => accounts.replace(/^(ALTER ROLE .*) PASSWORD E?'[^']*'/gmu, '$1'),
  describe: ({ user }) => `CREATE ROLE ${sqlName(user)}; ALTER ROLE ${sqlName(user)} LOGIN PASSWORD 'PASSWORD'`,
};

/** Implements RFC 5802. PostgreSQL normalises a password if SASLprep allows it, and uses its bytes otherwise. */
async function fitsScram(text: string, password: string): Promise<boolean | null> {
  const [, rounds, salt = '', storedKey] = /^SCRAM-SHA-256\$([1-9]\d*):([^$]+)\$([^:]+):/u.exec(text) ?? [];
  if (!(Number(rounds) <= MAX_HASH_ROUNDS)) return null;
  for (const form of new Set([password, password.normalize('NFKC')])) {
    const salted = await promisify(pbkdf2)(form, Buffer.from(salt, 'base64'), Number(rounds), 32, 'sha256');
    if (hash('sha256', createHmac('sha256', salted).update('Client Key').digest(), 'base64') === storedKey) return true;
  }
  return false;
}

const SCRAM_ROUNDS = 4096;

/**
 * A verifier keeps the password out of the server's log.
 * @param seed The salt is derived from it, so that two readings are equal.
 */
function scramVerifier(password: string, seed: string): string {
  const salt = hash('sha256', seed, 'buffer').subarray(0, 16);
  const salted = pbkdf2Sync(password.normalize('NFKC'), salt, SCRAM_ROUNDS, 32, 'sha256');
  const keyOf = (name: string): Buffer => createHmac('sha256', salted).update(name).digest();
  const keys = [hash('sha256', keyOf('Client Key'), 'base64'), keyOf('Server Key').toString('base64')];
  return `SCRAM-SHA-256$${SCRAM_ROUNDS}:${salt.toString('base64')}$${keys.join(':')}`;
}
