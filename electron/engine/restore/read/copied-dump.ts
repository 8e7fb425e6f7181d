/** Each test loads a dump into its own server, so tests that share their reads get a copy of it on this laptop. */
import { utimesSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import type { BackupFacts } from '../../../contract/backup-facts.ts';
import { createTemporaryFolder, removeRestoredFolder } from '../../base/tool/temporary-folder.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import type { KeptRead } from '../../backups/core/shared-reads.ts';
import { factsOfFetch, localFile, type StoredFile } from '../../backups/sources/stored-file.ts';

/** It holds the bytes as they are stored. Every test verifies and decrypts them itself. */
export class CopiedDump implements KeptRead {
  users = 0;
  readonly diskBytes: number;
  /** Resolves to the transfer statistics. */
  readonly copied: Promise<BackupFacts>;
  readonly #original: StoredFile;
  readonly #folder: string;
  readonly #path: string;

  constructor(original: StoredFile, context: BackupContext) {
    this.diskBytes = original.size;
    this.#original = original;
    this.#folder = createTemporaryFolder(context.scratchDir);
    this.#path = join(this.#folder, basename(original.path));
    this.copied = this.#copy(context);
  }

  /** @param file The same file as a test has opened it, with its checksum files next to it. */
  replace({ name, path, listedAs = path }: StoredFile): StoredFile {
    return { ...localFile(this.#path), name, listedAs, proof: () => this.#original.proof?.() ?? null };
  }

  async release(): Promise<void> {
    await Promise.allSettled([removeRestoredFolder(this.#folder)]);
  }

  async #copy(context: BackupContext): Promise<BackupFacts> {
    const { size, mtimeMs, isRemote } = this.#original;
    const start = context.clock.uptime();
    await writeFile(this.#path, this.#read(context), { mode: 0o600 });
    utimesSync(this.#path, mtimeMs / 1000, mtimeMs / 1000);
    return isRemote === true ? factsOfFetch(size, context.clock.uptime() - start) : {};
  }

  async *#read(context: BackupContext): AsyncGenerator<Buffer> {
    let done = 0;
    for await (const chunk of this.#original.read(context)) {
      done += chunk.length;
      context.progress('copying the backup', done, this.diskBytes, 'bytes');
      yield chunk;
    }
  }
}
