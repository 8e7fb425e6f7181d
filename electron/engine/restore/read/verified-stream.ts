/** Turns a stored file into a stream that is hashed and decrypted on the way, and only ends if both succeed. */
import { utimesSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { BackupFacts } from '../../../contract/backup-facts.ts';
import { pathBelow } from '../../base/platform/paths.ts';
import { createPrivateTemporaryFolder, removeRestoredFolder } from '../../base/tool/temporary-folder.ts';
import type { BackupStream } from '../../backups/core/backup-input.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { type FailedLevel, isEvidence, type LevelResult } from '../../backups/core/levels.ts';
import { withFreeSpace } from '../../backups/core/with-free-space.ts';
import { ByteSource } from '../../backups/layers/byte-source.ts';
import { ContentFault } from '../../backups/layers/content-fault.ts';
import { changedWhileRead, factsOfFetch, localFile, type StoredFile } from '../../backups/sources/stored-file.ts';
import { type FileSums, startHashes } from './file-sums.ts';
import { StreamPasses } from './stream-passes.ts';

/** Covers one block of any compression format, and what a decompressor reads ahead. */
const HEAD_BYTES = 8 * 1024 * 1024;

/** The file does not match a checksum (`intact`), or the key does not decrypt it (`listed`). */
export class RejectedFile extends ContentFault {
  readonly level: 'intact' | 'listed';
  readonly result: FailedLevel;

  constructor(level: RejectedFile['level'], result: FailedLevel) {
    super('rejected', result.detail);
    this.level = level;
    this.result = result;
  }
}

/** Yields the plaintext. Returns a failure, or what the encryption proves about the file's integrity. */
export type Decrypt = (source: ByteSource, context: BackupContext) => AsyncGenerator<Buffer, LevelResult | null>;

interface StreamOptions {
  sums: FileSums;
  decrypt: Decrypt | null;
  headBytes?: number;
}

export class VerifiedStream implements BackupStream {
  readonly name: string;
  readonly size: number;
  readonly mtimeMs: number;
  readonly localPath: string | undefined;
  /** The digest and the transfer statistics, once the file has been read to its end. */
  facts: BackupFacts = {};
  /** The result of a checksum or authenticated encryption that covers every byte. */
  proof: LevelResult | null = null;
  /** The first error of any pass. It decides the result, whatever a reader has made of it. */
  failure: { thrown: unknown } | null = null;
  /** Total time that the passes have waited for a remote location. */
  waitedMs = 0;
  readonly #file: StoredFile;
  readonly #options: StreamOptions;
  readonly #context: BackupContext;
  #passes: StreamPasses;
  #isVerified = false;
  /** Stored bytes that the latest pass has read. */
  #offset = 0;
  #writing: Promise<string> | null = null;
  #copy: StoredFile | null = null;
  #privateFolder: string | null = null;

  /** @param context A pass runs in this context, because it can outlive the reader that has started it. */
  constructor(file: StoredFile, options: StreamOptions, context: BackupContext) {
    this.name = file.name;
    this.size = file.size;
    this.mtimeMs = file.mtimeMs;
    this.localPath = file.isInPlace === true && options.decrypt === null ? file.path : undefined;
    this.#file = file;
    this.#options = options;
    this.#context = context;
    this.#passes = this.#createPasses();
  }

  open(context = this.#context): AsyncGenerator<Buffer> {
    return this.#report(this.#copy?.read(context) ?? this.#passes.read(), context);
  }

  onDisk(context: BackupContext): Promise<string> {
    return (this.#writing ??= this.#write(context));
  }

  /** Reads what the readers have left unread, so none may be running. Throws the `failure`. */
  async verify(): Promise<void> {
    if (!this.#isVerified) await this.#discard(this.#passes.finish());
    if (this.failure !== null) throw this.failure.thrown;
    if (!this.#isVerified) throw new Error('The backup was not read to its end.');
  }

  /** Takes the result of another test that has verified this file with the same checksums and key. */
  adopt({ facts, proof }: Pick<VerifiedStream, 'facts' | 'proof'>): void {
    this.facts = { ...facts };
    this.proof = proof;
    this.#isVerified = true;
  }

  /** Frees the connection and the processes of an unfinished pass. The stream can be opened again. */
  async suspend(): Promise<void> {
    if (this.#passes.isAllInMemory) return;
    await this.#passes.close();
    this.#passes = this.#createPasses();
  }

  async close(): Promise<void> {
    await this.#passes.close();
    if (this.#privateFolder !== null) await removeRestoredFolder(this.#privateFolder);
  }

  #createPasses(): StreamPasses {
    return new StreamPasses(this.name, this.#options.headBytes ?? HEAD_BYTES, (stop) =>
      this.#runPass({ ...this.#context, signal: AbortSignal.any([this.#context.signal, stop]) }),
    );
  }

  async *#report(chunks: AsyncIterable<Buffer>, context: BackupContext): AsyncGenerator<Buffer> {
    if (this.failure !== null) throw this.failure.thrown;
    let done = 0;
    for await (const chunk of chunks) {
      context.signal.throwIfAborted();
      done += chunk.length;
      // gpg also decompresses, so the plaintext can be longer than the file.
      const stored = this.#options.decrypt === null ? done : Math.min(done, this.#offset);
      context.progress('reading the backup', stored, this.size, 'bytes');
      yield chunk;
    }
    if (done < this.size) context.progress('reading the backup', this.size, this.size, 'bytes');
  }

  async #discard(chunks: AsyncIterable<Buffer>): Promise<void> {
    const source = new ByteSource(chunks);
    while (this.failure === null && (await source.next()) !== null)
      this.#context.progress('verifying the backup', this.#offset, this.size, 'bytes');
  }

  async *#runPass(context: BackupContext): AsyncGenerator<Buffer> {
    const { decrypt } = this.#options;
    const stored = this.#readStored(context);
    try {
      if (decrypt === null) yield* stored;
      else yield* this.#decrypt(decrypt, stored, context);
      context.signal.throwIfAborted();
      if (this.failure !== null) throw this.failure.thrown;
      this.#isVerified = true;
    } catch (thrown) {
      if (!context.signal.aborted) this.failure ??= { thrown };
      throw thrown;
    } finally {
      await stored.return(undefined);
    }
  }

  /** A checksum mismatch takes precedence over a wrong or missing key, so the file is read to its end in any case. */
  async *#decrypt(decrypt: Decrypt, stored: AsyncGenerator<Buffer>, context: BackupContext): AsyncGenerator<Buffer> {
    let result: LevelResult | null;
    try {
      result = yield* decrypt(new ByteSource(stored), context);
    } finally {
      if (!context.signal.aborted) await this.#discard(stored);
    }
    if (result?.ok === false) throw new RejectedFile('listed', result);
    this.proof ??= result;
  }

  async *#readStored(context: BackupContext): AsyncGenerator<Buffer> {
    const { clock } = context;
    const file = this.#file;
    const hashes = await startHashes(this.facts.sha256 === undefined ? this.#options.sums.algorithms : []);
    const start = clock.uptime();
    let askedAt = start;
    let offset = 0;
    for await (const chunk of file.read(context)) {
      if (file.isRemote === true) this.waitedMs += clock.uptime() - askedAt;
      hashes.update(chunk);
      offset += chunk.length;
      this.#offset = offset;
      // A file with a missing piece is only hashed.
      if (file.proof?.()?.ok !== false) yield chunk;
      askedAt = clock.uptime();
    }
    context.signal.throwIfAborted();
    const fetched = { ...factsOfFetch(offset, clock.uptime() - start), fetch_ms: Math.ceil(this.waitedMs) };
    if (file.isRemote === true) this.facts = { ...fetched, ...this.facts };
    this.#judge(hashes.end());
  }

  #judge(digests: ReadonlyMap<string, string>): void {
    const sha256 = digests.get('sha256') ?? '';
    if (this.facts.sha256 !== undefined) {
      if (this.facts.sha256 !== sha256) throw changedWhileRead(this.name);
      return;
    }
    this.facts.sha256 = sha256;
    const results = [this.#options.sums.judge(digests), this.#file.proof?.() ?? null];
    const failed = results.find((result) => result?.ok === false);
    if (failed !== undefined) {
      // Only the first pass is judged, and it may be closed before the error reaches its reader.
      this.failure ??= { thrown: new RejectedFile('intact', failed) };
      throw this.failure.thrown;
    }
    const proof = results.find((result) => result !== null);
    if (proof !== undefined && isEvidence(proof)) this.proof = proof;
  }

  async #write(context: BackupContext): Promise<string> {
    const file = this.#file;
    const isPlain = this.#options.decrypt === null;
    const isDownloaded = file.download !== undefined && !this.#passes.hasStarted;
    if (isDownloaded)
      this.facts = { ...(await withFreeSpace(context, this.size, async (guarded) => file.download?.(guarded))) };
    if (isPlain && (isDownloaded || file.isInPlace === true)) {
      if (!this.#isVerified) await this.#discard(this.#passes.read());
      await this.verify();
      return file.path;
    }
    if (!isPlain) this.#privateFolder = createPrivateTemporaryFolder(context.scratchDir, this.size);
    const path = this.#privateFolder === null ? file.path : join(this.#privateFolder, 'backup');
    const write = (guarded: BackupContext): Promise<void> => writeFile(path, this.open(guarded), { mode: 0o600 });
    const isInMemory = pathBelow(context.scratchDir, path) === null;
    await (isInMemory ? write(context) : withFreeSpace(context, this.size, write));
    utimesSync(path, this.mtimeMs / 1000, this.mtimeMs / 1000);
    this.#copy = localFile(path);
    return path;
  }
}
