/**
 * Keeps parsed runbooks on disk between starts. An entry is encrypted with a key derived from the build and from every
 * file that the parser read. It therefore only opens for identical input, and reveals nothing once those files are gone.
 */
import { createCipheriv, createDecipheriv, hash, randomBytes } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { z } from 'zod';
import { attempt } from '../../base/platform/attempt.ts';
import { digestOf, type Input, type ReadBeside, recordingInputs } from './includes.ts';
import { parseOrReuse } from './parse-recent.ts';
import { parseRunbook, type RunbookReadResult } from './parse.ts';
import { fromPrepared, toPrepared } from './prepared-form.ts';
import { type ByUse, type Reference, REFERENCES, referencesOf } from './file-references.ts';

const CIPHER = 'aes-256-gcm';
/** The name of a bundle file has a digest of its code and of all that it imports, which includes the parser. */
const BUILD = import.meta.url;

/** The first line of an entry. The ciphertext follows. */
const Header = z.object({ files: z.array(z.string()), nonce: z.string(), tag: z.string() });

const StoredReferences = z.custom<ByUse<Reference>>();

let folder: string | null = null;

/** Only for a process that never runs or signs a runbook. Sources have no digest, so they do not use the cache. */
export function enableParseCache(codeCache: string | null): void {
  if (codeCache !== null && BUILD.endsWith('.mjs')) folder = join(codeCache, 'runbooks');
}

/** An entry that is missing, corrupt or unwritable only costs time. */
export function loadOrParse(bytes: Uint8Array, path: string, readBeside: ReadBeside): RunbookReadResult {
  if (folder === null) return parseOrReuse(bytes, path, readBeside);
  const entry = join(folder, hash('sha256', `${path}\n${resolve(path)}`));
  const stored = attempt(() => decode(readEntry(entry, bytes, readBeside), path));
  if (stored != null) return stored;
  const inputs: Input[] = [];
  const read = parseRunbook(bytes, path, recordingInputs(readBeside, inputs));
  const prepared = encode(read);
  if (prepared !== null) attempt(() => writeEntry(entry, bytes, inputs, prepared));
  return read;
}

/** The first line has the runbook's references. Which files they match is never stored. */
function encode(read: RunbookReadResult): Buffer | null {
  const prepared = toPrepared(read);
  if (prepared === null || read.runbook === null) return null;
  return Buffer.concat([Buffer.from(`${JSON.stringify(referencesOf(read.runbook))}\n`), prepared]);
}

function decode(content: Buffer, path: string): RunbookReadResult {
  const end = content.indexOf('\n');
  const references = StoredReferences.parse(JSON.parse(content.toString('utf8', 0, end)));
  const read = fromPrepared(content.subarray(end + 1), path);
  if (read.runbook !== null) REFERENCES.set(read.runbook, references);
  return read;
}

function keyOf(entry: string, bytes: Uint8Array, inputs: readonly Input[]): Buffer {
  return hash('sha256', JSON.stringify([BUILD, entry, digestOf(bytes), inputs]), 'buffer');
}

function readEntry(entry: string, bytes: Uint8Array, readBeside: ReadBeside): Buffer {
  const stored = readFileSync(entry);
  const end = stored.indexOf('\n');
  const { files, nonce, tag } = Header.parse(JSON.parse(stored.toString('utf8', 0, end)));
  const inputs = files.map((file) => ({ file, digest: digestOf(readBeside(file)) }));
  const key = keyOf(entry, bytes, inputs);
  const decipher = createDecipheriv(CIPHER, key, Buffer.from(nonce, 'hex'), { authTagLength: 16 });
  decipher.setAuthTag(Buffer.from(tag, 'hex'));
  const prepared = decipher.update(stored.subarray(end + 1));
  decipher.final();
  return prepared;
}

function writeEntry(entry: string, bytes: Uint8Array, inputs: readonly Input[], prepared: Buffer): void {
  const nonce = randomBytes(12);
  const cipher = createCipheriv(CIPHER, keyOf(entry, bytes, inputs), nonce);
  const ciphertext = [cipher.update(prepared), cipher.final()];
  const header: z.infer<typeof Header> = {
    files: inputs.map(({ file }) => file),
    nonce: nonce.toString('hex'),
    tag: cipher.getAuthTag().toString('hex'),
  };
  mkdirSync(dirname(entry), { recursive: true, mode: 0o700 });
  writeFileSync(entry, Buffer.concat([Buffer.from(`${JSON.stringify(header)}\n`), ...ciphertext]), { mode: 0o600 });
}
