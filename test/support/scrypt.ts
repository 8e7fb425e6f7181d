/**
 * scrypt is slow by design, and tests repeatedly unlock the same key with the same passphrase. In a test worker and
 * in the key processes that it starts, each result is computed once by Node at full cost and then cached.
 */
import childProcess from 'node:child_process';
import crypto, { type BinaryLike, type ScryptOptions } from 'node:crypto';
import { syncBuiltinESMExports } from 'node:module';
import { afterAll } from 'vitest';

const { scrypt, hash } = crypto;
const answers = new Map<string, Buffer>();
let isStandIn = false;
let isStandInForKeys = false;
let isKeyProcessUnchanged = false;

/** For tests of the key process itself, such as that it writes no file. */
export function useUnchangedKeyProcess(): void {
  isKeyProcessUnchanged = true;
  afterAll(() => {
    isKeyProcessUnchanged = false;
  });
}

/**
 * Switches to a low scrypt cost, for test files that need many people with passphrases but test something else. Keys
 * encrypted this way cannot be decrypted in another process. Tests of device keys, credentials, commitments and
 * released data keep the real cost.
 */
export function useCheapScryptStandIn(): void {
  isStandIn = true;
  afterAll(() => {
    isStandIn = false;
  });
}

/** The same for the commitments of escrowed keys, in the key processes that this worker starts. */
export function useCheapCommitmentsStandIn(): void {
  isStandInForKeys = true;
  afterAll(() => {
    isStandInForKeys = false;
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

function withPreload(args: unknown): unknown {
  if (isKeyProcessUnchanged || !Array.isArray(args) || !/escrow-child\.\w+$/u.test(String(args.at(-1)))) return args;
  const preload = new URL('./remember-scrypt.mjs', import.meta.url);
  if (isStandInForKeys) preload.search = 'stand-in';
  return args.toSpliced(-1, 0, `--import=${preload.href}`);
}

childProcess.spawn = new Proxy(childProcess.spawn, {
  apply: (spawn, self, [command, args, options]) => Reflect.apply(spawn, self, [command, withPreload(args), options]),
});
Object.assign(crypto, { scrypt: rememberingScrypt });
syncBuiltinESMExports();
