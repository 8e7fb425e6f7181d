/** Stages the files of a backup that the kit's drive lacks, and the new index of its copy. */
import { createHash } from 'node:crypto';
import { mkdirSync, rmSync, utimesSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import {
  formatCopyIndex,
  type IndexedFile,
  indexPathOf,
  readCopyIndex,
  storedPath,
} from '../../../backups/sources/kit/copy-index.ts';
import { changedWhileRead } from '../../../backups/sources/stored-file.ts';
import { writeFileDurably } from '../../../base/files/durable-file.ts';
import { hashFile } from '../../../base/files/hash-file.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import type { OnKitBytes } from '../../../runbooks/kit/kit-files.ts';
import type { PlannedCopy } from './plan-copy.ts';
import type { SourceFile, SourceStore } from './source-store.ts';

/** The cluster size of a large exFAT drive. */
const FILE_BYTES = 128 * 1024;
/** age adds 16 bytes to every 64 KiB. */
const AGE_GROWTH = 1 + 1 / 4096;

export const roomFor = (files: readonly { size: number }[]): number =>
  files.reduce((sum, { size }) => sum + Math.ceil(size * AGE_GROWTH) + FILE_BYTES, 0);

interface CopyTarget {
  /** The staged folder with all copies. */
  parent: string;
  identity: string;
  onBytes: OnKitBytes;
}

/** The new manifest would otherwise certify whatever is on the drive. */
export async function isIntact(folder: string, { name, sha256 }: IndexedFile, signal: AbortSignal): Promise<boolean> {
  const read = await hashFile(storedPath(folder, name), { signal }).catch(() => signal.throwIfAborted());
  return read?.sha256 === sha256;
}

/** The files of the earlier copy that are unchanged and intact, by name. */
export type KeptFiles = ReadonlyMap<string, IndexedFile>;

export async function findKeptFiles(
  copy: PlannedCopy,
  folder: string,
  identity: string,
  signal: AbortSignal,
): Promise<KeptFiles> {
  const earlier = new Map(readCopyIndex(folder, identity)?.files.map((file) => [file.name, file]));
  const kept = new Map<string, IndexedFile>();
  for (const { name, version, mtimeMs } of copy.files) {
    const file = earlier.get(name);
    if (file?.version === version && (await isIntact(folder, file, signal))) kept.set(name, { ...file, mtimeMs });
  }
  return kept;
}

export async function writeCopy(
  copy: PlannedCopy,
  kept: KeptFiles,
  store: SourceStore,
  target: CopyTarget,
): Promise<void> {
  const folder = join(target.parent, copy.id);
  for (const { name, size } of kept.values()) target.onBytes(name, size);
  const files = [...kept.values()];
  try {
    for (const file of copy.files.filter(({ name }) => !kept.has(name))) {
      const { name, size, mtimeMs, version } = file;
      const path = preparePath(folder, name);
      const original = readExactly(file, store, target.onBytes);
      const stored = copy.isEncrypted === true ? original : encrypt(original, target.identity);
      files.push({ name, size, mtimeMs, version, sha256: await writeHashed(path, stored) });
      // On a FAT drive, only the user who has mounted it may set times. The index has them too.
      attempt(() => utimesSync(path, mtimeMs / 1000, mtimeMs / 1000));
    }
    const index = { name: copy.name, made_at: copy.made_at, files, folders: copy.folders };
    mkdirSync(target.parent, { recursive: true });
    writeFileDurably(indexPathOf(folder), formatCopyIndex(index, target.identity), 0o644);
  } catch (thrown) {
    rmSync(folder, { recursive: true, force: true });
    throw thrown;
  }
}

function preparePath(folder: string, name: string): string {
  const path = storedPath(folder, name);
  mkdirSync(dirname(path), { recursive: true });
  return path;
}

async function* readExactly(file: SourceFile, store: SourceStore, onBytes: OnKitBytes): AsyncGenerator<Uint8Array> {
  let size = 0;
  for await (const chunk of file.read(store)) {
    store.context.signal.throwIfAborted();
    size += chunk.length;
    onBytes(file.name, chunk.length);
    // The source may reuse its buffer while the cipher still has it queued.
    yield Buffer.from(chunk);
  }
  if (size !== file.size) throw changedWhileRead(file.name);
}

async function* encrypt(plaintext: AsyncGenerator<Uint8Array>, identity: string): AsyncGenerator<Uint8Array> {
  const { Encrypter, identityToRecipient } = await import('age-encryption');
  const encrypter = new Encrypter();
  encrypter.addRecipient(await identityToRecipient(identity));
  yield* await encrypter.encrypt(ReadableStream.from(plaintext));
}

/** Returns the SHA-256 of what it has written. */
async function writeHashed(path: string, chunks: AsyncIterable<Uint8Array>): Promise<string> {
  const hash = createHash('sha256');
  async function* hashed(): AsyncGenerator<Uint8Array> {
    for await (const chunk of chunks) {
      hash.update(chunk);
      yield chunk;
    }
  }
  await writeFile(path, hashed());
  return hash.digest('hex');
}
