/**
 * scrypt is slow by design, and tests repeatedly unlock the same key with the same passphrase. Within a test worker,
 * each result is computed once by Node at full cost and then cached.
 */
import crypto, { type BinaryLike, type ScryptOptions } from 'node:crypto';
import { syncBuiltinESMExports } from 'node:module';
import { afterAll } from 'vitest';

const { scrypt, hash } = crypto;
const answers = new Map<string, Buffer>();
let isStandIn = false;

/**
 * Switches to a low scrypt cost, for test files that need many people with passphrases but test something else. Keys
 * encrypted this way cannot be decrypted in another process. Tests of people, device keys, credentials and released
 * data keep the real cost.
 */
export function useCheapScryptStandIn(): void {
  isStandIn = true;
  afterAll(() => {
    isStandIn = false;
  });
}

function rememberingScrypt(
  password: BinaryLike,
  salt: BinaryLike,
  length: number,
  cost: ScryptOptions,
  done: (error: Error | null, key: Buffer) => void,
): void {
  if (isStandIn) return scrypt(password, salt, length, { ...cost, N: 256 }, done);
  const question = JSON.stringify([hash('sha256', password), hash('sha256', salt), length, cost]);
  const known = answers.get(question);
  // Return a copy, because callers wipe the key after use.
  if (known !== undefined) return void setImmediate(done, null, Buffer.from(known));
  scrypt(password, salt, length, cost, (error, key) => {
    if (error === null) answers.set(question, Buffer.from(key));
    done(error, key);
  });
}

Object.assign(crypto, { scrypt: rememberingScrypt });
syncBuiltinESMExports();
