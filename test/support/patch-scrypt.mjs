// Applies the modes of scrypt.ts to this process and its key processes. A command line gets them in this module's URL.
import childProcess from 'node:child_process';
import crypto from 'node:crypto';
import { syncBuiltinESMExports } from 'node:module';
import { scryptModes } from './scrypt-modes.mjs';

const { scrypt, scryptSync, hash } = crypto;
/** @type {Map<string, Buffer>} */
const answers = new Map();

/**
 * @param {crypto.BinaryLike} password
 * @param {crypto.BinaryLike} salt
 * @param {number} length
 * @param {crypto.ScryptOptions} cost
 * @param {(error: Error | null, key: Buffer) => void} done
 */
function rememberingScrypt(password, salt, length, cost, done) {
  if (scryptModes.has('cheap-passphrases')) return scrypt(password, salt, length, { ...cost, N: 256 }, done);
  const question = JSON.stringify([hash('sha256', password), hash('sha256', salt), length, cost]);
  const known = answers.get(question);
  // Return a copy, because callers wipe the key after use.
  if (known !== undefined) return void setImmediate(done, null, Buffer.from(known));
  scrypt(password, salt, length, cost, (error, key) => {
    if (error === null) answers.set(question, Buffer.from(key));
    done(error, key);
  });
}

/** @type {typeof scryptSync} */
const rememberingScryptSync = (password, salt, length, cost) => {
  const question = JSON.stringify([hash('sha256', password), hash('sha256', salt), length, cost]);
  const key = answers.get(question) ?? scryptSync(password, salt, length, cost);
  answers.set(question, key);
  return Buffer.from(key);
};

/** @param {unknown} args */
function withPreload(args) {
  if (scryptModes.has('unchanged-key-process')) return args;
  if (!Array.isArray(args) || !/quorum-child\.\w+$/u.test(String(args.at(-1)))) return args;
  const preload = new URL('./remember-scrypt.mjs', import.meta.url);
  if (scryptModes.has('cheap-commitments')) preload.search = 'stand-in';
  return args.toSpliced(-1, 0, `--import=${preload.href}`);
}

const inherited = new URL(import.meta.url).searchParams;
if (inherited.has('cheap-passphrases')) scryptModes.add('cheap-passphrases');
if (inherited.has('cheap-commitments')) scryptModes.add('cheap-commitments');
childProcess.spawn = new Proxy(childProcess.spawn, {
  apply: (spawn, self, [command, args, options]) => Reflect.apply(spawn, self, [command, withPreload(args), options]),
});
Object.assign(crypto, { scrypt: rememberingScrypt, scryptSync: rememberingScryptSync });
syncBuiltinESMExports();
