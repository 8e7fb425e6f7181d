// Preloaded into the key process by scrypt.ts. Each result is computed once at full cost, and then read from a file.
import crypto from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { enableCompileCache, syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';

const FOLDER = join(import.meta.dirname, '../../.cache/scrypt');
const isStandIn = new URL(import.meta.url).searchParams.has('stand-in');
const { scryptSync, hash } = crypto;

/** @type {typeof scryptSync} */
const rememberingScrypt = (password, salt, length, cost) => {
  if (isStandIn) return scryptSync(password, salt, length, { ...cost, N: 256 });
  const question = JSON.stringify([hash('sha256', password), hash('sha256', salt), length, cost]);
  const file = join(FOLDER, hash('sha256', question));
  if (existsSync(file)) return readFileSync(file);
  const key = scryptSync(password, salt, length, cost);
  mkdirSync(FOLDER, { recursive: true });
  writeFileSync(`${file}.${process.pid}`, key);
  renameSync(`${file}.${process.pid}`, file);
  return key;
};

Object.assign(crypto, { scryptSync: rememberingScrypt });
syncBuiltinESMExports();
enableCompileCache(join(import.meta.dirname, '../../build/compiled'));
