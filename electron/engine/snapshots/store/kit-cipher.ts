/** Encrypts the large files of a kit to the snapshot key, and decrypts them on another machine. */
import { createHash, hash } from 'node:crypto';
import { appendFileSync, existsSync, renameSync, rmSync, statSync, utimesSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { createPrivateFolder, syncFolder, toDiskError, writeFileDurably } from '../../base/files/durable-file.ts';
import { readChunks, tryReadText } from '../../base/files/file-access.ts';
import { activeKitName, kitRoot } from '../../base/files/kit-folder.ts';
import { attempt, errorCode } from '../../base/platform/attempt.ts';
import { createTemporaryFolder, removeAfter } from '../../base/tool/temporary-folder.ts';
import {
  decryptedMarker,
  type EncryptedFile,
  isKitDecrypted,
  listEncryptedData,
  listEncryptedLayers,
} from '../../runbooks/kit/encrypted-files.ts';
import { readKitContents } from '../../runbooks/kit/kit-contents.ts';
import { ImageStore } from './images.ts';
import { findIdentity } from './key.ts';
import { incomingFolder, snapshotsFolder } from './paths.ts';

type Convert = (chunks: Iterable<Uint8Array>) => AsyncIterable<Uint8Array>;

/** Returns the SHA-256 of what it has read and of what it has written. */
async function convertFile(
  from: string,
  to: string,
  convert: Convert,
  signal?: AbortSignal,
): Promise<{ read: string; written: string }> {
  const input = createHash('sha256');
  const output = createHash('sha256');
  function* read(): Generator<Uint8Array> {
    for (const chunk of readChunks(from)) {
      signal?.throwIfAborted();
      input.update(chunk);
      yield chunk;
    }
  }
  async function* write(): AsyncGenerator<Uint8Array> {
    for await (const chunk of convert(read())) {
      output.update(chunk);
      yield chunk;
    }
  }
  await writeFile(to, write(), { flush: true, mode: 0o600 });
  return { read: input.digest('hex'), written: output.digest('hex') };
}

/**
 * age gives other bytes each time, which a drive or repository would have to store again. So this remembers which
 * ciphertext has which content. Without that cache, a file is only encrypted once more.
 */
export class KitCipher {
  readonly #dataDir: string;
  readonly #recipient: string;
  readonly #cache: string;
  readonly #known: Set<string>;

  constructor(dataDir: string, recipient: string) {
    this.#dataDir = dataDir;
    this.#recipient = recipient;
    this.#cache = join(snapshotsFolder(dataDir), 'ciphertexts.txt');
    this.#known = new Set(tryReadText(this.#cache)?.split('\n'));
  }

  /** Takes the SHA-256 of both files. */
  isEncryptionOf(plain: string, encrypted: string): boolean {
    return this.#known.has(this.#entryOf(plain, encrypted));
  }

  async encrypt({ from, to }: EncryptedFile, signal: AbortSignal): Promise<void> {
    const { encryptStream } = await import('./age-stream.ts');
    const { read, written } = await convertFile(from, to, (chunks) => encryptStream(this.#recipient, chunks), signal);
    this.#remember(read, written);
  }

  /** Adds the layers of a kit that the data folder lacks. Returns the files that are corrupt, or not what their name says. */
  async decryptLayers(kit: string, identity: string): Promise<string[]> {
    const images = new ImageStore(this.#dataDir);
    const corrupt = [];
    for (const layer of listEncryptedLayers(kit, this.#dataDir)) {
      const hex = basename(layer.to);
      const marker = images.corruptionMarker(`sha256:${hex}`);
      if (existsSync(layer.to) && !existsSync(marker) && !isTruncated(layer)) continue;
      if (await this.decrypt(layer, identity, hex)) rmSync(marker, { force: true });
      else corrupt.push(layer.from);
    }
    return corrupt;
  }

  /**
   * The file keeps its time, which can tell the age of a backup.
   * @returns False, with nothing written, if it does not decrypt to that digest.
   * @throws EngineError `disk`
   */
  async decrypt({ from, to }: EncryptedFile, identity: string, sha256?: string): Promise<boolean> {
    const { decryptStream } = await import('./age-stream.ts');
    try {
      return await removeAfter(createTemporaryFolder(incomingFolder(this.#dataDir)), async (staging) => {
        const staged = join(staging, 'file');
        const { read, written } = await convertFile(from, staged, (chunks) => decryptStream(identity, chunks));
        if (written !== (sha256 ?? written)) return false;
        const { atime, mtime } = statSync(from);
        utimesSync(staged, atime, mtime);
        createPrivateFolder(dirname(to));
        renameSync(staged, to);
        syncFolder(dirname(to));
        this.#remember(written, read);
        return true;
      });
    } catch (thrown) {
      // The errors of the cipher are not those of a system call.
      if (!/^E[A-Z]+$/u.test(errorCode(thrown) ?? '')) return false;
      throw toDiskError(thrown, 'decrypting the kit');
    }
  }

  #entryOf(plain: string, encrypted: string): string {
    return hash('sha256', `${this.#recipient} ${plain} ${encrypted}`, 'base64url');
  }

  #remember(plain: string, encrypted: string): void {
    const entry = this.#entryOf(plain, encrypted);
    this.#known.add(entry);
    attempt(() => appendFileSync(this.#cache, `${entry}\n`, { mode: 0o600 }));
  }
}

/** age adds a header of about 200 bytes, and 16 bytes to every 64 KiB. */
function isTruncated({ from, to }: EncryptedFile): boolean {
  return statSync(to).size < statSync(from).size * (1 - 1 / 4096) - 1024;
}

/**
 * Does nothing unless this is the key of the imported kit. A file that does not decrypt is then reported as missing.
 * @throws EngineError `disk`
 */
export async function decryptImportedKit(dataDir: string, key: Uint8Array | string): Promise<void> {
  const name = activeKitName(dataDir);
  const recipient = readKitContents(kitRoot(dataDir))?.recipient;
  if (name === null || recipient == null || isKitDecrypted(dataDir)) return;
  const identity = await findIdentity(key, recipient);
  if (identity === null) return;
  const cipher = new KitCipher(dataDir, recipient);
  await cipher.decryptLayers(kitRoot(dataDir), identity);
  for (const file of listEncryptedData(dataDir)) if (!existsSync(file.to)) await cipher.decrypt(file, identity);
  attempt(() => writeFileDurably(decryptedMarker(dataDir), name));
}
