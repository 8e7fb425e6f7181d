/**
 * Reads tree objects from restic's cache. They have the attributes and link targets of the files, but restic only
 * prints one tree for each start. See "Pack Format" in restic's design document.
 */
import { createDecipheriv, hash } from 'node:crypto';
import { openSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { zstdDecompressSync } from 'node:zlib';
import { z } from 'zod';
import { isFolder, listFiles, namesInFolder, readAt, withFile } from '../../../base/files/file-access.ts';
import { attempt, parseJson } from '../../../base/platform/attempt.ts';
import { notUnderstood } from './list-nodes.ts';
import type { Repository } from './repository.ts';

const MasterKey = z.object({ encrypt: z.base64() });
const NONCE_BYTES = 16;
const MAC_BYTES = 16;
const ID_BYTES = 32;
const LENGTH_BYTES = 4;
const FIRST_COMPRESSED_TYPE = 2;

interface StoredBlob {
  pack: string;
  offset: number;
  length: number;
  /** Null if the blob is not compressed. */
  plainLength: number | null;
}

export class CachedTrees {
  readonly #repository: Repository;
  readonly #cache: string;
  readonly #packs = new Set<string>();
  readonly #blobs = new Map<string, StoredBlob>();
  #key: Buffer | undefined;

  constructor(repository: Repository, cache: string) {
    this.#repository = repository;
    this.#cache = cache;
  }

  /** Returns the tree's JSON. restic is asked for one that is not cached, and then caches its whole pack. */
  async read(id: string): Promise<string> {
    if (!/^[\da-f]{64}$/u.test(id)) throw notUnderstood();
    const key = (this.#key ??= await this.#askKey());
    if (!this.#blobs.has(id)) this.#indexNewPacks(key);
    const blob = this.#blobs.get(id);
    const tree = blob && attempt(() => readBlob(blob, key));
    // The id is the digest of the content, and comes from an authenticated snapshot.
    if (tree != null && hash('sha256', tree) === id) return tree.toString();
    const { print, context } = this.#repository;
    return text(print(context, 'cat', 'blob', id));
  }

  async #askKey(): Promise<Buffer> {
    const { print, context } = this.#repository;
    const key = MasterKey.safeParse(parseJson(await text(print(context, 'cat', 'masterkey')))).data;
    if (key === undefined) throw notUnderstood();
    return Buffer.from(key.encrypt, 'base64');
  }

  #indexNewPacks(key: Buffer): void {
    const folders = namesInFolder(this.#cache).map((name) => join(this.#cache, name, 'data'));
    // restic may be renaming a pack that it has just downloaded.
    const packs = folders.filter(isFolder).flatMap((folder) => attempt(() => listFiles(folder)) ?? []);
    for (const { path, size } of packs) {
      if (this.#packs.has(path) || !/[\da-f]{64}$/u.test(path)) continue;
      this.#packs.add(path);
      attempt(() => this.#indexPack(path, size, key));
    }
  }

  #indexPack(pack: string, size: number, key: Buffer): void {
    const end = size - LENGTH_BYTES;
    const headerLength = Math.min(end, readRange(pack, end, LENGTH_BYTES).readUInt32LE());
    const header = decrypt(readRange(pack, end - headerLength, headerLength), key);
    let offset = 0;
    for (let at = 0; at < header.length; at += ID_BYTES) {
      const isCompressed = header.readUInt8(at) >= FIRST_COMPRESSED_TYPE;
      const length = header.readUInt32LE(at + 1);
      at += 1 + LENGTH_BYTES;
      const plainLength = isCompressed ? header.readUInt32LE(at) : null;
      if (isCompressed) at += LENGTH_BYTES;
      this.#blobs.set(header.toString('hex', at, at + ID_BYTES), { pack, offset, length, plainLength });
      offset += length;
    }
  }
}

const readRange = (path: string, offset: number, length: number): Buffer =>
  withFile(openSync(path, 'r'), (file) => readAt(file, offset, length));

function decrypt(sealed: Buffer, key: Buffer): Buffer {
  const cipher = createDecipheriv('aes-256-ctr', key, sealed.subarray(0, NONCE_BYTES));
  return cipher.update(sealed.subarray(NONCE_BYTES, -MAC_BYTES));
}

function readBlob({ pack, offset, length, plainLength }: StoredBlob, key: Buffer): Buffer {
  const stored = decrypt(readRange(pack, offset, length), key);
  return plainLength === null ? stored : zstdDecompressSync(stored, { maxOutputLength: plainLength });
}
