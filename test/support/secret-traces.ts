/** Helpers for finding leaked secrets, and for creating a sample that only a secret can decrypt. */
import { createCipheriv, createHash, randomBytes } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { constants, gunzipSync, inflateRawSync, inflateSync, zstdDecompressSync } from 'node:zlib';
import type { Page } from 'playwright';
import { attempt } from '../../electron/engine/base/platform/attempt.ts';

/** Returns all text in the page: the DOM and the values of its input fields. */
export function wholePage(page: Page): Promise<string> {
  return page.evaluate<string>(
    `[document.documentElement.outerHTML, ...[...document.querySelectorAll('input, textarea')].map((field) => field.value)].join('\\n')`,
  );
}

/** These are written independently of the redactor's. In Base64, only the groups that the secret fills are searched. */
function formsOf(secret: string): string[] {
  const bytes = Buffer.from(secret);
  const groups = [1, 2].map((start) => bytes.subarray(start, bytes.length - ((bytes.length - start) % 3)));
  const shifted = groups.map((part) => part.toString('base64')).filter(({ length }) => length >= 8);
  const base64 = [bytes.toString('base64').replace(/=+$/u, '').slice(0, -2), ...shifted];
  const base64url = base64.map((form) => form.replaceAll('+', '-').replaceAll('/', '_'));
  return [secret, bytes.toString('hex'), encodeURIComponent(secret), ...base64, ...base64url];
}

export function hasSecret(content: Buffer | string, secret: string): boolean {
  return formsOf(secret).some((form) => content.includes(form));
}

const TO_THE_END = { finishFlush: constants.Z_SYNC_FLUSH };
/** How a compressed stream begins: gzip, Zstandard, a member of a zip file, and a stream of a PDF. */
const COMPRESSIONS: [magic: string, unpack: (bytes: Buffer) => Buffer][] = [
  ['\x1f\x8b\x08', (bytes) => inflateGzip(bytes)],
  ['\x28\xb5\x2f\xfd', (bytes) => zstdDecompressSync(bytes)],
  ['PK\x03\x04', (bytes) => inflateRawSync(bytes.subarray(30 + bytes.readUInt16LE(26) + bytes.readUInt16LE(28)))],
  ['stream\n', (bytes) => inflateSync(bytes.subarray('stream\n'.length), TO_THE_END)],
];

/** gunzip refuses what follows a stream inside another file. A plain header has 10 bytes. */
const inflateGzip = (bytes: Buffer): Buffer => attempt(() => gunzipSync(bytes)) ?? inflateRawSync(bytes.subarray(10));

/** Returns the bytes, and the content of every compressed stream in them. */
function unpack(bytes: Buffer): Buffer[] {
  const found = [bytes];
  for (const [magic, decompress] of COMPRESSIONS)
    for (let at = bytes.indexOf(magic, 0, 'latin1'); at >= 0; at = bytes.indexOf(magic, at + 1, 'latin1')) {
      const inner = attempt(() => decompress(bytes.subarray(at)));
      if (inner !== null) found.push(...unpack(inner));
    }
  return found;
}

/** SQLite spreads a long value over several pages. */
function readCells(path: string): Buffer[] {
  const database = new DatabaseSync(path, { readOnly: true });
  try {
    const tables = database.prepare("SELECT name FROM sqlite_schema WHERE type = 'table'").all();
    const rows = tables.flatMap(({ name }) => database.prepare(`SELECT * FROM "${String(name)}"`).all());
    const cells = rows.flatMap((row) => Object.values(row));
    return cells.map((cell) => Buffer.from(cell instanceof Uint8Array ? cell : String(cell)));
  } finally {
    database.close();
  }
}

function readContents(path: string): Buffer[] {
  const bytes = readIfPresent(path);
  const isSqlite = bytes.toString('latin1', 0, 15) === 'SQLite format 3';
  return [bytes, ...(isSqlite ? readCells(path) : [])].flatMap(unpack);
}

/** Chromium's own files can disappear at any time. */
const readIfPresent = (path: string): Buffer => (existsSync(path) ? readFileSync(path) : Buffer.alloc(0));

/** Like `filesWith`, but it also looks inside compressed data and SQLite files. The folder is read once. */
export function searchFolder(folder: string): (secret: string) => string[] {
  const files = listFiles(folder).map((path) => ({ path, content: Buffer.concat(readContents(path)) }));
  return (secret) => files.filter(({ content }) => hasSecret(content, secret)).map(({ path }) => path);
}

function listFiles(folder: string): string[] {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name));
}

/** Returns the files in a folder that contain the secret in any encoding. */
export function filesWith(folder: string, secret: string): string[] {
  return listFiles(folder).filter((path) => hasSecret(readIfPresent(path), secret));
}

/** Returns an encrypted value that only this key can decrypt. */
export function sealedSample(key: string): string {
  const nonce = randomBytes(12);
  const cipher = createCipheriv('aes-256-gcm', createHash('sha256').update(key).digest(), nonce);
  const sealed = Buffer.concat([
    nonce,
    cipher.update('the vault is the right one', 'utf8'),
    cipher.final(),
    cipher.getAuthTag(),
  ]);
  return `enc:v1:${sealed.toString('base64url')}`;
}
