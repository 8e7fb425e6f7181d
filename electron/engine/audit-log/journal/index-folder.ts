/**
 * `index/` in the data folder caches data that is expensive to derive from the journal. A file is used only if it is
 * intact, has the current format and matches the current journal. It therefore needs no fsync or locking, and errors
 * are never passed to the caller.
 */
import { hash } from 'node:crypto';
import { mkdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { z } from 'zod';
import { attempt } from '../../base/platform/attempt.ts';
import { VERSION } from '../../base/platform/version.ts';
import type { ChainPosition } from './event.ts';
import type { IndexFileName } from './journal.ts';

/** Increment the number whenever the format or meaning of a file changes between releases. */
const FORMAT = `blackstart/index/8 ${VERSION}`;
/** The first line is the hex SHA-256 of the rest of the file. */
const CHECKSUM_LINE_BYTES = 65;
/** A larger file would exceed the maximum string length. */
const LARGEST_FILE = 500 * 1024 * 1024;

const IndexFile = z.object({
  format: z.literal(FORMAT),
  name: z.string(),
  covers: z.object({ seq: z.int().positive(), leaf: z.string() }),
  content: z.unknown(),
});

export class IndexFolder {
  readonly #folder: string;
  readonly #leafAt: (seq: number) => string | null;

  /** @param leafAt returns the leaf hash of a journal entry, or null if it does not exist */
  constructor(dataDir: string, leafAt: (seq: number) => string | null) {
    this.#folder = join(dataDir, 'index');
    this.#leafAt = leafAt;
  }

  read<T>(name: IndexFileName, schema: z.ZodType<T>): { covers: ChainPosition; content: T } | null {
    return attempt(() => {
      const path = join(this.#folder, name);
      const found = statSync(path);
      if (!found.isFile() || found.size > LARGEST_FILE) return null;
      const bytes = readFileSync(path);
      const body = bytes.subarray(CHECKSUM_LINE_BYTES);
      if (bytes.toString('latin1', 0, CHECKSUM_LINE_BYTES) !== checksumLine(body)) return null;
      const file = IndexFile.parse(JSON.parse(body.toString('utf8')));
      // Entries are hash-chained, so the last leaf hash covers all of them.
      if (file.name !== name || this.#leafAt(file.covers.seq) !== file.covers.leaf) return null;
      return { covers: file.covers, content: schema.parse(file.content) };
    });
  }

  /** @param seq the last entry that `content` covers */
  write(name: IndexFileName, seq: number, content: unknown): void {
    // All processes use the same name, so crashes leave at most one file. The checksum detects concurrent writes.
    const temporary = join(this.#folder, `${name}.tmp`);
    try {
      if (!this.#isOwnDataFolder()) return;
      const body = Buffer.from(
        JSON.stringify({ format: FORMAT, name, covers: { seq, leaf: this.#leafAt(seq) }, content }),
      );
      attempt(() => mkdirSync(this.#folder, { mode: 0o700 }));
      rmSync(temporary, { force: true });
      writeFileSync(temporary, Buffer.concat([Buffer.from(checksumLine(body)), body]), { flag: 'wx', mode: 0o600 });
      renameSync(temporary, join(this.#folder, name));
    } catch {
      attempt(() => rmSync(temporary, { force: true })); // On a full disk, the journal needs the space.
    }
  }

  remove(): void {
    attempt(() => rmSync(this.#folder, { recursive: true, force: true }));
  }

  /** If root wrote files into another account's data folder, that account could not read or replace them. */
  #isOwnDataFolder(): boolean {
    return process.getuid === undefined || statSync(dirname(this.#folder)).uid === process.getuid();
  }
}

function checksumLine(body: Uint8Array): string {
  return `${hash('sha256', body, 'hex')}\n`;
}
